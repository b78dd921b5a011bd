package io.metroon.node.namespace;

import java.util.concurrent.TimeUnit;

/**
 * How fast {@link Housekeeping} works. A request may wait for one step, so steps are short while clients use the node. They grow with the
 * load, which leaves more to free. Not thread-safe.
 */
final class HousekeepingPace {
    /** About half a millisecond. */
    private static final int ENTRIES_MIN = 32;

    private static final int ENTRIES_MAX = 200;

    /** Status polls stay below this. */
    private static final int IDLE_PER_SECOND = 50;

    /** A step has one entry for so many operations a second. Then it frees several times what they can leave. */
    private static final int OPERATIONS_PER_ENTRY = 10;

    private static final long PAUSE_MILLIS = 15;
    private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private long sampledNanos;
    private long sampledOperations;
    private double perSecond;

    HousekeepingPace(long nowNanos) {
        sampledNanos = nowNanos;
    }

    /** Notes how many operations clients have asked for since the start. */
    void sample(long nowNanos, long operations) {
        if (nowNanos - sampledNanos >= SAMPLE_NANOS) {
            perSecond = (operations - sampledOperations) * 1e9 / (nowNanos - sampledNanos);
            sampledNanos = nowNanos;
            sampledOperations = operations;
        }
    }

    /** The entries of the next step. */
    int entries(boolean diskIsLow) {
        return diskIsLow || isIdle()
                ? ENTRIES_MAX
                : (int) Math.min(ENTRIES_MAX, Math.max(ENTRIES_MIN, perSecond / OPERATIONS_PER_ENTRY));
    }

    /** The pause after a step. Somebody waits for a restore, so an idle node writes it at full speed. */
    long pauseMillis(boolean restoring) {
        return restoring && isIdle() ? 0 : PAUSE_MILLIS;
    }

    private boolean isIdle() {
        return perSecond < IDLE_PER_SECOND;
    }
}
