package io.metroon.gateway.admission;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.metroon.gateway.Answer;
import io.metroon.gateway.DirectoryContentStore;
import io.metroon.gateway.RawConnection;
import io.metroon.gateway.RunningGateway;
import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Facade;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.AsyncLoop;
import io.metroon.gateway.http.Bounds;
import io.metroon.gateway.http.Bounds.Shares;
import io.metroon.gateway.http.Response;
import io.metroon.gateway.server.GatewayConfig;
import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.FilePath;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.streams.ReadStream;
import io.vertx.junit5.VertxExtension;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A greedy, slow or idle client doesn't block the others. */
@Tag("full")
@ExtendWith(VertxExtension.class)
final class ClientSharesTest {
    private static final String OTHER = "X-Forwarded-For: 192.0.2.7\n";
    private static final String NEVER = "Metroon-Read: at-least=999999\nPrefer: wait=60\n";

    private static RunningGateway gateway(
            Vertx vertx, int requestsMax, Duration bodyWithin, Shares shares, Facade... more) {
        Bounds usual = Bounds.DEFAULT;
        Bounds bounds = new Bounds(
                usual.metadataBytesMax(),
                requestsMax,
                usual.requestLineBytesMax(),
                usual.headerBytesMax(),
                bodyWithin,
                usual.idleTimeout(),
                Duration.ofMillis(100),
                usual.timeout(),
                shares);
        return new RunningGateway(
                vertx, new GatewayConfig("0.1.0-test", "127.0.0.1", 0, 1, bounds, GatewayConfig.Origins.DEFAULT), more);
    }

    private static RawConnection ask(RunningGateway metroon, String path, String lines) {
        return metroon.connect().say("GET " + path + " HTTP/1.1\nHost: localhost\n" + lines + "\n");
    }

    private static List<RawConnection> ask(int times, RunningGateway metroon, String path, String lines) {
        List<RawConnection> asking = new ArrayList<>();
        for (int client = 0; client < times; client++) {
            asking.add(ask(metroon, path, lines));
        }
        return asking;
    }

    @Test
    void aClientAtItsLimit_leavesRequestsForOthers_andHealthChecksAlwaysWork(Vertx vertx) {
        try (RunningGateway metroon = gateway(vertx, 4, Duration.ofSeconds(20), new Shares(2, 8, 1, 1, 1))) {
            CountDownLatch release = new CountDownLatch(1);
            metroon.service.stall(release);
            List<RawConnection> greedy = ask(2, metroon, "/v1/fs", "");
            await().until(() -> metroon.service.queriesSeen() == 2);

            assertThat(ask(metroon, "/v1", "").hear().text())
                    .contains("too many requests in flight for 127.0.0.1: the limit is 2");
            assertThat(ask(metroon, "/v1", OTHER).hear().status()).isEqualTo(200);
            greedy.addAll(ask(2, metroon, "/v1/fs", OTHER));
            await().until(() -> metroon.service.queriesSeen() == 4);
            assertThat(ask(metroon, "/v1", "X-Forwarded-For: 192.0.2.8\n")
                            .hear()
                            .text())
                    .contains("too many requests in flight: the limit is 4 (http.requestsMax)");
            assertThat(ask(metroon, "/health/live", "").hear().status()).isEqualTo(200);
            assertThat(ask(metroon, "/metrics", "").hear().status()).isEqualTo(200);
            release.countDown();
            greedy.forEach(raw -> assertThat(raw.hear().status()).isEqualTo(200));
        }
    }

    @Test
    void aClosedConnection_freesItsPlace_beforeItsRequestIsAnswered(Vertx vertx) {
        try (RunningGateway metroon = gateway(vertx, 2, Duration.ofSeconds(20), new Shares(2, 8, 1, 1, 1))) {
            CountDownLatch release = new CountDownLatch(1);
            metroon.service.stall(release);
            List<RawConnection> leaving = ask(2, metroon, "/v1/fs", "");
            await().until(() -> metroon.service.queriesSeen() == 2);
            assertThat(metroon.send("GET", "/v1").status()).isEqualTo(503);

            leaving.forEach(RawConnection::close);

            await().until(() -> metroon.send("GET", "/v1").status() == 200);
            release.countDown();
        }
    }

