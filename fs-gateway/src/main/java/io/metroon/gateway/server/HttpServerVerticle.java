package io.metroon.gateway.server;

import io.metroon.gateway.http.Bounds;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.VerticleBase;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.ServerSSLOptions;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** One HTTP server on one event loop; several share a port. Undeploying it lets requests in flight finish. */
public final class HttpServerVerticle extends VerticleBase {
    /** As much as one read from a socket brings. By default that is cut into pieces of 8 KiB, each an event of its own. */
    private static final int BODY_PIECE_BYTES = 64 << 10;

    private final GatewayConfig config;
    private final int port;
    private final boolean http2;
    private final Handler<HttpServerRequest> router;
    private final Dispatcher dispatcher;
    private final EncryptedConnections encrypted = new EncryptedConnections();
    private @Nullable HttpServer server;

    public HttpServerVerticle(
            GatewayConfig config, int port, boolean http2, Handler<HttpServerRequest> router, Dispatcher dispatcher) {
        this.config = config;
        this.port = port;
        this.http2 = http2;
        this.router = router;
        this.dispatcher = dispatcher;
    }

    @Override
    public Future<?> start() {
        return vertx.createHttpServer(options())
                .connectionHandler(connection -> {
                    TlsBuffers.fit(connection);
                    IdleGuard.addTo(connection);
                    encrypted.add(connection);
                })
                .invalidRequestHandler(dispatcher::refuseUndecodable)
                .requestHandler(router)
                .listen(port, GatewayConfig.listening(config.host()))
                .onSuccess(listening -> server = listening);
    }

    private HttpServerOptions options() {
        Bounds bounds = config.bounds();
        HttpServerOptions options = new HttpServerOptions()
                .setMaxInitialLineLength(bounds.requestLineBytesMax())
                .setMaxHeaderSize(bounds.headerBytesMax())
                .setInitialSettings(new Http2Settings()
                        .setMaxHeaderListSize((long) bounds.requestLineBytesMax() + bounds.headerBytesMax())
                        .setMaxConcurrentStreams(HttpServerOptions.DEFAULT_INITIAL_SETTINGS_MAX_CONCURRENT_STREAMS))
                .setMaxChunkSize(BODY_PIECE_BYTES)
                .setHttp2ClearTextEnabled(http2)
                // There are no WebSockets, and their extensions would look at each request.
                .setPerFrameWebSocketCompressionSupported(false)
                .setPerMessageWebSocketCompressionSupported(false)
                .setTcpNoDelay(true)
                .setIdleTimeout((int) bounds.idleTimeout().toMillis())
                .setIdleTimeoutUnit(TimeUnit.MILLISECONDS);
        ServerSSLOptions tls = config.access().tls();
        if (tls != null) {
            // ALPN lets clients choose HTTP/2.
            options.setSsl(true)
                    .setUseAlpn(http2)
                    .setKeyCertOptions(tls.getKeyCertOptions())
                    .setTrustOptions(tls.getTrustOptions())
                    .setClientAuth(tls.getClientAuth());
            tls.getCrlValues().forEach(options::addCrlValue);
        }
        return options;
    }

    /** Uses other certificates for new connections. */
    public Future<?> renew(ServerSSLOptions tls) {
        return server == null
                ? Future.succeededFuture()
                : server.updateSSLOptions(http2 ? tls : tls.copy().setUseAlpn(false));
    }

    /** Closes the connections whose session of TLS matches. From any thread. */
    public void closeConnections(Predicate<SSLSession> unwanted) {
        encrypted.closeIf(unwanted);
    }

    /** The port, or 0 before it listens. */
    public int actualPort() {
        return server == null ? 0 : server.actualPort();
    }

    /** Refuses new connections, lets requests in flight finish within the configured time, then closes. */
    @Override
    public Future<?> stop() {
        if (server == null) {
            return Future.succeededFuture();
        }
        return server.shutdown(config.bounds().drainTimeout().toMillis(), TimeUnit.MILLISECONDS);
    }
}
