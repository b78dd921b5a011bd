package io.metroon.fuse.guard;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Tells how old the kernel's knowledge behind a request can be. FUSE doesn't show where a path walk began, so a thread may have passed a cached
 * name long before its request arrives.
 *
 * <p>Time is counted in periods. One ends at a tick, and only when the requests of the period before have been answered. So neither a pause of
 * this process nor a slow cluster uses up the grace. Thread-safe.
 */
public final class GracePeriods {
    private static final int OF_A_WALK = 16;
    private static final int OF_THE_QUEUE = 3;

    private final LongSupplier namesDroppedUntil;
    /** What that was at the end of each period, the newest first. */
    @GuardedBy("this") private final long[] ends = new long[OF_A_WALK + 1];

    @GuardedBy("this") private AtomicInteger running = new AtomicInteger();

    @GuardedBy("this") private AtomicInteger runningBefore = new AtomicInteger();

    /** {@code namesDroppedUntil} is the time up to which the kernel has been told of all outdated names. */
    public GracePeriods(LongSupplier namesDroppedUntil) {
        this.namesDroppedUntil = namesDroppedUntil;
        Arrays.fill(ends, namesDroppedUntil.getAsLong());
    }

    public synchronized void tick() {
        if (runningBefore.get() == 0) {
            System.arraycopy(ends, 0, ends, 1, OF_A_WALK);
            ends[0] = namesDroppedUntil();
            runningBefore = running;
            running = new AtomicInteger();
        }
    }

    /** Serves a request for which a walk may be waiting. */
    public <T> T serving(Supplier<T> request) {
        AtomicInteger period;
        synchronized (this) {
            period = running;
            period.incrementAndGet();
        }
        try {
            return request.get();
        } finally {
            period.decrementAndGet();
        }
    }

    long namesDroppedUntil() {
        return namesDroppedUntil.getAsLong();
    }

    /** The walk of a request that arrives now may have missed what the mount has learned since this time. */
    public synchronized long walksUnsureSince() {
        return ends[OF_A_WALK];
    }

    /** A request that arrives now was made after this time. */
    synchronized long requestsQueuedSince() {
        return ends[OF_THE_QUEUE];
    }
}
