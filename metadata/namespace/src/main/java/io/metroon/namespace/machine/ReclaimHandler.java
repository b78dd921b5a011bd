package io.metroon.namespace.machine;

import io.metroon.namespace.Command;
import io.metroon.namespace.Feature;
import io.metroon.namespace.Reply;
import io.metroon.namespace.idempotency.IdempotencyTable;
import io.metroon.namespace.lock.LockTable;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.operation.LeaseHandler;
import io.metroon.namespace.restore.RestoreHandler;
import io.metroon.namespace.restore.Restores;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.snapshot.PreimageReclaimer;
import io.metroon.namespace.snapshot.SnapshotHandler;
import io.metroon.namespace.trash.TrashHandler;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeKey;
import io.metroon.namespace.usage.SumKeeper;
import io.metroon.namespace.version.VersionExpiry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;

/**
 * Frees deleted subtrees, snapshots and contents, expired keys, locks and leases, a limited number at a time. Or takes a snapshot that is
 * due. Also counts usage, empties the trash, and writes large restores.
 */
record ReclaimHandler(
        Tree tree,
        IdempotencyTable keys,
        LockTable locks,
        LeaseHandler leases,
        SumKeeper sums,
        SnapshotHandler snapshots,
        RestoreHandler restores,
        TrashHandler trash,
        PreimageReclaimer preimages,
        VersionExpiry versions) {
    private static final int RECLAIM_ENTRIES_MAX = 10_000;

    /** Counting a name takes about this part of the time of freeing one. */
    private static final int COUNTED_PER_ENTRY = 10;

    /** Names that are read before the first is freed. With the longest symlinks they take a fifth of the budget. */
    private static final int LISTED_MAX = 1_000;

    Reply handle(Command.Reclaim reclaim, Runnable expireUploads) {
        requireReclaimBound(reclaim.entriesMax());
        requireRetention(reclaim.retentionMillis());
        if (snapshots.takeDue()) {
            return new Reply.Done();
        }
        trash.expire();
        expireUploads.run();
        versions.run(reclaim.entriesMax());
        sums.countSome(COUNTED_PER_ENTRY * reclaim.entriesMax());
        if (tree.has(Feature.POSIX)) {
            leases.expire(reclaim.entriesMax());
        }
        int left = restores.write(reclaim)
                ? reclaim.entriesMax()
                : tree.during(Tree.Cause.BACKGROUND, () -> free(reclaim));
        tree.rows().counted(false, () -> {
            keys.expire(left);
            return left;
        });
        locks.expire(left);
        return new Reply.Done();
    }

    /** Frees a directory that the current command has detached, so that the next one has its quota. Housekeeping frees the rest of a large one. */
    void freeNow(long directory) {
        if (Restores.of(tree.rows()).unwritten().isEmpty()) {
            int unused = tree.during(Tree.Cause.BACKGROUND, () -> freeSubtree(directory));
        }
    }

    private int freeSubtree(long top) {
        Deque<Long> detached = new ArrayDeque<>(List.of(top));
        int left = LISTED_MAX;
        while (left > 0 && !detached.isEmpty() && !tree.rows().isSpent()) {
            long directory = detached.pop();
            tree.children(directory, new byte[0], left).stream()
                    .map(child -> Dentry.decode(child.value()))
                    .filter(Dentry::isDirectory)
                    .forEach(below -> detached.push(below.inode()));
            left -= free(directory, left);
        }
        return left;
    }

    /** Returns how many more entries may be freed. */
    private int free(Command.Reclaim reclaim) {
        int left = reclaim.entriesMax();
        if (tree.has(Feature.CHUNKS_BESIDE_TREES)) {
            // A large tree takes minutes, and it is chunks that fill the disks.
            int half = left / 2;
            left -= half - tree.extents().reclaim(half, reclaim.retentionMillis());
        }
        Restores pending = Restores.of(tree.rows());
        OptionalLong detached = firstDetached(pending);
        while (left > 0 && detached.isPresent() && !tree.rows().isSpent()) {
            left -= free(
                    detached.getAsLong(), tree.has(Feature.BOUNDED_HOUSEKEEPING) ? Math.min(left, LISTED_MAX) : left);
            detached = firstDetached(pending);
        }
        left = preimages.reclaim(left);
        left = tree.extents().reclaim(left, reclaim.retentionMillis());
        // The trash may have entries without rows, which would not be counted.
        return pending.unwritten().isEmpty() ? trash.count(left) : left;
    }

    /** The next detached directory to free, if any. Those into which a restore writes must wait. */
    static OptionalLong firstDetached(Restores restores) {
        return restores.view().scan(new TreeKey.Detached(0), 0).stream()
                .mapToLong(Row::lastKeyNumber)
                .filter(directory -> !restores.isOpen(directory))
                .findFirst();
    }

    /**
     * Frees entries of a detached directory, then the directory itself. Returns how many inodes were freed or detached.
     */
    private int free(long directory, int entriesMax) {
        List<Row> children = tree.children(directory, new byte[0], entriesMax);
        for (Row child : children) {
            if (tree.rows().isSpent()) {
                return entriesMax;
            }
            free(directory, child);
        }
        if (children.size() == entriesMax) {
            return entriesMax;
        }
        tree.unlink(null, tree.directory(directory), Tree.Fate.FREED);
        return children.size() + 1;
    }

    private void free(long directory, Row child) {
        Dentry dentry = Dentry.decode(child.value());
        if (dentry.embedded() != null && dentry.embedded().isLinked()) {
            // Freeing another of its names may have changed it.
            dentry = Objects.requireNonNull(tree.lookup(directory, Dentry.name(child.key())));
        }
        Inode inode = tree.inode(dentry);
        LookupResult place = new LookupResult(FilePath.ROOT, directory, Dentry.name(child.key()), dentry);
        tree.unlink(place, inode, dentry.isDirectory() ? Tree.Fate.DETACHED : tree.fateOf(inode));
    }

    private static void requireReclaimBound(int entriesMax) {
        if (entriesMax < 1 || entriesMax > RECLAIM_ENTRIES_MAX) {
            throw Checks.invalid("housekeeping frees 1 to " + RECLAIM_ENTRIES_MAX + " entries at a time");
        }
    }

    private static void requireRetention(long retentionMillis) {
        if (retentionMillis < 0) {
            throw Checks.invalid("the retention of replaced content must not be negative");
        }
    }
}
