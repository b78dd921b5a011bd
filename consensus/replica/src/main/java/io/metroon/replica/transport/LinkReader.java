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
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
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
 * <p>The event loop reads until {@link #startThread}, and for good with a native transport of Netty or if no thread can be had. The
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

    /** Leaves the event loop if a thread can be had, and holds its permit until the connection ends. Call it there, when all writes have left. */
    void startThread(ThreadFactory threads, Semaphore permits) {
        if (!(channel.unsafe() instanceof AbstractNioChannel.NioUnsafe nio) || !permits.tryAcquire()) {
            return;
        }
        CompletableFuture<Reads> handed = new CompletableFuture<>();
        try {
            threads.newThread(() -> readAll(handed)).start();
        } catch (OutOfMemoryError noThread) {
            LOG.warn(
                    "no thread can be started for the connection from {}: {}",
                    channel.remoteAddress(),
                    noThread.toString());
            permits.release();
            return;
        }
        channel.closeFuture().addListener(_ -> {
            permits.release();
            handed.cancel(false);
        });
        // Netty does this in a later task, so no handler is within a read then.
        channel.deregister().addListener(_ -> {
            var _ = handed.completeAsync(() -> takeSocket((SocketChannel) nio.ch()), Runnable::run);
        });
    }

    private Reads takeSocket(SocketChannel socket) {
        ByteBuffer arrived = ByteBuffer.allocate(PIECE_BYTES);
        unread = arrived;
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls != null) {
            channel.pipeline().remove(tls);
        }
        // It would write before a close.
        channel.pipeline().remove(vertx.handler());
        return new Reads(socket, tls == null ? null : tls.engine(), arrived);
    }

    private void readAll(CompletableFuture<Reads> handed) {
        try {
            Reads reads = handed.join();
            reads.socket.configureBlocking(true);
            while (reads.readPiece()) {
                // A method that is called once is interpreted until its loop has run 60,000 times.
            }
        } catch (IOException | CancellationException ended) {
            LOG.debug("connection from a peer: {}", ended.toString());
        } finally {
            var _ = channel.close();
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

    private final class Reads {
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

        /** False at the end of the connection. */
        boolean readPiece() throws IOException {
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
