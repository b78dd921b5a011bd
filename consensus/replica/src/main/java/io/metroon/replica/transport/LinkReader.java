package io.metroon.replica.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.handler.ssl.SslHandler;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads an incoming connection whose greeting has ended, on a thread of its own. That thread waits in the read itself, so a message takes one
 * system call and little code. An event loop needs two, and its selector and pipeline take longer than the core's step.
 *
 * <p>The event loop reads until {@link #startThread}, and for good with a native transport of Netty or without a permit for a thread. The
 * thread takes the socket from Netty, with the engine of TLS and the part of a record that has arrived. Netty's channel then serves only to close
 * the connection, from either side, and to tell of that.
 */
final class LinkReader extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(LinkReader.class);

    /** The most for one read; several records of TLS. */
    private static final int PIECE_BYTES = 64 << 10;

    private final ChannelHandlerContext vertx;
    private final Channel channel;
    private final Consumer<ByteBuffer> onBytes;

    /** Set when Netty has stopped reading. What it passes on from then is the beginning of a record. */
    private @Nullable ByteBuffer unread;

    /**
     * Passes all later bytes to a consumer, from one thread at a time. Call it on the event loop of the socket. From then on only the
     * channel's own future tells of a close.
     *
     * @param onBytes must not keep the buffer, and has no context of Vert.x
     */
    LinkReader(NetSocket socket, Consumer<ByteBuffer> onBytes) {
        this.onBytes = onBytes;
        vertx = ((NetSocketInternal) socket).channelHandlerContext();
        channel = vertx.channel();
        vertx.pipeline().addBefore(vertx.name(), null, this);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            if (unread == null) {
                pass(bytes.nioBuffer());
            } else {
                unread.put(bytes.nioBuffer());
            }
        } finally {
            bytes.release();
        }
    }

    /** Leaves the event loop if a permit is free, and holds that until the connection ends. Call it there, when all writes have left. */
    void startThread(String name, Semaphore permits) {
        if (channel.unsafe() instanceof AbstractNioChannel.NioUnsafe nio && permits.tryAcquire()) {
            channel.closeFuture().addListener(_ -> permits.release());
            // Netty does this in a later task, so no handler is within a read then.
            channel.deregister().addListener(_ -> {
                if (channel.isOpen()) {
                    takeSocket((SocketChannel) nio.ch(), name);
                }
            });
        }
    }

    private void takeSocket(SocketChannel socket, String name) {
        boolean started = false;
        try {
            unread = ByteBuffer.allocate(PIECE_BYTES);
            SslHandler tls = channel.pipeline().get(SslHandler.class);
            if (tls != null) {
                channel.pipeline().remove(tls);
            }
            // It would write before a close.
            channel.pipeline().remove(vertx.handler());
            Thread.ofPlatform().daemon().name(name).start(new Reads(socket, tls == null ? null : tls.engine(), unread));
            started = true;
        } finally {
            if (!started) {
                var _ = channel.close();
            }
        }
    }

    private void pass(ByteBuffer bytes) {
        try {
            onBytes.accept(bytes);
        } catch (RuntimeException e) {
            // Otherwise the close would pass for a failure of the network.
            LOG.error("a frame from {} could not be handled", channel.remoteAddress(), e);
            var _ = channel.close();
        }
    }

    private final class Reads implements Runnable {
        private final SocketChannel socket;
        private final @Nullable SSLEngine engine;
        private final ByteBuffer arrived;
        private final ByteBuffer plain;

        Reads(SocketChannel socket, @Nullable SSLEngine engine, ByteBuffer arrived) {
            this.socket = socket;
            this.engine = engine;
            this.arrived = arrived;
            // The engine wants room also for the record that has only begun.
            plain = ByteBuffer.allocate(engine == null ? 0 : 2 * PIECE_BYTES);
        }

        @Override
        public void run() {
            try {
                socket.configureBlocking(true);
                while (readPiece()) {
                    // A method that is called once is interpreted until its loop has run 60,000 times.
                }
            } catch (IOException broken) {
                LOG.debug("connection from a peer: {}", broken.toString());
            } finally {
                var _ = channel.close();
            }
        }

        /** False at the end of the connection. */
        private boolean readPiece() throws IOException {
            if (socket.read(arrived) < 0) {
                return false;
            }
            arrived.flip();
            if (engine == null) {
                pass(arrived);
                arrived.clear();
                return true;
            }
            pass(decrypt(engine));
            arrived.compact();
            return !engine.isInboundDone();
        }

        /** The content of the records that are complete. */
        private ByteBuffer decrypt(SSLEngine tls) throws IOException {
            plain.clear();
            for (Status status = Status.OK; status == Status.OK && arrived.hasRemaining(); ) {
                SSLEngineResult result = tls.unwrap(arrived, plain);
                status = result.getStatus();
                if (status == Status.OK && result.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
                    answer(tls);
                }
            }
            return plain.flip();
        }

        /** The engine reads no further before it has answered a change of keys. */
        private void answer(SSLEngine tls) throws IOException {
            for (Runnable task = tls.getDelegatedTask(); task != null; task = tls.getDelegatedTask()) {
                task.run();
            }
            while (tls.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
                ByteBuffer record = ByteBuffer.allocate(tls.getSession().getPacketBufferSize());
                if (tls.wrap(ByteBuffer.allocate(0), record).getStatus() != Status.OK) {
                    throw new SSLException("the TLS session has ended");
                }
                socket.write(record.flip());
            }
        }
    }
}
