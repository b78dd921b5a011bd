package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Repeats a request at another node after the node that answered it died. */
@Tag("full")
class RetryTest {
    @AutoClose
    private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(3);
    }

    @BeforeEach
    void reviveTheKilledLeader() {
        cluster.reviveAll();
        cluster.awaitReady();
    }

    @Test
    void retry_atAnotherNodeAfterTheLeaderDied_returnsTheFirstAnswerAndHappensOnce() throws Exception {
        int leader = cluster.awaitLeader();
        int other = leader % 3 + 1;
        Map<String, String> key = Map.of("Idempotency-Key", "\"once\"");
        Http.Answer first = cluster.http().send("PUT", cluster.url(leader) + "/v1/fs/once", "", key);
        assertThat(first.status()).isEqualTo(201);
        assertThat(first.replayed()).isFalse();
        cluster.kill(leader);

        Http.Answer again = awaitDefinite("PUT", cluster.url(other) + "/v1/fs/once", key);
        assertThat(again.status()).isEqualTo(201);
        assertThat(again.replayed()).isTrue();
        assertThat(again.body()).isEqualTo(first.body());
        assertThat(again.revision()).isEqualTo(first.revision());

        Http.Answer unkeyed = cluster.http().send("PUT", cluster.url(other) + "/v1/fs/once");
        assertThat(unkeyed.status()).as("without the key it is a second create").isEqualTo(409);
    }

    @Test
    void retry_ofARefusalAfterTheLeaderDied_isRefusedAgain_evenIfItWouldSucceedNow() throws Exception {
        int leader = cluster.awaitLeader();
        int other = leader % 3 + 1;
        Map<String, String> key = Map.of("Idempotency-Key", "\"refused\"");
        String file = cluster.url(leader) + "/v1/fs/missing/file";
        assertThat(cluster.http().send("PUT", file, "", key).status()).isEqualTo(404);
        cluster.http().send("PUT", cluster.url(leader) + "/v1/fs/missing?type=directory");
        cluster.kill(leader);

        Http.Answer again = awaitDefinite("PUT", cluster.url(other) + "/v1/fs/missing/file", key);
        assertThat(again.status()).isEqualTo(404);
        assertThat(again.replayed()).isTrue();
        assertThat(cluster.http()
                        .send("GET", cluster.url(other) + "/v1/fs/missing/file")
                        .status())
                .isEqualTo(404);
    }

    @Test
    void numberedRequests_repeatedAtAnotherNodeAfterTheLeaderDied_happenOnce_andInOrder() throws Exception {
        int leader = cluster.awaitLeader();
        String other = cluster.url(leader % 3 + 1);
        Http.Answer begun = cluster.http().send("GET", cluster.url(leader) + "/v1/fs/");
        String lane = "session:" + begun.revision() + ".AAAAAAAAAAAAAAAA/0/";
        Map<String, String> create = Map.of("Idempotency-Key", '"' + lane + "1\"");
        Map<String, String> delete = Map.of("Idempotency-Key", '"' + lane + "2\"");
        Http.Answer created = cluster.http().send("PUT", cluster.url(leader) + "/v1/fs/numbered", "", create);
        assertThat(created.status()).isEqualTo(201);
        cluster.kill(leader);

        Http.Answer again = awaitDefinite("PUT", other + "/v1/fs/numbered", create);
        assertThat(again.replayed()).isTrue();
        assertThat(again.body()).isEqualTo(created.body());
        assertThat(awaitDefinite("DELETE", other + "/v1/fs/numbered", delete).status())
                .isEqualTo(204);
        Http.Answer late = awaitDefinite("PUT", other + "/v1/fs/numbered", create);
        assertThat(late.status()).isEqualTo(410);
        assertThat(late.json().path("code").asText()).isEqualTo("EKEYEXPIRED");
        assertThat(cluster.http().send("GET", other + "/v1/fs/numbered").status())
                .isEqualTo(404);
    }

    private static Http.Answer awaitDefinite(String method, String url, Map<String, String> headers) {
        return Awaitility.await()
                .atMost(Duration.ofSeconds(20))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> cluster.http().send(method, url, "", headers), answer -> answer.status() < 500);
    }
}
