package io.metroon.namespace.tree;

import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import java.util.Iterator;

/**
 * The paths that commands have used below a {@link PendingRestore}. These were written ahead and may have changed since, so their own
 * rows count instead of the snapshot. {@link Table#RESTORE_MARK} has four kinds of rows:
 *
 * <ul>
 *   <li>directory (8), name → nothing: a marked name, which need not exist;
 *   <li>directory (8) → its inode in the snapshot: it is <em>open</em>, so its attributes are written and it may have marked names;
 *   <li>minus that inode (8) → the open directory;
 *   <li>0 (8) → nothing: all entries are written, and the marks are being removed.
 * </ul>
 */
record RestoreMarks(View view) {
    private static final byte[] OBSOLETE = ByteWriter.key(0);

    boolean has(long directory, byte[] name) {
        return view.get(Table.RESTORE_MARK, Dentry.key(directory, name)) != null;
    }

    /** The inode that an open directory has in the snapshot; 0 if it isn't open. */
    long sourceOf(long directory) {
        return number(directory);
    }

    /** The open directory for one of the snapshot; 0 if there is none. */
    long openedFrom(long source) {
        return number(-source);
    }

    private long number(long key) {
        byte[] value = view.get(Table.RESTORE_MARK, ByteWriter.key(key));
        return value == null ? 0 : RowFormat.payload(value).int64();
    }

    boolean areObsolete() {
        return view.get(Table.RESTORE_MARK, OBSOLETE) != null;
    }

    static void mark(Rows rows, long directory, byte[] name) {
        rows.put(Table.RESTORE_MARK, Dentry.key(directory, name), RowFormat.empty(rows.revision()));
    }

    static void open(Rows rows, long directory, long source) {
        rows.put(Table.RESTORE_MARK, ByteWriter.key(directory), RowFormat.of(rows.revision(), ByteWriter.key(source)));
        rows.put(Table.RESTORE_MARK, ByteWriter.key(-source), RowFormat.of(rows.revision(), ByteWriter.key(directory)));
    }

    /** Removes some marks, once all entries are written. Returns whether none is left. */
    static boolean remove(Rows rows, long marksMax) {
        Iterator<Row> marks = rows.scan(Table.RESTORE_MARK, ByteWriter.key(TreeView.ROOT));
        for (long left = marksMax; left > 0 && marks.hasNext(); left--) {
            rows.remove(Table.RESTORE_MARK, marks.next().key());
        }
        if (marks.hasNext()) {
            rows.put(Table.RESTORE_MARK, OBSOLETE, RowFormat.empty(rows.revision()));
            return false;
        }
        rows.remove(Table.RESTORE_MARK, OBSOLETE);
        return true;
    }
}
