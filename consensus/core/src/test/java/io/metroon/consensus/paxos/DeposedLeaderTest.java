package io.metroon.consensus.paxos;

import static io.metroon.consensus.paxos.ScriptedCluster.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.CoreView.Role;
import io.metroon.consensus.EngineMessage;
import io.metroon.consensus.Entry;
import io.metroon.consensus.EpochMessage;
import io.metroon.consensus.Hash128;
import io.metroon.consensus.Input;
import io.metroon.consensus.LogRecord;
import io.metroon.consensus.Message;
import io.metroon.consensus.PaxosMessage;
import io.metroon.consensus.epoch.Admin;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.MembershipChange;
import io.metroon.consensus.paxos.ScriptedCluster.Node;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/**
 * A leader that was replaced without noticing learns what its successor has chosen. The entries need not show the successor's ballot: a
 * node that confirms its vote by the hash keeps the old one, and passes that on.
 */
class DeposedLeaderTest {
    private final ScriptedCluster cluster = new ScriptedCluster(5);
    private final Node deposed = cluster.node(2);

    /** Runs only these nodes, of which only the first may stand for election. */
    private void run(List<Integer> nodes, Predicate<Message> lost, BooleanSupplier until) {
        cluster.loses = wire -> !nodes.contains(wire.to())
                || lost.test(wire.message())
                || (wire.message() instanceof EngineMessage.Probe && wire.from() != nodes.get(0));
        cluster.settle();
        for (int tick = 0; !until.getAsBoolean(); tick++) {
            assertThat(tick).isLessThan(1_000);
            for (int node : nodes) {
                cluster.node(node).step(new Input.Tick(tick));
                cluster.node(node).step(new Input.Flush());
            }
            cluster.settle();
        }
    }

    /** Elects the first of the nodes. Its proposals reach nobody. */
    private void elect(Integer... nodes) {
        Node leader = cluster.node(nodes[0]);
        leader.seen.clear();
        run(
                List.of(nodes),
                PaxosMessage.Accept.class::isInstance,
                () -> leader.sent().stream().anyMatch(PaxosMessage.Heartbeat.class::isInstance));
    }

    /** Fills a message. A new leader proposes two such entries in its first step. */
    private String large(String letter) {
        return letter.repeat(cluster.settings.messageBytes());
    }

    /** Node 1 proposes entries, of which node 2 finds some. Node 3 finds and chooses all, and node 2 learns them from node 1. */
    private void learnFromTheFirstLeader(int found, int missed) {
        Node first = cluster.node(1);
        run(List.of(1, 2, 3, 4, 5), message -> false, () -> deposed.view().chosenUpTo() == 1);
        for (int i = 0; i < found + missed; i++) {
            first.propose(large("x"));
            run(i < found ? List.of(1, 2, 3, 4) : List.of(1), PaxosMessage.Accepted.class::isInstance, () -> true);
        }
        long last = first.view().lastSlot();
        run(List.of(1), message -> true, () -> first.view().role() != Role.LEADING);
        elect(2, 3, 4);
        elect(3, 1, 4);
        run(List.of(3, 4, 5), message -> false, () -> cluster.node(3).view().canServe());
        run(
                List.of(3, 1, 4, 5),
                PaxosMessage.Accept.class::isInstance,
                () -> first.view().chosenUpTo() >= last);

        // Node 2 goes on after its pause. The answer with the first entry of node 3 is lost.
        first.step(ScriptedCluster.received(2, new EpochMessage.LearnRequest(2, last, List.of())));
        run(
                List.of(1, 2),
                message -> message instanceof PaxosMessage
                        || (message instanceof EpochMessage.LearnResponse answer && answer.fromSlot() > last),
                () -> deposed.view().chosenUpTo() == last);
    }

    private void askForAChange() {
        EpochConfig next = new MembershipChange.SetPriority(2, 1).applyTo(cluster.epoch);
        deposed.step(new Input.AdminAsked(1, new Admin.Reconfigure(next)));
    }

