package io.metroon.node.namespace;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.simulator.FreshSeeds;
import io.metroon.consensus.simulator.InjectedBug;
import io.metroon.consensus.simulator.Report;
import io.metroon.consensus.simulator.SimulationOptions;
import io.metroon.namespace.Command;
import io.metroon.namespace.mapdb.MapDbRunFiles;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.store.MemoryRunFiles;
import io.metroon.namespace.store.RunFiles;
import io.metroon.replica.KeptStates;
import io.metroon.replica.StateMachine;
import io.metroon.testing.Effort;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Simulates whole clusters with a node's namespace. Every reply must equal that of a plain tree to which the log was
 * applied in order, and after every slot all replicas must have the same digest. One seed again, with its time line:
 * {@code -Dsimulation.seed=N}; more: {@code -Dsimulation.seeds=N}, {@code -Dsimulation.base=N}.
 */
class NamespaceSimulationTest {
    private static final int SEEDS = Effort.of(20, 100);
    private static final int MAPDB_SEEDS = Effort.of(1, 3, 3);
    private static final int NESTED_SEEDS = 1;
    private static final int MUTANT_SEEDS = 30;
    private static final int LINES_OF_FAILURE = 200;

    @TempDir
    Path directory;

    private long steps;
    private long slots;
    private long answered;
    private int starts;
    private long snapshotsLoaded;
    private long statesRestored;
    private long prepared;
    private long served;
    private long turnedAway;
    private long whileRestoring;

    @Test
    @Tag("full")
    void everyReply_isThatOfAPlainTree_onEverySeed() {
        batch("memory", MemoryRunFiles::new, Integer.getInteger("simulation.seeds", SEEDS));
    }

    @Test
    @Tag(Effort.SCALED)
    void everyReply_isThatOfAPlainTree_withRunsInFiles() {
        AtomicInteger stores = new AtomicInteger();
        batch(
                "mapdb",
                () -> MapDbRunFiles.open(
                        directory.resolve("store-" + stores.incrementAndGet()), failure -> false, damage -> {}),
                Integer.getInteger("simulation.seeds", MAPDB_SEEDS));
    }

    @Test
    @Tag("full")
    @Tag("failures")
    void aHundredNestedSnapshots_showThePlainTreeOfTheirMoment_onAllReplicas() {
        int wanted = Integer.getInteger("simulation.nested", NESTED_SEEDS);
        long base = Long.getLong("simulation.seed", FreshSeeds.base());
        int complete = 0;
        // With most seeds, faults leave no time for all snapshots.
        for (long seed = base; complete < wanted && seed < base + 100L * wanted; seed++) {
            try (SimulatedRun run = new SimulatedRun(MemoryRunFiles::new, UnaryOperator.identity())) {
                assertThat(run.failure(run.runNested(seed))).as("seed %d", seed).isNull();
                print("nested: seed=" + seed + " starts=" + run.starts() + " " + run.nested());
                complete += run.nested().taken() == NestedSnapshots.DEPTH ? 1 : 0;
            }
        }
        assertThat(complete).isEqualTo(wanted);
    }

    @Test
    @Tag("full")
    void aTreeThatDeletesTooMuch_isDetected() {
        UnaryOperator<Command> misread = command -> command instanceof Command.Delete delete
                ? new Command.Delete(delete.path(), true, delete.mustBeDirectory(), delete.condition())
                : command;
        assertThat(isDetected("the plain tree says", SimulationOptions.DEFAULT, misread))
                .isTrue();
    }

    @Test
    @Tag("full")
    void aTreeThatAsksNobodyForPasswords_isDetected() {
        UnaryOperator<Command> misread = command -> command instanceof Command.As as
                ? new Command.As(
                        new Caller(
                                as.caller().user(),
                                as.caller().groups(),
                                as.caller().umask()),
                        as.command())
                : command;
        assertThat(isDetected("the plain tree says", SimulationOptions.DEFAULT, misread))
                .isTrue();
    }

