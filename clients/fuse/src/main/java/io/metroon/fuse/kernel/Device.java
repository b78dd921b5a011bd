package io.metroon.fuse.kernel;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A descriptor of {@code /dev/fuse}. Not a {@code FileChannel}: that would let one thread at a time read or write, and an
 * interrupt would close it.
 */
final class Device implements Channel {
    static final int F_SETFL = 4;
    static final int O_NONBLOCK = 04000;
    /** The JVM handles it, and does nothing. */
    private static final int SIGPIPE = 13;

    private static final int O_RDWR = 2;
    private static final int O_CLOEXEC = 02000000;
    private static final long ABORT_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long ABORT_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    final int descriptor;

    /** The threads that receive, as pthread_t. */
    @GuardedBy("this") private final Set<Long> receivers = new HashSet<>();

    /** The descriptor is closed after the last slot, since another mount could get its number. */
    @GuardedBy("this") private int slots;

    private volatile boolean stopped;

    /** Set before {@link #closed}: the readers end. */
    private volatile boolean ending;

    private volatile boolean closed;

    Device(int descriptor) {
        this.descriptor = descriptor;
    }

    @Override
    public Slot slot(int bytes) {
        return new NativeSlot(new Memory(bytes));
    }

    /** A signal makes the kernel begin a read again, which then finds that it must not wait. */
    @Override
    public synchronized void stopReceiving() throws IOException {
        stopped = true;
        Syscalls.call("fcntl", descriptor, F_SETFL, O_NONBLOCK);
        for (long thread : receivers) {
            Syscalls.call("pthread_kill", thread, SIGPIPE);
        }
    }

    @Override
    public void startReceiving() throws IOException {
        Syscalls.call("fcntl", descriptor, F_SETFL, 0);
        stopped = false;
    }

    @Override
    public void abort(BooleanSupplier isNotifying, Supplier<List<Long>> unanswered, boolean canResend)
            throws IOException {
        try (NativeSlot slot = new NativeSlot(new Memory(Session.SLOT_BYTES))) {
            if (!slot.retained) {
                return;
            }
            // Not closed yet: a request that is handed to another thread still needs a slot for its answer.
            ending = true;
            stopReceiving();
            long began = System.nanoTime();
            while (isNotifying.getAsBoolean() && System.nanoTime() - began < ABORT_NANOS_MAX) {
                for (long request : unanswered.get()) {
                    slot.refuse(request);
                }
                if (slot.read()) {
                    slot.refuse(Header.of(slot.bytes).unique());
                } else {
                    LockSupport.parkNanos(ABORT_POLL_NANOS);
                    if (canResend) {
                        slot.resend();
                    }
                }
            }
            close();
            disconnect();
        }
        if (isNotifying.getAsBoolean()) {
            throw new IOException("programs may still wait for the aborted mount: end them with \"umount -f\"");
        }
    }

    /** Closes the device and keeps its number in use, since a slot can be held for as long as its request waits for the cluster. */
    private void disconnect() throws IOException {
        int nothing = Syscalls.call("open", "/dev/null", O_RDWR | O_CLOEXEC);
        try {
            Syscalls.call("dup3", nothing, descriptor, O_CLOEXEC);
        } finally {
            Syscalls.close(nothing);
        }
    }

    @Override
    public synchronized void close() {
        ending = true;
        if (!closed && slots == 0) {
            Syscalls.close(descriptor);
        }
        closed = true;
    }

    private synchronized boolean retain() {
        slots += closed ? 0 : 1;
        return !closed;
    }

    private synchronized long addReceiver() {
        long thread = Syscalls.function("pthread_self").invokeLong(new Object[0]);
        receivers.add(thread);
        return thread;
    }

    private synchronized void release(long receiver) {
        receivers.remove(receiver);
        if (--slots == 0 && closed) {
            Syscalls.close(descriptor);
        }
    }

    /**
     * A thread that waits for its own file system can't be killed, and would keep the device open, so the wait would never end. Therefore a new
     * thread takes its own table of descriptors, without the device.
     */
    @Override
    public void walk(List<byte[]> paths) {
        CompletableFuture.runAsync(
                        () -> {
                            if (!Syscalls.keepOnly(-1)) {
                                throw new IllegalStateException(
                                        "unshare(2): " + Syscalls.strerror(Native.getLastError()));
                            }
                            for (byte[] path : paths) {
                                Syscalls.access(path, 0);
                            }
                        },
                        task -> new Thread(task, "fuse-walk").start())
                .join();
    }

    private final class NativeSlot implements Slot {
        private final boolean retained = retain();
        private final Memory memory;
        private final ByteBuffer bytes;
        private long receiver;

        NativeSlot(Memory memory) {
            this.memory = memory;
            bytes = memory.getByteBuffer(0, memory.size()).order(ByteOrder.nativeOrder());
        }

        @Override
        public ByteBuffer bytes() {
            return bytes;
        }

        @Override
        public boolean receive() throws IOException {
            if (receiver == 0 && retained) {
                receiver = addReceiver();
            }
            while (!ending) {
                if (stopped) {
                    throw new InterruptedIOException();
                }
                if (read()) {
                    return true;
                }
                int error = Native.getLastError();
                if (ending || error == Errno.ENODEV.number) {
                    return false;
                }
                // ENOENT: the program was killed before its request could be read.
                if (error != Errno.EINTR.number && error != Errno.EAGAIN.number && error != Errno.ENOENT.number) {
                    throw new IOException("can't read from /dev/fuse: " + Syscalls.strerror(error));
                }
            }
            return false;
        }

        private boolean read() {
            long length = Syscalls.read(descriptor, Pointer.nativeValue(memory), bytes.capacity());
            bytes.clear().limit((int) Math.max(0, length));
            return length > 0;
        }

        /** The kernel ignores it if the request has an answer, or needs none. */
        private void refuse(long request) {
            Replies.error(bytes, request, Errno.ENOTCONN);
            Syscalls.write(descriptor, Pointer.nativeValue(memory), bytes.position());
        }

        private void resend() {
            Replies.begin(bytes);
            Replies.end(bytes, 0, Notifications.RESEND);
            Syscalls.write(descriptor, Pointer.nativeValue(memory), bytes.position());
        }

        @Override
        public boolean send() throws IOException {
            // Also after a close: a notification may wait for this reply, and keeps the device open meanwhile.
            if (!retained) {
                return false;
            }
            if (Syscalls.write(descriptor, Pointer.nativeValue(memory), bytes.position()) >= 0) {
                return true;
            }
            int error = Native.getLastError();
            if (error == Errno.ENOENT.number || error == Errno.ENODEV.number) {
                return false;
            }
            throw new IOException("can't write to /dev/fuse: " + Syscalls.strerror(error));
        }

        @Override
        public void close() {
            memory.close();
            if (retained) {
                release(receiver);
            }
        }
    }
}
