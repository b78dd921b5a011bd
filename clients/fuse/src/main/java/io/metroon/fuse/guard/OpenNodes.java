package io.metroon.fuse.guard;

import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.cache.Stats;
import io.metroon.fuse.kernel.Operations.Created;
import java.util.HashMap;
import java.util.Map;

/** The nodes of which programs have descriptors, and how much of the heap these count for. Thread-safe. */
final class OpenNodes {
    /** An open file takes 3 KiB with its node, for which the cache drops other names. The rest is for buffers. */
    static final int HEAP_BYTES_AN_OPEN = 4_608;

    /** The part of a path that this includes. */
    private static final int USUAL_PATH_BYTES = 256;

    /** The cache and the open file each have the attributes. Half as much again is for buffers, as above. */
    private static final int HEAP_BYTES_AN_ATTRIBUTE_BYTE = 3;

    /** The open file has its path several times, and percent-encoded. */
    private static final int HEAP_BYTES_A_PATH_BYTE = 8;

    private final Cache cache;
    private final Map<Long, Long> byHandle = new HashMap<>();
    private final Map<Long, Opens> byNode = new HashMap<>();
    private long heapBytes;

    /** {@code extraBytes} are those of the node at its first open, or when this mount last changed its attributes. */
    private record Opens(int count, long extraBytes) {}

    OpenNodes(Cache cache) {
        this.cache = cache;
    }

    void add(long handle, long node) {
        long extraBytes = extraBytes(node);
        synchronized (this) {
            byHandle.put(handle, node);
            Opens before = byNode.get(node);
            byNode.put(
                    node, before == null ? new Opens(1, extraBytes) : new Opens(before.count + 1, before.extraBytes));
            heapBytes += HEAP_BYTES_AN_OPEN + (before == null ? extraBytes : 0);
        }
    }

    Created add(Created file) {
        add(file.opened().handle(), file.entry().node());
        return file;
    }

    /** Counts the attributes of a node again, if it is open. */
    void recount(Node node) {
        if (!contain(node)) {
            return;
        }
        long extraBytes = extraBytes(node.id);
        synchronized (this) {
            Opens before = byNode.get(node.id);
            if (before != null) {
                byNode.put(node.id, new Opens(before.count, extraBytes));
                heapBytes += extraBytes - before.extraBytes;
            }
        }
    }

    private long extraBytes(long id) {
        Node node = cache.nodeIfKnown(id);
        if (node == null) {
            return 0;
        }
        long pathBytes = 0;
        for (Node.Link link : cache.above(node)) {
            pathBytes += 1 + link.name.length();
        }
        return HEAP_BYTES_AN_ATTRIBUTE_BYTE * (long) Stats.extraBytes(node.stat)
                + HEAP_BYTES_A_PATH_BYTE * Math.max(0, pathBytes - USUAL_PATH_BYTES);
    }

    synchronized void remove(long handle) {
        Long node = byHandle.remove(handle);
        Opens before = node == null ? null : byNode.remove(node);
        if (before != null) {
            heapBytes -= HEAP_BYTES_AN_OPEN + (before.count == 1 ? before.extraBytes : 0);
            if (before.count > 1) {
                byNode.put(node, new Opens(before.count - 1, before.extraBytes));
            }
        }
    }

    synchronized boolean contain(Node node) {
        return byNode.containsKey(node.id);
    }

    synchronized long heapBytes() {
        return heapBytes;
    }
}
