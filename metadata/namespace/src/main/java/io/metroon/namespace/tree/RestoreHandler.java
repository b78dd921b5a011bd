package io.metroon.namespace.tree;

import io.metroon.namespace.Command;
import io.metroon.namespace.DirectorySnapshot;
import io.metroon.namespace.ErrorCode;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.FilePath;
import io.metroon.namespace.Limits;
import io.metroon.namespace.Name;
import io.metroon.namespace.RefusedException;
import io.metroon.namespace.Reply;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.store.Budget;
import io.metroon.namespace.store.OverBudgetException;
import io.metroon.namespace.store.Rows;
import java.util.List;
import java.util.function.Function;

/**
 * Sets entries back to a snapshot. The command of a small restore writes all rows. A large one takes effect with its command too, as a
 * {@link PendingRestore}. Apply thread only.
 */
final class RestoreHandler {
    private final Rows rows;
    private final Tree tree;
    private final SnapshotHandler snapshots;
    private final AttributeRules attributeRules;
    private final LockRules lockRules;
    private final Limits limits;

    /** What the attempt to write all rows at once may cost. */
    private static final Budget ATTEMPT = new Budget(500_000, 32 << 20);

    /** When the rows are written. */
    private enum Writing {
        NOW,
        LATER
    }

    /** Whether the first attempt of the current command has checked the entries that come back. */
    private boolean checked;

    RestoreHandler(
            Rows rows,
            Tree tree,
            SnapshotHandler snapshots,
            AttributeRules attributeRules,
            LockRules lockRules,
            Limits limits) {
        this.rows = rows;
        this.tree = tree;
        this.snapshots = snapshots;
        this.attributeRules = attributeRules;
        this.lockRules = lockRules;
        this.limits = limits;
    }

    /** Writes some rows of a pending restore. Returns whether it did. */
    boolean write(Command.Reclaim reclaim) {
        Restores pending = Restores.of(rows);
        // Freeing a snapshot moves the rows that are being searched, so the search ends first, even if the disk is low.
        if (pending.isEmpty() || !(reclaim.restores() || pending.first().isSearching())) {
            return false;
        }
        new RestoreWriter(rows, tree, attributeRules, pending.first()).run(reclaim.entriesMax());
        return true;
    }

    /** Directories don't know their size, so only an attempt tells whether a restore is small. What it wrote ahead is undone too. */
    private Reply nowOrLater(Function<Writing, Reply.Snapshots> restore) {
        checked = false;
        try {
            return restore.apply(Writing.NOW);
        } catch (RefusedException | OverBudgetException e) {
            if (e instanceof RefusedException refused
                    && (refused.refusal().code() != ErrorCode.E2BIG || tree.level() < FeatureLevel.EIGHTH)) {
                throw e;
            }
            tree.rollback();
            return restore.apply(Writing.LATER).pending();
        }
    }

    /** Checks the entries that come back, once, and before anything changes the rights that count for them. */
    private void requireCopyable(SnapshotChange.Restore restore, SnapshotTree then, Inode before) {
        if (!checked && tree.level() >= FeatureLevel.ELEVENTH) {
            restorer(restore.source(), then, restore.to() == null).requireAllCopyable(before);
            checked = true;
        }
    }

    private Restorer restorer(FilePath path, SnapshotTree then, boolean inPlace) {
        return new Restorer(tree, attributeRules, path, then, inPlace, Restorer.Bounds.ofCommand(tree.level(), limits));
    }

    Reply handle(SnapshotChange.Rollback rollback) {
        return nowOrLater(writing -> rollBack(rollback, writing));
    }

    private Reply.Snapshots rollBack(SnapshotChange.Rollback rollback, Writing writing) {
        FilePath path = rollback.path();
        LookupResult place = PathWalk.resolve(tree, path, true, limits.linksFollowedMax());
        long directory = Checks.requireDirectory(place).inode();
        tree.permissions().require(path, tree.permissions().isSuperuser());
        long revision = snapshots.requireThere(rollback, directory).revision();
        return rollBack(new SnapshotTree(tree, directory, revision), place, rollback.kept(), writing, () -> {});
    }

