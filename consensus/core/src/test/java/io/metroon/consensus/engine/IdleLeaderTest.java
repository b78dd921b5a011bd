package io.metroon.consensus.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.ConsensusSettings;
import io.metroon.consensus.Input;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.paxos.ScriptedCluster;
import io.metroon.consensus.paxos.ScriptedCluster.Node;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Heartbeats of a leader without work that does not rest yet, with the settings of production. */
@ParameterizedClass
@EnumSource(EpochConfig.Engine.class)
class IdleLeaderTest {
    private static final int TICKS_A_SECOND = 100;

    private final ScriptedCluster cluster;
    private final Node leader;

    IdleLeaderTest(EpochConfig.Engine engine) {
        cluster = new ScriptedCluster(3, 0, engine, ConsensusSettings.DEFAULT);
        leader = cluster.awaitLeader(1, 2, 3);
        cluster.ticks(TICKS_A_SECOND + 10);
    }

    @Test
    void anIdleLeader_sendsFiveHeartbeatsASecond_andStaysLeader() {
        assertThat(cluster.heartbeatsIn(leader, 4 * TICKS_A_SECOND / 5)).isEqualTo(4);
        assertThat(cluster.nodes.values()).allMatch(node -> node.view().leader() == leader.id);
    }

    @Test
    void aCommand_endsTheIdleness() {
        leader.propose("a");
        assertThat(cluster.heartbeatsIn(leader, TICKS_A_SECOND / 2)).isEqualTo(10);
    }

    @Test
    void aRead_endsTheIdleness() {
        leader.step(new Input.Read(1));
        assertThat(cluster.heartbeatsIn(leader, TICKS_A_SECOND / 2)).isEqualTo(10);
    }

    @Test
    void aHeartbeatWithoutAnAnswer_isRepeatedAtTheUsualRate() {
        cluster.cut(leader.id % 3 + 1);
        cluster.ticks(cluster.settings.idleHeartbeatTicks());
        assertThat(cluster.heartbeatsIn(leader, TICKS_A_SECOND)).isEqualTo(20);
    }

    @Test
    void theQuietTicks_endWithTheNextHeartbeat() {
        assertThat(cluster.heartbeatsIn(leader, leader.view().quietTicks())).isZero();
        assertThat(cluster.heartbeatsIn(leader, 1)).isOne();
        assertThat(leader.view().quietTicks()).isEqualTo(19);
    }
}
