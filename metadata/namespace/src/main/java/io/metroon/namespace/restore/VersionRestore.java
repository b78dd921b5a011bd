package io.metroon.namespace.restore;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.lock.LockRules;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.version.VersionChange;
import io.metroon.namespace.model.version.VersionSettings;
import io.metroon.namespace.model.version.VersionStep;
import io.metroon.namespace.run.Lookahead;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.snapshot.CopyOnWrite;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.SubtreeCheck;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeView;
import io.metroon.namespace.version.Head;
import io.metroon.namespace.version.OldVersion;
import io.metroon.namespace.version.PathHistory;
import io.metroon.namespace.version.VersionWriter;
import io.metroon.namespace.version.VersionedPath;
import io.metroon.namespace.version.Versions;
import java.time.Instant;
import java.util.Collections;
import java.util.Iterator;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * One step of a {@link VersionChange.Restore}. Unlike the restore of a snapshot it is a series of ordinary changes, which are kept as versions themselves.
 * It can be stopped and repeated: an entry remembers for which times it stands. Apply thread only.
 *
 * <p>The first pass goes through the old versions, and brings back those that were current at the time. The second goes through the tree, and removes what
 * came later. That needs all versions of the time: a file whose version has expired would look like a new one.
 */
public final class VersionRestore {
    /** A change takes about as long as reading so many rows. */
    private static final int ROWS_PER_CHANGE = 20;
    /** These are refused before their entry changes, so the others can go on. */
    private static final Set<ErrorCode> SKIPPED =
            Set.of(ErrorCode.EACCES, ErrorCode.EPERM, ErrorCode.ELOCKED, ErrorCode.EBUSY);

    private final Tree tree;
    private final LockRules locks;
    private final CopyOnWrite snapshots;
    private final VersionChange.Restore restore;
    private final Versions versions;
    private final VersionedPath root;
    private final VersionWriter writer;
    private int rowsLeft;
    private long restored;
    private long removed;
    private long skipped;
    private long unfinished;

    /**
     * Where a restore goes on.
     *
     * @param firstId versions from this id on were made after it began, and stay
     * @param from a version in the first pass; a path below the root in the second
     */
    private record Cursor(long firstId, boolean complete, boolean removes, byte[] from) {
        byte[] encode() {
            return new ByteWriter(32)
                    .varint(firstId)
                    .bool(complete)
                    .bool(removes)
                    .raw(from)
                    .toBytes();
        }

        static Cursor decode(byte[] bytes) {
            try {
                ByteReader in = new ByteReader(bytes, 0);
                return new Cursor(in.varint(), in.bool(), in.bool(), in.rest());
            } catch (IndexOutOfBoundsException cut) {
                throw Checks.invalid("invalid cursor; begin again without one");
            }
        }
    }

    public VersionRestore(
            Tree tree, PathHistory history, LockRules locks, CopyOnWrite snapshots, VersionChange.Restore restore) {
        this.tree = tree;
        this.locks = locks;
        this.snapshots = snapshots;
        this.restore = restore;
        versions = new Versions(tree);
        root = VersionedPath.open(tree, restore.path());
        writer = new VersionWriter(tree, history, locks, root);
        rowsLeft = ROWS_PER_CHANGE * tree.limits().batchItemsMax() / 2;
    }

    public VersionStep run() {
        requirePossible();
        if (!versions.areWritten(root.top())) {
            return step(true, restore.cursor());
        }
        if (restore.id() != VersionChange.NO_ID) {
            OldVersion version = root.require(restore.id());
            if (version.isMarker()) {
                throw Checks.refused(ErrorCode.EINVAL, root.path(), "version " + restore.id() + " is a delete marker");
            }
            bringBack(version);
            return step(true, null);
        }
        requireSameWay();
        Cursor cursor = restore.cursor().length == 0
                ? new Cursor(tree.reserve(1), true, false, new byte[0])
                : Cursor.decode(restore.cursor());
        return cursor.removes ? removeLater(cursor) : bringBackAll(cursor);
    }

    private void requirePossible() {
        if (versions.settings(root.top()).state() != VersionSettings.State.ENABLED) {
            throw Checks.refused(
                    ErrorCode.EINVAL, root.path(), "versions are suspended, so what a restore replaces would be lost");
        }
        if (!root.rest().isEmpty() && root.place().dentry() != null) {
            Checks.requireDirectory(root.place());
        }
        if (restore.atNanos() < 0 || restore.atNanos() > tree.nowNanos()) {
            throw Checks.invalid(
                    "the time must have passed; the cluster has " + Instant.ofEpochMilli(tree.stampMillis()));
        }
    }

    /** After {@code mv a b; ln -s b a}, the entries of a look new at their real paths. They would be removed, and nothing brought back. */
    private void requireSameWay() {
        for (LookupResult at : root.linkedDirectories()) {
            if (!versions.head(root.top(), at, tree.inode(Checks.requireDentry(at)))
                    .standsFor(restore.atNanos())) {
                throw Checks.refused(
                        ErrorCode.EINVAL,
                        root.path(),
                        "a symlink on the way leads to a directory that was not there at that time: restore the symlink's own path");
            }
        }
    }

