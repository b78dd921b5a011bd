package io.metroon.consensus.engine;

import static io.metroon.consensus.paxos.ScriptedCluster.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.ConsensusSettings;
import io.metroon.consensus.CoreView.Role;
import io.metroon.consensus.EngineMessage;
import io.metroon.consensus.Entry;
import io.metroon.consensus.EpochMessage;
import io.metroon.consensus.Input;
import io.metroon.consensus.LogRecord;
import io.metroon.consensus.Message;
import io.metroon.consensus.PaxosMessage;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.paxos.ScriptedCluster;
import io.metroon.consensus.paxos.ScriptedCluster.Node;
import io.metroon.consensus.paxos.ScriptedCluster.Wire;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Whom a node asks for the chosen entries that it lacks, and what it does meanwhile. */
class MissingEntriesTest {
    private static final int BOUND = 1_000;
    private static final Ballot BALLOT = new Ballot(1, 1);

    private final ScriptedCluster cluster = new ScriptedCluster(
            3, 0, EpochConfig.Engine.PAXOS, new ConsensusSettings(2, 10, 64, BOUND, BOUND, BOUND, BOUND, BOUND));
    private final Node node = cluster.node(3);

    private void receive(int from, Message message) {
        node.step(ScriptedCluster.received(from, message));
    }

    private void hearOfChosenSlots(int from, Entry... entries) {
        receive(from, new EpochMessage.LearnResponse(1, List.of(entries), List.of(), 9));
    }

    private void ticks(int count) {
        for (int tick = 0; tick < count; tick++) {
            node.step(new Input.Tick(0));
        }
    }

    private List<Integer> asked() {
        return cluster.wires.stream()
                .filter(wire -> wire.message() instanceof EpochMessage.LearnRequest)
                .map(Wire::to)
                .toList();
    }

    @Test
    void ifTheOnlyKnownSourceSendsNothing_othersAreAsked() {
        hearOfChosenSlots(1);
        ticks(20 * Learner.LEARN_TIMEOUT_TICKS);

        assertThat(asked()).startsWith(1).contains(2);
    }

    @Test
    void thePeerThatHasJustHelped_isAskedAgain() {
        hearOfChosenSlots(1);
        hearOfChosenSlots(2, value(1, BALLOT, "a"));

        assertThat(asked()).containsExactly(2);
    }

    @Test
    void aNodeOfALaterEpoch_isAskedToo_althoughItIsNoMemberOfThisOne() {
        hearOfChosenSlots(1);
        ticks(5);
        node.step(new Input.Received(7, ScriptedCluster.store(7), 6, new PaxosMessage.Prepare(new Ballot(1, 7), 20)));
        ticks(20 * Learner.LEARN_TIMEOUT_TICKS);

        assertThat(asked()).startsWith(1).contains(7);
    }

    @Test
    void slotsBelowTheLeadersFirst_areAskedFor_whileItsEntriesArrive() {
        receive(1, new PaxosMessage.Accept(BALLOT, 1, List.of(value(1, BALLOT, "stale")), 0, 0));
        Ballot next = BALLOT.next(2);
        for (int slot = 2; slot < 10; slot++) {
            receive(2, new PaxosMessage.Accept(next, 2, List.of(value(slot, next, "new")), slot - 1, 0));
            ticks(1);
        }

        assertThat(asked()).contains(2);
    }

    @Test
    void aFollowerThatLagsBehindOneLeaderAfterAnother_holdsABoundedAmount() {
        for (int slot = 2; slot < 20; slot++) {
            Ballot ballot = new Ballot(slot, 1);
            receive(
                    1,
                    new PaxosMessage.Accept(
                            ballot, slot, List.of(value(slot, ballot, "x".repeat(BOUND))), slot - 1, 0));
        }

        assertThat(node.log).filteredOn(LogRecord.Accepted.class::isInstance).hasSize(3);
    }

    @Test
    void aLeaderThatCantFetchWhatPrecedesItsFirstSlot_stepsDown() {
        cluster.node(2)
                .step(ScriptedCluster.received(
                        1, new PaxosMessage.Accept(BALLOT, 1, List.of(value(1, BALLOT, "a")), 1, 0)));
        cluster.loses = wire -> wire.message() instanceof EpochMessage.LearnResponse
                || (wire.message() instanceof EngineMessage.Probe && wire.from() != node.id);
        cluster.cut(1);
        List<Role> roles = new ArrayList<>();
        for (int tick = 0; tick < 500; tick++) {
            cluster.ticks(1);
            roles.add(node.view().role());
        }

        assertThat(roles).containsSubsequence(Role.LEADING, Role.FOLLOWER);
    }

    @Test
    void entriesThatALeaderLearnsAndDropsBeforeItCountsThem_leaveItsWindow() {
        Node leader = cluster.awaitLeader(1, 2, 3);
        leader.propose("x".repeat(2 * BOUND));
        Entry proposed = ((LogRecord.Accepted) leader.log.get(leader.log.size() - 1)).entry();
        leader.step(ScriptedCluster.received(
                leader.id % 3 + 1, new EpochMessage.LearnResponse(2, List.of(proposed), List.of(), 2)));
        cluster.settle();

        leader.propose("next");
        cluster.ticks(2);

        assertThat(leader.commands()).hasSize(2);
    }

    /** If the disk later loses the value, the record must still outrank older votes for other values. */
    @Test
    void aFetchedEntry_keepsTheHigherBallotOfThisNodesVote() {
        Ballot higher = BALLOT.next(2);
        receive(2, new PaxosMessage.Accept(higher, 1, List.of(value(1, higher, "a")), 0, 0));
        hearOfChosenSlots(1, value(1, BALLOT, "a"));

        assertThat(((LogRecord.Chosen) node.log.get(node.log.size() - 1))
                        .entry()
                        .ballot())
                .isEqualTo(higher);
    }
}
