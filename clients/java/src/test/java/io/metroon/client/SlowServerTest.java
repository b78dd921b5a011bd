package io.metroon.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReplyThatStopsAfterItsHead_timesOut(boolean upload) {
        URI server = serve(request ->
                request.response().setStatusCode(503).setChunked(true).write("{"));
        Download sink = new Download(Download.to(OutputStream.nullOutputStream(), Runnable::run));
        Duration idle = Duration.ofSeconds(1);

        CompletableFuture<HttpReply> reply = upload
                ? transport.upload(server, put(), idle, InputStream::nullInputStream, Runnable::run)
                : transport.download(server, HttpCall.get("/", Map.of()), idle, sink);

        assertThat(reply).failsWithin(LONG).withThrowableThat().withCauseInstanceOf(TransportFailure.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "HTTP/1.1 503 Busy\r\nContent-Length: 0\r\n\r\n"})
    void anUploadThatEndsAtANodeThatDoesNotRead_closesItsSource(String answer) throws IOException {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        ContentSource source = () -> new ByteArrayInputStream(new byte[32 << 20]) {
            @Override
            public void close() {
                closed.complete(null);
            }
        };
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            URI node = URI.create("http://127.0.0.1:" + listener.getLocalPort());
            // The timeout also limits connecting, which is slow until Vert.x has loaded its classes.
            URI other = serve(request -> request.response().end());
            assertThat(transport.upload(other, put(), LONG, InputStream::nullInputStream, Runnable::run))
                    .succeedsWithin(LONG);
            CompletableFuture<HttpReply> reply =
                    transport.upload(node, put(), Duration.ofSeconds(2), source, ForkJoinPool.commonPool());
            try (Socket server = listener.accept()) {
                int unused = server.getInputStream().read();
                server.getOutputStream().write(answer.getBytes(StandardCharsets.US_ASCII));

                assertThat(reply.handle((answered, lost) -> true)).succeedsWithin(LONG);
                assertThat(closed).succeedsWithin(LONG);
            }
        }
    }
}
