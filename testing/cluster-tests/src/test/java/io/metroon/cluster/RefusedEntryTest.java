package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Commands that fail on real nodes: here because the operator lists their revisions, as the runbook says. */
@Tag("full")
@Tag("failures")
class RefusedEntryTest {
    private static final Duration SETTLE = Duration.ofMinutes(1);

    /** Which revision the next command gets depends on elections, so it is the first of many that are refused. */
    private static String refuseFrom(long revision) {
        return LongStream.range(revision, revision + 20)
                .mapToObj(Long::toString)
                .collect(Collectors.joining(",", "-Dmetroon.refuseRevisions=", ""));
    }

    private static int send(TestCluster cluster, int node, String method, String path) throws IOException {
        return cluster.http().send(method, cluster.url(node) + path).status();
    }

    private static JsonNode self(TestCluster cluster, int node) throws IOException {
        return cluster.http()
                .send("GET", cluster.url(node) + "/v1/cluster?self")
                .json();
    }

    @Test
    void aCommandThatFailsOnAllNodes_isRefused_andTheClusterGoesOn() throws IOException {
        try (TestCluster cluster = TestCluster.start(3)) {
            assertThat(send(cluster, 1, "PUT", "/v1/fs/before")).isEqualTo(201);
            cluster.awaitEqualDigests();
            cluster.addOption(refuseFrom(self(cluster, 1).path("revision").asLong() + 1));
            cluster.killAll();
            cluster.reviveAll();
            cluster.awaitReady();

            assertThat(send(cluster, 2, "PUT", "/v1/fs/refused")).isEqualTo(500);

            await().atMost(SETTLE).until(() -> send(cluster, 3, "PUT", "/v1/fs/after?exists=ok") / 100 == 2);
            for (int node : cluster.nodes()) {
                assertThat(send(cluster, node, "GET", "/v1/fs/before")).isEqualTo(200);
                assertThat(send(cluster, node, "GET", "/v1/fs/refused")).isEqualTo(404);
                assertThat(self(cluster, node).toString()).contains("failed on this node");
            }
            cluster.awaitEqualDigests();
        }
    }

    @Test
    void aNodeOnWhichItFailsAlone_neverDeniesTheChange_andIsQuarantined() throws IOException {
        try (TestCluster cluster = TestCluster.start(3)) {
            assertThat(send(cluster, 1, "PUT", "/v1/fs/before")).isEqualTo(201);
            cluster.awaitEqualDigests();
            cluster.addOption(refuseFrom(self(cluster, 1).path("revision").asLong() + 1));
            cluster.kill(3);
            cluster.revive(3);
            cluster.awaitReady();

            assertThat(send(cluster, 3, "PUT", "/v1/fs/applied")).isEqualTo(504);

            assertThat(send(cluster, 1, "GET", "/v1/fs/applied")).isEqualTo(200);
            await().atMost(SETTLE).until(() -> {
                assertThat(send(cluster, 3, "GET", "/v1/fs/applied")).isEqualTo(503);
                return self(cluster, 3).toString().contains("the state of this node is wrong");
            });
            await().atMost(SETTLE)
                    .until(() -> cluster.http()
                            .send("GET", cluster.url(1) + "/metrics")
                            .text()
                            .contains("metroon_peers_quarantined 1"));
        }
    }
}
