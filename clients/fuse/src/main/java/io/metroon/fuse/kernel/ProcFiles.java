package io.metroon.fuse.kernel;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/** Keeps one file in {@code /proc/PID} of the last callers open. An open costs several times as much as a read, which a lookup of each name needs. Thread-safe. */
final class ProcFiles {
    private static final int FILES_MAX = 32;

    private final String name;

    /** A thread takes a file out while it reads. */
    private final AtomicReferenceArray<@Nullable Open> idle = new AtomicReferenceArray<>(FILES_MAX);

    private record Open(int pid, RandomAccessFile file) {}

    ProcFiles(String name) {
        this.name = name;
    }

    /** Returns how many bytes it has read; 0 if the file is hidden, or has none there. */
    int read(int pid, long offset, byte[] into) {
        int slot = Math.floorMod(pid, FILES_MAX);
        Open open = idle.getAndSet(slot, null);
        // A file can't be read once its thread has ended or its memory is freed, even if a new thread has the id.
        int count = open != null && open.pid == pid ? read(open, offset, into) : 0;
        if (count == 0) {
            close(open);
            try {
                open = new Open(pid, new RandomAccessFile("/proc/" + pid + "/" + name, "r"));
            } catch (IOException hidden) {
                return 0;
            }
            count = read(open, offset, into);
        }
        close(idle.getAndSet(slot, open));
        return count;
    }

    /** Has the next read open the file again. {@code mem} stays with its memory, which a child of vfork(2) has left to its parent. */
    void forget(int pid) {
        close(idle.getAndSet(Math.floorMod(pid, FILES_MAX), null));
    }

    private static int read(Open open, long offset, byte[] into) {
        try {
            open.file.seek(offset);
            return Math.max(0, open.file.read(into));
        } catch (IOException hidden) {
            return 0;
        }
    }

    private static void close(@Nullable Open open) {
        try {
            if (open != null) {
                open.file.close();
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
