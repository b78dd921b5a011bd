package io.metroon.fuse.kernel;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The system call in which a thread waits. A request doesn't tell what it is for, so this comes from {@code /proc/PID/syscall}. For
 * lookups it only saves round trips: a call that can't be seen is taken to need the newest answer.
 *
 * @param words its number, its six arguments and two addresses; none if it can't be seen
 */
public record SystemCall(int pid, List<String> words) {
    static final int WORDS = 9;
    static final int STACK_WORD = 7;

    /** With pauses that double, these take 10 ms. A caller that waits so long for a processor could not use an answer sooner. */
    private static final int LOOKS_MAX = 10;

    private static final long FIRST_PAUSE_NANOS = 10_000;
    private static final int O_ACCMODE = 03;
    private static final int O_CREAT = 0100;
    private static final int O_PATH = 010000000;

    /** O_WRONLY, O_RDWR, O_CREAT and O_TRUNC. */
    private static final int O_CHANGING = 01103;

    private static final int PATH_BYTES_MAX = 4_096;
    private static final int USUAL_PATH_BYTES = 256;

    private static final int LINE_BYTES_MAX = 256;
    private static final ProcFiles CALLS = new ProcFiles("syscall");
    private static final ProcFiles MEMORY = new ProcFiles("mem");

    private static final boolean SEES_LOOKUPS = isSafeToRead(System.getProperty("os.version", ""));

    /** By number, on this processor. */
    private static final Map<String, Kind> KINDS = kinds(System.getProperty("os.arch", ""));

    public SystemCall {
        // The calls of a 32-bit program have other numbers.
        if (!words.isEmpty() && words.get(STACK_WORD).length() <= "0xffffffff".length()) {
            words = List.of();
        }
    }

    /** What a call does with a name that it looks up. */
    public enum Intent {
        /** It only reads attributes. */
        EXAMINES,
        /** It opens for reading, and creates nothing. */
        READS,
        /** It creates the name if that is missing. */
        CREATES,
        /** It opens for reading, and creates the name if that is missing, as flock(1) does. That works in a read-only mount, which sends no create. */
        READS_OR_CREATES,
        /** It moves an entry to the name, whether that exists or not. */
        REPLACES,
        /** Anything else, or unknown. */
        USES;

        public boolean makesName() {
            return this == CREATES || this == READS_OR_CREATES || this == REPLACES;
        }
    }

    /** Calls with the same arguments. Those are counted from 1, and 0 is none. */
    private enum Kind {
        STAT(0, 0, "4 5 6 21 89 191 192 194 195 262 267 269 332 439", "8 9 11 12 48 78 79 80 291 439"),
        CHOWN(0, 0, "92 93 94 260", "54 55"),
        EXEC(0, 0, "59 322", "221 281"),
        OPEN(1, 0, "2", ""),
        OPENAT(2, 0, "257", "56"),
        MKDIR(1, 0, "83 85 133", ""),
        MKDIRAT(2, 0, "88 258 259", "33 34"),
        SYMLINKAT(3, 0, "266", "36"),
        LINK(2, 1, "86", ""),
        LINKAT(4, 2, "265", "37"),
        RENAME(2, 1, "82", ""),
        RENAMEAT(4, 2, "264", "38"),
        RENAMEAT2(4, 2, "316", "276");

        final int newPath;
        final int oldPath;
        final String onAmd64;
        final String onArmAndRiscV;

        Kind(int newPath, int oldPath, String onAmd64, String onArmAndRiscV) {
            this.newPath = newPath;
            this.oldPath = oldPath;
            this.onAmd64 = onAmd64;
            this.onArmAndRiscV = onArmAndRiscV;
        }
    }

    private static Map<String, Kind> kinds(String processor) {
        Map<String, Kind> kinds = new HashMap<>();
        for (Kind kind : Kind.values()) {
            String numbers = switch (processor) {
                case "amd64" -> kind.onAmd64;
                case "aarch64", "riscv64" -> kind.onArmAndRiscV;
                default -> "";
            };
            List.of(numbers.split(" ", -1)).forEach(number -> kinds.put(number, kind));
        }
        return Map.copyOf(kinds);
    }

