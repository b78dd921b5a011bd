package io.metroon.fuse.kernel;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which signals end a request.
 *
 * <p>The kernel sends INTERRUPT once, for the first signal of any kind that a waiting program gets. Programs expect EINTR
 * from a wait for a lock, but not from mkdir(2), and timers and runtimes send signals all the time. So other requests
 * go on, and are interrupted only when their program will not live to see the error. The signals of a program outside the mount's
 * container can't be seen, so its request always goes on.
 */
final class Interrupts {
    private static final long CHECK_MILLIS = 100;

    private final Map<Long, Call> calls = new ConcurrentHashMap<>();
    private final ScheduledExecutorService timer;

    private final Predicate<Caller> isDying;

    Interrupts(ScheduledExecutorService timer, Predicate<Caller> isDying) {
        this.isDying = isDying;
        this.timer = timer;
    }

    /** A request from when it is read until it is answered. */
    final class Call {
        final Header header;
        private final boolean inBackground;
        private @Nullable Thread thread;
        private boolean interrupted;
        private boolean signalled;
        private boolean interruptible;
        private boolean mayWait;
        private Runnable onKilled = () -> {};

        private Call(Header header, boolean inBackground) {
            this.inBackground = inBackground;
            this.header = header;
        }

        /** This thread serves it from now on. */
        synchronized void begin() {
            thread = Thread.currentThread();
            if (interrupted) {
                thread.interrupt();
            }
        }

        /** Lets it wait for a lock, or ends that wait so that another can have the thread. */
        synchronized void allowWait(boolean allowed) {
            mayWait = allowed;
            if (!allowed && interruptible && thread != null) {
                thread.interrupt();
            }
        }

        synchronized boolean isSignalled() {
            return signalled;
        }

        synchronized boolean isKilled() {
            return interrupted;
        }

        /** Runs a short task when its program is found to be dying, perhaps at once. */
        synchronized void whenKilled(Runnable task) {
            onKilled = task;
            if (interrupted) {
                task.run();
            }
        }

        synchronized boolean mayWait() {
            return mayWait;
        }

        void end() {
            calls.remove(header.unique());
            leave();
        }

        /** Leaves this thread without an interrupt. */
        synchronized void leave() {
            thread = null;
            boolean unused = Thread.interrupted();
        }

        /** Runs a wait that any signal ends, also an earlier one. Without the right to wait, it returns at once. */
        void interruptibly(Runnable wait) {
            synchronized (this) {
                if (!mayWait) {
                    return;
                }
                if (signalled) {
                    throw Errno.EINTR.exception();
                }
                interruptible = true;
            }
            try {
                wait.run();
            } catch (ErrnoException failed) {
                if (failed.errno() != Errno.EINTR || mayWait()) {
                    throw failed;
                }
            } finally {
                synchronized (this) {
                    interruptible = false;
                    if (!interrupted) {
                        boolean unused = Thread.interrupted();
                    }
                }
            }
        }

        private synchronized void signal() {
            signalled = true;
            if (interruptible && thread != null) {
                thread.interrupt();
            }
        }

        private synchronized void interrupt() {
            if (interrupted) {
                return;
            }
            interrupted = true;
            if (thread != null) {
                thread.interrupt();
            }
            onKilled.run();
        }
    }

    Call add(Header header, boolean inBackground) {
        Call call = new Call(header, inBackground);
        calls.put(header.unique(), call);
        return call;
    }

    /** The numbers of the requests that have no answer yet. */
    List<Long> unanswered() {
        return List.copyOf(calls.keySet());
    }

    /** The program of a request has a signal. False if the request is answered, or another thread has just read it. */
    boolean signal(long unique) {
        Call call = calls.get(unique);
        if (call == null) {
            return false;
        }
        call.signal();
        checkLater(call);
        return true;
    }

    /** Interrupts the requests of all dying programs, for a time in which no INTERRUPT is read. */
    void checkAll() {
        calls.values().stream()
                .filter(call -> !call.inBackground && isDying.test(call.header.caller()))
                .forEach(Call::interrupt);
    }

    private void checkLater(Call call) {
        var unused = timer.schedule(() -> check(call), CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void check(Call call) {
        if (!calls.containsKey(call.header.unique())) {
            return;
        }
        if (isDying.test(call.header.caller())) {
            call.interrupt();
        } else {
            checkLater(call);
        }
    }
}
