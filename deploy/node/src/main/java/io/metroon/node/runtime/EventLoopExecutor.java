package io.metroon.node.runtime;

import io.metroon.replica.disk.SerialExecutor;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks in order, one at a time. They run on an event loop. While no task runs, {@link #executeHere} lets its caller run them
 * instead of waking the event loop.
 *
 * <p>Invariants: only the thread that has set {@code running} runs tasks. It looks at the queue again after it has cleared that, and leaves what
 * it finds to the event loop. So no task waits for a thread that has gone back to its disk. The timer always belongs to the event loop.
 */
final class EventLoopExecutor implements SerialExecutor, AutoCloseable {
    /** Periodic runs that are made up for after a pause, unless more were allowed to be late. */
    private static final int LATE_RUNS_MAX = 10;

    /** Enough for a task and those that it causes. Then a caller has its own work to do, and the event loop its connections to read. */
    private static final int TASKS_IN_A_ROW_MAX = 4;

    private static final long NO_TIMER = -1;

    private final Vertx vertx;
    private final Context context;
    private final Consumer<Throwable> onFailure;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean running = new AtomicBoolean();
    private final AtomicBoolean woken = new AtomicBoolean();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile @Nullable Periodic periodic;
    private long timer = NO_TIMER;
    private volatile long timerDue;
    private volatile boolean closed;

    /** A periodic task, its period in nanoseconds, and when it is due next by {@link System#nanoTime}. */
    private static final class Periodic {
        final Runnable task;
        final long period;
        final IntSupplier lateMax;
        long due;

        /** When the event loop must wake if nothing else wakes it. */
        volatile long latest;

        Periodic(Runnable task, long period, IntSupplier lateMax) {
            this.task = task;
            this.period = period;
            this.lateMax = lateMax;
            this.due = System.nanoTime() + period;
            this.latest = due;
        }
    }

    /**
     * Uses the event loop of this context.
     *
     * @param onFailure called when a task threw, on its thread; it should stop the node, since later tasks still run
     */
    EventLoopExecutor(Vertx vertx, Context context, Consumer<Throwable> onFailure) {
        this.vertx = vertx;
        this.context = context;
        this.onFailure = onFailure;
    }

    @Override
    public void execute(Runnable task) {
        if (!closed) {
            tasks.add(task);
            if (!running.get()) {
                wake();
            }
        }
    }

    @Override
    public void executeHere(Runnable task) {
        if (!closed) {
            tasks.add(task);
            runSome();
            Periodic timed = periodic;
            if (timed != null && timerDue - timed.latest > timed.period / 2) {
                wake();
            }
        }
    }

    @Override
    public void executeAfterCaller(Runnable task, BooleanSupplier here) {
        Context caller = Context.isOnEventLoopThread() ? Vertx.currentContext() : null;
        if (caller == null) {
            execute(task);
        } else {
            caller.runOnContext(ignored -> {
                if (here.getAsBoolean()) {
                    executeHere(task);
                } else {
                    execute(task);
                }
            });
        }
    }

    /**
     * Runs one task periodically between the others. Runs that are due come before other tasks. After a pause, those beyond
     * {@code lateMax} and {@value #LATE_RUNS_MAX} are skipped.
     *
     * @param lateMax by how many periods a run may be late, rather than wake the event loop; called between tasks
     * @return ends the periodic runs; a run that has begun continues
     */
    AutoCloseable every(Duration period, Runnable task, IntSupplier lateMax) {
        execute(() -> {
            periodic = new Periodic(task, period.toNanos(), lateMax);
            wake();
        });
        return () -> execute(() -> periodic = null);
    }

    private void wake() {
        if (woken.compareAndSet(false, true)) {
            context.runOnContext(ignored -> {
                woken.set(false);
                runSome();
                setTimer();
            });
        }
    }

    private void runSome() {
        if (!running.compareAndSet(false, true)) {
            return;
        }
        for (int count = 0; count < TASKS_IN_A_ROW_MAX && !closed && !tasks.isEmpty(); count++) {
            catchUp();
            runOne(tasks.remove());
        }
        Periodic timed = periodic;
        if (timed != null) {
            timed.latest = timed.due + timed.lateMax.getAsInt() * timed.period;
        }
        running.set(false);
        if (!closed && !tasks.isEmpty()) {
            wake();
        }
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

    /** On the event loop. */
    private void setTimer() {
        Periodic timed = periodic;
        if (timed == null || closed) {
            return;
        }
        long latest = timed.latest;
        boolean isLate = timerDue - latest > timed.period / 2;
        // One that is about to fire stays, or each lone read would wake the event loop to bring it forward again.
        boolean isEarly = latest - timerDue > timed.period / 2 && timerDue - System.nanoTime() > timed.period;
        if (timer != NO_TIMER && (isLate || isEarly)) {
            vertx.cancelTimer(timer);
            timer = NO_TIMER;
        }
        if (timer == NO_TIMER) {
            timerDue = latest;
            long millis = TimeUnit.NANOSECONDS.toMillis(latest - System.nanoTime()) + 1;
            timer = vertx.setTimer(Math.max(1, millis), ignored -> {
                timer = NO_TIMER;
                tasks.add(() -> {});
                wake();
            });
        }
        // Another thread has made a run urgent meanwhile, and may have compared it with the old timer.
        if (timerDue - timed.latest > timed.period / 2) {
            wake();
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

    /** Runs the waiting tasks, and no later ones. Must not be called on the event loop, or by a task. */
    @Override
    public void close() {
        execute(() -> {
            closed = true;
            context.runOnContext(ignored -> {
                vertx.cancelTimer(timer);
                ended.complete(null);
            });
        });
        ended.join();
    }
}
