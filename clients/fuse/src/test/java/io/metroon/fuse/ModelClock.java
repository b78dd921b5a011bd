package io.metroon.fuse;

import io.metroon.fuse.host.Clock;
import java.time.Duration;

/** A mount's clock that a test can stop and move on. */
final class ModelClock implements Clock {
    private long offsetNanos;
    private boolean stopped;

    @Override
    public synchronized long nanos() {
        return offsetNanos + (stopped ? 0 : System.nanoTime());
    }

    synchronized void skip(Duration time) {
        offsetNanos += time.toNanos();
    }

    /** Runs calls in no time. So the journal sends only what one of them waits for. */
    void standingStill(Runnable calls) {
        setStopped(true);
        try {
            calls.run();
        } finally {
            setStopped(false);
        }
    }

    private synchronized void setStopped(boolean now) {
        offsetNanos = nanos() - (now ? 0 : System.nanoTime());
        stopped = now;
    }
}
