package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.metroon.testing.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The nodes of the last release get this one under a hold, go back, get it again, and are finalized. A mount of each release, the released
 * plugins and an S3 client write all the while, and keep files, a lock and an upload open.
 */
@Tag("full")
@Tag("held-upgrade")
class HeldUpgradeTest {
    private static final EarlierRelease EARLIER = EarlierRelease.LEVEL_13;
    private static final int EARLIER_LEVEL = 13;

    @Test
    void aHeldUpgrade_isTakenBack_repeated_andFinalized_withoutAFailedCall() throws Exception {
        Program.requireMounts();
        Program.require("aws");
        int s3Port = Ports.freeBlock(3);
        try (TestCluster cluster = TestCluster.in(TestCluster.temporaryDirectory(), 3);
                RoundRobin balancer = new RoundRobin(List.of(s3Port, s3Port + 1, s3Port + 2));
                Mounts mounts = new Mounts(cluster);
                Operator operator = new Operator(cluster, mounts, new ArrayList<>(), new HashMap<>())) {
            mounts.user.ended(
                    EARLIER.run(
                            mounts.user,
                            "up",
                            "--http-port=" + cluster.port(),
                            "--s3-port=" + s3Port,
                            "--data=" + cluster.directory()),
                    Mounts.MINUTES_MAX);
            Program.Started mounting = mounts.start("/", "plain");
            Program.Started holding = mounts.metroon(List.of("upgrade", "hold", "--data=" + cluster.directory()));
            Program.Started objects = operator.startS3Writer(balancer.port());
            mounts.user.ended(holding, Mounts.MINUTES_MAX);
            mounts.user.ended(mounting, Mounts.MINUTES_MAX);
            Program.Started files = ReleasedWriters.start(EARLIER, cluster, mounts, "during");

            operator.writers().addAll(List.of(files, objects));
            operator.awaitWrites();
            assertThat(cluster.http()
                            .send("GET", cluster.url(1) + "/v1/leases")
                            .json()
                            .toString())
                    .containsPattern("/plain pid \\d+ version \\d");

            operator.upgrade(1);
            assertThat(operator.status().at("/nodes/1/release/version").asText())
                    .isEqualTo("0.2.0");
            operator.upgrade(2, 3);
            operator.requireHeld();
            operator.goBack();
            operator.upgrade(1, 2, 3);
            operator.requireHeld();
            operator.finalizeAfterRemovingAMemberThatNeverRan();
            ReleasedWriters.finish(files, mounts, "during");
            ReleasedWriters.finish(objects, mounts, "s3");

            // Started by mistake, the earlier release does no harm.
            operator.writers().clear();
            operator.stop(1, false);
            Program.Started refused = operator.start(1, EARLIER.home());
            assertThat(refused.process().waitFor(3, TimeUnit.MINUTES)).isTrue();
            assertThat(refused.said()).containsPattern("feature level|format [0-9]");
            operator.upgrade(1);
            Program.Started later = ReleasedWriters.start(EARLIER, cluster, mounts, "after");
            ReleasedWriters.awaitRounds(later);
            ReleasedWriters.finish(later, mounts, "after");
            cluster.awaitEqualDigests();
        }
    }

