package io.metroon.client;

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
    void aLargeWrite_outlastsItsAttempt_whileItsNodeIsReady() throws IOException {
        AtomicInteger checks = new AtomicInteger();
        List<HttpExchange> writes = new CopyOnWriteArrayList<>();
        HttpServer node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/v1/content", write -> {
            write.getRequestBody().readAllBytes();
            checks.set(0);
            writes.add(0, write);
        });
        node.createContext("/health/ready", check -> {
            check.sendResponseHeaders(200, -1);
            check.close();
            // There are two checks in the time of an attempt. A busy machine may take several attempts to get that far.
            if (checks.incrementAndGet() == 4) {
                writes.get(0).sendResponseHeaders(403, -1);
            }
        });
        node.start();
        try (MetroonClient client = MetroonClient.builder()
                .endpoints("http://127.0.0.1:" + node.getAddress().getPort())
                .discovery(false)
                .attemptTimeout(Duration.ofSeconds(1))
                .build()) {
            assertThatThrownBy(() -> client.blocking()
                            .execute(new Operation.Write(MetroonPath.of("/f"), 0, ByteBuffer.allocate(100_000))))
                    .isInstanceOf(RefusedException.class);
        } finally {
            node.stop(0);
        }
    }
}
