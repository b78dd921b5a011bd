package io.metroon.gateway.admission;

import io.metroon.gateway.http.HttpErrors;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory for a part of all requests, such as the content in one direction. Requests that find none free wait in order; if too
 * many wait, further ones are refused. A client can have three quarters of the memory and half of the queue,
 * so that its slow transfers don't block others. Thread-safe.
 *
 * <p>Under lasting overload that order would serve only requests whose clients are about to give up. So once the oldest has waited for two
 * seconds, transfers that have begun go first, then the newest request, and then those that have yielded. Every eighth turn is still the oldest's, so that all get theirs.
 */
public final class HeapBudget {
    /** No particular client, without a limit of its own. */
    public static final String NO_CLIENT = "";

    private static final int WAITING_MAX = 1_024;

    private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int TURNS_FOR_OLDEST = 8;
    private static final long THROTTLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private enum Stage {
        NEW,
        BEGUN,
        /** It has given its memory to others. */
        YIELDED
    }

    private record Waiter(
            String client, long bytes, Stage stage, long sinceNanos, Context context, Promise<Void> granted) {}

    private final Queue<Waiter> waiters = new ArrayDeque<>();
    private final Map<String, Long> held = new HashMap<>();
    private final long capacity;
    private final long share;
    private final int waitingMax;
    private final LongSupplier clockNanos;
    private long left;
    private long turns;
    private long throttledUntilNanos;

    /** A budget in bytes. More than that can never be reserved. */
    public HeapBudget(long bytes) {
        this(bytes, WAITING_MAX);
    }

    /** A budget for requests that each hold some memory while they wait. So few may wait that this is no more than the budget. */
    public static HeapBudget withWaiters(long bytes, int bytesOfWaiter) {
        return new HeapBudget(bytes, (int) Math.min(WAITING_MAX, bytes / bytesOfWaiter));
    }

    HeapBudget(long bytes, int waitingMax) {
        this(bytes, waitingMax, System::nanoTime);
    }

    HeapBudget(long bytes, int waitingMax, LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
        throttledUntilNanos = clockNanos.getAsLong();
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

    /** The memory waits for something slow, so more of it would only wait longer: for a minute a client gets a third of its share. */
    public synchronized void throttle() {
        throttledUntilNanos = clockNanos.getAsLong() + THROTTLE_NANOS;
    }

    public synchronized long reservedBytes() {
        return capacity - left;
    }

    /** Whether it is little used, so that a request may take more than it needs to be faster. */
    public synchronized boolean isHalfFree() {
        return left >= capacity / 2;
    }

    /** Whether a request waits that could get the memory of this client. */
    public synchronized boolean isAwaited(String client) {
        return waiters.stream().anyMatch(waiter -> waiter.client().equals(client) || isNext(waiter));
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
    public Future<Void> reserve(long bytes, String client, Context context) {
        return reserve(bytes, client, false, context);
    }

    /** The same for a transfer that may have begun. Such a one is never refused, which would waste what it has done. */
    public synchronized Future<Void> reserve(long bytes, String client, boolean hasBegun, Context context) {
        // Shares may have grown since the last release.
        grant();
        if (tryReserve(bytes, client)) {
            return Future.succeededFuture();
        }
        if (!hasBegun && waiters.size() >= waitingMax) {
            return Future.failedFuture(
                    HttpErrors.unavailable("too many transfers are waiting: the limit is " + waitingMax));
        }
        if (!hasBegun && !client.equals(NO_CLIENT) && waiting(client) >= waitingMax / 2) {
            return Future.failedFuture(HttpErrors.unavailable(
                    "too many transfers of " + client + " are waiting: the limit for a client is " + waitingMax / 2));
        }
        return enqueue(bytes, client, hasBegun ? Stage.BEGUN : Stage.NEW, context);
    }

    /** The same for a transfer that has given its memory to others. It is never refused, and overtakes nobody. */
    public synchronized Future<Void> reserveAgain(long bytes, String client, Context context) {
        grant();
        return tryReserve(bytes, client) ? Future.succeededFuture() : enqueue(bytes, client, Stage.YIELDED, context);
    }

    private Future<Void> enqueue(long bytes, String client, Stage stage, Context context) {
        Waiter waiter = new Waiter(client, bytes, stage, clockNanos.getAsLong(), context, Promise.promise());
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
            grant();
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
        grant();
    }

    private void grant() {
        for (Waiter next = next(); next != null && left >= next.bytes(); next = next()) {
            waiters.remove(next);
            turns++;
            take(next.client(), next.bytes());
            Promise<Void> granted = next.granted();
            next.context().runOnContext(now -> granted.complete());
        }
    }

    private @Nullable Waiter next() {
        Waiter newest = null;
        for (Waiter waiter : waiters) {
            if (isNext(waiter)) {
                if (waiter.stage() == Stage.BEGUN || (newest == null && keepsItsTurn(waiter))) {
                    return waiter;
                }
                newest = newest == null || waiter.stage() == Stage.NEW ? waiter : newest;
            }
        }
        return newest;
    }

    private boolean keepsItsTurn(Waiter oldest) {
        return turns % TURNS_FOR_OLDEST == 0 || clockNanos.getAsLong() - oldest.sinceNanos() < LATE_NANOS;
    }

    private boolean isNext(Waiter waiter) {
        return isWithinShare(waiter.client(), waiter.bytes());
    }

    // A client without any memory may exceed its share, which can be smaller than one chunk.
    private boolean isWithinShare(String client, long bytes) {
        Long had = held.get(client);
        return had == null || had + bytes <= (clockNanos.getAsLong() - throttledUntilNanos < 0 ? share / 3 : share);
    }

    private void take(String client, long bytes) {
        left -= bytes;
        if (!client.equals(NO_CLIENT)) {
            held.merge(client, bytes, Long::sum);
        }
    }
}
