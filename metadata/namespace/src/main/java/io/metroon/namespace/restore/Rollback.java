package io.metroon.namespace.restore;

import io.metroon.namespace.Feature;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.snapshot.CopyOnWrite;
import io.metroon.namespace.snapshot.NewNames;
import io.metroon.namespace.snapshot.PreimageDirectory;
import io.metroon.namespace.snapshot.SnapshotKey;
import io.metroon.namespace.snapshot.SnapshotTree;
import io.metroon.namespace.snapshot.Snapshots;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Sets a directory back to one of its snapshots, in proportion to what has changed since. Goes through the changed directories from the
 * top down, so that each is at its place before its entries are compared:
 *
 * <ul>
 *   <li>a file that is still there gets its content and attributes back, and keeps its inode;
 *   <li>a directory that is elsewhere below moves back, with what is in it;
 *   <li>what is gone is copied from the snapshot and gets new inodes; content in chunks is shared, not copied;
 *   <li>what is new is deleted.
 * </ul>
 *
 * {@link Restorer} has its limits. Apply thread only.
 */
final class Rollback {

    private final Rows rows;
    private final Tree tree;
    private final CopyOnWrite snapshots;
    private final Restorer restorer;
    private final FilePath path;
    private final long top;
    private final SnapshotTree then;
    private final long revision;
    /** Directories without a name, which are deleted unless the snapshot has them further down. */
    private final Set<Long> loose = new LinkedHashSet<>();

    /** What is known of the directories met so far. None of it changes while the rollback runs. */
    private final Map<Long, Integer> depthsThen = new HashMap<>();

    private final Map<Long, Boolean> here = new HashMap<>();
    private final Map<Long, Boolean> inPlace = new HashMap<>();

    /** A rollback of {@code top}: the directory of the snapshot, or one that was below it. */
    Rollback(Tree tree, CopyOnWrite snapshots, Restorer restorer, FilePath path, SnapshotTree then, long top) {
        rows = tree.rows();
        this.snapshots = snapshots;
        this.tree = tree;
        this.path = path;
        this.top = top;
        this.then = then;
        revision = then.revision();
        this.restorer = restorer;
    }

    private record Changed(long directory, int depth) {}

    /** Returns the directories that it has deleted. */
    List<Long> run() {
        for (Changed changed : changedDirectories()) {
            // Otherwise it was copied as a whole.
            if (tree.has(Feature.COPIES_IN_ROLLBACKS) ? isInPlace(changed.directory()) : isHere(changed.directory())) {
                restoreEntries(changed.directory());
            }
        }
        // The deepest first, since each looks at those above it, which may be loose too.
        List<Changed> deleted = loose.stream()
                .map(directory -> new Changed(directory, depthNow(directory)))
                .sorted(Comparator.comparingInt(Changed::depth).reversed())
                .toList();
        for (Changed changed : deleted) {
            Inode inode = tree.directory(changed.directory());
            snapshots.requireNoneIn(path, inode);
            tree.unlink(null, inode, tree.fateOf(inode));
        }
        restorer.links().finish(top);
        return deleted.stream().map(Changed::directory).toList();
    }

    /** The directories of the snapshot in which something has changed, the upper ones first. */
    private List<Changed> changedDirectories() {
        Set<Long> numbers = new TreeSet<>();
        Iterator<Row> preimages = rows.scan(new SnapshotKey.Directory(revision, 0), 0);
        while (preimages.hasNext()) {
            Row row = preimages.next();
            restorer.countRow();
            if (PreimageDirectory.decode(row.value()).holders().revisions().containsKey(then.top())) {
                numbers.add(row.lastKeyNumber());
            }
        }
        List<Changed> changed = new ArrayList<>();
        for (long number : numbers) {
            int depth = depthThen(number);
            if (depth >= 0) {
                changed.add(new Changed(number, depth));
            }
        }
        changed.sort(Comparator.comparingInt(Changed::depth).thenComparingLong(Changed::directory));
        return changed;
    }

    private int depthNow(long directory) {
        int depth = 0;
        for (long at = directory; at != top; at = tree.parent(at)) {
            depth++;
        }
        return depth;
    }

    /** How deep a directory was below the top; -1 if it wasn't there. */
    private int depthThen(long directory) {
        Integer known = directory == top ? Integer.valueOf(0) : depthsThen.get(directory);
        if (known == null) {
            Inode inode = directory == TreeView.ROOT ? null : then.find(directory);
            int above = inode == null || then.nameOf(inode) == null ? -1 : depthThen(inode.parent());
            known = above < 0 ? -1 : above + 1;
            depthsThen.put(directory, known);
        }
        return known;
    }

