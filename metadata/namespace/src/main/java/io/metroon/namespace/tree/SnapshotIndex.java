package io.metroon.namespace.tree;

import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;

/**
 * The directories that lead to snapshots, so that a delete finds those below it in one lookup. {@link Table#SNAPSHOT_BELOW} has a row for
 * each directory but the root that has a snapshot at or below it, under its parent. Empty before the eleventh feature level. Apply thread
 * only.
 */
record SnapshotIndex(Rows rows) {
    static byte[] key(long parent, long directory) {
        return new ByteWriter(2 * Long.BYTES).int64(parent).int64(directory).toBytes();
    }

    private Iterator<Row> branches(long directory) {
        return rows.scan(Table.SNAPSHOT_BELOW, ByteWriter.key(directory), Long.BYTES);
    }

    private boolean hasSnapshots(long directory) {
        return new Snapshots(rows).changed(directory) != null;
    }

    private long parent(long directory) {
        return new TreeView(rows).parent(directory);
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
            branches(directory).forEachRemaining(row -> open.push(ByteWriter.int64At(row.key(), Long.BYTES)));
        }
        return found;
    }

    /** To be called when a directory has got a snapshot. */
    void add(long directory) {
        for (long at = directory; at != TreeView.ROOT; at = parent(at)) {
            byte[] key = key(parent(at), at);
            if (rows.get(Table.SNAPSHOT_BELOW, key) != null) {
                return;
            }
            rows.put(Table.SNAPSHOT_BELOW, key, RowFormat.empty(rows.revision()));
        }
    }

    /** To be called when a directory has lost a snapshot, or a directory with one. */
    void prune(long directory) {
        for (long at = directory; at != TreeView.ROOT && !hasAnyIn(at); at = parent(at)) {
            rows.remove(Table.SNAPSHOT_BELOW, key(parent(at), at));
        }
    }

    /** To be called when a directory has got another parent. */
    void moved(long directory, long from) {
        if (rows.remove(Table.SNAPSHOT_BELOW, key(from, directory)) != null) {
            add(directory);
            prune(from);
        }
    }
}
