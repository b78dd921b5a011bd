package io.metroon.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * An operation on a {@link Lease}, its open files and their locks. Refused with {@code EFENCED} once the lease has ended. Where
 * there is no path, {@link #path()} is the root.
 */
public sealed interface LeaseOperation extends Operation {
    @Override
    default MetroonPath path() {
        return MetroonPath.ROOT;
    }

    @Override
    default <R> R dispatch(Handler<R> handler) {
        return handler.lease(this);
    }

    /**
     * Begins a lease, which lasts 20 seconds. Returns {@link Outcome.Done#lease()}.
     *
     * @param label tells operators which client it is
     */
    record Acquire(String label) implements LeaseOperation {}

    /** Lets a lease last 20 seconds from now. Returns {@link Outcome.Done#lease()}. */
    record Renew(long lease) implements LeaseOperation {}

    /** Ends a lease of this user, or as a superuser any: its files are closed and its locks released. */
    record End(long lease) implements LeaseOperation {}

    /** Asks for a lease of this user. Returns {@link Outcome.Done#lease()}. */
    record Get(long lease) implements LeaseOperation {
        @Override
        public boolean changes() {
            return false;
        }
    }

    /**
     * Begins a lease to which a directory is delegated: requests of others for anything in it wait until the lease has ended. Its holder
     * must keep asking with {@link Get} whether it is recalled. Returns {@link Outcome.Done#lease()}; refused with {@code EBUSY} if the
     * directory can't be delegated now.
     *
     * @param wide for a tree of any size. The holder must then answer nothing about entries of other users, or files with names outside.
     *     Needs the feature {@code wide-delegations}
     * @param files with {@code wide}, one's own lease whose open files may be in the tree; 0 for none
     * @param readOnly for a tree of any size whose names are to stay as they are. Only changes wait, the holder's too, and the lease lasts only
     *     seconds. Open files can still change. Needs the feature {@code read-delegations}
     */
    record Delegate(MetroonPath path, String label, boolean wide, long files, boolean readOnly)
            implements LeaseOperation {
        /** For a holder that makes changes. */
        public Delegate(MetroonPath path, String label, boolean wide, long files) {
            this(path, label, wide, files, false);
        }

        /** For a small tree of this user, without open files and hard links. */
        public Delegate(MetroonPath path, String label) {
            this(path, label, false, 0);
        }
    }

    /**
     * In a transaction that begins with one, precedes changes that the holder of a delegation has answered. These return no attributes.
     *
     * @param inode the number of the next new entry, above those that were used; 0 for none
     * @param time when they were answered
     */
    record Stamp(long lease, long inode, Instant time) implements LeaseOperation {}

    /** What a handle may do. */
    enum Access {
        /** Only read. */
        READ,
        /** Only write. */
        WRITE,
        /** Both. */
        READ_WRITE,
        /** Only write, and nobody else may: their changes of the content are refused with {@code ELOCKED}. */
        SOLE_WRITE,
        /** Read and write a new file without a name. The path is the directory that it inherits from. A link from the handle names it. */
        TEMPORARY
    }

    /**
     * Opens a file, and returns its attributes. {@link MetroonPath#through} then names the file, also after it was moved or
     * deleted.
     *
     * @param create the attributes of the file if it has to be created; null if it must exist
     * @param exclusive whether to refuse an existing entry with {@code EEXIST}
     * @param truncate whether to empty an existing file
     */
    record Open(
            Handle handle,
            MetroonPath path,
            Access access,
            @Nullable Attributes create,
            boolean exclusive,
            boolean truncate)
            implements LeaseOperation {
        /** Opens a file that exists. */
        public Open(Handle handle, MetroonPath path, Access access) {
            this(handle, path, access, null, false, false);
        }
    }

    /** Closes a handle. With the last one that its lease has of the file, the lease's locks of that file end. */
    record Close(Handle handle) implements LeaseOperation {}

    /** Closes the handle of a file's sole writer, if it has one, and returns the file's attributes. For all who may write it. */
    record Recover(MetroonPath path) implements LeaseOperation {}

    /** Asks for the sole writer of a file. Returns {@link Outcome.Done#writer()}. */
    record GetWriter(MetroonPath path) implements LeaseOperation {
        @Override
        public boolean changes() {
            return false;
        }
    }

    /** Locks or unlocks bytes. Refused at once with {@code ELOCKED} if another lock conflicts. */
    record Lock(Handle handle, RangeLock lock) implements LeaseOperation {}

    /**
     * Tells that the owner of a lock waits for it, for the next 20 seconds and in place of its last wait. The type {@code NONE} only ends that
     * one. Refused with {@code EDEADLK} if the holders wait for this owner. Not for locks of flock(2). Needs the feature {@code lock-waits}.
     */
    record Wait(Handle handle, RangeLock lock) implements LeaseOperation {}

    /** Asks whether a lock would be refused. Returns {@link Outcome.Done#conflict()}. */
    record GetConflict(Handle handle, RangeLock lock) implements LeaseOperation {
        @Override
        public boolean changes() {
            return false;
        }
    }
}
