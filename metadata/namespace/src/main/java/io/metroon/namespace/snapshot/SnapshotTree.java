package io.metroon.namespace.snapshot;

import io.metroon.namespace.store.View;
import io.metroon.namespace.tree.TreeView;

/**
 * Everything below a directory as one of its snapshots shows it. Nothing else is there: a link that leads out ends in the current tree.
 * For one query or command.
 */
public final class SnapshotTree extends TreeView {
    private final TreeView today;
    private final long top;
    private final long revision;

    /** The snapshot of directory {@code top} with this revision. */
    public SnapshotTree(TreeView today, long top, long revision) {
        this(today, top, revision, today.overlay().entries(new SnapshotView(today.view(), revision), revision));
    }

    private SnapshotTree(TreeView today, long top, long revision, View entries) {
        super(new SnapshotView(today.view(), revision), entries);
        this.today = today;
        this.top = top;
        this.revision = revision;
        serve(today.principal());
    }

    /** A snapshot without what restores have yet to write. */
    public static SnapshotTree asWritten(TreeView today, long top, long revision) {
        return new SnapshotTree(today, top, revision, new SnapshotView(today.view(), revision));
    }

    /** The directory of the snapshot. */
    public long top() {
        return top;
    }

    /** The revision that it shows. */
    public long revision() {
        return revision;
    }

    @Override
    public TreeView today() {
        return today;
    }

    @Override
    public long parent(long directory) {
        return above(directory).directory(directory).parent();
    }

    @Override
    public TreeView above(long directory) {
        return directory == top ? today : this;
    }

    @Override
    public boolean isWithin(long directory, long other) {
        long at = directory;
        while (at != other && at != top) {
            at = directory(at).parent();
        }
        return at == other || today.isWithin(top, other);
    }
}
