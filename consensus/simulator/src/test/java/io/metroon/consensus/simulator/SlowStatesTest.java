package io.metroon.consensus.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.ConsensusSettings;
import io.metroon.consensus.CoreView;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.replica.StateMachine;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A node returns after the log that it lacks was cut. A state takes seconds to write, to send and to load, and meanwhile several
 * snapshots are due. Writes must go on as long as a current majority is connected.
 */
@Tag("full")
@Tag("slow-hardware")
class SlowStatesTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int SNAPSHOT_SLOTS = 100;
    private static final long LINK_BYTES_A_SECOND = 1 << 20;
    private static final SteadyCluster.Load LOAD = new SteadyCluster.Load(1, 100_000_000, 100);

    /** States of three chunks. */
    private static final InjectedBug LARGE_STATES = new InjectedBug() {
        @Override
        public <R> StateMachine<R> machine(StateMachine<R> honest) {
            return new WrappingMachine<>(honest) {
                @Override
                public Frozen freeze() {
                    return new Padded(super.freeze());
                }
            };
        }
    };

    private record Padded(StateMachine.Frozen state) implements StateMachine.Frozen {
        @Override
        public long slot() {
            return state.slot();
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            state.writeTo(out);
            out.write(new byte[2 << 20]);
        }

        @Override
        public void close() {
            state.close();
        }
    }

    private static SteadyCluster started(long seed, EpochConfig.Engine engine, InjectedBug states) {
        SteadyCluster cluster = new SteadyCluster(
                seed,
                SimulationOptions.DEFAULT.withEngine(engine).withInjectedBug(states),
                3,
                ConsensusSettings.DEFAULT,
                LOAD,
                Capacity.ofLinks(LINK_BYTES_A_SECOND),
                SNAPSHOT_SLOTS);
        cluster.start();
        return cluster;
    }

    /** Keeps a follower down until the others have cut their logs. */
    private static int leaveBehind(SteadyCluster cluster) {
        int away = cluster.servingLeader() % 3 + 1;
        cluster.kill(away);
        cluster.runUntil(() -> cluster.chosenUpTo() > 3 * SNAPSHOT_SLOTS + 10, 60 * SECOND);
        return away;
    }

    private static long longestPauseNanos(SteadyCluster cluster, long since) {
        long last = since;
        long longest = 0;
        for (SteadyCluster.Answer answer : cluster.answers()) {
            longest = Math.max(longest, answer.answeredNanos() - last);
            last = Math.max(last, answer.answeredNanos());
        }
        return Math.max(longest, cluster.nowNanos() - last);
    }

    @ParameterizedTest
    @EnumSource(EpochConfig.Engine.class)
    void oneTransferIsEnough_andTheLeaderKeepsItsPlace(EpochConfig.Engine engine) {
        SteadyCluster cluster = started(1, engine, LARGE_STATES);
        int leader = cluster.servingLeader();
        int away = leaveBehind(cluster);
        cluster.slowStates(2 * SECOND);
        long returned = cluster.nowNanos();
        Set<String> alarms = new TreeSet<>();

        cluster.startNode(away);
        for (int look = 0; look < 150; look++) {
            cluster.run(SECOND / 10);
            alarms.addAll(cluster.status(away).alarms());
            assertThat(cluster.servingLeader()).isEqualTo(leader);
        }

        assertThat(cluster.hasApplied(away, cluster.chosenUpTo() - 10)).isTrue();
        assertThat(cluster.snapshotsLoaded()).isEqualTo(1);
        assertThat(longestPauseNanos(cluster, returned)).isLessThan(SECOND / 2);
        assertThat(alarms).anyMatch(alarm -> alarm.endsWith("1 of 3 MiB"));
        assertThat(cluster.status(away).alarms()).isEqualTo(List.of());
    }

    @ParameterizedTest
    @EnumSource(EpochConfig.Engine.class)
    void aPauseOfAMinute_doesNotMakeTheTransferBeginAgain(EpochConfig.Engine engine) {
        SteadyCluster cluster = started(1, engine, LARGE_STATES);
        int away = leaveBehind(cluster);
        cluster.startNode(away);
        cluster.run(SECOND / 2);
        assertThat(cluster.runUntil(() -> cluster.status(away).fetch() > 0, 10 * SECOND))
                .isTrue();

        cluster.pause(away, 60 * SECOND);
        cluster.run(60 * SECOND);

        assertThat(cluster.runUntil(() -> cluster.hasApplied(away, cluster.chosenUpTo() - 10), 30 * SECOND))
                .isTrue();
        assertThat(cluster.snapshotsLoaded()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"PAXOS,1", "PAXOS,2", "PAXOS,3", "PAXOS,4", "RAFT,1"})
    void ifItReturnsDuringAnElection_aCurrentNodeLeads(EpochConfig.Engine engine, long seed) {
        SteadyCluster cluster = started(seed, engine, InjectedBug.NONE);
        int leader = cluster.servingLeader();
        int away = leaveBehind(cluster);
        cluster.slowStates(8 * SECOND);
        cluster.runUntil(() -> cluster.chosenUpTo() > 4 * SNAPSHOT_SLOTS + 10, 60 * SECOND);
        long returned = cluster.nowNanos();

        cluster.kill(leader);
        cluster.startNode(away);
        cluster.run(SECOND / 2);
        cluster.startNode(leader);
        for (int look = 0; look < 50; look++) {
            cluster.run(SECOND / 10);
            assertThat(cluster.status(away).view().role()).isNotEqualTo(CoreView.Role.LEADING);
        }

        assertThat(longestPauseNanos(cluster, returned)).isLessThan(3 * SECOND);
    }
}
