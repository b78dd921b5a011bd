package io.metroon.fuse.plain;

import io.metroon.client.Interrupts;
import io.metroon.client.OutcomeUnknownException;
import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.kernel.Errno;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The changes of killed programs that the client is still sending. Later changes of the same entries wait for them. Otherwise the truncation by
 * a job that was killed during a failover could empty the file that the next job has written. To stop sending would not do: a node that hangs
 * may still have the request, and only an answered repetition makes that copy harmless.
 *
 * <p>There are few, since a program that is killed while it waits here has sent nothing. Thread-safe.
 */
final class AbandonedChanges {
    private final Cache cache;
    private final Set<Change> running = ConcurrentHashMap.newKeySet();

    private record Change(List<Node> nodes, CompletableFuture<Void> ended) {}

    AbandonedChanges(Cache cache) {
        this.cache = cache;
    }

    /** Notes a change of these nodes, or of names in them. */
    void add(List<Node> nodes, OutcomeUnknownException unknown) {
        Change change = new Change(nodes, unknown.attemptsEnded());
        running.add(change);
        CompletableFuture<Void> unused = change.ended.thenRun(() -> running.remove(change));
    }

    boolean isEmpty() {
        return running.isEmpty();
    }

    /** For a change by a path. A change of a name further up destroys nothing: it moves a directory whole, or removes an empty one. */
    void awaitAtOrBeside(Node node) {
        await(changed -> node.equals(changed) || (!node.stat.isDirectory() && cache.hasNameIn(node, changed)));
    }

    /** For a change through a descriptor, which no change of a name affects. */
    void awaitAt(Node node) {
        await(node::equals);
    }

    void awaitAll() {
        await(changed -> true);
    }

    private void await(Predicate<Node> matters) {
        if (running.isEmpty()) {
            return;
        }
        try {
            for (Change change : List.copyOf(running)) {
                if (change.nodes.stream().anyMatch(matters)) {
                    boolean unused = Interrupts.await(change.ended, Long.MAX_VALUE);
                }
            }
        } catch (InterruptedException killed) {
            throw Errno.EINTR.exception();
        }
    }
}
