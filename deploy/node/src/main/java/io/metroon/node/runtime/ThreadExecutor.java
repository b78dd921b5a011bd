package io.metroon.node.runtime;

import io.metroon.replica.disk.SerialExecutor;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks in order on its own thread, which no other code has access to and so can't interrupt.
 *
 * <p>The queue is bounded far above what admission allows. A full queue means a bug upstream, and stops the node as a
 * failed task does.
 */
public final class ThreadExecutor implements SerialExecutor, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ThreadExecutor.class);
    private static final int TASKS_MAX = 1 << 20;

    // Not a blocking queue, whose locks and conditions take a good part of a hand-over to a sleeping thread.
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private final Consumer<Throwable> onFailure;
    private final Thread thread;
    private volatile boolean closed;

    /** Set before the thread's last look at the queue, so either that finds a new task or its sender finds this. */
    private volatile boolean parking;

    /**
     * Starts the thread.
     *
     * @param name of its thread
     * @param onFailure called on the thread when a task threw; it should stop the node, since the thread continues
     */
    ThreadExecutor(String name, Consumer<Throwable> onFailure) {
        this.onFailure = onFailure;
        this.thread = new Thread(this::run, name);
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void execute(Runnable task) {
        if (waiting.get() < TASKS_MAX) {
            waiting.incrementAndGet();
            tasks.add(task);
            if (parking) {
                LockSupport.unpark(thread);
            }
        } else if (!closed) {
            onFailure.accept(new IllegalStateException(thread.getName() + " has " + TASKS_MAX + " tasks waiting"));
        }
    }

    /** Tasks that wait; may change at any time. */
    public int waiting() {
        return waiting.get();
    }

    private void run() {
        while (step()) {
            // A method that is called once is interpreted until its loop has run 60,000 times.
        }
    }

    /** Runs a task or waits for one. False when the thread is to end. */
    private boolean step() {
        if (closed && tasks.isEmpty()) {
            return false;
        }
        Runnable task = tasks.poll();
        if (Thread.interrupted()) {
            // It would close the files of the next task, and keep this thread from sleeping.
            LOG.warn("{} was interrupted, and continues", thread.getName());
        }
        if (task == null) {
            park();
        } else {
            waiting.decrementAndGet();
            runOne(task);
        }
        return true;
    }

    private void park() {
        parking = true;
        if (tasks.isEmpty() && !closed) {
            LockSupport.park(this);
        }
        parking = false;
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

    /**
     * Runs the waiting tasks, then ends the thread; returns when it has ended. Must not be called by one of its tasks.
     */
    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
