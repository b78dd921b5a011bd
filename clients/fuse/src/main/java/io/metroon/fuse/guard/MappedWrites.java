package io.metroon.fuse.guard;

import io.metroon.fuse.kernel.Errno;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * The writes of mapped pages to one open file. Before Linux 6.16, a page counts as clean once its write is queued. Neither munmap(2) nor a drop
 * waits for that write, and other requests pass it. The queue can't be seen, but while it has writes, some are running. Thread-safe.
 */
final class MappedWrites {
    /** Far more than the kernel takes from one reply to its next write. */
    private static final Duration QUIET = Duration.ofMillis(100);

    private final AtomicInteger running = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();

    void run(int length, Runnable write) {
        running.incrementAndGet();
        bytes.addAndGet(length);
        try {
            write.run();
        } finally {
            running.decrementAndGet();
        }
    }

    boolean haveBegun() {
        return bytes.get() > 0;
    }

    /** Waits until they pause. The queue has a page at most twice, so further writes are of a program that goes on. */
    void awaitQueued(long fileBytes) {
        long first = bytes.get();
        for (boolean busy = true; busy && (bytes.get() - first) / 2 <= fileBytes; ) {
            long before = bytes.get();
            busy = running.get() > 0;
            LockSupport.parkNanos(QUIET.toNanos());
            if (Thread.currentThread().isInterrupted()) {
                throw Errno.EINTR.exception();
            }
            busy |= bytes.get() > before;
        }
    }
}
