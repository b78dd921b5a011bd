package io.metroon.fuse.restart;

import io.metroon.client.Octets;
import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Invalidator;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.cache.NodeRecords.Inherited;
import io.metroon.fuse.cache.NodeRecords.Name;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.KernelCache;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.plain.Exports;
import io.metroon.fuse.plain.Remote;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** Brings the nodes of earlier processes back into the cache, and makes the kernel drop what it has cached of them. */
public record InheritedNodes(Cache cache, Remote remote, Exports exports, KernelCache kernel, Invalidator invalidator) {
    private static final int PRUNED_AT_ONCE = 1_024;

    /**
     * Looks a node up by its recorded names. If it has moved since, only a directory or an open file is worth a search: for any other, the
     * request gets ESTALE, and the kernel walks the program's path again.
     */
    void find(long id, boolean isOpen) {
        if (cache.inherited(id) != null) {
            find(id, isOpen, new HashSet<>());
        }
    }

    private void find(long id, boolean isOpen, Set<Long> visited) {
        Inherited node = cache.inherited(id);
        if (node == null || !visited.add(id)) {
            return;
        }
        for (Name name : node.names()) {
            find(name.directory(), false, visited);
            if (leadsTo(id, () -> remote.pin(cache.node(name.directory()), name.name()))) {
                return;
            }
        }
        // A rename by this mount may have found it meanwhile.
        if (!node.gone()
                && (isOpen || node.isDirectory())
                && cache.inherited(id) != null
                && !leadsTo(id, () -> exports.search(id))) {
            cache.loseInherited(id);
        }
    }

    private boolean leadsTo(long id, Supplier<Node> pinned) {
        try {
            Node found = pinned.get();
            cache.unpin(found);
            return found.id == id;
        } catch (ErrnoException failed) {
            if (isTransient(failed)) {
                throw failed;
            }
            return false;
        }
    }

    /** After {@link #find}: whether that has failed. */
    boolean isLost(long id) {
        return cache.inherited(id) != null;
    }

    /** By its record, or by the cache if that has found the node. */
    boolean hasName(long id, Node directory, Octets name) {
        Inherited recorded = cache.inherited(id);
        if (recorded != null) {
            return recorded.names().contains(new Name(directory.id, name));
        }
        Node child = cache.child(directory, name);
        return child != null && child.id == id;
    }

    /** Whether the last process knew that a node has no name. */
    boolean isGone(long id) {
        Inherited node = cache.inherited(id);
        return node != null && node.gone();
    }

    /** Whether the cluster has not answered. */
    static boolean isTransient(ErrnoException failure) {
        return failure.errno() == Errno.EIO || failure.errno() == Errno.EINTR;
    }

    /** Follows the drop of the names, when an old kernel has forgotten all directories but those in use. See {@link Invalidator#resumed}. */
    void reattach() {
        for (Inherited node : cache.inherited()) {
            if (node.isDirectory()) {
                find(node.id(), false);
            }
        }
        invalidator.resumed();
    }

    /** Drops the attributes. Returns the task that drops the names, for which requests must be served. */
    Runnable expire() {
        List<Inherited> all = cache.inherited();
        kernel.dropAttributes(Operations.ROOT);
        all.forEach(node -> kernel.dropAttributes(node.id()));
        return () -> {
            all.forEach(node -> node.names()
                    .forEach(name ->
                            kernel.dropName(name.directory(), name.name().toBytes(), false)));
            for (int first = 0; kernel.canPrune() && first < all.size(); first += PRUNED_AT_ONCE) {
                kernel.prune(all.subList(first, Math.min(all.size(), first + PRUNED_AT_ONCE)).stream()
                        .map(Inherited::id)
                        .toList());
            }
        };
    }
}
