package io.metroon.namespace.tree;

import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Frees what {@link Past} has kept for snapshots that are deleted. Apply thread only. */
final class PastReclaimer {
    private final Rows rows;
    private final Past past;
    private final Extents extents;

    PastReclaimer(Rows rows, Past past, Extents extents) {
        this.rows = rows;
        this.past = past;
        this.extents = extents;
    }

    /**
     * Frees about {@code rowsMax} rows that only deleted snapshots needed; older snapshots get theirs. Returns how much of
     * {@code rowsMax} is left.
     */
    int reclaim(int rowsMax) {
        int left = rowsMax;
        byte[] deleted = Snapshots.firstDeleted(rows);
        while (left > 0 && deleted != null && !rows.isSpent()) {
            long snapshot = ByteWriter.int64At(deleted, Long.BYTES);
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
        long directory = ByteWriter.int64At(row.key(), Long.BYTES);
        Past.KeptDirectory kept = Past.KeptDirectory.decode(row.value());
        Holders heirs = kept.holders().map(past::floor);
        int visited = 0;
        byte[] last = kept.freed();
        if (last.length == 0) {
            last = Past.start(Table.DENTRY, ByteWriter.key(directory));
            visited++;
            free(Past.key(Table.INODE, ByteWriter.key(directory), snapshot), directory, heirs);
        }
        Iterator<Row> entries = rows.scan(Table.PAST, Arrays.copyOf(last, last.length + 1), 1 + Long.BYTES);
        while (visited < rowsMax && !rows.isSpent() && entries.hasNext()) {
            byte[] key = entries.next().key();
            visited++;
            last = key;
            if (Past.snapshotOf(key) == snapshot) {
                free(key, directory, heirs);
            }
        }
        if (visited < rowsMax && !rows.isSpent()) {
            rows.remove(Table.PAST_DIRECTORY, row.key());
        } else {
            byte[] progress = new Past.KeptDirectory(kept.holders(), last).encode(rows.revision());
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
        long snapshot = Past.snapshotOf(place);
        byte[] next = inherited(rows, place, value, heirs);
        boolean stays = next != null;
        Inode inode = inode(rows, place, value);
        if (inode != null) {
            byte[] number = ByteWriter.key(inode.number());
            for (Table of : Past.tables(inode)) {
                move(Past.key(of, number, snapshot), stays ? Past.key(of, number, heirs.newest()) : null);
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
            past.remember(directory, heirs);
        }
    }

    /** Where a kept row goes when its snapshot is deleted; null if no other one needs it. */
    static byte @Nullable [] inherited(View view, byte[] place, byte[] value, Holders heirs) {
        byte[] next = Past.key(
                Past.isOf(Table.DENTRY, place) ? Table.DENTRY : Table.INODE, Past.keyOf(place), heirs.newest());
        boolean shown = !heirs.isEmpty() && RowFormat.revision(value) <= heirs.newest();
        return shown && view.get(Table.PAST, next) == null ? next : null;
    }

    /** The inode whose rows were kept with a row; null for the name of a directory. */
    static @Nullable Inode inode(View view, byte[] place, byte[] value) {
        if (Past.isOf(Table.INODE, place)) {
            return Inode.decode(ByteWriter.int64At(place, 1), value);
        }
        Dentry dentry = Dentry.decode(value);
        if (dentry.isDirectory() || dentry.embedded() != null) {
            return dentry.embedded();
        }
        byte[] row =
                view.get(Table.PAST, Past.key(Table.INODE, ByteWriter.key(dentry.inode()), Past.snapshotOf(place)));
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
