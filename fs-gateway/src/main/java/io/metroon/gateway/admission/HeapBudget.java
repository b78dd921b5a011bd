package io.metroon.gateway.admission;

import io.metroon.gateway.http.HttpErrors;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Supplier;

/**
 * Limits the memory for a part of all requests, such as the content in one direction. Requests that find none free wait in order; if too
 * many wait, further ones are refused. A client can have three quarters of the memory and half of the queue,
 * so that its slow transfers don't block others. Thread-safe.
 */
public final class HeapBudget {
    /** No particular client, without a limit of its own. */
    public static final String NO_CLIENT = "";

    private static final int WAITING_MAX = 1_024;

    private record Waiter(String client, long bytes, Context context, Promise<Void> granted) {}

    private final Queue<Waiter> waiters = new ArrayDeque<>();
    private final Map<String, Long> held = new HashMap<>();
    private final long capacity;
    private final long share;
    private final int waitingMax;
    private long left;

    /** A budget in bytes. More than that can never be reserved. */
    public HeapBudget(long bytes) {
        this(bytes, WAITING_MAX);
    }

    HeapBudget(long bytes, int waitingMax) {
        capacity = bytes;
        left = bytes;
        share = bytes / 4 * 3;
        this.waitingMax = waitingMax;
    }

    long capacity() {
        return capacity;
    }

    /**
     * Takes memory for something that exists already, also if others wait.
     *
     * @param overdraft by how much the budget may be exceeded; a client's share by half of that
     */
    synchronized boolean tryTake(long bytes, String client, long overdraft) {
        boolean granted = left + overdraft >= bytes && isWithinShare(client, bytes - overdraft / 2);
        if (granted) {
            take(client, bytes);
        }
        return granted;
    }

    /** Whether more than this part of an overdraft is taken. */
    synchronized boolean isOverdrawn(String client, long overdraft) {
        return left + overdraft < 0 || !isWithinShare(client, -overdraft / 2);
    }

    /** Whether it is little used, so that a request may take more than it needs to be faster. */
    public synchronized boolean isHalfFree() {
        return left >= capacity / 2;
    }

    /** Reserves memory for no particular client, if it is free and nobody waits for it. */
    public boolean tryReserve(long bytes) {
        return tryReserve(bytes, NO_CLIENT);
    }

    /** Reserves memory for a client, if it is free and nobody waits for it. */
    public synchronized boolean tryReserve(long bytes, String client) {
        boolean granted = left >= bytes
                && isWithinShare(client, bytes)
                && waiters.stream().noneMatch(this::isNext);
        if (granted) {
            take(client, bytes);
        }
        return granted;
    }

    /** Reserves memory for no particular client, now or later. */
    public Future<Void> reserve(long bytes, Context context) {
        return reserve(bytes, NO_CLIENT, context);
    }

    /** Reserves memory for a client, now or later. Completes on the given context; fails if too many wait already. */
    public synchronized Future<Void> reserve(long bytes, String client, Context context) {
        if (tryReserve(bytes, client)) {
            return Future.succeededFuture();
        }
        if (waiters.size() >= waitingMax) {
            return Future.failedFuture(
                    HttpErrors.unavailable("too many transfers are waiting: the limit is " + waitingMax));
        }
        if (!client.equals(NO_CLIENT) && waiting(client) >= waitingMax / 2) {
            return Future.failedFuture(HttpErrors.unavailable(
                    "too many transfers of " + client + " are waiting: the limit for a client is " + waitingMax / 2));
        }
        Waiter waiter = new Waiter(client, bytes, context, Promise.promise());
        waiters.add(waiter);
        return waiter.granted().future();
    }

    /** The same, but fails when the time is over. */
    Future<Void> reserve(
            long bytes, String client, Context context, Duration wait, Supplier<RuntimeException> tooLate) {
        Future<Void> granted = reserve(bytes, client, context);
        if (!granted.isComplete()) {
            long timer = context.owner()
                    .setTimer(
                            Math.max(1, wait.toMillis()),
                            id -> withdraw(granted)
                                    .ifPresent(waiter -> waiter.granted().fail(tooLate.get())));
            granted.onComplete(done -> context.owner().cancelTimer(timer));
        }
        return granted;
    }

    private synchronized Optional<Waiter> withdraw(Future<Void> granted) {
        Optional<Waiter> found = waiters.stream()
                .filter(waiter -> waiter.granted().future().equals(granted))
                .findFirst();
        found.ifPresent(waiter -> {
            waiters.remove(waiter);
            // Those behind it may fit.
            release(0);
        });
        return found;
    }

    private long waiting(String client) {
        return waiters.stream().filter(waiter -> waiter.client().equals(client)).count();
    }

    /** Releases memory of no particular client. */
    public void release(long bytes) {
        release(bytes, NO_CLIENT);
    }

    /** Releases memory of a client. */
    public synchronized void release(long bytes, String client) {
        left += bytes;
        held.computeIfPresent(client, (name, had) -> had <= bytes ? null : had - bytes);
        for (Iterator<Waiter> waiting = waiters.iterator(); waiting.hasNext() && left > 0; ) {
            Waiter next = waiting.next();
            if (!isWithinShare(next.client(), next.bytes())) {
                continue;
            }
            if (left < next.bytes()) {
                return;
            }
            waiting.remove();
            take(next.client(), next.bytes());
            Promise<Void> granted = next.granted();
            next.context().runOnContext(now -> granted.complete());
        }
    }

    private boolean isNext(Waiter waiter) {
        return isWithinShare(waiter.client(), waiter.bytes());
    }

    // A client without any memory may exceed its share, which can be smaller than one chunk.
    private boolean isWithinShare(String client, long bytes) {
        Long had = held.get(client);
        return had == null || had + bytes <= share;
    }

    private void take(String client, long bytes) {
        left -= bytes;
        if (!client.equals(NO_CLIENT)) {
            held.merge(client, bytes, Long::sum);
        }
    }
}
