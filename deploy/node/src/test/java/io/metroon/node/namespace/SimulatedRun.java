package io.metroon.node.namespace;

import io.metroon.consensus.epoch.StoreId;
import io.metroon.consensus.simulator.Report;
import io.metroon.consensus.simulator.Simulation;
import io.metroon.consensus.simulator.SimulationOptions;
import io.metroon.consensus.simulator.StateMachineFactory;
import io.metroon.consensus.simulator.Workload;
import io.metroon.namespace.Command;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.IdempotencyKey;
import io.metroon.namespace.Operation;
import io.metroon.namespace.codec.CommandCodec;
import io.metroon.namespace.codec.CommandCodec.Request;
import io.metroon.namespace.machine.RandomCommands;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.run.SortedRows;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.RunFiles;
import io.metroon.namespace.store.SavedState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** One seed: the simulated cluster's namespaces, and the clients that ask them. */
final class SimulatedRun implements StateMachineFactory<Heard, SimulatedNamespace>, AutoCloseable {
    private static final int DIFFERENCES_MAX = 20;

    /** So little that every run writes many. */
    private static final int MEMORY_BYTES = 20_000;

    private final Supplier<RunFiles> files;
    private final UnaryOperator<Command> reading;
    private final Map<StoreId, KeptRuns> kept = new HashMap<>();
    private int starts;
    private int rots;
    private final Map<ByteBuffer, Request> commands = new HashMap<>();
    private final List<String> differences = new ArrayList<>();
    private final SimulatedUsers users = new SimulatedUsers();
    private boolean withUsers;
    private final NestedSnapshots nested = new NestedSnapshots();
    private final Map<StoreId, SimulatedNamespace> running = new HashMap<>();
    private boolean nests;
    private final AtomicLong whileRestoring = new AtomicLong();

    /**
     * A run.
     *
     * @param files creates an empty place for the runs of a node
     * @param reading how the plain tree reads commands; changes them if the tree should be wrong
     */
    SimulatedRun(Supplier<RunFiles> files, UnaryOperator<Command> reading) {
        this.files = files;
        this.reading = reading;
    }

    /** Every second seed has users, as soon as its feature level allows. */
    Report run(long seed, SimulationOptions options) {
        withUsers = seed % 2 == 0;
        return Simulation.run(seed, options, this, Client::new);
    }

    /** Runs the commands of {@link NestedSnapshots}, and then compares all its snapshots on each replica. */
    Report runNested(long seed) {
        nests = true;
        Report report = Simulation.run(seed, SimulationOptions.DEFAULT, this, Client::new);
        running.values().forEach(machine -> nested.compareAll(machine.namespace(), this::differs));
        return report;
    }

    NestedSnapshots nested() {
        return nested;
    }

    /** Why the seed failed; absent if it passed. */
    @Nullable String failure(Report report) {
        if (!report.passed()) {
            return String.valueOf(report.violation());
        }
        return differences.isEmpty() ? null : String.join("\n", differences);
    }

    SimulatedUsers users() {
        return users;
    }

    /** How many queries nodes answered while a large restore was being written. */
    long whileRestoring() {
        return whileRestoring.get();
    }

    /** How often nodes started. */
    int starts() {
        return starts;
    }

    @Override
    public SimulatedNamespace create() {
        return new SimulatedNamespace(NamespaceStore.inMemory(), this::meaning, users, nested, this::differs);
    }

    /** With the runs that a crash left. */
    @Override
    public SimulatedNamespace start(StoreId store) {
        starts++;
        RunFiles left = kept.computeIfAbsent(store, id -> new KeptRuns(files.get()));
        SimulatedNamespace machine = new SimulatedNamespace(
                new NamespaceStore(left, Runnable::run, MEMORY_BYTES), this::meaning, users, nested, this::differs);
        running.put(store, machine);
        return machine;
    }

    @Override
    public String rot(StoreId store) {
        KeptRuns runs = kept.get(store);
        if (runs == null) {
            return "";
        }
        boolean all = ++rots % 2 == 0;
        runs.rot(all);
        return all ? "all states" : "the newest states";
    }

    /** Runs that outlive their node's process. */
    private static final class KeptRuns implements RunFiles {
        private final RunFiles files;
        private Saved last = Saved.NOTHING;

        KeptRuns(RunFiles files) {
            this.files = files;
        }

        @Override
        public Saved saved() {
            return last;
        }

        @Override
        public long fileBytes() {
            return files.fileBytes();
        }

        @Override
        public SortedRows write(Iterator<Row> rows, BooleanSupplier awaitsRoom) throws IOException {
            return files.write(rows, awaitsRoom);
        }

        @Override
        public void commit(Saved states) throws IOException {
            files.commit(states);
            last = states;
        }

