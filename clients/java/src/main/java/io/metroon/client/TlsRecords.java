package io.metroon.client;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;

/** Moves the records of an {@link SSLEngine} to and from a socket that doesn't block. For one thread at a time. */
final class TlsRecords {
    /** Room for one record. */
    private static final int RECORD_BYTES = 19 << 10;

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final SSLEngine engine;
    private final SocketChannel channel;

    /** Both are ready to be read from. */
    private final ByteBuffer in = ByteBuffer.allocate(RECORD_BYTES).flip();

    private ByteBuffer out = ByteBuffer.allocate(RECORD_BYTES).flip();
    private final ByteBuffer plain = ByteBuffer.allocate(RECORD_BYTES);

    TlsRecords(SSLEngine engine, SocketChannel channel) throws SSLException {
        this.engine = engine;
        this.channel = channel;
        engine.beginHandshake();
    }

    /** Goes on with the handshake. Returns the operation of a {@link SelectionKey} that it has to wait for, or 0 at its end. */
    int shakeHands() throws IOException {
        while (write(NOTHING)) {
            if (engine.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING) {
                return 0;
            }
            Status status = unwrap(plain.clear());
            int count = status == Status.BUFFER_UNDERFLOW ? fill() : 1;
            if (status == Status.CLOSED || count < 0) {
                throw new EOFException("the connection was closed during the TLS handshake");
            } else if (count == 0) {
                return SelectionKey.OP_READ;
            }
        }
        return SelectionKey.OP_WRITE;
    }

    /** As {@link Connection#write}. It also sends what the engine has to say by itself. */
    boolean write(ByteBuffer bytes) throws IOException {
        while (SocketBuffers.write(channel, out)) {
            if (!needsWrap(bytes)) {
                return true;
            }
            int recordBytes = engine.getSession().getPacketBufferSize();
            out = out.capacity() < recordBytes ? ByteBuffer.allocate(recordBytes) : out.clear();
            while (needsWrap(bytes) && out.remaining() >= recordBytes) {
                SSLEngineResult result = runTasks(engine.wrap(bytes, out));
                if (result.getStatus() != Status.OK || result.bytesProduced() == 0) {
                    throw new SSLException("the TLS session has ended");
                }
            }
            out.flip();
        }
        return false;
    }

    private boolean needsWrap(ByteBuffer bytes) {
        return bytes.hasRemaining() || engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP;
    }

    /** As {@link Connection#read}. After 0, only the socket can bring more. */
    int read(SocketBuffers.Receiver receiver) throws IOException {
        plain.clear();
        while (true) {
            if (unwrap(plain) == Status.OK) {
                continue;
            } else if (plain.position() > 0) {
                receiver.receive(plain.flip());
                return plain.limit();
            }
            int count = engine.isInboundDone() ? -1 : fill();
            if (count <= 0) {
                return count;
            }
        }
    }

    private Status unwrap(ByteBuffer into) throws IOException {
        if (!in.hasRemaining()) {
            return Status.BUFFER_UNDERFLOW;
        }
        SSLEngineResult result = runTasks(engine.unwrap(in, into));
        if (result.getStatus() == Status.OK && result.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
            // The engine reads no further before it has answered.
            return write(NOTHING) ? Status.OK : Status.BUFFER_UNDERFLOW;
        }
        return result.getStatus();
    }

    private int fill() throws IOException {
        int count = SocketBuffers.read(channel, in.compact().remaining(), in::put);
        in.flip();
        return count;
    }

    private SSLEngineResult runTasks(SSLEngineResult result) {
        if (result.getHandshakeStatus() == HandshakeStatus.NEED_TASK) {
            for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
                task.run();
            }
        }
        return result;
    }
}