    private Reply.Snapshots rollBack(
            SnapshotTree then, LookupResult place, Name kept, Writing writing, Runnable check) {
        Restorer restorer = restorer(place.path(), then, true);
        long top = Checks.requireDentry(place).inode();
        if (writing == Writing.NOW && tree.unwritten().rollsBack(tree, top, then.revision())) {
            throw Checks.refused(ErrorCode.E2BIG, place.path(), "has to undo a large restore");
        }
        return replace(place, then.top(), kept, () -> {
            check.run();
            if (writing == Writing.NOW) {
                rows.within(ATTEMPT, () -> {
                    new Rollback(rows, tree, restorer, place.path(), then, top).run();
                    return top;
                });
            } else {
                restorer.restoreDirectory(top);
                RestoreWriter.begin(rows, tree, place.path(), then, top, top);
            }
            tree.changes().restored(place, tree.directory(top));
        });
    }

    Reply handle(SnapshotChange.Restore restore) {
        return nowOrLater(writing -> restore(restore, writing));
    }

    private Reply.Snapshots restore(SnapshotChange.Restore restore, Writing writing) {
        PathWalk.Found from = PathWalk.findWritten(tree, restore.source(), false, limits.linksFollowedMax());
        Inode before = from.inode();
        if (!(from.tree() instanceof SnapshotTree then)) {
            throw Checks.refused(ErrorCode.EINVAL, restore.source(), "a symlink leads out of the snapshot");
        }
        boolean inPlace = restore.to() == null;
        LookupResult to = PathWalk.resolve(
                tree, restore.target(), inPlace && restore.entry().isRoot(), limits.linksFollowedMax());

        if (to.dentry() == null) {
            tree.permissions().requireAddable(to);
            lockRules.requireNamesUnlocked(to.path(), to.directory());
            requireCopyable(restore, then, before);
            copy(restore, then, before, to, writing);
            return new Reply.Snapshots(List.of());
        }
        Inode now = tree.inode(to.dentry());
        // Behind a symlink that leads out, the new snapshot would not show what is replaced.
        if (!inPlace || !tree.isWithin(now.isDirectory() ? now.number() : to.directory(), then.top())) {
            throw Checks.refused(ErrorCode.EEXIST, to.path(), "exists already: restore to another path");
        }
        tree.permissions().require(to.path(), snapshots.requireOwn(restore.path()) == then.top());
        boolean same = now.isDirectory() && now.number() == before.number();
        Runnable check = () -> requireCopyable(restore, then, before);
        if (same && tree.permissions().isSuperuser()) {
            return rollBack(then, to, restore.kept(), writing, check);
        }
        tree.permissions().require(to.path(), now.number() != then.top());
        requireRemovable(to, now);
        // The directory keeps its inode, on which tokens, schedules and the rights to its snapshots depend.
        if (same && tree.level() >= FeatureLevel.ELEVENTH) {
            return rollBack(then, to, restore.kept(), writing, check);
        }
        return replace(to, then.top(), restore.kept(), () -> {
            check.run();
            tree.unlink(to.directory(), Checks.requireName(to));
            tree.dispose(now);
            tree.changes().deleted(to, now);
            copy(restore, then, before, to, writing);
        });
    }

    /** Requires what a recursive delete does. */
    private void requireRemovable(LookupResult place, Inode inode) {
        tree.permissions().requireRemovable(place, inode);
        tree.requireWritten(place);
        tree.past().requireNoneIn(place.path(), inode);
        if (inode.isDirectory()) {
            SubtreeCheck.requireDeletable(tree, place.path(), inode);
        }
    }

    private void copy(
            SnapshotChange.Restore restore, SnapshotTree then, Inode before, LookupResult to, Writing writing) {
        Restorer restorer = restorer(restore.source(), then, restore.to() == null);
        Inode made;
        if (writing == Writing.NOW) {
            made = rows.within(ATTEMPT, () -> restorer.copy(before, to));
        } else {
            if (!checked) {
                restorer.requireAllCopyable(before);
            }
            made = restorer.copyAlone(before, to, 0);
            tree.extendPaths(to, made);
            RestoreWriter.begin(rows, tree, to.path(), then, before.number(), made.number());
        }
        tree.namesChanged(to.directory());
        tree.changes().arrived(to, made);
    }

    /** Changes an entry and what is below it, after taking a snapshot of a directory at or above it. */
    private Reply.Snapshots replace(LookupResult place, long directory, Name name, Runnable change) {
        Inode replaced = tree.inode(Checks.requireDentry(place));
        lockRules.requireRemovable(place, replaced);
        lockRules.drop(replaced);
        DirectorySnapshot kept = snapshots.take(place.path(), directory, name, false);
        change.run();
        return new Reply.Snapshots(List.of(kept));
    }
}