    private VersionStep step(boolean complete, byte @Nullable [] cursor) {
        return new VersionStep(restored, removed, skipped, unfinished, complete, cursor);
    }

    private boolean isSpent() {
        return rowsLeft <= 0 || tree.rows().isSpent();
    }

    private void orSkip(Runnable change) {
        rowsLeft -= ROWS_PER_CHANGE;
        try {
            change.run();
        } catch (RefusedException refusal) {
            if (!SKIPPED.contains(refusal.code())) {
                throw refusal;
            }
            skipped++;
        }
    }

    private VersionStep bringBackAll(Cursor cursor) {
        Lookahead<OldVersion> all = root.versions(cursor.from);
        byte[] from = cursor.from;
        boolean complete = cursor.complete;
        for (; all.hasNext() && !isSpent(); rowsLeft--) {
            OldVersion version = all.next();
            from = root.cursorAfter(version);
            complete &= versions.completeSince(root.top(), version.key()) <= restore.atNanos();
            if (version.wasCurrentAt(restore.atNanos())) {
                orSkip(() -> bringBack(version));
            }
        }
        complete &= skipped == 0 && versions.isCompleteAt(root.top(), restore.atNanos());
        if (all.hasNext()) {
            return step(complete, new Cursor(cursor.firstId, complete, false, from).encode());
        }
        return step(complete, complete ? new Cursor(cursor.firstId, true, true, new byte[0]).encode() : null);
    }

    private void bringBack(OldVersion version) {
        tree.permissions().require(root.path(), root.reaches(version) && root.pathOf(version) != null);
        TreeView then = version.in(tree);
        then.permissions().requireRestorable(root.path(), version.inode());
        LookupResult place = writer.open(version, this::remove);
        Inode now = place.dentry() == null ? null : tree.inode(place.dentry());
        boolean byTime = restore.id() == VersionChange.NO_ID;
        if (byTime && now != null && versions.head(root.top(), place, now).standsFor(restore.atNanos())) {
            return;
        }
        SortedMap<String, byte[]> xattrs =
                (now == null ? KeptSettings.NONE : KeptSettings.of(tree, now)).over(then, version.inode());
        if (now != null && now.isDirectory() && version.inode().isDirectory()) {
            writer.copyAttributes(version, place, xattrs);
        } else {
            if (now != null) {
                remove(place);
            }
            writer.copy(version, writer.current(place), xattrs);
        }
        restored++;
        unfinished += byTime && version.inode().isFile() && version.info().writtenNanos() > restore.atNanos() ? 1 : 0;
    }

    private void remove(LookupResult place) {
        Inode entry = tree.inode(Checks.requireDentry(place));
        if (!writer.isInOwnDirectory(place)) {
            tree.permissions().requireRemovable(place, entry);
        }
        snapshots.requireNoneIn(place.path(), entry);
        if (entry.isDirectory()) {
            SubtreeCheck.requireDeletable(tree, place.path(), entry);
        }
        locks.requireRemovable(place, entry);
        locks.drop(entry);
        tree.unlink(place, entry, tree.fateOf(entry));
    }

    private VersionStep removeLater(Cursor cursor) {
        String next =
                root.entry() == null ? null : removeLater(root.place(), cursor.firstId, ObjectKey.text(cursor.from));
        return step(true, next == null ? null : new Cursor(cursor.firstId, true, true, ObjectKey.bytes(next)).encode());
    }

    /** Goes on at a path below a place, with a slash behind each name. Returns where the next step does; null if all is done here. */
    private @Nullable String removeLater(LookupResult place, long firstId, String from) {
        Inode entry = tree.inode(Checks.requireDentry(place));
        if (entry.isDirectory() && !tree.permissions().mayList(entry)) {
            skipped++;
            return null;
        }
        String first = from.substring(0, Math.max(0, from.indexOf('/')));
        Iterator<Row> children = entry.isDirectory()
                ? tree.children(entry.number(), ObjectKey.bytes(first))
                : Collections.emptyIterator();
        while (children.hasNext()) {
            String name = ObjectKey.text(Dentry.name(children.next().key()));
            boolean resumes = name.equals(first);
            String next = !resumes && isSpent()
                    ? ""
                    : removeLater(
                            writer.child(root.path(), place, ObjectKey.bytes(name)),
                            firstId,
                            resumes ? from.substring(name.length() + 1) : "");
            if (next != null) {
                return name + '/' + next;
            }
        }
        rowsLeft--;
        Head head = entry.number() == root.top() ? null : versions.head(root.top(), place, entry);
        if (head != null
                && entry.isFile()
                && head.info().sinceNanos() <= restore.atNanos()
                && head.info().writtenNanos() > restore.atNanos()
                && head.began() != 0) {
            unfinished++;
        }
        if (head != null
                && !head.standsFor(restore.atNanos())
                && head.info().id() < firstId
                && (!entry.isDirectory() || tree.isEmpty(entry.number()))) {
            orSkip(() -> {
                remove(place);
                removed++;
            });
        }
        return null;
    }
}
