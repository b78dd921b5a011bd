package io.metroon.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.io.ByteArrayInputStream;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server that is slow gets a request through, and not ever more copies of it. */
class SlowServerTest {
    private static final Duration ATTEMPT = Duration.ofMillis(200);
    private static final Duration LONG = Duration.ofSeconds(30);

    private final Vertx vertx = Vertx.vertx();
    private final Transport transport = Transport.open(false, 4, Tls.USUAL);

    @AfterEach
    void close() {
        transport.close();
        vertx.close().await();
    }

    private URI serve(Handler<HttpServerRequest> handler) {
        return URI.create("http://127.0.0.1:"
                + vertx.createHttpServer()
                        .requestHandler(handler)
                        .listen(0, "127.0.0.1")
                        .await()
                        .actualPort());
    }

    private static HttpCall put() {
        return new HttpCall("PUT", "/", Map.of(), HttpCall.NO_BODY, "key", HttpCall.Repeat.HARMLESS, null);
    }

    @Test
    void answersThatTakeLongerThanAnAttempt_arrive() {
        URI server = serve(request -> vertx.setTimer(
                3 * ATTEMPT.toMillis(), late -> request.response().end()));
        Endpoints endpoints = new Endpoints(List.of(server), Routing.LEADER);
        Discovery none = new Discovery(transport, endpoints, System::nanoTime, false, Map.of());
        RetryingSender sender = new RetryingSender(transport, endpoints, none, ATTEMPT, System::nanoTime);

        assertThat(sender.send(put(), sender.deadline(LONG)).join().status()).isEqualTo(200);
    }

    @Test
    void aSlowAnswer_givesLaterRequestsMoreTime_untilAnswersAreQuickAgain() {
        AttemptTimeout timeout = new AttemptTimeout(ATTEMPT);
        timeout.answered(Duration.ofSeconds(2).toNanos());
        assertThat(timeout.nanos()).isEqualTo(Duration.ofSeconds(4).toNanos());
        IntStream.range(0, 20).forEach(quick -> timeout.answered(1));
        assertThat(timeout.nanos()).isEqualTo(ATTEMPT.toNanos());
    }

    @Test
    @Tag("full")
    void anUpload_mayLastLongerThanItsIdleTimeout() {
        // At most 6.5 MB/s, so it takes seven seconds or more.
        URI server = serve(request -> {
            AtomicLong unpaid = new AtomicLong();
            request.endHandler(end -> request.response().end()).handler(piece -> {
                if (unpaid.addAndGet(piece.length()) >= 64 << 10) {
                    unpaid.addAndGet(-(64 << 10));
                    request.pause();
                    vertx.setTimer(10, later -> request.resume());
                }
            });
        });
        ContentSource source = () -> new ByteArrayInputStream(new byte[48 << 20]);

        assertThat(transport
                        .upload(server, put(), Duration.ofSeconds(6), source, ForkJoinPool.commonPool())
                        .join()
                        .status())
                .isEqualTo(200);
    }
}
