package io.metroon.node.archive;

import io.metroon.namespace.machine.Namespace;
import io.metroon.node.namespace.ReplicatedNamespace;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;

/**
 * The newest entries that this node applied. Followers keep them too, so that a new leader can continue where the old one ended.
 * When it is full the oldest are dropped: the cluster never waits for the archive. Thread-safe.
 */
final class Tail {
    private final Deque<ArchivedEntry> entries = new ArrayDeque<>();
    private final long bytesMax;
    private long bytes;
    /** The revision and the digest of the newest state before the entries that is known. */
    private long knownRevision;

    private long knownDigest;

    Tail(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Adds the entries that are applied to a namespace. */
    synchronized ReplicatedNamespace.Listener noting(Namespace namespace) {
        know(namespace);
        return new ReplicatedNamespace.Listener() {
            @Override
            public void applied(long stampMillis, byte[] command, boolean executed) {
                add(new ArchivedEntry(
                        namespace.revision(), stampMillis, ArchivedEntry.digestOf(namespace), executed, command));
            }

            @Override
            public void retracted(long fromRevision) {
                retract(fromRevision, namespace);
            }
        };
    }

    private void know(Namespace namespace) {
        knownRevision = namespace.revision();
        knownDigest = ArchivedEntry.digestOf(namespace);
    }

    private synchronized void retract(long fromRevision, Namespace replaced) {
        dropFrom(fromRevision);
        if (knownRevision >= fromRevision) {
            know(replaced);
        }
    }

    private void dropFrom(long revision) {
        while (!entries.isEmpty() && entries.getLast().revision() >= revision) {
            bytes -= entries.removeLast().bytes();
        }
    }

    private synchronized void add(ArchivedEntry entry) {
        // A node that rebuilds a wrong state applies entries again.
        dropFrom(entry.revision());
        entries.add(entry);
        bytes += entry.bytes();
        while (bytes > bytesMax && entries.size() > 1) {
            dropOldest();
        }
    }

    private void dropOldest() {
        ArchivedEntry oldest = entries.removeFirst();
        bytes -= oldest.bytes();
        knownRevision = oldest.revision();
        knownDigest = oldest.digest();
    }

    /** The digest that this node had at a revision, if it still knows it. */
    synchronized OptionalLong digestAt(long revision) {
        for (ArchivedEntry entry : entries) {
            if (entry.revision() == revision) {
                return OptionalLong.of(entry.digest());
            }
        }
        return revision == knownRevision ? OptionalLong.of(knownDigest) : OptionalLong.empty();
    }

    /** Whether entries should be written before their time, so that none has to be dropped. */
    synchronized boolean isFilling() {
        return bytes > bytesMax / 8;
    }

    /** Forgets the entries up to a revision, and returns the oldest consecutive ones that are left, up to about a size. */
    synchronized List<ArchivedEntry> after(long revision, long batchBytes) {
        while (!entries.isEmpty() && entries.getFirst().revision() <= revision) {
            dropOldest();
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