    /** The slots in which the log of node 2 has another value than the node has applied. */
    private List<Long> overwritten() {
        Map<Long, Hash128> logged = new HashMap<>();
        for (LogRecord record : deposed.log) {
            if (record instanceof LogRecord.Accepted vote) {
                logged.put(vote.entry().slot(), vote.entry().hash());
            } else if (record instanceof LogRecord.Chosen chosen) {
                logged.put(chosen.entry().slot(), chosen.entry().hash());
            }
        }
        return deposed.committed.stream()
                .filter(entry -> !entry.hash().equals(logged.get(entry.slot())))
                .map(Entry::slot)
                .toList();
    }

    @Test
    void duringItsRecovery_itProposesNoSealInAChosenSlot() {
        learnFromTheFirstLeader(4, 1);
        askForAChange();

        assertThat(overwritten()).isEmpty();
    }

    @Test
    void afterItsRecovery_itProposesNoCommandInAChosenSlot() {
        learnFromTheFirstLeader(0, 2);
        deposed.propose("late");

        assertThat(overwritten()).isEmpty();
    }

    @Test
    void aMutantThatLeadsOn_overwritesAChosenSlot() {
        leadOnWhateverIsChosen();
        learnFromTheFirstLeader(0, 2);
        askForAChange();

        assertThat(overwritten()).containsExactly(3L);
    }

    @Test
    void evenAMutantThatLeadsOn_proposesNoSealBeforeItsRecoveryEnds() {
        leadOnWhateverIsChosen();
        learnFromTheFirstLeader(4, 1);
        askForAChange();

        assertThat(deposed.view().role()).isEqualTo(Role.LEADING);
        assertThat(overwritten()).isEmpty();
    }

    private void leadOnWhateverIsChosen() {
        deposed.paxos = new PaxosRules() {
            @Override
            public boolean mayLeadOn(Optional<Entry> own, Entry chosen) {
                return true;
            }
        };
        deposed.restart();
    }

    @Test
    void valuesThatItWouldProposeItself_dontDeposeIt() {
        learnFromTheFirstLeader(4, 0);

        assertThat(deposed.view().role()).isEqualTo(Role.LEADING);
    }

    @Test
    void anOldVoteOfItsOwnThatProvesChosen_isNotReplacedByWhatPhase1Found() {
        Ballot low = new Ballot(1, 1);
        Ballot high = new Ballot(2, 5);
        List<Entry> own = List.of(value(1, low, large("a")), value(2, low, large("b")), value(3, low, "own"));
        deposed.step(ScriptedCluster.received(1, new PaxosMessage.Accept(low, 1, own, 0, 0)));
        cluster.node(3)
                .step(ScriptedCluster.received(
                        5, new PaxosMessage.Accept(high, 1, List.of(value(3, high, "found")), 0, 0)));
        elect(2, 3, 4);

        List<Message.ValueId> confirmed = own.stream()
                .map(entry -> new Message.ValueId(entry.slot(), entry.hash()))
                .toList();
        deposed.step(ScriptedCluster.received(1, new EpochMessage.LearnResponse(1, List.of(), confirmed, 3)));
        for (int voter : List.of(3, 4)) {
            deposed.step(ScriptedCluster.received(
                    voter, new PaxosMessage.Accepted(deposed.view().promised(), 2, 0, 0)));
        }

        assertThat(deposed.commands()).endsWith("own");
        assertThat(overwritten()).isEmpty();
    }

    @Test
    void anEntryOfAHigherBallot_deposesIt() {
        elect(2, 3, 4);
        Entry chosen = value(1, deposed.view().promised().next(3), "other");
        deposed.step(ScriptedCluster.received(3, new EpochMessage.LearnResponse(1, List.of(chosen), List.of(), 1)));

        assertThat(deposed.view().role()).isEqualTo(Role.FOLLOWER);
    }

    @Test
    void aSnapshotBeyondItsLastSlot_deposesIt() {
        elect(2, 3, 4);
        deposed.step(new Input.SnapshotInstalled(5, new Hash128(1, 1), cluster.epoch));

        assertThat(deposed.view().role()).isEqualTo(Role.FOLLOWER);
    }
}
