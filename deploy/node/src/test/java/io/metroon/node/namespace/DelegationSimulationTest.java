package io.metroon.node.namespace;

import static io.metroon.namespace.machine.Tester.path;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.simulator.FreshSeeds;
import io.metroon.consensus.simulator.Report;
import io.metroon.consensus.simulator.Simulation;
import io.metroon.consensus.simulator.SimulationOptions;
import io.metroon.consensus.simulator.StateMachineFactory;
import io.metroon.consensus.simulator.Workload;
import io.metroon.namespace.Command;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.codec.CommandCodec;
import io.metroon.namespace.delegation.DelegatedException;
import io.metroon.namespace.lease.Leases;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Lease;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.store.MemoryRunFiles;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.replica.StateMachine;
import io.metroon.testing.Effort;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates clusters in which a mount appends to a file under delegations, while other clients append to it and read it.
 *
 * <p>The simulator checks that all replies are linearizable by the log. This test adds the changes that the log doesn't have yet: each takes
 * effect in an ideal file when the mount answers it. At every moment, a read of the newest state must wait or show the ideal file, and an
 * append must land at its end. Only an append after the lease has run out may take an end of the mount's changes along. Only a read after that time,
 * or a sum above a mount that has ignored four recalls, may show the stored file. One seed again:
 * {@code -Dsimulation.seed=N}; more: {@code -Dsimulation.seeds=N}.
 */
class DelegationSimulationTest {
    private static final int SEEDS = Effort.of(1, 2, 6);
    private static final int SEEDS_MAX = 2_000;
    private static final String FILE = "/d/f";
    private static final List<Query> READS = List.of(
            new Query.GetContent(path(FILE)),
            new Query.GetPage(path("/d"), 9, null, null),
            new Query.GetDirectoryUsage(path("/")));

    @Tag(Effort.SCALED)
    @Test
    void otherClients_seeEveryChangeThatTheMountHasAnswered() {
        Long one = Long.getLong("simulation.seed");
        long base = one != null ? one : FreshSeeds.base();
        int seeds = one != null ? 1 : Integer.getInteger("simulation.seeds", SEEDS);
        Set<Event> seen = EnumSet.noneOf(Event.class);
        for (long seed = base; seed < base + seeds || (seeds > 1 && seen.size() < Event.values().length); seed++) {
            assertThat(seed - base).as("seeds with only %s", seen).isLessThan(seeds + SEEDS_MAX);
            Run run = new Run(new ReadMode.Linearizable());
            assertThat(run.failure(seed)).as("seed %d", seed).isNull();
            seen.addAll(run.seen);
        }
    }

    @Tag("full")
    @Test
    void readsThatRecallNothing_areDetected() {
        assertThat(LongStream.range(1, SEEDS_MAX)
                        .anyMatch(seed -> String.valueOf(new Run(new ReadMode.Stale()).failure(seed))
                                .contains("instead of")))
                .isTrue();
    }

    private enum Event {
        APPENDED,
        WAITED,
        RETURNED_AFTER_CHANGES,
        EXPIRED_WITH_CHANGES
    }

    private static final class Run implements StateMachineFactory<String, Machine> {
        private final ReadMode mode;
        private final Tester newest = new Tester(new Namespace(NamespaceStore.inMemory(), Limits.DEFAULT));
        private final Set<Event> seen = EnumSet.noneOf(Event.class);
        private String ideal = "";
        private @Nullable String difference;
        private LeaseChange.@Nullable Recall wanted;
        private int sent;

        // The mount
        private long lease;
        private String granted = "";
        private boolean returning;
        private boolean dead;
        private int ignoredRecalls;
        /** Is repeated until it is applied. */
        private byte @Nullable [] inFlight;

        Run(ReadMode mode) {
            this.mode = mode;
        }

        @Nullable String failure(long seed) {
            Report report =
                    Simulation.run(seed, SimulationOptions.DEFAULT, this, (client, random) -> new Workload<Machine>() {
                        @Override
                        public byte[] nextCommand() {
                            return next(random);
                        }

                        @Override
                        public Workload.Query<Machine> nextQuery() {
                            var read = READS.get(random.nextInt(READS.size()));
                            return machine -> size(machine.namespace, read);
                        }
                    });
            return report.passed() ? difference : String.valueOf(report.violation());
        }

        @Override
        public Machine create() {
            Namespace namespace =
                    new Namespace(new NamespaceStore(new MemoryRunFiles(), Runnable::run, 20_000), Limits.DEFAULT);
            return new Machine(this, namespace, new ReplicatedNamespace(namespace, Runnable::run, nanos -> {}));
        }

        @Override
        public Object digest(Machine machine) {
            return machine.namespace.digest();
        }

        private byte[] next(RandomGenerator random) {
            if (newest.namespace.featureLevel() < FeatureLevel.NEWEST) {
                return encode(new Command.RaiseLevel(FeatureLevel.NEWEST));
            }
            if (!newest.exists(FILE)) {
                return encode(new Command.Transaction(List.of(Tester.directory("/d"), Tester.file(FILE))));
            }
            if (!dead && random.nextBoolean()) {
                return nextOfMount(random);
            }
            LeaseChange.Recall recall = wanted;
            wanted = null;
            return encode(
                    recall != null
                            ? new Command.Lease(recall)
                            : random.nextBoolean()
                                    ? new Command.Reclaim(9)
                                    : Tester.write(FILE, Command.Write.APPEND, "-"));
        }

