package io.metroon.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Preconditions that the gateway checks before a change, with concurrent changes and with retries. */
@ExtendWith(VertxExtension.class)
final class ConditionalChangeTest {
    private static final String DATE = "Fri, 02 Jan 2026 03:04:05 GMT";
    private static final String LOCK =
            "<lockinfo xmlns='DAV:'><lockscope><exclusive/></lockscope><locktype><write/></locktype></lockinfo>";
    private static final FilePath FILE = new FilePath(List.of(Name.of("f".getBytes(UTF_8))));

    private RunningGateway metroon;
    private String tag;

    @BeforeEach
    void start(Vertx vertx) {
        metroon = new RunningGateway(vertx);
        tag = metroon.sendBytes("PUT", "/dav/f", "old".getBytes(UTF_8)).header("etag");
    }

    @AfterEach
    void stop() {
        metroon.close();
    }

    @ParameterizedTest
    @CsvSource({
        "PUT, /dav/f, If-Unmodified-Since",
        "PUT, /v1/content/f, If-Unmodified-Since",
        "PUT, /webhdfs/v1/f?op=CREATE&overwrite=true&data=true, If-Match",
        "DELETE, /dav/f, If-Unmodified-Since",
        "DELETE, /dav/f, If-Match",
        "DELETE, /v1/fs/f, If-Unmodified-Since",
        "MOVE, /dav/f, If-Match",
        "COPY, /dav/f, If-Match"
    })
    void aConcurrentWrite_betweenTheCheckAndTheChange_isNotLost(String method, String target, String field) {
        metroon.service.precede(
                new Command.PutContent(FILE, "theirs".getBytes(UTF_8), Attributes.NONE, Condition.NONE));

        Answer answer = metroon.sendBytes(
                method,
                target,
                method.equals("PUT") ? "mine".getBytes(UTF_8) : new byte[0],
                field,
                field.equals("If-Match") ? tag : DATE,
                "Destination",
                "/dav/g");

        assertThat(answer.status()).as(answer.text()).isEqualTo(412);
        assertThat(metroon.send("GET", "/dav/f").text()).isEqualTo("theirs");
        assertThat(metroon.send("GET", "/dav/g").status()).isEqualTo(404);
    }

    private Answer moveIf(String lists, String ifMatch, String key) {
        return metroon.send(
                "MOVE", "/dav/f", "Destination", "/dav/g", "If", lists, "If-Match", ifMatch, "Idempotency-Key", key);
    }

    @ParameterizedTest
    @CsvSource({"false, ''", "false, </dav/g>", "true, ''", "true, </dav/g>"})
    void ifMatchAndAnIfHeader_mustBothHold(boolean newest, String resource) {
        if (newest) {
            metroon.service.raiseLevel();
        }
        String holding = resource + " (Not <DAV:no-lock>)";

        assertThat(moveIf(holding, "\"1-1\"", "a").status()).isEqualTo(412);
        assertThat(moveIf(resource + " (<DAV:no-lock>)", tag, "b").status()).isEqualTo(412);
        assertThat(moveIf(holding, tag, "c").status()).isEqualTo(201);
    }

    @ParameterizedTest
    @CsvSource({"false, ''", "true, ''", "true, </dav/g>"})
    void ifMatch_besideAnIfHeader_isCheckedInTheStepOfTheChange(boolean newest, String resource) {
        if (newest) {
            metroon.service.raiseLevel();
        }
        metroon.service.precede(
                new Command.PutContent(FILE, "theirs".getBytes(UTF_8), Attributes.NONE, Condition.NONE));

        assertThat(metroon.send("DELETE", "/dav/f", "If-Match", tag, "If", resource + " (Not <DAV:no-lock>)")
                        .status())
                .isEqualTo(412);
        assertThat(metroon.send("GET", "/dav/f").text()).isEqualTo("theirs");
    }

    @Test
    void aFileCreatedConcurrently_betweenTheCheckAndTheChange_isNotOverwritten() {
        metroon.send("DELETE", "/dav/f");
        metroon.service.precede(
                new Command.PutContent(FILE, "theirs".getBytes(UTF_8), Attributes.NONE, Condition.NONE));

        assertThat(metroon.sendBytes("PUT", "/dav/f", new byte[1], "If-Unmodified-Since", DATE)
                        .status())
                .isEqualTo(412);
        assertThat(metroon.send("GET", "/dav/f").text()).isEqualTo("theirs");
    }

