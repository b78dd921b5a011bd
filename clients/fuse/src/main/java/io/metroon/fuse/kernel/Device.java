package io.metroon.fuse.kernel;

import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A descriptor of {@code /dev/fuse}. Not a {@code FileChannel}: that would let one thread at a time read or write, and an
 * interrupt would close it.
 */
record Device(int descriptor) implements Channel {
    private static final int CLONE_FILES = 0x400;

    @Override
    public Slot slot(int bytes) {
        return new NativeSlot(descriptor, new Memory(bytes));
    }

    /**
     * A thread that waits for its own file system can't be killed, and would keep the device open, so the wait would never end. Therefore a new
     * thread takes its own table of descriptors, without the device.
     */
    @Override
    public void walk(List<byte[]> paths) {
        CompletableFuture.runAsync(
                        () -> {
                            if (Syscalls.unshare(CLONE_FILES) != 0) {
                                throw new IllegalStateException(
                                        "unshare(2): " + Syscalls.strerror(Native.getLastError()));
                            }
                            Syscalls.close(descriptor);
                            for (byte[] path : paths) {
                                Syscalls.access(path, 0);
                            }
                        },
                        task -> new Thread(task, "fuse-walk").start())
                .join();
    }

    private static final class NativeSlot implements Slot {
        private final int descriptor;
        private final Memory memory;
        private final ByteBuffer bytes;

        NativeSlot(int descriptor, Memory memory) {
            this.descriptor = descriptor;
            this.memory = memory;
            bytes = memory.getByteBuffer(0, memory.size()).order(ByteOrder.nativeOrder());
        }

        @Override
        public ByteBuffer bytes() {
            return bytes;
        }

        @Override
        public boolean receive() throws IOException {
            while (true) {
                long length = Syscalls.read(descriptor, Pointer.nativeValue(memory), bytes.capacity());
                if (length >= 0) {
                    bytes.clear().limit((int) length);
                    return true;
                }
                int error = Native.getLastError();
                if (error == Errno.ENODEV.number) {
                    return false;
                }
                // ENOENT: the program was killed before its request could be read.
                if (error != Errno.EINTR.number && error != Errno.EAGAIN.number && error != Errno.ENOENT.number) {
                    throw new IOException("can't read from /dev/fuse: " + Syscalls.strerror(error));
                }
            }
        }

        @Override
        public boolean send() throws IOException {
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
        }
    }
}
