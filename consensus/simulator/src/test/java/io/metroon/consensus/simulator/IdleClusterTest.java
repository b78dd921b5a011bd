package io.metroon.consensus.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.consensus.ConsensusSettings;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.replica.ReadLevel;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Reads in a cluster that rests. */
@ParameterizedClass
@EnumSource(EpochConfig.Engine.class)
class IdleClusterTest {
    private static final long SECOND = 1_000_000_000;
    private static final ReadLevel RECENT = new ReadLevel.Bounded(Duration.ofMillis(200));

    private final SteadyCluster cluster;
    private final int follower;

    IdleClusterTest(EpochConfig.Engine engine) {
        cluster = new SteadyCluster(1, engine, 3, ConsensusSettings.DEFAULT, new SteadyCluster.Load(1, SECOND, 24));
        cluster.start();
        cluster.endLoad();
        cluster.run(10 * SECOND);
        follower = cluster.servingLeader() % 3 + 1;
    }

    @Test
    void aBoundOfFourSeconds_isKeptWithoutWaiting() {
        for (int read = 0; read < 50; read++) {
            cluster.run(7 * SteadyCluster.TICK_NANOS);
            long asked = cluster.nowNanos();
            assertThat(cluster.read(follower, new ReadLevel.Bounded(Duration.ofSeconds(4))))
                    .isCompleted();
            assertThat(cluster.nowNanos()).isEqualTo(asked);
        }
    }

    @Test
    void aBoundThatOnlyABusyLeaderKeeps_isKeptByAskingTheLeader() {
        for (int read = 0; read < 50; read++) {
            cluster.run(7 * SteadyCluster.TICK_NANOS);
            assertThat(cluster.read(follower, RECENT).join().stillHolds()).isTrue();
        }
    }

    @Test
    void aBoundOfASecond_isKeptAtAnyMomentOfARest() {
        for (int read = 0; read < 20; read++) {
            cluster.run(5 * SECOND + read * 5L * SteadyCluster.TICK_NANOS);

            assertThat(cluster.read(follower, new ReadLevel.Bounded(Duration.ofSeconds(1)))
                            .join()
                            .stillHolds())
                    .isTrue();
        }
    }

    @Test
    void aRest_takesOneRoundOfMessagesASecond() {
        SteadyCluster.Cost before = cluster.cost();
        cluster.run(10 * SECOND);

        // With each follower: heartbeat, pulse, and their answers. And a report from each node to each other.
        assertThat(cluster.cost().since(before).messages()).isBetween(9L * 14, 11L * 14);
    }

    @Test
    void aRead_waitsForASilentLeaderNoLongerThanInABusyCluster_atAnyMomentOfARest() {
        for (int trial = 0; trial < 20; trial++) {
            int reader = cluster.awaitLeader() % 3 + 1;
            cluster.run(trial * 5L * SteadyCluster.TICK_NANOS);
            cluster.isolateLeader();
            long asked = cluster.nowNanos();

            assertThat(cluster.read(reader, ReadLevel.DEFAULT)).isCompleted();
            assertThat(cluster.nowNanos() - asked).isLessThan(SECOND * 11 / 10);
            cluster.heal();
            cluster.run(10 * SECOND);
        }
    }

    @Test
    void aNodeThatIsCutOff_refusesWithItsAge_afterAboutTheBound() {
        cluster.isolateLeader();
        long asked = cluster.nowNanos();

        assertThatThrownBy(() -> cluster.read(follower, RECENT).join()).hasMessageContaining("ms old");
        assertThat(cluster.nowNanos() - asked).isLessThan(SECOND / 3);
    }
}
