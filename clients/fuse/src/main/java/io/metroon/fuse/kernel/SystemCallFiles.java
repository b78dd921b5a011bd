package io.metroon.fuse.kernel;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/** Keeps {@code /proc/PID/syscall} of the last callers open. An open costs several times as much as a read, which a lookup of each name needs. Thread-safe. */
final class SystemCallFiles {
    private static final int FILES_MAX = 32;
    private static final int LINE_BYTES_MAX = 256;

    /** A thread takes a file out while it reads. */
    private final AtomicReferenceArray<@Nullable Open> idle = new AtomicReferenceArray<>(FILES_MAX);

    private record Open(int pid, RandomAccessFile file) {}

    /** Empty if the call can't be seen. */
    String read(int pid) {
        int slot = Math.floorMod(pid, FILES_MAX);
        Open open = idle.getAndSet(slot, null);
        // The file of a thread that has ended can't be read, even if a new one has its id.
        String line = open != null && open.pid == pid ? line(open) : "";
        if (line.isEmpty()) {
            close(open);
            try {
                open = new Open(pid, new RandomAccessFile("/proc/" + pid + "/syscall", "r"));
            } catch (IOException hidden) {
                return "";
            }
            line = line(open);
        }
        close(idle.getAndSet(slot, open));
        return line;
    }

    private static String line(Open open) {
        byte[] bytes = new byte[LINE_BYTES_MAX];
        try {
            open.file.seek(0);
            return new String(bytes, 0, Math.max(0, open.file.read(bytes)), StandardCharsets.ISO_8859_1);
        } catch (IOException hidden) {
            return "";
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
