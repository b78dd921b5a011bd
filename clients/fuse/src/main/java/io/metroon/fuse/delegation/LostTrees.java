package io.metroon.fuse.delegation;

import io.metroon.client.MetroonPath;
import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.kernel.Errno;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The delegated directories that have lost changes. They are read-only until the mount ends, as a local disk is after a failed journal:
 * a later change could make their incomplete state look finished. Thread-safe.
 */
final class LostTrees {
    /** Beyond so many, the whole mount is read-only. */
    private static final int TREES_MAX = 256;

    private final Cache cache;
    private final List<Tree> trees = new CopyOnWriteArrayList<>();

    /** Programs may come by its path after another client has replaced it, or still be in it after a move. */
    private record Tree(MetroonPath path, long inode) {}

    LostTrees(Cache cache) {
        this.cache = cache;
    }

    void add(Delegation lost) {
        trees.add(new Tree(trees.size() < TREES_MAX ? lost.path : MetroonPath.ROOT, lost.inode));
    }

    boolean isEmpty() {
        return trees.isEmpty();
    }

    boolean contain(Node node) {
        return !trees.isEmpty()
                && trees.stream()
                        .anyMatch(tree -> cache.path(node).startsWith(tree.path)
                                || cache.firstOnWay(node, passed -> passed.inode == tree.inode) != null);
    }

    /** EROFS for a node in one of them. */
    void requireOutside(Node node) {
        if (contain(node)) {
            throw Errno.EROFS.exception();
        }
    }

    /** The same, also for a directory above one. */
    void requireMovable(Node node) {
        requireOutside(node);
        if (trees.stream().anyMatch(tree -> tree.path.startsWith(cache.path(node)))) {
            throw Errno.EROFS.exception();
        }
    }
}
