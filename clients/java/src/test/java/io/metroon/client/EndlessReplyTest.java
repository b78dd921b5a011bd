package io.metroon.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server that never ends its reply can't make a client take memory without end. */
@Tag("full")
class EndlessReplyTest {
    private static final byte[] LINE = ("data:" + "x".repeat(1 << 20) + "\n").getBytes(StandardCharsets.US_ASCII);

    private static void pour(Vertx vertx, HttpServerResponse response) {
        response.write(Buffer.buffer(LINE)).onSuccess(written -> vertx.runOnContext(next -> pour(vertx, response)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aBodyWithoutEnd_failsTheRequest(boolean quickStart) {
        Vertx vertx = Vertx.vertx();
        Transport transport = Transport.open(quickStart, 1, Tls.USUAL);
        try {
            int port = vertx.createHttpServer()
                    .requestHandler(request -> pour(vertx, request.response().setChunked(true)))
                    .listen(0, "127.0.0.1")
                    .await()
                    .actualPort();

            assertThatThrownBy(
                            transport.send(
                                    URI.create("http://127.0.0.1:" + port),
                                    HttpCall.get("/", Map.of()),
                                    Duration.ofMinutes(1))::join)
                    .hasMessageContaining(HttpReply.TOO_LONG);
        } finally {
            transport.close();
            vertx.close().await();
        }
    }

    @Test
    void anEventWithLinesWithoutEnd_failsTheStream() {
        EventStream events = new EventStream();

        assertThatThrownBy(() -> IntStream.range(0, 65).forEach(line -> events.read(LINE)))
                .hasMessageContaining("an event has more than");
    }
}
