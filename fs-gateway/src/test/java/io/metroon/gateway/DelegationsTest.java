package io.metroon.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Requests of each protocol recall a delegation, and see what its holder then sends. */
@ExtendWith(VertxExtension.class)
final class DelegationsTest {
    private static final String[] PATIENT = {"Prefer", "wait=60"};

    private RunningGateway metroon;
    private long lease;

    @BeforeEach
    void start(Vertx vertx) {
        metroon = new RunningGateway(vertx);
        metroon.service.raiseLevel();
        metroon.send("PUT", "/v1/fs/a/b/d?type=directory&parents=true");
        lease = batch("{'op':'delegate','path':'/a/b/d'}")
                .json()
                .at("/results/0/lease/id")
                .asLong();
    }

    @AfterEach
    void stop() {
        metroon.close();
    }

    private Answer batch(String operations, String... headers) {
        return metroon.sendJson(
                "POST", "/v1/batch", ("{'operations':[" + operations + "]}").replace('\'', '"'), headers);
    }

    private boolean isRecalled() {
        return batch("{'op':'lease','lease':" + lease + "}")
                .json()
                .at("/results/0/lease/delegation/recalled")
                .asBoolean();
    }

    private Answer whileTheHolderAnswers(Supplier<Answer> request) {
        CompletableFuture<Answer> answer = CompletableFuture.supplyAsync(request, task -> new Thread(task).start());
        Awaitility.await()
                .pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofMinutes(1))
                .until(() -> answer.isDone() || isRecalled());
        String changes = "{'do':[{'op':'stamp','lease':" + lease
                + "},{'op':'write','path':'/a/b/d/late','content':'aGVsbG8='}]}";
        assertThat(metroon.sendJson("POST", "/v1/transactions", changes.replace('\'', '"'))
                        .status())
                .isEqualTo(200);
        metroon.send("DELETE", "/v1/leases/" + lease);
        return answer.join();
    }

    @ParameterizedTest
    @CsvSource({
        "GET, /v1/content/a/b/d/late, hello",
        "GET, /webhdfs/v1/a/b/d?op=LISTSTATUS, late",
        "GET, /webhdfs/v1/?op=GETCONTENTSUMMARY, \"length\":5",
        "PUT, /v1/fs/a/b/d/late, EEXIST"
    })
    void aRequest_seesWhatTheHolderHasAnswered(String method, String target, String expected) {
        assertThat(whileTheHolderAnswers(() -> metroon.send(method, target, PATIENT))
                        .text())
                .contains(expected);
    }

    @Test
    void aWalkFromFarAbove_recallsToo() {
        whileTheHolderAnswers(() -> metroon.send("COPY", "/dav/a", "Destination", "/dav/copy", PATIENT[0], PATIENT[1]));

        assertThat(metroon.send("GET", "/v1/content/copy/b/d/late").text()).isEqualTo("hello");
    }

    @ParameterizedTest
    @CsvSource({"stat, 200", "delete, 204"})
    void aBatch_goesOnWhereItHadToWait_andIsExecutedOnce(String operation, String status) {
        Supplier<Answer> request = () -> batch(
                "{'op':'create','path':'/x'},{'op':'" + operation
                        + "','path':'/a/b/d/late'},{'op':'create','path':'/y'}",
                "Idempotency-Key",
                "k",
                PATIENT[0],
                PATIENT[1]);

        for (Answer answer : List.of(whileTheHolderAnswers(request), request.get())) {
            assertThat(answer.json().findValuesAsText("status")).containsExactly("201", status, "201");
        }
    }

    @Test
    void whileTheHolderIsSilent_weakReadsAndItsOwnPass_andOthersAreUnavailable() {
        assertThat(metroon.send("GET", "/v1/fs/a/b/d", "Metroon-Read", "stale").status())
                .isEqualTo(200);
        assertThat(metroon.send("GET", "/v1/fs/a/b/d?anchor=inode:0:1:" + lease).status())
                .isEqualTo(200);
        assertThat(isRecalled()).isFalse();

        Answer refused = metroon.send("PUT", "/v1/fs/a/b/d/f", "Prefer", "wait=1");
        assertThat(refused.status()).isEqualTo(503);
        assertThat(refused.text()).contains("delegation");
    }
}
