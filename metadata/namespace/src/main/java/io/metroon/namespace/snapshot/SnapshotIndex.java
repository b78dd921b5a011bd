package io.metroon.namespace.snapshot;

import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;

/**
 * The directories that lead to snapshots, so that a delete finds those below it in one lookup. There is a {@link SnapshotKey.Branch} for
 * each directory but the root that has a snapshot at or below it. Needs {@code Feature.INDEXES}. Apply thread only.
 */
record SnapshotIndex(Tree tree) {
    private Iterator<Row> branches(long directory) {
        return tree.rows().scan(new SnapshotKey.Branch(directory, 0), Long.BYTES);
    }

    private boolean hasSnapshots(long directory) {
        return new Snapshots(tree.rows()).existIn(directory);
    }

    /** Whether there is a snapshot at or below a directory. */
    boolean hasAnyIn(long directory) {
        return hasSnapshots(directory) || branches(directory).hasNext();
    }

    /** The directories at or below one that have snapshots. */
    List<Long> in(long top) {
        List<Long> found = new ArrayList<>();
        Deque<Long> open = new ArrayDeque<>(List.of(top));
        while (!open.isEmpty()) {
            long directory = open.pop();
            if (hasSnapshots(directory)) {
                found.add(directory);
            }
            branches(directory).forEachRemaining(row -> open.push(row.lastKeyNumber()));
        }
        return found;
    }

    /** To be called when a directory has got a snapshot. */
    void add(long directory) {
        for (long at = directory; at != TreeView.ROOT; at = tree.parent(at)) {
            RowKey key = new SnapshotKey.Branch(tree.parent(at), at);
            if (tree.rows().contains(key)) {
                return;
            }
            tree.rows().mark(key);
        }
    }

    /** To be called when a directory has lost a snapshot, or a directory with one. */
    void prune(long directory) {
        for (long at = directory; at != TreeView.ROOT && !hasAnyIn(at); at = tree.parent(at)) {
            tree.rows().remove(new SnapshotKey.Branch(tree.parent(at), at));
        }
    }

    /** To be called when a directory gets another parent. */
    void move(long directory, long from, long to) {
        if (tree.rows().remove(new SnapshotKey.Branch(from, directory)) != null) {
            tree.rows().mark(new SnapshotKey.Branch(to, directory));
            add(to);
            prune(from);
        }
    }
}
