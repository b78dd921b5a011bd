package io.metroon.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Versions through REST, WebDAV and WebHDFS. */
@ExtendWith(VertxExtension.class)
final class HistoryTest {
    private static RunningGateway metroon;

    @BeforeAll
    static void start(Vertx vertx) {
        metroon = new RunningGateway(vertx);
        metroon.service.raiseLevel();
        assertThat(configure("{\"state\":\"enabled\"}").status()).isEqualTo(204);
    }

    @AfterAll
    static void stop() {
        metroon.close();
    }

    private static Answer configure(String json) {
        return metroon.sendBytes(
                "PATCH", "/v1/versioning/", json.getBytes(StandardCharsets.UTF_8), "Content-Type", "application/json");
    }

    private static void writeTwice(String directory) {
        metroon.send("MKCOL", "/dav" + directory);
        metroon.sendBytes("PUT", "/v1/content" + directory + "/secret-name", new byte[] {'a'});
        metroon.sendBytes("PUT", "/dav" + directory + "/secret-name", new byte[] {'b'});
    }

    @Test
    void whatWebDavAndWebHdfsRemove_isKept_andCountsAsSpaceButNotAsFiles() {
        writeTwice("/d");
        metroon.send("DELETE", "/webhdfs/v1/d?op=DELETE&recursive=true");
        JsonNode versions =
                metroon.send("GET", "/v1/versions/d/secret-name").json().path("versions");
        assertThat(metroon.send(
                                "GET",
                                "/v1/content/d/secret-name?version="
                                        + versions.path(2).path("id"))
                        .text())
                .isEqualTo("a");

        JsonNode summary =
                metroon.send("GET", "/webhdfs/v1/?op=GETCONTENTSUMMARY").json().path("ContentSummary");
        assertThat(summary.path("fileCount").asLong(-1)).isZero();
        assertThat(summary.path("spaceConsumed").asLong()).isPositive();
    }

    @Test
    void aCursor_tellsNoName_andFitsOnlyItsPath() {
        writeTwice("/c");
        metroon.send("DELETE", "/v1/fs/c/secret-name");
        String cursor = metroon.send("GET", "/v1/versions/c?limit=1")
                .json()
                .path("cursor")
                .asText();
        assertThat(new String(Base64.getUrlDecoder().decode(cursor), StandardCharsets.ISO_8859_1))
                .doesNotContain("secret-name");
        assertThat(metroon.send("GET", "/v1/versions/c?cursor=" + cursor).json().path("versions"))
                .hasSize(2);
        assertThat(metroon.send("GET", "/v1/versions/?cursor=" + cursor).status())
                .isEqualTo(400);
    }

    @Test
    void badInput_isNamed() {
        assertThat(configure("{\"state\":\"on\"}").text()).contains("enabled");
        assertThat(metroon.send("POST", "/v1/versions/").text()).contains("exactly one");
        assertThat(metroon.send("POST", "/v1/versions/?at=2200-01-01T00:00:00Z").text())
                .contains("must have passed");
        assertThat(metroon.send("DELETE", "/v1/versions/?before=yesterday").text())
                .contains("RFC 3339");
        assertThat(metroon.send("GET", "/v1/versions/?cursor=AAAA").text()).contains("previous answer");
    }

    @Test
    void aVersionWithLocksOfBothModes_showsTheOneThatEndsLast() {
        configure("{\"lockMode\":\"governance\",\"lockSeconds\":3600}");
        metroon.sendBytes("PUT", "/v1/content/both", new byte[] {'a'});
        configure("{\"lockMode\":\"compliance\",\"lockSeconds\":86400}");
        metroon.send("DELETE", "/v1/fs/both");
        assertThat(metroon.send("GET", "/v1/versions/both")
                        .json()
                        .at("/versions/1/lockMode")
                        .asText())
                .isEqualTo("compliance");
    }
}
