package io.metroon.replica.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.handler.ssl.SslHandler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the queued frames of one connection from the thread that calls, so that an acknowledgement leaves from the thread that has synced
 * the log. Netty writes only on its event loop, which would have to be woken first. Thread-safe, and never blocks.
 *
 * <p>It takes over a connection whose greeting has ended, after which the peer sends nothing on it. From then on it is the only writer, and
 * makes the records of TLS itself, with the engine of the handshake. Netty still notices the end of the connection, and gets the bytes that
 * the socket has no room for. Nothing else is written until these have left. With a native transport of Netty it gets all bytes.
 */
final class LinkWriter {
    private static final Logger LOG = LoggerFactory.getLogger(LinkWriter.class);

    /** The most for one write. The JDK copies it through native memory, which each thread keeps. */
    private static final int PIECE_BYTES = 64 << 10;

    private final NetSocket socket;
    private final Executor eventLoop;
    private final @Nullable SocketChannel channel;
    private final @Nullable SSLEngine engine;
    private final FrameQueue queue;
    private final TrafficCounters counters;
    private final ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES).flip();
    private final ByteBuffer records;

    /** What no piece has yet of the last frame. */
    private ByteBuffer frame = ByteBuffer.allocate(0);

    /** While Netty has unwritten bytes, and for good after a failure. */
    private boolean stopped;

    /** Call it on the event loop of the socket, when all earlier writes have arrived. */
    LinkWriter(NetSocket socket, FrameQueue queue, TrafficCounters counters) {
        this.socket = socket;
        this.queue = queue;
        this.counters = counters;
        ChannelHandlerContext netty = ((NetSocketInternal) socket).channelHandlerContext();
        eventLoop = netty.executor();
        channel =
                netty.channel().unsafe() instanceof AbstractNioChannel.NioUnsafe nio ? (SocketChannel) nio.ch() : null;
        // What still arrives is TLS's notice of a close or of the peer's new keys, and needs no answer.
        socket.handler(ignored -> {});
        SslHandler tls = netty.pipeline().get(SslHandler.class);
        engine = tls == null ? null : tls.engine();
        if (tls != null) {
            netty.pipeline().remove(tls);
        }
        records = ByteBuffer.allocate(
                engine == null ? 0 : PIECE_BYTES + engine.getSession().getPacketBufferSize());
    }

    /** Writes the queued frames, as far as the connection takes them. The rest follows when it has room. */
    synchronized void drain() {
        try {
            while (!stopped && (piece.hasRemaining() || gather())) {
                write(engine == null ? piece : encrypt(engine));
            }
        } catch (IOException broken) {
            LOG.debug("connection to {}: {}", socket.remoteAddress(), broken.getMessage());
            stopped = true;
            socket.close();
        }
    }

    /** Fills the next piece. Returns false if nothing waits. */
    private boolean gather() {
        piece.clear();
        while (piece.remaining() > FrameAssembler.LENGTH_BYTES && (frame.hasRemaining() || beginFrame())) {
            int count = Math.min(piece.remaining(), frame.remaining());
            piece.put(frame.array(), frame.position(), count);
            frame.position(frame.position() + count);
        }
        return piece.flip().hasRemaining();
    }

    private boolean beginFrame() {
        byte[] next = queue.poll();
        frame = ByteBuffer.wrap(next);
        if (next.length > 0) {
            piece.putInt(next.length);
            counters.framesSent.increment();
            counters.bytesSent.add(FrameAssembler.LENGTH_BYTES + (long) next.length);
        }
        return next.length > 0;
    }

    /** Turns the piece into records, as far as there is room. */
    private ByteBuffer encrypt(SSLEngine tls) throws SSLException {
        records.clear();
        while (piece.hasRemaining()) {
            SSLEngineResult result = tls.wrap(piece, records);
            if (result.bytesProduced() == 0) {
                if (records.position() == 0) {
                    throw new SSLException("TLS takes no more bytes: " + result);
                }
                break;
            }
        }
        return records.flip();
    }

    private void write(ByteBuffer bytes) throws IOException {
        if (channel != null) {
            channel.write(bytes);
        }
        if (bytes.hasRemaining()) {
            byte[] rest = new byte[bytes.remaining()];
            bytes.get(rest);
            stopped = true;
            // In a task of its own, or a queue of writes that end at once would nest.
            socket.write(Buffer.buffer(rest)).onSuccess(written -> eventLoop.execute(this::resume));
        }
    }

    private synchronized void resume() {
        stopped = false;
        drain();
    }
}
