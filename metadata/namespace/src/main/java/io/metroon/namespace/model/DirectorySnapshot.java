package io.metroon.namespace.model;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * A snapshot of a directory: everything below it as it was at one revision.
 *
 * @param name unique in the directory; the entries are at {@code .snapshot/NAME} there
 * @param revision of the last log entry that it shows
 * @param createdNanos when it was taken, in nanoseconds since 1970
 * @param user who took it; empty for the system
 * @param held whether it can't be deleted
 */
public record DirectorySnapshot(Name name, long revision, long createdNanos, String user, boolean held) {
    /** As in HDFS. */
    private static final DateTimeFormatter NAME =
            DateTimeFormatter.ofPattern("'s'uuuuMMdd-HHmmss.SSS", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** The name of a snapshot for which the user gives none: the time, such as {@code s20260131-235959.123}. */
    public static Name nameAt(Instant time) {
        return Name.of(NAME.format(time));
    }
}
