package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Neither the clients of real nodes nor their log messages may hold up the thread that steps the core. */
@Tag("full")
@Tag("failures")
@Isolated
class HeartbeatsTest {
    private static final String LEADER_CHANGES = "metroon_leader_changes_total ";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int FLOOD_CONNECTIONS = 32;

    /** Twice the longest time for which a follower waits. */
    private static final Duration FLOOD = Duration.ofSeconds(2);

    @ParameterizedTest
    @ValueSource(strings = {"paxos", "raft"})
    void floodsAtTheLeader_causeNoElection(String engine) throws Exception {
        try (TestCluster cluster = TestCluster.start(3, engine)) {
            Http http = cluster.http();
            assertThat(http.send("POST", cluster.url(cluster.awaitLeader()) + "/v1/batch", creates(200), Map.of())
                            .status())
                    .isEqualTo(200);
            cluster.awaitEqualDigests();
            int leader = cluster.awaitLeader();
            int follower = leader % 3 + 1;
            String v1 = cluster.url(leader) + "/v1";
            double before = leaderChanges(cluster, follower);

            // The first request of each finds the core idle, so a thread of HTTP takes its turn.
            flood(() -> http.send("GET", v1 + "/fs/"));
            flood(() -> http.send("GET", v1 + "/fs/?list&limit=200"));
            flood(() -> http.send("PUT", v1 + "/fs/" + UUID.randomUUID()));
            flood(() -> http.send("POST", v1 + "/batch", creates(10), Map.of()));

            assertThat(leaderChanges(cluster, follower)).isEqualTo(before);

            cluster.pause(leader);
            await().atMost(TIMEOUT).until(() -> leaderChanges(cluster, follower) > before);
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(Files.readString(
                                    cluster.nodeDirectory(follower).resolve("node.log")))
                            .containsPattern("the leader is node [^" + leader + "]"));
        }
    }

    @Test
    void nodesWhoseMessagesNobodyReads_electALeader_andStop() throws Exception {
        try (Program program = new Program("full-pipe")) {
            String pipe = program.work().resolve("pipe").toString();
            program.run(1, "mkfifo", pipe);
            try (RandomAccessFile reader = new RandomAccessFile(pipe, "rw");
                    TestCluster cluster = TestCluster.startWith(3, "-Dmetroon.node.log=" + pipe)) {
                assertThat(new FileInputStream(reader.getFD()).available())
                        .as("bytes that the nodes have logged")
                        .isPositive();
                int leader = cluster.awaitLeader();
                int follower = leader % 3 + 1;
                assertThat(program.run(1, "sh", "-c", "! LC_ALL=C dd if=/dev/zero of=\"$0\" bs=1 oflag=nonblock", pipe))
                        .contains("Resource temporarily unavailable");

                cluster.kill(leader);

                await("a write")
                        .atMost(TIMEOUT)
                        .ignoreExceptionsInstanceOf(IOException.class)
                        .until(() -> cluster.http()
                                        .send("PUT", cluster.url(follower) + "/v1/fs/" + UUID.randomUUID())
                                        .status()
                                == 201);
                assertTimeoutPreemptively(TIMEOUT, () -> cluster.stop(follower));
            }
        }
    }

    private static String creates(int count) {
        return IntStream.range(0, count)
                .mapToObj(each -> "{\"op\":\"create\",\"path\":\"/" + UUID.randomUUID() + "\"}")
                .collect(Collectors.joining(",", "{\"operations\":[", "]}"));
    }

    private static void flood(Callable<Http.Answer> request) throws Exception {
        long end = System.nanoTime() + FLOOD.toNanos();
        Callable<Integer> connection = () -> {
            int served = 0;
            do {
                try {
                    Http.Answer answer = request.call();
                    assertThat(answer.status()).as(answer::text).isIn(200, 201, 429, 503, 504);
                    served += answer.status() < 300 ? 1 : 0;
                } catch (HttpTimeoutException late) {
                    // Only the heartbeats have to be in time.
                }
            } while (System.nanoTime() - end < 0);
            return served;
        };
        ExecutorService threads = Executors.newFixedThreadPool(FLOOD_CONNECTIONS);
        try {
            int served = 0;
            for (Future<Integer> each : threads.invokeAll(Collections.nCopies(FLOOD_CONNECTIONS, connection))) {
                served += each.get();
            }
            assertThat(served).isPositive();
        } finally {
            threads.shutdownNow();
        }
    }

    private static double leaderChanges(TestCluster cluster, int node) throws IOException {
        return cluster.http()
                .send("GET", cluster.url(node) + "/metrics")
                .text()
                .lines()
                .filter(line -> line.startsWith(LEADER_CHANGES))
                .mapToDouble(line -> Double.parseDouble(line.substring(LEADER_CHANGES.length())))
                .findFirst()
                .orElseThrow();
    }
}
