package io.metroon.client;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * How long to wait for one node: the configured time, or twice what recent answers took. A client that leaves a slow cluster too early
 * sends each change again, which makes the cluster slower still. Thread-safe.
 */
final class AttemptTimeout {
    private final long leastNanos;
    private final AtomicLong slowestNanos = new AtomicLong();

    AttemptTimeout(Duration least) {
        leastNanos = least.toNanos();
    }

    long nanos() {
        return Math.max(leastNanos, 2 * slowestNanos.get());
    }

    /** An attempt has succeeded after this time. */
    void answered(long nanos) {
        slowestNanos.accumulateAndGet(nanos, (slowest, took) -> Math.max(took, slowest / 4 * 3));
    }
}
