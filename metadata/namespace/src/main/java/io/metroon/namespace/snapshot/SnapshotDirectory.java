package io.metroon.namespace.snapshot;

import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.run.Lookahead;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.TreeView;
import java.util.Iterator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The directory {@code .snapshot} of a directory, which has its snapshots by name. It isn't stored, and no listing shows it. As
 * thread-safe as the current tree.
 */
final class SnapshotDirectory extends TreeView {

    private static final int WRITE_BITS = 0222;

    private final TreeView today;
    private final long top;
    private final Snapshots snapshots;

    SnapshotDirectory(TreeView today, long top) {
        super(today.view(), today.entries());
        this.today = today;
        this.top = top;
        snapshots = new Snapshots(today.view());
        serve(today.principal());
    }

    /** The tree that a snapshot shows. */
    @Override
    public SnapshotTree below(byte[] name) {
        return new SnapshotTree(
                today, top, Objects.requireNonNull(snapshots.get(top, name)).revision());
    }

    @Override
    public @Nullable Dentry lookup(long directory, byte[] name) {
        return snapshots.get(top, name) == null ? null : new Dentry(top, EntryType.DIRECTORY);
    }

    /** Its own attributes: those of the directory that it is in, without the right to write. */
    @Override
    public Inode directory(long number) {
        byte[] changed = Objects.requireNonNull(view().get(new SnapshotKey.Changed(top)));
        Inode.Draft draft = today.directory(top)
                .change(RowFormat.revision(changed), RowFormat.payload(changed).int64());
        draft.mode &= ~WRITE_BITS;
        draft.bytesChanged();
        return draft.done();
    }

    @Override
    public Lookahead<Row> children(long directory, byte[] from) {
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
    public Inode child(byte[] name, Dentry dentry) {
        Inode.Draft draft = below(name).directory(top).draft();
        draft.hasXattrs = false;
        return draft.done();
    }

    @Override
    public TreeView today() {
        return today;
    }

    @Override
    public long parent(long directory) {
        return top;
    }

    @Override
    public TreeView above(long directory) {
        return today;
    }

    @Override
    public boolean isWithin(long directory, long other) {
        return today.isWithin(top, other);
    }
}
