package io.metroon.fuse.kernel;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * The thread that waits for a request. What the request doesn't tell of it comes from {@code /proc}, see proc(5).
 *
 * @param pid 0 if it is outside this process's namespace of ids
 */
public record Caller(int uid, int gid, int pid) {
    /** SIGCHLD to SIGURG, and SIGWINCH. All others end a process that neither handles nor ignores them. */
    private static final long HARMLESS_SIGNALS = 0x7f << 16 | 1 << 27;

    private static final int LOOKS_MAX = 2;
    private static final int O_CREAT = 0100;
    private static final Calls CALLS = Calls.of(System.getProperty("os.arch", ""));

    /**
     * Numbers of system calls on a processor.
     *
     * @param withoutOpen those that examine or create names and open nothing: the families of stat, access, readlink,
     *     mkdir, mknod, link, symlink, rename and unlink
     */
    private record Calls(String openat, Set<String> withoutOpen) {
        static Calls of(String processor) {
            return switch (processor) {
                case "amd64" ->
                    new Calls(
                            "257",
                            words("4 6 21 82 83 86 87 88 89 133 258 259 262 263 264 265 266 267 269 316 332 439"));
                case "aarch64", "riscv64" -> new Calls("56", words("33 34 35 36 37 38 48 78 79 276 291 439"));
                default -> new Calls("none", Set.of());
            };
        }

        private static Set<String> words(String text) {
            return Set.of(text.split(" ", -1));
        }
    }

    /** Whether it is in a group, by its own or a supplementary one. */
    public boolean isIn(int group) {
        return group == gid
                || proc("status")
                        .map(status -> List.of(field(status, "Groups").split(" ", -1)))
                        .orElse(List.of())
                        .contains(Integer.toUnsignedString(group));
    }

    /** False only if it is certainly in a system call that opens nothing, or that would create what it opens. */
    public boolean mayNeedToOpen() {
        String text = proc("syscall").orElse("");
        // It may not have fallen asleep yet, above all if this thread has taken its processor.
        for (int i = 0; i < LOOKS_MAX && text.startsWith("running"); i++) {
            LockSupport.parkNanos(1);
            text = proc("syscall").orElse("");
        }
        String[] call = text.split(" ", 5);
        if (call.length == 5 && call[0].equals(CALLS.openat)) {
            return (Long.parseUnsignedLong(call[3].substring(2), 16) & O_CREAT) == 0;
        }
        return !CALLS.withoutOpen.contains(call[0]);
    }

    /** Whether it has a signal that ends it as soon as its request is answered. False if that can't be seen. */
    boolean isDying() {
        return proc("status").filter(Caller::hasFatalSignal).isPresent();
    }

    static boolean hasFatalSignal(String status) {
        long pending = signals(status, "SigPnd") | signals(status, "ShdPnd");
        long survived = signals(status, "SigBlk") | signals(status, "SigIgn") | signals(status, "SigCgt");
        return (pending & ~survived & ~HARMLESS_SIGNALS) != 0;
    }

    private static long signals(String status, String name) {
        return Long.parseUnsignedLong("0" + field(status, name), 16);
    }

    private static String field(String status, String name) {
        return Arrays.stream(status.split("\n", -1))
                .filter(line -> line.startsWith(name + ":"))
                .map(line -> line.substring(name.length() + 1).strip())
                .findFirst()
                .orElse("");
    }

    private Optional<String> proc(String file) {
        try (InputStream in = new FileInputStream("/proc/" + pid + "/" + file)) {
            return Optional.of(new String(in.readNBytes(1 << 20), StandardCharsets.ISO_8859_1));
        } catch (IOException hidden) {
            return Optional.empty();
        }
    }
}
