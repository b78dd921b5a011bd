package io.metroon.client;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;

/**
 * Reads and writes sockets that don't block, through a few native buffers that all threads share. For a buffer in the heap the JDK would
 * keep native memory in each thread, and a mount has hundreds. A buffer is held for one system call, so a wait for one is short. Thread-safe.
 */
final class SocketBuffers {
    private static final int BYTES = 128 << 10;
    private static final int COUNT_MAX =
            Math.min(32, 2 + 2 * Runtime.getRuntime().availableProcessors());

    private static final Semaphore PERMITS = new Semaphore(COUNT_MAX);

    /** The one that was used last, and is in the processor's cache, comes first. */
    private static final Deque<ByteBuffer> FREE = new ConcurrentLinkedDeque<>();

    /** Takes bytes that are valid only during the call. It must neither wait nor use a socket. */
    interface Receiver {
        void receive(ByteBuffer bytes) throws IOException;
    }

    private SocketBuffers() {}

    /** Hands over what has arrived, if anything. Returns its length, or -1 at the end. */
    static int read(ReadableByteChannel channel, int bytesMax, Receiver receiver) throws IOException {
        ByteBuffer buffer = borrow();
        try {
            int count = channel.read(buffer.limit(Math.min(bytesMax, BYTES)));
            if (count > 0) {
                receiver.receive(buffer.flip());
            }
            return count;
        } finally {
            giveBack(buffer);
        }
    }

    /** Writes what the socket takes now, and returns whether that was all. */
    static boolean write(WritableByteChannel channel, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            int from = bytes.position();
            int count = Math.min(bytes.remaining(), BYTES);
            ByteBuffer buffer = borrow();
            try {
                bytes.position(
                        from + channel.write(buffer.put(0, bytes, from, count).limit(count)));
                if (buffer.hasRemaining()) {
                    return false;
                }
            } finally {
                giveBack(buffer);
            }
        }
        return true;
    }

    private static ByteBuffer borrow() {
        PERMITS.acquireUninterruptibly();
        try {
            ByteBuffer free = FREE.poll();
            return free == null ? ByteBuffer.allocateDirect(BYTES) : free.clear();
        } catch (OutOfMemoryError full) {
            PERMITS.release();
            throw full;
        }
    }

    private static void giveBack(ByteBuffer buffer) {
        try {
            FREE.push(buffer);
        } finally {
            PERMITS.release();
        }
    }
}
