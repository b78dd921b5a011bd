package io.metroon.fuse.guard;

import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.ErrnoException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;

/** Bounds the open files and directories of a mount, so that a program that leaks descriptors doesn't fill the heap. Thread-safe. */
public final class OpenLimit {
    /** An open file takes 3 KiB with its node, for which the cache drops other names. The rest is for buffers. */
    private static final int HEAP_BYTES_AN_OPEN = 4_608;

    /** The mount's own commands open its directory. */
    private static final int ROOT_RESERVE = 256;

    private final long opensMax;
    private final BiConsumer<String, Throwable> failures;
    private final AtomicBoolean reported = new AtomicBoolean();

    public OpenLimit(long heapBytes, BiConsumer<String, Throwable> failures) {
        this.opensMax = heapBytes / HEAP_BYTES_AN_OPEN;
        this.failures = failures;
    }

    /** ENFILE unless one more fits. */
    void requireRoom(int opens, boolean isRoot) {
        if (opens < opensMax + (isRoot ? ROOT_RESERVE : 0)) {
            return;
        }
        ErrnoException full = Errno.ENFILE.exception();
        if (!reported.getAndSet(true)) {
            failures.accept("opening more than " + opensMax + " files (a larger heap allows more)", full);
        }
        throw full;
    }
}
