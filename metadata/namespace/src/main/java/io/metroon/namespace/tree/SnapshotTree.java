package io.metroon.namespace.tree;

import io.metroon.namespace.store.View;

/**
 * Everything below a directory as one of its snapshots shows it. Nothing else is there: a link that leads out ends in the current tree.
 * For one query or command.
 */
final class SnapshotTree extends TreeView {
    private final TreeView today;
    private final long top;
    private final long revision;

    /**
     * A snapshot.
     *
     * @param top the directory
     */
    SnapshotTree(TreeView today, long top, long revision) {
        this(today, top, revision, Restores.unwritten(today.view()).entries(revision));
    }

    private SnapshotTree(TreeView today, long top, long revision, View entries) {
        super(new PastView(today.view(), revision), entries);
        this.today = today;
        this.top = top;
        this.revision = revision;
        serve(today.admission());
    }

    /** A snapshot without what restores have yet to write. */
    static SnapshotTree asWritten(TreeView today, long top, long revision) {
        return new SnapshotTree(today, top, revision, new PastView(today.view(), revision));
    }

    /** The directory of the snapshot. */
    long top() {
        return top;
    }

    /** The revision that it shows. */
    long revision() {
        return revision;
    }

    @Override
    TreeView today() {
        return today;
    }

    @Override
    long parent(long directory) {
        return above(directory).directory(directory).parent();
    }

    @Override
    TreeView above(long directory) {
        return directory == top ? today : this;
    }

    @Override
    boolean isWithin(long directory, long other) {
        long at = directory;
        while (at != other && at != top) {
            at = directory(at).parent();
        }
        return at == other || today.isWithin(top, other);
    }
}
