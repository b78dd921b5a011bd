package io.metroon.namespace.lease;

import io.metroon.namespace.Feature;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Rows;
import org.jspecify.annotations.Nullable;

/**
 * Who has last changed the content of an open file. It keeps the buffered writes of a client that was cut off from landing over newer
 * content: its program took them for done long ago, and others have taken the client for dead.
 *
 * <p>The client can't decide this, since it doesn't know which of its unanswered writes have landed. So each write tells the revision that the
 * client had {@linkplain Anchor.Handle#seen seen}. The write is <em>late</em> if the lease is lapsed, or has lapsed since then: a renewal
 * may overtake it. It is refused if another client has changed the content after both that revision and the lapse. A write that is older
 * than two lapses is refused after any change that its client had not seen, since the first of them may be forgotten.
 *
 * <p>A sole writer counts its offset itself, and only a restore gets past it. So any change by another since its open stops it.
 *
 * <p>One row answers this for any number of leases. A file that changes only through its single handle has none.
 *
 * @param lease through whose handle it was changed; 0 for a change by path
 * @param revision of that change
 * @param byOthers the revision of the last change that did not come through this lease; 0 if none is known
 */
public record LastChange(long lease, long revision, long byOthers) {
    private static final LastChange NONE = new LastChange(0, 0, 0);

    /** To be called for each change of a file's content. */
    public static void note(Rows rows, long inode, @Nullable Anchor through) {
        long lease = through instanceof Anchor.Handle handle ? handle.lease() : 0;
        if (rows.has(Feature.LATE_WRITES) && rows.number(new LeaseKey.Opened(inode)) > (lease == 0 ? 0 : 1)) {
            RowKey key = new LeaseKey.Changed(inode);
            LastChange last = read(rows, key);
            // The changes of a large restore are dated back.
            long revision = Math.max(rows.revision(), last.revision);
            rows.put(
                    key,
                    RowFormat.begin(rows.revision(), 24)
                            .int64(lease)
                            .int64(revision)
                            .int64(last.byOtherThan(lease))
                            .toBytes());
        }
    }

    /** Requires that no other client has changed the file, if a change through a handle is late or that of a sole writer: ESTALE. */
    public static void requireSeen(Rows rows, FilePath path, Anchor.Handle handle, long inode) {
        // A read counts for the budget, which must be that of earlier releases at their levels.
        if (handle.seen() == 0 && !rows.has(Feature.LATE_WRITES)) {
            return;
        }
        long foreign = read(rows, new LeaseKey.Changed(inode)).byOtherThan(handle.lease());
        if (foreign > 0 && isSoleWriterSinceBefore(rows, handle, inode, foreign)) {
            throw new RefusedException(
                    ErrorCode.ESTALE, path + " was restored while it was being written", path, false);
        }
        if (handle.seen() == 0 || foreign <= handle.seen()) {
            return;
        }
        LeaseRow lease = new Leases(rows).require(handle.lease());
        boolean late = lease.phase() == LeaseRow.Phase.LAPSED || handle.seen() < lease.lapsedRevision();
        if (handle.seen() < lease.earlierLapse() || (late && foreign > lease.lapsedRevision())) {
            throw new RefusedException(ErrorCode.ESTALE, path + " was changed while this client was away", path, false);
        }
    }

    private static boolean isSoleWriterSinceBefore(Rows rows, Anchor.Handle handle, long inode, long revision) {
        byte[] row = rows.get(new LeaseKey.Writer(inode));
        if (row == null || RowFormat.revision(row) >= revision) {
            return false;
        }
        Anchor.Handle writer = Leases.decodeWriter(row);
        return writer.lease() == handle.lease() && writer.id() == handle.id();
    }

    /** To be called when a file has lost its last handle. */
    public static void forget(Rows rows, long inode) {
        if (rows.has(Feature.LATE_WRITES)) {
            rows.remove(new LeaseKey.Changed(inode));
        }
    }

    private static LastChange read(Rows rows, RowKey key) {
        byte[] value = rows.get(key);
        if (value == null) {
            return NONE;
        }
        ByteReader in = RowFormat.payload(value);
        return new LastChange(in.int64(), in.int64(), in.int64());
    }

    private long byOtherThan(long asking) {
        return asking == lease ? byOthers : revision;
    }
}
