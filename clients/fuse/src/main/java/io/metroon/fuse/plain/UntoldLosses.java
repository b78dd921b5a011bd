package io.metroon.fuse.plain;

import io.metroon.client.UnavailableException;
import io.metroon.files.OpenFiles;
import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.cache.NodeTable;
import io.metroon.fuse.kernel.ErrnoException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The files that have lost buffered writes in this process, until a program is told or the file is emptied or removed. Those of a program that was
 * killed in an outage fail when no call is left to report it. Thread-safe.
 */
public final class UntoldLosses {
    private static final int FILES_MAX = 4_096;

    private final Cache cache;
    private final OpenFiles files;
    private final Map<Long, Node> byInode = new ConcurrentHashMap<>();

    UntoldLosses(Cache cache, OpenFiles files) {
        this.cache = cache;
        this.files = files;
    }

    /** Doesn't block. */
    void add(Node node) {
        if (byInode.size() >= FILES_MAX) {
            byInode.keySet().stream().findAny().ifPresent(byInode::remove);
        }
        byInode.put(node.inode, node);
    }

    /** For mapped pages that were refused. An open file records only the loss of what it has buffered. */
    public void addPages(Node node) {
        failNextSync(node.inode);
        add(node);
    }

    /** The part of {@link #addPages} that needs no node. */
    public void failNextSync(long inode) {
        files.noteLoss(inode, new UnavailableException("mapped pages of inode " + inode + " were not stored"));
    }

    void told(Node node) {
        byInode.remove(node.inode);
    }

    /** For an fsync of the mounted directory. Returns whether there was a loss that no writer is left to report. */
    boolean tellAll() {
        List<Node> untold = withoutWriter();
        untold.forEach(this::told);
        return !untold.isEmpty();
    }

    /** The files whose loss no writer is left to report. */
    private List<Node> withoutWriter() {
        return nodes().stream().filter(node -> node.writers == 0).toList();
    }

    /** The files and those of further nodes, for a message. */
    public List<String> describe(List<Long> further) {
        return Stream.concat(nodes().stream().map(node -> node.id), further.stream())
                .distinct()
                .map(this::describe)
                .toList();
    }

    private String describe(long node) {
        try {
            return cache.path(cache.node(node)).encoded();
        } catch (ErrnoException gone) {
            return "inode " + NodeTable.inodeOf(node).orElse(0);
        }
    }

    /** The files with such a loss. The library knows of fsyncs and truncations. */
    public List<Node> nodes() {
        List<Node> all = List.copyOf(byInode.values());
        Set<Long> unreported = all.isEmpty() ? Set.of() : files.unreportedLosses();
        return all.stream()
                .filter(node -> unreported.contains(node.inode) && !cache.isRemoved(node))
                .toList();
    }
}
