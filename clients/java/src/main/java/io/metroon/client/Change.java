package io.metroon.client;

import org.jspecify.annotations.Nullable;

/**
 * A change of one entry, at or below the path that is watched. {@code from} and {@code to} are where the entry was and where it
 * is. One of them is null if there is no such place, if it is elsewhere, or if the user may not look there. A directory above the
 * path is named too, if its move or deletion concerns everything below it.
 *
 * @param kind what happened
 * @param from the path before the change
 * @param to the path after the change
 * @param parent inode of the directory that {@code to} is in; 0 for the root directory, and without {@code to}
 * @param stat the entry after the change, or before its deletion, without extended attributes and layout
 * @param unlisted whether it is a directory that came with its entries, which are not told one by one, or one whose new rights may
 *     have changed which of them this user sees: list it
 */
public record Change(
        Kind kind, @Nullable MetroonPath from, @Nullable MetroonPath to, long parent, Stat stat, boolean unlisted) {
    /** What happened to an entry. */
    public enum Kind {
        /** It is new. */
        CREATED,
        /** It is gone, with everything below it. */
        DELETED,
        /** Its content or attributes changed. */
        UPDATED,
        /** It has another path, with everything below it. */
        MOVED
    }
}
