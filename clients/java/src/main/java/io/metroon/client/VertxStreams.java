package io.metroon.client;

import io.metroon.client.Transport.ByteSink;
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
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.impl.ConnectionBase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import javax.net.ssl.KeyManager;

/** The uploads, downloads and watches of a {@link SocketTransport}, with the Vert.x client on one event loop. Thread-safe. */
final class VertxStreams {
    /** By default, Vert.x keeps the old address of a node that moved for minutes, longer than a mount waits. */
    private static final Duration ADDRESS_LIFE = Duration.ofSeconds(3);

    private static final int STREAMS_MAX = 10_000;
    /** More than two of the intervals at which nodes say that they are there. */
    private static final Duration STREAM_IDLE = Duration.ofSeconds(35);

    /** The largest piece that is read from a connection at once. */
    private static final int CHUNK_BYTES = 64 << 10;

    private final Vertx vertx;
    private final HttpClient http;
    private final HttpClient streams;
    private final Tls tls;

    /** A loop that has ended would complete none whose sink or source is busy then. */
    private final Set<Unfinished> unfinished = ConcurrentHashMap.newKeySet();

    private record Unfinished(URI endpoint, CompletableFuture<HttpReply> reply) {}

    /**
     * Streams with their own event loop.
     *
     * @param connectionsMax connections to one endpoint, 1 or more; {@value Connections#WAITING_MAX} further requests may wait
     * @param tls for {@code https://}
     */
    VertxStreams(int connectionsMax, Tls tls) {
        this(connectionsMax, tls, new AddressResolverOptions());
    }

