package io.metroon.fuse.kernel;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The thread that waits for a request. What the request doesn't tell of it comes from {@code /proc}, see proc(5).
 *
 * @param pid 0 if it is outside this process's namespace of ids
 */
public record Caller(int uid, int gid, int pid) {
    /** SIGCHLD to SIGURG, and SIGWINCH. All others end a process that neither handles nor ignores them. */
    private static final long HARMLESS_SIGNALS = 0x7f << 16 | 1 << 27;

    /** Whether it is in a group, by its own or a supplementary one. */
    public boolean isIn(int group) {
        return group == gid || groups().contains(group);
    }

    /** Its own group, and the supplementary ones if they can be seen. */
    public List<Integer> groups() {
        String all = Integer.toUnsignedString(gid) + " " + field(proc("status").orElse(""), "Groups");
        return Arrays.stream(all.strip().split(" ", -1))
                .map(Integer::parseUnsignedInt)
                .toList();
    }

    /** Whether it has CAP_DAC_OVERRIDE or CAP_DAC_READ_SEARCH. */
    public boolean overridesRights() {
        return (bits(proc("status").orElse(""), "CapEff") & 0b110) != 0;
    }

    /** Whether it has CAP_CHOWN or CAP_FOWNER. */
    public boolean overridesOwner() {
        return (bits(proc("status").orElse(""), "CapEff") & 0b1001) != 0;
    }

    /** Whether it has a signal that ends it as soon as its request is answered. False if that can't be seen. */
    boolean isDying() {
        return proc("status").filter(Caller::hasFatalSignal).isPresent();
    }

    static boolean hasFatalSignal(String status) {
        long pending = bits(status, "SigPnd") | bits(status, "ShdPnd");
        long survived = bits(status, "SigBlk") | bits(status, "SigIgn") | bits(status, "SigCgt");
        return (pending & ~survived & ~HARMLESS_SIGNALS) != 0;
    }

    private static long bits(String status, String name) {
        return Long.parseUnsignedLong("0" + field(status, name), 16);
    }

    private static String field(String status, String name) {
        return Arrays.stream(status.split("\n", -1))
                .filter(line -> line.startsWith(name + ":"))
                .map(line -> line.substring(name.length() + 1).strip())
                .findFirst()
                .orElse("");
    }

    Optional<String> proc(String file) {
        try (InputStream in = new FileInputStream("/proc/" + pid + "/" + file)) {
            return Optional.of(new String(in.readNBytes(1 << 20), StandardCharsets.ISO_8859_1));
        } catch (IOException hidden) {
            return Optional.empty();
        }
    }
}
