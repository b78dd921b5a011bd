package io.metroon.namespace.model;

import org.jspecify.annotations.Nullable;

/**
 * A change of one entry, as a caller may know it who watches a path. {@code from} and {@code to} are where the entry was and
 * where it is, at or below the watched path; or a directory above it, whose move or deletion concerns everything below. One of
 * them is absent if there is no such place, or none that the caller may know.
 *
 * @param kind what happened
 * @param from the entry's path before the change
 * @param to its path after the change
 * @param parent inode of the directory that {@code to} is in; 0 for the root directory, and without {@code to}
 * @param stat its attributes after the change, or the last ones before a deletion, without extended attributes and layout
 * @param unlisted whether it is a directory that came with its entries, which aren't told one by one; or one whose new rights may have
 *     changed which of them the caller is told of
 */
public record Change(
        Kind kind, @Nullable FilePath from, @Nullable FilePath to, long parent, Stat stat, boolean unlisted) {
    /** What can happen to an entry. */
    public enum Kind {
        /** It is new, or came from where the caller may not look. */
        CREATED,
        /** It is gone with everything below it, or went where the caller may not look. */
        DELETED,
        /** Its content or its attributes were changed. */
        UPDATED,
        /** It has another path, with everything below it. */
        MOVED
    }
}
