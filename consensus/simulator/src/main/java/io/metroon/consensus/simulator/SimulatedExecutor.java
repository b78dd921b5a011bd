package io.metroon.consensus.simulator;

import io.metroon.replica.disk.SerialExecutor;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * A thread in virtual time: runs one task at a time, in order. A task's duration passes before its effects happen.
 * What it spends on slow {@link Hardware} is known only while it runs, so that delays the tasks that it starts, and the next one.
 * Sometimes the thread isn't scheduled for a while.
 */
final class SimulatedExecutor implements SerialExecutor {
    private static final long HICCUP_NANOS = 5_000_000;

    private final SimulatedProcess process;
    private final EventQueue events;
    private final SeededRandom random;
    private final LongSupplier taskNanos;
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private boolean busy;

    /** The supplier returns the duration of the next task. */
    SimulatedExecutor(SimulatedProcess process, EventQueue events, SeededRandom random, LongSupplier taskNanos) {
        this.process = process;
        this.events = events;
        this.random = random;
        this.taskNanos = taskNanos;
    }

    @Override
    public void execute(Runnable task) {
        long spent = process.spentNanos();
        if (spent > 0) {
            events.after(spent, () -> enqueue(task));
        } else {
            enqueue(task);
        }
    }

    /** The caller is a thread too. While it isn't scheduled, later tasks overtake this one. */
    @Override
    public void executeAfterCaller(Runnable task, BooleanSupplier here) {
        if (random.chance(process.hiccups())) {
            events.after(process.spentNanos() + random.exponential(HICCUP_NANOS), () -> enqueue(task));
        } else {
            execute(task);
        }
    }

    private void enqueue(Runnable task) {
        waiting.addLast(task);
        if (!busy) {
            beginFirst();
        }
    }

    private void beginFirst() {
        busy = true;
        long nanos = taskNanos.getAsLong();
        if (random.chance(process.hiccups())) {
            nanos += random.exponential(HICCUP_NANOS);
        }
        events.after(nanos, () -> process.whenRunning(this::finishFirst));
    }

    private void finishFirst() {
        long spent = process.run(this, waiting.removeFirst());
        if (spent > 0) {
            events.after(spent, this::beginNext);
        } else {
            beginNext();
        }
    }

    private void beginNext() {
        busy = false;
        if (!waiting.isEmpty()) {
            beginFirst();
        }
    }
}
