package io.metroon.namespace.lease;

import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Table;

/** The rows of leases. The first byte of a key tells its kind. */
public interface LeaseKey {
    char BELOW = 'B';
    char COUNT = 'C';
    char DELEGATION = 'D';
    char ENDED = 'E';
    char HANDLE = 'H';
    char LEASE = 'L';
    char DELEGATIONS = 'N';
    char OPENED = 'O';
    char OPENED_BY = 'P';
    char PAUSES = 'Q';
    char LOCKS = 'R';
    char DELEGATED = 'T';
    char CHANGED = 'U';
    char WAITS = 'V';
    char WRITER = 'W';
    char EXPIRY = 'X';

    /** The kind and the first number. */
    int PREFIX_BYTES = 1 + Long.BYTES;

    /** How many leases there are. */
    record Count() implements RowKey {
        @Override
        public Encoded encode() {
            return Table.LEASE.tagged(COUNT);
        }
    }

    /** A {@link LeaseRow}. */
    record Held(long lease) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.LEASE.tagged(LEASE, lease);
        }
    }

    /** Marks when housekeeping has to look at a lease, by the log clock. */
    record Expiry(long millis, long lease) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.LEASE.tagged(EXPIRY, millis, lease);
        }
    }

    /** Marks a lease that has ended, and whose handles are not all closed yet. */
    record Ended(long lease) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.LEASE.tagged(ENDED, lease);
        }
    }

    /** A handle → its inode, and its access. */
    record Handle(long lease, long id) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.LEASE.tagged(HANDLE, lease, id);
        }
    }

    /** How many handles a file has. */
    record Opened(long inode) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.LEASE.tagged(OPENED, inode);
        }
    }

    /** How many of them belong to one lease. */
    record OpenedBy(long inode, long lease) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.LEASE.tagged(OPENED_BY, inode, lease);
        }
    }

    /** The {@link LastChange} of an open file. */
    record Changed(long inode) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.LEASE.tagged(CHANGED, inode);
        }
    }

    /** The sole writer of a file → its lease, and the id of its handle. */
    record Writer(long inode) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.LEASE.tagged(WRITER, inode);
        }
    }

    /** The {@link FileLocks} of a file. */
    record Locks(long inode) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.LEASE.tagged(LOCKS, inode);
        }
    }

    /** The {@link LockWaits} of a lease. */
    record Waits(long lease) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.LEASE.tagged(WAITS, lease);
        }
    }

    /** The {@code DelegationRow} of a lease. */
    record Delegation(long lease) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.LEASE.tagged(DELEGATION, lease);
        }
    }

    /** How many delegations there are. */
    record DelegationCount() implements RowKey {
        @Override
        public Encoded encode() {
            return Table.LEASE.tagged(DELEGATIONS);
        }
    }

    /** A delegated directory → its lease. */
    record Delegated(long directory) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.LEASE.tagged(DELEGATED, directory);
        }
    }

    /** Marks a delegation so many names below a directory, from 0 on. */
    record Below(long directory, long depth, long lease) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.LEASE.tagged(BELOW, directory, depth, lease);
        }
    }

    /** The recent recalls, where nothing is delegated for a moment. */
    record Pauses() implements RowKey {
        @Override
        public Encoded encode() {
            return Table.LEASE.tagged(PAUSES);
        }
    }
}
