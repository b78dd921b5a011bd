package io.metroon.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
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

    private RetryingSender senderTo(URI server) {
        Endpoints endpoints = new Endpoints(List.of(server), Routing.LEADER);
        Discovery none = new Discovery(transport, endpoints, System::nanoTime, false, Map.of());
        return new RetryingSender(transport, endpoints, none, ATTEMPT, System::nanoTime);
    }

    private static HttpCall put() {
        return new HttpCall("PUT", "/", Map.of(), HttpCall.NO_BODY, "key", HttpCall.Repeat.HARMLESS, null);
    }

    @Test
    void answersThatTakeLongerThanAnAttempt_arrive() {
        URI server = serve(request -> vertx.setTimer(
                3 * ATTEMPT.toMillis(), late -> request.response().end()));
        RetryingSender sender = senderTo(server);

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

    /** The timer of Vert.x goes on with the rest of its time, and so would allow ever shorter pauses. */
    @Test
    @Tag("full")
    void aReplyWithManyPauses_mayLastLongerThanItsIdleTimeout() {
        URI server = serve(request -> {
            HttpServerResponse response = request.response().setStatusCode(503).setChunked(true);
            response.write("{");
            vertx.setPeriodic(3_000, id -> {
                if (response.bytesWritten() < 4) {
                    response.write(" ");
                } else if (vertx.cancelTimer(id)) {
                    response.end("}");
                }
            });
        });
        Download sink = new Download(Download.to(OutputStream.nullOutputStream(), Runnable::run));

        assertThat(transport.download(server, HttpCall.get("/", Map.of()), Duration.ofSeconds(5), sink))
                .succeedsWithin(LONG);
    }

    /** Drains the body of a server's reply, which may pause for two seconds, into a sink that takes its first piece when the future completes. */
    private CompletionStage<Void> drain(Handler<HttpServerResponse> body, CompletableFuture<Void> firstTaken) {
        URI server = serve(request -> body.handle(request.response().setChunked(true)));
        Transport.ByteSink sink = new Transport.ByteSink() {
            @Override
            public void begin(HttpReply head) {}

            @Override
            public CompletableFuture<Void> take(byte[] bytes) {
                return firstTaken;
            }
        };
        HttpClientAgent http = vertx.createHttpClient();
        return http.request(HttpMethod.GET, server.getPort(), server.getHost(), "/")
                .compose(request ->
                        request.send().compose(response -> VertxDrain.start(response, Duration.ofSeconds(2), sink)))
                .eventually(http::close)
                .toCompletionStage();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("full")
    void aStream_timesOutOnlyWhenItsBytesStop(boolean ends) {
        CompletionStage<Void> drained = drain(
                response -> vertx.setPeriodic(100, id -> {
                    if (response.bytesWritten() < 40) {
                        response.write(" ");
                    } else if (vertx.cancelTimer(id) && ends) {
                        response.end();
                    }
                }),
                CompletableFuture.completedFuture(null));

        if (ends) {
            assertThat(drained).succeedsWithin(LONG);
        } else {
            assertThat(drained).failsWithin(LONG).withThrowableThat().withCauseInstanceOf(SocketTimeoutException.class);
        }
    }

    @Test
    @Tag("full")
    void aStreamWhoseSinkPauses_doesNotTimeOut() {
        CompletableFuture<Void> taken = new CompletableFuture<Void>().completeOnTimeout(null, 5, TimeUnit.SECONDS);

        assertThat(drain(response -> response.end(Buffer.buffer(new byte[32 << 20])), taken))
                .succeedsWithin(LONG);
    }

    @Test
    @Tag("full")
    void anUploadFromASourceThatTrickles_doesNotTimeOut() {
        URI server = serve(
                request -> request.body().onSuccess(body -> request.response().end(body)));
        InputStream trickle = new ByteArrayInputStream(new byte[35]) {
            @Override
            public synchronized int read(byte[] into, int offset, int length) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
                return super.read(into, offset, 1);
            }
        };

        assertThat(transport.upload(
                        server,
                        put(),
                        Duration.ofSeconds(5),
                        () -> new FilterInputStream(trickle) {},
                        ForkJoinPool.commonPool()))
                .succeedsWithin(LONG)
                .satisfies(reply -> assertThat(reply.body()).hasSize(35));
    }

    @Test
    void aProxysErrorWithAForeignPath_isTriedAgain() {
        AtomicLong requests = new AtomicLong();
        URI server = serve(request -> request.response()
                .setStatusCode(requests.incrementAndGet() == 1 ? 503 : 200)
                .end("{\"path\":\"v1/batch\"}"));
        RetryingSender sender = senderTo(server);

        assertThat(sender.send(put(), sender.deadline(LONG)))
                .succeedsWithin(LONG)
                .extracting(HttpReply::status)
                .isEqualTo(200);
    }

    @Test
    void anUploadThatCannotBeEncoded_failsAsUnsent() {
        RetryingSender sender = senderTo(serve(request -> request.response().end()));
        HttpCall call = new HttpCall(
                "PUT", "/", Map.of("Name", "two\nlines"), HttpCall.NO_BODY, "key", HttpCall.Repeat.HARMLESS, null);

        assertThat(sender.upload(call, ATTEMPT, InputStream::nullInputStream, Runnable::run))
                .failsWithin(LONG)
                .withThrowableThat()
                .withCauseInstanceOf(UnavailableException.class);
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
