package io.metroon.namespace;

import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.RangeLock;
import io.metroon.namespace.model.object.ObjectQuery;
import io.metroon.namespace.model.version.VersionQuery;
import org.jspecify.annotations.Nullable;

/** A read of the tree, answered from one consistent view. */
public sealed interface Query {

    /**
     * The attributes of one entry.
     *
     * @param path the entry
     * @param follow whether to follow a symlink in the last component
     * @param mustBeDirectory whether to refuse anything but a directory with ENOTDIR
     */
    record GetStat(FilePath path, boolean follow, boolean mustBeDirectory)
            implements Query, Operation, Operation.OnPath {}

    /**
     * One page of a directory in byte order of names. All pages of a listing show the same revision.
     *
     * @param path the directory; symlinks are followed
     * @param limit 1 to 10,000 entries
     * @param cursor from the previous page; absent for the first
     * @param glob a shell pattern that names must match: {@code * ? [a-z] [!a-z] \x}; absent for all
     * @param after return only names after this one, which need not exist: for protocols that page by name; ignored
     *     with a cursor; absent for all
     */
    record GetPage(
            FilePath path,
            int limit,
            @Nullable String cursor,
            @Nullable String glob,
            @Nullable Name after) implements Query, Operation, Operation.OnPath {
        /** A page of a listing that starts at the first name. */
        public GetPage(FilePath path, int limit, @Nullable String cursor, @Nullable String glob) {
            this(path, limit, cursor, glob, null);
        }
    }

    /**
     * The same page as bytes, which the namespace keeps while the directory doesn't change. The reply is a {@link Reply.EncodedPage}.
     *
     * @param page which page
     * @param format of its entries
     */
    record GetEncodedPage(GetPage page, EntryFormat format) implements Query {}

    /**
     * A file's attributes, and its bytes or the number of its chunked content. Symlinks are followed. ENODATA if
     * another system keeps the bytes or they are absent.
     *
     * @param path the file
     */
    record GetContent(FilePath path) implements Query, Operation, Operation.OnPath {}

    /**
     * A file's attributes and the pieces of a part of it, as {@link Reply.Range}. Refusals as for {@link GetContent}.
     *
     * @param length the part ends earlier if the file does
     */
    record GetRange(FilePath path, long offset, long length) implements Query, Operation, Operation.OnPath {}

    /** The first lock that keeps a {@link LeaseChange.Lock} from being granted, as {@link Reply.Conflict}. */
    record GetConflict(Anchor.Handle handle, RangeLock lock) implements Query, Operation {}

    /** The lease of the sole writer of a file that the caller may read, as {@link Reply.Leases}; {@link Reply.Done} if there is none. */
    record GetWriter(FilePath path) implements Query, Operation, Operation.OnPath {}

    /**
     * A page of the caller's leases by id; for operators those of all users.
     *
     * @param after the last id of the previous page; 0 for the first
     */
    record GetLeases(long after) implements Query {}

    /** One lease of the caller, as {@link Reply.Leases}. That is how the holder of a delegation learns of a recall. */
    record GetLease(long id) implements Query, Operation {}

    /**
     * The attributes of an entry if the caller has these rights on it, EACCES otherwise.
     *
     * @param path the entry; symlinks are followed
     * @param rights the sum of 4 to read, 2 to write, and 1 to execute a file or search a directory
     */
    record CheckAccess(FilePath path, int rights) implements Query, Operation.OnPath {}

    /**
     * What a copy needs besides {@link Command.Copy}: the attributes of the destination if that must be deleted first, otherwise
     * {@link Reply.Done}. EINVAL if, by their real paths, the copy would go into its source or delete it. What the command refuses
     * by itself is left to it.
     *
     * @param from symlinks are followed
     * @param to a symlink there is not followed
     * @param overwrite whether any destination may be replaced
     * @param entries whether those of a directory are copied too; EACCES if it can't be listed
     */
    record CheckCopy(FilePath from, FilePath to, boolean overwrite, boolean entries) implements Query {}

