package io.metroon.consensus.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.ConsensusSettings;
import io.metroon.consensus.Vote;
import io.metroon.consensus.engine.EpochRules;
import io.metroon.consensus.engine.ReadRules;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.paxos.PaxosCore;
import io.metroon.consensus.paxos.PaxosRules;
import io.metroon.consensus.raft.RaftCore;
import io.metroon.consensus.raft.RaftRules;
import io.metroon.replica.CoreFactory;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Three nodes with links of 100 Mbit/s, which clients keep busy with commands of 64 KiB: slow messages must not be
 * treated as lost. Two deliberate bugs show that the measurements detect that.
 */
@Tag("full")
@Tag("slow-hardware")
class SlowLinksTest {
    private static final long LINK_BYTES_PER_SECOND = 12_500_000;
    private static final int COMMAND_BYTES = 64 << 10;
    private static final long SECOND = 1_000_000_000L;
    private static final SteadyCluster.Load LOAD = new SteadyCluster.Load(32, 1_000_000, COMMAND_BYTES);

    /** Promises contain the values of all votes, and a candidate waits for them no longer than an election timeout. */
    private static final PaxosRules PROMISES_CARRY_VALUES = new PaxosRules() {
        @Override
        public Vote reported(Vote vote) {
            return vote;
        }

        @Override
        public long waitsSince(long preparedAt, long progressAt) {
            return preparedAt;
        }
    };

    /** Sends again everything that a member lacks when it answers a heartbeat. */
    private static final PaxosRules TAKES_SLOW_FOR_LOST = new PaxosRules() {
        @Override
        public boolean isLost(long receivedUpTo, long sentBeforeHeartbeat, long sentUpTo) {
            return receivedUpTo < sentUpTo;
        }
    };

    private static SteadyCluster cluster(EpochConfig.Engine engine, PaxosRules rules) {
        InjectedBug injectedBug = new InjectedBug() {
            @Override
            public CoreFactory core(CoreFactory honest) {
                return CoreFactory.of(
                        EpochRules.SEALED,
                        ReadRules.SAFE,
                        Map.of(
                                EpochConfig.Engine.PAXOS, PaxosCore.factory(rules),
                                EpochConfig.Engine.RAFT, RaftCore.factory(RaftRules.PAPER)));
            }
        };
        SteadyCluster cluster = new SteadyCluster(
                1,
                SimulationOptions.DEFAULT.withEngine(engine).withInjectedBug(injectedBug),
                3,
                ConsensusSettings.DEFAULT,
                LOAD,
                Capacity.ofLinks(LINK_BYTES_PER_SECOND));
        cluster.start();
        return cluster;
    }

    /** Bytes sent to each follower for each byte chosen. */
    private static double traffic(SteadyCluster cluster) {
        cluster.run(SECOND);
        long sent = sentToFollowers(cluster);
        long chosen = cluster.chosenUpTo();
        cluster.run(2 * SECOND);
        return (sentToFollowers(cluster) - sent) / (2.0 * (cluster.chosenUpTo() - chosen) * COMMAND_BYTES);
    }

    private static long sentToFollowers(SteadyCluster cluster) {
        int leader = cluster.servingLeader();
        return cluster.cost().bytes() - cluster.bytesSentTo(leader);
    }

    /** Whether writes succeed within four seconds after the leader was killed. */
    private static boolean writesAfterFailover(SteadyCluster cluster) {
        cluster.run(SECOND);
        cluster.kill(cluster.servingLeader());
        long chosen = cluster.chosenUpTo();
        // More than all that was in flight.
        return cluster.runUntil(() -> cluster.chosenUpTo() > chosen + 150, 4 * SECOND);
    }

    @ParameterizedTest
    @EnumSource(EpochConfig.Engine.class)
    void entriesTravelOnce(EpochConfig.Engine engine) {
        assertThat(traffic(cluster(engine, PaxosRules.PAPER))).isBetween(0.9, 1.2);
    }

    @ParameterizedTest
    @EnumSource(EpochConfig.Engine.class)
    void writesContinue_afterTheLeaderWasKilled(EpochConfig.Engine engine) {
        assertThat(writesAfterFailover(cluster(engine, PaxosRules.PAPER))).isTrue();
    }

    @Test
    void aLeaderThatTreatsSlowMessagesAsLost_isDetected() {
        assertThat(traffic(cluster(EpochConfig.Engine.PAXOS, TAKES_SLOW_FOR_LOST)))
                .isGreaterThan(1.2);
    }

    @Test
    void promisesThatCarryAllValues_delayAFailover() {
        assertThat(failoverNanos(PROMISES_CARRY_VALUES)).isGreaterThan(2 * failoverNanos(PaxosRules.PAPER));
    }

    private static long failoverNanos(PaxosRules rules) {
        SteadyCluster cluster = cluster(EpochConfig.Engine.PAXOS, rules);
        cluster.run(SECOND);
        cluster.holdBackVotes(SECOND);
        cluster.run(SECOND / 2);
        cluster.kill(cluster.servingLeader());
        long killed = cluster.nowNanos();
        cluster.awaitLeader();
        return cluster.nowNanos() - killed;
    }
}
