package io.metroon.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.model.Limits;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Content of small files at {@code /v1/content/PATH}. */
@ExtendWith(VertxExtension.class)
final class ContentTest {
    private static final int BYTES_MAX = Limits.DEFAULT.contentBytesMax();
    private static RunningGateway metroon;

    @BeforeAll
    static void start(Vertx vertx) {
        metroon = new RunningGateway(vertx);
        put("/v1/content/alphabet", "abcdefghij");
    }

    @AfterAll
    static void stop() {
        metroon.close();
    }

    private static Answer put(String target, String text, String... headers) {
        return metroon.sendBytes("PUT", target, text.getBytes(UTF_8), headers);
    }

    @Test
    void put_createsThenReplaces_andKeepsTheInode() {
        Answer created = put("/v1/content/twice", "one");
        Answer replaced = put("/v1/content/twice", "three");

        assertThat(created.status()).isEqualTo(201);
        assertThat(created.header("location")).isEqualTo("/v1/content/twice");
        assertThat(replaced.status()).isEqualTo(200);
        assertThat(replaced.json().path("inode")).isEqualTo(created.json().path("inode"));
        assertThat(replaced.json().path("size").asInt()).isEqualTo(5);
        assertThat(metroon.send("GET", "/v1/content/twice").text()).isEqualTo("three");
    }

    @Test
    @Tag("full")
    void smallUploads_beyondTheirMemory_areRefused_andGiveItBack(Vertx vertx, @TempDir Path chunks) {
        String body = "x".repeat(60_000);
        String head = "PUT /v1/content/f HTTP/1.1\nHost: localhost\nContent-Length: 60001\n\n";
        try (RunningGateway small = new RunningGateway(vertx, new DirectoryContentStore(chunks), 60_000)) {
            List<RawConnection> all = Stream.generate(small::connect).limit(200).toList();
            all.forEach(raw -> raw.say(head + body));
            // Each answer takes a turn of the event loop, in which it also reads from the other connections.
            all.forEach(raw -> small.send("GET", "/v1/fs/"));
            assertThat(small.sendBytes("PUT", "/v1/content/f", new byte[100]).status())
                    .isEqualTo(201);

            assertThat(all).map(raw -> raw.say("x").hear().status()).containsOnly(200, 503);
            assertThat(all)
                    .map(raw -> raw.say(head + body + "x").hear().status())
                    .containsOnly(200);
            all.forEach(RawConnection::close);
        }
    }

    @Test
    @Tag("full")
    void aWaitingPart_whoseClientHasLeft_isNotAdded(Vertx vertx, @TempDir Path chunks) {
        try (RunningGateway own = new RunningGateway(vertx, new DirectoryContentStore(chunks), 60_000)) {
            own.service.raiseLevel();
            own.sendBytes("PUT", "/v1/content/f", new byte[0]);
            try (RawConnection killed = own.connect()) {
                killed.say(
                        "PATCH /v1/content/f?offset=3&minSize=3 HTTP/1.1\nHost: localhost\nContent-Length: 3\n\nold");
                own.send("GET", "/v1/fs/");
                assertThat(killed.finish().isClosedByPeer()).isTrue();
            }

            own.sendBytes("PATCH", "/v1/content/f?offset=0", "new".getBytes(UTF_8));

            Awaitility.await()
                    .during(Duration.ofMillis(300))
                    .until(() -> own.send("GET", "/v1/content/f").text(), "new"::equals);
        }
    }

    @Test
    @Tag("full")
    void slowDownloads_beyondTheirMemory_takeTurns(Vertx vertx, @TempDir Path chunks) throws Exception {
        byte[] bytes = new byte[3 << 20];
        new Random(1).nextBytes(bytes);
        AtomicBoolean isOver = new AtomicBoolean();
        CountDownLatch begun = new CountDownLatch(40);
        try (RunningGateway own = new RunningGateway(vertx, new DirectoryContentStore(chunks), 60_000);
                ExecutorService players = Executors.newCachedThreadPool()) {
            own.service.raiseLevel();
            own.sendBytes("PUT", "/v1/content/other", bytes);
            own.sendBytes("PUT", "/v1/content/film", bytes);
            assertThat(own.sendBytes("PATCH", "/v1/content/film?offset=1000000000", new byte[1])
                            .status())
                    .isEqualTo(200);
            for (long player = begun.getCount(); player > 0; player--) {
                players.execute(() -> {
                    try (RawConnection raw = own.connect()) {
                        raw.say("GET /v1/content/film HTTP/1.1\nHost: localhost\n\n")
                                .read(1);
                        begun.countDown();
                        while (!isOver.get() && raw.read(64 << 10) > 0) {
                            LockSupport.parkNanos(20_000_000);
                        }
                    }
                });
            }

            try {
                assertThat(begun.await(30, TimeUnit.SECONDS)).isTrue();
                assertThat(Arrays.mismatch(own.send("GET", "/v1/content/other").bytes(), bytes))
                        .isEqualTo(-1);
            } finally {
                isOver.set(true);
            }
        }
    }

    @Test
    void get_hasHeadersThatStopBrowsersFromExecutingContent() {
        Answer answer = metroon.send("GET", "/v1/content/alphabet");

        assertThat(answer.header("content-type")).isEqualTo("application/octet-stream");
        assertThat(answer.header("x-content-type-options")).isEqualTo("nosniff");
        assertThat(answer.header("content-security-policy")).isEqualTo("sandbox");
    }

