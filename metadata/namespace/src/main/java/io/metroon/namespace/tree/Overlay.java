package io.metroon.namespace.tree;

import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.View;
import java.util.List;

/**
 * The restores that have taken effect but are not written yet, as the rest of the namespace sees them. They lie over the rows of the tree:
 * readers look through them, and a command copies up each name that it passes. An instance shows one moment. The default methods
 * describe a tree without restores.
 */
public interface Overlay {
    Overlay NONE = new Overlay() {};

    /** In place of a revision: the current state. */
    long NOW = Long.MAX_VALUE;

    /** Whether housekeeping has something left to do for a restore. */
    default boolean isPending() {
        return false;
    }

    /** The rows of entries as readers see them, from the stored ones of a snapshot or of {@link #NOW}. For one query. */
    default View entries(View stored, long revision) {
        return stored;
    }

    /** The rows of entries as readers saw them before each restore, the newest first. The last are the stored ones. For one query. */
    default List<View> entriesBefore(View stored) {
        return List.of(stored);
    }

    /** Whether a restore may still write into a directory that commands have reached. */
    default boolean isOpen(long directory) {
        return false;
    }

    /** Whether a restore that began at or before a revision has rows left to write. */
    default boolean isWriting(long revision) {
        return false;
    }

    /** The directories at and below which restores have rows left to write. */
    default List<Long> targets() {
        return List.of();
    }

    /** Whether a directory with rows left to write has moved, and so may be anywhere. */
    default boolean isScattered() {
        return false;
    }

    /** Whether a restore needs the snapshot with this revision. */
    default boolean reads(long snapshot) {
        return false;
    }

    /** The number that an entry has got since it was read with a provisional one; otherwise the same. */
    default long numberNow(long shown) {
        return shown;
    }

    /**
     * The revision after which entries may have changed without a row that says so, for a comparison of two states: that of the oldest
     * snapshot to which a rollback between them has gone back. {@link #NOW} if there is no such rollback.
     */
    default long rolledBackTo(long older, long newer) {
        return NOW;
    }

    /** Writes what the restores give one name, so that a command can change it. */
    default void copyUp(Tree tree, long directory, byte[] name) {}

    /** To be called when a directory is moved or undeleted. */
    default void moved(Rows rows, long directory) {}
}
