package io.metroon.fuse.kernel;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** The device of FUSE for a test that writes the requests itself. An empty request unmounts. */
final class ScriptedChannel implements Channel {
    final BlockingQueue<byte[]> requests = new LinkedBlockingQueue<>();
    final BlockingQueue<ByteBuffer> replies = new LinkedBlockingQueue<>();
    final AtomicInteger closedSlots = new AtomicInteger();

    @Override
    public Slot slot(int size) {
        return new Channel.Slot() {
            private final ByteBuffer bytes = little(size);

            @Override
            public ByteBuffer bytes() {
                return bytes;
            }

            @Override
            public boolean receive() throws IOException {
                try {
                    byte[] request = requests.take();
                    bytes.clear().put(request).flip();
                    if (request.length == 0) {
                        requests.add(request);
                    }
                    return request.length > 0;
                } catch (InterruptedException stray) {
                    throw new IOException(stray);
                }
            }

            @Override
            public boolean send() {
                return replies.add(little(bytes.position())
                        .put(bytes.slice(0, bytes.position()))
                        .flip());
            }

            @Override
            public void close() {
                closedSlots.incrementAndGet();
            }
        };
    }

    static ByteBuffer little(int size) {
        return ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
    }

    void send(int opcode, long unique, byte[] body) {
        send(opcode, unique, 0, body);
    }

    void send(int opcode, long unique, int pid, byte[] body) {
        int length = Header.BYTES + body.length;
        ByteBuffer header = little(length)
                .putInt(length)
                .putInt(opcode)
                .putLong(unique)
                .putLong(1)
                .putInt(32, pid);
        requests.add(all(header.position(Header.BYTES).put(body)));
    }

    static byte[] all(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.capacity()];
        buffer.get(0, bytes);
        return bytes;
    }
}
