package io.metroon.fuse.kernel;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Brings the threads of a session to rest. Thread-safe.
 *
 * <p>A notification can wait for a lock of a program whose request is not read yet, and a process can't exit during that wait. So the
 * notifications of background threads stop first, while requests are still read.
 */
final class Pause {
    private static final int PERMITS = 1 << 20;

    private final Semaphore notifications = new Semaphore(PERMITS, true);

    /** The readers that are not parked, and the requests that other threads serve. */
    @GuardedBy("this") private int busy;

    @GuardedBy("this") private boolean on;

    @GuardedBy("this") private int notifying;

    @GuardedBy("this") private boolean refusing;

    /** A thread that serves requests. The pause waits for these, so their notifications pass. */
    static final class Worker extends Thread {
        Worker(Runnable task) {
            super(task, "fuse");
            setDaemon(true);
        }
    }

    /** Runs something that may wait for the kernel, but not during a pause. */
    void outside(Runnable notification) {
        if (Thread.currentThread() instanceof Worker) {
            send(notification);
            return;
        }
        notifications.acquireUninterruptibly();
        try {
            send(notification);
        } finally {
            notifications.release();
        }
    }

    private void send(Runnable notification) {
        synchronized (this) {
            if (refusing) {
                return;
            }
            notifying++;
        }
        try {
            notification.run();
        } finally {
            synchronized (this) {
                notifying--;
            }
        }
    }

    /** Drops all further notifications. */
    synchronized void refuseNotifications() {
        refusing = true;
    }

    synchronized boolean isNotifying() {
        return notifying > 0;
    }

    /** False if a notification has not ended in time. */
    boolean begin(Duration timeout) throws InterruptedException {
        boolean quiet = notifications.tryAcquire(PERMITS, timeout.toNanos(), TimeUnit.NANOSECONDS);
        synchronized (this) {
            on = quiet;
        }
        return quiet;
    }

    synchronized void end() {
        if (on) {
            on = false;
            notifications.release(PERMITS);
            notifyAll();
        }
    }

    /** Runs a step unless there is no pause, which can't end meanwhile. */
    synchronized boolean during(Runnable step) {
        if (on) {
            step.run();
        }
        return on;
    }

    synchronized void enter() {
        busy++;
    }

    synchronized void leave() {
        busy--;
    }

    synchronized boolean isIdle() {
        return busy == 0;
    }

    /** Lets a reader wait for the end. */
    synchronized void park() throws InterruptedException {
        busy--;
        try {
            while (on) {
                wait();
            }
        } finally {
            busy++;
        }
    }
}
