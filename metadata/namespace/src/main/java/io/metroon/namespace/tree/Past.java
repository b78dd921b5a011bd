package io.metroon.namespace.tree;

import io.metroon.namespace.DirectorySnapshot;
import io.metroon.namespace.ErrorCode;
import io.metroon.namespace.FilePath;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.Lookahead;
import io.metroon.namespace.store.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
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
    /** A deletion or a new snapshot looks at each directory that has any: about 10 ms. */
    private static final int SNAPSHOTS_MAX = 10_000;

    private static final int NUMBER_BYTES = 8;
    /** A zero, which no name has, and the revision of the snapshot. So the versions of a row are next to each other. */
    private static final int SUFFIX_BYTES = 1 + NUMBER_BYTES;

    private final Rows rows;
    private final Extents extents;
    private final TreeView tree;
    private final SortedMap<Long, NavigableSet<Long>> snapshots = new TreeMap<>();
    private long newest;
    private final AtomicInteger count = new AtomicInteger();

    Past(Rows rows, Extents extents) {
        this.rows = rows;
        this.extents = extents;
        tree = new TreeView(rows);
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

    /** Whether two keys belong to the same row. */
    static boolean haveSamePlace(byte[] key, byte[] other) {
        int end = key.length - NUMBER_BYTES;
        return key.length == other.length && Arrays.equals(key, 0, end, other, 0, end);
    }

    /** The key of the row in its table. */
    static byte[] keyOf(byte[] key) {
        return Arrays.copyOfRange(key, 1, key.length - SUFFIX_BYTES);
    }

    /** The snapshot for which a row was kept. */
    static long snapshotOf(byte[] key) {
        return ByteWriter.int64At(key, key.length - NUMBER_BYTES);
    }

    /** The kept names of a directory, for all snapshots. */
    static Iterator<Row> keptEntries(View view, long directory) {
        Iterator<Row> kept = view.scan(Table.PAST, start(Table.DENTRY, ByteWriter.key(directory)));
        return new Lookahead<>() {
            @Override
            protected @Nullable Row advance() {
                Row row = kept.hasNext() ? kept.next() : null;
                return row != null && isOf(Table.DENTRY, row.key()) && ByteWriter.int64At(row.key(), 1) == directory
                        ? row
                        : null;
            }
        };
    }

    // ---- the snapshots ----

    /** To be called when the rows were replaced. */
    void reset() {
        snapshots.clear();
        count.set(0);
        newest = 0;
        Iterator<Row> found = rows.scan(Table.SNAPSHOT, ByteWriter.key(TreeView.ROOT));
        found.forEachRemaining(row -> {
            if (Snapshots.isSnapshot(row)) {
                add(Snapshots.directory(row), Snapshots.decode(row));
            }
        });
    }

    /** From now on keeps what a new snapshot needs. */
    void add(long directory, DirectorySnapshot snapshot) {
        snapshots.computeIfAbsent(directory, of -> new TreeSet<>()).add(snapshot.revision());
        count.incrementAndGet();
        newest = Math.max(newest, snapshot.revision());
    }

    /** Keeps nothing more for a snapshot. {@link #reclaim} frees what was kept. */
    void remove(long directory, DirectorySnapshot snapshot) {
        forget(directory, snapshot);
        rows.put(Table.SNAPSHOT, Snapshots.deletedKey(snapshot.revision()), RowFormat.empty(rows.revision()));
    }

    /** Keeps nothing more for a snapshot, and frees nothing. */
    void forget(long directory, DirectorySnapshot snapshot) {
        NavigableSet<Long> left = Objects.requireNonNull(snapshots.get(directory));
        left.remove(snapshot.revision());
        count.decrementAndGet();
        if (left.isEmpty()) {
            snapshots.remove(directory);
        }
        newest = 0;
        snapshots.values().forEach(revisions -> newest = Math.max(newest, revisions.last()));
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

    /** Refuses to delete a directory that has snapshots, or one above such a directory: EBUSY. */
    void requireNoneIn(FilePath path, Inode inode) {
        if (!inode.isDirectory()) {
            return;
        }
        for (long directory : snapshots.keySet()) {
            if (tree.isWithin(directory, inode.number())) {
                throw Checks.refused(
                        ErrorCode.EBUSY,
                        path,
                        directory == inode.number()
                                ? "has snapshots: delete these first"
                                : "a directory below has snapshots: delete these first");
            }
        }
    }

    /** The newest snapshot of a directory up to a revision; 0 if there is none. */
    private long floor(long directory, long revision) {
        NavigableSet<Long> revisions = snapshots.get(directory);
        Long found = revisions == null ? null : revisions.floor(revision);
        return found == null ? 0 : found;
    }

    /** Whose snapshots need the rows of a directory, and those below it. */
    Holders holders(long directory) {
        if (newest == 0) {
            return Holders.NONE;
        }
        Holders.Collector found = new Holders.Collector();
        long at = directory;
        while (true) {
            Inode inode = tree.directory(at);
            found.add(at, floor(at, Long.MAX_VALUE));
            inode.holders().map(this::floor).revisions().forEach(found::add);
            // The parent of a deleted directory may not exist any more.
            if (at == TreeView.ROOT || tree.isDetached(at)) {
                return found.done();
            }
            at = inode.parent();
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

    private void remember(long directory, Holders holders) {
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
    private static List<Table> tables(Inode inode) {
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

    // ---- freeing ----

    /**
     * Frees about {@code rowsMax} rows that only deleted snapshots needed; older snapshots get theirs. Returns how much of
     * {@code rowsMax} is left.
     */
    int reclaim(int rowsMax) {
        int left = rowsMax;
        byte[] deleted = Snapshots.firstDeleted(rows);
        while (left > 0 && deleted != null) {
            long snapshot = ByteWriter.int64At(deleted, NUMBER_BYTES);
            Iterator<Row> directories = rows.scan(Table.PAST_DIRECTORY, ByteWriter.key(snapshot));
            Row first = directories.hasNext() ? directories.next() : null;
            if (first != null && ByteWriter.int64At(first.key(), 0) == snapshot) {
                left -= free(first, snapshot, left);
            } else {
                rows.remove(Table.SNAPSHOT, deleted);
                left--;
            }
            deleted = Snapshots.firstDeleted(rows);
        }
        return Math.max(0, left);
    }

    /** Frees rows of one directory, or hands them on. Returns how many were looked at. */
    private int free(Row row, long snapshot, int rowsMax) {
        long directory = ByteWriter.int64At(row.key(), NUMBER_BYTES);
        KeptDirectory kept = KeptDirectory.decode(row.value());
        Holders heirs = kept.holders().map(this::floor);
        int visited = 0;
        byte[] last = kept.freed();
        if (last.length == 0) {
            last = start(Table.DENTRY, ByteWriter.key(directory));
            visited++;
            free(key(Table.INODE, ByteWriter.key(directory), snapshot), directory, heirs);
        }
        Iterator<Row> entries = rows.scan(Table.PAST, Arrays.copyOf(last, last.length + 1));
        while (visited < rowsMax && entries.hasNext()) {
            byte[] key = entries.next().key();
            if (!isOf(Table.DENTRY, key) || ByteWriter.int64At(key, 1) != directory) {
                break;
            }
            visited++;
            last = key;
            if (snapshotOf(key) == snapshot) {
                free(key, directory, heirs);
            }
        }
        if (visited < rowsMax) {
            rows.remove(Table.PAST_DIRECTORY, row.key());
        } else {
            byte[] progress = new KeptDirectory(kept.holders(), last).encode(rows.revision());
            rows.put(Table.PAST_DIRECTORY, row.key(), progress);
        }
        return visited;
    }

    /** Frees a kept row with what belongs to it, or hands it on to the next older snapshot, if that shows it too. */
    private void free(byte[] place, long directory, Holders heirs) {
        byte[] value = rows.get(Table.PAST, place);
        if (value == null) {
            return;
        }
        long snapshot = snapshotOf(place);
        byte[] next = inherited(rows, place, value, heirs);
        boolean stays = next != null;
        Inode inode = inode(rows, place, value);
        if (inode != null) {
            byte[] number = ByteWriter.key(inode.number());
            for (Table of : tables(inode)) {
                move(key(of, number, snapshot), stays ? key(of, number, heirs.newest()) : null);
            }
            PastSum.add(rows, snapshot, inode, -1);
            if (stays) {
                PastSum.add(rows, heirs.newest(), inode, 1);
            } else if (inode.isChunked()) {
                extents.doom(inode.contentNumber());
            }
        }
        move(place, next);
        if (stays) {
            remember(directory, heirs);
        }
    }

    /** Where a kept row goes when its snapshot is deleted; null if no other one needs it. */
    static byte @Nullable [] inherited(View view, byte[] place, byte[] value, Holders heirs) {
        byte[] next = key(isOf(Table.DENTRY, place) ? Table.DENTRY : Table.INODE, keyOf(place), heirs.newest());
        boolean shown = !heirs.isEmpty() && RowFormat.revision(value) <= heirs.newest();
        return shown && view.get(Table.PAST, next) == null ? next : null;
    }

    /** The inode whose rows were kept with a row; null for the name of a directory. */
    static @Nullable Inode inode(View view, byte[] place, byte[] value) {
        if (isOf(Table.INODE, place)) {
            return Inode.decode(ByteWriter.int64At(place, 1), value);
        }
        Dentry dentry = Dentry.decode(value);
        if (dentry.isDirectory() || dentry.embedded() != null) {
            return dentry.embedded();
        }
        byte[] row = view.get(Table.PAST, key(Table.INODE, ByteWriter.key(dentry.inode()), snapshotOf(place)));
        return Inode.decode(dentry.inode(), Objects.requireNonNull(row));
    }

    private void move(byte[] from, byte @Nullable [] to) {
        byte[] value = Objects.requireNonNull(rows.get(Table.PAST, from));
        rows.remove(Table.PAST, from);
        if (to != null) {
            rows.put(Table.PAST, to, value);
        }
    }
}
