package io.metroon.fuse.guard;

import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.ErrnoException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;

/** Bounds the open files and directories of a mount, so that a program that leaks descriptors doesn't fill the heap. Thread-safe. */
public final class OpenLimit {
    /** The mount's own commands open its directory. */
    private static final int ROOT_RESERVE_BYTES = 256 * OpenNodes.HEAP_BYTES_AN_OPEN;

    private final long heapBytes;
    private final BiConsumer<String, Throwable> failures;
    private final AtomicBoolean reported = new AtomicBoolean();

    public OpenLimit(long heapBytes, BiConsumer<String, Throwable> failures) {
        this.heapBytes = heapBytes;
        this.failures = failures;
    }

    /** ENFILE unless one more fits beside those that count for so many bytes. */
    void requireRoom(long usedBytes, boolean isRoot) {
        if (usedBytes + OpenNodes.HEAP_BYTES_AN_OPEN <= heapBytes + (isRoot ? ROOT_RESERVE_BYTES : 0)) {
            return;
        }
        ErrnoException full = Errno.ENFILE.exception();
        if (!reported.getAndSet(true)) {
            failures.accept("opening more files than the heap has room for (a larger one allows more)", full);
        }
        throw full;
    }
}