    @Test
    void get_ofARange_isPartial() {
        Answer answer = metroon.send("GET", "/v1/content/alphabet", "Range", "bytes=2-4");

        assertThat(answer.status()).isEqualTo(206);
        assertThat(answer.text()).isEqualTo("cde");
        assertThat(answer.header("content-range")).isEqualTo("bytes 2-4/10");
        assertThat(metroon.send("GET", "/v1/content/alphabet", "Range", "bytes=-3")
                        .text())
                .isEqualTo("hij");
        assertThat(metroon.send("GET", "/v1/content/alphabet", "Range", "bytes=8-")
                        .text())
                .isEqualTo("ij");
    }

    @Test
    void get_ofARangeAfterTheEnd_returnsTheSize() {
        Answer answer = metroon.send("GET", "/v1/content/alphabet", "Range", "bytes=10-");

        assertThat(answer.status()).isEqualTo(416);
        assertThat(answer.header("content-range")).isEqualTo("bytes */10");
    }

    @Test
    void get_ofSeveralOrMalformedRanges_returnsTheWholeFile() {
        for (String range : new String[] {"bytes=0-1,3-4", "bytes=4-2", "lines=1-2", "bytes=-"}) {
            assertThat(metroon.send("GET", "/v1/content/alphabet", "Range", range)
                            .status())
                    .isEqualTo(200);
        }
    }

    @Test
    void get_ofARangeOfAnotherState_returnsTheWholeFile() {
        String tag = metroon.send("GET", "/v1/content/alphabet").header("etag");

        assertThat(metroon.send("GET", "/v1/content/alphabet", "Range", "bytes=0-0", "If-Range", tag)
                        .status())
                .isEqualTo(206);
        assertThat(metroon.send("GET", "/v1/content/alphabet", "Range", "bytes=0-0", "If-Range", "\"1-1\"")
                        .status())
                .isEqualTo(200);
    }

    @Test
    void theEntityTag_changesOnlyWithTheContent() {
        String tag = put("/v1/content/steady", "x").header("etag");
        metroon.sendJson("PATCH", "/v1/fs/steady", "{\"mode\":\"0600\"}");

        assertThat(metroon.send("GET", "/v1/content/steady", "If-None-Match", tag)
                        .status())
                .isEqualTo(304);
        assertThat(put("/v1/content/steady", "y", "If-Match", tag).status()).isEqualTo(200);
        assertThat(put("/v1/content/steady", "z", "If-Match", tag).problem()).isEqualTo("412 ECONDITION");
        assertThat(put("/v1/content/steady", "z", "If-None-Match", "*").problem())
                .isEqualTo("412 EEXIST");
    }

    @Test
    void content_upToTheLimit_isAccepted_andNoMore() {
        assertThat(metroon.sendBytes("PUT", "/v1/content/brim", new byte[BYTES_MAX])
                        .status())
                .isEqualTo(201);
        assertThat(metroon.send("GET", "/v1/content/brim").bytes()).hasSize(BYTES_MAX);

        Answer over = metroon.sendBytes("PUT", "/v1/content/over", new byte[BYTES_MAX + 1]);

        assertThat(over.problem()).isEqualTo("413 EFBIG");
        assertThat(over.json().path("detail").asText()).contains(Integer.toString(BYTES_MAX));
    }

    @Test
    void chunkedContent_overTheLimit_isRefused() {
        try (RawConnection raw = metroon.connect()) {
            raw.say("PUT /v1/content/chunks HTTP/1.1\nHost: localhost\nTransfer-Encoding: chunked\n\n");
            for (int sent = 0; sent <= BYTES_MAX; sent += 0x1000) {
                raw.say("1000\n" + "x".repeat(0x1000) + "\n");
            }
            Answer answer = raw.hear();
            assertThat(answer.problem()).isEqualTo("413 EFBIG");
            assertThat(answer.header("connection")).isEqualTo("close");
            assertThat(raw.isClosedByPeer()).isTrue();
        }
    }

    @Test
    void emptyContent_isValid() {
        try (RawConnection raw = metroon.connect()) {
            raw.say("PUT /v1/content/empty HTTP/1.1\nHost: localhost\nContent-Type: application/octet-stream\n\n");
            assertThat(raw.hear().status()).isEqualTo(201);
        }
        Answer empty = metroon.send("GET", "/v1/content/empty");
        assertThat(empty.status()).isEqualTo(200);
        assertThat(empty.header("content-length")).isEqualTo("0");
    }

    @Test
    void contentStoredElsewhere_isENODATA() {
        metroon.sendJson("PUT", "/v1/fs/elsewhere", "{\"size\":1000000}");

        assertThat(metroon.send("GET", "/v1/content/elsewhere").problem()).isEqualTo("409 ENODATA");
    }

    @Test
    void contentOfADirectory_isRefused() {
        metroon.send("PUT", "/v1/fs/folder?type=directory");

        assertThat(metroon.send("GET", "/v1/content/folder").problem()).isEqualTo("409 EISDIR");
        assertThat(put("/v1/content/folder", "x").problem()).isEqualTo("409 EISDIR");
    }

    @Test
    void head_returnsTheLength() {
        assertThat(metroon.send("HEAD", "/v1/content/alphabet").header("content-length"))
                .isEqualTo("10");
    }
}
