package io.metroon.namespace.snapshot;

import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.store.View;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Overlay;
import io.metroon.namespace.tree.PathGuard;
import io.metroon.namespace.tree.PathWalk;
import io.metroon.namespace.tree.Principal;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeView;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The tree as callers read it: with the results of pending restores, and with {@code .snapshot} in directories. For one query. */
public final class VisibleTree extends TreeView {
    private final Overlay overlay;
    private final Limits limits;

    /** {@code entries} are the rows of the view with the overlay over them. */
    public VisibleTree(View view, View entries, Overlay overlay, Limits limits, Principal principal) {
        super(view, entries);
        this.overlay = overlay;
        this.limits = limits;
        serve(principal);
    }

    /** What the caller of the current command would read now. */
    public static VisibleTree of(Tree tree) {
        Overlay overlay = tree.overlay();
        return new VisibleTree(
                tree.view(), overlay.entries(tree.view(), Overlay.NOW), overlay, tree.limits(), tree.principal());
    }

    /** Resolves the source of a copy, which may be in a snapshot. The entries on its way get their final inode numbers. */
    public static PathWalk.Found openSource(Tree tree, FilePath path, boolean follow) {
        return tree.open(of(tree), path, follow, UnaryOperator.identity());
    }

    /** As {@link PathWalk#find}. */
    public PathWalk.Found find(FilePath path, boolean follow) {
        return PathWalk.find(this, path, follow, limits.linksFollowedMax());
    }

    /** The same under a guard. */
    public PathWalk.Found find(FilePath path, boolean follow, PathGuard guard) {
        return PathWalk.find(this, path, follow, limits.linksFollowedMax(), guard);
    }

    /** As {@link PathWalk#findFile}. */
    public PathWalk.Found findFile(FilePath path, boolean follow) {
        return PathWalk.findFile(this, path, follow, limits.linksFollowedMax());
    }

    /** A directory that the caller may list; symlinks are followed. */
    public PathWalk.Found findListable(FilePath path) {
        PathWalk.Found found = find(path, true);
        found.tree().permissions().requireListable(path, found.tree().inode(Checks.requireDirectory(found.place())));
        return found;
    }

    @Override
    public Overlay overlay() {
        return overlay;
    }

    @Override
    public @Nullable TreeView snapshotsOf(long directory) {
        return new Snapshots(view()).existIn(directory) ? new SnapshotDirectory(this, directory) : null;
    }
}
