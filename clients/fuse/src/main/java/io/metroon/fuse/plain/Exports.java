package io.metroon.fuse.plain;

import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Search;
import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.cache.Node.Link;
import io.metroon.fuse.cache.NodeTable;
import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.Forwarding;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.Operations.Entry;
import io.metroon.fuse.kernel.Operations.Status;
import io.metroon.fuse.plain.ClusterFeatures.Feature;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Finds the entry of a file handle, for open_by_handle_at(2) and so for NFS servers. The kernel asks only for one that it has forgotten.
 *
 * <p>The cache keeps a node after the kernel has forgotten it, and knows its path. The cluster has no index by inode number, so for any other
 * node it searches the mounted directory. That is slow in a large tree, but can't reach what the mount or its token may not.
 *
 * <p>The same search finds a working or open directory that has moved without an event. Any other directory is looked up before it is used.
 */
public final class Exports extends Forwarding<Caller> {
    private static final byte[] ITSELF = {'.'};
    private static final byte[] PARENT = {'.', '.'};
    /** An entry can move between the search and the walk to it. */
    private static final int SEARCHES_MAX = 4;

    private final Inodes inodes;
    private final Cache cache;
    private final Remote remote;
    private final OpenDirectories openDirectories;

    public Exports(Operations<Caller> next, Inodes inodes, OpenDirectories openDirectories) {
        super(next);
        this.openDirectories = openDirectories;
        this.inodes = inodes;
        cache = inodes.cache();
        remote = inodes.remote();
    }

    @Override
    public Entry lookup(Caller caller, long directory, byte[] name) {
        if (Arrays.equals(name, ITSELF)) {
            return entry(directory);
        }
        if (Arrays.equals(name, PARENT)) {
            return entry(parentOf(directory));
        }
        return super.lookup(caller, placed(directory), name);
    }

    @Override
    public Status status(Caller caller, long id) {
        return super.status(caller, placed(id));
    }

    @Override
    public Directories<Caller> directories() {
        return new OfDirectories<>(super.directories()) {
            @Override
            public long open(Caller caller, long id, int flags) {
                return super.open(caller, placed(id), flags);
            }

            @Override
            public void read(long handle, long offset, Listing into) {
                long id = placed(openDirectories.node(handle).id);
                try {
                    super.read(handle, offset, into);
                } catch (ErrnoException failed) {
                    // The gap may have come during the read, which the kernel won't repeat.
                    // A seek to a lost position just fails again.
                    if (failed.errno() != Errno.ESTALE) {
                        throw failed;
                    }
                    placed(id);
                    super.read(handle, offset, into);
                }
            }
        };
    }

    private long placed(long id) {
        Node node = cache.node(id);
        if (node.maybeMisplaced && !cache.isGone(node)) {
            try {
                cache.unpin(find(id));
            } catch (ErrnoException failed) {
                // A refusal is left to the request.
                if (failed.errno() == Errno.EIO || failed.errno() == Errno.EINTR) {
                    throw failed;
                }
            }
            node.maybeMisplaced = false;
        }
        return id;
    }

    private Entry entry(long id) {
        Node node = find(id);
        try {
            return inodes.entry(cache.handOut(node));
        } finally {
            cache.unpin(node);
        }
    }

    private long parentOf(long id) {
        Node directory = find(id);
        try {
            if (id != ROOT && cache.above(directory).isEmpty()) {
                // It has moved into a directory that the cache doesn't know.
                cache.unpin(search(id));
            }
            List<Link> above = cache.above(directory);
            return above.isEmpty() ? ROOT : above.get(0).directory.id;
        } finally {
            cache.unpin(directory);
        }
    }

    /** Pins a node whose place the cluster has confirmed: ESTALE if it has none. */
    private Node find(long id) {
        Node known = cache.pin(id);
        if (known == null) {
            return search(id);
        }
        try {
            remote.refresh(Guard.NONE, known);
            return known;
        } catch (ErrnoException failed) {
            cache.unpin(known);
            if (failed.errno() != Errno.ESTALE) {
                throw failed;
            }
            // It may have another name, or have come back into the mounted directory.
            return search(id);
        }
    }

    /** Pins a live node after a search of the mounted directory: ESTALE if it is not there. */
    public Node search(long id) {
        long inode = NodeTable.inodeOf(id).orElseThrow(Errno.ESTALE::exception);
        MetroonPath top = cache.path(cache.node(ROOT)).anchored(null);
        for (int searches = 0; searches < SEARCHES_MAX && remote.features.has(Feature.FIND_INODE); searches++) {
            List<Octets> path = remote.call(() -> remote.client
                            .find(top, Search.ALL.inode(inode), closed -> {})
                            .findFirst())
                    .orElseThrow(Errno.ESTALE::exception)
                    .path()
                    .names();
            Optional<Node> found = walk(path.subList(top.names().size(), path.size()), id);
            if (found.isPresent()) {
                return found.get();
            }
        }
        throw Errno.ESTALE.exception();
    }

    /** Lets the cache learn a path. Each node stays pinned until the next one holds it there. Empty if it doesn't end at the id. */
    private Optional<Node> walk(List<Octets> path, long id) {
        Node at = Objects.requireNonNull(cache.pin(ROOT));
        for (Octets name : path) {
            Node directory = at;
            try {
                at = remote.pin(directory, name);
            } catch (ErrnoException failed) {
                if (List.of(Errno.ENOENT, Errno.ENOTDIR, Errno.ESTALE).contains(failed.errno())) {
                    return Optional.empty();
                }
                throw failed;
            } finally {
                cache.unpin(directory);
            }
        }
        if (at.id != id) {
            cache.unpin(at);
            return Optional.empty();
        }
        return Optional.of(at);
    }
}
