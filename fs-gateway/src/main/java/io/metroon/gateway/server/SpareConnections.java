package io.metroon.gateway.server;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;

/**
 * Connections that were accepted beyond the limit, each for one request. Health checks and other nodes are served; clients are told of the
 * limit. Otherwise an orchestrator would end a node for being full, and its clients would fill the next one.
 */
public final class SpareConnections {
    private static final AttributeKey<Boolean> SPARE = AttributeKey.valueOf("metroon.spare");

    private SpareConnections() {}

    /** Marks a connection before its first request. */
    public static void add(Channel connection) {
        connection.attr(SPARE).set(true);
    }

    static boolean carry(HttpServerRequest request) {
        return request.connection() instanceof ConnectionBase connection
                && connection.channel().hasAttr(SPARE);
    }
}
