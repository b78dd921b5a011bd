package io.metroon.fuse.kernel;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides which signals end a request.
 *
 * <p>The kernel sends INTERRUPT once, for the first signal of any kind that a waiting program gets. Programs expect EINTR
 * from a wait for a lock, but not from mkdir(2), and timers and runtimes send signals all the time. So other requests
 * go on, and are interrupted only when their program has a signal that is meant to end it.
 */
final class Interrupts {
    private static final long CHECK_MILLIS = 100;
    /** How often a program whose signals can't be seen is checked before it is taken to have given up. */
    private static final int BLIND_CHECKS = 50;

    private final Map<Long, Call> calls = new ConcurrentHashMap<>();
    private final ScheduledExecutorService timer;

    Interrupts(ScheduledExecutorService timer) {
        this.timer = timer;
    }

    /** A request from when it is read until it is answered. */
    final class Call {
        final Header header;
        private @Nullable Thread thread;
        private boolean interrupted;

        private Call(Header header) {
            this.header = header;
        }

        /** This thread serves it from now on. */
        synchronized void begin() {
            thread = Thread.currentThread();
            if (interrupted) {
                thread.interrupt();
            }
        }

        /** Leaves this thread without an interrupt. */
        synchronized void end() {
            calls.remove(header.unique());
            thread = null;
            boolean unused = Thread.interrupted();
        }

        private synchronized void interrupt() {
            interrupted = true;
            if (thread != null) {
                thread.interrupt();
            }
        }
    }

    Call add(Header header) {
        Call call = new Call(header);
        calls.put(header.unique(), call);
        return call;
    }

    /** The program of a request has a signal. False if the request is answered, or another thread has just read it. */
    boolean signal(long unique) {
        Call call = calls.get(unique);
        if (call == null) {
            return false;
        }
        if (call.header.opcode() == Opcode.SETLKW) {
            call.interrupt();
        } else {
            checkLater(call, 1);
        }
        return true;
    }

    private void checkLater(Call call, int round) {
        var unused = timer.schedule(() -> check(call, round), CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void check(Call call, int round) {
        if (!calls.containsKey(call.header.unique())) {
            return;
        }
        if (call.header.caller().isToldToEnd().orElse(round >= BLIND_CHECKS)) {
            call.interrupt();
        } else {
            checkLater(call, round + 1);
        }
    }
}
