package io.metroon.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.metroon.client.loopback.LoopbackCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Credentials of a client, at a server that refuses all of them. */
class LoginTest {
    private final List<String> seen = new CopyOnWriteArrayList<>();
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            seen.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
            exchange.getRequestBody().readAllBytes();
            exchange.getResponseHeaders().add("WWW-Authenticate", "Basic realm=\"Metroon\", Bearer realm=\"Metroon\"");
            byte[] problem = "{\"code\":\"EAUTH\",\"detail\":\"no\"}".getBytes(java.nio.charset.StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(401, problem.length);
            exchange.getResponseBody().write(problem);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private MetroonClient.Builder client(boolean quick) {
        return MetroonClient.builder()
                .endpoints("127.0.0.1:" + server.getAddress().getPort())
                .quickStart(quick);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void everyRequest_hasThePassword_andARefusalIsReportedAsOne(boolean quick) {
        requireRefused(client(quick).user("ada", "secret"), "Basic YWRhOnNlY3JldA==");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void everyRequest_hasTheToken_andARefusalIsReportedAsOne(boolean quick) {
        requireRefused(client(quick).token("metroon_1_x"), "Bearer metroon_1_x");
    }

    @Test
    void aToken_mayEndWithTheLineBreakOfItsFile() {
        requireRefused(client(false).timeout(Duration.ofSeconds(20)).token("metroon_1_x\n"), "Bearer metroon_1_x");
    }

    /** One client for each server, since its search for other nodes can arrive at any time. */
    private void requireRefused(MetroonClient.Builder builder, String authorization) {
        try (MetroonClient client = builder.build()) {
            List<Runnable> calls = List.of(
                    () -> client.blocking().stat("/"),
                    () -> client.blocking().accounts().addUser("bob", List.of(), "12345678"),
                    () -> client.blocking().putContent("/f", new byte[] {1}));
            for (Runnable call : calls) {
                assertThatExceptionOfType(RefusedException.class)
                        .isThrownBy(call::run)
                        .matches(refused -> refused.code().equals("EAUTH"));
            }
        }
        assertThat(List.copyOf(seen)).hasSizeGreaterThanOrEqualTo(3).containsOnly(authorization);
    }

    /** Answers as a node that has seen too many wrong tokens from this address. Only {@code metroon_2_new} is valid. */
    private void limitLogins(boolean saysThatTheTokenIsWrong) {
        server.createContext("/v1", exchange -> {
            exchange.getRequestBody().readAllBytes();
            if ("Bearer metroon_2_new".equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
                answer(exchange, 404, "{\"code\":\"ENOENT\"}");
                return;
            }
            exchange.getResponseHeaders().add("Retry-After", "60");
            if (saysThatTheTokenIsWrong) {
                exchange.getResponseHeaders()
                        .add("WWW-Authenticate", "Bearer realm=\"Metroon\", error=\"invalid_token\"");
            }
            answer(exchange, 429, "{\"code\":\"EAGAIN\"}");
        });
    }

    private static void answer(HttpExchange exchange, int status, String body) throws IOException {
        byte[] bytes = body.getBytes(java.nio.charset.StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aWrongTokenBeyondTheNodesLimit_isRefused_andItsSuccessorWorksAtOnce(boolean quick) {
        limitLogins(true);
        AtomicReference<String> token = new AtomicReference<>("metroon_1_old");
        try (MetroonClient client =
                client(quick).tokens(() -> Optional.ofNullable(token.get())).build()) {
            List<Runnable> calls = List.of(
                    () -> client.blocking().stat("/"),
                    () -> client.blocking().putContent("/f", new byte[] {1}),
                    () -> client.blocking().putContent("/f", new byte[1 << 20]));
            for (Runnable call : calls) {
                assertThatExceptionOfType(RefusedException.class)
                        .isThrownBy(call::run)
                        .matches(refused -> refused.is(ErrorCode.EAUTH) && refused.status() == 401);
            }

            token.set("metroon_2_new");
            assertThatExceptionOfType(RefusedException.class)
                    .isThrownBy(() -> client.blocking().stat("/"))
                    .matches(refused -> refused.is(ErrorCode.ENOENT));
        }
    }

    @Test
    void another429_saysNothingOfTheToken() {
        limitLogins(false);
        try (MetroonClient client = client(false).token("metroon_1_old").build()) {
            assertThatExceptionOfType(UnavailableException.class)
                    .isThrownBy(() -> client.blocking().stat("/"));
        }
    }

    @Test
    void aWatchThatEndsWithItsToken_goesOnWithTheNext_whereItWas() {
        AtomicReference<String> token = new AtomicReference<>("old");
        server.createContext("/v1/watch", exchange -> {
            String query = exchange.getRequestURI().getQuery();
            if (!exchange.getRequestHeaders().getFirst("Authorization").equals("Bearer " + token.get())) {
                answer(exchange, 401, "{\"code\":\"EAUTH\"}");
                return;
            }
            token.set("new");
            long next = Long.parseLong(query.substring("after=".length())) + 1;
            String data = "\ndata: {\"revision\":" + next + "}\n\n";
            answer(exchange, 200, "event: progress" + data + "event: end" + data);
        });
        try (MetroonClient client = client(false)
                        .tokens(() -> Optional.ofNullable(token.get()))
                        .build();
                Watcher events = client.blocking().watch(MetroonPath.ROOT, 4)) {
            assertThat(events.next()).isEqualTo(new WatchEvent.Progress(5));
            assertThat(events.next()).isEqualTo(new WatchEvent.Progress(6));
        }
    }

    @Test
    void aTokenSupplierThatThrows_failsCallsWithTheCause_untilItRecovers() {
        Duration patience = Duration.ofSeconds(30);
        AtomicBoolean sealed = new AtomicBoolean();
        try (LoopbackCluster cluster = LoopbackCluster.start(1);
                MetroonClient client = MetroonClient.builder()
                        .endpoints(cluster.endpoints())
                        .discovery(false)
                        .timeout(Duration.ofMillis(300))
                        .tokens(() -> {
                            if (sealed.get()) {
                                throw new IllegalStateException("the vault is sealed");
                            }
                            return Optional.of("metroon_1_x");
                        })
                        .build()) {
            sealed.set(true);
            for (int call = 0; call < 2; call++) {
                await().atMost(patience)
                        .untilAsserted(() -> assertThat(client.stat("/"))
                                .failsWithin(patience)
                                .withThrowableThat()
                                .withCauseInstanceOf(UnavailableException.class)
                                .withMessageContaining("the vault is sealed"));
            }

            sealed.set(false);
            await().atMost(patience)
                    .untilAsserted(() -> assertThat(client.stat("/")).succeedsWithin(patience));
        }
    }
}
