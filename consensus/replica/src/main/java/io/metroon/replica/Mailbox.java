package io.metroon.replica;

import io.metroon.replica.disk.SerialExecutor;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Tasks that wait for the loop, in order. The loop runs those that have gathered in one turn. Thread-safe, but for
 * {@link #runSome} and {@link #clear}, which only the loop calls.
 */
final class Mailbox {
    /** Frames from peers that may wait; more are dropped, which the protocol tolerates. */
    private static final long FRAME_BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;
    /** What a waiting frame takes in memory besides its bytes. */
    private static final int FRAME_OVERHEAD_BYTES = 128;

    /** Other threads post while a turn runs. Nothing is sent or synced before it ends, and no tick is handled. */
    private static final int TURN_TASKS_MAX = 1_024;

    private final SerialExecutor loop;
    private final Runnable turn;
    private final ConcurrentLinkedQueue<Runnable> overdue = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicLong frameBytes = new AtomicLong();
    private final AtomicBoolean scheduled = new AtomicBoolean();

    /** A task for which a caller waits. It answers that caller also when the node has failed. */
    interface Request extends Runnable {}

    /** Runs {@code turn} on the loop whenever something was posted. */
    Mailbox(SerialExecutor loop, Runnable turn) {
        this.loop = loop;
        this.turn = turn;
    }

    void post(Runnable task) {
        tasks.add(task);
        schedule();
    }

    /** Posts a task that was due before those that wait. */
    void postFirst(Runnable task) {
        overdue.add(task);
        schedule();
    }

    /** As {@link #post}, but the caller may run the turn: see {@link SerialExecutor#executeHere}. */
    void postHere(Runnable task) {
        tasks.add(task);
        scheduleHere();
    }

    /**
     * As {@link #post}, but the caller may run the turn if the task stays the only one: see {@link SerialExecutor#executeAfterCaller}. That turn
     * doesn't count as scheduled, so no other task waits for the caller.
     *
     * @param isIdle whether the turn has little else to do; on any thread
     */
    void postAlone(Runnable task, BooleanSupplier isIdle) {
        tasks.add(task);
        BooleanSupplier isAlone = () -> task.equals(tasks.peek()) && !scheduled.get() && isIdle.getAsBoolean();
        if (isAlone.getAsBoolean()) {
            loop.executeAfterCaller(turn, isAlone);
        } else {
            schedule();
        }
    }

    /** Makes sure of a turn before what the loop is given next. */
    void schedule() {
        if (scheduled.compareAndSet(false, true)) {
            loop.execute(this::runTurn);
        }
    }

    /** The same, but the caller may run the turn: see {@link SerialExecutor#executeHere}. */
    void scheduleHere() {
        if (scheduled.compareAndSet(false, true)) {
            loop.executeHere(this::runTurn);
        }
    }

    private void runTurn() {
        scheduled.set(false);
        turn.run();
    }

    /**
     * Adds a task that holds a frame from a peer; drops it if too many bytes of frames are waiting. The caller must schedule a turn, which
     * the frames of one read can share.
     */
    void addFrame(int bytes, Runnable task) {
        long size = (long) bytes + FRAME_OVERHEAD_BYTES;
        long waiting = frameBytes.addAndGet(size);
        if (waiting > FRAME_BYTES_MAX && waiting > size) {
            frameBytes.addAndGet(-size);
            return;
        }
        tasks.add(() -> {
            frameBytes.addAndGet(-size);
            task.run();
        });
    }

    /** Runs what is waiting, and what that posts. What is too much for one turn gets another. */
    void runSome() {
        for (Runnable task = overdue.poll(); task != null; task = overdue.poll()) {
            task.run();
        }
        for (int count = 0; count < TURN_TASKS_MAX && !tasks.isEmpty(); count++) {
            tasks.remove().run();
        }
        if (!tasks.isEmpty()) {
            schedule();
        }
    }

    /** Runs only the requests, and drops the other tasks. */
    void clear() {
        overdue.clear();
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            if (task instanceof Request) {
                task.run();
            }
        }
    }
}
