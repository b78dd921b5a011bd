package io.metroon.namespace.tree;

import io.metroon.namespace.ErrorCode;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.FilePath;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Keeps what snapshots need. Before a row of an entry is changed or removed for the first time since a snapshot that shows it, the row
 * is copied to {@link Table#PAST}, under the newest such snapshot; older ones find it there too. So a snapshot costs nothing when
 * it is taken, and later one or two rows for each changed entry. Invariants between commands:
 *
 * <ul>
 *   <li>{@link PastView} shows every entry below the directory of a snapshot as it was;
 *   <li>a file is kept with its content, extended attributes and layout;
 *   <li>each kept row is below a directory with a row in {@link Table#PAST_DIRECTORY} for the same snapshot;
 *   <li>a directory that left another one, by a move or a deletion, knows whose snapshots still need it: {@link Inode#holders}.
 * </ul>
 *
 * Apply thread only.
 */
final class Past {
    /** Their revisions are on the heap. */
    private static final int SNAPSHOTS_MAX = 10_000;

    /** Directories whose holders are remembered, and the most holders that one of these has. */
    private static final int KNOWN_MAX = 4_096;

    private static final int KNOWN_HOLDERS_MAX = 32;

    private static final int NUMBER_BYTES = 8;
    /** A zero, which no name has, and the revision of the snapshot. So the versions of a row are next to each other. */
    private static final int SUFFIX_BYTES = 1 + NUMBER_BYTES;

    private final Rows rows;
    private final Extents extents;
    private final TreeView tree;
    private final SortedMap<Long, NavigableSet<Long>> snapshots = new TreeMap<>();
    private final NavigableSet<Long> revisions = new TreeSet<>();
    private long newest;
    private final AtomicInteger count = new AtomicInteger();
    private final SnapshotIndex index;
    /** Takes back the changes of these fields since the last savepoint, newest first. */
    private final Deque<Runnable> undo = new ArrayDeque<>();

    /** Answers of {@link #holders} for rows of one revision. Each log entry begins without any, so all replicas read the same rows. */
    private final Map<Long, Holders> known = new HashMap<>();

    private long knownRevision;

    Past(Rows rows, Extents extents) {
        this.rows = rows;
        this.extents = extents;
        tree = new TreeView(rows);
        index = new SnapshotIndex(rows);
    }

    // ---- keys ----

    static byte[] key(Table table, byte[] key, long snapshot) {
        return new ByteWriter(1 + key.length + SUFFIX_BYTES)
                .int8(table.code())
                .raw(key)
                .int8(0)
                .int64(snapshot)
                .toBytes();
    }

    /** Where the versions of the rows from a key on start, perhaps behind some of the row before. */
    static byte[] start(Table table, byte[] from) {
        return new ByteWriter(1 + from.length).int8(table.code()).raw(from).toBytes();
    }

    static boolean isOf(Table table, byte[] key) {
        return key[0] == table.code();
    }

    /** The key of the row in its table. */
    static byte[] keyOf(byte[] key) {
        return Arrays.copyOfRange(key, 1, key.length - SUFFIX_BYTES);
    }

    /** The snapshot for which a row was kept. */
    static long snapshotOf(byte[] key) {
        return ByteWriter.int64At(key, key.length - NUMBER_BYTES);
    }

    /** The versions of the rows of one directory or inode, from a key on. */
    static Iterator<Row> keptRows(View view, Table table, byte[] from) {
        return view.scan(Table.PAST, start(table, from), 1 + NUMBER_BYTES);
    }

    /** The kept names of a directory, for all snapshots. */
    static Iterator<Row> keptEntries(View view, long directory) {
        return keptRows(view, Table.DENTRY, ByteWriter.key(directory));
    }

    // ---- the snapshots ----

    /** To be called when the rows were replaced. */
    void reset() {
        snapshots.clear();
        revisions.clear();
        undo.clear();
        known.clear();
        count.set(0);
        newest = 0;
        rows.scan(Table.SNAPSHOT, new byte[0]).forEachRemaining(row -> {
            if (Snapshots.isSnapshot(row)) {
                note(Snapshots.directory(row), Snapshots.decode(row).revision());
            } else if (Snapshots.isStillRead(row)) {
                note(RowFormat.payload(row.value()).int64(), ByteWriter.int64At(row.key(), NUMBER_BYTES));
            }
        });
    }

    /** Starts a unit that {@link #rollback} undoes. */
    void savepoint() {
        undo.clear();
    }

    /** To be called when the rows were set back to the last savepoint. */
    void rollback() {
        while (!undo.isEmpty()) {
            undo.pop().run();
        }
        forgetHolders();
    }

    private boolean isIndexed() {
        return rows.counters().level() >= FeatureLevel.ELEVENTH;
    }

    /** Indexes the snapshots of earlier feature levels. */
    void buildIndex() {
        directories().forEach(index::add);
    }

    /** From now on keeps what a new snapshot needs. */
    void add(long directory, long snapshot) {
        note(directory, snapshot);
        undo.push(() -> forget(directory, snapshot));
        if (isIndexed()) {
            index.add(directory);
        }
    }

    private void note(long directory, long snapshot) {
        snapshots.computeIfAbsent(directory, of -> new TreeSet<>()).add(snapshot);
        revisions.add(snapshot);
        counted(1);
    }

    private void counted(int difference) {
        count.addAndGet(difference);
        newest = revisions.isEmpty() ? 0 : revisions.last();
        forgetHolders();
    }

    /** Keeps nothing more for a deleted snapshot, once no restore reads it. {@link PastReclaimer} frees what was kept. */
    void remove(long directory, long snapshot) {
        retire(directory, snapshot);
        if (isIndexed()) {
            index.prune(directory);
        }
    }

    private void retire(long directory, long snapshot) {
        boolean read = Restores.of(rows).need(snapshot);
        if (!read) {
            forget(directory, snapshot);
            undo.push(() -> note(directory, snapshot));
        }
        byte[] payload = read ? ByteWriter.key(directory) : new byte[0];
        rows.put(Table.SNAPSHOT, Snapshots.deletedKey(snapshot), RowFormat.of(rows.revision(), payload));
    }

    /** To be called when a restore has ended, since its snapshot may have been deleted meanwhile. */
    void release(long directory, long snapshot) {
        if (rows.get(Table.SNAPSHOT, Snapshots.deletedKey(snapshot)) != null) {
            retire(directory, snapshot);
        }
    }

    private void forget(long directory, long snapshot) {
        NavigableSet<Long> left = Objects.requireNonNull(snapshots.get(directory));
        left.remove(snapshot);
        revisions.remove(snapshot);
        if (left.isEmpty()) {
            snapshots.remove(directory);
        }
        counted(-1);
    }

    /** Whether there may be one more snapshot. */
    boolean hasRoom() {
        return count() < SNAPSHOTS_MAX;
    }

    /** The number of snapshots. Thread-safe. */
    int count() {
        return count.get();
    }

    /** Refuses one more snapshot than the limit. */
    void requireRoom() {
        if (!hasRoom()) {
            throw Checks.refused(
                    ErrorCode.E2BIG,
                    FilePath.ROOT,
                    "there are " + SNAPSHOTS_MAX + " snapshots, which is the limit: delete some");
        }
    }

    /** The directories that have snapshots, apart from deleted ones. */
    private Collection<Long> directories() {
        Snapshots named = new Snapshots(rows);
        return Restores.of(rows).isEmpty()
                ? Collections.unmodifiableSet(snapshots.keySet())
                : snapshots.keySet().stream()
                        .filter(directory -> named.changed(directory) != null)
                        .toList();
    }

    /** Those of them that are at or below a directory. */
    List<Long> directoriesIn(long top) {
        return isIndexed()
                ? index.in(top)
                : directories().stream()
                        .filter(directory -> tree.isWithin(directory, top))
                        .toList();
    }

    /** Whether a snapshot may show a directory. */
    boolean shows(long directory) {
        return !holders(directory).isEmpty();
    }

    /** Refuses to delete a directory that has snapshots or an exclusive restore, or one above such a directory: EBUSY. */
    void requireNoneIn(FilePath path, Inode inode) {
        if (!inode.isDirectory() || newest == 0) {
            return;
        }
        Restores restores = Restores.of(rows);
        if (restores.isExclusive() && tree.isWithin(restores.first().target(), inode.number())) {
            throw Restores.busy(path);
        }
        if (isIndexed()
                ? index.hasAnyIn(inode.number())
                : !directoriesIn(inode.number()).isEmpty()) {
            throw Checks.refused(
                    ErrorCode.EBUSY,
                    path,
                    new Snapshots(rows).changed(inode.number()) != null
                            ? "has snapshots: delete these first"
                            : "a directory below has snapshots: delete these first");
        }
    }

    /** The newest snapshot of a directory up to a revision; 0 if there is none. */
    long floor(long directory, long revision) {
        NavigableSet<Long> own = snapshots.get(directory);
        Long found = own == null ? null : own.floor(revision);
        return found == null ? 0 : found;
    }

    /** Whose snapshots need the rows of a directory, and those below it. Snapshots after a backdated change don't. */
    Holders holders(long directory) {
        if (newest == 0) {
            return Holders.NONE;
        }
        if (knownRevision != rows.revision() || known.size() > KNOWN_MAX) {
            forgetHolders();
            knownRevision = rows.revision();
        }
        Deque<Inode> topFirst = new ArrayDeque<>();
        long at = directory;
        Holders found = known.get(at);
        while (found == null) {
            topFirst.push(tree.directory(at));
            // The parent of a deleted directory may not exist any more.
            boolean top = at == TreeView.ROOT || tree.isDetached(at);
            at = topFirst.element().parent();
            found = top ? Holders.NONE : known.get(at);
        }
        while (!topFirst.isEmpty() && found.revisions().size() <= KNOWN_HOLDERS_MAX) {
            Inode inode = topFirst.pop();
            found = withOwn(found, List.of(inode));
            known.put(inode.number(), found);
        }
        return withOwn(found, topFirst);
    }

    private Holders withOwn(Holders above, Collection<Inode> directories) {
        Holders.Collector own = new Holders.Collector();
        long before = rows.revision() - 1;
        for (Inode inode : directories) {
            own.add(inode.number(), floor(inode.number(), before));
            inode.holders().revisions().forEach((of, revision) -> own.add(of, floor(of, Math.min(revision, before))));
        }
        Holders more = own.done();
        return more.isEmpty() ? above : above.and(more);
    }

    /** To be called for each log entry, and when a directory has left its parent. */
    void forgetHolders() {
        known.clear();
    }

    /** To be called when a directory, which is given as it was before, has got a name. */
    void moved(Inode directory, long parent) {
        forgetHolders();
        if (newest != 0 && isIndexed() && directory.parent() != parent) {
            index.moved(directory.number(), directory.parent());
        }
    }

    /** Whose snapshots need a directory after a move, apart from those at and above its new parent. */
    Holders afterMove(Inode directory, long parent) {
        if (newest == 0 || directory.parent() == parent) {
            return directory.holders();
        }
        Holders there = holders(parent);
        return holders(directory.number())
                .map((of, revision) ->
                        of == directory.number() || there.revisions().getOrDefault(of, 0L) >= revision ? 0 : revision);
    }

    // ---- keeping ----

    /** To be called before an entry, or what belongs to a file, is changed or removed. */
    void keepEntry(long directory, byte[] name) {
        if (newest == 0) {
            return;
        }
        byte[] key = Dentry.key(directory, name);
        byte[] value = rows.get(Table.DENTRY, key);
        long snapshot = keep(Table.DENTRY, key, value, directory);
        if (snapshot == 0) {
            return;
        }
        Dentry dentry = Dentry.decode(Objects.requireNonNull(value));
        if (!dentry.isDirectory()) {
            Inode inode = tree.inode(dentry);
            keepRows(inode, snapshot);
            if (inode.isChunked()) {
                extents.share(inode.contentNumber());
            }
        }
    }

    /** To be called before the row of a directory, or its extended attributes, are changed or removed. */
    void keepDirectory(long number) {
        if (newest == 0) {
            return;
        }
        byte[] key = ByteWriter.key(number);
        byte[] value = rows.get(Table.INODE, key);
        long snapshot = keep(Table.INODE, key, value, number);
        if (snapshot != 0) {
            keepRows(Inode.decode(number, Objects.requireNonNull(value)), snapshot);
        }
    }

    /** Keeps a row if a snapshot needs it and doesn't have it. Returns the snapshot; 0 for none. */
    private long keep(Table table, byte[] key, byte @Nullable [] value, long directory) {
        // Only the first change since the newest snapshot costs more than this.
        if (value == null || RowFormat.revision(value) > newest) {
            return 0;
        }
        Holders holders = holders(directory);
        long snapshot = holders.newest();
        byte[] place = key(table, key, snapshot);
        if (holders.isEmpty() || RowFormat.revision(value) > snapshot || rows.get(Table.PAST, place) != null) {
            return 0;
        }
        rows.put(Table.PAST, place, value);
        remember(directory, holders);
        return snapshot;
    }

    /** Notes that rows of a directory are kept. */
    void remember(long directory, Holders holders) {
        byte[] key = directoryKey(holders.newest(), directory);
        byte[] before = rows.get(Table.PAST_DIRECTORY, key);
        KeptDirectory known = before == null ? KeptDirectory.NEW : KeptDirectory.decode(before);
        Holders all = known.holders().and(holders);
        if (!all.equals(known.holders())) {
            rows.put(Table.PAST_DIRECTORY, key, new KeptDirectory(all, known.freed()).encode(rows.revision()));
        }
    }

    static byte[] directoryKey(long snapshot, long directory) {
        return new ByteWriter(2 * NUMBER_BYTES).int64(snapshot).int64(directory).toBytes();
    }

    private void keepRows(Inode inode, long snapshot) {
        PastSum.add(rows, snapshot, inode, 1);
        byte[] key = ByteWriter.key(inode.number());
        for (Table table : tables(inode)) {
            rows.put(Table.PAST, key(table, key, snapshot), Objects.requireNonNull(rows.get(table, key)));
        }
    }

    /** The tables with rows that belong to an entry. That of a directory's attributes is kept by itself. */
    static List<Table> tables(Inode inode) {
        List<Table> tables = new ArrayList<>();
        if (inode.hasRow() && !inode.isDirectory()) {
            tables.add(Table.INODE);
        }
        if (inode.hasContentRow()) {
            tables.add(Table.CONTENT);
        }
        if (inode.hasXattrs()) {
            tables.add(Table.XATTR);
        }
        if (inode.hasLayout()) {
            tables.add(Table.LAYOUT);
        }
        return tables;
    }

    /**
     * A row of {@link Table#PAST_DIRECTORY}.
     *
     * @param freed the key in {@link Table#PAST} up to which the rows of a deleted snapshot are freed; empty at the beginning
     */
    record KeptDirectory(Holders holders, byte[] freed) {
        static final KeptDirectory NEW = new KeptDirectory(Holders.NONE, new byte[0]);

        byte[] encode(long writtenAt) {
            ByteWriter bytes = RowFormat.begin(writtenAt, 16 + freed.length);
            holders.write(bytes);
            return bytes.raw(freed).toBytes();
        }

        static KeptDirectory decode(byte[] value) {
            ByteReader in = RowFormat.payload(value);
            return new KeptDirectory(Holders.read(in), in.rest());
        }
    }
}
