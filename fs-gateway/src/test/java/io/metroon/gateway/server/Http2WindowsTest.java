package io.metroon.gateway.server;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.metroon.gateway.Answer;
import io.metroon.gateway.DirectoryContentStore;
import io.metroon.gateway.Http2Connection;
import io.metroon.gateway.RunningGateway;
import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.RequestBody;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.model.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.junit5.VertxExtension;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A paused body of HTTP/2 takes its own window, and none of the other streams'. */
@Tag("full")
@ExtendWith(VertxExtension.class)
final class Http2WindowsTest {
    private static final int WINDOW_BYTES = 65_535;

    /** More than the windows of all streams. */
    private static final int LONG_BYTES = 8 << 20;

    @Test
    void uploadsOnOneConnection_allSucceed_whenSomeWaitForMemory(Vertx vertx, @TempDir Path root)
            throws TimeoutException {
        try (DirectoryContentStore store = new DirectoryContentStore(root);
                RunningGateway metroon = new RunningGateway(vertx, store, 60_000);
                Http2Connection connection = new Http2Connection(vertx, metroon.port)) {
            Buffer part = Buffer.buffer(new byte[1 << 20]);
            List<Future<Answer>> uploads = new ArrayList<>();
            List<HttpClientRequest> requests = new ArrayList<>();
            // A client has memory for two chunks.
            for (int file = 0; file < 4; file++) {
                HttpClientRequest request =
                        connection.open("PUT", "/v1/content/" + file).setChunked(true);
                uploads.add(Http2Connection.answerTo(request));
                requests.add(request);
                request.write(part);
            }
            requests.forEach(request -> request.end(Buffer.buffer(new byte[7 << 20])));

            for (Future<Answer> upload : uploads) {
                assertThat(upload.await(60, SECONDS).status()).isEqualTo(201);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLastStream_getsItsBody_whileAllOthersArePaused(boolean upgrade, Vertx vertx) throws TimeoutException {
        Resource paused = Resource.at(Access.PUBLIC, "/paused").serves(HttpMethod.PUT, call -> {
            call.bytes();
            return Promise.<Response>promise().future();
        });
        Resource read = Resource.at(Access.PUBLIC, "/read")
                .serves(
                        HttpMethod.PUT,
                        call -> call.body(LONG_BYTES, ErrorCode.E2BIG).map(Response.empty(Response.NO_CONTENT)));
        try (RunningGateway metroon = new RunningGateway(vertx, () -> List.of(paused, read));
                Http2Connection connection = new Http2Connection(vertx, metroon.port, upgrade)) {
            HttpClientRequest first = connection.open("GET", "/v1");
            first.send().compose(HttpClientResponse::body).await(10, SECONDS);
            await().until(() -> first.connection().remoteSettings() instanceof Http2Settings told
                    && told.getMaxConcurrentStreams() == 100
                    && told.getInitialWindowSize() == WINDOW_BYTES);
            for (int stream = 1; stream < 100; stream++) {
                connection.open("PUT", "/paused").setChunked(true).write(Buffer.buffer(new byte[WINDOW_BYTES]));
            }

            Future<Answer> last = connection.sendBytes("PUT", "/read", Buffer.buffer(new byte[LONG_BYTES]));

            assertThat(last.await(60, SECONDS).status()).isEqualTo(204);
        }
    }

    @Test
    void aPausedBodyWithoutALength_isChargedWhatItCanBring(Vertx vertx) {
        Map<String, HttpServerRequest> requests = new ConcurrentHashMap<>();
        Map<String, Long> charges = new ConcurrentHashMap<>();
        HttpServer server = vertx.createHttpServer(new HttpServerOptions()
                        .setInitialSettings(new Http2Settings().setInitialWindowSize(WINDOW_BYTES)))
                .requestHandler(request -> {
                    RequestBody.pause(request);
                    requests.put(request.path(), request);
                    vertx.runOnContext(paused -> charges.put(request.path(), RequestBody.pausedBytes(request)));
                })
                .listen(0, "127.0.0.1")
                .await();
        try (Http2Connection connection = new Http2Connection(vertx, server.actualPort())) {
            connection.send("DELETE", "/none");
            connection.open("PUT", "/long").setChunked(true).write(Buffer.buffer(new byte[1 << 20]));
            await().until(() -> charges.size() == 2);
            HttpServerRequest paused = Objects.requireNonNull(requests.get("/long"));
            await().until(() -> paused.bytesRead() >= WINDOW_BYTES);

            assertThat(charges.get("/none")).isZero();
            assertThat(charges.get("/long")).isGreaterThanOrEqualTo(paused.bytesRead());
        } finally {
            server.close().await();
        }
    }
}
