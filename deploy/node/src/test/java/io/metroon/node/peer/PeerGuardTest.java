package io.metroon.node.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.gateway.RunningGateway;
import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.Facade;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.Response;
import io.metroon.node.config.Address;
import io.metroon.replica.transport.PeerSecret;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.dns.AddressResolverOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How nodes prove to each other's gateways that they are nodes. Node 1 has a resource for the others. */
@ExtendWith(VertxExtension.class)
class PeerGuardTest {
    private static final String CLUSTER = "c1";
    private static final PeerSecret SECRET = secret("the secret of all nodes");

    private final List<String> bodies = new ArrayList<>();
    private final AtomicLong clockNanos = new AtomicLong();
    private Vertx vertx;
    private RunningGateway node;
    private Peer peer;

    private static PeerSecret secret(String text) {
        return PeerSecret.of(text.getBytes(StandardCharsets.UTF_8));
    }

    private static PeerKeys keys(int number, PeerSecret secret) {
        return new PeerKeys(number, CLUSTER, secret, null);
    }

    @BeforeEach
    void start(Vertx injected) {
        vertx = injected;
        PeerGuard guard = new PeerGuard(keys(1, SECRET), clockNanos::get);
        Facade forNodes = () -> List.of(Resource.under(Access.PEER, "/peer/v1/test")
                .serves(HttpMethod.GET, call -> answer(guard, call))
                .serves(HttpMethod.PUT, call -> answer(guard, call)));
        node = new RunningGateway(vertx, guard, forNodes);
        peer = new Peer(1, Address.loopback(node.port));
    }