    /** Before Linux 5.7, execve(2) holds a lock during its lookups for which the read would wait, so both would hang. */
    static boolean isSafeToRead(String kernelRelease) {
        Matcher version = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})").matcher(kernelRelease);
        if (!version.lookingAt()) {
            return false;
        }
        int major = Integer.parseInt(version.group(1));
        return major > 5 || (major == 5 && Integer.parseInt(version.group(2)) >= 7);
    }

    /** What the call of a request that has no answer yet does with a name. */
    public static Intent intentOf(Caller caller, byte[] name) {
        return SEES_LOOKUPS ? of(caller).intent(name) : Intent.USES;
    }

    /** The call of a request that has no answer yet. */
    public static SystemCall of(Caller caller) {
        String text = line(caller);
        // It may not have fallen asleep yet, above all if this thread has taken its processor.
        for (int i = 0; i < LOOKS_MAX && text.startsWith("running"); i++) {
            if (i == 0) {
                // The shortest sleep takes 50 microseconds, the slack of the kernel's timers.
                Syscalls.sched_yield();
            } else {
                LockSupport.parkNanos(FIRST_PAUSE_NANOS << i);
            }
            text = line(caller);
        }
        List<String> words = List.of(text.split(" ", -1));
        return new SystemCall(caller.pid(), words.size() == WORDS ? words : List.of());
    }

    private static String line(Caller caller) {
        byte[] bytes = new byte[LINE_BYTES_MAX];
        return new String(bytes, 0, CALLS.read(caller.pid(), 0, bytes), StandardCharsets.ISO_8859_1);
    }

    /** False if it can't be seen. */
    public boolean isChown() {
        return !words.isEmpty() && KINDS.get(words.get(0)) == Kind.CHOWN;
    }

    /** What it does with a name. */
    public Intent intent(byte[] name) {
        Kind kind = words.isEmpty() ? null : KINDS.get(words.get(0));
        if (kind == null) {
            return Intent.USES;
        }
        Intent atItsEnd = switch (kind) {
            case STAT -> Intent.EXAMINES;
            case CHOWN -> Intent.USES;
            case EXEC -> Intent.READS;
            case OPEN, OPENAT -> ofOpen(argument(kind.newPath + 1));
            case MKDIR, MKDIRAT, SYMLINKAT, LINK, LINKAT -> Intent.CREATES;
            case RENAME, RENAMEAT -> Intent.REPLACES;
            case RENAMEAT2 ->
                switch ((int) argument(5)) {
                    case 0 -> Intent.REPLACES;
                    case 1 -> Intent.CREATES;
                    default -> Intent.USES;
                };
        };
        return !atItsEnd.makesName() || endsWith(kind, name) ? atItsEnd : Intent.USES;
    }

    /** By the flags of open(2). No request follows O_PATH that would confirm the name. */
    public static Intent ofOpen(long flags) {
        if ((flags & (O_CHANGING | O_PATH)) == 0) {
            return Intent.READS;
        }
        if ((flags & (O_CREAT | O_PATH)) != O_CREAT) {
            return Intent.USES;
        }
        return (flags & O_ACCMODE) == 0 ? Intent.READS_OR_CREATES : Intent.CREATES;
    }

    private boolean endsWith(Kind kind, byte[] name) {
        String oldPath = kind.oldPath == 0 ? "" : path(kind.oldPath);
        String newPath = path(kind.newPath);
        if (oldPath == null || newPath == null) {
            return false;
        }
        String text = new String(name, StandardCharsets.ISO_8859_1);
        String both = oldPath + "/" + newPath;
        if (!both.contains(text)) {
            MEMORY.forget(pid);
        }
        return isOnlyLast(text, both);
    }

    /** Whether a name is the last of a path, and none of the others. */
    public static boolean isOnlyLast(String name, String path) {
        String whole = "/" + path + (path.endsWith("/") ? "" : "/");
        int first = whole.indexOf("/" + name + "/");
        return first >= 0 && first == whole.length() - name.length() - 2;
    }

    /** Null if it can't be seen. */
    private @Nullable String path(int index) {
        String usual = path(index, USUAL_PATH_BYTES);
        return usual != null ? usual : path(index, PATH_BYTES_MAX);
    }

    private @Nullable String path(int index, int bytesMax) {
        byte[] bytes = new byte[bytesMax];
        for (int length = MEMORY.read(pid, argument(index), bytes), end = 0; end < length; end++) {
            if (bytes[end] == 0) {
                return new String(bytes, 0, end, StandardCharsets.ISO_8859_1);
            }
        }
        return null;
    }

    private long argument(int index) {
        return Long.parseUnsignedLong(words.get(index).substring(2), 16);
    }
}