    /** For superusers: the directory whose rights of today close one in a snapshot, wherever it is; without one, the entry itself. */
    record GetSuccessor(FilePath path) implements Query, Operation.OnPath {}

    /**
     * A page of the locks that cover an entry, and of those below it.
     *
     * @param path the entry; symlinks are followed
     * @param after from the previous page; 0 for the first
     */
    record GetLocks(FilePath path, long after) implements Query, Operation.OnPath {
        /** The first page. */
        public GetLocks(FilePath path) {
            this(path, 0);
        }
    }

    /**
     * What deleting a snapshot would free. It takes time in proportion to what the snapshot keeps.
     *
     * @param path its directory; symlinks are followed
     */
    record GetSnapshotCost(FilePath path, Name name) implements Query, Operation.OnPath {}

    /**
     * A page of the caller's trash, oldest first; for superusers that of all users.
     *
     * @param after the last id of the previous page; 0 for the first
     */
    record GetTrash(long after) implements Query {}

    /**
     * A query of the state at a revision, which this node then holds for ten minutes. ESTALE unless it is the newest one, is held
     * already, or is that of a snapshot of the root. The rights of then count, and for directories those of now too.
     *
     * @param revision {@link #NOW} for the newest
     * @param query about the tree or the trash, without a caller
     */
    record At(long revision, Query query) implements Query {
        /** The newest revision. */
        public static final long NOW = -1;

        /** Checks the query. */
        public At {
            if (query instanceof As || query instanceof At || query instanceof Account || query instanceof GetChanges) {
                throw new IllegalArgumentException("this query can't have a revision");
            }
        }
    }

    /** Reads the tree as S3 does. */
    record OnObjects(ObjectQuery about) implements Query {}

    /** Reads versions. */
    record OnVersions(VersionQuery about) implements Query {}

    /** The usage of the whole namespace, without the trash. */
    record GetUsage() implements Query {}

    /**
     * The usage below a directory that the caller may list, in constant time. {@link Reply.Standings} has the directory first, and then
     * those above it that have a quota, the nearest first. ENODATA in a snapshot and below {@link Feature#QUOTAS}, where there are no sums.
     */
    record GetDirectoryUsage(FilePath path) implements Query, Operation.OnPath {}

    /**
     * The same for the subdirectories of a directory that the caller may list, as a page of {@link Reply.Standings} by name.
     *
     * @param cursor from the previous page; absent for the first
     */
    record GetSubdirectoryUsage(FilePath path, @Nullable String cursor) implements Query, Operation.OnPath {}

    /**
     * A page of the usage of users or of groups by name, as {@link Reply.Standings}: all for operators, else the caller's own.
     *
     * @param only the one name that is asked for; absent for all that own something or have a quota
     */
    record GetOwnerUsage(
            boolean group, @Nullable String only, @Nullable String cursor) implements Query {}

    /** A page of the quotas whose usage the caller may see, as {@link Reply.Standings}. */
    record GetQuotas(@Nullable String cursor) implements Query {}

    /**
     * EDQUOT if the caller's writing a file would exceed a quota now; otherwise {@link Reply.Done}. Other refusals are left to the write.
     *
     * @param size that the file would have
     * @param key as in {@link CheckUpload}
     */
    record CheckQuota(FilePath path, long size, String key) implements Query, Operation.OnPath {
        /** For a write without an idempotency key. */
        public CheckQuota(FilePath path, long size) {
            this(path, size, "");
        }
    }

    /**
     * Whether more bytes of an upload are worth storing: {@link Reply.Done}, or EACCES, EDQUOT, or ENOSPC above the caller's share of
     * unfinished uploads. Other refusals are left to the write.
     *
     * @param offset as in {@link Command.Write}, or {@link #WHOLE}, or {@link #ELSEWHERE}
     * @param length of the upload, as far as it is known
     * @param key its idempotency key, or empty. A repetition is not refused, since the first attempt may have taken effect
     * @param otherBytes what the caller's other unfinished uploads have stored
     * @param crowds whether all of them together take more than a share of the free space
     */
    record CheckUpload(FilePath path, long offset, long length, String key, long otherBytes, boolean crowds)
            implements Query, Operation.OnPath {
        /** The upload replaces the content of the file, or creates it. */
        public static final long WHOLE = -2;

        /** The command does more than write this file, so the file's rights and quotas don't tell its outcome. */
        public static final long ELSEWHERE = -3;
    }

