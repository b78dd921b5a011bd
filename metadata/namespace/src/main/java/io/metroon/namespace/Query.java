package io.metroon.namespace;

import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import org.jspecify.annotations.Nullable;

/** A read of the tree, answered from one consistent view. */
public sealed interface Query {

    /** Calls the handler's method for this kind of query. */
    <R> R dispatch(Handler<R> handler);

    /**
     * One method for each kind of query: a new kind does not compile until it is handled.
     *
     * @param <R> the result
     */
    interface Handler<R> {
        /** Handles a read of attributes. */
        R handle(GetStat getStat);

        /** Handles a read of a directory page. */
        R handle(GetPage getPage);

        /** Handles a read of a directory page as bytes. */
        R handle(GetEncodedPage getPage);

        /** Handles a read of a file. */
        R handle(GetContent getContent);

        /** Handles a question about permissions. */
        R handle(CheckAccess checkAccess);

        /** Handles a read of locks. */
        R handle(GetLocks getLocks);

        /** Handles a read of usage counts. */
        R handle(GetUsage getUsage);

        /** Handles a read of a list of chunks. */
        R handle(GetExtent getExtent);

        /** Handles a read of a directory's snapshots. */
        R handle(GetSnapshots getSnapshots);

        /** Handles a question for what only one snapshot holds. */
        R handle(GetSnapshotCost getSnapshotCost);

        /** Handles a read of the trash. */
        R handle(GetTrash getTrash);

        /** Handles a query of an earlier state. */
        R handle(At at);

        /** Handles a comparison of two states of a directory. */
        R handle(GetDifferences getDifferences);

        /** Handles a question for changes. */
        R handle(GetChanges getChanges);

        /** Handles a question about users and tokens. */
        R handle(Account account);

        /** Handles a query of a user. */
        R handle(As as);
    }

    /**
     * The attributes of one entry.
     *
     * @param path the entry
     * @param follow whether to follow a symlink in the last component
     * @param mustBeDirectory whether to refuse anything but a directory with ENOTDIR
     */
    record GetStat(FilePath path, boolean follow, boolean mustBeDirectory) implements Query, Operation {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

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
            @Nullable Name after) implements Query, Operation {
        /** A page of a listing that starts at the first name. */
        public GetPage(FilePath path, int limit, @Nullable String cursor, @Nullable String glob) {
            this(path, limit, cursor, glob, null);
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * The same page as bytes, which the namespace keeps while the directory doesn't change. The reply is a {@link Reply.EncodedPage}.
     *
     * @param page which page
     * @param format of its entries
     */
    record GetEncodedPage(GetPage page, EntryFormat format) implements Query {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * A file's attributes, and its bytes or the number of its chunked content. Symlinks are followed. ENODATA if
     * another system keeps the bytes or they are absent.
     *
     * @param path the file
     */
    record GetContent(FilePath path) implements Query, Operation {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * The attributes of an entry if the caller has these rights on it, EACCES otherwise.
     *
     * @param path the entry; symlinks are followed
     * @param rights the sum of 4 to read, 2 to write, and 1 to execute a file or search a directory
     */
    record CheckAccess(FilePath path, int rights) implements Query {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * A page of the locks that cover an entry, and of those below it.
     *
     * @param path the entry; symlinks are followed
     * @param after from the previous page; 0 for the first
     */
    record GetLocks(FilePath path, long after) implements Query {
        /** The first page. */
        public GetLocks(FilePath path) {
            this(path, 0);
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * What deleting a snapshot would free. It takes time in proportion to what the snapshot keeps.
     *
     * @param path its directory; symlinks are followed
     */
    record GetSnapshotCost(FilePath path, Name name) implements Query {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * A page of the caller's trash, oldest first; for superusers that of all users.
     *
     * @param after the last id of the previous page; 0 for the first
     */
    record GetTrash(long after) implements Query {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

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

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /** The usage of the whole namespace, without the trash. */
    record GetUsage() implements Query {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * Some of the chunks of a content. ESTALE once it is gone: replaced content stays for the retention of
     * {@link Command.Reclaim}. The number stands for the right to read the content, so it must not come from a client.
     *
     * @param number of the content, from {@link Reply.Chunked}
     * @param offset a byte offset that the reply covers, in its first or a later chunk
     */
    record GetExtent(long number, long offset) implements Query {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * The snapshots of a directory, by name. Their entries are below {@code .snapshot} in the directory, for all other queries.
     *
     * @param path the directory; symlinks are followed
     */
    record GetSnapshots(FilePath path) implements Query {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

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
            @Nullable String cursor) implements Query {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * What has changed at and below a path. Each node remembers the newest changes. EACCES if the caller may not look there.
     *
     * @param path an entry, which need not exist. A symlink in the last component is not followed, and none are allowed before
     * @param after the last revision that is known already; {@link #NOW} for the newest, which then is the only answer
     */
    record GetChanges(FilePath path, long after) implements Query {
        /** Asks only for the newest revision. */
        public static final long NOW = -1;

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * A question about users and tokens.
     *
     * @param about what is asked
     */
    record Account(AccountQuery about) implements Query {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }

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

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }
}