    private Future<Response> answer(PeerGuard guard, Exchange call) {
        guard.require(call);
        return call.metadataBody().map(body -> {
            bodies.add(body.toString());
            return Response.empty(Response.NO_CONTENT);
        });
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private int put(PeerKeys keys, Peer to) {
        return new PeerClient(vertx, keys, 1, 5_000)
                .send(to, HttpMethod.PUT, "/peer/v1/test/a", Map.of(), Buffer.buffer("content"))
                .await()
                .statusCode();
    }

    @Test
    void aNode_isLetIn_alsoAfterTheOtherHasAnotherNonce() {
        PeerClient client = new PeerClient(vertx, keys(2, SECRET), 1, 5_000);
        for (int i = 0; i < 3; i++) {
            assertThat(client.send(peer, HttpMethod.GET, "/peer/v1/test/a?b=c", Map.of(), Buffer.buffer())
                            .await()
                            .statusCode())
                    .isEqualTo(204);
            clockNanos.addAndGet(2 * PeerGuard.SPAN_NANOS);
        }
    }

    /** A connection that is closed in order would wait for its unsent bytes, and keep the whole body until then. */
    @Test
    void aRequestToANodeThatReadsNothing_endsWithItsConnection() throws IOException {
        try (ServerSocket frozen = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            frozen.setSoTimeout(30_000);
            Future<PeerClient.Reply> reply = new PeerClient(vertx, keys(2, PeerSecret.NONE), 1, 2_000)
                    .send(
                            new Peer(1, Address.loopback(frozen.getLocalPort())),
                            HttpMethod.PUT,
                            "/peer/v1/test/a",
                            Map.of(),
                            Buffer.buffer(new byte[32 << 20]));
            try (Socket accepted = frozen.accept()) {
                assertThatThrownBy(reply::await).isInstanceOf(TimeoutException.class);

                // Only a closed socket refuses bytes. Empty lines are no fault in HTTP.
                Awaitility.await()
                        .atMost(6, TimeUnit.SECONDS)
                        .untilAsserted(() -> assertThatThrownBy(
                                        () -> accepted.getOutputStream().write('\n'))
                                .isInstanceOf(IOException.class));
            }
        }
    }

    @Test
    void whoKnowsOnlyTheCluster_isRefused() {
        assertThat(node.send("GET", "/peer/v1/test/a", PeerGuard.CLUSTER, CLUSTER)
                        .status())
                .isEqualTo(403);
        assertThat(node.send("GET", "/peer/v1/test/a", PeerGuard.CLUSTER, CLUSTER, PeerGuard.PROOF, "")
                        .status())
                .isEqualTo(403);
        assertThat(bodies).isEmpty();
    }

    @Test
    void aProof_isForOneMethodAndTarget_andEndsWithItsNonce() {
        String nonce = node.send("GET", PeerGuard.NONCES + '/' + PeerKeys.nonce())
                .text()
                .split(" ", 2)[0];
        String proof = keys(2, SECRET).ofRequest(nonce, HttpMethod.GET, "/peer/v1/test/a");
        String[] headers = {PeerGuard.CLUSTER, CLUSTER, PeerGuard.PROOF, proof};

        assertThat(node.send("GET", "/peer/v1/test/a", headers).status()).isEqualTo(204);
        assertThat(node.send("PUT", "/peer/v1/test/a", headers).status()).isEqualTo(403);
        assertThat(node.send("GET", "/peer/v1/test/b", headers).status()).isEqualTo(403);
        assertThat(node.send("GET", "/peer/v1/test/a?b", headers).status()).isEqualTo(403);
        clockNanos.addAndGet(PeerGuard.SPAN_NANOS);
        assertThat(node.send("GET", "/peer/v1/test/a", headers).status()).isEqualTo(204);
        clockNanos.addAndGet(PeerGuard.SPAN_NANOS);
        assertThat(node.send("GET", "/peer/v1/test/a", headers).status()).isEqualTo(403);
    }

    @Test
    void nothingIsSent_toWhoCantProveToBeTheNode() {
        assertThat(put(keys(2, SECRET), peer)).isEqualTo(204);
        bodies.clear();

        assertThatThrownBy(() -> put(keys(2, secret("the secret of others")), peer))
                .hasMessageContaining("can't prove it");
        assertThatThrownBy(() -> put(keys(3, SECRET), new Peer(2, peer.http())))
                .as("another node at the address")
                .hasMessageContaining("can't prove it");
        assertThat(bodies).isEmpty();
    }

    @Test
    void withoutASecret_namingTheCluster_isEnough() {
        PeerGuard open = new PeerGuard(keys(1, PeerSecret.NONE), clockNanos::get);
        Facade forNodes = () -> List.of(
                Resource.under(Access.PEER, "/peer/v1/test").serves(HttpMethod.PUT, call -> answer(open, call)));
        try (RunningGateway older = new RunningGateway(vertx, open, forNodes)) {
            assertThat(put(keys(2, PeerSecret.NONE), new Peer(1, Address.loopback(older.port))))
                    .isEqualTo(204);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "true, 1000, 60000, more than 4096 bytes",
        "true, 1, 300, (?i)timeout",
        "false, 500000, 60000, more than 4194304 bytes"
    })
    void aResponseWithoutEnd_fails(boolean hasSecret, int pieceBytes, long timeoutMillis, String reason) {
        HttpServer stranger = vertx.createHttpServer()
                .requestHandler(request -> {
                    Buffer piece = Buffer.buffer(new byte[pieceBytes]);
                    request.response().setChunked(true);
                    long timer = vertx.setPeriodic(5, tick -> request.response().write(piece));
                    request.connection().closeHandler(closed -> vertx.cancelTimer(timer));
                })
                .listen(0, "127.0.0.1")
                .await();
        PeerClient client = new PeerClient(vertx, keys(2, hasSecret ? SECRET : PeerSecret.NONE), 1, timeoutMillis);
        Peer impostor = new Peer(1, Address.loopback(stranger.actualPort()));

        // The second request needs the only connection.
        for (int request = 0; request < 2; request++) {
            assertThatThrownBy(client.send(impostor, HttpMethod.GET, "/", Map.of(), Buffer.buffer())::await)
                    .hasMessageFindingMatch(reason);
        }
    }

    @Test
    void aResponseThatStopsInItsBody_fails_andFreesItsConnection() {
        HttpServer lost = vertx.createHttpServer()
                .requestHandler(request ->
                        request.response().putHeader("Content-Length", "2").write("x"))
                .listen(0, "127.0.0.1")
                .await();
        PeerClient client = new PeerClient(vertx, keys(2, PeerSecret.NONE), 1, 300);
        Peer silent = new Peer(1, Address.loopback(lost.actualPort()));

        for (int request = 0; request < 2; request++) {
            // On a busy machine, the timeout may pass before the head.
            Awaitility.await()
                    .atMost(1, TimeUnit.MINUTES)
                    .untilAsserted(() -> assertThatThrownBy(
                                    () -> client.send(silent, HttpMethod.GET, "/", Map.of(), Buffer.buffer())
                                            .await(20, TimeUnit.SECONDS))
                            .hasMessageContaining("has stopped for 300 ms"));
        }
    }

    @Tag("full")
    @Test
    void aNodeThatMoves_isFoundByItsName_alsoWhileItIsAskedAllTheTime(@TempDir Path temporary) throws Exception {
        Path hosts = Files.writeString(temporary.resolve("hosts"), "127.0.0.2 moving\n");
        Vertx asking = Vertx.vertx(new VertxOptions()
                .setAddressResolverOptions(new AddressResolverOptions()
                        .setHostsPath(hosts.toString())
                        .setHostsRefreshPeriod(10)));
        try {
            PeerClient client = new PeerClient(asking, keys(2, PeerSecret.NONE), 1, 5_000);
            Peer moving = new Peer(1, new Address("moving", node.port));
            Runnable ask = () -> client.send(moving, HttpMethod.GET, "/", Map.of(), Buffer.buffer())
                    .await();
            assertThatThrownBy(ask::run).hasMessageContaining("127.0.0.2");

            Files.writeString(hosts, "127.0.0.1 moving\n");

            Awaitility.await().ignoreExceptions().untilAsserted(ask::run);
        } finally {
            asking.close().await();
        }
    }
}
