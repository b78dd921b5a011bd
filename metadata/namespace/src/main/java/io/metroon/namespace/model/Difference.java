package io.metroon.namespace.model;

import org.jspecify.annotations.Nullable;

/**
 * What differs between two states of a directory. A created or deleted directory stands for all that is in it. docs/snapshots.md says
 * how differences are applied.
 *
 * @param type of the entry
 * @param inode its number
 * @param from its path in the first state; absent if it was created
 * @param to its path in the second state; absent if it was deleted
 */
public record Difference(
        Kind kind,
        EntryType type,
        long inode,
        @Nullable FilePath from,
        @Nullable FilePath to) {

    /** How an entry differs. */
    public enum Kind {
        /** It is only in the second state. */
        CREATED,
        /** It is only in the first state. */
        DELETED,
        /** Its content or attributes have changed. The names in a directory are told by themselves, and imply a new time of modification. */
        UPDATED,
        /** It has another path. */
        MOVED
    }
}
