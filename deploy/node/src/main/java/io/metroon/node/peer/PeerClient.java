package io.metroon.node.peer;

import io.metroon.gateway.server.TlsBuffers;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.runtime.Responses;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientResolverConfig;
import io.vertx.core.http.HttpClientConfig;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.impl.ConnectionBase;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Sends requests to the gateways of other nodes, with what {@link PeerGuard} requires. A node must first prove that it is the expected
 * one: without TLS, another user of the machine may listen at the address of a stopped node. Thread-safe.
 */
public final class PeerClient {
    private static final int CONNECT_MILLIS = 1_000;
    private static final int PIECE_BYTES = 256 << 10;
    private static final int GREETING_BYTES_MAX = 4 << 10;
    /** By default, Vert.x keeps the old address of a node that moved for minutes. */
    private static final Duration ADDRESS_LIFE = Duration.ofSeconds(1);

    private static final Duration LINGER = Duration.ofSeconds(5);
    /**
     * As long as the pool keeps an idle connection. The handshakes for one large write take more processor time than keeping the client
     * open for minutes.
     */
    private static final Duration LINGER_WITH_TLS = Duration.ofSeconds(HttpClientOptions.DEFAULT_KEEP_ALIVE_TIMEOUT);

    private static final int OK = 200;
    private static final int REFUSED = 403;
    /** Shorter than a nonce counts. */
    private static final long NONCE_NANOS = PeerGuard.SPAN_NANOS * 4 / 5;

    private final PeerKeys keys;
    private final OnDemandClient client;
    private final long timeoutMillis;
    private final Map<Peer, Nonce> nonces = new ConcurrentHashMap<>();

    private record Nonce(String text, long heardNanos) {}

    /** A complete response. */
    public record Reply(int statusCode, MultiMap headers, Buffer body) {}

    /**
     * A client.
     *
     * @param connectionsMax to each node
     * @param timeoutMillis how long a request may wait for a connection, then take until the head of its answer, and then be silent
     */
    public PeerClient(Vertx vertx, PeerKeys keys, int connectionsMax, long timeoutMillis) {
        this.keys = keys;
        this.timeoutMillis = timeoutMillis;
        HttpClientConfig config = new HttpClientConfig(new HttpClientOptions().setConnectTimeout(CONNECT_MILLIS))
                .setResolverConfig(new ClientResolverConfig()
                        .setKeepAliveTimeout(ADDRESS_LIFE)
                        .setMaxKeepAlive(ADDRESS_LIFE));
        client = new OnDemandClient(
                vertx,
                keys.certificates() == null ? LINGER : LINGER_WITH_TLS,
                () -> vertx.httpClientBuilder()
                        .with(config)
                        .with(new PoolOptions().setHttp1MaxSize(connectionsMax))
                        .withConnectHandler(TlsBuffers::fit)
                        .build());
    }

    /** Sends a request; fails if the node doesn't answer, can't prove who it is, or answers with more bytes than a chunk has. */
    public Future<Reply> send(Peer peer, HttpMethod method, String target, Map<String, String> headers, Buffer body) {
        return proven(peer, method, target, headers, body).compose(reply -> {
            if (reply.statusCode() != REFUSED) {
                return Future.succeededFuture(reply);
            }
            // The node has started again, and has another nonce.
            nonces.remove(peer);
            return proven(peer, method, target, headers, body);
        });
    }

    private Future<Reply> proven(
            Peer peer, HttpMethod method, String target, Map<String, String> headers, Buffer body) {
        return nonceOf(peer).compose(nonce -> {
            RequestOptions options = options(peer, method, target)
                    .putHeader(PeerGuard.CLUSTER, keys.cluster())
                    .putHeader(PeerGuard.PROOF, keys.ofRequest(nonce, method, target));
            headers.forEach(options::putHeader);
            return client.use(
                    http -> http.request(options).compose(request -> exchange(request, body, Chunk.BYTES_MAX)));
        });
    }

    /** The nonce of a node that has proved who it is; any text without a secret. */
    private Future<String> nonceOf(Peer peer) {
        Nonce known = nonces.get(peer);
        if (keys.secret().isNone() || (known != null && System.nanoTime() - known.heardNanos() < NONCE_NANOS)) {
            return Future.succeededFuture(known == null ? "" : known.text());
        }
        String own = PeerKeys.nonce();
        RequestOptions options = options(peer, HttpMethod.GET, PeerGuard.NONCES + '/' + own);
        return client.use(http -> http.request(options).compose(this::greeting)).compose(reply -> {
            String[] told = reply.body().toString().split(" ", 2);
            if (reply.statusCode() != OK
                    || told.length < 2
                    || !PeerKeys.isEqual(told[1], keys.ofNode(peer.node(), own, told[0]))) {
                return Future.failedFuture("whoever answers as " + peer + " can't prove it");
            }
            nonces.put(peer, new Nonce(told[0], System.nanoTime()));
            return Future.succeededFuture(told[0]);
        });
    }

    private RequestOptions options(Peer peer, HttpMethod method, String target) {
        RequestOptions options = new RequestOptions()
                .setMethod(method)
                .setHost(peer.http().urlHost())
                .setPort(peer.http().port())
                .setURI(target)
                .setConnectTimeout(timeoutMillis) // includes waiting for a free connection
                .setIdleTimeout(timeoutMillis);
        return keys.certificates() == null
                ? options
                : options.setSsl(true).setSslOptions(keys.certificates().toGateways());
    }

    /** Anybody may answer this request, so its bytes and its whole time are limited. */
    private Future<Reply> greeting(HttpClientRequest request) {
        return exchange(request, Buffer.buffer(), GREETING_BYTES_MAX)
                .timeout(timeoutMillis, TimeUnit.MILLISECONDS)
                .onFailure(failure -> request.reset());
    }

    private Future<Reply> exchange(HttpClientRequest request, Buffer body, int replyBytesMax) {
        return send(request, body)
                .compose(response -> Responses.body(response, replyBytesMax, timeoutMillis)
                        .map(whole -> new Reply(response.statusCode(), response.headers(), whole)))
                .onFailure(failure -> abort(request));
    }

    /** HTTP and TLS would close only when their bytes are sent. While the other node reads nothing, those keep the whole body. */
    private static void abort(HttpClientRequest request) {
        if (request.connection() instanceof ConnectionBase connection) {
            ChannelHandlerContext lowest = connection.channel().pipeline().firstContext();
            if (lowest != null) {
                ChannelFuture unused = lowest.close();
            }
        }
    }

    private static Future<HttpClientResponse> send(HttpClientRequest request, Buffer body) {
        if (body.length() == 0) {
            return request.send();
        }
        request.putHeader("Content-Type", "application/octet-stream")
                .putHeader("Content-Length", Integer.toString(body.length()));
        write(request, body);
        return request.response();
    }

    /** Netty would allocate and clear native memory for a whole chunk. It takes that for a piece from a pool. */
    private static void write(HttpClientRequest request, Buffer rest) {
        if (rest.length() <= PIECE_BYTES) {
            request.end(rest);
        } else {
            request.write(rest.slice(0, PIECE_BYTES))
                    .onSuccess(gone -> write(request, rest.slice(PIECE_BYTES, rest.length())));
        }
    }
}