    private record Operator(
            TestCluster cluster, Mounts mounts, List<Program.Started> writers, Map<Integer, Process> started)
            implements AutoCloseable {
        /** The cluster knows only the nodes that {@code up} has started. */
        @Override
        public void close() {
            started.values().forEach(node -> node.destroyForcibly().onExit().join());
        }

        /** Without the variables of this machine, which may name other credentials or a proxy. */
        Program.Started startS3Writer(int port) throws IOException {
            JsonNode key = new JsonMapper()
                    .readTree(cluster.run("s3", "key", "create", "--json").out());
            return mounts.user.start(
                    Map.of(),
                    "env",
                    "-i",
                    "HOME=" + mounts.user.work(),
                    "PATH=" + System.getenv("PATH"),
                    "AWS_ENDPOINT_URL=http://127.0.0.1:" + port,
                    "AWS_ACCESS_KEY_ID=" + key.path("accessKeyId").asText(),
                    "AWS_SECRET_ACCESS_KEY=" + key.path("secretAccessKey").asText(),
                    "AWS_DEFAULT_REGION=us-east-1",
                    "AWS_EC2_METADATA_DISABLED=true",
                    "python3",
                    Program.script("s3/writer.py"));
        }

        void awaitWrites() throws IOException {
            for (Program.Started writer : writers) {
                ReleasedWriters.awaitRounds(writer);
            }
        }

        void stop(int node, boolean killed) throws InterruptedException {
            Process process = started.remove(node);
            if (process == null) {
                cluster.stop(node);
                return;
            }
            if (killed) {
                process.destroyForcibly();
            } else {
                process.destroy();
            }
            process.waitFor();
        }

        /** Without {@code up}, which would double the time of each start. */
        Program.Started start(int node, Path home, String... options) throws IOException {
            List<String> command = new ArrayList<>(List.of("java", "-cp", home + "/lib/*"));
            command.addAll(List.of(Launcher.NODE_OPTIONS.split(" ", -1)));
            command.addAll(List.of(options));
            command.addAll(List.of("io.metroon.node.Main", cluster.nodeDirectory(node) + "/node.yaml"));
            Program.Started running = mounts.user.start(Map.of(), command.toArray(String[]::new));
            started.put(node, running.process());
            return running;
        }

        void replace(int node, Path home, boolean killed) throws Exception {
            stop(node, killed);
            start(node, home, "-Dmetroon.node.log=" + cluster.nodeDirectory(node) + "/node.log");
            cluster.awaitReady();
            awaitWrites();
        }

        void upgrade(int... nodes) throws Exception {
            for (int node : nodes) {
                replace(node, Launcher.home(), false);
            }
        }

        /** The earlier release reads this one's backup, the files of nodes that were stopped, and the log of one that was killed. */
        void goBack() throws Exception {
            String backup = mounts.user.work().resolve("backup").toString();
            mounts.user.run(2, "curl", "-fsS", "-o", backup, cluster.url(1) + "/v1/backup");
            mounts.user.ended(EARLIER.run(mounts.user, "verify", backup), Mounts.MINUTES_MAX);
            int leader = cluster.awaitLeader();
            for (int node : cluster.nodes()) {
                replace(node, EARLIER.home(), node == leader);
            }
            assertThat(status().findValuesAsText("version")).containsOnly("0.2.0");
        }

        void requireHeld() throws Exception {
            // Members report their levels each second.
            Awaitility.await()
                    .during(Duration.ofSeconds(3))
                    .pollInterval(Duration.ofMillis(500))
                    .atMost(Duration.ofMinutes(1))
                    .untilAsserted(() ->
                            assertThat(status().path("featureLevel").asInt()).isEqualTo(EARLIER_LEVEL));

            mounts.sh("mktemp -d during/XXXXXX");
            assertThat(cluster.http()
                            .send("GET", cluster.url(1) + "/v1/leases")
                            .json()
                            .findValues("delegation"))
                    .as("delegations beside the hold's quota")
                    .isNotEmpty();
        }

        void requireRefusedFinalize(String reason) throws IOException {
            Launcher.Result refused = Launcher.run("upgrade", "finalize", "--data=" + cluster.directory());
            assertThat(refused.exit()).isNotZero();
            assertThat(refused.err()).contains(reason);
            assertThat(status().path("upgradeHeld").asBoolean()).isTrue();
        }

        void finalizeAfterRemovingAMemberThatNeverRan() throws Exception {
            String member = new JsonMapper()
                    .createObjectNode()
                    .put("node", 4)
                    .put("role", "learner")
                    .put("store", "4".repeat(32))
                    .put("http", "127.0.0.1:" + (cluster.port() + 3))
                    .put("peer", "127.0.0.1:" + cluster.peerPort(4))
                    .toString();
            mounts.user.run(
                    1, "curl", "-sS", "--fail-with-body", "--json", member, cluster.url(1) + "/v1/cluster/members");
            requireRefusedFinalize("node 4 is unreachable");
            assertThat(cluster.http()
                            .send("DELETE", cluster.url(1) + "/v1/cluster/members/4")
                            .status())
                    .isEqualTo(200);
            cluster.run("upgrade", "finalize");
            awaitWrites();
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> status().path("featureLevel").asInt() > EARLIER_LEVEL);
        }

        JsonNode status() throws IOException {
            return cluster.http().send("GET", cluster.url(1) + "/v1/cluster").json();
        }
    }
}
