package io.metroon.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that waits for its bucket is silent, but not dead. */
@Tag("full")
class SlowStoreTest {
    @Test
    void aLargeWrite_isSentOnce_whileItsNodeIsReady() throws IOException {
        AtomicInteger checks = new AtomicInteger();
        List<HttpExchange> writes = new CopyOnWriteArrayList<>();
        HttpServer node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/v1/content", write -> {
            write.getRequestBody().readAllBytes();
            writes.add(write);
        });
        node.createContext("/health/ready", check -> {
            check.sendResponseHeaders(200, -1);
            // There are two checks in the time of an attempt.
            if (checks.incrementAndGet() == 3) {
                writes.get(0).sendResponseHeaders(403, -1);
            }
        });
        node.start();
        try (MetroonClient client = MetroonClient.builder()
                .endpoints("http://127.0.0.1:" + node.getAddress().getPort())
                .discovery(false)
                .attemptTimeout(Duration.ofSeconds(2))
                .build()) {
            assertThatThrownBy(() -> client.blocking()
                            .execute(new Operation.Write(MetroonPath.of("/f"), 0, ByteBuffer.allocate(100_000))))
                    .isInstanceOf(RefusedException.class);
            assertThat(writes).hasSize(1);
        } finally {
            node.stop(0);
        }
    }
}
