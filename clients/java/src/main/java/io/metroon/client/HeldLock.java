package io.metroon.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A lock of an entry and everything below it. It is extended in the background until it is closed. If this
 * program dies or loses the cluster, the lock ends by itself, by default within 30 seconds. Thread-safe.
 *
 * <p>The servers refuse changes of locked entries with {@code ELOCKED}, also from this program, except through
 * {@link #client}.
 */
public final class HeldLock implements AutoCloseable {
    private static final int EXTENSIONS_PER_TTL = 3;
    private static final int RETRIES_PER_TTL = 10;

    private final Locks locks;
    private final BlockingMetroonClient client;
    private final MetroonPath path;
    private final Locks.Lock lock;
    private volatile long endNanos;
    private volatile boolean over;

    private HeldLock(Locks locks, BlockingMetroonClient client, MetroonPath path, Locks.Lock lock) {
        this.locks = locks;
        this.client = client;
        this.path = path;
        this.lock = lock;
    }

    /** Begins to extend a lock that was asked for at {@code askedNanos}. */
    static HeldLock keepAlive(
            Locks locks, BlockingMetroonClient client, MetroonPath path, Locks.Lock lock, long askedNanos) {
        HeldLock held = new HeldLock(locks, client, path, lock);
        held.granted(askedNanos);
        return held;
    }

    private void granted(long askedNanos) {
        endNanos = askedNanos + lock.ttl().toNanos();
        extendAfter(lock.ttl().dividedBy(EXTENSIONS_PER_TTL).minusNanos(System.nanoTime() - askedNanos));
    }

    private void extendAfter(Duration pause) {
        CompletableFuture.delayedExecutor(pause.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
                .execute(this::extend);
    }

    private void extend() {
        if (over) {
            return;
        }
        long askedNanos = System.nanoTime();
        Pending.whenDone(locks.extend(path, lock).on(Runnable::run), (extended, failure) -> {
            if (failure == null) {
                granted(askedNanos);
            } else if (Pending.cause(failure) instanceof RefusedException) {
                over = true;
            } else if (isHeld()) {
                extendAfter(lock.ttl().dividedBy(RETRIES_PER_TTL));
            }
        });
    }

    /**
     * The fencing token: greater than that of every earlier lock. If the lock protects another system, pass it there, and have
     * that system refuse tokens smaller than the greatest it has seen.
     */
    public long fence() {
        return lock.fence();
    }

    /** The value of {@code Metroon-Lock-Token}, with which other programs may change the locked entries. */
    public String token() {
        return lock.token();
    }

    /** How long this lock is still held if no further extension succeeds; zero if it may have ended. */
    public Duration remaining() {
        return Duration.ofNanos(over ? 0 : Math.max(0, endNanos - System.nanoTime()));
    }

    /**
     * Whether this lock is certainly still held. It ends early if its entry is deleted or moved, or if the cluster was out of
     * reach for long.
     */
    public boolean isHeld() {
        return !remaining().isZero();
    }

    /** A view of the client that may change the locked entries. Closing it closes the client. */
    public BlockingMetroonClient client() {
        return client;
    }

    /** Releases the lock, if it still exists. Does not throw: if no node answers, the lock ends by itself. Idempotent. */
    @Override
    public synchronized void close() {
        if (over) {
            return;
        }
        over = true;
        try {
            locks.release(path, lock.token());
        } catch (MetroonException endsByItself) {
            // Its entry is gone, or no node answered.
        }
    }

    @Override
    public String toString() {
        return "lock of " + path + ", fence " + lock.fence();
    }
}
