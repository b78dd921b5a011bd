package io.metroon.namespace;

import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ContentChange;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.UploadId;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectQuery;
import io.metroon.namespace.model.version.VersionChange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change of the tree, applied at one log slot. It takes effect as a whole or is refused as a whole; only a
 * {@link Batch} decides each of its operations separately.
 */
public sealed interface Command {

    /** The first {@link FeatureLevel} at which every member knows this command. */
    default int featureLevel() {
        return dispatch(new CommandLevel());
    }

    /** Calls the handler's method for this kind of command. */
    <R> R dispatch(Handler<R> handler);

    /**
     * One method for each kind of command: a new kind does not compile until it is handled.
     *
     * @param <R> the result
     */
    interface Handler<R> {
        R handle(Create create);

        R handle(PutContent putContent);

        R handle(SetAttributes setAttributes);

        R handle(Delete delete);

        R handle(Rename rename);

        R handle(Batch batch);

        R handle(Reclaim reclaim);

        R handle(Lock lock);

        R handle(RefreshLock refreshLock);

        R handle(Unlock unlock);

        R handle(Copy copy);

        R handle(Guarded guarded);

        R handle(StageChunks stageChunks);

        R handle(PutChunks putChunks);

        R handle(Transaction transaction);

        R handle(RaiseLevel raiseLevel);

        R handle(Account account);

        R handle(Snapshot snapshot);

        R handle(Trash trash);

        R handle(OnVersions onVersions);

        R handle(OnObjects onObjects);

        R handle(As as);

        R handle(Link link);

        R handle(Write write);

        R handle(Lease lease);

        R handle(SetQuota setQuota);

        R handle(Content content);
    }

    /** What to do if the name exists. */
    enum IfExists {
        /** Refuse with {@code ErrorCode.EEXIST}. */
        REFUSE,
        /** Return the existing entry unchanged if it has the same type; otherwise refuse with EEXIST. */
        KEEP
    }

    /** What a rename does with an existing target. */
    enum RenameMode {
        /** Replace it as POSIX rename does: a file by a non-directory, an empty directory by a directory. */
        REPLACE,
        /** Refuse with {@code ErrorCode.EEXIST}. */
        NOREPLACE,
        /** Swap the two; both must exist. */
        EXCHANGE,
        /**
         * Replace any entry, a directory with everything in it, as MOVE with Overwrite does (RFC 4918, 9.9.3). The reply says
         * {@code created} if the name was free.
         */
        OVERWRITE
    }

