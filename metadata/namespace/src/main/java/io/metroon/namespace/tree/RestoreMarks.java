package io.metroon.namespace.tree;

import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.Lookahead;
import io.metroon.namespace.store.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import java.util.Iterator;

/**
 * The paths that commands have used below a {@link PendingRestore}. These were written ahead and may have changed since, so their own
 * rows count instead of the snapshot. {@link Table#RESTORE_MARK} has four kinds of rows, with the slot in the first byte of each number:
 *
 * <ul>
 *   <li>directory (8), name → nothing: a marked name, which need not exist;
 *   <li>directory (8) → its inode in the snapshot: it is <em>open</em>, so its attributes are written and it may have marked names;
 *   <li>minus an inode of the snapshot (8) → the entry that was written from it;
 *   <li>0 (8) → nothing: all entries are written, and the marks are being removed.
 * </ul>
 *
 * @param view the current rows, also for readers of a snapshot: writing an entry ahead changes nothing that they see
 */
record RestoreMarks(View view, PendingRestore restore) {
    boolean has(long directory, byte[] name) {
        return view.get(Table.RESTORE_MARK, Dentry.key(restore.key(directory), name)) != null;
    }

    /** The marked names of a directory from one on, as rows whose keys end with them. */
    Lookahead<Row> names(long directory, byte[] from) {
        // Without a name, the directory's own row is passed.
        byte[] start = Dentry.key(restore.key(directory), from.length == 0 ? new byte[1] : from);
        return view.scan(Table.RESTORE_MARK, start, Long.BYTES);
    }

    /** The inode that the target or an open directory has in the snapshot; 0 for any other. */
    long sourceOf(long directory) {
        return directory == restore.target() ? restore.source() : number(restore.key(directory));
    }

    /** The entry that was written ahead from an inode of the snapshot; 0 if there is none. */
    long writtenFrom(long source) {
        return source == restore.source() ? restore.target() : number(-restore.key(source));
    }

    private long number(long key) {
        byte[] value = view.get(Table.RESTORE_MARK, ByteWriter.key(key));
        return value == null ? 0 : RowFormat.payload(value).int64();
    }

    boolean areObsolete() {
        return view.get(Table.RESTORE_MARK, obsolete()) != null;
    }

    private byte[] obsolete() {
        return ByteWriter.key(restore.key(0));
    }

    void mark(Rows rows, long directory, byte[] name) {
        rows.put(Table.RESTORE_MARK, Dentry.key(restore.key(directory), name), RowFormat.empty(rows.revision()));
    }

    /** Notes that an entry was written ahead, and opens it if it is a directory. */
    void written(Rows rows, Dentry entry, long source) {
        if (entry.isDirectory()) {
            put(rows, restore.key(entry.inode()), source);
        }
        if (entry.isDirectory() || !restore.isExclusive()) {
            put(rows, -restore.key(source), entry.inode());
        }
    }

    private static void put(Rows rows, long key, long number) {
        rows.put(Table.RESTORE_MARK, ByteWriter.key(key), RowFormat.of(rows.revision(), ByteWriter.key(number)));
    }

    /** Removes some marks, once all entries are written. Returns whether none is left. */
    boolean remove(Rows rows, long marksMax) {
        long left = marksMax;
        for (byte[] start : new byte[][] {ByteWriter.key(restore.key(TreeView.ROOT)), {(byte) ~restore.slot()}}) {
            for (Iterator<Row> marks = rows.scan(Table.RESTORE_MARK, start, 1); marks.hasNext(); left--) {
                if (left == 0) {
                    rows.put(Table.RESTORE_MARK, obsolete(), RowFormat.empty(rows.revision()));
                    return false;
                }
                rows.remove(Table.RESTORE_MARK, marks.next().key());
            }
        }
        rows.remove(Table.RESTORE_MARK, obsolete());
        return true;
    }
}
