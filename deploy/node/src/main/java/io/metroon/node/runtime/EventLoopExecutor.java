package io.metroon.node.runtime;

import io.metroon.replica.disk.SerialExecutor;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks in order on an event loop, after what that has read from its connections. So a task that answers a message needs no
 * other thread.
 */
final class EventLoopExecutor implements SerialExecutor, AutoCloseable {
    /** Periodic runs that are made up for after a pause, unless more were allowed to be late. */
    private static final int LATE_RUNS_MAX = 10;

    private static final long NO_TIMER = -1;

    private final Vertx vertx;
    private final Context context;
    private final Consumer<Throwable> onFailure;
    private @Nullable Periodic periodic;
    private long timer = NO_TIMER;
    private long timerDue;
    private volatile boolean closed;

    /** A periodic task, its period in nanoseconds, and when it is due next by {@link System#nanoTime}. */
    private static final class Periodic {
        final Runnable task;
        final long period;
        final IntSupplier lateMax;
        long due;

        Periodic(Runnable task, long period, IntSupplier lateMax) {
            this.task = task;
            this.period = period;
            this.lateMax = lateMax;
            this.due = System.nanoTime() + period;
        }

        /** When the event loop must wake if nothing else wakes it. */
        long latest() {
            return due + lateMax.getAsInt() * period;
        }
    }

    /**
     * Uses the event loop of this context.
     *
     * @param onFailure called on the event loop when a task threw; it should stop the node, since the event loop continues
     */
    EventLoopExecutor(Vertx vertx, Context context, Consumer<Throwable> onFailure) {
        this.vertx = vertx;
        this.context = context;
        this.onFailure = onFailure;
    }

    @Override
    public void execute(Runnable task) {
        context.runOnContext(ignored -> {
            if (!closed) {
                catchUp();
                runOne(task);
                setTimer();
            }
        });
    }

    /**
     * Runs one task periodically between the others. Runs that are due come before other tasks. After a pause, those beyond
     * {@code lateMax} and {@value #LATE_RUNS_MAX} are skipped.
     *
     * @param lateMax by how many periods a run may be late, rather than wake the event loop; called on the event loop
     * @return ends the periodic runs; a run that has begun continues
     */
    AutoCloseable every(Duration period, Runnable task, IntSupplier lateMax) {
        execute(() -> periodic = new Periodic(task, period.toNanos(), lateMax));
        return () -> execute(() -> periodic = null);
    }

    private void catchUp() {
        Periodic timed = periodic;
        if (timed == null) {
            return;
        }
        int runsMax = Math.max(LATE_RUNS_MAX, timed.lateMax.getAsInt() + 1);
        for (int runs = 0; timed == periodic && timed.due - System.nanoTime() <= 0; runs++) {
            if (runs == runsMax) {
                timed.due = System.nanoTime();
            } else {
                runOne(timed.task);
            }
            timed.due += timed.period;
        }
    }

    private void setTimer() {
        Periodic timed = periodic;
        if (timed == null) {
            return;
        }
        long latest = timed.latest();
        if (timer != NO_TIMER && Math.abs(timerDue - latest) > timed.period / 2) {
            vertx.cancelTimer(timer);
            timer = NO_TIMER;
        }
        if (timer == NO_TIMER) {
            timerDue = latest;
            long millis = TimeUnit.NANOSECONDS.toMillis(latest - System.nanoTime()) + 1;
            timer = vertx.setTimer(Math.max(1, millis), ignored -> {
                timer = NO_TIMER;
                execute(() -> {});
            });
        }
    }

    // The one place where an error must not end the thread silently.
    @SuppressWarnings("CatchingUnchecked")
    private void runOne(Runnable task) {
        try {
            task.run();
        } catch (Throwable failure) {
            onFailure.accept(failure);
        }
    }

    /** Runs the waiting tasks, and no later ones. Must not be called on the event loop. */
    @Override
    public void close() {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        context.runOnContext(ignored -> {
            closed = true;
            vertx.cancelTimer(timer);
            ended.complete(null);
        });
        ended.join();
    }
}
