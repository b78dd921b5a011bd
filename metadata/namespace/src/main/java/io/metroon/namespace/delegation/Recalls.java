package io.metroon.namespace.delegation;

import io.metroon.namespace.Command;
import io.metroon.namespace.IdempotencyKey;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.ServiceException;
import io.metroon.namespace.batch.SplitBatch;
import io.metroon.namespace.store.NamespaceState;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the requests of one node wait for the delegations in their way, and then tries them again. Requests that wait for the same share one
 * recall a second. The gateway bounds how many wait. Thread-safe.
 */
public final class Recalls {
    private static final Duration ROUND = Duration.ofSeconds(1);
    private static final Executor SOON = CompletableFuture.delayedExecutor(5, TimeUnit.MILLISECONDS, Runnable::run);

    private final SplitBatch.Log log;
    private final Supplier<NamespaceState> state;
    private final Executor readers;
    private final Map<LeaseChange.Recall, CompletableFuture<Boolean>> rounds = new ConcurrentHashMap<>();

    /** {@code readers} are the threads that may read the {@code state}. */
    public Recalls(SplitBatch.Log log, Supplier<NamespaceState> state, Executor readers) {
        this.log = log;
        this.state = state;
        this.readers = readers;
    }

    /** As the log, but the reply is never {@link Reply.Delegated}. */
    public CompletionStage<RevisionedReply> append(Command command, @Nullable IdempotencyKey key, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        return log.append(command, key, timeout)
                .thenCompose(answer -> answer.reply() instanceof Reply.Delegated stopped
                        ? await(stopped.recall(), deadline).thenCompose(left -> append(command, key, left))
                        : CompletableFuture.completedFuture(answer));
    }

    /** Repeats a read, with the time that is left, while it fails with a {@link DelegatedException}. */
    public CompletionStage<RevisionedReply> read(
            Function<Duration, CompletionStage<RevisionedReply>> read, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        return read.apply(timeout)
                .exceptionallyCompose(failure -> (failure instanceof CompletionException ? failure.getCause() : failure)
                                instanceof DelegatedException stopped
                        ? await(stopped.recall(), deadline).thenCompose(left -> read(read, left))
                        : CompletableFuture.failedFuture(failure));
    }

    /** Returns the time that is left. A quarter is kept for the request: with none, the outcome of a change would be unknown. */
    private CompletableFuture<Duration> await(LeaseChange.Recall recall, long deadline) {
        return awaitUntil(recall, deadline - (deadline - System.nanoTime()) / 4).thenApply(free -> {
            long left = deadline - System.nanoTime();
            if (!free || left <= 0) {
                throw new ServiceException(
                        ServiceException.Kind.UNAVAILABLE,
                        "a mount has not given back its delegation of a directory yet; requests pass that of a dead mount after 30 s");
            }
            return Duration.ofNanos(left);
        });
    }

    private CompletableFuture<Boolean> awaitUntil(LeaseChange.Recall recall, long end) {
        return round(recall)
                .copy()
                .completeOnTimeout(false, end - System.nanoTime(), TimeUnit.NANOSECONDS)
                .thenCompose(free -> free || System.nanoTime() - end >= 0
                        ? CompletableFuture.completedFuture(free)
                        : awaitUntil(recall, end));
    }

    /** Sends a recall, unless one is under way. Tells whether the delegations have ended within its round. */
    private CompletableFuture<Boolean> round(LeaseChange.Recall recall) {
        CompletableFuture<Boolean> round = new CompletableFuture<>();
        CompletableFuture<Boolean> running = rounds.putIfAbsent(recall, round);
        if (running != null) {
            return running;
        }
        long end = System.nanoTime() + ROUND.toNanos();
        // Whatever fails here, the next round repeats it.
        var unused = CompletableFuture.completedFuture(new Command.Lease(recall))
                .thenCompose(command -> log.append(command, null, ROUND))
                .whenComplete((answer, failure) -> watch(recall, round, end));
        return round;
    }

    private void watch(LeaseChange.Recall recall, CompletableFuture<Boolean> round, long end) {
        var unused = CompletableFuture.supplyAsync(state, SOON)
                .thenApplyAsync(now -> !new Delegations(now.view()).holdUp(recall), readers)
                .exceptionally(overloaded -> false)
                .thenAccept(free -> {
                    if (free || System.nanoTime() - end >= 0) {
                        rounds.remove(recall);
                        round.complete(free);
                    } else {
                        watch(recall, round, end);
                    }
                });
    }
}