    /**
     * Creates an empty file, an empty directory, a symlink or a special file.
     *
     * @param path the new name; symlinks among its parents are followed, the last name is not
     * @param type what to create
     * @param target the link's text, 1 to 4,095 bytes, for symlinks only
     * @param parents whether missing parent directories are created too (mode 0755)
     * @param attributes initial attributes
     * @param ifExists what to do if the name exists
     * @param condition precondition on the existing entry of that name
     * @param device as in {@code Stat.device}. Only superusers create devices
     */
    record Create(
            FilePath path,
            EntryType type,
            byte @Nullable [] target,
            boolean parents,
            Attributes attributes,
            IfExists ifExists,
            Condition condition,
            long device)
            implements Command, Operation, Operation.OnPath {
        /** Creates anything but a device. */
        public Create(
                FilePath path,
                EntryType type,
                byte @Nullable [] target,
                boolean parents,
                Attributes attributes,
                IfExists ifExists,
                Condition condition) {
            this(path, type, target, parents, attributes, ifExists, condition, 0);
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * Writes a file's whole content. Creates the file, or replaces its content and keeps its inode and attributes.
     *
     * @param path the file; symlinks are followed
     * @param content up to {@code Limits.contentBytesMax()} bytes
     * @param attributes attributes to set in the same step; a size is refused with EINVAL
     * @param condition precondition, usually on content tags
     */
    record PutContent(FilePath path, byte[] content, Attributes attributes, Condition condition)
            implements Command, Operation, Operation.OnPath {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * Changes attributes.
     *
     * @param path the entry
     * @param follow whether to follow a symlink in the last component
     * @param mustBeDirectory whether to refuse anything but a directory with ENOTDIR
     * @param attributes what to change
     * @param condition precondition
     */
    record SetAttributes(
            FilePath path, boolean follow, boolean mustBeDirectory, Attributes attributes, Condition condition)
            implements Command, Operation, Operation.OnPath {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * Removes an entry; a symlink in the last component is not followed. A recursive delete detaches the subtree at
     * once and puts it in the trash; after its time there, {@link Reclaim} commands free its entries.
     *
     * @param path the entry; the root is refused with EBUSY
     * @param recursive whether a directory may be removed with its entries
     * @param mustBeDirectory whether to refuse anything but a directory with ENOTDIR
     * @param condition precondition
     * @param freesQuota whether to bypass the trash if the caller, or the directory's owner or group, has a quota. For clients that can't
     *     empty the trash
     */
    record Delete(FilePath path, boolean recursive, boolean mustBeDirectory, Condition condition, boolean freesQuota)
            implements Command, Operation, Operation.OnPath {
        public Delete(FilePath path, boolean recursive, boolean mustBeDirectory, Condition condition) {
            this(path, recursive, mustBeDirectory, condition, false);
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * Moves an entry, a directory in constant time. A directory can't move into itself (EINVAL). Symlinks in the last
     * components are not followed.
     *
     * @param from the entry
     * @param to the new name
     * @param mode what to do with an existing target
     * @param fromVersion when present, the version {@code from} must have
     * @param toVersion when present, the version {@code to} must have
     */
    record Rename(
            FilePath from,
            FilePath to,
            RenameMode mode,
            @Nullable Long fromVersion,
            @Nullable Long toVersion) implements Command, Operation {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * Gives an inode one more name. EPERM for a directory, EMLINK above {@link #NAMES_MAX}. Symlinks in the last components are not
     * followed. As in Linux with {@code protected_hardlinks}, the caller must own the inode, or be able to read and write it.
     */
    record Link(FilePath from, FilePath to) implements Command, Operation {
        /** Each change of the inode is written under all of its names. */
        public static final int NAMES_MAX = 1024;

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * Changes a part of an existing file, at a cost that doesn't depend on its size. What lies between its end and the offset becomes
     * a hole. ENODATA if another system keeps the bytes or they are absent.
     *
     * @param path the file; symlinks are followed
     * @param offset where the data begins, or {@link #APPEND}
     * @param attributes attributes to set in the same step; a size is refused with EINVAL
     */
    record Write(FilePath path, long offset, Data data, Attributes attributes, Condition condition)
            implements Command, Operation {
        /** The offset that is the file's size when the command is applied. */
        public static final long APPEND = -1;

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /** What a {@link Write} puts into a file. */
    sealed interface Data {
        /** Up to {@code Limits.contentBytesMax()} bytes, which the namespace keeps. */
        record Bytes(byte[] bytes) implements Data {}

        /** An upload, as in {@link PutChunks}. */
        record Chunks(@Nullable UploadId upload, List<Chunk> chunks) implements Data {}

        /** Zeros that take no space. They never extend the file. */
        record Hole(long length) implements Data {}
    }

    /** Changes a lease, or what hangs on it. */
    record Lease(LeaseChange change) implements Command, Operation {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * Up to 1,000 operations, decided in order and separately: at one revision, unless they need more work than one log entry may do
     * ({@code SplitBatch}).
     *
     * @param items the operations with their idempotency keys
     */
    record Batch(List<Keyed> items) implements Command {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * One operation of a batch.
     *
     * @param operation a command or a query
     * @param key idempotency key of this operation, absent for none
     */
    record Keyed(Operation operation, @Nullable IdempotencyKey key) {}

    /**
     * Registers chunks of an unfinished upload, so that no content store deletes them. An upload that isn't complete by
     * the deadline of its newest chunk expires.
     *
     * @param upload from the reply to the previous command of this upload; absent for the first
     * @param chunks the next 1 to 256 chunks of the content, in order, already in the content store
     */
    record StageChunks(@Nullable UploadId upload, List<Chunk> chunks) implements Command {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * Completes an upload. Creates the file, or replaces its content and keeps its inode and attributes. ESTALE if the
     * upload has expired.
     *
     * @param path the file; symlinks are followed
     * @param upload from the reply to the last {@link StageChunks}; absent if there was none
     * @param chunks the last chunks of the content, in order, up to 256; at least one if nothing was staged
     * @param attributes attributes to set in the same step; a size is refused with EINVAL
     * @param condition precondition, usually on content tags
     */
    record PutChunks(
            FilePath path, @Nullable UploadId upload, List<Chunk> chunks, Attributes attributes, Condition condition)
            implements Command, Operation.OnPath {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * Housekeeping, proposed by the leader: frees the entries of deleted subtrees, expired idempotency keys, locks and
     * uploads, and the chunks of content whose retention is over. It is also proposed only to store the log clock.
     *
     * @param entriesMax about this many rows are freed, 1 to 10,000
     * @param retentionMillis how long, in log time, replaced or deleted content stays readable
     * @param restores whether to write rows of a large restore instead, which takes disk space
     */
    record Reclaim(int entriesMax, long retentionMillis, boolean restores) implements Command {
        /** Default retention: as long as a cursor is valid. */
        public static final long RETENTION_MILLIS = 600_000;

        /** Housekeeping with the default retention. */
        public Reclaim(int entriesMax) {
            this(entriesMax, RETENTION_MILLIS, true);
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * Raises the {@link FeatureLevel} for all later commands. The leader proposes it once every member supports the
     * level. Does nothing at that level or above.
     *
     * @param level 1 or more; a release that doesn't know the level stops, since it would diverge from the others
     */
    record RaiseLevel(int level) implements Command {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * Takes a write lock (RFC 4918, 6 and 7). Creates an empty file if the name doesn't exist. The lock ends when its
     * entry is deleted or moved, or when it expires by the log clock. ELOCKED if another lock conflicts.
     *
     * @param path the entry; symlinks are followed
     * @param token the lock's name, 1 to 255 visible ASCII characters; chosen by the caller, since replicas can't draw
     *     random numbers
     * @param exclusive whether it conflicts with every other lock; a shared lock conflicts with exclusive ones only
     * @param infinite whether it covers everything below a directory too
     * @param owner the owner as the caller describes it, up to {@code LockState.OWNER_BYTES_MAX} bytes of XML or text
     * @param timeoutMillis in log time, 1 s to {@code LockState.TIMEOUT_MILLIS_MAX}
     */
    record Lock(FilePath path, String token, boolean exclusive, boolean infinite, byte[] owner, long timeoutMillis)
            implements Command {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * Restarts the timeout of a lock. ECONDITION if no such lock covers the path.
     *
     * @param path the locked entry, or one that the lock covers
     * @param token the lock's name
     * @param timeoutMillis new timeout in log time, 1 s to {@code LockState.TIMEOUT_MILLIS_MAX}
     */
    record RefreshLock(FilePath path, String token, long timeoutMillis) implements Command {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * Releases a lock. ENODATA if no such lock covers the path.
     *
     * @param path the locked entry, or one that the lock covers
     * @param token the lock's name
     */
    record Unlock(FilePath path, String token) implements Command {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * Copies one entry with its attributes; a directory without its entries. A file can overwrite a file, which keeps
     * its inode, owner and locks; any other existing target is EEXIST. Layouts are not copied, since two inodes must
     * not own the same blocks: a file whose bytes another system keeps is ENODATA. The handle of an empty file gets only
     * the content, as by a write; the source can then be a handle too.
     *
     * @param from the entry
     * @param follow whether to follow a symlink in the last component of {@code from}, or to copy the symlink itself
     * @param to the new name; a symlink there is not followed
     * @param overwrite whether a file may overwrite a file
     */
    record Copy(FilePath from, boolean follow, FilePath to, boolean overwrite) implements Command, Operation {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * Commands that take effect together or not at all. Each sees the changes of those before it. If one is refused,
     * nothing changes and the reply is that refusal; otherwise it is {@link Reply.Results}.
     *
     * @param commands 1 to {@code Limits.batchItemsMax()} commands: those that a {@link Batch} may hold,
     *     {@link PutChunks}, and changes of the settings of versions
     */
    record Transaction(List<Command> commands) implements Command {
        /** Copies the list. */
        public Transaction {
            commands = List.copyOf(commands);
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * A command with the locks and conditions it depends on.
     *
     * @param guard the sender's locks, and conditions; ECONDITION if they don't hold
     * @param command any but housekeeping, accounts and another guarded command
     */
    record Guarded(Guard guard, Command command) implements Command {
        /** Checks the command. */
        public Guarded {
            if (command instanceof Guarded
                    || command instanceof As
                    || command instanceof Account
                    || command instanceof Content
                    || command instanceof Reclaim
                    || command instanceof RaiseLevel) {
                throw new IllegalArgumentException(
                        "a guard can't cover a " + command.getClass().getSimpleName());
            }
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * Sets a quota, or removes it with {@link Quota#NONE}. It may be below the usage, which then can't grow. For superusers; that of a
     * user or group for operators.
     */
    record SetQuota(Quota.Subject subject, Quota quota) implements Command {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /** Changes where bytes are stored. Housekeeping, without a caller. */
    record Content(ContentChange change) implements Command {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /** Changes users and tokens. */
    record Account(AccountChange change) implements Command {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * Changes the tree as S3 does.
     *
     * @param granted present for a stranger: refused unless a policy of the caller still allows this
     */
    record OnObjects(ObjectChange change, ObjectQuery.@Nullable Publisher granted) implements Command, Operation {
        public OnObjects(ObjectChange change) {
            this(change, null);
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /** Changes or restores versions. */
    record OnVersions(VersionChange change) implements Command {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /** Changes the trash. */
    record Trash(TrashChange change) implements Command {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /** Changes the snapshots of a directory. */
    record Snapshot(SnapshotChange change) implements Command {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * A command with the rights of a user. Any other command is the system's: it may do everything while the cluster has no
     * users, and then only housekeeping.
     *
     * @param caller who sends it
     * @param command any but housekeeping and another one with a caller
     */
    record As(Caller caller, Command command) implements Command {
        /** Checks the command. */
        public As {
            if (command instanceof As
                    || command instanceof Content
                    || command instanceof Reclaim
                    || command instanceof RaiseLevel) {
                throw new IllegalArgumentException(
                        "a caller can't send a " + command.getClass().getSimpleName());
            }
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }
}
