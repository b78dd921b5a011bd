package io.metroon.namespace;

import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.RangeLock;
import org.jspecify.annotations.Nullable;

/** A change of a client's {@link Lease}, or of the handles and advisory locks that hang on it. EFENCED once the lease has ended. */
public sealed interface LeaseChange {
    /** What a handle may do with the content. The ordinals are stored. */
    enum Access {
        READ,
        WRITE,
        READ_WRITE,
        /** Write, and keep all others from changing the content until the handle is closed: they get ELOCKED. */
        SOLE_WRITE,
        /** Read and write a new file without a name. The path is the directory that it inherits from. A link from the handle names it. */
        TEMPORARY
    }

    /** Takes a new lease. The reply is {@link Reply.Leases} with it. */
    record Acquire(String label) implements LeaseChange {}

    /**
     * Restarts its life, unless its delegation is recalled. A delegation that has used up its inode numbers gets more. The reply is
     * {@link Reply.Leases} with it.
     */
    record Renew(long id) implements LeaseChange {}

    /** Ends it: closes its handles and releases its locks. For its user, and for operators. */
    record End(long id) implements LeaseChange {}

    /**
     * Opens a regular file. While it has a handle, a file outlives its last name.
     *
     * @param handle with an id that the lease doesn't use yet
     * @param path symlinks are followed, in the last name unless {@code exclusive}
     * @param create the attributes with which a missing file is created; absent if it must exist
     * @param exclusive whether an existing name is refused with EEXIST
     * @param truncate whether an existing file is emptied
     */
    record Open(
            Anchor.Handle handle,
            FilePath path,
            Access access,
            @Nullable Attributes create,
            boolean exclusive,
            boolean truncate)
            implements LeaseChange {}

    /** Closes a handle. The last one that its lease has of a file takes the lease's locks on that file along. */
    record Close(Anchor.Handle handle) implements LeaseChange {}

    /** Closes the handle of a file's sole writer, if it has one. For all who may write the file. The reply is {@link Reply.Stated}. */
    record Recover(FilePath path) implements LeaseChange {}

    /** Takes, changes or releases a lock on the file of a handle. ELOCKED if another one conflicts. */
    record Lock(Anchor.Handle handle, RangeLock lock) implements LeaseChange {}

    /**
     * Tells that the owner of a lock waits for it, in place of that owner's last wait. The type NONE only ends that one. A wait counts for
     * {@link Lease#LIFE_MILLIS}, and takes no lock. EDEADLK if it would close a circle of owners that wait for each other.
     */
    record Wait(Anchor.Handle handle, RangeLock lock) implements LeaseChange {}

    /**
     * Takes a new lease, to which a directory and everything below it are delegated until it ends. The reply is {@link Reply.Leases}
     * with it. EBUSY if the directory can't be delegated now.
     *
     * @param wide whether the holder itself looks out for entries of other users, and for files with names outside
     * @param files with {@code wide}, the holder's lease whose open files may be in the tree; 0 for none
     * @param readOnly whether the holder only relies on the names there. Reads pass it, and {@code wide} and {@code files} don't matter
     */
    record Delegate(FilePath path, String label, boolean wide, long files, boolean readOnly) implements LeaseChange {
        public Delegate(FilePath path, String label, boolean wide, long files) {
            this(path, label, wide, files, false);
        }

        public Delegate(FilePath path, String label) {
            this(path, label, false, 0);
        }
    }

    /**
     * In a transaction: the commands up to the next stamp are changes that the holder of a delegation has answered already. They may
     * create, write, set attributes, link, delete and rename in its directory. Their replies are {@link Reply.Done}.
     *
     * @param inode the number of the next new entry, above those that the holder has used; 0 for none
     * @param timeNanos when they were answered. The time of the log entry counts instead if the two are more than a minute apart
     */
    record Stamp(long lease, long inode, long timeNanos) implements LeaseChange {}

    /**
     * Asks for the delegations at and below a directory, and grants none there for a moment. Only nodes send it.
     *
     * @param depth how far below: 0 for the directory itself, 1 with its entries, or {@link #ALL}
     */
    record Recall(long directory, int depth) implements LeaseChange {
        public static final int ALL = Integer.MAX_VALUE;
    }
}
