package io.metroon.namespace.lock;

import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Table;

/** The rows of locks. A fence is the revision at which a lock was taken. */
interface LockKey {
    char COUNT = 'C';
    char EXPIRY = 'E';
    char HELD = 'L';
    char BELOW = 'U';

    /** The tag and the first number. */
    int PREFIX_BYTES = 1 + Long.BYTES;

    /** The number of locks, with the expired ones. */
    record Count() implements RowKey {
        @Override
        public Encoded encode() {
            return Table.LOCK.tagged(COUNT);
        }
    }

    /** Marks when a lock expires. */
    record Expiry(long expiryMillis, long inode, long fence) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.LOCK.tagged(EXPIRY, expiryMillis, inode, fence);
        }
    }

    /** The {@link LockRow}. */
    record Held(long inode, long fence) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.LOCK.tagged(HELD, inode, fence);
        }
    }

    /** For each directory above a locked entry → its inode. */
    record Below(long directory, long fence) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.LOCK.tagged(BELOW, directory, fence);
        }
    }
}
