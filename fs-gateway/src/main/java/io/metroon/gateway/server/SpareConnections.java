package io.metroon.gateway.server;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Connections that were accepted beyond the limit, each for one request. Health checks and other nodes are served; clients are told of the
 * limit. Otherwise an orchestrator would end a node for being full, and its clients would fill the next one.
 */
public final class SpareConnections {
    private static final int SILENT_SECONDS = 10;

    /** The timer that closes a connection without a request. */
    private static final AttributeKey<Future<?>> SPARE = AttributeKey.valueOf("metroon.spare");

    private SpareConnections() {}

    /** Marks a connection that was just accepted. */
    public static void add(Channel connection, ScheduledExecutorService timers) {
        Runnable close = () -> {
            var unused = connection.close();
        };
        Future<?> timer = timers.schedule(close, SILENT_SECONDS, TimeUnit.SECONDS);
        connection.attr(SPARE).set(timer);
        connection.closeFuture().addListener(closed -> timer.cancel(false));
    }

    /** Whether a request has come by such a connection, which then stays for its answer. */
    static boolean take(HttpServerRequest request) {
        boolean isSpare = carry(request);
        if (isSpare) {
            ((ConnectionBase) request.connection()).channel().attr(SPARE).get().cancel(false);
        }
        return isSpare;
    }

    static boolean carry(HttpServerRequest request) {
        return request.connection() instanceof ConnectionBase connection
                && connection.channel().hasAttr(SPARE);
    }
}
