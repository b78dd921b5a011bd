package io.metroon.replica.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes the bytes of an incoming connection whose greeting has ended, before Vert.x would copy and queue them. On its event loop. */
final class LinkReader extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(LinkReader.class);

    private final Consumer<ByteBuf> onBytes;

    private LinkReader(Consumer<ByteBuf> onBytes) {
        this.onBytes = onBytes;
    }

    /** Passes all later bytes to a consumer, which must not keep the buffer, and has no context of Vert.x. */
    static void takeOver(NetSocket socket, Consumer<ByteBuf> onBytes) {
        ChannelHandlerContext vertx = ((NetSocketInternal) socket).channelHandlerContext();
        vertx.pipeline().addBefore(vertx.name(), null, new LinkReader(onBytes));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            onBytes.accept(bytes);
        } catch (RuntimeException e) {
            // Vert.x then closes the connection, which would pass for a failure of the network.
            LOG.error("a frame from {} could not be handled", context.channel().remoteAddress(), e);
            throw e;
        } finally {
            bytes.release();
        }
    }
}
