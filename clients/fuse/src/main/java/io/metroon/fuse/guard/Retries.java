package io.metroon.fuse.guard;

import io.metroon.fuse.host.Host;
import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.SystemCall;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Tells the kernel's second walk of a path from its first. It walks again after one ESTALE, and gives a second one to the program. Its
 * requests don't say which walk they belong to, so the next ones of the same thread, in the same system call, are taken for the second.
 * Thread-safe.
 */
final class Retries {
    private static final int KEPT_MAX = 4_096;

    private final Host host;
    private final Map<Caller, Retry> expected = new ConcurrentHashMap<>();

    private record Retry(SystemCall call, long deadlineNanos) {}

    Retries(Host host) {
        this.host = host;
    }

    boolean isRetry(Caller caller) {
        Retry retry = expected.isEmpty() ? null : expected.get(caller);
        return retry != null && !isOver(retry) && retry.call.mayBe(host.callOf(caller));
    }

    /** Serves a request of either walk. The time that it takes isn't the kernel's. */
    <T> T serving(Caller caller, Supplier<T> request) {
        long began = host.clock().nanos();
        boolean stale = false;
        try {
            return request.get();
        } catch (ErrnoException failed) {
            stale = failed.errno() == Errno.ESTALE;
            throw failed;
        } finally {
            if (stale) {
                expect(caller);
            } else if (!expected.isEmpty()) {
                expected.computeIfPresent(
                        caller,
                        (same, retry) -> retry.deadlineNanos - began < 0
                                ? null
                                : new Retry(
                                        retry.call,
                                        Math.min(host.walkTime().toNanos(), retry.deadlineNanos - began)
                                                + host.clock().nanos()));
            }
        }
    }

    private void expect(Caller caller) {
        if (expected.size() >= KEPT_MAX) {
            expected.values().removeIf(this::isOver);
        }
        expected.put(
                caller,
                new Retry(
                        host.callOf(caller),
                        host.clock().nanos() + host.walkTime().toNanos()));
    }

    /** The walk has reached its end. Threads outside the mount's container all have the number 0, so another may still be on its way. */
    void arrived(Caller caller) {
        if (caller.pid() != 0) {
            expected.remove(caller);
        }
    }

    private boolean isOver(Retry retry) {
        return retry.deadlineNanos - host.clock().nanos() < 0;
    }
}
