package io.metroon.namespace.model;

import java.time.Duration;

/**
 * When the trash of a user empties itself. The oldest directories go first.
 *
 * @param keepMillis how long a directory stays, in log time, up to 366 days; 0 turns the trash off
 * @param bytesMax the sizes of one user's files in the trash, plus {@value #ENTRY_BYTES} bytes for each entry
 */
public record TrashLimits(long keepMillis, long bytesMax) {
    /** A day, and 10 GiB. */
    public static final TrashLimits DEFAULT = new TrashLimits(Duration.ofDays(1).toMillis(), 10L << 30);

    /** The most directories in the trash of one user. */
    public static final int ITEMS_MAX = 1_000;

    /** For so long a directory stays although the trash is too large: the largest deletions are the worst mistakes. */
    public static final long GRACE_MILLIS = Duration.ofHours(1).toMillis();

    /** About what the row of an entry takes. */
    private static final int ENTRY_BYTES = 100;

    /** Whether this is too much for one user. */
    public boolean isExceededBy(Usage usage) {
        return usage.bytes() > bytesMax - ENTRY_BYTES * usage.entries();
    }
}
