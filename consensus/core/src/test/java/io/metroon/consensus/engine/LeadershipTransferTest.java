package io.metroon.consensus.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.CoreView.Role;
import io.metroon.consensus.Effect;
import io.metroon.consensus.EngineMessage;
import io.metroon.consensus.Input;
import io.metroon.consensus.epoch.Admin;
import io.metroon.consensus.epoch.AdminOutcome.Verdict;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.paxos.ScriptedCluster;
import io.metroon.consensus.paxos.ScriptedCluster.Node;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When a leader lets another voter take over, and when it doesn't. */
@ParameterizedClass
@EnumSource(EpochConfig.Engine.class)
class LeadershipTransferTest {
    private final ScriptedCluster cluster;
    private final Node leader;
    private final Node target;

    LeadershipTransferTest(EpochConfig.Engine engine) {
        cluster = new ScriptedCluster(3, 0, engine);
        leader = cluster.awaitLeader(1, 2, 3);
        target = cluster.node(leader.id % 3 + 1);
    }

    private void transfer() {
        leader.step(new Input.AdminAsked(3, new Admin.Transfer(target.id)));
        leader.step(new Input.Flush());
        cluster.settle();
    }

    private List<Verdict> verdicts() {
        return leader.seen.stream()
                .filter(Effect.AdminSettled.class::isInstance)
                .map(effect -> ((Effect.AdminSettled) effect).outcome().verdict())
                .toList();
    }

    @Test
    void aTransfer_movesLeadership_withinTheEpoch() {
        transfer();

        assertThat(target.view().role()).isEqualTo(Role.LEADING);
        assertThat(verdicts()).containsExactly(Verdict.DONE);
        assertThat(leader.view().epoch()).isEqualTo(1);
    }

    /** Paxos doesn't repeat the acknowledgement of a chosen entry. The window has 64 slots. */
    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void aNodeWhoseLastAcknowledgementsWereLost_takesOver_withoutAnotherWrite(int entries) {
        cluster.loses = wire -> wire.from() == target.id;
        for (int i = 0; i < entries; i++) {
            leader.propose("chosen without it");
            cluster.settle();
        }
        cluster.loses = wire -> false;
        cluster.ticks(50);
        assertThat(target.commands()).hasSize(entries);

        transfer();

        assertThat(verdicts()).containsExactly(Verdict.DONE);
    }

    @Test
    void aTransferThatFails_isGivenUp_andOneToASilentNodeIsRefused() {
        cluster.cut(target.id);
        transfer();
        leader.propose("waits");
        cluster.ticks(11);
        assertThat(leader.commands()).containsExactly("waits");

        transfer();

        assertThat(verdicts()).containsExactly(Verdict.NOT_TRANSFERRED, Verdict.NOT_CAUGHT_UP);
    }

    @Test
    void aRepeatedTransferMessage_isObeyedAtMostOnce() {
        EngineMessage.Transfer order = new EngineMessage.Transfer(
                leader.view().promised(), 1, leader.view().lastSlot());
        target.step(ScriptedCluster.received(leader.id, order));
        cluster.settle();
        assertThat(target.view().role()).isEqualTo(Role.LEADING);
        Ballot ballot = target.view().promised();

        target.step(ScriptedCluster.received(leader.id, order));
        cluster.settle();

        assertThat(target.view().promised()).isEqualTo(ballot);
    }
}
