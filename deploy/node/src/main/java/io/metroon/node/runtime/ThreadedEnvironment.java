package io.metroon.node.runtime;

import io.metroon.replica.Environment;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;

/**
 * The threads and clocks of a replica. Its loop is the event loop of the connections to other nodes. Every other lane has its own thread,
 * with the node's number in its name. If the loop is idle, a thread with an input takes the turn itself: the reader of a peer, the threads
 * of the log and of the state machine, and an event loop with the only request.
 */
public final class ThreadedEnvironment implements AutoCloseable {
    private final EventLoopExecutor loop;
    private final ThreadExecutor log;
    private final ThreadExecutor apply;
    private final ThreadExecutor snapshot;
    private final Environment.FatalHandler onFatal;
    private volatile Runnable afterTick = () -> {};

    /**
     * Starts the threads.
     *
     * @param node its number
     * @param vertx whose event loop it is
     * @param connections the context of the connections to other nodes
     */
    public ThreadedEnvironment(int node, Vertx vertx, Context connections, Environment.FatalHandler onFatal) {
        this.onFatal = onFatal;
        loop = new EventLoopExecutor(vertx, connections, failure -> onFatal.stop("a task of the loop failed", failure));
        log = lane(node, "log");
        apply = lane(node, "apply");
        snapshot = lane(node, "snapshot");
    }

    private ThreadExecutor lane(int node, String duty) {
        return new ThreadExecutor(
                "metroon-" + node + "-" + duty,
                failure -> onFatal.stop("a task of the " + duty + " thread failed", failure));
    }

    /** The environment for the replica. */
    public Environment surroundings() {
        return new Environment(loop, log, apply, snapshot, new RealClock(), onFatal);
    }

    /**
     * Runs a task on the loop after a tick, at most once an interval, until the replica is closed. It never wakes the loop, so
     * at rest it runs once a heartbeat. It must not block.
     */
    public void withTicks(Duration interval, Runnable task) {
        AtomicLong dueNanos = new AtomicLong(System.nanoTime());
        afterTick = () -> {
            long now = System.nanoTime();
            if (now - dueNanos.get() >= 0) {
                dueNanos.set(now + interval.toNanos());
                task.run();
            }
        };
    }

    /** The executors with their own threads, to count waiting tasks. */
    public List<Waiting> waiting() {
        return List.of(new Waiting("log", log), new Waiting("apply", apply), new Waiting("snapshot", snapshot));
    }

    /**
     * An executor with its name.
     *
     * @param duty its name
     * @param lane the executor
     */
    public record Waiting(String duty, ThreadExecutor lane) {}

    /** Ends all threads when their tasks are done. Close the replica first. */
    @Override
    public void close() {
        loop.close();
        List.of(snapshot, apply, log).forEach(ThreadExecutor::close);
    }

    private final class RealClock implements Environment.Clock {
        @Override
        public long wallClockMillis() {
            return System.currentTimeMillis();
        }

        @Override
        public long monotonicNanos() {
            return System.nanoTime();
        }

        @Override
        public AutoCloseable everyTick(Runnable task) {
            return everyTick(task, () -> 0);
        }

        // Ticks missed in a pause are skipped, so that a node that was suspended does not
        // take its own absence for its leader's.
        @Override
        public AutoCloseable everyTick(Runnable task, IntSupplier lateMax) {
            return loop.every(
                    Duration.ofMillis(TICK_MILLIS),
                    () -> {
                        task.run();
                        afterTick.run();
                    },
                    lateMax);
        }
    }
}
