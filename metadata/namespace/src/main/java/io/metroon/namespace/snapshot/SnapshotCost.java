package io.metroon.namespace.snapshot;

import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.extent.ExtentKey;
import io.metroon.namespace.model.DirectorySnapshot;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.View;
import io.metroon.namespace.tree.Holders;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.PathWalk;
import io.metroon.namespace.tree.TreeKey;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Counts what {@link PreimageReclaimer} would free if a snapshot were deleted. For one query. */
public final class SnapshotCost {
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

    public SnapshotCost(View view, long snapshot) {
        this.view = view;
        this.snapshot = snapshot;
    }

    /** Refuses a caller who doesn't own the directory, since the sum tells about entries that others may not see. */
    public static SnapshotCost of(VisibleTree tree, Query.GetSnapshotCost query) {
        PathWalk.Found found = tree.findListable(query.path());
        found.tree().permissions().requireOwner(query.path(), found.inode());
        return new SnapshotCost(
                tree.view(), Snapshots.require(found, query.name()).revision());
    }

    public Reply.SnapshotCost count() {
        Iterator<Row> directories = view.scan(new SnapshotKey.Directory(snapshot, 0), Long.BYTES);
        while (directories.hasNext() && ++visited <= ROWS_MAX) {
            Row row = directories.next();
            addDirectory(row.lastKeyNumber(), PreimageDirectory.decode(row.value()));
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

    private void addDirectory(long directory, PreimageDirectory stored) {
        Holders heirs = stored.holders().map(this::heir);
        SnapshotKey.Preimage own = new SnapshotKey.Preimage(new TreeKey.Attributes(directory), snapshot);
        byte[] attributes = view.get(own);
        if (attributes != null) {
            add(own, attributes, heirs);
        }
        if (stored.isIndexed()) {
            Iterator<SnapshotKey.Preimage> names = Snapshots.indexedPreimages(view, directory, snapshot);
            while (names.hasNext() && ++visited <= ROWS_MAX) {
                SnapshotKey.Preimage name = names.next();
                add(name, Objects.requireNonNull(view.get(name)), heirs);
            }
            return;
        }
        Iterator<Row> preimages = Snapshots.entryPreimages(view, directory, new byte[0]);
        while (preimages.hasNext() && ++visited <= ROWS_MAX) {
            Row row = preimages.next();
            if (row.lastKeyNumber() == snapshot) {
                add(SnapshotKey.Preimage.of(row), row.value(), heirs);
            }
        }
    }

    private void add(SnapshotKey.Preimage key, byte[] value, Holders heirs) {
        Inode inode = PreimageReclaimer.inode(view, key, value);
        if (inode == null || PreimageReclaimer.isInherited(view, key, value, heirs)) {
            return;
        }
        entries++;
        long sharers = inode.isChunked() ? view.number(new ExtentKey.Sharers(inode.contentNumber())) : 0;
        if (sharers == 0 || met.merge(inode.contentNumber(), 1L, Long::sum) > sharers) {
            bytes += inode.storedBytes();
        }
    }
}
