package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.metroon.testing.Effort;
import io.metroon.testing.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A cluster under constant load, while an operator replaces nodes, loses a disk, adds a learner, transfers
 * leadership and switches the engine twice, all with {@code metroon}.
 */
@Tag("full")
class MembersTest {
    private static final int NODES = Effort.of(3, 5);
    private static final int REPLACED = Effort.of(1, NODES);
    private static final int CLIENTS = 4;
    /** Processes start all the time and need processor time, which the clients would take otherwise. */
    private static final Duration THINK_TIME = Duration.ofMillis(1_000 / Effort.of(10, 100));

    private static final int WIPED = 3;
    private static final int LEARNER = NODES + 1;

    /** The operator's actions, with their times. */
    private record Step(String what, long began, long ended) {}

    private final List<Step> steps = new ArrayList<>();

    @Test
    void allAdministration_underLoad_losesAndRepeatsNothingAcknowledged() throws Exception {
        long seed = Long.getLong("metroon.seed", System.nanoTime());
        try (TestCluster cluster = TestCluster.start(NODES);
                Load load = Load.startThinking(cluster, CLIENTS, seed, THINK_TIME)) {
            int leader = cluster.awaitLeader();
            for (int i = 0; i < REPLACED; i++) {
                run(cluster, "members", "replace", "" + ((leader - 1 + i) % NODES + 1));
            }
            wipe(cluster);
            run(cluster, "members", "replace", "" + WIPED);
            run(cluster, "members", "add", "--learner");
            run(cluster, "members", "transfer-leader", "" + (cluster.awaitLeader() % NODES + 1));
            run(cluster, "engine", "raft");
            run(cluster, "engine", "paxos");
            List<Observed> history = load.finish();
            report(history, seed);
            Report.keep("history-of-members.txt", history);
            Model model = HistoryCheck.replay(history);
            requireMembers(cluster);
            cluster.awaitReady();
            cluster.awaitEqualDigests();
            HistoryCheck.requireSame(model, cluster, 1);
            HistoryCheck.requireSame(model, cluster, WIPED);
            HistoryCheck.requireSame(model, cluster, LEARNER);
            assertThat(history.size()).as("the load ran all the time").isGreaterThan(Effort.of(50, 500));

            cluster.down();
            cluster.run("up", "--http-port", "" + cluster.port(), "--nodes", "" + LEARNER, "--engine", "paxos");
            requireMembers(cluster);
            HistoryCheck.requireSame(model, cluster, 2);
        }
    }

    @Test
    void aNewMember_getsTheSettingsOfTheOthers_andAMistypedNumberIsNotRemoved() throws Exception {
        int s3Port = Ports.freeBlock(2);
        try (TestCluster cluster = TestCluster.in(TestCluster.temporaryDirectory(), 1)) {
            cluster.up("--s3-port", "" + s3Port);
            Path first = cluster.nodeDirectory(1).resolve("node.yaml");
            Files.writeString(
                    first,
                    Files.readString(first)
                            .replace("\ns3:\n", "\nhttp:\n  watchersMax: 7\ns3:\n  publicReads: false\n"));

            run(cluster, "members", "add", "--learner");

            assertThat(cluster.nodeDirectory(2).resolve("node.yaml"))
                    .content()
                    .contains("publicReads: false", "watchersMax: 7", "port: " + (s3Port + 1));
            assertThat(Launcher.run(
                                    "members",
                                    "remove",
                                    "22",
                                    "--data",
                                    cluster.directory().toString())
                            .err())
                    .contains("node 22 is not a member");
        }
    }

    private void run(TestCluster cluster, String... words) {
        long began = System.nanoTime();
        List<String> patient = new ArrayList<>(List.of(words));
        patient.addAll(List.of("--timeout", "60"));
        cluster.run(patient.toArray(String[]::new));
        steps.add(new Step(String.join(" ", words), began, System.nanoTime()));
    }

    /** Kills the node and deletes its data. It can't start again, since it forgot its votes. */
    private static void wipe(TestCluster cluster) {
        cluster.kill(WIPED);
        TestCluster.delete(cluster.nodeDirectory(WIPED));
        Launcher.Result up =
                Launcher.run("up", "--data", cluster.directory().toString(), "--http-port", "" + cluster.port());
        assertThat(up.exit()).isEqualTo(1);
        assertThat(up.err()).contains("node 3 lost all data").contains("metroon members replace 3");
        assertThat(cluster.isRunning(WIPED)).isFalse();
    }

    private static void requireMembers(TestCluster cluster) throws IOException {
        JsonNode status =
                cluster.http().send("GET", cluster.url(1) + "/v1/cluster").json();
        assertThat(status.path("engine").asText()).isEqualTo("paxos");
        assertThat(status.path("nodes").findValuesAsText("member"))
                .containsExactly(("voter ".repeat(NODES) + "learner").split(" ", -1));
    }

    private void report(List<Observed> history, long seed) {
        List<Long> answers = history.stream()
                .filter(Observed::isChange)
                .map(Observed::ended)
                .sorted()
                .toList();
        Report.line(
                "members: %d requests answered while %d changes were made in %d s; longest pause of writing %d ms, seed %d",
                history.size(),
                steps.size(),
                (steps.get(steps.size() - 1).ended() - steps.get(0).began()) / 1_000_000_000,
                longestPause(answers, Long.MIN_VALUE, Long.MAX_VALUE).toMillis(),
                seed);
        for (Step step : steps) {
            Report.line(
                    "  %-26s took %5d ms, longest pause of writing %4d ms",
                    step.what(),
                    (step.ended() - step.began()) / 1_000_000,
                    longestPause(answers, step.began(), step.ended()).toMillis());
        }
    }

    /** The longest time without an answer to a change of this path. */
    private static Duration longestPause(List<Long> answers, long from, long to) {
        long longest = 0;
        for (int i = 1; i < answers.size(); i++) {
            if (answers.get(i) >= from && answers.get(i - 1) <= to) {
                longest = Math.max(longest, answers.get(i) - answers.get(i - 1));
            }
        }
        return Duration.ofNanos(longest);
    }
}
