package io.metroon.consensus.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.consensus.ConsensusSettings;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.simulator.check.Violation;
import io.metroon.replica.CoreFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * One of three nodes applies 20 commands of 64 KiB a second, while clients write ten times as many. The data that it
 * holds must stay limited.
 */
@Tag("full")
@Tag("slow-hardware")
class SlowStateMachineTest {
    private static final int COMMAND_BYTES = 64 << 10;
    private static final long MEMORY_BYTES = 6 << 20;
    private static final Capacity SLOW_NODE =
            new Capacity(COMMAND_BYTES, 100_000_000, 8 << 20, 2, 50_000_000, MEMORY_BYTES, 0);
    private static final SteadyCluster.Load LOAD = new SteadyCluster.Load(2, 50_000_000, COMMAND_BYTES);

    /** Accepts entries however many are not applied yet. */
    private static final InjectedBug HOLDS_WITHOUT_BOUND = new InjectedBug() {
        @Override
        public CoreFactory core(CoreFactory honest) {
            return (self, store, epoch, settings, random, recovered) ->
                    honest.create(self, store, epoch, withoutBacklogBound(settings), random, recovered);
        }
    };

    private static ConsensusSettings withoutBacklogBound(ConsensusSettings settings) {
        return new ConsensusSettings(
                settings.heartbeatTicks(),
                settings.electionTimeoutTicks(),
                settings.windowSlots(),
                settings.windowBytes(),
                settings.queueBytes(),
                Integer.MAX_VALUE,
                settings.messageBytes(),
                settings.cacheBytes(),
                settings.reads());
    }

    /** The checker measures what each node holds. */
    private static void write(EpochConfig.Engine engine, InjectedBug injectedBug) {
        SteadyCluster cluster = new SteadyCluster(
                1,
                SimulationOptions.DEFAULT.withEngine(engine).withInjectedBug(injectedBug),
                3,
                SLOW_NODE.fit(ConsensusSettings.DEFAULT),
                LOAD,
                SLOW_NODE);
        cluster.start();
        cluster.run(2_000_000_000L);
        assertThat(cluster.chosenUpTo() * COMMAND_BYTES).isGreaterThan(MEMORY_BYTES);
    }

    @ParameterizedTest
    @EnumSource(EpochConfig.Engine.class)
    void aSlowNode_holdsALimitedPartOfTheLog(EpochConfig.Engine engine) {
        write(engine, InjectedBug.NONE);
    }

    @ParameterizedTest
    @EnumSource(EpochConfig.Engine.class)
    void aNodeWithoutALimit_isDetected(EpochConfig.Engine engine) {
        assertThatThrownBy(() -> write(engine, HOLDS_WITHOUT_BOUND))
                .isInstanceOf(Violation.class)
                .hasMessageContaining("not applied");
    }
}
