package io.metroon.node.admin;

import io.metroon.gateway.http.HttpErrors;
import io.metroon.node.status.ClusterView;
import io.metroon.node.status.Copies;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Lets a member leave or stop voting only when others have the content that was acknowledged before the request: see
 * {@link Copies#againstLeaving}. What is acknowledged between this check and the change is on a majority of the voters, so one of its copies
 * stays, and the check of the next change covers it.
 */
record ContentElsewhere(ClusterView cluster, int leaving) implements ClusterAdmin.Check {
    /** Enough to fetch the chunks that a node has just missed. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(5);

    private static final Executor POLL_DELAY = CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS);

    @Override
    public CompletionStage<Void> require(long revision, Duration timeout) {
        return poll(revision, System.nanoTime() + Math.min(WAIT_MAX.toNanos(), timeout.toNanos() / 2));
    }

    private CompletionStage<Void> poll(long revision, long deadlineNanos) {
        return cluster.status().thenCompose(status -> {
            Copies copies = new Copies(status.nodes());
            Optional<String> why = copies.againstLeaving(leaving, revision);
            if (why.isEmpty()) {
                return CompletableFuture.completedFuture(null);
            }
            if (System.nanoTime() - deadlineNanos < 0) {
                return CompletableFuture.runAsync(() -> {}, POLL_DELAY)
                        .thenCompose(later -> poll(revision, deadlineNanos));
            }
            throw copies.isCounting()
                    ? HttpErrors.notReady(why.get())
                    : HttpErrors.busy(
                            why.get() + ". Start the others and wait until they have it, or give up what only node "
                                    + leaving + " may have (--give-up-content, giveUpContent=true)");
        });
    }
}
