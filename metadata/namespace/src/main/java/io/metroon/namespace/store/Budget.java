package io.metroon.namespace.store;

/**
 * How much a part of a log entry may read and write. {@link Rows} counts both. The counts decide replies, so they depend on the rows
 * alone and never on caches or files, and a change of what a command reads or writes needs a feature level.
 *
 * @param rows that are read; each {@value #BYTES_PER_ROW} bytes of a value count as one more
 * @param bytes of keys and values that are written
 */
public record Budget(long rows, long bytes) {
    /** After this much, a batch or a step of housekeeping leaves the rest to another entry. */
    public static final Budget STEP = new Budget(100_000, 8 << 20);

    /**
     * What can't be split is refused above this. It allows a transaction to delete 1,000 files of 64 KiB that a snapshot keeps,
     * or to rename 1,000 at the greatest depth.
     */
    public static final Budget COMMAND = new Budget(3_000_000, 72 << 20);

    static final int BYTES_PER_ROW = 256;

    static int rowsOf(int valueBytes) {
        return 1 + valueBytes / BYTES_PER_ROW;
    }
}