    @ParameterizedTest
    @CsvSource({
        "false, DELETE, /dav/f, If-Match",
        "false, MOVE, /dav/f, If-Match",
        "false, COPY, /dav/f, If-Match",
        "false, DELETE, /webhdfs/v1/f?op=DELETE, If-Match",
        "false, POST, /v1/locks/f, If-Match",
        "false, DELETE, /v1/fs/f, If-Unmodified-Since",
        "true, DELETE, /dav/f, If-Match",
        "true, DELETE, /dav/f, If-Unmodified-Since",
        "true, LOCK, /dav/f, If-None-Match",
        "true, POST, /v1/locks/f, If-None-Match"
    })
    void aCondition_holdsAlsoForAFileThatAppearsAfterTheCheck(
            boolean newest, String method, String target, String field) {
        if (newest) {
            metroon.service.raiseLevel();
        }
        metroon.send("DELETE", "/dav/f");
        metroon.service.precede(
                new Command.PutContent(FILE, "theirs".getBytes(UTF_8), Attributes.NONE, Condition.NONE));
        String value = field.equals("If-Match") ? tag : field.equals("If-None-Match") ? "*" : DATE;

        Answer answer = metroon.sendBytes(
                method,
                target,
                (method.equals("LOCK") ? LOCK : "").getBytes(UTF_8),
                field,
                value,
                "Destination",
                "/dav/g");

        assertThat(answer.status()).as(answer.text()).isEqualTo(412);
        assertThat(metroon.send("GET", "/dav/f").text()).isEqualTo("theirs");
        assertThat(metroon.send("GET", "/dav/g").status()).isEqualTo(404);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLock_thatExpectsNoFile_makesOne(boolean newest) {
        if (newest) {
            metroon.service.raiseLevel();
        }
        assertThat(metroon.sendBytes("LOCK", "/dav/new", LOCK.getBytes(UTF_8), "If-None-Match", "*")
                        .status())
                .isEqualTo(201);
    }

    @Test
    void atFeatureLevel13_noGuardRequiresThatAnEntryIsMissing() {
        metroon.service
                .execute(new Command.RaiseLevel(13), null, Duration.ofSeconds(5))
                .toCompletableFuture()
                .join();
        metroon.send("DELETE", "/dav/f");
        metroon.service.precede(new Command.PutContent(FILE, new byte[1], Attributes.NONE, Condition.NONE));

        assertThat(metroon.sendBytes("LOCK", "/dav/f", LOCK.getBytes(UTF_8), "If-None-Match", "*")
                        .status())
                .isEqualTo(200);
    }

    @Test
    void aLinkWithoutATarget_hasNoTag() {
        metroon.service.raiseLevel();
        metroon.send("PUT", "/v1/fs/link?type=symlink&target=nowhere");

        assertThat(metroon.send("DELETE", "/dav/link", "If-Match", tag).status())
                .isEqualTo(412);
        assertThat(metroon.send("DELETE", "/dav/link", "If-Unmodified-Since", DATE)
                        .status())
                .isEqualTo(204);
    }

    @Test
    void aMissingEntry_isReportedAsMissing_andRetriesGetTheirFirstAnswers() {
        String[] deleted = {"If-Match", tag, "Idempotency-Key", "deleted"};
        String[] missed = {"If-Match", tag, "Idempotency-Key", "missed"};
        assertThat(metroon.send("DELETE", "/dav/f", deleted).status()).isEqualTo(204);

        assertThat(metroon.send("DELETE", "/dav/f", deleted).status()).isEqualTo(204);
        assertThat(metroon.send("DELETE", "/dav/f", missed).status()).isEqualTo(404);
        for (String method : List.of("DELETE", "MOVE", "COPY")) {
            assertThat(metroon.send(method, "/dav/f", "If-Match", tag, "Destination", "/dav/g")
                            .status())
                    .isEqualTo(404);
        }
        assertThat(metroon.send("DELETE", "/webhdfs/v1/f?op=DELETE", "If-Match", tag)
                        .text())
                .isEqualTo("{\"boolean\":false}");
        metroon.send("PUT", "/v1/fs/f");
        assertThat(metroon.send("DELETE", "/dav/f", missed).status()).isEqualTo(404);
    }

    @Test
    void aRetry_returnsTheFirstResponse_evenIfItsConditionIsNowFalse() {
        metroon.clockMillis.addAndGet(5_000);
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(metroon.sendBytes(
                                    "PUT", "/dav/f", new byte[1], "If-Unmodified-Since", DATE, "Idempotency-Key", "put")
                            .status())
                    .isEqualTo(204);
        }
        String newer = metroon.send("HEAD", "/dav/f").header("etag");
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(metroon.send(
                                    "MOVE",
                                    "/dav/f",
                                    "If-Match",
                                    newer,
                                    "Destination",
                                    "/dav/g",
                                    "Idempotency-Key",
                                    "move")
                            .status())
                    .isEqualTo(201);
        }
    }
}
