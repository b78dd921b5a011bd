package io.metroon.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.metroon.certificates.Authority;
import io.metroon.certificates.Authority.Issued;
import io.metroon.certificates.Authority.Life;
import io.metroon.certificates.Subject;
import io.metroon.client.loopback.LoopbackCluster;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients of a server with TLS, whose certificate is for {@code localhost} but not for {@code 127.0.0.1}. */
@Tag("full")
@Tag("logins")
class TrustTest {
    private static final byte[] CONTENT = {1, 2, 3};

    @TempDir
    static Path directory;

    private static Authority authority;
    private static Issued ofClient;
    private static Issued ofServer;
    private static Vertx vertx;
    private static int open;
    private static int guarded;

    @BeforeAll
    static void start() throws IOException {
        authority = new Authority(directory.resolve("certs"));
        Issued unused = authority.create(Life.OF_AUTHORITY);
        ofServer =
                authority.issue("server", Subject.server("server", "a:b", List.of("localhost")), Life.OF_CERTIFICATE);
        ofClient = authority.issue("client", Subject.client("somebody"), Life.OF_CERTIFICATE);
        vertx = Vertx.vertx();
        open = listen(ClientAuth.NONE);
        guarded = listen(ClientAuth.REQUIRED);
    }

    private static HttpServerOptions options(ClientAuth clientAuth) {
        return new HttpServerOptions()
                .setSsl(true)
                .setKeyCertOptions(new PemKeyCertOptions()
                        .setCertPath(ofServer.certificate().toString())
                        .setKeyPath(ofServer.key().toString()))
                .setTrustOptions(new PemTrustOptions()
                        .addCertPath(authority.certificate().toString()))
                .setClientAuth(clientAuth);
    }

    private static HttpServer serve(ClientAuth clientAuth, Handler<HttpServerRequest> handler) {
        return vertx.createHttpServer(options(clientAuth))
                .requestHandler(handler)
                .listen(0, "localhost")
                .await();
    }

    private static int listen(ClientAuth clientAuth) {
        return serve(
                        clientAuth,
                        request -> request.body()
                                .onSuccess(body -> request.response()
                                        .putHeader("ETag", "\"1-1\"")
                                        .end(body.length() > 0 ? body : io.vertx.core.buffer.Buffer.buffer(CONTENT))))
                .actualPort();
    }

    @AfterAll
    static void stop() {
        vertx.close().await();
    }

    private static MetroonClient.Builder client(String host, int port) {
        return MetroonClient.builder().endpoints("https://" + host + ":" + port).discovery(false);
    }

    private static void assertReads(MetroonClient.Builder builder) {
        try (MetroonClient client = builder.build()) {
            assertThat(client.blocking().getContent("/a")).isEqualTo(CONTENT);
        }
    }

