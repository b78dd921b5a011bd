package io.metroon.consensus.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.consensus.ConsensusCore;
import io.metroon.consensus.CoreView;
import io.metroon.consensus.Effect;
import io.metroon.consensus.Input;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.replica.CoreFactory;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Overload makes a cluster slow, never stuck.  */
class OverloadTest {
    private static final int MIB = (1 << 20) / Overload.SCALE;
    private static final long MB = 1_000_000 / Overload.SCALE;
    private static final Overload LARGE_ENTRIES_ON_SLOW_LINKS = new Overload(3, Hardware.FAST, MB, 4 * MIB, false, 0);

    private static double share(Overload overload, EpochConfig.Engine engine) {
        return overload.run(1, SimulationOptions.DEFAULT.withEngine(engine));
    }

    @Tag("full")
    @Tag("slow-hardware")
    @ParameterizedTest
    @CsvSource({"PAXOS, 1", "PAXOS, 3", "RAFT, 3"})
    void throttledDisks_areUsed(EpochConfig.Engine engine, int nodes) {
        assertThat(share(new Overload(nodes, new Hardware(10 * MB, 0, 0, 0), 0, MIB, true, 0), engine))
                .isGreaterThan(0.5);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    @Tag("slow-hardware")
    void syncsOfTwoSeconds_allowAFailover(EpochConfig.Engine engine) {
        assertThat(share(new Overload(3, new Hardware(0, 2 * Overload.SECOND, 0, 0), 0, MIB, true, 0), engine))
                .isGreaterThan(0.5);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    @Tag("slow-hardware")
    void entriesThatTravelForEightTimeouts_areChosen(EpochConfig.Engine engine) {
        assertThat(share(LARGE_ENTRIES_ON_SLOW_LINKS, engine)).isGreaterThan(0.5);
    }

    @Test
    @Tag("full")
    @Tag("slow-hardware")
    void nodesThatTakeASlowMessageForSilence_areDetected() {
        InjectedBug deaf = new InjectedBug() {
            @Override
            public CoreFactory core(CoreFactory honest) {
                return (self, store, epoch, settings, random, recovered) ->
                        new Deaf(honest.create(self, store, epoch, settings, random, recovered));
            }
        };
        assertThatThrownBy(() -> LARGE_ENTRIES_ON_SLOW_LINKS.run(1, SimulationOptions.DEFAULT.withInjectedBug(deaf)))
                .hasMessageContaining("SURVIVES_OVERLOAD");
    }

    private record Deaf(ConsensusCore core) implements ConsensusCore {
        @Override
        public void step(Input input, Consumer<Effect> out) {
            if (!(input instanceof Input.Receiving)) {
                core.step(input, out);
            }
        }

        @Override
        public CoreView view() {
            return core.view();
        }
    }

    @Tag("full")
    @Tag("mutants")
    @ParameterizedTest
    @EnumSource
    void largeCommands_onTheSlowestLinksOrDisks_areSurvived(EpochConfig.Engine engine) {
        Overload links = new Overload(5, Hardware.FAST, MB, 5 * MIB / 2, false, 0);
        Overload disks = new Overload(3, new Hardware(8 * MB, 7 * Overload.SECOND / 4, 0, 0), 0, 7 * MIB / 2, true, 0);

        assertThatCode(() -> share(links, engine)).doesNotThrowAnyException();
        assertThatCode(() -> share(disks, engine)).doesNotThrowAnyException();
    }

    @Tag("full")
    @Tag("mutants")
    @ParameterizedTest
    @EnumSource
    void anySlowHardware_isSurvived(EpochConfig.Engine engine) {
        Seeds.of("overload", Effort.of(5, 50))
                .forEach(seed -> assertThatCode(
                                () -> Overload.draw(seed).run(seed, SimulationOptions.DEFAULT.withEngine(engine)))
                        .as("seed %d", seed)
                        .doesNotThrowAnyException());
    }
}
