package io.metroon.replica;

import io.metroon.replica.disk.SerialExecutor;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tasks that wait for the loop, in order. The loop runs all that have gathered in one turn. Thread-safe, but for
 * {@link #runAll} and {@link #clear}, which only the loop calls.
 */
final class Mailbox {
    /** Frames from peers that may wait; more are dropped, which the protocol tolerates. */
    private static final long FRAME_BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;
    /** What a waiting frame takes in memory besides its bytes. */
    private static final int FRAME_OVERHEAD_BYTES = 128;

    private final SerialExecutor loop;
    private final Runnable turn;
    private final ConcurrentLinkedQueue<Runnable> overdue = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicLong frameBytes = new AtomicLong();
    private final AtomicBoolean scheduled = new AtomicBoolean();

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
        if (scheduled.compareAndSet(false, true)) {
            loop.executeHere(this::runTurn);
        }
    }

    private void schedule() {
        if (scheduled.compareAndSet(false, true)) {
            loop.execute(this::runTurn);
        }
    }

    private void runTurn() {
        scheduled.set(false);
        turn.run();
    }

    /** Posts a task that holds a frame from a peer; drops it if too many bytes of frames are waiting. */
    void postFrame(int bytes, Runnable task) {
        long size = (long) bytes + FRAME_OVERHEAD_BYTES;
        long waiting = frameBytes.addAndGet(size);
        if (waiting > FRAME_BYTES_MAX && waiting > size) {
            frameBytes.addAndGet(-size);
            return;
        }
        post(() -> {
            frameBytes.addAndGet(-size);
            task.run();
        });
    }

    /** Runs what is waiting, and what that posts. */
    void runAll() {
        runAll(overdue);
        runAll(tasks);
    }

    private static void runAll(Queue<Runnable> queue) {
        for (Runnable task = queue.poll(); task != null; task = queue.poll()) {
            task.run();
        }
    }

    void clear() {
        overdue.clear();
        tasks.clear();
    }
}
