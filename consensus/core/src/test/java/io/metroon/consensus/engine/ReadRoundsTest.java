package io.metroon.consensus.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.ConsensusSettings;
import io.metroon.consensus.Effect;
import io.metroon.consensus.Input;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.paxos.ScriptedCluster;
import io.metroon.consensus.paxos.ScriptedCluster.Node;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Whom a leader asks to confirm a read. */
@ParameterizedClass
@EnumSource(EpochConfig.Engine.class)
class ReadRoundsTest {
    private final ScriptedCluster cluster;
    private final Node leader;
    private long token;

    ReadRoundsTest(EpochConfig.Engine engine) {
        cluster = new ScriptedCluster(5, 0, engine, ConsensusSettings.DEFAULT);
        leader = cluster.awaitLeader(1, 2, 3, 4, 5);
        read();
    }

    /** Returns the peers that have answered. */
    private List<Node> read() {
        cluster.nodes.values().forEach(node -> node.seen.clear());
        leader.step(new Input.Read(++token));
        leader.step(new Input.Flush());
        cluster.settle();
        return cluster.nodes.values().stream()
                .filter(node -> node != leader && !node.sent().isEmpty())
                .toList();
    }

    private boolean isConfirmed() {
        return leader.seen.stream().anyMatch(Effect.ReadReady.class::isInstance);
    }

    @Test
    void aRead_asksOnlyAsManyVotersAsItNeeds() {
        assertThat(read()).hasSize(2);
        assertThat(isConfirmed()).isTrue();
    }

    @Test
    void aSilentVoter_delaysOneReadByATick() {
        for (int round = 0; round < cluster.settings.heartbeatTicks(); round++) {
            int silent = read().get(0).id;
            cluster.loses = wire -> wire.to() == silent;

            read();
            assertThat(isConfirmed()).isFalse();
            assertThat(leader.view().quietTicks()).isZero();
            cluster.ticks(1);
            assertThat(isConfirmed()).isTrue();

            read();
            assertThat(isConfirmed()).isTrue();
        }
    }
}
