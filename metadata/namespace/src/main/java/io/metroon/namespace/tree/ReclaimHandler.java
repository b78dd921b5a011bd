package io.metroon.namespace.tree;

import io.metroon.namespace.Command;
import io.metroon.namespace.Reply;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.Row;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;

/**
 * Frees deleted subtrees, snapshots and contents, expired keys and expired locks, a limited number at a time. Or takes a snapshot that is
 * due. Also counts and empties the trash, and writes large restores.
 */
final class ReclaimHandler {
    private final Rows rows;
    private final Tree tree;
    private final IdempotencyTable keys;
    private final LockTable locks;
    private final SnapshotHandler snapshots;
    private final TrashHandler trash;
    private final RestoreHandler restores;
    private final PastReclaimer past;

    ReclaimHandler(
            Rows rows,
            Tree tree,
            IdempotencyTable keys,
            LockTable locks,
            SnapshotHandler snapshots,
            RestoreHandler restores,
            TrashHandler trash) {
        this.rows = rows;
        this.restores = restores;
        past = new PastReclaimer(rows, tree.past(), tree.extents());
        this.trash = trash;
        this.snapshots = snapshots;
        this.tree = tree;
        this.keys = keys;
        this.locks = locks;
    }

    Reply handle(Command.Reclaim reclaim) {
        Checks.requireReclaimBound(reclaim.entriesMax());
        Checks.requireRetention(reclaim.retentionMillis());
        if (snapshots.takeDue()) {
            return new Reply.Done();
        }
        trash.expire();
        int left = restores.write(reclaim) ? reclaim.entriesMax() : free(reclaim);
        rows.counted(false, () -> {
            keys.expire(left);
            return left;
        });
        locks.expire(left);
        return new Reply.Done();
    }

    /** Returns how many more entries may be freed. */
    private int free(Command.Reclaim reclaim) {
        int left = reclaim.entriesMax();
        Restores unwritten = tree.unwritten();
        OptionalLong detached = firstDetached(unwritten);
        while (left > 0 && detached.isPresent() && !rows.isSpent()) {
            left -= free(detached.getAsLong(), left);
            detached = firstDetached(unwritten);
        }
        left = past.reclaim(left);
        left = tree.extents().reclaim(left, reclaim.retentionMillis());
        // The trash may have entries without rows, which would not be counted.
        return unwritten.areBackdated() ? left : trash.count(left);
    }

    /** The next detached directory to free, if any. Those into which a restore writes must wait. */
    static OptionalLong firstDetached(Restores unwritten) {
        Iterator<Row> detached = unwritten.view().scan(Table.DETACHED, new byte[0]);
        while (detached.hasNext()) {
            long directory = ByteWriter.int64At(detached.next().key(), 0);
            if (!unwritten.hasOpen(directory)) {
                return OptionalLong.of(directory);
            }
        }
        return OptionalLong.empty();
    }

    /**
     * Frees entries of a detached directory, then the directory itself. Returns how many inodes were freed or detached.
     */
    private int free(long directory, int entriesMax) {
        List<Row> children = tree.children(directory, new byte[0], entriesMax);
        for (Row child : children) {
            if (rows.isSpent()) {
                return entriesMax;
            }
            free(directory, child);
        }
        if (children.size() == entriesMax) {
            return entriesMax;
        }
        tree.freeDetached(directory);
        return children.size() + 1;
    }

    private void free(long directory, Row child) {
        tree.unlink(directory, Dentry.name(child.key()));
        Dentry dentry = Dentry.decode(child.value());
        if (dentry.isDirectory()) {
            tree.detach(dentry.inode());
        } else {
            tree.release(tree.inode(dentry));
        }
    }
}
