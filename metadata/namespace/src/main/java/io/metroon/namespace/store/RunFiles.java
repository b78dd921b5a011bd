package io.metroon.namespace.store;

import io.metroon.namespace.run.Row;
import io.metroon.namespace.run.SortedRows;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Where a {@link NamespaceStore} keeps the rows that memory has no room for, in runs of sorted files that are written
 * once. {@link #write} may run on several threads at once; the caller makes sure that no other method does.
 */
public interface RunFiles extends AutoCloseable {
    /**
     * The states that survive a crash. They share most of their runs.
     *
     * @param current with which the store continues; {@link SavedState#EMPTY} if there is none
     * @param kept states that somebody may still need, newest first
     */
    record Saved(SavedState current, List<SavedState> kept) {
        /** No state at all. */
        public static final Saved NOTHING = new Saved(SavedState.EMPTY, List.of());
    }

    /** The states of the last {@link #commit}, without those that are damaged. */
    Saved saved();

    /** The size at which a merge begins a new file. */
    default long fileBytes() {
        return 32 << 20;
    }

    /**
     * Writes a file of a run. It becomes durable with {@link #commit}.
     *
     * @param rows in ascending order of keys. A value is empty or begins with a byte other than 0
     * @param awaitsRoom whether to wait for space while the disk is full, rather than to fail
     * @throws IOException if writing fails; then nothing is left of the file
     */
    SortedRows write(Iterator<Row> rows, BooleanSupplier awaitsRoom) throws IOException;

    /**
     * Makes these states durable, in one step, and deletes the files that none of them has. Readers may still use
     * deleted files.
     */
    void commit(Saved states) throws IOException;

    /** Deletes a file that was written and is not going to be committed. */
    default void discard(SortedRows file) throws IOException {}

    /** Whether a {@link #write} or {@link #commit} failed in a way that may pass, as for lack of space or of file descriptors, and may be tried again. */
    default boolean isShortage(IOException failure) {
        return false;
    }

    @Override
    void close();
}
