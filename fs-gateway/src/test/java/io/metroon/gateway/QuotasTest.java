package io.metroon.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Quotas in the terms of each protocol, and the pages of a search. */
@ExtendWith(VertxExtension.class)
final class QuotasTest {
    private RunningGateway metroon;
    private DirectoryContentStore store;

    @BeforeEach
    void start(Vertx vertx, @TempDir Path chunks) {
        store = new DirectoryContentStore(chunks);
        metroon = new RunningGateway(vertx, store, 60_000);
        metroon.service.raiseLevel();
        metroon.send("MKCOL", "/dav/p");
        metroon.sendBytes("PUT", "/v1/content/p/a", new byte[100]);
        Answer set = metroon.sendJson("PUT", "/v1/quota/p", "{\"files\":2,\"bytes\":1000}");
        assertThat(set.status()).as(set.text()).isEqualTo(204);
    }

    @AfterEach
    void stop() {
        metroon.close();
    }

    @Test
    void aLargeUpload_isRefusedBeforeItsBytesAreSent() {
        try (RawConnection connection = metroon.connect()) {
            Answer answer = connection
                    .say(
                            "PUT /v1/content/p/large HTTP/1.1\nHost: localhost\nContent-Length: 100000000\nExpect: 100-continue\n\n")
                    .hear();

            assertThat(answer.problem()).isEqualTo("507 EDQUOT");
        }
    }

    @Test
    void aLargeUploadWithAKey_isRefusedBeforeItsBytesAreSent_unlessItIsARepetition() {
        byte[] bytes = new byte[100_000];
        metroon.sendJson("PUT", "/v1/quota/p", "{\"bytes\":150000}");
        assertThat(metroon.sendBytes("PUT", "/dav/p/large", bytes, "Idempotency-Key", "k")
                        .status())
                .isEqualTo(201);
        metroon.send("MOVE", "/dav/p/large", "Destination", "/dav/p/moved");

        assertThat(metroon.sendBytes("PUT", "/dav/p/large", bytes, "Idempotency-Key", "k")
                        .status())
                .isEqualTo(201);
        try (RawConnection connection = metroon.connect()) {
            Answer first = connection.say("""
                            PUT /v1/content/p/large HTTP/1.1
                            Host: localhost
                            Content-Length: 100000
                            Idempotency-Key: new
                            Expect: 100-continue

                            """).hear();

            assertThat(first.problem()).isEqualTo("507 EDQUOT");
        }
    }

    @Test
    void webdav_showsTheQuota_andRefusesWith507() {
        String asked = "<propfind xmlns='DAV:'><prop><quota-available-bytes/><quota-used-bytes/></prop></propfind>";

        assertThat(metroon.sendBytes("PROPFIND", "/dav/p", asked.getBytes(UTF_8), "Depth", "0")
                        .text())
                .contains("quota-available-bytes>900<", "quota-used-bytes>100<");
        assertThat(metroon.sendBytes("PUT", "/dav/p/b", new byte[901]).status()).isEqualTo(507);
        assertThat(metroon.sendBytes("PUT", "/dav/p/b", new byte[900]).status()).isEqualTo(201);
    }

    @ParameterizedTest
    @ValueSource(strings = {"COPY", "MOVE"})
    void webdav_keepsADestination_whoseReplacementIsRefused(String method) {
        metroon.send("MKCOL", "/dav/p/d");
        metroon.sendBytes("PUT", "/dav/large", new byte[901]);

        assertThat(metroon.send(method, "/dav/large", "Destination", "/dav/p/d").status())
                .isEqualTo(507);
        assertThat(metroon.send("GET", "/dav/p/d/").status()).isEqualTo(200);
    }

    @Test
    @Tag("full")
    void webhdfs_setsAndShowsTheQuota_andThrowsAsHdfsDoes() {
        assertThat(metroon.send("PUT", "/webhdfs/v1/p?op=SETQUOTA&namespacequota=2&storagespacequota=" + Long.MAX_VALUE)
                        .status())
                .isEqualTo(200);

        JsonNode summary =
                metroon.send("GET", "/webhdfs/v1/p?op=GETCONTENTSUMMARY").json().path("ContentSummary");
        assertThat(summary.path("quota").asInt()).isEqualTo(2);
        assertThat(summary.path("spaceQuota").asInt()).isEqualTo(1000);
        assertThat(summary.path("length").asInt()).isEqualTo(100);
        assertThat(metroon.send("PUT", "/webhdfs/v1/p/d?op=MKDIRS").text()).contains("NSQuotaExceededException");
        assertThat(metroon.sendBytes("POST", "/webhdfs/v1/p/a?op=APPEND&data=true", new byte[901])
                        .text())
                .contains("DSQuotaExceededException");
    }

    @Test
    @Tag("full")
    void thePagesOfASearch_showOneRevision_andAfterGoesOnInTheCurrentOne() {
        metroon.send("PUT", "/v1/fs/p/b");
        metroon.send("PUT", "/v1/fs/z");
        String search = "/v1/find/?type=file&limit=1";
        JsonNode page = metroon.send("GET", search).json();
        metroon.send("DELETE", "/v1/fs/p/b");

        List<String> found = new ArrayList<>(page.findValuesAsText("path"));
        while (page.hasNonNull("cursor")) {
            page = metroon.send("GET", search + "&cursor=" + page.path("cursor").asText())
                    .json();
            found.addAll(page.findValuesAsText("path"));
        }

        assertThat(found).containsExactly("/p/a", "/p/b", "/z");
        assertThat(metroon.send("GET", search + "&after=/p/a").json().findValuesAsText("path"))
                .containsExactly("/z");
    }

    @Test
    void aRefusedWriteInPlace_storesNothing_butARepetitionGetsItsFirstAnswer() {
        byte[] bytes = new byte[100_000];
        assertThat(metroon.sendBytes("PATCH", "/v1/content/p/a?append", bytes).problem())
                .isEqualTo("507 EDQUOT");
        assertThat(store.puts()).isZero();

        metroon.sendJson("PUT", "/v1/quota/p", "{\"bytes\":150000}");
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(metroon.sendBytes("PATCH", "/v1/content/p/a?append", bytes, "Idempotency-Key", "k")
                            .status())
                    .isEqualTo(200);
        }
    }
}
