package io.metroon.fuse.plain;

import io.metroon.fuse.cache.Node;
import io.metroon.fuse.kernel.Errno;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import java.util.function.Supplier;

/** Keeps requests apart that the kernel lets run together. A thread passes the gate of a node before that of renames. */
public final class Gates {
    /** The gate of renames only saves attempts. A request goes on without it, rather than behind one that waits for the cluster. */
    private static final long RENAMES_WAIT_MILLIS = 200;

    /** Of the nodes that have a request. */
    private final Map<Node, Gate> gates = new HashMap<>();

    private final ReadWriteLock renames = new ReentrantReadWriteLock(true);

    private static final class Gate {
        final ReadWriteLock lock = new ReentrantReadWriteLock();
        int requests;
    }

    /** Readers get a handle just before their file loses its name. One whose open was under way then would get none. */
    <T> T opening(Node node, Supplier<T> open) {
        return passing(node, ReadWriteLock::readLock, open);
    }

    <T> T removing(Node node, Supplier<T> removal) {
        return passing(node, ReadWriteLock::writeLock, removal);
    }

    <T> T renaming(Supplier<T> rename) {
        return ifSoonFree(renames.readLock(), rename);
    }

    /** For a request whose path a rename has overtaken. A series of renames could overtake each of its attempts. */
    <T> T withoutRenames(Supplier<T> attempt) {
        return ifSoonFree(renames.writeLock(), attempt);
    }

    private <T> T passing(Node node, Function<ReadWriteLock, Lock> side, Supplier<T> call) {
        Gate gate;
        synchronized (gates) {
            gate = gates.computeIfAbsent(node, first -> new Gate());
            gate.requests++;
        }
        try {
            return holding(side.apply(gate.lock), call);
        } finally {
            synchronized (gates) {
                if (--gate.requests == 0) {
                    gates.remove(node);
                }
            }
        }
    }

    private static <T> T ifSoonFree(Lock lock, Supplier<T> call) {
        boolean held;
        try {
            held = lock.tryLock(RENAMES_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException gaveUp) {
            throw Errno.EINTR.exception();
        }
        try {
            return call.get();
        } finally {
            if (held) {
                lock.unlock();
            }
        }
    }

    /** EINTR if the program gives up before it has the lock. */
    public static <T> T holding(Lock lock, Supplier<T> call) {
        try {
            lock.lockInterruptibly();
        } catch (InterruptedException gaveUp) {
            throw Errno.EINTR.exception();
        }
        try {
            return call.get();
        } finally {
            lock.unlock();
        }
    }
}
