package io.metroon.localcluster;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks what a node needs from its machine.
 *
 * @param data where nodes keep, or will keep, their data
 */
public record MachineCheck(Path data) {
    private static final int OPEN_FILES_MIN = 4_096;
    private static final long FREE_BYTES_MIN = 2L << 30;
    private static final long FREE_MEMORY_MIN = 1L << 30;
    private static final Set<String> COPY_ON_WRITE = Set.of("btrfs", "zfs", "bcachefs", "f2fs", "nilfs2", "apfs");
    private static final int SYNCS = 50;
    private static final double SYNC_MILLIS_MAX = 20;

    /** What was found, in the order in which it was checked. */
    public List<CheckResult> findings() throws IOException {
        List<CheckResult> findings = new ArrayList<>();
        findings.add(CheckResult.good("java", System.getProperty("java.vm.name") + " " + Runtime.version()));
        openFiles().ifPresent(findings::add);
        memory().ifPresent(findings::add);
        Path existing = nearestExisting(data);
        findings.add(freeSpace(existing));
        findings.add(fileSystem(Files.getFileStore(existing).type()));
        findings.add(
                Files.isWritable(existing) ? syncs(existing) : CheckResult.bad("disk", existing + " can't be written"));
        return findings;
    }

    private static Path nearestExisting(Path path) {
        Path existing = path;
        while (Files.notExists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        return existing;
    }

    private static Optional<CheckResult> openFiles() throws IOException {
        return number(Path.of("/proc/self/limits"), "Max open files\\s+(\\d+)")
                .map(limit -> CheckResult.goodIf(
                        limit >= OPEN_FILES_MIN,
                        "open files",
                        "at most " + limit,
                        "each connection needs one: raise the limit with ulimit -n " + OPEN_FILES_MIN));
    }

    private static Optional<CheckResult> memory() throws IOException {
        return number(Path.of("/proc/meminfo"), "MemAvailable:\\s+(\\d+)")
                .map(kibibytes -> CheckResult.goodIf(
                        kibibytes << 10 >= FREE_MEMORY_MIN,
                        "memory",
                        (kibibytes >> 10) + " MiB available",
                        "three nodes take about 1 GiB"));
    }

    private static Optional<Long> number(Path file, String pattern) throws IOException {
        if (Files.notExists(file)) {
            return Optional.empty();
        }
        Matcher matcher = Pattern.compile(pattern).matcher(Files.readString(file));
        return matcher.find() ? Optional.of(Long.valueOf(matcher.group(1))) : Optional.empty();
    }

    private static CheckResult freeSpace(Path directory) throws IOException {
        long free = Files.getFileStore(directory).getUsableSpace();
        return CheckResult.goodIf(
                free >= FREE_BYTES_MIN,
                "disk space",
                (free >> 20) + " MiB free at " + directory,
                "three new nodes take 450 MiB");
    }

    /** The log reserves its space by writing it once. That reserves nothing where each write takes new blocks. */
    static CheckResult fileSystem(String type) {
        return CheckResult.goodIf(
                !COPY_ON_WRITE.contains(type),
                "file system",
                type,
                "it copies on write, so a node stops when it is full; ext4 and XFS are supported");
    }

    /** Each write waits for a sync on a majority of the nodes. */
    private static CheckResult syncs(Path directory) throws IOException {
        double[] millis = new double[SYNCS];
        Path probe = Files.createTempFile(directory, "metroon-doctor", ".tmp");
        try (FileChannel channel = FileChannel.open(probe, StandardOpenOption.WRITE)) {
            for (int i = 0; i < SYNCS; i++) {
                long began = System.nanoTime();
                channel.write(ByteBuffer.allocate(4_096), 0);
                channel.force(false);
                millis[i] = (System.nanoTime() - began) / 1e6;
            }
        } finally {
            Files.delete(probe);
        }
        Arrays.sort(millis);
        String seen = String.format(
                Locale.ROOT,
                "a sync takes %.2f ms (median), %.2f ms (worst of %d)",
                millis[SYNCS / 2],
                millis[SYNCS - 1],
                SYNCS);
        return CheckResult.goodIf(
                millis[SYNCS / 2] <= SYNC_MILLIS_MAX, "disk", seen, "a write takes at least that long");
    }
}
