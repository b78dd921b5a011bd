package io.metroon.namespace.tree;

import io.metroon.namespace.EntryType;
import io.metroon.namespace.store.Lookahead;
import io.metroon.namespace.store.Row;
import io.metroon.namespace.store.RowFormat;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The directory {@code .snapshot} of a directory, which has its snapshots by name. It isn't stored, and no listing shows it. As
 * thread-safe as the current tree.
 */
final class SnapshotDirectory extends TreeView {
    /** Its name. */
    static final byte[] NAME = ".snapshot".getBytes(StandardCharsets.US_ASCII);

    private static final int WRITE_BITS = 0222;

    private final TreeView today;
    private final long top;
    private final Snapshots snapshots;

    private SnapshotDirectory(TreeView today, long top) {
        super(today.view(), today.entries());
        this.today = today;
        this.top = top;
        snapshots = new Snapshots(today.view());
        serve(today.admission());
    }

    /** That of a directory; null if it has no snapshots, or is in a snapshot itself. */
    static @Nullable SnapshotDirectory of(TreeView tree, long directory) {
        boolean exists = tree == tree.today() && new Snapshots(tree.view()).changed(directory) != null;
        return exists ? new SnapshotDirectory(tree, directory) : null;
    }

    /** The tree that a snapshot shows. */
    SnapshotTree open(byte[] name) {
        return new SnapshotTree(
                today, top, Objects.requireNonNull(snapshots.get(top, name)).revision());
    }

    @Override
    @Nullable Dentry lookup(long directory, byte[] name) {
        return snapshots.get(top, name) == null ? null : new Dentry(top, EntryType.DIRECTORY);
    }

    /** Its own attributes: those of the directory that it is in, without the right to write. */
    @Override
    Inode directory(long number) {
        Row changed = Objects.requireNonNull(snapshots.changed(top));
        long nanos = RowFormat.payload(changed.value()).int64();
        Inode.Draft draft = today.directory(top).change(RowFormat.revision(changed.value()), nanos);
        draft.mode &= ~WRITE_BITS;
        draft.bytesChanged();
        return draft.done();
    }

    @Override
    Lookahead<Row> children(long directory, byte[] from) {
        Iterator<Row> rows = snapshots.rows(top, from);
        return new Lookahead<>() {
            @Override
            protected @Nullable Row advance() {
                return rows.hasNext()
                        ? new Row(rows.next().key(), new Dentry(top, EntryType.DIRECTORY).encode(0))
                        : null;
            }
        };
    }

    /** Its extended attributes are those of another revision, and left out. */
    @Override
    Inode child(byte[] name, Dentry dentry) {
        return open(name).directory(top).withoutXattrs();
    }

    @Override
    TreeView today() {
        return today;
    }

    @Override
    long parent(long directory) {
        return top;
    }

    @Override
    TreeView above(long directory) {
        return today;
    }

    @Override
    boolean isWithin(long directory, long other) {
        return today.isWithin(top, other);
    }
}
