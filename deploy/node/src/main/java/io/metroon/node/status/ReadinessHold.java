package io.metroon.node.status;

import java.time.Duration;
import java.util.Optional;

/** Why load balancers should send a node no clients, although it has a quorum. Thread-safe. */
public final class ReadinessHold {
    private volatile Optional<String> starting = Optional.empty();
    private volatile long drainsUntilNanos = System.nanoTime();

    /** What the start still waits for; empty once it is complete. */
    public void starting(Optional<String> reason) {
        starting = reason;
    }

    public boolean isStarting() {
        return starting.isPresent();
    }

    /** Ends by itself, in case whoever asked for it fails. */
    public void drain(Duration time) {
        drainsUntilNanos = System.nanoTime() + time.toNanos();
    }

    public Optional<String> reason() {
        return drainsUntilNanos - System.nanoTime() > 0
                ? Optional.of("the node is about to leave its cluster")
                : starting;
    }
}
