package io.metroon.cli.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * The requests that the kernel has for a mount. Before Linux 6.16, munmap(2) only queues the writes of its pages. They keep no mount busy, and an
 * unmount discards them.
 *
 * @param waiting the file of fusectl that counts them
 */
record KernelQueue(Path waiting) {
    private static final Duration LOOK = Duration.ofMillis(10);

    /** The queue of the file system with a minor number. */
    static KernelQueue of(String minor) {
        return new KernelQueue(Path.of("/sys/fs/fuse/connections", minor, "waiting"));
    }

    /** Waits until it is empty, or has not got shorter for {@code stallTimeout}: a program may wait for a lock, or go on writing. */
    void awaitEmpty(Duration stallTimeout) {
        long shortest = Long.MAX_VALUE;
        long untilNanos = 0;
        for (long length = length(); length > 0; length = length()) {
            if (length < shortest) {
                shortest = length;
                untilNanos = System.nanoTime() + stallTimeout.toNanos();
            } else if (System.nanoTime() - untilNanos >= 0) {
                return;
            }
            LockSupport.parkNanos(LOOK.toNanos());
        }
    }

    private long length() {
        try {
            return Long.parseLong(Files.readString(waiting).strip());
        } catch (IOException withoutFusectl) {
            return 0;
        }
    }
}