        /** Loses the newest states, or all of them. */
        void rot(boolean all) {
            last = new Saved(
                    SavedState.EMPTY,
                    all ? List.of() : last.kept().stream().skip(1).toList());
        }

        @Override
        public void close() {
            files.close();
        }
    }

    private Request meaning(byte[] bytes) {
        Request sent = Objects.requireNonNull(commands.get(ByteBuffer.wrap(bytes)));
        return new Request(reading.apply(sent.command()), sent.key(), 0);
    }

    private void differs(String difference) {
        if (differences.size() < DIFFERENCES_MAX) {
            differences.add(difference);
        }
    }

    @Override
    public Object digest(SimulatedNamespace machine) {
        return machine.namespace().digest();
    }

    @Override
    public void close() {
        kept.values().forEach(KeptRuns::close);
    }

    /**
     * Changes and reads a small tree. Most commands have an idempotency key; some repeat an earlier command with its
     * key.
     */
    private final class Client implements Workload<SimulatedNamespace> {
        private static final int ITEMS_MAX = SimulatedNamespace.LIMITS.batchItemsMax();
        private static final int RECLAIMED_MAX = 8;
        private static final int SESSION_COMMANDS = 30;

        private final int client;
        private final RandomGenerator random;
        private final RandomCommands draw;
        private final List<Request> sent = new ArrayList<>();

        Client(int client, RandomGenerator random) {
            this.client = client;
            this.random = random;
            this.draw = new RandomCommands(random);
        }

        @Override
        public byte[] nextCommand() {
            Request keyed = nests ? new Request(nested.next(random), null, 0) : draw();
            byte[] bytes = CommandCodec.encode(keyed.command(), keyed.key(), users.nextMillis(random));
            commands.put(ByteBuffer.wrap(bytes), keyed);
            return bytes;
        }

        private Request draw() {
            // Half-way through most seeds, the cluster switches to the next feature level.
            if (random.nextInt(200) == 0) {
                return new Request(new Command.RaiseLevel(FeatureLevel.NEWEST), null, 0);
            }
            if (withUsers && !users.any() && random.nextInt(3) == 0) {
                return new Request(SimulatedUsers.founding(random), null, 0);
            }
            if (users.any() && random.nextInt(6) == 0) {
                return keyed(users.loggedIn(users.change(draw, random), random));
            }
            return switch (random.nextInt(24)) {
                case 0 -> keyed(ofSomebody(batch()));
                case 1 -> new Request(new Command.Reclaim(1 + random.nextInt(RECLAIMED_MAX)), null, 0);
                case 2 -> new Request(ofSomebody(draw.next()), null, 0);
                case 4, 8 -> keyed(ofSomebody(draw.snapshot()));
                case 5, 6, 7 -> keyed(ofSomebody(draw.recovery()));
                case 3 -> sent.isEmpty() ? keyed(draw.next()) : sent.get(random.nextInt(sent.size()));
                default -> keyed(ofSomebody(draw.next()));
            };
        }

        private Command ofSomebody(Command command) {
            return users.loggedIn(draw.ofSomebody(command), random);
        }

        private Request keyed(Command command) {
            String name = random.nextBoolean() ? numbered() : "client-" + client + "-" + sent.size();
            byte[] fingerprint = name.getBytes(StandardCharsets.UTF_8);
            Request keyed = new Request(command, new IdempotencyKey("", name, fingerprint, "client-" + client % 3), 0);
            sent.add(keyed);
            return keyed;
        }

        /** The next key in one of two lanes. The session changes now and then, since those with a lost lane end. */
        private String numbered() {
            int begun = sent.size() / SESSION_COMMANDS * SESSION_COMMANDS;
            return "session:" + begun + ".client-" + client + "-aaaaaaa/" + random.nextInt(2) + "/" + (sent.size() + 1);
        }

        private Command batch() {
            List<Command.Keyed> items = new ArrayList<>();
            for (int i = random.nextInt(ITEMS_MAX); i >= 0; i--) {
                items.add(new Command.Keyed((Operation) draw.next(), null));
            }
            return new Command.Batch(items);
        }

        @Override
        public Query<SimulatedNamespace> nextQuery() {
            if (nests) {
                Question deep = nested.question(random);
                return machine -> machine.ask(deep, null);
            }
            Question question = question();
            Caller caller = users.asker(random);
            return machine -> {
                whileRestoring.addAndGet(machine.namespace().isRestoring() ? 1 : 0);
                return machine.ask(question, caller);
            };
        }

        private Question question() {
            return switch (random.nextInt(3)) {
                case 0 -> new Question.OfStat(draw.anywhere(), random.nextBoolean());
                case 1 -> new Question.OfContent(draw.anywhere());
                default -> new Question.OfNames(draw.anywhere(), 1 + random.nextInt(4));
            };
        }
    }
}
