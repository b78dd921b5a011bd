package io.metroon.namespace.snapshot;

import io.metroon.namespace.Feature;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.extent.Extents;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.snapshot.SnapshotKey.Preimage;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.Holders;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.TreeKey;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Frees the preimages of deleted snapshots, or hands them to older snapshots that show them too. Apply thread only. */
public record PreimageReclaimer(Rows rows, CopyOnWrite snapshots, Extents extents) {
    /** Without an index, passing so many preimages of other snapshots counts as freeing one. */
    private static final int PASSED_PER_FREED = 32;

    /** Looks at about {@code rowsMax} rows. Returns how much of {@code rowsMax} is left. */
    public int reclaim(int rowsMax) {
        int left = rowsMax;
        OptionalLong deleted = Snapshots.firstDeleted(rows);
        while (left > 0 && deleted.isPresent() && !rows.isSpent()) {
            long snapshot = deleted.getAsLong();
            Row first = rows.scan(new SnapshotKey.Directory(snapshot, 0), Long.BYTES)
                    .peek();
            if (first != null) {
                left -= free(first, snapshot, left);
            } else {
                rows.remove(new SnapshotKey.Deleted(snapshot));
                left--;
            }
            deleted = Snapshots.firstDeleted(rows);
        }
        return Math.max(0, left);
    }

    /** Frees the preimages of one directory. Returns how many were looked at. */
    private int free(Row row, long snapshot, int rowsMax) {
        long directory = row.lastKeyNumber();
        PreimageDirectory stored = PreimageDirectory.decode(row.value());
        Holders heirs = stored.holders().map(snapshots::floor);
        if (stored.isIndexed()) {
            return freeIndexed(directory, snapshot, heirs, rowsMax);
        }
        int visited = 0;
        int passed = 0;
        byte[] last = stored.freed();
        if (last.length == 0) {
            last = Preimage.from(Table.DENTRY, ByteWriter.key(directory)).bytes();
            visited++;
            free(new Preimage(new TreeKey.Attributes(directory), snapshot), directory, heirs);
        }
        Iterator<Row> entries = rows.scan(Table.PREIMAGE, Arrays.copyOf(last, last.length + 1), 1 + Long.BYTES);
        while (visited < rowsMax && !rows.isSpent() && entries.hasNext()) {
            Row entry = entries.next();
            last = entry.key();
            if (entry.lastKeyNumber() == snapshot) {
                visited++;
                free(Preimage.of(entry), directory, heirs);
            } else if (!rows.has(Feature.PREIMAGE_INDEX) || ++passed % PASSED_PER_FREED == 0) {
                visited++;
            }
        }
        RowKey key = new SnapshotKey.Directory(snapshot, directory);
        if (visited < rowsMax && !rows.isSpent()) {
            rows.remove(key);
        } else {
            rows.put(key, new PreimageDirectory(stored.holders(), last).encode(rows.revision()));
        }
        return visited;
    }

    private int freeIndexed(long directory, long snapshot, Holders heirs, int rowsMax) {
        Iterator<Preimage> names = Snapshots.indexedPreimages(rows, directory, snapshot);
        int freed = 0;
        while (names.hasNext()) {
            Preimage name = names.next();
            free(name, directory, heirs);
            rows.remove(new SnapshotKey.Indexed(snapshot, name.key()));
            if (++freed == rowsMax || rows.isSpent()) {
                return freed;
            }
        }
        free(new Preimage(new TreeKey.Attributes(directory), snapshot), directory, heirs);
        rows.remove(new SnapshotKey.Directory(snapshot, directory));
        return freed + 1;
    }

    /** Frees a preimage with those of its inode, or hands them on. */
    private void free(Preimage key, long directory, Holders heirs) {
        byte[] value = rows.get(key);
        if (value == null) {
            return;
        }
        long heir = isInherited(rows, key, value, heirs) ? heirs.newest() : 0;
        Inode inode = inode(rows, key, value);
        if (inode != null) {
            if (!hasVersion(inode, key.snapshot())) {
                boolean last = !inode.isLinked() || moveName(inode.number(), key.snapshot(), heir);
                CopyOnWrite.rowsOf(inode).forEach(row -> move(new Preimage(row, key.snapshot()), heir, last));
            } else if (heir == 0) {
                new LinkedPreimages(rows).remove(inode, value);
            }
            PreimageSum.add(rows, key.snapshot(), inode, -1);
            if (heir != 0) {
                PreimageSum.add(rows, heir, inode, 1);
            } else if (inode.isChunked()) {
                extents.release(inode.contentNumber());
            }
        }
        move(key, heir, true);
        if (heir != 0) {
            snapshots.remember(key.in(heir), directory, heirs);
        }
    }

    /** Whether the other rows of a preserved inode are in {@link LinkedPreimages}, and not under its snapshot. */
    private boolean hasVersion(Inode inode, long snapshot) {
        return inode.isLinked()
                && rows.has(Feature.BOUNDED_LINKS)
                && !rows.contains(new SnapshotKey.Names(inode.number(), snapshot));
    }

    /** Whether the newest of the heirs needs a preimage once its snapshot is deleted. */
    static boolean isInherited(View view, Preimage key, byte[] value, Holders heirs) {
        return !heirs.isEmpty()
                && RowFormat.revision(value) <= heirs.newest()
                && !view.contains(key.in(heirs.newest()));
    }

    /** The inode whose rows were preserved with a preimage; null for the name of a directory. */
    static @Nullable Inode inode(View view, Preimage key, byte[] value) {
        if (key.table() == Table.INODE) {
            return Inode.decode(ByteWriter.int64At(key.key(), 0), value);
        }
        Dentry dentry = Dentry.decode(value);
        if (dentry.isDirectory() || dentry.embedded() != null) {
            return dentry.embedded();
        }
        byte[] row = view.get(new Preimage(new TreeKey.Attributes(dentry.inode()), key.snapshot()));
        return Inode.decode(dentry.inode(), Objects.requireNonNull(row));
    }

    /** Counts a name of a file under the heir instead. Returns whether it was the last one that needs the file's rows here. */
    private boolean moveName(long inode, long snapshot, long heir) {
        rows.add(new SnapshotKey.Names(inode, snapshot), -1);
        if (heir != 0) {
            rows.add(new SnapshotKey.Names(inode, heir), 1);
        }
        return !rows.contains(new SnapshotKey.Names(inode, snapshot));
    }

    private void move(Preimage key, long heir, boolean remove) {
        byte[] value = Objects.requireNonNull(remove ? rows.remove(key) : rows.get(key));
        if (heir != 0) {
            rows.put(key.in(heir), value);
        }
    }
}
