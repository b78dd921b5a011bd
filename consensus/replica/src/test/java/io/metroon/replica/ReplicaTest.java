package io.metroon.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.metroon.replica.log.RecoveryFinding;
import io.metroon.replica.log.StoreRefusedException;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(VertxExtension.class)
class ReplicaTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @TempDir
    Path root;

    private static Committed<Long> propose(LiveCluster.Live node, String command) {
        return node.replica
                .propose(command.getBytes(StandardCharsets.UTF_8), TIMEOUT)
                .join();
    }

    @Test
    void oneNode_appliesAndRemembersAcrossARestart(Vertx vertx) throws Exception {
        try (LiveCluster cluster = new LiveCluster(vertx, root, 1, LiveCluster.settings(1_000_000))) {
            propose(cluster.start(1), "a");
            propose(cluster.node(1), "b");
            cluster.stop(1);
            LiveCluster.Live again = cluster.start(1);
            again.replica.readIndex(TIMEOUT).join();
            assertThat(again.machine.commands()).containsExactly("a", "b");
        }
    }

    @Test
    void aReplicaThatIsToldOfAFailure_takesAndAppliesNoMoreCommands(Vertx vertx) throws Exception {
        try (LiveCluster cluster = new LiveCluster(vertx, root, 1, LiveCluster.settings(1_000_000))) {
            LiveCluster.Live node = cluster.start(1);
            propose(node, "a");

            synchronized (node.machine) {
                for (String command : List.of("applying", "waiting")) {
                    long before = node.replica.status().view().lastSlot();
                    CompletableFuture<?> unused =
                            node.replica.propose(command.getBytes(StandardCharsets.UTF_8), TIMEOUT);
                    await().atMost(TIMEOUT)
                            .until(() -> node.replica.status().view().chosenUpTo() > before);
                }
                node.replica.fail("a task threw", new IllegalStateException());
            }

            assertThat(node.replica.propose(new byte[1], TIMEOUT))
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withMessageContaining("a task threw");
            cluster.stop(1);
            assertThat(node.machine.commands()).startsWith("a").doesNotContain("waiting");
        }
    }

    @Test
    void requestsThatWaitForTheLoop_areRefusedWhenTheReplicaFails(Vertx vertx) throws Exception {
        try (LiveCluster cluster = new LiveCluster(vertx, root, 1, LiveCluster.settings(1_000_000))) {
            LiveCluster.Live node = cluster.start(1);
            propose(node, "a");

            // This runs on the loop, so the requests are still waiting at the failure.
            CompletableFuture<List<CompletableFuture<?>>> asked = node.replica
                    .awaitApplied(node.replica.applied() + 1, TIMEOUT)
                    .thenApply(slot -> {
                        List<CompletableFuture<?>> requests = List.of(
                                node.replica.propose(new byte[1], TIMEOUT),
                                node.replica.readIndex(TIMEOUT),
                                node.replica.awaitApplied(Long.MAX_VALUE, TIMEOUT));
                        node.replica.fail("a task threw", new IllegalStateException());
                        return requests;
                    });

            CompletableFuture<?> unused = node.replica.propose("b".getBytes(StandardCharsets.UTF_8), TIMEOUT);

            asked.get()
                    .forEach(request -> assertThat(request)
                            .failsWithin(TIMEOUT)
                            .withThrowableThat()
                            .withMessageContaining("a task threw"));
            assertThat(node.replica.admitsGrowth())
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withMessageContaining("a task threw");
        }
    }

    @Test
    void anyOfThreeNodes_takesCommands_andAllApplyTheSame(Vertx vertx) throws Exception {
        try (LiveCluster cluster = new LiveCluster(vertx, root, 3, LiveCluster.settings(1_000_000))) {
            IntStream.rangeClosed(1, 3).forEach(cluster::start);
            for (int node = 1; node <= 3; node++) {
                propose(cluster.node(node), "from " + node);
            }
            long slot = cluster.node(1).replica.readIndex(TIMEOUT).join();
            for (int node = 2; node <= 3; node++) {
                cluster.node(node).replica.awaitApplied(slot, TIMEOUT).join();
                assertThat(cluster.node(node).machine.commands())
                        .isEqualTo(cluster.node(1).machine.commands())
                        .hasSize(3);
            }
        }
    }

    @Test
    void commandsInFlight_whileTheLeaderGoes_takeEffectOnce(Vertx vertx) throws Exception {
        try (LiveCluster cluster = new LiveCluster(vertx, root, 3, LiveCluster.settings(1_000_000))) {
            IntStream.rangeClosed(1, 3).forEach(cluster::start);
            propose(cluster.node(1), "first");
            int leader = cluster.node(1).replica.status().view().leader();
            int other = leader % 3 + 1;
            List<CompletableFuture<Committed<Long>>> inFlight = new ArrayList<>();
            for (int i = 0; i < 500; i++) {
                inFlight.add(cluster.node(other).replica.propose(("c" + i).getBytes(StandardCharsets.UTF_8), TIMEOUT));
            }
            cluster.stop(leader);
            inFlight.forEach(CompletableFuture::join);
            assertThat(cluster.node(other).machine.commands())
                    .doesNotHaveDuplicates()
                    .hasSize(501);
        }
    }

    @Test
    @Tag("full")
    void withoutAQuorum_commandsAndReadsFail_andSayThatNothingHappened(Vertx vertx) throws Exception {
        try (LiveCluster cluster = new LiveCluster(vertx, root, 3, LiveCluster.settings(1_000_000))) {
            LiveCluster.Live alone = cluster.start(1);
            Duration brief = Duration.ofMillis(300);
            assertThat(alone.replica.propose(new byte[1], brief))
                    .failsWithin(Duration.ofSeconds(5))
                    .withThrowableThat()
                    .withMessageContaining("nothing happened");
            assertThat(alone.replica.readIndex(brief)).failsWithin(Duration.ofSeconds(5));
        }
    }

    @Test
    @Tag("full")
    void aNodeWithoutAMajority_namesTheMissingNodes_untilItHasALeader(Vertx vertx) throws Exception {
        try (LiveCluster cluster = new LiveCluster(vertx, root, 3, LiveCluster.settings(1_000_000))) {
            LiveCluster.Live alone = cluster.start(1);
            await().atMost(TIMEOUT).until(() -> !alone.replica.status().alarms().isEmpty());
            assertThat(alone.replica.status().alarms())
                    .singleElement()
                    .asString()
                    .startsWith(
                            "waits for a majority: 1 of 3 voters answer, and 2 are needed; start node 2 (can't connect")
                    .contains("node 3 (");
            cluster.start(2);
            propose(alone, "first");
            assertThat(alone.replica.status().alarms())
                    .as("alarms of a node that has answered")
                    .isEmpty();
        }
    }

    @Test
    void aNodeThatWasDown_catchesUp(Vertx vertx) throws Exception {
        try (LiveCluster cluster = new LiveCluster(vertx, root, 3, LiveCluster.settings(1_000_000))) {
            cluster.start(1);
            cluster.start(2);
            for (int i = 0; i < 200; i++) {
                propose(cluster.node(1), "c" + i);
            }
            LiveCluster.Live late = cluster.start(3);
            await().atMost(TIMEOUT).until(() -> late.machine.commands().size() == 200);
        }
    }

    @Test
    @Tag("full")
    void aNodeThatNeedsEntriesOlderThanTheLog_fetchesASnapshot(Vertx vertx) throws Exception {
        try (LiveCluster cluster = new LiveCluster(vertx, root, 3, LiveCluster.settings(50))) {
            cluster.start(1);
            cluster.start(2);
            for (int i = 0; i < 400; i++) {
                propose(cluster.node(1), "c" + i);
            }
            await().atMost(TIMEOUT)
                    .until(() -> cluster.node(1).replica.status().snapshotSlot() > 300
                            && cluster.node(2).replica.status().snapshotSlot() > 300);
            LiveCluster.Live late = cluster.start(3);
            await().atMost(TIMEOUT).until(() -> late.machine.commands().size() == 400);
            assertThat(late.replica.status().snapshotSlot()).isPositive();
            assertThat(late.machine.commands())
                    .isEqualTo(cluster.node(1).machine.commands());
        }
    }

    @Test
    void aRestart_startsFromTheSnapshot_andAppliesNothingTwice(Vertx vertx) throws Exception {
        try (LiveCluster cluster = new LiveCluster(vertx, root, 1, LiveCluster.settings(30))) {
            cluster.start(1);
            for (int i = 0; i < 100; i++) {
                propose(cluster.node(1), "c" + i);
            }
            // A snapshot that is due while another is being written is skipped, so only the first is certain.
            await().atMost(TIMEOUT).until(() -> cluster.node(1).replica.status().snapshotSlot() > 0);
            cluster.stop(1);
            LiveCluster.Live again = cluster.start(1);
            again.replica.readIndex(TIMEOUT).join();
            assertThat(again.machine.commands()).hasSize(100).doesNotHaveDuplicates();
        }
    }

    @Test
    @Tag("full")
    @Tag("damage")
    void twoNodesWithADamagedLogEach_repairEachOther_whileMemoryHoldsLittleOfWhatFollowsTheDamage(Vertx vertx)
            throws Exception {
        ReplicaSettings settings = LiveCluster.settings(1_000_000);
        ReplicaSettings small = new ReplicaSettings(
                settings.consensus().fitting(4 << 20),
                settings.log(),
                settings.pendingMax(),
                settings.snapshotIntervalSlots(),
                settings.snapshotIntervalBytes(),
                settings.retryTicks());
        try (LiveCluster cluster = new LiveCluster(vertx, root, 3, small)) {
            cluster.start(1);
            cluster.start(2);
            String padding = "x".repeat(20_000);
            for (int i = 0; i < 300; i++) {
                propose(cluster.node(1), i + padding);
                // If node 2 leads, it refuses commands once its state machine lags by a few of this size.
                cluster.node(2).replica.readIndex(TIMEOUT).join();
            }
            long slot = cluster.node(2).replica.readIndex(TIMEOUT).join();
            cluster.stop(1);
            cluster.stop(2);
            cluster.damageLog(1, 1);
            cluster.damageLog(2, 3);

            LiveCluster.Live first = cluster.start(1);
            assertThat(first.replica.applied()).isLessThan(60);
            LiveCluster.Live second = cluster.start(2);
            assertThat(second.replica.applied()).isLessThan(slot - 100);
            // Until the leader has applied what it recovered, it refuses commands.
            first.replica.readIndex(TIMEOUT).join();
            second.replica.readIndex(TIMEOUT).join();
            assertThat(propose(first, "last").slot()).isGreaterThan(slot);
            await().atMost(TIMEOUT).until(() -> second.machine.commands().size() == 301);
            assertThat(first.machine.commands())
                    .doesNotHaveDuplicates()
                    .hasSize(301)
                    .isEqualTo(second.machine.commands());
        }
    }

    /** Writes enough for several segments and snapshots. */
    private static void fillUntilLogIsCut(LiveCluster cluster, int... nodes) throws IOException {
        String padding = "x".repeat(20_000);
        for (int i = 0; i < 300; i++) {
            propose(cluster.node(nodes[0]), i + padding);
        }
        for (int node : nodes) {
            await().atMost(TIMEOUT).until(() -> cluster.isLogCut(node));
        }
    }

    @Test
    @Tag("full")
    @Tag("damage")
    void aNodeWithOnlyDamagedSnapshots_fetchesOneFromAPeer(Vertx vertx) throws Exception {
        try (LiveCluster cluster = new LiveCluster(vertx, root, 3, LiveCluster.settings(50))) {
            IntStream.rangeClosed(1, 3).forEach(cluster::start);
            fillUntilLogIsCut(cluster, 1, 2, 3);
            cluster.stop(3);
            cluster.damageSnapshots(3);
            LiveCluster.Live again = cluster.start(3);
            assertThat(again.replica.findings())
                    .anyMatch(finding -> finding.what().contains("set aside"))
                    .anyMatch(finding -> finding.severity() == RecoveryFinding.Severity.FAULT);
            propose(again, "last");
            await().atMost(TIMEOUT).until(() -> again.machine.commands().size() == 301);
            assertThat(again.machine.commands())
                    .isEqualTo(cluster.node(1).machine.commands());
        }
    }

    @Test
    @Tag("full")
    void aSingleNodeWithOnlyDamagedSnapshots_isRefused(Vertx vertx) throws Exception {
        try (LiveCluster cluster = new LiveCluster(vertx, root, 1, LiveCluster.settings(50))) {
            cluster.start(1);
            fillUntilLogIsCut(cluster, 1);
            cluster.stop(1);
            cluster.damageSnapshots(1);
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatThrownBy(() -> cluster.start(1))
                        .hasCauseInstanceOf(StoreRefusedException.class)
                        .hasMessageContaining("no other member")
                        .hasMessageContaining("chunk 0 of")
                        .hasMessageContaining("restore a backup");
            }
        }
    }

    @Test
    void aSingleRestoredNodeWithoutItsSnapshot_isRefused_andNeverStartsEmpty(Vertx vertx) throws Exception {
        try (LiveCluster cluster = new LiveCluster(vertx, root, 1, LiveCluster.settings(1_000_000))) {
            cluster.restore(1, 42);
            cluster.damageSnapshots(1);
            assertThatThrownBy(() -> cluster.start(1))
                    .hasCauseInstanceOf(StoreRefusedException.class)
                    .hasMessageContaining("from=1, to=42")
                    .hasMessageContaining("restore a backup");
            cluster.disk(1).delete("snapshots");
            assertThatThrownBy(() -> cluster.start(1)).hasCauseInstanceOf(StoreRefusedException.class);
        }
    }

    @Test
    @Tag("full")
    void restoredNodesWithoutTheirSnapshots_decideNothing_untilAnotherSuppliesOne(Vertx vertx) throws Exception {
        try (LiveCluster cluster = new LiveCluster(vertx, root, 3, LiveCluster.settings(1_000_000))) {
            for (int node = 1; node <= 3; node++) {
                cluster.restore(node, 42);
            }
            cluster.disk(1).delete("snapshots");
            cluster.disk(2).delete("snapshots");
            cluster.start(1);
            LiveCluster.Live second = cluster.start(2);
            await().atMost(TIMEOUT)
                    .until(() -> second.replica.status().alarms().stream()
                            .anyMatch(alarm -> alarm.startsWith(
                                    "waits for a member that still has the changes up to revision 42")));
            assertThat(second.replica.status().alarms().toString()).contains("start node 3");
            cluster.start(3);
            propose(second, "first after the restore");
            assertThat(second.replica.applied()).isGreaterThan(42);
            assertThat(second.machine.commands()).containsExactly("restored", "first after the restore");
        }
    }

    @Test
    void damagedSnapshots_loseNothing_whileTheLogStartsAtTheFirstSlot(Vertx vertx) throws Exception {
        try (LiveCluster cluster = new LiveCluster(vertx, root, 1, LiveCluster.settings(30))) {
            cluster.start(1);
            for (int i = 0; i < 100; i++) {
                propose(cluster.node(1), "c" + i);
            }
            await().atMost(TIMEOUT).until(() -> cluster.node(1).replica.status().snapshotSlot() > 0);
            cluster.stop(1);
            cluster.damageSnapshots(1);
            LiveCluster.Live again = cluster.start(1);
            again.replica.readIndex(TIMEOUT).join();
            assertThat(again.machine.commands()).hasSize(100).doesNotHaveDuplicates();
            await().atMost(TIMEOUT).until(() -> again.replica.status().snapshotSlot() > 0);
        }
    }
}
