package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.testing.Effort;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code kill -9} of any node, and of all at once, at any moment under load. */
class KillTest {
    private static final int CLIENTS = 6;

    /** Every dead node was restarted: changes continue once a majority is back. */
    private static final Duration WITH_HELP = Duration.ofSeconds(10);

    /** There may be no node left to answer. */
    private static final Duration WITHOUT_HELP = Duration.ofMillis(1_500);

    private static final Duration SLACK = Duration.ofSeconds(10);
    private static final int ANSWERS_MIN = 10;

    @Test
    @Tag(Effort.SCALED)
    void kills_underLoad_loseNothingAcknowledged() throws Exception {
        int kills = Effort.of(4, 30);
        long seed = Long.getLong("metroon.seed", System.nanoTime());
        Random random = new Random(seed);
        try (TestCluster cluster = TestCluster.start(3);
                Load load = Load.start(cluster, CLIENTS, seed)) {
            int all = 0;
            int restarts = 0;
            Duration mayWait = WITH_HELP;
            for (int kill = 0; kill < kills; kill++) {
                // At a random moment of the load, whether or not a dead node is back already.
                awaitProgress(load, ANSWERS_MIN + random.nextInt(50), mayWait);
                restarts += mayWait.equals(WITH_HELP) ? 1 : 0;
                if (random.nextInt(4) == 0) {
                    cluster.killAll();
                    all++;
                } else {
                    cluster.kill(1 + random.nextInt(3));
                }
                mayWait = WITHOUT_HELP;
                if (random.nextInt(3) > 0) {
                    cluster.reviveAll();
                    mayWait = WITH_HELP;
                }
            }
            cluster.reviveAll();
            List<Observed> history = load.finish();
            Report.line(
                    "kills: %d (%d of all nodes at once), %d requests answered, %d of them after a retry, seed %d",
                    kills,
                    all,
                    history.size(),
                    history.stream().filter(entry -> entry.attempts() > 1).count(),
                    seed);
            Report.keep("history-of-kills.txt", history);
            Model model = HistoryCheck.replay(history);
            cluster.awaitReady();
            cluster.awaitEqualDigests();
            for (int node : cluster.nodes()) {
                HistoryCheck.requireSame(model, cluster, node);
            }
            // Without a restart there may be no majority, for any number of kills in a row.
            assertThat(history.size())
                    .as("the load ran between the kills")
                    .isGreaterThanOrEqualTo(restarts * ANSWERS_MIN);
        }
    }

    /** Waits for more answers, but not forever: the next kill may also hit an outage. */
    private static void awaitProgress(Load load, int changes, Duration atMost) {
        int goal = load.answered() + changes;
        long deadline = System.nanoTime() + atMost.toNanos();
        Awaitility.await()
                .pollInterval(Duration.ofMillis(2))
                .atMost(atMost.plus(SLACK))
                .until(() -> load.answered() >= goal || System.nanoTime() > deadline);
    }
}
