package io.metroon.consensus.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.ConsensusSettings;
import io.metroon.consensus.CoreView.Role;
import io.metroon.consensus.Input;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.paxos.ScriptedCluster;
import io.metroon.consensus.paxos.ScriptedCluster.Node;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Both followers of a dead leader run in the same term, so each has voted for itself. */
class SplitVoteTest {
    private static final int SOON = ConsensusSettings.DEFAULT.electionTimeoutTicks() / 3;

    private final ScriptedCluster cluster =
            new ScriptedCluster(3, 0, EpochConfig.Engine.RAFT, ConsensusSettings.DEFAULT);
    private final Node leader = cluster.awaitLeader(1, 2, 3);
    private final List<Node> followers =
            cluster.nodes.values().stream().filter(node -> node != leader).toList();

    private void splitTheVote() {
        cluster.ticks(SOON);
        cluster.cut(leader.id);
        for (Node follower : followers) {
            follower.step(new Input.PeerDown(leader.id));
            while (follower.view().role() != Role.PROBING) {
                follower.step(new Input.Tick(0));
            }
        }
        cluster.settle();
        assertThat(followers).allMatch(node -> node.view().role() == Role.PREPARING);
    }

    @Test
    void oneOfThemLeads_longBeforeTheElectionTimeout() {
        splitTheVote();

        cluster.ticks(SOON);

        assertThat(followers).extracting(node -> node.view().role()).containsExactly(Role.FOLLOWER, Role.LEADING);
    }
}
