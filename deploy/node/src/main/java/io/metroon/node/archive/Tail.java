package io.metroon.node.archive;

import io.metroon.namespace.tree.Namespace;
import io.metroon.node.namespace.ReplicatedNamespace;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The newest entries that this node applied. Followers keep them too, so that a new leader can continue where the old one ended.
 * When it is full the oldest are dropped: the cluster never waits for the archive. Thread-safe.
 */
final class Tail {
    private final Deque<ArchivedEntry> entries = new ArrayDeque<>();
    private final long bytesMax;
    private long bytes;

    Tail(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Adds the entries that are applied to a namespace. */
    ReplicatedNamespace.Listener noting(Namespace namespace) {
        return (stampMillis, command, executed) -> add(new ArchivedEntry(
                namespace.revision(), stampMillis, ArchivedEntry.digestOf(namespace), executed, command));
    }

    private synchronized void add(ArchivedEntry entry) {
        // A node that rebuilds a wrong state applies entries again.
        while (!entries.isEmpty() && entries.getLast().revision() >= entry.revision()) {
            bytes -= entries.removeLast().bytes();
        }
        entries.add(entry);
        bytes += entry.bytes();
        while (bytes > bytesMax && entries.size() > 1) {
            bytes -= entries.removeFirst().bytes();
        }
    }

    /** Whether entries should be written before their time, so that none has to be dropped. */
    synchronized boolean isFilling() {
        return bytes > bytesMax / 8;
    }

    /** Forgets the entries up to a revision, and returns the oldest consecutive ones that are left, up to about a size. */
    synchronized List<ArchivedEntry> after(long revision, long batchBytes) {
        while (!entries.isEmpty() && entries.getFirst().revision() <= revision) {
            bytes -= entries.removeFirst().bytes();
        }
        List<ArchivedEntry> batch = new ArrayList<>();
        long taken = 0;
        for (ArchivedEntry entry : entries) {
            if (taken >= batchBytes || entry.revision() != entries.getFirst().revision() + batch.size()) {
                break;
            }
            batch.add(entry);
            taken += entry.bytes();
        }
        return batch;
    }
}
