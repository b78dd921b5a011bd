package io.metroon.namespace.machine;

import io.metroon.namespace.Command;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The log clock, by which locks, idempotency keys and deleted content expire. It measures the time while the cluster
 * runs, independently of the nodes' wall clocks: each command carries {@link #nowMillis} of the node that proposed it,
 * and the clock never goes back. So it is correct at every command, even after a long quiet period.
 *
 * <p>An entry's time can lag behind this node's for two reasons, which look alike. The entry took that long from proposal to apply. Or it
 * has the time of a node that has restarted, and counts from the entry before. A node that kept its own time would then end a new lock
 * early. One that always took the entry's time would stop the clock on a slow disk. So a node takes over a lag, but not often.
 *
 * <p>Without {@code Feature.LOG_CLOCK} it follows the time stamps of entries instead, by at most {@link #STEP_MILLIS_MAX}
 * an entry, or {@link #CATCH_UP_MILLIS_MAX} for a {@link Command.Reclaim}.
 */
final class LogClock {
    static final long STEP_MILLIS_MAX = 2_000;
    static final long CATCH_UP_MILLIS_MAX = 60_000;

    /** A lag up to this is taken for the latency of the entry. */
    private static final long USUAL_LATENCY_MILLIS = 1_000;

    /** Longer than an entry takes from proposal to apply, so a larger lag is always taken over. */
    private static final long LATENCY_MILLIS_MAX = 60_000;

    /** After a lag between the two, the next waits for this multiple of it. So slow entries cost the clock a tenth at most. */
    private static final int WAIT_PER_LAG = 10;

    private final LongSupplier nanoTime;
    private volatile Reading newest;
    private long nextLagNanos;

    /** The log clock's value at a time of this node's monotonic clock. */
    private record Reading(long clockMillis, long nanos) {
        long after(long nowNanos) {
            return clockMillis + TimeUnit.NANOSECONDS.toMillis(Math.max(0, nowNanos - nanos));
        }
    }

    /** A clock that has no value yet. */
    LogClock(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        newest = new Reading(0, nanoTime.getAsLong());
        nextLagNanos = newest.nanos();
    }

    /** Called after applying an entry that carries the time, with the log clock's new value. Apply thread only. */
    void read(long clockMillis) {
        long nanos = nanoTime.getAsLong();
        long lag = newest.after(nanos) - clockMillis;
        if (lag < 0 || lag > LATENCY_MILLIS_MAX) {
            newest = new Reading(clockMillis, nanos);
        } else if (lag > USUAL_LATENCY_MILLIS && nanos - nextLagNanos >= 0) {
            newest = new Reading(clockMillis, nanos);
            nextLagNanos = nanos + TimeUnit.MILLISECONDS.toNanos(WAIT_PER_LAG * lag);
        }
    }

    /** The log clock's current value: the last reading plus the time since; 0 before the first. */
    long nowMillis() {
        Reading last = newest;
        return last.clockMillis() == 0 ? 0 : last.after(nanoTime.getAsLong());
    }

    /** The log clock after an entry at the first feature level. It starts at the first stamp. */
    static long after(long clockMillis, long stampMillis, boolean catchUp) {
        if (clockMillis == 0) {
            return Math.max(0, stampMillis);
        }
        long step = catchUp ? CATCH_UP_MILLIS_MAX : STEP_MILLIS_MAX;
        return Math.max(clockMillis, Math.min(stampMillis, clockMillis + step));
    }
}
