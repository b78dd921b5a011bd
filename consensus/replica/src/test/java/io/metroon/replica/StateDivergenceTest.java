package io.metroon.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.metroon.consensus.epoch.MembershipChange;
import io.metroon.replica.health.StateChecksum;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Replicas with the same log and different states. */
@Tag("full")
@ExtendWith(VertxExtension.class)
class StateDivergenceTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SETTLE = Duration.ofSeconds(30);

    @TempDir
    Path root;

    private static void propose(LiveCluster.Live node, int from, int to) {
        for (int i = from; i < to; i++) {
            node.replica
                    .propose(("c" + i).getBytes(StandardCharsets.UTF_8), TIMEOUT)
                    .join();
        }
    }

    private static boolean hasAlarm(LiveCluster.Live node, int other) {
        return node.replica.status().alarms().stream()
                .anyMatch(alarm -> alarm.contains("differ") && alarm.contains("node " + other + " has"));
    }

    private static void awaitAgreement(LiveCluster cluster, int nodes) {
        // Two checksums, so that all nodes know the first when the second is taken.
        await().atMost(SETTLE)
                .until(() -> IntStream.rangeClosed(1, nodes)
                        .allMatch(node ->
                                cluster.node(node).replica.status().alarms().isEmpty()));
    }

    @Test
    void aWrongState_isQuarantined_rebuiltFromSnapshotAndLog_andUsedAgain(Vertx vertx) throws Exception {
        try (LiveCluster cluster = new LiveCluster(vertx, root, 3, LiveCluster.settings(100))) {
            IntStream.rangeClosed(1, 3).forEach(cluster::start);
            propose(cluster.node(1), 0, 150);
            for (int node = 1; node <= 3; node++) {
                LiveCluster.Live live = cluster.node(node);
                await().atMost(SETTLE).until(() -> live.replica.status().snapshotSlot() >= 100);
            }
            int spoiled = 2;
            cluster.node(spoiled).machine.spoil();
            ReadPermit askedWhileWrong = cluster.node(spoiled)
                    .replica
                    .position(ReadLevel.DEFAULT, TIMEOUT)
                    .join();
            assertThat(askedWhileWrong.stillHolds()).isTrue();
            // Up to after the checksum at slot 192, but before the snapshot at 200: that one cuts the log, and a
            // difference found later could only be repaired at a start.
            propose(cluster.node(1), 150, 194);

            await().atMost(SETTLE)
                    .until(() -> cluster.node(spoiled).rebuilt.get() > 0
                            && !cluster.node(spoiled).replica.isQuarantined());
            assertThat(cluster.node(spoiled).quarantines)
                    .singleElement()
                    .asString()
                    .contains("the states after slot", "node 1 has", "node 3 has");
            assertThat(askedWhileWrong.stillHolds()).isFalse();
            long slot = cluster.node(1).replica.readIndex(TIMEOUT).join();
            cluster.node(spoiled).replica.awaitApplied(slot, TIMEOUT).join();
            assertThat(cluster.node(spoiled).machine.commands())
                    .isEqualTo(cluster.node(1).machine.commands());
            propose(cluster.node(spoiled), 194, 350);
            awaitAgreement(cluster, 3);
        }
    }

    @Test
    void aWrongStateWithoutASnapshotToRebuildIt_staysQuarantined_untilARestart(Vertx vertx) throws Exception {
        try (LiveCluster cluster = new LiveCluster(vertx, root, 3, LiveCluster.settings(1_000_000))) {
            IntStream.rangeClosed(1, 3).forEach(cluster::start);
            propose(cluster.node(1), 0, 10);
            int spoiled = cluster.node(1).replica.status().view().leader();
            int other = spoiled % 3 + 1;
            cluster.node(spoiled).machine.spoil();
            propose(cluster.node(other), 10, 140);
            LiveCluster.Live wrong = cluster.node(spoiled);
            await().atMost(SETTLE).until(wrong.replica::isQuarantined);

            assertThatThrownBy(() -> wrong.replica.readIndex(TIMEOUT).join()).hasMessageContaining("is wrong");
            assertThatThrownBy(() -> propose(wrong, 0, 1)).hasMessageContaining("is wrong");
            await().atMost(SETTLE).until(() -> hasAlarm(cluster.node(other), spoiled));
            // It still votes, but no longer leads.
            await().atMost(SETTLE).until(() -> {
                int leader = cluster.node(other).replica.status().view().leader();
                return leader != 0 && leader != spoiled;
            });
            propose(cluster.node(other), 140, 150);

            cluster.stop(spoiled);
            LiveCluster.Live again = cluster.start(spoiled);
            long slot = again.replica.readIndex(TIMEOUT).join();
            cluster.node(other).replica.awaitApplied(slot, TIMEOUT).join();
            assertThat(again.machine.commands())
                    .isEqualTo(cluster.node(other).machine.commands());
            propose(again, 150, 300);
            awaitAgreement(cluster, 3);
        }
    }

    /** Applies commands until no running node has the beginning of the log to offer. */
    private static void outrunTheLog(LiveCluster cluster, int... running) {
        propose(cluster.node(1), 0, 400);
        for (int node : running) {
            await().atMost(SETTLE)
                    .until(() -> cluster.node(node).replica.status().snapshotSlot() > 300);
        }
    }

    @Test
    void aStateInDoubt_isNotCopiedToAPeer_whileAnotherMemberMayHaveTheRightOne(Vertx vertx) throws Exception {
        try (LiveCluster cluster = new LiveCluster(vertx, root, 3, LiveCluster.settings(50))) {
            cluster.start(1, new Ledger().failing("c5"));
            cluster.start(2);
            outrunTheLog(cluster, 1, 2);
            cluster.stop(2);

            LiveCluster.Live late = cluster.start(3);

            await().atMost(SETTLE).until(() -> late.replica.status().fetch() >= 0 || late.replica.applied() > 0);
            await().during(Duration.ofSeconds(5)).until(() -> late.replica.applied() == 0);
            cluster.start(2);
            await().atMost(SETTLE).until(() -> late.machine.commands().size() == 400);
        }
    }

    @Test
    void aSnapshotFromBeforeTheFailure_isGivenToAPeer_whichThenAppliesTheCommandItself(Vertx vertx) throws Exception {
        try (LiveCluster cluster = new LiveCluster(vertx, root, 3, LiveCluster.settings(180))) {
            cluster.start(1, new Ledger().failing("c390"));
            cluster.start(2);
            outrunTheLog(cluster, 1, 2);
            cluster.stop(2);

            LiveCluster.Live late = cluster.start(3);

            await().atMost(SETTLE).until(() -> late.machine.commands().size() == 400);
        }
    }

    @Test
    void aCommandThatFailedOnAllRunningNodes_letsAPeerCatchUp_whichTheyNeedForAMajority(Vertx vertx) throws Exception {
        try (LiveCluster cluster = new LiveCluster(vertx, root, 3, LiveCluster.settings(50))) {
            cluster.start(1, new Ledger().failing("c5"));
            cluster.start(2, new Ledger().failing("c5"));
            outrunTheLog(cluster, 1, 2);

            join(cluster, 4);
        }
    }

    @Test
    void aStateInDoubt_isCopied_ifNoOtherMemberHasOne(Vertx vertx) throws Exception {
        try (LiveCluster cluster = new LiveCluster(vertx, root, 1, LiveCluster.settings(50))) {
            cluster.start(1, new Ledger().failing("c5"));
            outrunTheLog(cluster, 1);

            join(cluster, 2);
        }
    }

    /** Adds a member, and waits until it makes a majority with the state of node 1. */
    private static void join(LiveCluster cluster, int node) throws IOException {
        Replica<Long> first = cluster.node(1).replica;
        cluster.node(1).requireChange(new MembershipChange.Add(cluster.addNode(node, first.epoch())));
        await().atMost(SETTLE).until(() -> cluster.node(node).machine.commands().size() == 399);
        CompletableFuture<Void> agreed = first.agreement(first.applied());
        propose(cluster.node(1), 400, 400 + StateChecksum.EVERY_SLOTS);
        assertThat(agreed).succeedsWithin(SETTLE);
    }

    @Test
    void twoReplicasThatDiffer_bothRaiseAnAlarm_andNeitherIsQuarantined(Vertx vertx) throws Exception {
        try (LiveCluster cluster = new LiveCluster(vertx, root, 2, LiveCluster.settings(1_000_000))) {
            IntStream.rangeClosed(1, 2).forEach(cluster::start);
            propose(cluster.node(1), 0, 10);
            cluster.node(2).machine.spoil();
            propose(cluster.node(1), 10, 140);
            await().atMost(SETTLE).until(() -> hasAlarm(cluster.node(1), 2) && hasAlarm(cluster.node(2), 1));
            assertThat(cluster.node(1).replica.isQuarantined()).isFalse();
            assertThat(cluster.node(2).replica.isQuarantined()).isFalse();
        }
    }
}
