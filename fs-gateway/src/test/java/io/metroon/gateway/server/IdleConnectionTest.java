package io.metroon.gateway.server;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.metroon.gateway.Http2Connection;
import io.metroon.gateway.RawConnection;
import io.metroon.gateway.RunningGateway;
import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Action;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.AsyncLoop;
import io.metroon.gateway.http.Bounds;
import io.metroon.gateway.http.Response;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A connection is idle while the node waits for the client, and not while the client waits for the node. */
@Tag("full")
@ExtendWith(VertxExtension.class)
final class IdleConnectionTest {
    /** So long that a test would time out before the node gives up on its own work. */
    private static final long IDLE_MILLIS = 500;

    private static final String GET = "GET /work HTTP/1.1\nHost: localhost\n\n";

    /** Has no least rate, which would end slow clients too. */
    private static RunningGateway gateway(Vertx vertx, long idleMillis, Action action) {
        Bounds bounds = Bounds.DEFAULT.with(10, Duration.ofMillis(idleMillis), new Bounds.Shares(5, 8, 1, 1, 0));
        Resource work = Resource.at(Access.PUBLIC, "/work")
                .serves(HttpMethod.GET, action)
                .serves(HttpMethod.POST, action);
        return new RunningGateway(
                vertx,
                new GatewayConfig("0.1.0-test", "127.0.0.1", 0, 1, bounds, GatewayConfig.Origins.DEFAULT),
                () -> List.of(work));
    }

    /** Is silent for longer than the timeout before its head, and again within its body. */
    private static Action slow(Vertx vertx) {
        return call -> call.metadataBody()
                .compose(body -> vertx.timer(2 * IDLE_MILLIS + 100, MILLISECONDS))
                .map(Response.streamed(
                        "text/plain",
                        out -> out.write("first ")
                                .compose(sent -> vertx.timer(2 * IDLE_MILLIS + 100, MILLISECONDS))
                                .compose(made -> out.write("second"))));
    }

    @Test
    void aSlowAnswer_arrives_andThenTheConnectionIsIdle(Vertx vertx) {
        try (RunningGateway metroon = gateway(vertx, IDLE_MILLIS, slow(vertx));
                RawConnection raw = metroon.connect()) {
            raw.say("POST /work HTTP/1.1\nHost: localhost\nContent-Length: 2\n\n{}");

            assertThat(raw.hear().text()).isEqualTo("first second");
            assertThat(raw.isClosedByPeer()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSlowAnswer_arrivesOverHttp2(boolean upgrade, Vertx vertx) throws TimeoutException {
        try (RunningGateway metroon = gateway(vertx, IDLE_MILLIS, slow(vertx));
                Http2Connection connection = new Http2Connection(vertx, metroon.port, upgrade)) {
            assertThat(connection.send("GET", "/work").await(30, SECONDS).text())
                    .isEqualTo("first second");
        }
    }

    @Test
    void aClientThatStopsSendingItsBody_isDisconnected(Vertx vertx) {
        try (RunningGateway metroon = gateway(vertx, IDLE_MILLIS, slow(vertx));
                RawConnection raw = metroon.connect();
                Http2Connection connection = new Http2Connection(vertx, metroon.port)) {
            raw.say("POST /work HTTP/1.1\nHost: localhost\nContent-Length: 2\n\n{");
            HttpClientRequest stream = connection.open("POST", "/work").setChunked(true);
            stream.write("{");

            assertThat(raw.isClosedByPeer()).isTrue();
            await().atMost(15, SECONDS).until(stream.response()::failed);
        }
    }

    @Test
    void aClientThatStopsReading_isDisconnected(Vertx vertx) {
        Promise<Void> sent = Promise.promise();
        Response.Source endless = out -> AsyncLoop.whileTrue(
                        () -> out.write(Buffer.buffer(new byte[64 << 10])).map(true))
                .onComplete(sent);
        try (RunningGateway metroon = gateway(
                        vertx, IDLE_MILLIS, call -> Future.succeededFuture(Response.streamed("text/plain", endless)));
                RawConnection raw = metroon.connect()) {
            raw.say(GET);

            await().atMost(15, SECONDS).until(sent.future()::failed);
        }
    }

    @Test
    void workThatNeverEnds_losesItsConnection(Vertx vertx) {
        try (RunningGateway metroon =
                        gateway(vertx, 100, call -> Promise.<Response>promise().future());
                RawConnection raw = metroon.connect()) {
            assertThat(raw.say(GET).isClosedByPeer()).isTrue();
        }
    }
}