    @Test
    void aQueuedRequestWithAShortBody_isDropped_whenItsClientLeaves(Vertx vertx) {
        try (RunningGateway metroon = gateway(vertx, 100, Duration.ofSeconds(20), new Shares(50, 1, 1, 1, 1))) {
            assertThat(ask(metroon, "/v1", OTHER).hear().status()).isEqualTo(200);
            CountDownLatch release = new CountDownLatch(1);
            metroon.service.stall(release);
            // The queue advances by one stalled request a second.
            List<RawConnection> ahead = ask(40, metroon, "/v1/fs", "Prefer: wait=60\n");
            await().until(() -> metroon.service.queriesSeen() >= 2);

            try (RawConnection leaving = metroon.connect()) {
                leaving.say("PUT /v1/content/late HTTP/1.1\nHost: localhost\nContent-Length: 1\n\nx")
                        .finish();

                assertThat(leaving.isClosedByPeer()).isTrue();
            } finally {
                release.countDown();
            }
            ahead.forEach(raw -> assertThat(raw.hear().status()).isEqualTo(200));
            assertThat(metroon.send("GET", "/v1/fs/late").status()).isEqualTo(404);
        }
    }

    @Test
    void readsThatWaitForARevision_dontBlockOthers_andHaveTheirOwnLimit(Vertx vertx) {
        try (RunningGateway metroon = gateway(vertx, 100, Duration.ofSeconds(20), new Shares(50, 8, 3, 2, 1))) {
            metroon.service.waitForFutureRevisions();
            List<RawConnection> waiting = ask(2, metroon, "/v1/fs", NEVER);
            await().until(() -> metroon.service.queriesSeen() == 2);

            assertThat(ask(metroon, "/v1/fs", NEVER).hear().text())
                    .contains("too many reads waiting for a revision for 127.0.0.1: the limit is 2");
            waiting.add(ask(metroon, "/dav/", OTHER + NEVER));
            await().until(() -> metroon.service.queriesSeen() >= 3);
            assertThat(ask(metroon, "/webhdfs/v1/?op=LISTSTATUS", OTHER + NEVER)
                            .hear()
                            .text())
                    .contains("too many reads waiting for a revision: the limit is 3");
            assertThat(metroon.send("GET", "/v1/fs").status()).isEqualTo(200);

            waiting.forEach(RawConnection::close);

            await().until(() -> {
                String soon = "Metroon-Read: at-least=999999\nPrefer: wait=0\n";
                return !ask(metroon, "/v1/fs", soon).hear().text().contains("reads wait");
            });
        }
    }

    @Test
    void otherNodes_areServed_whileClientsHaveAllPermits(Vertx vertx) {
        Resource ofPeers = Resource.at(Access.PEER, "/peer")
                .serves(HttpMethod.GET, call -> Future.succeededFuture(Response.empty(Response.NO_CONTENT)));
        try (RunningGateway metroon =
                gateway(vertx, 2, Duration.ofSeconds(20), new Shares(2, 8, 1, 1, 1), () -> List.of(ofPeers))) {
            CountDownLatch release = new CountDownLatch(1);
            metroon.service.stall(release);
            List<RawConnection> greedy = ask(2, metroon, "/v1/fs", "Prefer: wait=60\n");
            await().until(() -> metroon.service.queriesSeen() == 2);

            assertThat(metroon.send("GET", "/peer").status()).isEqualTo(204);

            release.countDown();
            greedy.forEach(raw -> assertThat(raw.hear().status()).isEqualTo(200));
        }
    }