    @Test
    void aReplicaThatUsesItsOwnClock_isDetected() {
        InjectedBug injectedBug = new InjectedBug() {
            private int boots;

            @Override
            public <R> StateMachine<R> machine(StateMachine<R> honest) {
                return boots++ % 2 == 0 ? honest : new LateMachine<>(honest);
            }
        };
        SimulationOptions options = SimulationOptions.DEFAULT.withInjectedBug(injectedBug);
        assertThat(isDetected("REPLICAS_AGREE", options, UnaryOperator.identity()))
                .isTrue();
    }

    /** Whether one of the first seeds fails in this way. */
    private static boolean isDetected(String failure, SimulationOptions options, UnaryOperator<Command> reading) {
        for (long seed = 1; seed <= MUTANT_SEEDS; seed++) {
            try (SimulatedRun run = new SimulatedRun(MemoryRunFiles::new, reading)) {
                String found = run.failure(run.run(seed, options));
                if (found != null && found.contains(failure)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Applies commands with a slightly later time. */
    private record LateMachine<R>(StateMachine<R> honest) implements StateMachine<R> {
        @Override
        public R apply(long slot, long stampMillis, byte[] command) {
            return honest.apply(slot, stampMillis + 1, command);
        }

        @Override
        public void skip(long slot, long stampMillis) {
            honest.skip(slot, stampMillis);
        }

        @Override
        public long appliedSlot() {
            return honest.appliedSlot();
        }

        @Override
        public Optional<KeptStates> keeps() {
            return honest.keeps();
        }

        @Override
        public Frozen freeze() {
            return honest.freeze();
        }

        @Override
        public void load(InputStream snapshot) throws IOException {
            honest.load(snapshot);
        }
    }

    private void batch(String store, Supplier<RunFiles> files, int seeds) {
        Long one = Long.getLong("simulation.seed");
        long base = one != null ? one : FreshSeeds.base();
        List<String> failures = new ArrayList<>();
        for (long seed = base; seed < base + (one != null ? 1 : seeds); seed++) {
            String failure = run(seed, files, one != null);
            if (failure != null) {
                failures.add("seed " + seed + " on " + store + ": " + failure);
                print(failures.get(failures.size() - 1)
                        + "\n  replay: mvn -o -pl deploy/node -am package -DexcludedGroups= -Dtest=NamespaceSimulationTest"
                        + " -Dsurefire.failIfNoSpecifiedTests=false -Dsimulation.seed=" + seed);
            }
        }
        print(String.format(
                Locale.ROOT,
                "machine=namespace store=%s seeds=%d from=%d steps=%d slots=%d answers=%d starts=%d snapshots loaded=%d"
                        + " states restored=%d commands of users=%d turned away=%d reads during restores=%d"
                        + " violations=%d",
                store,
                one != null ? 1 : seeds,
                base,
                steps,
                slots,
                answered,
                starts,
                snapshotsLoaded,
                statesRestored,
                served,
                turnedAway,
                whileRestoring,
                failures.size()));
        assertThat(failures).isEmpty();
        if (one == null && seeds >= SEEDS) {
            assertThat(prepared)
                    .as("commands that were executed before they were chosen")
                    .isPositive();
        }
    }

    private @Nullable String run(long seed, Supplier<RunFiles> files, boolean verbose) {
        try (SimulatedRun run = new SimulatedRun(files, UnaryOperator.identity())) {
            SimulationOptions options = SimulationOptions.DEFAULT;
            Report report = run.run(seed, verbose ? options.withTimeline() : options);
            steps += report.steps();
            slots += report.chosenSlots();
            answered += report.acknowledged();
            starts += run.starts();
            snapshotsLoaded += report.coverage().count("snapshot loaded");
            statesRestored += report.coverage().count("kept state restored");
            prepared += report.coverage().count("prepared command applied");
            served += run.users().served();
            turnedAway += run.users().turnedAway();
            whileRestoring += run.whileRestoring();
            if (verbose) {
                List<String> lines = report.timeline();
                lines.subList(Math.max(0, lines.size() - LINES_OF_FAILURE), lines.size())
                        .forEach(NamespaceSimulationTest::print);
            }
            return run.failure(report);
        }
    }

    @SuppressWarnings("SystemOut") // What a batch came to belongs on the console of the build.
    private static void print(String text) {
        System.out.println(text);
    }
}
