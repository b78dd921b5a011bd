package io.metroon.fuse.kernel;

import com.sun.jna.Native;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one file in {@code /proc/PID} of the last callers open. An open costs several times as much as a read, which a lookup of each name
 * needs. A mount that may not trace its callers gets EPERM each time, for which Java's files would build an exception. Thread-safe.
 */
final class ProcFiles {
    private static final int FILES_MAX = 32;
    private static final int O_CLOEXEC = 02000000;

    private final String name;

    /** A thread takes a file out while it reads. */
    private final AtomicReferenceArray<@Nullable Open> idle = new AtomicReferenceArray<>(FILES_MAX);

    private record Open(int pid, int descriptor) {}

    ProcFiles(String name) {
        this.name = name;
    }

    /** Returns how many bytes it has read; 0 if the file is hidden, or has none there. */
    int read(int pid, long offset, byte[] into) {
        int slot = Math.floorMod(pid, FILES_MAX);
        Open open = idle.getAndSet(slot, null);
        long count = open != null && open.pid == pid ? Syscalls.pread(open.descriptor, into, into.length, offset) : 0;
        // A file can't be read once its thread has ended or its memory is freed, even if a new thread has the id.
        if (count == 0 || (count < 0 && Native.getLastError() != Errno.EPERM.number)) {
            close(open);
            open = new Open(pid, Syscalls.open(Syscalls.path(Path.of("/proc/" + pid + "/" + name)), O_CLOEXEC));
            if (open.descriptor < 0) {
                return 0;
            }
            count = Syscalls.pread(open.descriptor, into, into.length, offset);
        }
        close(idle.getAndSet(slot, open));
        return (int) Math.max(0, count);
    }

    /** Has the next read open the file again. {@code mem} stays with its memory, which a child of vfork(2) has left to its parent. */
    void forget(int pid) {
        close(idle.getAndSet(Math.floorMod(pid, FILES_MAX), null));
    }

    private static void close(@Nullable Open open) {
        if (open != null) {
            Syscalls.close(open.descriptor);
        }
    }
}
