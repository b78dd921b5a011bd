package io.metroon.client;

import io.netty.buffer.Unpooled;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.dns.AddressResolverOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.ClientResolverConfig;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientConfig;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * HTTP/1.1 with the Vert.x client on one event loop. With 64 requests in flight, a request takes 17 µs of processor
 * time; with {@code java.net.http} it took 240 µs.
 */
final class VertxTransport implements Transport {
    /** A node that is up accepts connections faster than this. */
    private static final int CONNECT_MILLIS_MAX = 1_000;

    /** By default, Vert.x keeps the old address of a node that moved for minutes, longer than a mount waits. */
    private static final Duration ADDRESS_LIFE = Duration.ofSeconds(3);

    private static final int WAITING_MAX = 10_000;

    private static final int STREAMS_MAX = 10_000;
    /** More than two of the intervals at which nodes say that they are there. */
    private static final Duration STREAM_IDLE = Duration.ofSeconds(35);

    /** The largest piece that is read from a connection at once. */
    private static final int CHUNK_BYTES = 64 << 10;

    private static final int WRITTEN_BYTES = 256 << 10;
    private static final int ONE_ARRAY_BYTES_MAX = Operation.Read.LENGTH_MAX + (1 << 20);

    private static final HttpCall READY = HttpCall.get("/health/ready", Map.of());

    private final Vertx vertx;
    private final Context context;
    private final HttpClient http;
    private final HttpClient streams;
    private final ClientSSLOptions tls;

    /**
     * A transport with its own event loop.
     *
     * @param connectionsMax connections to one endpoint, 1 or more; {@value #WAITING_MAX} further requests may wait
     * @param tls for {@code https://}
     */
    VertxTransport(int connectionsMax, Tls tls) {
        this(connectionsMax, tls, new AddressResolverOptions());
    }

    VertxTransport(int connectionsMax, Tls tls, AddressResolverOptions names) {
        this.tls = options(tls);
        FileSystemOptions noFileCache =
                new FileSystemOptions().setFileCachingEnabled(false).setClassPathResolvingEnabled(false);
        List<String> domains = searchDomains(Path.of("/etc/resolv.conf"));
        vertx = Vertx.vertx(new VertxOptions()
                .setAddressResolverOptions(names.setSearchDomains(domains.isEmpty() ? null : domains)
                        .setHostsRefreshPeriod((int) ADDRESS_LIFE.toMillis())
                        .setHostsRefreshPeriodUnit(TimeUnit.MILLISECONDS))
                .setEventLoopPoolSize(1)
                .setWorkerPoolSize(1)
                .setInternalBlockingPoolSize(1)
                .setUseDaemonThread(true)
                .setFileSystemOptions(noFileCache));
        context = vertx.getOrCreateContext();
        http = client(new PoolOptions().setHttp1MaxSize(connectionsMax).setMaxWaitQueueSize(WAITING_MAX));
        streams = client(new PoolOptions().setHttp1MaxSize(STREAMS_MAX));
    }

    /** The search domains of this machine. Unless it is given them, Vert.x ignores the option {@code ndots}. */
    private static List<String> searchDomains(Path resolvConf) {
        try {
            return Files.readAllLines(resolvConf, StandardCharsets.ISO_8859_1).stream()
                    .map(line -> List.of(line.replaceFirst("[#;].*", "").strip().split("\\s+", -1)))
                    .filter(words ->
                            words.get(0).equals("search") || words.get(0).equals("domain"))
                    .reduce((earlier, last) -> last)
                    .map(words -> words.stream()
                            .skip(1)
                            .filter(domain -> !domain.equals("."))
                            .toList())
                    .orElse(List.of());
        } catch (IOException none) {
            return List.of();
        }
    }

    private HttpClient client(PoolOptions pool) {
        HttpClientOptions options = new HttpClientOptions()
                .setKeepAlive(true)
                .setTcpNoDelay(true)
                .setDecompressionSupported(false)
                .setMaxChunkSize(CHUNK_BYTES)
                .setConnectTimeout(CONNECT_MILLIS_MAX);
        return vertx.httpClientBuilder()
                .with(new HttpClientConfig(options)
                        .setResolverConfig(new ClientResolverConfig()
                                .setKeepAliveTimeout(ADDRESS_LIFE)
                                .setMaxKeepAlive(ADDRESS_LIFE)))
                .with(pool)
                // The failed request reports the error; Vert.x would log it again.
                .withConnectHandler(connection -> connection.exceptionHandler(lost -> {}))
                .build();
    }

    private static ClientSSLOptions options(Tls tls) {
        ClientSSLOptions options = new ClientSSLOptions().setHostnameVerificationAlgorithm("HTTPS");
        if (tls.authorities() != null) {
            options.setTrustOptions(
                    new PemTrustOptions().addCertPath(tls.authorities().toString()));
        }
        if (tls.certificate() != null && tls.key() != null) {
            options.setKeyCertOptions(new PemKeyCertOptions()
                    .setCertPath(tls.certificate().toString())
                    .setKeyPath(tls.key().toString()));
        }
        return options;
    }

