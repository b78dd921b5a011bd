package io.metroon.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.metroon.client.MetroonClient;
import io.metroon.client.Stat;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Writes in place through a proxy that loses an answer, or that knows no PATCH, as the nodes of earlier releases. */
class WriteRetryTest {
    private static final List<String> PASSED = List.of("Content-Type", "Content-Range", "If-Match", "Idempotency-Key");

    private final InMemoryNode node = InMemoryNode.start();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final MetroonClient client = MetroonClient.builder()
            .endpoints("127.0.0.1:" + proxy.getAddress().getPort())
            .discovery(false)
            .timeout(Duration.ofMinutes(1))
            .build();
    private final AtomicInteger patches = new AtomicInteger();
    private volatile boolean knowsPatch = true;

    WriteRetryTest() throws IOException {
        proxy.createContext("/", this::pass);
        proxy.start();
        node.client().blocking().putContent("/f", "a");
    }

    @AfterEach
    void stop() {
        client.close();
        proxy.stop(0);
        node.close();
    }

    private void pass(HttpExchange exchange) throws IOException {
        try (exchange) {
            boolean patch = exchange.getRequestMethod().equals("PATCH");
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(node.url() + exchange.getRequestURI()))
                    .method(
                            patch && !knowsPatch ? "POST" : exchange.getRequestMethod(),
                            HttpRequest.BodyPublishers.ofByteArray(
                                    exchange.getRequestBody().readAllBytes()));
            for (String name : PASSED) {
                exchange.getRequestHeaders()
                        .getOrDefault(name, List.of())
                        .forEach(value -> request.header(name, value));
            }
            HttpResponse<byte[]> answer = http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray())
                    .join();
            if (!patch || !knowsPatch || patches.incrementAndGet() > 1) {
                exchange.sendResponseHeaders(answer.statusCode(), answer.body().length);
                exchange.getResponseBody().write(answer.body());
            }
        }
    }

    @Test
    void aLargeAppendWhoseAnswerIsLost_takesEffectOnce() {
        Stat appended = client.blocking().append("/f", new byte[5 << 20]);

        assertThat(patches).hasValueGreaterThan(1);
        assertThat(appended.size()).isEqualTo(1 + (5 << 20));
        assertThat(client.blocking().stat("/f").size()).isEqualTo(appended.size());
    }

    @Test
    void anAppend_worksWithNodesThatKnowOnlyContentRange() {
        knowsPatch = false;

        client.blocking().append("/f", new byte[] {'b'});

        assertThat(node.client().blocking().readString("/f")).isEqualTo("ab");
    }
}
