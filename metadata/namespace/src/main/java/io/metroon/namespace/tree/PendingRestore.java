package io.metroon.namespace.tree;

import io.metroon.namespace.ErrorCode;
import io.metroon.namespace.FilePath;
import io.metroon.namespace.RefusedException;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A restore that has taken effect, and whose rows are still being written. There is at most one. Readers see its result through
 * {@link RestoredView}, and commands write ahead what they use ({@link RestoreMarks}). {@link Table#RESTORE} has two kinds of rows:
 *
 * <ul>
 *   <li>0 (8) → this record;
 *   <li>directory (8) → the directory of the snapshot whose entries it gets, and the next name.
 * </ul>
 *
 * @param target the directory that is restored
 * @param source its inode in the snapshot; the same for a rollback
 * @param top the directory that has the snapshot
 * @param revision of the snapshot
 * @param entries how many were changed so far
 * @param search the key in {@link Table#PAST_DIRECTORY} at which the search for changed directories goes on; empty once it is over
 */
record PendingRestore(long target, long source, long top, long revision, long entries, byte[] search) {
    static final byte[] KEY = ByteWriter.key(0);

    static @Nullable PendingRestore of(View view) {
        byte[] value = view.get(Table.RESTORE, KEY);
        return value == null ? null : decode(value);
    }

    /** The same, but only while some of its entries have no rows. */
    static @Nullable PendingRestore unwritten(View view) {
        PendingRestore pending = of(view);
        return pending == null || new RestoreMarks(view).areObsolete() ? null : pending;
    }

    static PendingRestore decode(byte[] value) {
        ByteReader in = RowFormat.payload(value);
        return new PendingRestore(in.int64(), in.int64(), in.int64(), in.int64(), in.int64(), in.rest());
    }

    void save(Rows rows) {
        ByteWriter bytes =
                RowFormat.begin(rows.revision(), 56).int64(target).int64(source).int64(top);
        rows.put(
                Table.RESTORE,
                KEY,
                bytes.int64(revision).int64(entries).raw(search).toBytes());
    }

    PendingRestore after(int changes, byte[] nextSearch) {
        return new PendingRestore(target, source, top, revision, entries + changes, nextSearch);
    }

    boolean isSearching() {
        return search.length > 0;
    }

    /** The inode in the snapshot of the target or of an open directory; 0 for any other. */
    long sourceOfOpen(View view, long directory) {
        return directory == target ? source : new RestoreMarks(view).sourceOf(directory);
    }

    SnapshotTree snapshot(TreeView now) {
        return new SnapshotTree(now, top, revision);
    }

    /** Whether a directory is the target, or has the same path below it as in the snapshot. It keeps its inode. */
    boolean keeps(TreeView now, long directory) {
        if (source != target || !now.isAttached(directory, target)) {
            return directory == target;
        }
        SnapshotTree then = snapshot(now);
        for (Inode at = now.directory(directory); at.number() != target; at = now.directory(at.parent())) {
            Dentry before = then.lookup(at.parent(), Objects.requireNonNull(now.nameOf(at)));
            if (before == null || before.inode() != at.number()) {
                return false;
            }
        }
        return true;
    }

    /** Whether a restore is under way at, above or below a directory, so that its rows are not what readers see. */
    static boolean overlaps(TreeView tree, long directory) {
        PendingRestore pending = of(tree.view());
        return pending != null
                && (tree.isWithin(pending.target, directory) || tree.isWithin(directory, pending.target));
    }

    /** Whether a restore is under way at or below a directory. */
    static boolean isWithin(TreeView tree, long directory) {
        PendingRestore pending = of(tree.view());
        return pending != null && tree.isWithin(pending.target, directory);
    }

    /** Whether a restore reads from the snapshot with this revision. */
    static boolean needs(View view, long snapshot) {
        PendingRestore pending = of(view);
        return pending != null && pending.revision == snapshot;
    }

    /** The refusal of what has to wait for the end. */
    static RefusedException busy(FilePath path) {
        return Checks.refused(
                ErrorCode.EBUSY, path, "a large restore is still being written: try again when it is done");
    }
}