    /** Whether a directory is below the top now, or was a moment ago. */
    private boolean isHere(long directory) {
        Boolean known = directory == top ? Boolean.TRUE : here.get(directory);
        if (known == null) {
            Inode inode = directory == TreeView.ROOT || tree.isDetached(directory) ? null : tree.find(directory);
            known = inode != null && isHere(inode.parent());
            here.put(directory, known);
        }
        return known;
    }

    /** Whether a directory has its path of the snapshot. To be asked once those above it are restored. */
    private boolean isInPlace(long directory) {
        Boolean known = directory == top ? Boolean.TRUE : inPlace.get(directory);
        if (known == null) {
            Inode before = then.directory(directory);
            Dentry entry = isInPlace(before.parent())
                    ? tree.lookup(before.parent(), Objects.requireNonNull(then.nameOf(before)))
                    : null;
            known = entry != null && entry.inode() == directory;
            inPlace.put(directory, known);
        }
        return known;
    }

    private void restoreEntries(long directory) {
        Inode now = tree.directory(directory);
        Inode before = then.directory(directory);
        boolean changed = false;
        for (byte[] name : changedNames(directory, now.version() != before.version())) {
            changed |= restoreEntry(directory, name);
        }
        if (changed || now.version() != before.version()) {
            restorer.restoreDirectory(directory);
        }
    }

    private Iterable<byte[]> changedNames(long directory, boolean renamed) {
        Set<byte[]> names = new TreeSet<>(Arrays::compareUnsigned);
        Iterator<Row> preimages = Snapshots.entryPreimages(rows, directory, new byte[0]);
        while (preimages.hasNext()) {
            SnapshotKey.Preimage key = SnapshotKey.Preimage.of(preimages.next());
            restorer.countRow();
            if (key.snapshot() >= revision) {
                names.add(Dentry.name(key.key()));
            }
        }
        List<byte[]> added = renamed ? NewNames.since(rows, revision, directory) : List.of();
        if (added != null) {
            names.addAll(added);
            return names;
        }
        Iterator<Row> children = tree.children(directory, new byte[0]);
        while (children.hasNext()) {
            Row child = children.next();
            restorer.countRow();
            if (RowFormat.revision(child.value()) > revision) {
                names.add(Dentry.name(child.key()));
            }
        }
        return names;
    }

    /** Returns whether anything was different. */
    private boolean restoreEntry(long directory, byte[] name) {
        Dentry now = tree.lookup(directory, name);
        Dentry before = then.lookup(directory, name);
        restorer.countChange();
        if (now != null && before != null && restorer.keeps(now, before)) {
            return !now.isDirectory()
                    && restorer.restoreFile(new LookupResult(path, directory, name, now), then.inode(before));
        }
        KeptSettings kept = KeptSettings.NONE;
        if (now != null) {
            Inode inode = tree.inode(now);
            kept = restorer.kept(inode);
            restorer.countBytes(tree, inode);
            tree.unlink(
                    new LookupResult(path, directory, name, now),
                    inode,
                    now.isDirectory() ? Tree.Fate.UNDECIDED : tree.fateOf(inode));
            if (now.isDirectory()) {
                loose.add(now.inode());
            }
        }
        LookupResult free = new LookupResult(path, directory, name, null);
        // Below a directory that was copied, two may have swapped places. Moving one back would form a cycle.
        if (before != null
                && before.isDirectory()
                && isHere(before.inode())
                && !tree.isAttached(directory, before.inode())) {
            bringBack(before.inode(), free);
            restorer.dropSettings(before.inode());
        } else if (before != null) {
            restorer.copyOrLink(then.inode(before), free, kept);
        }
        return now != null || before != null;
    }

    private void bringBack(long directory, LookupResult to) {
        Inode inode = tree.directory(directory);
        byte[] name = loose.remove(directory) ? null : tree.nameOf(inode);
        if (name != null) {
            tree.move(new LookupResult(path, inode.parent(), name, inode.dentry()), inode, to);
            tree.touch(inode.parent(), 0);
        } else {
            // No snapshot needs this preimage, but replicas of earlier releases write it.
            if (!tree.has(Feature.BOUNDED_LINKS)) {
                snapshots.preserveEntry(inode.parent(), Checks.requireName(to));
            }
            tree.link(to, inode);
        }
    }
}
