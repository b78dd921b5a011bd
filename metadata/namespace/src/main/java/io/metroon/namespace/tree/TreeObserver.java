package io.metroon.namespace.tree;

import org.jspecify.annotations.Nullable;

/**
 * Keeps something in step with the {@link Tree}. The four changes are told before their rows are written, so the tree still shows the old
 * state. An observer may add to the draft, and may refuse the command. Apply thread only.
 */
public interface TreeObserver {
    /** An inode gets a free name. {@code before} is absent for a new one, and for a further name of a file. */
    default void link(LookupResult to, @Nullable Inode before, Inode.Draft after) {}

    /** An inode loses its name. {@code from} is absent for a directory that has lost it earlier, and meets another fate now. */
    default void unlink(@Nullable LookupResult from, Inode before, Tree.Fate fate) {}

    /** An inode gets another name. An inode that had this name was unlinked. */
    default void move(LookupResult from, Inode before, LookupResult to, Inode.Draft after) {}

    /** Precedes an {@link #update}, before even the draft is edited, which may change content in place. */
    default void willUpdate(LookupResult place, Inode before) {}

    /** Comes between these two if the update changes the bytes of a file in place, from one offset up to another, and gives it this size. */
    default void willWrite(long from, long to, long size) {}

    /** An inode gets other attributes or content. A file is told under each of its names, the others without entry and real path. */
    default void update(LookupResult place, Inode before, Inode.Draft after) {}

    /** Told once for each change of a file that has or gets several names, also if it loses one. */
    default void linkedFile(Inode before, Inode.Draft after) {}

    /** A file that only handles keep changes. {@code before} is absent when it has just been unlinked, and {@code after} when it is freed. */
    default void orphan(@Nullable Inode before, @Nullable Inode after) {}

    /** Two moves at once. */
    default void exchange(Tree.Move there, Tree.Move back) {
        move(back.from(), back.before(), back.to(), back.after());
        move(there.from(), there.before(), there.to(), there.after());
    }

    /** Follows the changes by which a restore has replaced an entry, with everything below it. */
    default void restored(LookupResult place, @Nullable Inode before, Inode after) {}

    /** A user is added or gets other groups, and so may see other entries. */
    default void regrouped(String user) {}

    /** Follows each write or removal of a {@link TreeKey.Entry}, for indexes of these rows. */
    default void entryWritten(TreeKey.Entry key, byte @Nullable [] before, boolean exists) {}

    /** Follows each step of the tree that outdates what an observer holds in memory. */
    default void on(Step step) {}

    enum Step {
        /** The rows were replaced. */
        RESET,
        /** A log entry begins. */
        BEGIN,
        SAVEPOINT,
        /** The rows were set back to the last savepoint. */
        ROLLBACK,
        /** Rows were written with an earlier revision. */
        BACKDATED
    }
}
