package io.metroon.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.metroon.consensus.CoreView.Membership;
import io.metroon.consensus.epoch.AdminOutcome;
import io.metroon.consensus.epoch.AdminOutcome.Verdict;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.MembershipChange;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Changes of members, with real sockets and disks. */
@Tag("full")
@ExtendWith(VertxExtension.class)
class ReconfigurationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    Path root;

    private static CompletableFuture<Committed<Long>> propose(LiveCluster.Live node, String command) {
        return node.replica.propose(command.getBytes(StandardCharsets.UTF_8), TIMEOUT);
    }

    private static LiveCluster started(Vertx vertx, Path root, int size) throws Exception {
        LiveCluster cluster = new LiveCluster(vertx, root, size, LiveCluster.settings(200));
        IntStream.rangeClosed(1, size).forEach(cluster::start);
        propose(cluster.node(1), "first").join();
        return cluster;
    }

    @Test
    void aNodeAddedWhileCommandsRun_catchesUp_andVotes(Vertx vertx) throws Exception {
        try (LiveCluster cluster = started(vertx, root, 3)) {
            List<CompletableFuture<Committed<Long>>> running = new ArrayList<>();
            for (int i = 0; i < 1_000; i++) {
                running.add(propose(cluster.node(1 + i % 3), "c" + i));
            }
            Member four = cluster.addNode(4, cluster.node(1).replica.epoch());
            cluster.node(2).requireChange(new MembershipChange.Add(four));
            requireApplied(cluster, running);
            await().atMost(TIMEOUT).until(() -> cluster.node(1).replica.epoch().isVoter(4));

            cluster.stop(1);
            long slot = propose(cluster.node(4), "last").join().slot();
            cluster.node(3).replica.awaitApplied(slot, TIMEOUT).join();
            assertThat(cluster.node(4).machine.commands())
                    .isEqualTo(cluster.node(3).machine.commands())
                    .hasSize(1_002)
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void aWipedNode_rejoinsWithANewStoreId(Vertx vertx) throws Exception {
        try (LiveCluster cluster = started(vertx, root, 3)) {
            cluster.stop(3);
            propose(cluster.node(1), "meanwhile").join();
            EpochConfig before = cluster.node(1).replica.epoch();
            Member again = cluster.addNode(3, before);
            cluster.node(1).requireChange(new MembershipChange.Replace(3, again));
            await().atMost(TIMEOUT).until(() -> cluster.node(2).replica.epoch().isVoter(3));
            await().atMost(TIMEOUT)
                    .until(() -> cluster.node(3).machine.commands().contains("meanwhile"));
        }
    }

    @Test
    void leadershipMoves_andNoCommandIsLost(Vertx vertx) throws Exception {
        try (LiveCluster cluster = started(vertx, root, 3)) {
            int leader = cluster.node(1).replica.status().view().leader();
            int target = leader % 3 + 1;
            List<CompletableFuture<Committed<Long>>> running = new ArrayList<>();
            for (int i = 0; i < 500; i++) {
                running.add(propose(cluster.node(1 + i % 3), "c" + i));
            }
            // If the machine pauses for an election timeout, the leader changes meanwhile, and the outcome is unknown.
            await().atMost(TIMEOUT)
                    .until(() -> Set.of(Verdict.DONE, Verdict.NOTHING_CHANGES).contains(moved(cluster, target)));
            requireApplied(cluster, running);
            await().atMost(TIMEOUT)
                    .until(() -> cluster.node(1).replica.status().view().leader() == target);
        }
    }

    /** A node that falls behind loads a snapshot, and rightly calls the outcome of its commands in it unknown. */
    private static void requireApplied(LiveCluster cluster, List<CompletableFuture<Committed<Long>>> running) {
        await().atMost(TIMEOUT).until(() -> running.stream().allMatch(CompletableFuture::isDone));
        List<String> commands =
                IntStream.range(0, running.size()).mapToObj(i -> "c" + i).toList();
        await().atMost(TIMEOUT).until(() -> cluster.node(1).machine.commands().containsAll(commands));
    }

    private static Verdict moved(LiveCluster cluster, int target) {
        return cluster.node(1)
                .replica
                .transferLeadership(target, TIMEOUT)
                .join()
                .verdict();
    }

    @Test
    void aRemovedNode_isReleased_andTheOthersRememberTheEpochAcrossARestart(Vertx vertx) throws Exception {
        try (LiveCluster cluster = started(vertx, root, 3)) {
            cluster.node(1).requireChange(new MembershipChange.Remove(3));
            await().atMost(TIMEOUT)
                    .until(() -> cluster.node(3).replica.status().view().membership() == Membership.RELEASED);
            cluster.stop(3);
            cluster.stop(2);
            cluster.stop(1);
            cluster.start(1);
            cluster.start(2);
            propose(cluster.node(1), "two are enough").join();
            assertThat(cluster.node(1).replica.status().config().epoch()).isEqualTo(2);
            assertThat(cluster.node(1).replica.meta().current().epoch()).isEqualTo(2);
        }
    }

    @Test
    void afterALostQuorum_oneSurvivorContinues_andNewMembersJoin(Vertx vertx) throws Exception {
        try (LiveCluster cluster = started(vertx, root, 3)) {
            for (int i = 0; i < 300; i++) {
                propose(cluster.node(1), "c" + i).join();
            }
            cluster.node(2).replica.readIndex(TIMEOUT).join();
            List.of(3, 1, 2).forEach(cluster::stop);

            LossOfQuorumRecovery lost = LossOfQuorumRecovery.of(cluster.disk(2), cluster.settings.log());
            LossOfQuorumRecovery.Assessment assessment = lost.assess();
            assertThat(assessment.givesUp().get(0)).contains("every change after slot " + assessment.keptUpTo());
            EpochConfig alone = lost.proceed(assessment);

            LiveCluster.Live survivor = cluster.start(2);
            propose(survivor, "goes on").join();
            assertThat(survivor.machine.commands()).hasSize(302).contains("first", "c299", "goes on");
            assertThat(survivor.replica.epoch()).isEqualTo(alone);

            Member again = cluster.addNode(1, survivor.replica.epoch());
            survivor.requireChange(new MembershipChange.Add(again));
            await().atMost(TIMEOUT).until(() -> survivor.replica.epoch().isVoter(1));
            await().atMost(TIMEOUT)
                    .until(() -> cluster.node(1).machine.commands().size() == 302);
        }
    }

    @Test
    void anOutdatedAssessment_isRefused(Vertx vertx) throws Exception {
        try (LiveCluster cluster = started(vertx, root, 1)) {
            cluster.stop(1);
            LossOfQuorumRecovery lost = LossOfQuorumRecovery.of(cluster.disk(1), cluster.settings.log());
            LossOfQuorumRecovery.Assessment before = lost.assess();
            propose(cluster.start(1), "later").join();
            cluster.stop(1);
            assertThatThrownBy(() -> lost.proceed(before)).hasMessageContaining("look again");
        }
    }

    @Test
    void anInvalidChange_isRefused_andSaysWhy(Vertx vertx) throws Exception {
        try (LiveCluster cluster = started(vertx, root, 1)) {
            AdminOutcome unknown = cluster.node(1).change(new MembershipChange.Remove(7));
            AdminOutcome last = cluster.node(1).change(new MembershipChange.Remove(1));
            assertThat(unknown.verdict()).isEqualTo(Verdict.INVALID);
            assertThat(unknown.detail()).contains("node 7 is no member of epoch 1");
            assertThat(last.detail()).contains("no voter would be left");
        }
    }
}