    /** By how much the file of a handle can grow within all its quotas, as the bytes of {@link Reply.Counted}. It recalls nothing. */
    record GetRoom(Anchor.Handle handle) implements Query {}

    /**
     * A page of the entries at and below a path that match, as {@link Reply.Found}. A directory comes before its entries, and these in
     * byte order. Symlinks are not followed, other than among the parents of the path. All pages show the same revision.
     *
     * @param limit 1 to 10,000 entries
     * @param cursor from the previous page; absent for the first
     * @param after begin behind this path, which need not exist: to go on in the current state when a cursor has expired. Ignored with a cursor
     */
    record Find(
            FilePath path,
            Search search,
            int limit,
            @Nullable String cursor,
            @Nullable FilePath after) implements Query {
        /** A page of a search that begins at the top. */
        public Find(FilePath path, Search search, int limit, @Nullable String cursor) {
            this(path, search, limit, cursor, null);
        }
    }

    /**
     * The pieces of a part of a content, as it was when {@link GetContent} was answered on this node. ESTALE once it is gone: replaced
     * content stays for the retention of {@link Command.Reclaim}. The number stands for the right to read the content, so it must not
     * come from a client.
     *
     * @param number of the content, from {@link Reply.Chunked}
     * @param length at least 1, and not beyond the end of the file
     * @param revision of that reply
     * @param pin of that reply. Without one, a change in place may end the read with ESTALE
     */
    record GetExtent(
            long number,
            long offset,
            long length,
            long revision,
            @Nullable ContentPin pin) implements Query {
        public GetExtent(long number, long offset, long length, long revision) {
            this(number, offset, length, revision, null);
        }
    }

    /**
     * The snapshots of a directory, by name. Their entries are below {@code .snapshot} in the directory, for all other queries.
     *
     * @param path the directory; symlinks are followed
     */
    record GetSnapshots(FilePath path) implements Query, Operation.OnPath {}

    /**
     * A page of what differs between two states of a directory. It takes time in proportion to the directories that have changed. All
     * pages show the same states.
     *
     * @param path the directory; symlinks are followed
     * @param from the snapshot with the first state
     * @param to that with the second state; absent for the current one
     * @param limit 1 to 10,000 differences
     * @param cursor from the previous page; absent for the first
     */
    record GetDifferences(
            FilePath path,
            Name from,
            @Nullable Name to,
            int limit,
            @Nullable String cursor) implements Query {}

    /**
     * What has changed at and below a path. Each node remembers the newest changes. EACCES if the caller may not look there.
     *
     * @param path an entry, which need not exist. A symlink in the last component is not followed, and none are allowed before
     * @param after the last revision that is known already; {@link #NOW} for the newest, which then is the only answer
     */
    record GetChanges(FilePath path, long after) implements Query {
        /** Asks only for the newest revision. */
        public static final long NOW = -1;
    }

    /**
     * A question about users and tokens.
     *
     * @param about what is asked
     */
    record Account(AccountQuery about) implements Query {
        /** Whether only the system may ask it, also while there are users. */
        public boolean isOfSystem() {
            return about instanceof AccountQuery.Credentials;
        }
    }

    /**
     * A query with the rights of a user. Any other query is the system's. It may read everything while the cluster has no
     * users, and then only {@link AccountQuery.Credentials}.
     *
     * @param caller who sends it
     * @param query any but another one with a caller, and one for credentials
     */
    record As(Caller caller, Query query) implements Query {
        /** Checks the query. */
        public As {
            if (query instanceof As || (query instanceof Account account && account.isOfSystem())) {
                throw new IllegalArgumentException("this query can't have a caller");
            }
        }
    }
}
