package io.metroon.replica.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioChannelOption;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;
import java.util.function.Consumer;
import jdk.net.ExtendedSocketOptions;

/**
 * Takes the bytes of an incoming connection whose greeting has ended, before Vert.x would copy and queue them. On its event loop.
 *
 * <p>Answers leave on another connection. So Linux takes this one for a bulk transfer, and acknowledges each frame with a packet of its own,
 * within the read. This class asks for delayed acknowledgements. No sender waits for them, since all have TCP_NODELAY.
 */
final class LinkReader extends ChannelInboundHandlerAdapter {
    private static final ChannelOption<Boolean> QUICK_ACKS = NioChannelOption.of(ExtendedSocketOptions.TCP_QUICKACK);

    /** Linux forgets the option whenever the connection pauses. */
    private static final int READS_BETWEEN_REMINDERS = 32;

    private final Consumer<ByteBuf> onBytes;
    private int reads;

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
        } finally {
            bytes.release();
        }
        if (++reads % READS_BETWEEN_REMINDERS == 0 && context.channel().isOpen()) {
            // Does nothing on other systems.
            context.channel().config().setOption(QUICK_ACKS, false);
        }
    }
}
