package io.metroon.namespace.version;

import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.RetentionLock;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.version.VersionChange;
import io.metroon.namespace.model.version.VersionSettings;
import io.metroon.namespace.model.version.VersionStep;
import io.metroon.namespace.retention.RetentionLocks;
import io.metroon.namespace.run.Lookahead;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeView;
import java.util.Objects;

/** Changes the settings of versions, and purges old ones. Apply thread only. */
public record VersionHandler(Tree tree, VersionStore store) {
    /** Removing a version takes about as long as reading so many. */
    private static final int READS_PER_REMOVAL = 10;

    /** Runs {@code requireSmallTrash} before the root gets versions, since then no place is left without them. */
    public void handle(VersionChange.Configure change, Runnable requireSmallTrash) {
        FilePath path = change.path();
        Inode directory = tree.inode(Checks.requireDirectory(tree.open(path, false)));
        long top = directory.number();
        tree.permissions().requireOwner(path, directory);
        VersionSettings before = store.settings(top);
        VersionSettings after = new VersionSettings(
                Objects.requireNonNullElse(change.state(), before.state()),
                Objects.requireNonNullElse(change.keepMillis(), before.keepMillis()),
                Objects.requireNonNullElse(change.keepCount(), before.keepCount()),
                before.lockable() || change.lockMillis() != null,
                Objects.requireNonNullElse(change.lockMode(), before.lockMode()),
                Objects.requireNonNullElse(change.lockMillis(), before.lockMillis()));
        requireLegal(change, after);
        if (before.isOn()) {
            // Limits apply to versions only once these are written, and may be the way to the space that this needs.
            if (after.state() != before.state() || change.lockMode() != null || change.lockMillis() != null) {
                new Versions(tree).requireWritten(top, path);
            }
        } else if (after.isOn()) {
            requireFree(path, top);
            if (top == TreeView.ROOT) {
                requireSmallTrash.run();
            }
        } else {
            throw Checks.refused(ErrorCode.ENODATA, path, "versions were not turned on for this directory");
        }
        store.configure(top, after.isOn() ? after : VersionSettings.OFF);
    }

    private void requireLegal(VersionChange.Configure change, VersionSettings settings) {
        if (settings.keepMillis() < 0 || settings.keepMillis() > RetentionLock.MILLIS_MAX || settings.keepCount() < 0) {
            throw Checks.invalid("versions are kept for up to 100 years, or in a positive number; 0 sets no limit");
        }
        if (change.lockMillis() != null && change.lockMillis() != 0) {
            RetentionLocks.requireWithinBound(tree.rows(), change.lockMillis());
        }
        if (change.lockMode() != null && change.lockMillis() == null && settings.lockMillis() == 0) {
            throw Checks.invalid("a mode alone locks nothing: also give the time of the locks");
        }
        if (settings.lockable() && settings.state() != VersionSettings.State.ENABLED) {
            throw Checks.refused(
                    RetentionLocks.FORBIDDEN, change.path(), "versions with locks can't be off or suspended");
        }
    }

    private void requireFree(FilePath path, long directory) {
        if (new Versions(tree).concern(directory)) {
            throw Checks.refused(ErrorCode.EBUSY, path, "a directory above or below keeps versions already");
        }
        if (tree.rows().contains(new VersionKey.Settings(directory))) {
            throw Checks.refused(ErrorCode.EBUSY, path, "its earlier versions are still being removed");
        }
        new Versions(tree).requireWritten(directory, path);
        new Versions(tree).requireRestored(path, directory);
        // No index tells where the directories of a restore have moved.
        if (tree.overlay().isScattered() && !tree.isEmpty(directory)) {
            throw Checks.refused(
                    ErrorCode.EBUSY,
                    path,
                    "a large restore is still being written, and a part of it may have moved here");
        }
    }

    public VersionStep handle(VersionChange.Purge purge) {
        VersionedPath root = VersionedPath.open(tree, purge.path());
        if (!new Versions(tree).areWritten(root.top())) {
            return new VersionStep(0, 0, 0, 0, true, purge.cursor());
        }
        if (purge.id() == VersionChange.NO_ID) {
            return purgeAll(root, purge);
        }
        OldVersion version = root.require(purge.id());
        if (version.isMarker()) {
            throw Checks.refused(
                    ErrorCode.EINVAL, root.path(), "a delete marker goes with the last version of its file");
        }
        remove(root, version, purge);
        OldVersion marker = store.loneMarker(root.top(), version.key());
        return new VersionStep(0, marker != null && tryToRemove(root, marker, purge) ? 2 : 1, 0, 0, true, null);
    }

    private VersionStep purgeAll(VersionedPath root, VersionChange.Purge purge) {
        Lookahead<OldVersion> all = root.versions(purge.cursor());
        byte[] cursor = purge.cursor();
        int due = 0;
        int removed = 0;
        for (int read = 0;
                all.hasNext()
                        && due + read / READS_PER_REMOVAL < tree.limits().batchItemsMax()
                        && !tree.rows().isSpent();
                read++) {
            OldVersion version = all.next();
            // The newest marker tells S3 that the key is deleted, so it goes last.
            boolean goesLast =
                    version.isMarker() && !(root.key() + ObjectKey.text(cursor)).startsWith(version.key() + '\0');
            if (!goesLast && version.untilNanos() <= purge.beforeNanos()) {
                due++;
                removed += tryToRemove(root, version, purge) ? 1 : 0;
            }
            OldVersion next = all.peek();
            OldVersion marker = next != null && next.key().equals(version.key())
                    ? null
                    : store.loneMarker(root.top(), version.key());
            if (marker != null && marker.untilNanos() <= purge.beforeNanos()) {
                due++;
                removed += tryToRemove(root, marker, purge) ? 1 : 0;
            }
            cursor = root.cursorAfter(version);
        }
        return new VersionStep(0, removed, due - removed, 0, true, all.hasNext() ? cursor : null);
    }

    private boolean tryToRemove(VersionedPath root, OldVersion version, VersionChange.Purge purge) {
        try {
            remove(root, version, purge);
            return true;
        } catch (RefusedException lockedOrForeign) {
            return false;
        }
    }

    private void remove(VersionedPath root, OldVersion version, VersionChange.Purge purge) {
        tree.permissions().require(root.path(), root.reaches(version));
        root.requireManageable(version.info(), version.inode());
        store.remove(root.path(), version, purge.overrides());
    }
}
