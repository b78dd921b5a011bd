package io.metroon.namespace.lease;

import io.metroon.namespace.Feature;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Reply;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Lease;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.View;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The leases and their handles at one revision. As thread-safe as its view. */
public record Leases(View view) {
    private static final int PAGE_MAX = 1000;

    /** What a handle stands for. */
    @SuppressWarnings("EnumOrdinal")
    public record Opened(long inode, LeaseChange.Access access) {
        public static Opened decode(byte[] value) {
            ByteReader in = RowFormat.payload(value);
            return new Opened(in.int64(), LeaseChange.Access.values()[in.int8()]);
        }

        public byte[] encode(long revision) {
            return RowFormat.begin(revision, 9)
                    .int64(inode)
                    .int8(access.ordinal())
                    .toBytes();
        }
    }

    /** The lease with an id: EFENCED if there is none. */
    public LeaseRow require(long id) {
        byte[] value = view.get(new LeaseKey.Held(id));
        if (value == null) {
            throw fenced(id);
        }
        return LeaseRow.decode(id, value);
    }

    private static RefusedException fenced(long id) {
        return new RefusedException(
                ErrorCode.EFENCED,
                "lease " + id + " has expired or was evicted: its files are closed and its locks released");
    }

    /** Whether a lease exists, and {@linkplain LeaseRow#yields yields}. */
    public boolean yields(long id) {
        byte[] value = view.get(new LeaseKey.Held(id));
        return value != null && LeaseRow.decode(id, value).yields();
    }

    /** The same for a user who has a token with this scope: EPERM if it is another's. */
    public LeaseRow require(long id, String user, long scope) {
        LeaseRow lease = require(id);
        if (lease.phase() == LeaseRow.Phase.REVOKED) {
            throw fenced(id);
        }
        if (!lease.user().equals(user) || lease.scope() != scope) {
            throw new RefusedException(
                    ErrorCode.EPERM, "lease " + id + " belongs to another user, or to a token for another path");
        }
        return lease;
    }

    /** What a handle of this user stands for: EBADF if there is none. */
    public Opened require(Anchor.Handle handle, String user, long scope) {
        require(handle.lease(), user, scope);
        byte[] value = view.get(new LeaseKey.Handle(handle.lease(), handle.id()));
        if (value == null) {
            throw new RefusedException(ErrorCode.EBADF, "lease " + handle.lease() + " has no handle " + handle.id());
        }
        return Opened.decode(value);
    }

    /** Whether a file has a handle. */
    public boolean isOpen(long inode) {
        return view.contains(new LeaseKey.Opened(inode));
    }

    /** The handle of a file's sole writer; null if there is none. Its lease may have ended. */
    public Anchor.@Nullable Handle writerHandle(long inode) {
        byte[] value = view.get(new LeaseKey.Writer(inode));
        return value == null ? null : decodeWriter(value);
    }

    public static Anchor.Handle decodeWriter(byte[] value) {
        ByteReader in = RowFormat.payload(value);
        return new Anchor.Handle(in.int64(), in.int64());
    }

    public static byte[] encodeWriter(Anchor.Handle handle, long revision) {
        return RowFormat.begin(revision, 16)
                .int64(handle.lease())
                .int64(handle.id())
                .toBytes();
    }

    /** The lease of a file's sole writer; null if there is none, or if it has ended. */
    public @Nullable LeaseRow writer(long inode) {
        Anchor.Handle handle = writerHandle(inode);
        byte[] value = handle == null ? null : view.get(new LeaseKey.Held(handle.lease()));
        LeaseRow lease = handle == null || value == null ? null : LeaseRow.decode(handle.lease(), value);
        return lease == null || lease.phase() == LeaseRow.Phase.REVOKED ? null : lease;
    }

    /**
     * Requires that a file has no sole writer: ELOCKED. One whose lease has lapsed is revoked.
     *
     * @param except the anchor through which the caller has come; the writer's own handle passes
     */
    public static void requireNoWriter(Rows rows, FilePath path, long inode, @Nullable Anchor except) {
        Leases leases = new Leases(rows);
        Anchor.Handle handle = leases.writerHandle(inode);
        if (handle == null) {
            return;
        }
        boolean sameClient = except instanceof Anchor.Handle other && other.lease() == handle.lease();
        if (sameClient && except instanceof Anchor.Handle own && own.id() == handle.id()) {
            return;
        }
        if (rows.has(Feature.LAPSED_LEASES) && !sameClient && leases.yields(handle.lease())) {
            leases.require(handle.lease()).revoke(rows);
        } else if (rows.contains(new LeaseKey.Held(handle.lease()))) {
            throw new RefusedException(
                    ErrorCode.ELOCKED,
                    path + " is being written by the client with lease " + handle.lease(),
                    path,
                    false);
        }
    }

    /** A page of the leases after an id that somebody may see. */
    public Reply.Leases page(long after, Predicate<LeaseRow> visible, long clockMillis) {
        List<Lease> found = view.scan(new LeaseKey.Held(after + 1), 1).stream()
                .map(row -> LeaseRow.decode(row.lastKeyNumber(), row.value()))
                .filter(visible)
                .limit(PAGE_MAX + 1)
                .map(lease -> lease.at(clockMillis))
                .toList();
        return new Reply.Leases(found.subList(0, Math.min(PAGE_MAX, found.size())), found.size() > PAGE_MAX);
    }

    /** The first lease whose life or grace is over at a time of the log clock; null if there is none. */
    public @Nullable LeaseRow firstExpired(long clockMillis) {
        Row first = view.scan(new LeaseKey.Expiry(0, 0), 1).peek();
        return first != null && first.keyNumber(1) <= clockMillis ? require(first.lastKeyNumber()) : null;
    }

    /** The first lease that has ended and still has handles; 0 if there is none. */
    public long firstEnded() {
        Row first = view.scan(new LeaseKey.Ended(0), 1).peek();
        return first == null ? 0 : first.lastKeyNumber();
    }

    /** Whether housekeeping has something to do at a time of the log clock. */
    public boolean hasWork(long clockMillis) {
        return firstEnded() != 0 || firstExpired(clockMillis) != null;
    }
}