        private byte[] nextOfMount(RandomGenerator random) {
            if (lease != 0 && !returning) {
                ideal += (char) ('a' + random.nextInt(26));
                check();
                dead = random.nextInt(20) == 0;
                Lease own = ((Reply.Leases) newest.ask(new Query.GetLease(lease)))
                        .leases()
                        .get(0);
                returning = Objects.requireNonNull(own.delegation()).recalled();
            }
            if (inFlight == null) {
                inFlight = encode(
                        lease == 0
                                ? Tester.delegate("/d")
                                : newest.read(FILE).equals(ideal)
                                        ? new Command.Lease(new LeaseChange.End(lease))
                                        : Tester.stamped(lease, 0, 0, Tester.content(FILE, ideal)));
            }
            return inFlight;
        }

        private byte[] encode(Command command) {
            return CommandCodec.encode(command, Tester.key("k" + sent++), newest.namespace.logClockMillis() + 1_000);
        }

        /** Some replica applies each slot first, and in order. */
        void applied(long slot, long stampMillis, byte[] bytes) {
            if (slot <= newest.namespace.revision()) {
                return;
            }
            boolean lapsed = hasLapsed();
            RevisionedReply answer = newest.namespace.apply(slot, stampMillis, bytes);
            Command command = CommandCodec.decode(bytes).command();
            inFlight = Arrays.equals(inFlight, bytes) ? null : inFlight;
            if (answer.replayed() || !newest.exists(FILE)) {
                return;
            }
            if (command instanceof Command.Lease change && change.change() instanceof LeaseChange.Recall) {
                ignoredRecalls++;
            } else if (answer.reply() instanceof Reply.Results || answer.reply() instanceof Reply.Leases) {
                ignoredRecalls = 0;
            }
            if (answer.reply() instanceof Reply.Delegated stopped) {
                wanted = stopped.recall();
                seen.add(Event.WAITED);
            } else if (command instanceof Command.Write) {
                if (lease != 0) {
                    require(lapsed, "an append has passed a living holder");
                    ended(true, newest.read(FILE).replaceFirst("-$", ""));
                }
                ideal += "-";
                require(newest.read(FILE).equals(ideal), "an append has made " + newest.read(FILE));
                seen.add(Event.APPENDED);
            } else if (answer.reply() instanceof Reply.Leases taken) {
                lease = taken.leases().get(0).id();
                granted = ideal;
            } else if (lease != 0 && newest.ask(new Query.GetLease(lease)) instanceof Refusal) {
                ended(false, newest.read(FILE));
            }
            check();
        }

        private boolean hasLapsed() {
            return new Leases(newest.namespace.state().view()).yields(lease);
        }

        private void ended(boolean expired, String stored) {
            require(
                    expired ? ideal.startsWith(stored) && stored.startsWith(granted) : stored.equals(ideal),
                    "the lease has left " + stored);
            if (!stored.equals(expired ? ideal : granted)) {
                seen.add(expired ? Event.EXPIRED_WITH_CHANGES : Event.RETURNED_AFTER_CHANGES);
            }
            ideal = stored;
            lease = 0;
            returning = false;
            dead = false;
        }

        private void check() {
            for (Query read : READS) {
                String expected = hasLapsed() || (ignoredRecalls >= 4 && read instanceof Query.GetDirectoryUsage)
                        ? newest.read(FILE)
                        : ideal;
                size(newest.namespace, read)
                        .ifPresent(size -> require(size == expected.length(), read + " shows " + size + " bytes"));
            }
        }

        private void require(boolean condition, String found) {
            if (!condition && difference == null) {
                difference = "slot " + newest.namespace.revision() + ": " + found + " instead of " + ideal;
            }
        }

        /** The size of the file as a read shows it; empty if that waits. */
        private OptionalLong size(Namespace namespace, Query read) {
            try {
                Reply reply = namespace.query(read, mode).reply();
                if (reply instanceof Reply.Listed listed) {
                    return OptionalLong.of(listed.entries().get(0).stat().size());
                }
                if (reply instanceof Reply.Standings sums) {
                    return OptionalLong.of(sums.standings().get(0).usage().bytes());
                }
                return OptionalLong.of(reply instanceof Reply.Content content ? content.bytes().length : -1);
            } catch (DelegatedException waits) {
                return OptionalLong.empty();
            }
        }
    }

    private record Machine(Run run, Namespace namespace, ReplicatedNamespace machine) implements StateMachine<String> {
        @Override
        public String apply(long slot, long stampMillis, byte[] command) {
            RevisionedReply answer = machine.apply(slot, stampMillis, command);
            run.applied(slot, stampMillis, command);
            return answer.revision() + " " + answer.reply().getClass().getSimpleName();
        }

        @Override
        public void prepare(long slot, long stampMillis, byte[] command) {
            machine.prepare(slot, stampMillis, command);
        }

        @Override
        public void skip(long slot, long stampMillis) {
            machine.skip(slot, stampMillis);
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
