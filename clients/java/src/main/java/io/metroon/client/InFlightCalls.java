package io.metroon.client;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Counts the calls in flight, so that {@link #close} can wait for them. Thread-safe. */
final class InFlightCalls {
    private final AtomicInteger calls = new AtomicInteger();
    private final CountDownLatch drained = new CountDownLatch(1);
    private final Set<EventDelivery> subscriptions = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /** Starts a call, or fails it with {@link UnavailableException} once closed. */
    <T> CompletableFuture<T> track(Supplier<CompletableFuture<T>> start) {
        // Counted first, so that either the call sees the close, or the close sees the call.
        calls.incrementAndGet();
        if (closed) {
            ended();
            return CompletableFuture.failedFuture(new UnavailableException("the client is closed"));
        }
        CompletableFuture<T> call = start.get();
        return call.whenComplete((result, failure) -> ended());
    }

    private void ended() {
        if (calls.decrementAndGet() == 0 && closed) {
            drained.countDown();
        }
    }

    /** Adds a subscription, which ends when the client is closed. */
    void add(EventDelivery subscription) {
        subscriptions.add(subscription);
        if (closed) {
            subscription.end(null);
        }
    }

    /** Forgets a subscription that has ended. */
    void remove(EventDelivery subscription) {
        subscriptions.remove(subscription);
    }

    /** Whether no more calls can start. */
    boolean isClosed() {
        return closed;
    }

    /** Rejects further calls and waits for those in flight, at most for {@code timeout}. Idempotent. */
    void close(Duration timeout) {
        if (closed) {
            return;
        }
        closed = true;
        subscriptions.forEach(subscription -> subscription.end(null));
        try {
            // Closing the transport ends the calls that remain.
            boolean unused = calls.get() == 0 || drained.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }
}
