package io.metroon.namespace.restore;

import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Table;

/** The rows of pending restores. A restore's slot is the first byte of the first number. */
public interface RestoreKey {
    int SLOT_SHIFT = 56;

    /** The list of {@link PendingRestore}s. */
    record Pending() implements RowKey {
        @Override
        public Encoded encode() {
            return Table.RESTORE.keyOf(0);
        }
    }

    /** A directory whose entries are to be written → its inode in the snapshot, and the next name. */
    record Queued(int slot, long directory) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.RESTORE.keyOf(number(slot, directory));
        }
    }

    /** Marks a name that was copied up. The name need not exist. */
    record Mark(int slot, long directory, byte[] name) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.RESTORE_MARK.keyOf(number(slot, directory), name);
        }
    }

    /** A directory that was copied up, and may have marked names → its inode in the snapshot. */
    record Open(int slot, long directory) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.RESTORE_MARK.keyOf(number(slot, directory));
        }
    }

    /** An inode of the snapshot → the entry that was copied up from it. */
    record Copy(int slot, long source) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.RESTORE_MARK.keyOf(-number(slot, source));
        }
    }

    /** Marks that all entries are written, and the other marks are being removed. */
    record Written(int slot) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.RESTORE_MARK.keyOf(number(slot, 0));
        }
    }

    /** How many inode numbers were set aside for large restores. */
    record Numbers() implements RowKey {
        @Override
        public Encoded encode() {
            return Table.COUNTER.tagged('R');
        }
    }

    private static long number(int slot, long inode) {
        return (long) slot << SLOT_SHIFT | inode;
    }

    static long directory(Row queued) {
        return queued.keyNumber(0) & ((1L << SLOT_SHIFT) - 1);
    }
}
