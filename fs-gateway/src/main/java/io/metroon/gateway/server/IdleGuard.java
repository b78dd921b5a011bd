package io.metroon.gateway.server;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.AttributeKey;
import io.vertx.core.Future;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Keeps a silent connection open while its client waits for this node. Vert.x closes any that has carried no byte for the idle timeout,
 * whichever side owes the next one. Confined to the connection's event loop.
 */
final class IdleGuard extends ChannelDuplexHandler {
    /** Work that hangs loses its connection after so many timeouts, by default an hour: its client may have vanished. */
    private static final int TIMEOUTS_MAX = 48;

    private static final AttributeKey<IdleGuard> KEY = AttributeKey.valueOf(IdleGuard.class, "guard");

    private final IdleStateHandler idle;
    /** One for each request in flight: whether its client waits for this node. */
    private final List<BooleanSupplier> waits = new ArrayList<>();

    private int timeouts;

    private IdleGuard(IdleStateHandler idle) {
        this.idle = idle;
    }

    /** Guards a new connection. */
    static void addTo(HttpConnection connection) {
        if (connection instanceof ConnectionBase base && !base.channel().hasAttr(KEY)) {
            ChannelPipeline pipeline = base.channel().pipeline();
            ChannelHandlerContext timer = pipeline.context(IdleStateHandler.class);
            if (timer != null) {
                IdleGuard guard = new IdleGuard((IdleStateHandler) timer.handler());
                pipeline.addAfter(timer.name(), null, guard);
                base.channel().attr(KEY).set(guard);
            }
        }
    }

    /**
     * Keeps the connection of a request open until some work is complete.
     *
     * @param clientWaits false while the work waits for the client, to send or to read
     */
    static <T> Future<T> during(HttpServerRequest request, Future<T> work, BooleanSupplier clientWaits) {
        IdleGuard guard = !work.isComplete() && request.connection() instanceof ConnectionBase base
                ? base.channel().attr(KEY).get()
                : null;
        if (guard == null) {
            return work;
        }
        guard.waits.add(clientWaits);
        return work.andThen(done -> guard.waits.remove(clientWaits));
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent silence) {
            timeouts = silence.isFirst() ? 1 : timeouts + 1;
            if (timeouts < TIMEOUTS_MAX && waits.stream().anyMatch(BooleanSupplier::getAsBoolean)) {
                return;
            }
        }
        context.fireUserEventTriggered(event);
    }

    /** Netty counts a write only when it is complete. After long work the client would have just the rest of a timeout to read it. */
    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        idle.resetWriteTimeout();
        var unused = context.write(message, promise);
    }
}
