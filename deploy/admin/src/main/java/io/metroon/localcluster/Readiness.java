package io.metroon.localcluster;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Waits for nodes to become ready, with one timeout for all of them. */
final class Readiness {
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration FIRST_WORD = Duration.ofSeconds(3);

    private final long began = System.nanoTime();
    private final Duration timeout;
    private final NodeProbe probe;
    private final Consumer<String> progress;
    private Duration nextWord = FIRST_WORD;

    /** Polls until {@code done}, until waiting makes no sense, or until the timeout; returns whether it was done. */
    static boolean poll(Duration timeout, BooleanSupplier done, BooleanSupplier worthWaiting) {
        long began = System.nanoTime();
        while (!done.getAsBoolean()) {
            if (!worthWaiting.getAsBoolean() || System.nanoTime() - began > timeout.toNanos()) {
                return false;
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
        return true;
    }

    Readiness(Duration timeout, NodeProbe probe, Consumer<String> progress) {
        this.probe = probe;
        this.timeout = timeout;
        this.progress = progress;
    }

    /**
     * Waits for one node.
     *
     * @param worthWaiting whether everything that the node depends on still runs
     * @return false when its process ended, waiting made no sense, or the timeout expired
     */
    boolean await(ClusterFile.Node node, ProcessIdentity process, BooleanSupplier worthWaiting) {
        while (!probe.isReady(node.http())) {
            Duration waited = Duration.ofNanos(System.nanoTime() - began);
            if (process.alive().isEmpty() || !worthWaiting.getAsBoolean() || waited.compareTo(timeout) > 0) {
                return false;
            }
            if (waited.compareTo(nextWord) > 0) {
                progress.accept("Waiting for node " + node.id() + " for " + waited.toSeconds() + " s"
                        + probe.waitsFor(node.http()) + " ...");
                nextWord = nextWord.multipliedBy(2);
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
        return true;
    }
}
