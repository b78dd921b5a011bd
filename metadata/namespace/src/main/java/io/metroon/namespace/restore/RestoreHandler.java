package io.metroon.namespace.restore;

import io.metroon.namespace.Command;
import io.metroon.namespace.Feature;
import io.metroon.namespace.Reply;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.lock.LockRules;
import io.metroon.namespace.model.DirectorySnapshot;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.snapshot.CopyOnWrite;
import io.metroon.namespace.snapshot.SnapshotHandler;
import io.metroon.namespace.snapshot.SnapshotTree;
import io.metroon.namespace.snapshot.VisibleTree;
import io.metroon.namespace.store.Budget;
import io.metroon.namespace.store.OverBudgetException;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.PathWalk;
import io.metroon.namespace.tree.SubtreeCheck;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeView;
import io.metroon.namespace.usage.QuotaHandler;
import io.metroon.namespace.usage.UsageKey;
import io.metroon.namespace.version.Versions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sets entries back to a snapshot. The command of a small restore writes all rows. A large one takes effect with its command too, as a
 * {@link PendingRestore}. Apply thread only.
 */
public final class RestoreHandler {
    private final Rows rows;
    private final Tree tree;
    private final SnapshotHandler snapshots;
    private final CopyOnWrite copyOnWrite;
    private final LockRules lockRules;
    private final QuotaHandler quotas;
    private final LongConsumer freeNow;

    /** What the attempt to write all rows at once may cost. */
    private static final Budget ATTEMPT = new Budget(500_000, 32 << 20);

    /** When the rows are written. */
    private enum Writing {
        NOW,
        LATER
    }

    /** Whether the first attempt of the current command has checked the entries that come back. */
    private boolean checked;

    /** {@code freeNow} frees a detached directory as far as one log entry may. */
    public RestoreHandler(
            Tree tree,
            SnapshotHandler snapshots,
            CopyOnWrite copyOnWrite,
            LockRules lockRules,
            QuotaHandler quotas,
            LongConsumer freeNow) {
        this.freeNow = freeNow;
        this.quotas = quotas;
        rows = tree.rows();
        this.tree = tree;
        this.snapshots = snapshots;
        this.copyOnWrite = copyOnWrite;
        this.lockRules = lockRules;
    }

    /** Writes some rows of a pending restore. Returns whether it did. */
    public boolean write(Command.Reclaim reclaim) {
        List<PendingRestore> pending = Restores.of(rows).all();
        // Freeing a snapshot moves the rows that are being searched, so the search ends first, even if the disk is low.
        if (pending.isEmpty() || !(reclaim.restores() || pending.get(0).isSearching())) {
            return false;
        }
        new RestoreWriter(tree, pending.get(0)).run(reclaim.entriesMax(), copyOnWrite);
        return true;
    }

    /** Directories don't know their size, so only an attempt tells whether a restore is small. What it copied up is undone too. */
    private Reply nowOrLater(Function<Writing, Reply.Snapshots> restore) {
        checked = false;
        try {
            return restore.apply(Writing.NOW);
        } catch (RefusedException | OverBudgetException e) {
            if (e instanceof RefusedException refused && refused.code() != ErrorCode.E2BIG) {
                throw e;
            }
            tree.rollback();
            return restore.apply(Writing.LATER).pending();
        }
    }

    /** Checks the entries that come back, once, and before anything changes the rights that count for them. */
    private void requireCopyable(SnapshotChange.Restore restore, SnapshotTree then, Inode before) {
        if (!checked && tree.has(Feature.STRICT_RIGHTS)) {
            restorer(restore.source(), then, restore.to() == null).requireAllCopyable(before);
            checked = true;
        }
    }

    private Restorer restorer(FilePath path, SnapshotTree then, boolean inPlace) {
        return new Restorer(
                tree, path, then, inPlace, tree.has(Feature.KEPT_SETTINGS), Restorer.Bounds.ofCommand(tree.limits()));
    }

    public Reply handle(SnapshotChange.Rollback rollback) {
        return nowOrLater(writing -> rollBack(rollback, writing));
    }

    private Reply.Snapshots rollBack(SnapshotChange.Rollback rollback, Writing writing) {
        FilePath path = rollback.path();
        LookupResult place = tree.open(path, true);
        long directory = Checks.requireDirectory(place).inode();
        tree.permissions().require(path, tree.permissions().isSuperuser());
        long revision = snapshots.requireThere(rollback, directory).revision();
        return rollBack(new SnapshotTree(tree, directory, revision), place, rollback.kept(), writing, () -> {});
    }

    private Reply.Snapshots rollBack(
            SnapshotTree then, LookupResult place, Name kept, Writing writing, Runnable check) {
        Restorer restorer = restorer(place.path(), then, true);
        long top = Checks.requireDentry(place).inode();
        if (writing == Writing.NOW && Restores.of(rows).rollsBack(tree, top, then.revision())) {
            throw Checks.refused(ErrorCode.E2BIG, place.path(), "has to undo a large restore");
        }
        List<Long> deleted = new ArrayList<>();
        Reply.Snapshots reply = replace(place, then.top(), kept, check, () -> {
            if (writing == Writing.NOW) {
                rows.within(ATTEMPT, () -> {
                    deleted.addAll(new Rollback(tree, copyOnWrite, restorer, place.path(), then, top).run());
                    return top;
                });
            } else {
                restorer.restoreDirectory(top);
                begin(place.path(), then, top, top);
            }
            return tree.directory(top);
        });
        deleted.forEach(this::freeForQuotas);
        return reply;
    }