    @Test
    void aHighPriorityRequest_passesTheQueueOfItsClient(Vertx vertx) {
        try (RunningGateway metroon = gateway(vertx, 200, Duration.ofSeconds(20), new Shares(100, 1, 1, 1, 1))) {
            assertThat(ask(metroon, "/v1", OTHER).hear().status()).isEqualTo(200);
            CountDownLatch release = new CountDownLatch(1);
            metroon.service.stall(release);
            // The queue advances by one stalled request a second.
            List<RawConnection> ahead = ask(40, metroon, "/v1/fs", "Prefer: wait=60\n");
            await().until(() -> metroon.service.queriesSeen() >= 2);

            try {
                assertThat(metroon.send("GET", "/v1", "Priority", "u=0").status())
                        .isEqualTo(200);
                assertThat(metroon.service.queriesSeen()).isLessThan(40);
            } finally {
                release.countDown();
            }
            ahead.forEach(raw -> assertThat(raw.hear().status()).isEqualTo(200));
        }
    }

    @Test
    void readsThatWaitForARevision_countForTheirUser_notForItsAddress(Vertx vertx) {
        try (RunningGateway metroon = gateway(vertx, 100, Duration.ofSeconds(20), new Shares(50, 8, 3, 1, 1))) {
            metroon.service.raiseLevel();
            metroon.sendJson("POST", "/v1/users", "{\"name\":\"root\",\"password\":\"long enough\"}");
            String root = "Authorization: Basic "
                    + Base64.getEncoder().encodeToString("root:long enough".getBytes(UTF_8)) + "\n";
            metroon.service.waitForFutureRevisions();

            try (RawConnection here = ask(metroon, "/v1/fs", root + NEVER);
                    RawConnection there = ask(metroon, "/v1/fs", root + OTHER + NEVER)) {
                Executor own = task -> new Thread(task).start();
                Answer first = CompletableFuture.supplyAsync(here::hear, own)
                        .applyToEither(CompletableFuture.supplyAsync(there::hear, own), answer -> answer)
                        .join();

                assertThat(first.text()).contains("too many reads waiting for a revision for root");
            }
        }
    }

    @Test
    void theBodyOfATransaction_staysCharged_whileItsChunksWaitForTheStore(Vertx vertx, @TempDir Path chunks) {
        HeapBudget memory = new HeapBudget(1 << 20);
        Admission admission = new Admission("requests", "http.requests", 10, 10, memory);
        Resource stamped = Resource.at(Access.PUBLIC, "/stamped")
                .serves(
                        HttpMethod.PUT,
                        call -> call.metadataBody().compose(body -> {
                            Command stamp = new Command.Lease(new LeaseChange.Stamp(1, 0, 0));
                            Command write = new Command.Write(
                                    FilePath.parse("/f"),
                                    0,
                                    new Command.Data.Bytes(body.getBytes()),
                                    Attributes.NONE,
                                    Condition.NONE);
                            return call.executeAll(List.of(stamp, write), body)
                                    .map(Response.empty(Response.NO_CONTENT));
                        }))
                .limitedBy(admission);
        CompletableFuture<Void> recovered = new CompletableFuture<>();
        try (DirectoryContentStore store = new DirectoryContentStore(chunks);
                RunningGateway metroon = new RunningGateway(
                        vertx,
                        store,
                        600_000,
                        GatewayConfig.loopback("0.1.0-test", 0),
                        false,
                        () -> List.of(stamped))) {
            store.hangUntil(recovered);
            try (RawConnection leaving = metroon.connect()) {
                leaving.say("PUT /stamped HTTP/1.1\nHost: localhost\nContent-Length: 100000\n\n" + "x".repeat(100_000));
                await().until(() -> store.puts() == 1);
            }
            await().until(() -> admission.acquired() == 0);
            long charged = memory.reservedBytes();
            recovered.complete(null);

            assertThat(charged).isGreaterThanOrEqualTo(100_000);
            await().until(() -> memory.reservedBytes() == 0);
        }
    }

