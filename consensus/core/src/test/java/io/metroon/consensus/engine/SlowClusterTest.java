package io.metroon.consensus.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.Input;
import io.metroon.consensus.LogRecord;
import io.metroon.consensus.PaxosMessage;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.paxos.ScriptedCluster;
import io.metroon.consensus.paxos.ScriptedCluster.Node;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Slowness is no failure. The election timeout is 10 ticks. */
class SlowClusterTest {
    private static void syncRarely(ScriptedCluster cluster, int times, int... slowNodes) {
        IntStream.of(slowNodes).forEach(node -> cluster.node(node).autoSync = false);
        for (int i = 0; i < times * slowNodes.length; i++) {
            cluster.ticks(40 / slowNodes.length);
            cluster.node(slowNodes[i % slowNodes.length]).sync();
        }
        cluster.settle();
    }

    private static boolean hasLeader(ScriptedCluster cluster) {
        return cluster.nodes.values().stream().anyMatch(node -> node.view().canServe());
    }

    @ParameterizedTest
    @EnumSource
    void aLeaderWhoseDiskIsAsSlowAsTheOthers_staysLeader(EpochConfig.Engine engine) {
        ScriptedCluster cluster = new ScriptedCluster(3, 0, engine);
        Node leader = cluster.awaitLeader(1, 2, 3);
        Ballot ballot = leader.view().promised();
        for (int i = 0; i < 5; i++) {
            leader.propose("slow");
            syncRarely(cluster, 1, leader.id % 3 + 1, (leader.id + 1) % 3 + 1, leader.id);
        }
        assertThat(leader.commands()).hasSize(5);
        assertThat(leader.view().promised()).isEqualTo(ballot);
    }

    @ParameterizedTest
    @EnumSource
    void aLeaderThatNobodyCouldReplace_outlastsAStallOfItsDisk(EpochConfig.Engine engine) {
        ScriptedCluster cluster = new ScriptedCluster(1, 0, engine);
        Node leader = cluster.awaitLeader(1);
        leader.autoSync = false;
        leader.propose("late");
        cluster.ticks(1_000);
        leader.sync();
        assertThat(leader.commands()).containsExactly("late");
    }

    @ParameterizedTest
    @EnumSource
    void aLeaderWhoseDiskHangs_isReplacedByVotersThatItCantAllReach(EpochConfig.Engine engine) {
        ScriptedCluster cluster = new ScriptedCluster(3, 0, engine);
        Node leader = cluster.awaitLeader(1, 2, 3);
        int far = leader.id % 3 + 1;
        cluster.loses = wire -> wire.from() == leader.id && wire.to() == far;
        leader.autoSync = false;
        leader.propose("stuck");
        cluster.ticks(400);
        assertThat(cluster.awaitLeader(far, far % 3 + 1).commands()).containsExactly("stuck");
    }

    @ParameterizedTest
    @EnumSource
    void syncsOfFourTimeouts_delayAnElection_butDontPreventIt(EpochConfig.Engine engine) {
        ScriptedCluster all = new ScriptedCluster(3, 0, engine);
        syncRarely(all, 10, 1, 2, 3);
        assertThat(hasLeader(all)).isTrue();

        ScriptedCluster allButOne = new ScriptedCluster(3, 0, engine);
        syncRarely(allButOne, 10, 2, 3);
        assertThat(hasLeader(allButOne)).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void roundTripsOfAWholeTimeout_delayAnElection_butDontPreventIt(EpochConfig.Engine engine) {
        ScriptedCluster cluster = new ScriptedCluster(3, 0, engine);
        for (int hop = 0; hop < 200 && !hasLeader(cluster); hop++) {
            List<ScriptedCluster.Wire> underWay = List.copyOf(cluster.wires);
            cluster.wires.clear();
            for (int tick = 0; tick < 5; tick++) {
                cluster.nodes.values().forEach(node -> node.step(new Input.Tick(0)));
            }
            underWay.forEach(
                    wire -> cluster.node(wire.to()).step(ScriptedCluster.received(wire.from(), wire.message())));
            cluster.nodes.values().forEach(node -> node.step(new Input.Flush()));
        }
        assertThat(hasLeader(cluster)).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void heartbeatsBehindALongMessage_startNoElection(EpochConfig.Engine engine) {
        ScriptedCluster cluster = new ScriptedCluster(3, 0, engine);
        Node leader = cluster.awaitLeader(1, 2, 3);
        cluster.loses = wire -> wire.from() == leader.id;
        for (int tick = 1; tick < 100; tick++) {
            cluster.node(leader.id % 3 + 1).step(new Input.Receiving(leader.id, tick));
            cluster.ticks(1);
        }
        assertThat(leader.view().canServe()).isTrue();
    }

    @Test
    void aNewPaxosLeader_rewritesNoMoreThanAStep_untilThatIsChosen() {
        ScriptedCluster cluster = new ScriptedCluster(3);
        Node first = cluster.awaitLeader(1, 2, 3);
        cluster.loses = wire -> wire.message() instanceof PaxosMessage.Accepted;
        for (int i = 0; i < 12; i++) {
            first.propose("x".repeat(cluster.settings.messageBytes()));
        }
        cluster.settle();
        cluster.cut(first.id);
        Node voter = cluster.node(first.id % 3 + 1);
        int records = voter.log.size();
        cluster.ticks(60);
        assertThat(voter.log.stream().skip(records))
                .filteredOn(LogRecord.Accepted.class::isInstance)
                .hasSize(2);

        cluster.loses = wire -> false;
        cluster.ticks(10);
        assertThat(voter.commands()).hasSize(12);
    }
}