    public Reply handle(SnapshotChange.Restore restore) {
        return nowOrLater(writing -> restore(restore, writing));
    }

    private Reply.Snapshots restore(SnapshotChange.Restore restore, Writing writing) {
        PathWalk.Found from = VisibleTree.openSource(tree, restore.source(), false);
        Inode before = from.inode();
        if (!(from.tree() instanceof SnapshotTree then)) {
            throw Checks.refused(ErrorCode.EINVAL, restore.source(), "a symlink leads out of the snapshot");
        }
        boolean inPlace = restore.to() == null;
        LookupResult to = tree.open(restore.target(), inPlace && restore.entry().isRoot());

        if (to.dentry() == null) {
            tree.permissions().requireAddable(to);
            lockRules.requireNamesUnlocked(to.path(), to.directory());
            requireCopyable(restore, then, before);
            tree.restore(to, null, () -> copy(restore, then, before, to, KeptSettings.NONE, writing));
            if (inPlace) {
                allowForVersions(to, null);
            }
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
        if (same && tree.has(Feature.STRICT_RIGHTS)) {
            return rollBack(then, to, restore.kept(), writing, check);
        }
        Reply.Snapshots reply = replace(to, then.top(), restore.kept(), check, () -> {
            KeptSettings kept = restorer(restore.source(), then, true).kept(now);
            tree.unlink(to, now, tree.fateOf(now));
            return copy(restore, then, before, to, kept, writing);
        });
        freeForQuotas(now.number());
        return reply;
    }

    /** Until a replaced directory is freed, its entries count for their owners beside those that have come back, and their versions don't count. */
    private void freeForQuotas(long replaced) {
        if (tree.has(Feature.FREEING_RESTORES)
                && tree.rows().contains(new UsageKey.Quotas())
                && tree.isDetached(replaced)) {
            freeNow.accept(replaced);
        }
    }

    /** Requires what a recursive delete does. */
    private void requireRemovable(LookupResult place, Inode inode) {
        tree.permissions().requireRemovable(place, inode);
        copyOnWrite.requireNoneIn(place.path(), inode);
        if (inode.isDirectory()) {
            SubtreeCheck.requireDeletable(tree, place.path(), inode);
        }
    }

    private Inode copy(
            SnapshotChange.Restore restore,
            SnapshotTree then,
            Inode before,
            LookupResult to,
            KeptSettings kept,
            Writing writing) {
        Restorer restorer = restorer(restore.source(), then, restore.to() == null);
        if (writing == Writing.NOW) {
            return rows.within(ATTEMPT, () -> {
                Inode made = restorer.copy(before, to, kept);
                restorer.links().finish(made.number());
                return made;
            });
        }
        if (!checked) {
            restorer.requireAllCopyable(before);
        }
        Inode made = restorer.copyAlone(before, to, 0, kept);
        begin(to.path(), then, before.number(), made.number());
        return made;
    }

    /** Lets a large restore take effect. */
    private void begin(FilePath path, SnapshotTree then, long source, long target) {
        Versions versions = new Versions(tree);
        if (versions.concern(target)) {
            // Nothing is reserved for the versions of what it replaces, so at least those of the last restore must have
            // fit.
            Stream.concat(Stream.of(target), versions.tops().in(target).stream())
                    .forEach(quotas.sums()::checkAbove);
            quotas.sums().checkOwners(tree.directory(target));
            quotas.sums().requireWithinQuotas();
        }
        quotas.reserve(then, then.revision(), source, tree.withOverlay(), target);
        RestoreWriter.begin(tree, copyOnWrite, path, then, source, target);
        if (tree.has(Feature.POSIX)) {
            RestoredLinks links =
                    new Restorer(tree, path, then, true, tree.has(Feature.KEPT_SETTINGS), Restorer.Bounds.NONE).links();
            links.copyUp(path, then, source, target);
            // As all rows of a large restore: the command has checked the bounds of paths and the quotas.
            tree.during(Tree.Cause.BACKGROUND, () -> {
                links.finish(target);
                return target;
            });
        }
    }

    /** Changes an entry and what is below it, after taking a snapshot of a directory at or above it. */
    private Reply.Snapshots replace(
            LookupResult place, long directory, Name name, Runnable check, Supplier<Inode> change) {
        Inode replaced = tree.inode(Checks.requireDentry(place));
        lockRules.requireRemovable(place, replaced);
        lockRules.drop(replaced);
        DirectorySnapshot kept = snapshots.take(place.path(), directory, name, false);
        check.run();
        tree.restore(place, replaced, change);
        allowForVersions(place, replaced);
        return new Reply.Snapshots(List.of(kept));
    }

    /** Lets entries come back beside their old versions, which a lock may keep from being purged. */
    private void allowForVersions(LookupResult place, @Nullable Inode replaced) {
        Versions versions = new Versions(tree);
        if (tree.has(Feature.VERSIONS)
                && (versions.topOf(place.directory()) != 0
                        || (replaced != null
                                && replaced.isDirectory()
                                && versions.tops().hasAnyIn(replaced.number())))) {
            quotas.sums()
                    .allowTwice(directory -> tree.isAttached(directory, TreeView.ROOT) && versions.concern(directory));
        }
    }
}
