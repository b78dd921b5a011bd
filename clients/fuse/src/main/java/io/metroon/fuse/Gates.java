package io.metroon.fuse;

import io.metroon.fuse.kernel.Errno;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Keeps requests apart that the kernel lets run together. A thread passes the gate of a node before that of renames. */
final class Gates {
    private final ReadWriteLock[] locks =
            Stream.generate(ReentrantReadWriteLock::new).limit(1_024).toArray(ReadWriteLock[]::new);

    private final ReadWriteLock renames = new ReentrantReadWriteLock(true);

    /** Readers get a handle just before their file loses its name. One whose open was under way then would get none. */
    <T> T opening(Node node, Supplier<T> open) {
        return holding(of(node).readLock(), open);
    }

    <T> T removing(Node node, Supplier<T> removal) {
        return holding(of(node).writeLock(), removal);
    }

    <T> T renaming(Supplier<T> rename) {
        return holding(renames.readLock(), rename);
    }

    /** For a request whose path a rename has overtaken. A series of renames could overtake each of its attempts. */
    <T> T withoutRenames(Supplier<T> attempt) {
        return holding(renames.writeLock(), attempt);
    }

    /** Nodes share a fixed number of locks. */
    private ReadWriteLock of(Node node) {
        return locks[Math.floorMod(node.id, locks.length)];
    }

    /** EINTR if the program gives up before it has the lock. */
    static <T> T holding(Lock lock, Supplier<T> call) {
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
