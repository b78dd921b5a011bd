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

/** When the followers of a leader under load learn what is chosen. */
@ParameterizedClass
@EnumSource(EpochConfig.Engine.class)
class CommitNoticesTest {
    private final ScriptedCluster cluster;
    private final Node leader;
    private final Node follower;
    private final Node other;

    CommitNoticesTest(EpochConfig.Engine engine) {
        cluster = new ScriptedCluster(3, 0, engine, ConsensusSettings.DEFAULT);
        leader = cluster.awaitLeader(1, 2, 3);
        follower = cluster.node(leader.id % 3 + 1);
        other = cluster.node(follower.id % 3 + 1);
        load();
    }

    private void load() {
        List.of("a", "b", "c").forEach(command -> commit(leader, command));
        cluster.ticks(1);
        cluster.nodes.values().forEach(node -> node.seen.clear());
    }

    private void commit(Node at, String command) {
        at.propose(command);
        cluster.settle();
    }

    @Test
    void anEntry_takesOneMessageEachWay_andFollowersApplyItAfterATickWithoutAnother() {
        commit(leader, "x");
        commit(leader, "y");

        assertThat(leader.commands()).endsWith("x", "y");
        assertThat(leader.sent()).hasSize(4);
        assertThat(follower.sent()).hasSize(2);
        assertThat(follower.commands()).endsWith("c");
        assertThat(leader.view().quietTicks()).isZero();

        cluster.ticks(2);
        assertThat(follower.commands()).endsWith("x", "y");
        assertThat(follower.seen).filteredOn(Effect.Commit.class::isInstance).hasSize(1);
    }

    @Test
    void underLastingLoad_followersApplyOnceAHeartbeat() {
        int heartbeat = cluster.settings.heartbeatTicks();
        for (int tick = 0; tick < 4 * heartbeat; tick++) {
            commit(leader, "x" + tick);
            cluster.ticks(1);
            assertThat(leader.commands().size() - follower.commands().size()).isLessThan(heartbeat);
        }

        assertThat(follower.seen).filteredOn(Effect.Commit.class::isInstance).hasSize(4);
    }

    @Test
    void manyBytes_areToldAtEachTick() {
        for (int tick = 0; tick < 3; tick++) {
            commit(leader, "x".repeat(cluster.settings.messageBytes()));
            cluster.ticks(1);

            assertThat(follower.commands()).hasSameSizeAs(leader.commands());
        }
    }

    @Test
    void aFollowerThatForwardsACommand_isToldAtOnce() {
        commit(follower, "x");

        assertThat(follower.commands()).endsWith("x");
        assertThat(other.commands()).endsWith("c");
    }

    @Test
    void aFollowerThatAsksForAReadPosition_isToldAtOnce_forAnElectionTimeout() {
        commit(leader, "x");
        follower.step(new Input.Read(1));
        cluster.settle();
        assertThat(follower.commands()).endsWith("x");
        commit(leader, "y");
        assertThat(follower.commands()).endsWith("y");

        cluster.ticks(cluster.settings.electionTimeoutTicks());
        load();
        commit(leader, "z");
        assertThat(follower.commands()).endsWith("c");
    }

    @Test
    void oneSlowClient_isLoad_andCommitsFurtherApartAreNot() {
        cluster.ticks(2);
        commit(leader, "x");
        cluster.ticks(1);
        commit(leader, "y");
        assertThat(other.commands()).endsWith("y");

        cluster.ticks(1);
        commit(leader, "z");
        assertThat(other.commands()).endsWith("y");
    }

    @Test
    void afterTheLoad_allAreToldAtOnceAgain() {
        cluster.ticks(1);
        commit(leader, "x");

        assertThat(other.commands()).endsWith("x");
    }
}
