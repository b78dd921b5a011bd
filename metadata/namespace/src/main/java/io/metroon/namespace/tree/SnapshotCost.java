package io.metroon.namespace.tree;

import io.metroon.namespace.DirectorySnapshot;
import io.metroon.namespace.Reply;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.Row;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Counts what {@link PastReclaimer} would free if a snapshot were deleted. For one query. */
final class SnapshotCost {
    /** Rows that are read at most, since other queries wait for the thread. */
    private static final int ROWS_MAX = 100_000;

    private final View view;
    private final long snapshot;
    private final Map<Long, NavigableSet<Long>> others = new HashMap<>();

    /** For each shared content, how many of its inodes were met. */
    private final Map<Long, Long> met = new HashMap<>();

    private long entries;
    private long bytes;
    private int visited;

    SnapshotCost(View view, long snapshot) {
        this.view = view;
        this.snapshot = snapshot;
    }

    Reply.SnapshotCost count() {
        Iterator<Row> directories = view.scan(Table.PAST_DIRECTORY, ByteWriter.key(snapshot));
        while (directories.hasNext()) {
            Row row = directories.next();
            if (ByteWriter.int64At(row.key(), 0) != snapshot || ++visited > ROWS_MAX) {
                break;
            }
            addDirectory(
                    ByteWriter.int64At(row.key(), Long.BYTES),
                    Past.KeptDirectory.decode(row.value()).holders().map(this::heir));
        }
        return new Reply.SnapshotCost(entries, bytes, visited <= ROWS_MAX);
    }

    /** The newest other snapshot of a directory up to a revision; 0 if there is none. */
    private long heir(long directory, long revision) {
        NavigableSet<Long> revisions = others.computeIfAbsent(
                directory,
                of -> new Snapshots(view)
                        .of(of).stream()
                                .map(DirectorySnapshot::revision)
                                .filter(other -> other != snapshot)
                                .collect(Collectors.toCollection(TreeSet::new)));
        return Objects.requireNonNullElse(revisions.floor(revision), 0L);
    }

    private void addDirectory(long directory, Holders heirs) {
        byte[] own = Past.key(Table.INODE, ByteWriter.key(directory), snapshot);
        byte[] attributes = view.get(Table.PAST, own);
        if (attributes != null) {
            add(own, attributes, heirs);
        }
        Iterator<Row> kept = Past.keptEntries(view, directory);
        while (kept.hasNext() && ++visited <= ROWS_MAX) {
            Row row = kept.next();
            if (Past.snapshotOf(row.key()) == snapshot) {
                add(row.key(), row.value(), heirs);
            }
        }
    }

    private void add(byte[] place, byte[] value, Holders heirs) {
        Inode inode = PastReclaimer.inode(view, place, value);
        if (inode == null || PastReclaimer.inherited(view, place, value, heirs) != null) {
            return;
        }
        entries++;
        long sharers = inode.isChunked() ? Extents.sharers(view, inode.contentNumber()) : 0;
        if (sharers == 0 || met.merge(inode.contentNumber(), 1L, Long::sum) > sharers) {
            bytes += inode.storedBytes();
        }
    }
}