    /** Without waiting for the timeout, which is longer than that of the test. */
    private static void assertFails(MetroonClient.Builder builder, String reason) {
        try (MetroonClient client = builder.timeout(Duration.ofHours(1)).build()) {
            assertThatExceptionOfType(UnavailableException.class)
                    .isThrownBy(() -> client.blocking().getContent("/a"))
                    .withMessageContaining(reason);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aServer_isTrustedForItsAuthorityAndItsName(boolean quickStart) {
        assertReads(client("localhost", open).trust(authority.certificate()).quickStart(quickStart));
        assertFails(client("localhost", open).quickStart(quickStart), "unable to find valid certification path");
        assertFails(
                client("127.0.0.1", open).trust(authority.certificate()).quickStart(quickStart),
                "No subject alternative names matching IP address 127.0.0.1 found");
        assertFails(
                client("localhost", open).endpoints("http://localhost:" + open).quickStart(quickStart),
                "speaks only TLS");
    }

    @Test
    void aServerThatAsksForACertificate_getsIt() {
        assertReads(client("localhost", guarded)
                .trust(authority.certificate())
                .certificate(ofClient.certificate(), ofClient.key())
                .quickStart(true));
    }

    /** A mount runs for longer than certificates last. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void replacedFiles_countForNewConnections_onceTheyAreUsable(boolean streams, @TempDir Path own) throws IOException {
        Authority earlier = new Authority(own.resolve("certs"));
        Issued unused = earlier.create(Life.OF_AUTHORITY);
        Issued shown = earlier.issue("client", Subject.client("somebody"), Life.OF_CERTIFICATE);
        Tls tls = Tls.USUAL.trusting(earlier.certificate()).showing(shown.certificate(), shown.key());
        try (Transport transport = Transport.open(false, 1, tls)) {
            IntFunction<CompletableFuture<HttpReply>> call = port -> {
                URI server = URI.create("https://localhost:" + port);
                HttpCall get = HttpCall.get("/", Map.of("Connection", "close"));
                return streams
                        ? transport.upload(
                                server, get, Duration.ofMinutes(1), InputStream::nullInputStream, Runnable::run)
                        : transport.send(server, get, Duration.ofMinutes(1));
            };
            assertThat(call.apply(open)).failsWithin(Duration.ofMinutes(1));

            Files.write(earlier.certificate(), Files.readAllBytes(authority.certificate()), StandardOpenOption.APPEND);
            assertThat(call.apply(open).join().status()).isEqualTo(200);
            assertThat(call.apply(guarded)).failsWithin(Duration.ofMinutes(1));

            Files.writeString(shown.key(), "half written");
            assertThat(call.apply(open).join().status()).isEqualTo(200);

            Files.copy(ofClient.certificate(), shown.certificate(), StandardCopyOption.REPLACE_EXISTING);
            Files.copy(ofClient.key(), shown.key(), StandardCopyOption.REPLACE_EXISTING);
            assertThat(call.apply(guarded).join().status()).isEqualTo(200);

            Issued next = earlier.issue("next", Subject.client("somebody"), Life.OF_CERTIFICATE);
            Files.copy(next.certificate(), shown.certificate(), StandardCopyOption.REPLACE_EXISTING);
            assertThat(call.apply(guarded).join().status())
                    .as("with a certificate whose key is still to come")
                    .isEqualTo(200);
        }
    }

    @Test
    void bodiesOfManyRecords_arriveWhole_inBothDirections() {
        try (Transport transport = Transport.open(false, 1, Tls.USUAL.trusting(authority.certificate()))) {
            for (int length : new int[] {1, 16 << 10, (64 << 10) + 1, 3 << 20, 1}) {
                byte[] body = new byte[length];
                new Random(length).nextBytes(body);
                HttpCall echo = new HttpCall("PUT", "/", Map.of(), body, "");

                HttpReply reply = CallingThread.run(() ->
                                transport.send(URI.create("https://localhost:" + open), echo, Duration.ofMinutes(1)))
                        .join();

                assertThat(Arrays.equals(reply.body(), body)).isTrue();
            }
        }
    }

    @Test
    void aClientOfAProxyWithTls_sendsNothingToNodesWithout() {
        try (LoopbackCluster plain = LoopbackCluster.start(1)) {
            AtomicInteger asked = new AtomicInteger();
            // Without a leader, the client soon asks again.
            String cluster =
                    "{\"nodes\":[{\"id\":\"1\",\"http\":\"" + plain.node(1).url() + "\"}]}";
            HttpServer proxy = serve(ClientAuth.NONE, request -> {
                asked.addAndGet(request.path().equals("/v1/cluster") ? 1 : 0);
                request.response().end(cluster);
            });
            try (MetroonClient client = client("localhost", proxy.actualPort())
                    .trust(authority.certificate())
                    .discovery(true)
                    .build()) {
                await().atMost(Duration.ofMinutes(1)).until(() -> {
                    assertThat(plain.node(1).requests()).isEmpty();
                    Trash.Limits unused = client.blocking().trash().limits();
                    return asked.get() > 2;
                });
            }
        }
    }

    private static void beginWatch(HttpServerRequest request) {
        request.response().setChunked(true).write("event: progress\nid: 4\ndata: {\"revision\":4}\n\n");
    }

    @Test
    void aWatch_fails_whenItsCertificateIsNoLongerAccepted(@TempDir Path own) throws IOException {
        Authority other = new Authority(own.resolve("certs"));
        Issued unused = other.create(Life.OF_AUTHORITY);
        CompletableFuture<HttpConnection> first = new CompletableFuture<>();
        HttpServer node = serve(ClientAuth.REQUIRED, request -> {
            first.complete(request.connection());
            beginWatch(request);
        });
        try (MetroonClient client = client("localhost", node.actualPort())
                        .trust(authority.certificate())
                        .certificate(ofClient.certificate(), ofClient.key())
                        .timeout(Duration.ofSeconds(5))
                        .build();
                Watcher changes = client.blocking().watch("/")) {
            assertThat(changes.next()).isEqualTo(new WatchEvent.Progress(4));

            node.updateSSLOptions(options(ClientAuth.REQUIRED)
                            .setTrustOptions(new PemTrustOptions()
                                    .addCertPath(other.certificate().toString()))
                            .getSslOptions())
                    .await();
            first.join().close().await();

            assertThat(CompletableFuture.supplyAsync(changes::hasNext))
                    .failsWithin(Duration.ofSeconds(30))
                    .withThrowableOfType(ExecutionException.class)
                    .withMessageContaining("certificate was not accepted");
        }
    }

    @Test
    void aClosedWatch_freesItsConnection_thoughNothingArrives() {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        HttpServer node = serve(ClientAuth.NONE, request -> {
            request.connection().closeHandler(closed::complete);
            beginWatch(request);
        });
        try (MetroonClient client = client("localhost", node.actualPort())
                .trust(authority.certificate())
                .build()) {
            client.blocking().watch("/").close();

            assertThat(closed).succeedsWithin(Duration.ofSeconds(20));
        }
    }

    @Test
    void aClosedClient_freesTheConnectionOfAnUnreadWatch_thoughItSharesItsConnections() {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        HttpServer node = serve(ClientAuth.NONE, request -> {
            request.connection().closeHandler(closed::complete);
            beginWatch(request);
        });
        MetroonClient.Builder builder = client("localhost", node.actualPort())
                .trust(authority.certificate())
                .sharedConnections(true);
        try (MetroonClient other = builder.build()) {
            try (MetroonClient client = builder.build()) {
                Watcher unusedWatch = client.blocking().watch("/");
            }

            assertThat(closed).succeedsWithin(Duration.ofSeconds(20));
            other.blocking().watch("/").close();
        }
    }

    @Test
    void aFileThatCantBeRead_isNamed() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> MetroonClient.builder().trust(directory.resolve("none.crt")))
                .withMessageContaining("none.crt can't be read");
    }
}
