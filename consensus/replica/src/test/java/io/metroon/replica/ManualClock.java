package io.metroon.replica;

import java.time.Duration;

/** A clock that only the test moves. It has no ticks. */
final class ManualClock implements Environment.Clock {
    private long nanos;

    void advance(Duration time) {
        nanos += time.toNanos();
    }

    @Override
    public long monotonicNanos() {
        return nanos;
    }

    @Override
    public long wallClockMillis() {
        return 0;
    }

    @Override
    public AutoCloseable everyTick(Runnable task) {
        return () -> {};
    }
}
