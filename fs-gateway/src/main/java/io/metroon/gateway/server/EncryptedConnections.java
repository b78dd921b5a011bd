package io.metroon.gateway.server;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import javax.net.ssl.SSLSession;

/** The open connections of a server that have TLS, so that they can end with their certificates. Thread-safe. */
final class EncryptedConnections {
    /** By the place of TLS in their pipelines. */
    private final Map<ChannelHandlerContext, SSLSession> open = new ConcurrentHashMap<>();

    /** Takes a connection after its handshake. */
    void add(HttpConnection connection) {
        ChannelHandlerContext tls = connection instanceof ConnectionBase base
                ? base.channel().pipeline().context(SslHandler.class)
                : null;
        if (tls != null) {
            open.put(tls, connection.sslSession());
            ChannelFuture unused = tls.channel().closeFuture().addListener(closed -> open.remove(tls));
        }
    }

    /** Closes those whose session matches. */
    void closeIf(Predicate<SSLSession> unwanted) {
        open.forEach((tls, session) -> {
            if (unwanted.test(session)) {
                // Below HTTP and TLS, which would wait for open streams and for the client to read.
                ChannelFuture unused = tls.close();
            }
        });
    }
}
