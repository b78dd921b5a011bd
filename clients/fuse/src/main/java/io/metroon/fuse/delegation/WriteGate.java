package io.metroon.fuse.delegation;

import io.metroon.client.MetroonException;
import io.metroon.client.RefusedException;
import io.metroon.client.UnavailableException;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.ErrnoException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Holds the buffered writes of ordinary opens back until the {@link Journal} has stored the changes before them. It does so when they are sent,
 * so a program that logs each file which it makes doesn't cut the batches short. Thread-safe.
 *
 * <p>While the cluster has no room for the journal, the writes stay. Those of a file fail only when they have held up a call for the timeout.
 */
final class WriteGate implements Runnable {
    private static final String REASON = "the changes before this write can't be stored";

    /** Between two looks for room. They are counted, so that a pause of this process counts as one. */
    private static final long ROUND_MILLIS = 100;

    private final Journal journal;
    private final LostTrees lostTrees;
    private final long roundsMax;

    /** The write buffers bound it. */
    private final BlockingQueue<Waiter> waiting = new LinkedBlockingQueue<>();

    private record Waiter(Node file, BooleanSupplier holdsUpCalls, CompletableFuture<Node> passed) {}

    WriteGate(Journal journal, LostTrees lostTrees, Duration timeout) {
        this.journal = journal;
        this.lostTrees = lostTrees;
        roundsMax = timeout.toMillis() / ROUND_MILLIS;
    }

    /** Completes when the bytes may be sent. Takes no lock of the mount. */
    CompletableFuture<?> pass(Node file, BooleanSupplier holdsUpCalls) {
        if (journal.isEmpty() && lostTrees.isEmpty()) {
            return CompletableFuture.completedFuture(file);
        }
        Waiter waiter = new Waiter(file, holdsUpCalls, new CompletableFuture<>());
        waiting.add(waiter);
        return waiter.passed;
    }

    /** Runs until the thread is interrupted. */
    @Override
    public void run() {
        List<Waiter> all = new ArrayList<>();
        try {
            while (!Thread.currentThread().isInterrupted()) {
                all.add(waiting.take());
                Map<Node, Long> rounds = new HashMap<>();
                while (!all.isEmpty()) {
                    waiting.drainTo(all);
                    release(all, rounds);
                }
            }
        } catch (InterruptedException stopped) {
            refuse(all, new UnavailableException(REASON));
            Thread.currentThread().interrupt();
        }
    }

    /** Removes the waiters that it has answered. {@code rounds} tells for how many each file has held up calls. */
    private void release(List<Waiter> all, Map<Node, Long> rounds) throws InterruptedException {
        try {
            journal.drain();
            for (Waiter waiter : all) {
                if (!lostTrees.isEmpty()) {
                    waiter.passed.completeExceptionally(
                            new UnavailableException("earlier changes of this mount are lost"));
                } else {
                    waiter.passed.complete(waiter.file);
                }
            }
        } catch (ErrnoException failed) {
            Errno errno = failed.errno();
            if (errno.isLackOfRoom()) {
                refuse(overdue(all, rounds), new RefusedException(errno.name(), 507, null, REASON));
                TimeUnit.MILLISECONDS.sleep(ROUND_MILLIS);
            } else {
                refuse(all, new UnavailableException(REASON));
            }
            if (errno == Errno.EINTR) {
                Thread.currentThread().interrupt();
            }
        }
        all.removeIf(waiter -> waiter.passed.isDone());
    }

    /** Counts a round. The writes of a file fail together, or a later one could land behind a gap. */
    private List<Waiter> overdue(List<Waiter> all, Map<Node, Long> rounds) {
        Set<Node> awaited = all.stream()
                .filter(waiter -> waiter.holdsUpCalls.getAsBoolean())
                .map(Waiter::file)
                .collect(Collectors.toSet());
        rounds.keySet().retainAll(awaited);
        awaited.forEach(file -> rounds.merge(file, 1L, Long::sum));
        return all.stream()
                .filter(waiter -> rounds.getOrDefault(waiter.file, 0L) > roundsMax)
                .toList();
    }

    private static void refuse(List<Waiter> some, MetroonException failure) {
        some.forEach(waiter -> waiter.passed.completeExceptionally(failure));
    }
}
