package io.metroon.namespace.machine;

import io.metroon.namespace.Command;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The log clock, by which locks, idempotency keys and deleted content expire. It measures the time while the cluster
 * runs, independently of the nodes' wall clocks: each command carries {@link #nowMillis} of the node that proposed it,
 * and the clock never goes back. So it is correct at every command, even after a long quiet period.
 *
 * <p>Without {@code Feature.LOG_CLOCK} it follows the time stamps of entries instead, by at most {@link #STEP_MILLIS_MAX}
 * an entry, or {@link #CATCH_UP_MILLIS_MAX} for a {@link Command.Reclaim}.
 */
final class LogClock {
    static final long STEP_MILLIS_MAX = 2_000;
    static final long CATCH_UP_MILLIS_MAX = 60_000;

    /** Longer than an entry takes from proposal to apply. */
    private static final long AHEAD_MILLIS_MAX = 60_000;

    private final LongSupplier nanoTime;
    private volatile Reading newest;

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
    }

    /** Called after applying an entry that carries the time, with the log clock's new value. Apply thread only. */
    void read(long clockMillis) {
        long nanos = nanoTime.getAsLong();
        long expected = newest.after(nanos);
        // Entries are applied shortly after their proposal, so the reading furthest ahead is the most accurate. If this
        // node is far ahead of the entry, the others have restarted and count from a later moment: follow them.
        if (clockMillis > expected || clockMillis < expected - AHEAD_MILLIS_MAX) {
            newest = new Reading(clockMillis, nanos);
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
