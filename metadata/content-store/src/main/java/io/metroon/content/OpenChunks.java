package io.metroon.content;

import com.sun.management.UnixOperatingSystemMXBean;
import io.metroon.namespace.model.Chunk;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the files of chunks open between small reads, since opening one costs as much as reading a block. A thread takes a file out while it
 * reads, so nobody closes it meanwhile. All are closed once a second: none pins a deleted file or a disk for longer. Thread-safe.
 */
final class OpenChunks {
    /** One for all disks, since the process has one limit of descriptors. */
    static final OpenChunks OF_PROCESS =
            new OpenChunks(filesMax(), CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS));

    private final int filesMax;
    private final Executor later;
    private Map<Key, FileChannel> idle = new HashMap<>();
    private boolean closesLater;

    private record Key(Path root, Chunk chunk) {}

    /** {@code later} runs a task when the files are to be closed. */
    OpenChunks(int filesMax, Executor later) {
        this.filesMax = filesMax;
        this.later = later;
    }

    private static int filesMax() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? (int) Math.min(1_024, unix.getMaxFileDescriptorCount() / 32)
                : 0;
    }

    synchronized @Nullable FileChannel take(Path root, Chunk chunk) {
        return idle.remove(new Key(root, chunk));
    }

    /** Keeps a file, or closes it if there is no room. */
    void offer(Path root, Chunk chunk, FileChannel file) {
        synchronized (this) {
            if (idle.size() < filesMax && idle.putIfAbsent(new Key(root, chunk), file) == null) {
                if (!closesLater) {
                    closesLater = true;
                    later.execute(this::closeAll);
                }
                return;
            }
        }
        close(file);
    }

    private void closeAll() {
        Map<Key, FileChannel> all;
        synchronized (this) {
            all = idle;
            idle = new HashMap<>();
            closesLater = false;
        }
        all.values().forEach(OpenChunks::close);
    }

    static void close(@Nullable FileChannel file) {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException ignored) {
            // Nothing was written to it.
        }
    }
}
