package io.metroon.node.namespace;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.simulator.FreshSeeds;
import io.metroon.consensus.simulator.Report;
import io.metroon.consensus.simulator.Simulation;
import io.metroon.consensus.simulator.SimulationOptions;
import io.metroon.consensus.simulator.StateMachineFactory;
import io.metroon.consensus.simulator.Workload;
import io.metroon.namespace.Command;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.codec.CommandCodec;
import io.metroon.namespace.machine.ModelFiles;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.machine.RandomFiles;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.store.MemoryRunFiles;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.StateDigest;
import io.metroon.replica.StateMachine;
import io.metroon.testing.Effort;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates clusters whose clients link, write in place, open and lock, beside snapshots, restores and the trash. The commands are drawn
 * for one state and chosen in another, or twice. One more namespace applies each slot with {@link ModelFiles} beside it, and every replica
 * must have its digest. One seed again: {@code -Dsimulation.seed=N}; more: {@code -Dsimulation.seeds=N}.
 */
@Tag(Effort.SCALED)
class FilesSimulationTest {
    private static final int SEEDS = Effort.of(1, 3, 12);
    private static final int MEMORY_BYTES = 20_000;

    @Test
    void everyReplica_agreesWithTheModel() {
        Long one = Long.getLong("simulation.seed");
        long base = one != null ? one : FreshSeeds.base();
        Set<String> succeeded = new TreeSet<>();
        // Faults leave some seeds hardly any commands.
        for (long seed = base;
                seed < base + (one != null ? 1 : Integer.getInteger("simulation.seeds", SEEDS))
                        || (one == null
                                && SEEDS > 1
                                && !succeeded.containsAll(List.of("Link", "Write", "Lock", "Restore")));
                seed++) {
            assertThat(seed - base).as("seeds without %s", succeeded).isLessThan(10_000);
            Run run = new Run();
            Report report = Simulation.run(
                    seed, SimulationOptions.DEFAULT, run, (client, random) -> run.new Client(client, random));

            assertThat(report.violation()).as("seed %d", seed).isNull();
            assertThat(run.difference).as("seed %d", seed).isNull();
            succeeded.addAll(run.model.successes().keySet());
        }
    }

    private static final class Run implements StateMachineFactory<String, Machine> {
        private final Tester reference = new Tester(new Namespace(NamespaceStore.inMemory(), ModelFiles.LIMITS));
        private final ModelFiles model = new ModelFiles(reference);
        private final Map<Long, StateDigest> digests = new HashMap<>();
        private @Nullable AssertionError difference;

        @Override
        public Machine create() {
            return new Machine(
                    this,
                    new Namespace(
                            new NamespaceStore(new MemoryRunFiles(), Runnable::run, MEMORY_BYTES), ModelFiles.LIMITS));
        }

        @Override
        public Object digest(Machine machine) {
            return machine.namespace.digest();
        }

        /** Some replica applies each slot first, and in order. */
        void applied(Namespace replica, long stampMillis, byte @Nullable [] command) {
            try {
                if (replica.revision() > reference.namespace.revision()) {
                    follow(replica.revision(), stampMillis, command);
                    digests.put(replica.revision(), reference.namespace.digest());
                }
                assertThat(replica.digest()).isEqualTo(digests.get(replica.revision()));
            } catch (AssertionError e) {
                difference = difference == null ? e : difference;
            }
        }

        private void follow(long slot, long stampMillis, byte @Nullable [] command) {
            if (command == null) {
                reference.namespace.advance(slot, stampMillis);
                return;
            }
            RevisionedReply answer = reference.namespace.apply(slot, stampMillis, command);
            reference.stampMillis = reference.namespace.logClockMillis();
            if (!answer.replayed()) {
                model.follow(CommandCodec.decode(command).command(), answer.reply());
            }
        }

        private final class Client implements Workload<Machine> {
            private final int client;
            private final RandomGenerator random;
            private int sent;

            Client(int client, RandomGenerator random) {
                this.client = client;
                this.random = random;
            }

            @Override
            public byte[] nextCommand() {
                long clockMillis = reference.namespace.logClockMillis() + random.nextInt(1_500);
                Command command = reference.namespace.featureLevel() < FeatureLevel.NEWEST
                        ? new Command.RaiseLevel(FeatureLevel.NEWEST)
                        : new RandomFiles(random, model).next(clockMillis);
                return CommandCodec.encode(command, Tester.key(client + "-" + sent++), clockMillis);
            }

            @Override
            public Workload.Query<Machine> nextQuery() {
                io.metroon.namespace.Query stat =
                        new io.metroon.namespace.Query.GetStat(Tester.path("/a/n" + random.nextInt(5)), false, false);
                return machine -> Heard.show(machine.namespace.query(stat).reply());
            }
        }
    }

    private static final class Machine implements StateMachine<String> {
        private final Run run;
        private final Namespace namespace;
        private final ReplicatedNamespace machine;

        Machine(Run run, Namespace namespace) {
            this.run = run;
            this.namespace = namespace;
            machine = new ReplicatedNamespace(namespace, Runnable::run, nanos -> {});
        }

        @Override
        public String apply(long slot, long stampMillis, byte[] command) {
            RevisionedReply answer = machine.apply(slot, stampMillis, command);
            run.applied(namespace, stampMillis, command);
            return answer.revision() + " " + answer.reply().getClass().getSimpleName();
        }

        @Override
        public void prepare(long slot, long stampMillis, byte[] command) {
            machine.prepare(slot, stampMillis, command);
        }

        @Override
        public void skip(long slot, long stampMillis) {
            machine.skip(slot, stampMillis);
            run.applied(namespace, stampMillis, null);
        }

        @Override
        public long appliedSlot() {
            return machine.appliedSlot();
        }

        @Override
        public Frozen freeze() {
            return machine.freeze();
        }

        @Override
        public void load(InputStream snapshot) throws IOException {
            machine.load(snapshot);
        }
    }
}