    @Override
    public CompletableFuture<HttpReply> send(URI endpoint, HttpCall call, Duration timeout) {
        return sendPatiently(endpoint, call, timeout, Duration.ZERO);
    }

    @Override
    public CompletableFuture<HttpReply> sendPatiently(
            URI endpoint, HttpCall call, Duration timeout, Duration patience) {
        CompletableFuture<HttpReply> reply = new CompletableFuture<>();
        http.request(options(endpoint, call, timeout))
                .onFailure(unsent -> reply.completeExceptionally(failure(false, endpoint, unsent)))
                .onSuccess(request -> write(extended(request, endpoint, timeout, patience), call, timeout)
                        .compose(VertxTransport::whole)
                        .onFailure(lost -> reply.completeExceptionally(failure(true, endpoint, lost)))
                        .onSuccess(reply::complete));
        return reply;
    }

    /** A node that waits for a slow bucket is silent, and sending the bytes again would make it slower. One that hangs fails the check. */
    private HttpClientRequest extended(HttpClientRequest request, URI endpoint, Duration idle, Duration patience) {
        if (patience.compareTo(idle) <= 0) {
            return request;
        }
        long lastNanos = System.nanoTime() + patience.minus(idle).toNanos();
        long timer = vertx.setPeriodic(
                Transport.millis(idle.dividedBy(2)),
                id -> streams.request(options(endpoint, READY, idle))
                        .compose(check -> check.send().compose(VertxTransport::whole))
                        .onSuccess(ready -> {
                            if (ready.status() == 200
                                    && System.nanoTime() - lastNanos < 0
                                    && !request.response().isComplete()) {
                                request.idleTimeout(Transport.millis(idle));
                            }
                        }));
        request.response().onComplete(answered -> vertx.cancelTimer(timer));
        return request;
    }

    private RequestOptions options(URI endpoint, HttpCall call, Duration timeout) {
        RequestOptions options = new RequestOptions()
                .setMethod(HttpMethod.valueOf(call.method()))
                .setHost(endpoint.getHost())
                .setPort(port(endpoint))
                .setURI(call.target())
                .setConnectTimeout(Transport.millis(timeout)) // includes the wait for a free connection
                .setIdleTimeout(Transport.millis(timeout));
        if ("https".equals(endpoint.getScheme())) {
            options.setSsl(true).setSslOptions(tls);
        }
        call.headers().forEach(options::putHeader);
        return options;
    }

    private static int port(URI endpoint) {
        if (endpoint.getPort() >= 0) {
            return endpoint.getPort();
        }
        return "https".equals(endpoint.getScheme()) ? 443 : 80;
    }

    private static Future<HttpClientResponse> write(HttpClientRequest request, HttpCall call, Duration idle) {
        if (call.body().length == 0) {
            return request.send();
        }
        request.putHeader(HttpHeaders.CONTENT_LENGTH, Integer.toString(call.body().length));
        writeFrom(request, call.body(), 0, idle);
        return request.response();
    }

    /** Writes one piece at a time. Netty copies each out of the heap, and reuses that memory only for small ones. */
    private static void writeFrom(HttpClientRequest request, byte[] body, int from, Duration idle) {
        int length = Math.min(WRITTEN_BYTES, body.length - from);
        Buffer piece = BufferInternal.buffer(Unpooled.wrappedBuffer(body, from, length));
        if (from + length == body.length) {
            request.end(piece);
        } else {
            writePiece(request, piece, idle).onSuccess(gone -> writeFrom(request, body, from + length, idle));
        }
    }

    /** Vert.x counts only bytes that arrive as activity, and would end a request that is still being sent. */
    private static Future<Void> writePiece(HttpClientRequest request, Buffer piece, Duration idle) {
        return request.write(piece).onSuccess(gone -> {
            if (!request.response().isComplete()) {
                request.idleTimeout(Transport.millis(idle));
            }
        });
    }

    private static Future<HttpReply> whole(HttpClientResponse response) {
        long length = number(response.getHeader("Content-Length"));
        return length > CHUNK_BYTES / 4 && length <= ONE_ARRAY_BYTES_MAX
                ? intoOneArray(response, (int) length)
                : growing(response);
    }

    private static Future<HttpReply> growing(HttpClientResponse response) {
        Buffer body = Buffer.buffer();
        Promise<HttpReply> reply = Promise.promise();
        response.exceptionHandler(reply::tryFail)
                .handler(piece -> {
                    if (body.length() + piece.length() <= HttpReply.BODY_BYTES_MAX) {
                        body.appendBuffer(piece);
                    } else if (reply.tryFail(HttpReply.TOO_LONG)) {
                        response.request().reset();
                    }
                })
                .endHandler(end -> reply.tryComplete(reply(response, body.getBytes())));
        return reply.future();
    }

    /** Reads a long body of known length, which a buffer would copy several times while it grows. */
    private static Future<HttpReply> intoOneArray(HttpClientResponse response, int length) {
        ByteBuffer body = ByteBuffer.allocate(length); // counts what has arrived
        Promise<HttpReply> reply = Promise.promise();
        response.exceptionHandler(reply::tryFail)
                .handler(piece -> {
                    piece.getBytes(body.array(), body.position());
                    body.position(body.position() + piece.length());
                })
                .endHandler(end -> reply.tryComplete(reply(response, body.array())));
        return reply.future();
    }

