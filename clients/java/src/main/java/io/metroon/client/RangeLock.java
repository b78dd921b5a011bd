package io.metroon.client;

/**
 * An advisory lock of bytes of an open file, with the rules of {@code fcntl} or {@code flock}.
 *
 * @param owner any number. Locks of one owner and lease never conflict, but are split and merged
 * @param flock whether it is a lock of {@code flock}. These conflict only with each other
 * @param start first byte
 * @param end last byte; {@link #TO_THE_END} for all that follow
 * @param pid the process, which is shown to those who ask for conflicts
 */
public record RangeLock(long owner, boolean flock, Type type, long start, long end, int pid) implements Result {
    /** The end of a lock that covers a file however it grows. */
    public static final long TO_THE_END = Long.MAX_VALUE;

    /** What a lock allows others. */
    public enum Type {
        /** Everything: it unlocks. */
        NONE,
        /** Shared locks. */
        SHARED,
        /** No locks. */
        EXCLUSIVE
    }
}