    @Test
    void aSlowUpload_isAborted_withItsRateInTheMessage(Vertx vertx) {
        try (RunningGateway metroon = gateway(vertx, 10, Duration.ofMillis(400), new Shares(5, 8, 1, 1, 1_000));
                RawConnection slow = metroon.connect()) {
            slow.say("PUT /v1/content/slow HTTP/1.1\nHost: localhost\nContent-Length: 1000\n\n");
            long dripping = vertx.setPeriodic(20, id -> slow.say("x"));

            Answer answer = slow.hear();

            vertx.cancelTimer(dripping);
            assertThat(answer.problem()).isEqualTo("408 EPROTO");
            assertThat(answer.text()).contains("within 400 ms", "at least 1000 bytes a second");
            assertThat(metroon.send("GET", "/v1/fs/slow").status()).isEqualTo(404);
        }
    }

    /** Without a least rate, no timer ends it. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aBodyWhoseClientLeavesBeforeItIsRead_fails(boolean asStream, Vertx vertx) throws Exception {
        CompletableFuture<Context> arrived = new CompletableFuture<>();
        Promise<Void> read = Promise.promise();
        Promise<Void> body = Promise.promise();
        Resource upload = Resource.at(Access.PUBLIC, "/late").serves(HttpMethod.PUT, call -> {
            ReadStream<Buffer> paused = call.bytes();
            read.future().onSuccess(now -> {
                if (asStream) {
                    paused.exceptionHandler(body::fail)
                            .endHandler(body::complete)
                            .handler(piece -> {});
                } else {
                    call.metadataBody().<Void>mapEmpty().onComplete(body);
                }
            });
            arrived.complete(Vertx.currentContext());
            return body.future().map(Response.streamed("text/plain", out -> Future.succeededFuture()));
        });
        try (RunningGateway metroon =
                gateway(vertx, 10, Duration.ofMillis(400), new Shares(5, 8, 1, 1, 0), () -> List.of(upload))) {
            HttpClient client = vertx.createHttpClient(new HttpClientOptions()
                    .setProtocolVersion(HttpVersion.HTTP_2)
                    .setHttp2ClearTextUpgrade(false));
            HttpClientRequest request = client.request(HttpMethod.PUT, metroon.port, "127.0.0.1", "/late")
                    .await();
            request.putHeader("Content-Length", "1000").write("x").await();
            Context context = arrived.get(30, TimeUnit.SECONDS);
            // The answer shows that the gateway has read the reset. Vert.x can miss it unless the ping is sent on its
            // event loop.
            request.reset()
                    .compose(reset -> request.connection().ping(Buffer.buffer(new byte[8])))
                    .await(30, TimeUnit.SECONDS);

            context.runOnContext(now -> read.complete());

            await().until(body.future()::failed);
            client.close().await();
        }
    }

    @Test
    void aClientThatStopsReadingItsDownload_isDisconnected(Vertx vertx) {
        Promise<Void> sent = Promise.promise();
        Response.Source endless = out -> {
            AsyncLoop.whileTrue(
                            () -> out.write(Buffer.buffer(new byte[64 << 10])).map(true))
                    .onComplete(sent);
            return sent.future();
        };
        Resource download = Resource.at(Access.PUBLIC, "/endless")
                .serves(HttpMethod.GET, call -> Future.succeededFuture(Response.streamed("text/plain", endless)));
        try (RunningGateway metroon = gateway(
                        vertx, 10, Duration.ofMillis(400), new Shares(5, 8, 1, 1, 1_000_000), () -> List.of(download));
                RawConnection slow = ask(metroon, "/endless", "")) {
            await().until(sent.future()::failed);

            assertThat(sent.future().cause()).isInstanceOf(TimeoutException.class);
            assertThat(slow.isClosedByPeer()).isTrue();
        }
    }
}