    private static HttpReply reply(HttpClientResponse response, byte[] body) {
        long retryAfterSeconds = number(response.getHeader("Retry-After"));
        return new HttpReply(
                response.statusCode(),
                number(response.getHeader("Metroon-Revision")),
                Objects.requireNonNullElse(response.getHeader("ETag"), ""),
                retryAfterSeconds < 0 ? -1 : TimeUnit.SECONDS.toMillis(retryAfterSeconds),
                "true".equals(response.getHeader("Idempotency-Replayed")),
                HttpReply.PROTOBUF.equals(response.getHeader("Content-Type")),
                body);
    }

    private static long number(@org.jspecify.annotations.Nullable String header) {
        try {
            return header == null ? -1 : Long.parseLong(header);
        } catch (NumberFormatException aDateOrWorse) {
            return -1;
        }
    }

    private static TransportFailure failure(boolean sent, URI endpoint, Throwable cause) {
        return TransportFailure.of(sent, endpoint, cause);
    }

    @Override
    public CompletableFuture<HttpReply> download(URI endpoint, HttpCall call, Duration idle, ByteSink sink) {
        // After the first byte a longer pause is allowed: the node is alive, but its disks may be busy.
        Duration pause = idle.compareTo(RetryingSender.CONTENT_IDLE) < 0 ? RetryingSender.CONTENT_IDLE : idle;
        return receive(http, endpoint, call, idle, pause, sink);
    }

    @Override
    public CompletableFuture<HttpReply> follow(URI endpoint, HttpCall call, Duration firstByte, ByteSink sink) {
        return receive(streams, endpoint, call, firstByte, STREAM_IDLE, sink);
    }

    private CompletableFuture<HttpReply> receive(
            HttpClient client, URI endpoint, HttpCall call, Duration firstByte, Duration pause, ByteSink sink) {
        CompletableFuture<HttpReply> reply = new CompletableFuture<>();
        client.request(options(endpoint, call, firstByte))
                .onFailure(unsent -> reply.completeExceptionally(failure(false, endpoint, unsent)))
                .onSuccess(request -> write(request, call, firstByte)
                        .compose(response -> response.statusCode() == 200 || response.statusCode() == 206
                                ? drain(response, pause, sink)
                                : whole(response))
                        .onFailure(lost -> reply.completeExceptionally(
                                lost instanceof UncheckedIOException ? lost : failure(true, endpoint, lost)))
                        .onSuccess(reply::complete));
        return reply;
    }

    private static Future<HttpReply> drain(HttpClientResponse response, Duration pause, ByteSink sink) {
        response.request().idleTimeout(pause.toMillis());
        HttpReply head = reply(response, HttpCall.NO_BODY);
        sink.begin(head);
        return VertxDrain.start(response, sink).map(end -> head);
    }

    @Override
    public CompletableFuture<HttpReply> upload(
            URI endpoint, HttpCall call, Duration idle, ContentSource source, Executor reader) {
        CompletableFuture<HttpReply> reply = new CompletableFuture<>();
        http.request(options(endpoint, call, idle))
                .onFailure(unsent -> reply.completeExceptionally(failure(false, endpoint, unsent)))
                .onSuccess(request -> {
                    request.response()
                            .compose(VertxTransport::whole)
                            .onFailure(lost -> reply.completeExceptionally(failure(true, endpoint, lost)))
                            .onSuccess(reply::complete);
                    request.setChunked(true);
                    Pending.whenDone(
                            ContentUpload.send(source, reader, piece -> put(request, piece, idle)), (sent, broken) -> {
                                if (broken != null) {
                                    brokenOff(request, endpoint, Pending.cause(broken), reply);
                                }
                            });
                });
        return reply;
    }

    private static CompletableFuture<Void> put(HttpClientRequest request, byte[] piece, Duration idle) {
        Future<Void> gone = piece.length == 0
                ? request.end()
                : writePiece(request, BufferInternal.buffer(Unpooled.wrappedBuffer(piece)), idle);
        return gone.toCompletionStage().toCompletableFuture();
    }

    /**
     * Ends an upload that failed. If the source failed, resets the request, so that the server does not take the part
     * for the whole. Otherwise the server may still send a reply, such as a refusal.
     */
    private static void brokenOff(
            HttpClientRequest request, URI endpoint, Throwable broken, CompletableFuture<HttpReply> reply) {
        if (broken instanceof UncheckedIOException) {
            reply.completeExceptionally(broken);
            request.reset();
        } else {
            request.response().onFailure(lost -> reply.completeExceptionally(failure(true, endpoint, broken)));
        }
    }

    @Override
    public void execute(Runnable sending) {
        try {
            context.runOnContext(ignored -> sending.run());
        } catch (RejectedExecutionException closed) {
            sending.run(); // so that its requests fail
        }
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        vertx.setTimer(Transport.millis(delay), id -> task.run());
    }

    @Override
    public void close() {
        vertx.close();
    }
}
