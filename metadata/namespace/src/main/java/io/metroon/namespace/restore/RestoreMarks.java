package io.metroon.namespace.restore;

import io.metroon.namespace.run.Lookahead;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.TreeView;
import java.util.Iterator;
import java.util.List;

/**
 * The names that commands have used below a {@link PendingRestore}. These were copied up and may have changed since, so their own rows
 * count instead of the snapshot. A directory is <em>open</em> if it is the target or was copied up: only then can it have marked names.
 *
 * @param view the current rows, also for readers of a snapshot: a copy-up changes nothing that they see
 */
record RestoreMarks(View view, PendingRestore restore) {
    boolean has(long directory, byte[] name) {
        return view.contains(new RestoreKey.Mark(restore.slot(), directory, name));
    }

    /** The marked names of a directory from one on, as rows whose keys end with them. */
    Lookahead<Row> names(long directory, byte[] from) {
        // Without a name, the directory's own row is passed.
        return view.scan(
                new RestoreKey.Mark(restore.slot(), directory, from.length == 0 ? new byte[1] : from), Long.BYTES);
    }

    /** The inode that an open directory has in the snapshot; 0 for any other. */
    long sourceOf(long directory) {
        return directory == restore.target()
                ? restore.source()
                : view.number(new RestoreKey.Open(restore.slot(), directory));
    }

    /** The entry that was copied up from an inode of the snapshot; 0 if there is none. */
    long copyOf(long source) {
        return source == restore.source() ? restore.target() : view.number(new RestoreKey.Copy(restore.slot(), source));
    }

    /** Notes that an entry was copied up, and opens it if it is a directory. */
    void copied(Rows rows, Dentry entry, long source) {
        if (entry.isDirectory()) {
            rows.putNumber(new RestoreKey.Open(restore.slot(), entry.inode()), source);
        }
        rows.putNumber(new RestoreKey.Copy(restore.slot(), source), entry.inode());
    }

    /** Removes some marks, once all entries are written. Returns whether none is left. */
    boolean remove(Rows rows, long marksMax) {
        long left = marksMax;
        // The keys of copies are negative, so they begin with the complement of the slot.
        RowKey copies = Table.RESTORE_MARK.tagged((char) ~restore.slot());
        for (RowKey start : List.of(new RestoreKey.Open(restore.slot(), TreeView.ROOT), copies)) {
            for (Iterator<Row> marks = rows.scan(start, 1); marks.hasNext(); left--) {
                if (left == 0) {
                    rows.mark(new RestoreKey.Written(restore.slot()));
                    return false;
                }
                rows.remove(Table.RESTORE_MARK, marks.next().key());
            }
        }
        rows.remove(new RestoreKey.Written(restore.slot()));
        return true;
    }
}
