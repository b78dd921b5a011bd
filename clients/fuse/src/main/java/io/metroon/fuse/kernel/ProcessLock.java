package io.metroon.fuse.kernel;

import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/**
 * A lock of a file that ends as soon as its process is killed.
 *
 * <p>A thread of a killed mount can be stuck in a notification until another process serves, and keeps all descriptors open meanwhile. So
 * this lock's descriptor is only in the table of a thread that does nothing else.
 */
public final class ProcessLock implements AutoCloseable {
    private static final int O_RDWR_CREAT_CLOEXEC = 02000102;
    private static final int O_RDONLY_CLOEXEC = 02000000;
    private static final int LOCK_SH = 1;
    private static final int LOCK_EX = 2;
    private static final int LOCK_NB = 4;

    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    /** Waits for the lock. */
    public ProcessLock(Path file) throws IOException {
        this(lock(file, LOCK_EX));
    }

    /** Waits only for a holder that is alone. */
    static ProcessLock shared(Path file) throws IOException {
        return new ProcessLock(lock(file, LOCK_SH));
    }

    /** An ordinary descriptor with the lock, for the caller to close; empty if another has a lock. */
    static OptionalInt tryAlone(Path file) throws IOException {
        try {
            return OptionalInt.of(lock(file, LOCK_EX | LOCK_NB));
        } catch (Syscalls.Failure refused) {
            if (refused.error != Errno.EAGAIN.number) {
                throw refused;
            }
            return OptionalInt.empty();
        }
    }

    private ProcessLock(int descriptor) {
        CompletableFuture<Boolean> copied = new CompletableFuture<>();
        Thread holder = new Thread(
                () -> {
                    copied.complete(Syscalls.keepOnly(descriptor));
                    closed.join();
                    Syscalls.close(descriptor);
                    released.complete(true);
                },
                "fuse-lock");
        holder.setDaemon(true);
        holder.start();
        if (copied.join()) {
            Syscalls.close(descriptor);
        }
    }

    /** False also if the file can't be opened. */
    public static boolean isHeld(Path file) {
        try {
            Syscalls.close(lock(file, LOCK_SH | LOCK_NB));
            return false;
        } catch (IOException failed) {
            return failed instanceof Syscalls.Failure refused && refused.error == Errno.EAGAIN.number;
        }
    }

    private static int lock(Path file, int how) throws IOException {
        int descriptor = open(file);
        try {
            Syscalls.call("flock", descriptor, how);
            return descriptor;
        } catch (IOException failed) {
            Syscalls.close(descriptor);
            throw failed;
        }
    }

    /** NFS locks only files that are open for writing. A local disk that has turned read-only locks others too. */
    private static int open(Path file) throws IOException {
        try {
            return Syscalls.call("open", Syscalls.path(file), O_RDWR_CREAT_CLOEXEC, 0600);
        } catch (Syscalls.Failure refused) {
            if (refused.error != Errno.EROFS.number) {
                throw refused;
            }
            return Syscalls.call("open", Syscalls.path(file), O_RDONLY_CLOEXEC, 0);
        }
    }

    @Override
    public void close() {
        closed.complete(true);
        released.join();
    }
}
