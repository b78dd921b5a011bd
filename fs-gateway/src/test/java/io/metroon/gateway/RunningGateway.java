package io.metroon.gateway;

import io.metroon.content.ContentStore;
import io.metroon.gateway.auth.AccessKeys;
import io.metroon.gateway.auth.BearerToken;
import io.metroon.gateway.content.ContentConfig;
import io.metroon.gateway.facade.Facade;
import io.metroon.gateway.s3.S3Config;
import io.metroon.gateway.server.GatewayConfig;
import io.metroon.namespace.model.FilePath;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;

/** A gateway on a free port over the real namespace, and a client for it. */
public final class RunningGateway implements AutoCloseable {
    /** 2026-01-02T03:04:05.006Z; the clock stands still unless a test moves it. */
    public static final long START_MILLIS = 1_767_323_045_006L;

    private static final long CONTENT_HEAP_BYTES = 12L << 20;

    public final AtomicLong clockMillis = new AtomicLong(START_MILLIS);
    public final InProcessNamespace service = new InProcessNamespace(clockMillis::get);
    final Gateway gateway;
    public final int port;
    private HttpClient client =
            HttpClient.newBuilder().version(Version.HTTP_1_1).build();
    private final HttpClient client2 =
            HttpClient.newBuilder().version(Version.HTTP_2).build();
    private final Map<SSLContext, HttpClient> secured = new HashMap<>();
    private String scheme = "http";

    /** A gateway with further façades. */
    public RunningGateway(Vertx vertx, Facade... more) {
        this(vertx, GatewayConfig.loopback("0.1.0-test", 0), more);
    }

    public RunningGateway(Vertx vertx, GatewayConfig config, Facade... more) {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        gateway = new Gateway(vertx, config, service, new OneNode(), registry, List.of(more));
        port = gateway.start().await();
    }

    /** A gateway with a store for large content. Its clock starts at the current time, as on a node. */
    public RunningGateway(Vertx vertx, ContentStore store, long chunkLifeMillis) {
        this(vertx, store, chunkLifeMillis, GatewayConfig.loopback("0.1.0-test", 0), true);
    }

    /** The same with a configuration, and with or without public objects. */
    public RunningGateway(
            Vertx vertx,
            ContentStore store,
            long chunkLifeMillis,
            GatewayConfig config,
            boolean publicReads,
            Facade... more) {
        clockMillis.set(System.currentTimeMillis());
        ContentConfig contents = new ContentConfig(
                store,
                () -> Math.max(service.logClockMillis(), clockMillis.get()),
                1L << 30,
                chunkLifeMillis,
                CONTENT_HEAP_BYTES);
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        gateway = new Gateway(
                vertx,
                config,
                service,
                contents,
                new OneNode(),
                registry,
                List.of(more),
                new S3Config(
                        0,
                        FilePath.ROOT,
                        Set.of("localhost"),
                        Set.of("named.test", "both.test", "*.both.test", "*.wild.test"),
                        new AccessKeys(text -> HexFormat.of().formatHex(BearerToken.hash(text))),
                        false,
                        publicReads,
                        true));
        port = gateway.start().await();
    }

    /** Sends all further requests with HTTP/1.1 over TLS, with the certificate in it if the server asks for one. */
    public void connectWith(SSLContext tls) {
        scheme = "https";
        client = secured.computeIfAbsent(
                tls,
                made -> HttpClient.newBuilder()
                        .version(Version.HTTP_1_1)
                        .sslContext(made)
                        .build());
    }

    /** Sends a request without a body; headers are given as name, value, name, value. */
    public Answer send(String method, String target, String... headers) {
        return send(Version.HTTP_1_1, method, target, BodyPublishers.noBody(), headers);
    }

    /** Sends JSON. */
    public Answer sendJson(String method, String target, String json, String... headers) {
        String[] all = java.util.Arrays.copyOf(headers, headers.length + 2);
        all[headers.length] = "Content-Type";
        all[headers.length + 1] = "application/json";
        return send(Version.HTTP_1_1, method, target, BodyPublishers.ofString(json), all);
    }

    /** Sends bytes. */
    public Answer sendBytes(String method, String target, byte[] bytes, String... headers) {
        return send(Version.HTTP_1_1, method, target, BodyPublishers.ofByteArray(bytes), headers);
    }

    Answer send(Version version, String method, String target, BodyPublisher body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(scheme + "://127.0.0.1:" + port + target))
                .version(version)
                .method(method, body);
        if (headers.length > 0) {
            request.headers(headers);
        }
        try {
            HttpResponse<byte[]> response =
                    (version == Version.HTTP_2 ? client2 : client).send(request.build(), BodyHandlers.ofByteArray());
            return new Answer(
                    response.statusCode(),
                    response.version(),
                    response.headers().map(),
                    response.body());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    public RawConnection connect() {
        return new RawConnection(port);
    }

    @Override
    public void close() {
        gateway.stop().await();
        service.close();
    }
}
