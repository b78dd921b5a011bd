package io.metroon.namespace.delegation;

import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.lease.LeaseKey;
import io.metroon.namespace.lease.Leases;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.snapshot.Schedules;
import io.metroon.namespace.snapshot.Snapshots;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.FileNames;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeView;
import io.metroon.namespace.usage.Standings;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/**
 * Searches a tree for what keeps it from being delegated: ways into it that pass no {@link Barrier}, and reasons to refuse a change that the
 * holder can't see. For one grant.
 *
 * <p>A small tree is read whole. For a large one, a wide grant goes the other way: it takes the cluster's open files, quotas and schedules,
 * and asks whether any of them is inside. So the cost doesn't depend on the tree.
 */
final class Obstacles {
    private static final int SMALL_TREE = 100;

    /** Bounds both searches. */
    private static final int ENTRIES_MAX = 10_000;

    /** The holder can then make paths longer by moving directories, without knowing what is in them. */
    private static final int PATH_BYTES_MAX = 1_024;

    private static final String LIMITED = "it has snapshots or quotas";
    private static final String IN_USE = "another client has open files there";

    private final Tree tree;
    private final Rows rows;
    private final LeaseChange.Delegate wanted;
    private final FilePath path;
    private final Inode top;
    private final Set<Long> outside = new HashSet<>();

    Obstacles(Tree tree, LeaseChange.Delegate wanted, Inode top) {
        this.tree = tree;
        this.wanted = wanted;
        this.top = top;
        rows = tree.rows();
        path = wanted.path();
    }

    static void require(boolean condition, FilePath path, String otherwise) {
        if (!condition) {
            throw Checks.refused(ErrorCode.EBUSY, path, "not delegated: " + otherwise);
        }
    }

    /** EBUSY if there is one. */
    void requireNone() {
        if (!wanted.wide()) {
            readTree();
            return;
        }
        tree.permissions().requireListable(path, top);
        if (rows.contains(new LeaseKey.Held(wanted.files()))) {
            new Leases(rows)
                    .require(
                            wanted.files(),
                            tree.permissions().user(),
                            tree.permissions().scope());
        }
        require(longestPath() <= PATH_BYTES_MAX, path, "it has long paths");
        require(
                new Pauses(rows, tree.clockMillis()).directories().noneMatch(this::isBelow),
                path,
                "another client is using it");
        if (new Standings(tree).below(top.number()).entries() <= SMALL_TREE || !searchCluster()) {
            readTree();
        }
    }

    private int longestPath() {
        int bytes = top.bounds().bytes();
        for (Inode at = top; at.number() != TreeView.ROOT; at = tree.directory(at.parent())) {
            bytes += at.bounds().nameBytes() + 1;
        }
        return bytes;
    }

    /** False if the cluster has too many open files for this search. */
    private boolean searchCluster() {
        require(
                !new Snapshots(rows).existBelow(top.number())
                        && new Schedules(rows).directories().noneMatch(this::isBelow)
                        && new Standings(tree).limitedDirectories().noneMatch(this::isBelow),
                path,
                LIMITED);
        Iterator<Row> opened = rows.scan(new LeaseKey.OpenedBy(0, 0), 1);
        for (int read = 0; opened.hasNext() && read < ENTRIES_MAX; read++) {
            Row row = opened.next();
            if (isForeign(row)) {
                List<LookupResult> places = new FileNames(rows).of(path, row.keyNumber(1));
                read += Math.max(0, places.size() - 1);
                require(places.stream().noneMatch(name -> isInside(name.directory())), path, IN_USE);
            }
        }
        return !opened.hasNext();
    }

    private boolean isForeign(Row openedBy) {
        long lease = openedBy.lastKeyNumber();
        return lease != wanted.files() && rows.contains(new LeaseKey.Held(lease));
    }

    private boolean isBelow(long directory) {
        return directory != top.number() && isInside(directory);
    }

    /** Reads each directory once. The first that is inside ends the search, so all that were passed before are outside. */
    private boolean isInside(long directory) {
        for (long at = directory; at != top.number(); ) {
            require(outside.size() < 5 * ENTRIES_MAX, path, "the cluster has too many directories in use");
            Inode inode = at == TreeView.ROOT || !outside.add(at) || tree.isDetached(at) ? null : tree.find(at);
            if (inode == null) {
                return false;
            }
            at = inode.parent();
        }
        return true;
    }

    private void readTree() {
        Deque<Inode> directories = new ArrayDeque<>(List.of(top));
        int entries = 0;
        while (!directories.isEmpty()) {
            if (!wanted.wide()) {
                tree.permissions().requireListable(path, directories.element());
            }
            long directory = directories.remove().number();
            require((wanted.wide() && directory == top.number()) || !isLimited(directory), path, LIMITED);
            for (Iterator<Row> children = tree.children(directory, new byte[0]); children.hasNext(); ) {
                Inode child = tree.inode(Dentry.decode(children.next().value()));
                require(++entries <= ENTRIES_MAX, path, "it has too many entries");
                require(wanted.wide() || tree.permissions().isOwner(child), path, "it has entries of others");
                if (child.isDirectory()) {
                    directories.add(child);
                } else {
                    requireNoOtherWayTo(child);
                }
            }
        }
    }

    private boolean isLimited(long directory) {
        return new Snapshots(rows).existIn(directory)
                || !new Schedules(rows).of(directory).isEmpty()
                || new Standings(tree).isLimited(directory);
    }

    private void requireNoOtherWayTo(Inode file) {
        if (!wanted.wide()) {
            require(
                    file.nlink() == 1 && !new Leases(rows).isOpen(file.number()),
                    path,
                    "it has open files or hard links");
        } else if (new Leases(rows).isOpen(file.number())) {
            require(
                    rows.scan(new LeaseKey.OpenedBy(file.number(), 0), LeaseKey.PREFIX_BYTES).stream()
                            .noneMatch(this::isForeign),
                    path,
                    IN_USE);
        }
    }
}