    VertxStreams(int connectionsMax, Tls tls, AddressResolverOptions names) {
        this.tls = tls;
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
        http = client(new PoolOptions().setHttp1MaxSize(connectionsMax).setMaxWaitQueueSize(Connections.WAITING_MAX));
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
                .setConnectTimeout(Connections.CONNECT_MILLIS_MAX);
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

    /** With the content of the files: Vert.x keeps its connections and contexts by these options, and would read a path only once. */
    private static ClientSSLOptions options(Tls.Loaded tls) {
        ClientSSLOptions options = new ClientSSLOptions().setHostnameVerificationAlgorithm("HTTPS");
        if (tls.authorities() != null) {
            options.setTrustOptions(new PemTrustOptions().addCertValue(Buffer.buffer(tls.authorities())));
        }
        if (tls.certificate() != null && tls.key() != null) {
            options.setKeyCertOptions(pem(tls.certificate(), tls.key()));
        }
        return options;
    }

    private static PemKeyCertOptions pem(byte[] certificate, byte[] key) {
        return new PemKeyCertOptions().setCertValue(Buffer.buffer(certificate)).setKeyValue(Buffer.buffer(key));
    }

    /** Parses the certificate and the key of a client, in any of the formats that Vert.x knows. */
    static KeyManager[] keyManagers(byte[] certificate, byte[] key, String files) throws IOException {
        try {
            return pem(certificate, key).getKeyManagerFactory(null).getKeyManagers();
        } catch (Exception unusable) {
            throw new IOException(files + " can't be used: " + unusable.getMessage(), unusable);
        }
    }

    /** The addresses of a host. Blocks. */
    List<InetAddress> resolve(String host, Duration timeout) throws IOException {
        try {
            return ((VertxInternal) vertx)
                            .nameResolver()
                            .resolveAll(host)
                            .toCompletionStage()
                            .toCompletableFuture()
                            .orTimeout(Transport.millis(timeout), TimeUnit.MILLISECONDS)
                            .join()
                            .stream()
                            .map(InetSocketAddress::getAddress)
                            .toList();
        } catch (CompletionException failed) {
            Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
            throw new IOException(Objects.requireNonNullElse(cause.getMessage(), "no answer about " + host), cause);
        }
    }

    private Future<HttpClientRequest> request(HttpClient client, URI endpoint, HttpCall call, Duration timeout) {
        RequestOptions options = new RequestOptions()
                .setMethod(HttpMethod.valueOf(call.method()))
                .setHost(endpoint.getHost())
                .setPort(Connections.port(endpoint))
                .setURI(call.target())
                .setConnectTimeout(Transport.millis(timeout)) // includes the wait for a free connection
                .setIdleTimeout(Transport.millis(timeout));
        if ("https".equals(endpoint.getScheme())) {
            try {
                options.setSsl(true).setSslOptions(options(tls.current()));
            } catch (IOException | UncheckedIOException unusable) {
                return Future.failedFuture(unusable);
            }
        }
        try {
            call.headers().forEach(options::putHeader);
            return client.request(options);
        } catch (IllegalArgumentException | IllegalStateException unsendable) {
            return Future.failedFuture(unsendable);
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

    private static Future<HttpReply> whole(HttpClientResponse response, Duration idle) {
        Buffer body = Buffer.buffer();
        Promise<HttpReply> reply = Promise.promise();
        Consumer<Throwable> abort = cause -> {
            if (reply.tryFail(cause)) {
                response.request().reset();
            }
        };
        VertxIdleTimer timer = new VertxIdleTimer(idle, abort);
        response.exceptionHandler(reply::tryFail)
                .handler(piece -> {
                    timer.moved();
                    if (body.length() + piece.length() <= HttpReply.BODY_BYTES_MAX) {
                        body.appendBuffer(piece);
                    } else {
                        abort.accept(new IOException(HttpReply.TOO_LONG));
                    }
                })
                .endHandler(end -> reply.tryComplete(reply(response, body.getBytes())));
        return reply.future().onComplete(done -> timer.cancel());
    }

    static boolean isOnEventLoop() {
        return Context.isOnEventLoopThread();
    }

    private static HttpReply reply(HttpClientResponse response, byte[] body) {
        long retryAfterSeconds = number(response.getHeader("Retry-After"));
        HttpReply reply = new HttpReply(
                response.statusCode(),
                number(response.getHeader("Metroon-Revision")),
                Objects.requireNonNullElse(response.getHeader("ETag"), ""),
                retryAfterSeconds < 0 ? -1 : TimeUnit.SECONDS.toMillis(retryAfterSeconds),
                "true".equals(response.getHeader("Idempotency-Replayed")),
                HttpReply.PROTOBUF.equals(response.getHeader("Content-Type")),
                body);
        return reply.status() < 400 ? reply : reply.withChallenge(response.getHeader("WWW-Authenticate"));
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

    private CompletableFuture<HttpReply> begin(URI endpoint) {
        Unfinished call = new Unfinished(endpoint, new CompletableFuture<>());
        unfinished.add(call);
        Pending.whenDone(call.reply, (reply, failure) -> unfinished.remove(call));
        return call.reply;
    }

    /** See {@link Transport#download}. */
    CompletableFuture<HttpReply> download(URI endpoint, HttpCall call, Duration idle, ByteSink sink) {
        // After the first byte a longer pause is allowed: the node is alive, but its disks may be busy.
        Duration pause = idle.compareTo(RetryingSender.CONTENT_IDLE) < 0 ? RetryingSender.CONTENT_IDLE : idle;
        return receive(http, endpoint, call, idle, pause, sink);
    }

    /** See {@link Transport#follow}. */
    CompletableFuture<HttpReply> follow(URI endpoint, HttpCall call, Duration firstByte, ByteSink sink) {
        return receive(streams, endpoint, call, firstByte, STREAM_IDLE, sink);
    }

    private CompletableFuture<HttpReply> receive(
            HttpClient client, URI endpoint, HttpCall call, Duration firstByte, Duration pause, ByteSink sink) {
        CompletableFuture<HttpReply> reply = begin(endpoint);
        request(client, endpoint, call, firstByte)
                .onFailure(unsent -> reply.completeExceptionally(failure(false, endpoint, unsent)))
                .onSuccess(request -> request.send()
                        .compose(response -> response.statusCode() == 200 || response.statusCode() == 206
                                ? drain(response, pause, sink)
                                : whole(response, firstByte))
                        .onFailure(lost -> reply.completeExceptionally(
                                lost instanceof UncheckedIOException ? lost : failure(true, endpoint, lost)))
                        .onSuccess(reply::complete));
        return reply;
    }

    private static Future<HttpReply> drain(HttpClientResponse response, Duration pause, ByteSink sink) {
        HttpReply head = reply(response, HttpCall.NO_BODY);
        sink.begin(head);
        return VertxDrain.start(response, pause, sink).map(end -> head);
    }

    /** See {@link Transport#upload}. */
    CompletableFuture<HttpReply> upload(
            URI endpoint, HttpCall call, Duration idle, ContentSource source, Executor reader) {
        CompletableFuture<HttpReply> reply = begin(endpoint);
        request(http, endpoint, call, idle)
                .onFailure(unsent -> reply.completeExceptionally(failure(false, endpoint, unsent)))
                .onSuccess(request -> {
                    request.exceptionHandler(lost -> {}); // The reply reports it; Vert.x would log it again.
                    AtomicBoolean begun = new AtomicBoolean();
                    AtomicBoolean ended = new AtomicBoolean();
                    request.response()
                            .compose(response -> whole(response, idle))
                            .onComplete(answer -> {
                                // Otherwise the connection may already serve another request.
                                if (begun.get() && (answer.failed() || !ended.get())) {
                                    disconnect(request);
                                }
                            })
                            .onFailure(lost -> reply.completeExceptionally(failure(true, endpoint, lost)))
                            .onSuccess(reply::complete);
                    request.setChunked(true);
                    CompletableFuture<Void> sending = ContentUpload.send(source, reader, piece -> {
                        ended.set(piece.length == 0);
                        begun.set(true);
                        return put(request, piece, idle);
                    });
                    Pending.whenDone(sending, (sent, broken) -> {
                        if (broken != null) {
                            brokenOff(request, endpoint, Pending.cause(broken), reply);
                        }
                    });
                });
        return reply;
    }

    /** Closes the socket at once, which fails a pending write. Vert.x would first wait for that write, for ever if the node doesn't read. */
    private static void disconnect(HttpClientRequest request) {
        var unused =
                ((ConnectionBase) request.connection()).channelHandlerContext().close();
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

    void close() {
        vertx.close();
        unfinished.forEach(call -> call.reply.completeExceptionally(
                failure(true, call.endpoint, new IOException("the client is closed"))));
    }
}
