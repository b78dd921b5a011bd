package io.metroon.consensus.simulator;

import io.metroon.consensus.ConsensusSettings;
import io.metroon.consensus.CoreView;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.simulator.Workload.Query;
import io.metroon.replica.ReadLevel;
import io.metroon.replica.ReadPermit;
import io.metroon.replica.Replica;
import io.metroon.replica.ReplicaStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * A simulated cluster for benchmarks; only the caller injects faults. It runs the production code with the usual
 * checks, so every method that lets time pass throws {@link io.metroon.consensus.simulator.check.Violation} if an
 * invariant breaks. The same seed and calls give the same run. Not thread-safe.
 *
 * <p>Each client uses one node, and repeats unanswered operations there.
 */
public final class SteadyCluster {
    /** A tick of the cores, in nanoseconds. */
    public static final long TICK_NANOS = 10_000_000;

    private static final int CLIENTS_A_NODE = 2;
    private static final long LEADER_TIMEOUT_NANOS = 60_000_000_000L;

    private final SimulatedCluster<RegisterMachine.Result, RegisterMachine> cluster;
    private final Load load;

    /**
     * The load from clients; all operations are writes.
     *
     * @param inFlightEach operations in flight for each client; there are two clients for each node
     * @param thinkNanosMean mean time between a reply and the next operation
     * @param bytes size of a command, at least 24
     */
    public record Load(int inFlightEach, double thinkNanosMean, int bytes) {}

    /**
     * A completed operation.
     *
     * @param begunNanos time of the client's first request
     * @param answeredNanos time of the reply
     * @param slot at which it took effect
     * @param node that its client stays at
     */
    public record Answer(long begunNanos, long answeredNanos, long slot, int node) {}

    /**
     * The total cost so far, of all nodes.
     *
     * @param operations answered
     * @param messages sent to other nodes
     * @param bytes of these messages, without TCP headers
     * @param syncs of logs
     */
    public record Cost(long operations, long messages, long bytes, long syncs) {
        /** The cost since an earlier time. */
        public Cost since(Cost earlier) {
            return new Cost(
                    operations - earlier.operations,
                    messages - earlier.messages,
                    bytes - earlier.bytes,
                    syncs - earlier.syncs);
        }
    }

    /** A cluster of nodes 1 to {@code nodes}, all voters. Call {@link #start} next. */
    public SteadyCluster(long seed, EpochConfig.Engine engine, int nodes, ConsensusSettings settings, Load load) {
        this(seed, SimulationOptions.DEFAULT.withEngine(engine), nodes, settings, load, Capacity.UNLIMITED);
    }

    /** The same with links of a given rate, and perhaps a deliberate bug. */
    SteadyCluster(
            long seed, SimulationOptions options, int nodes, ConsensusSettings settings, Load load, Capacity capacity) {
        this(seed, options, nodes, settings, load, capacity, 50_000);
    }

    /** The same with a snapshot after each so many slots. */
    SteadyCluster(
            long seed,
            SimulationOptions options,
            int nodes,
            ConsensusSettings settings,
            Load load,
            Capacity capacity,
            int snapshotSlots) {
        Swarm swarm = Swarm.steady(
                nodes,
                settings,
                CLIENTS_A_NODE * nodes,
                load.inFlightEach(),
                load.thinkNanosMean(),
                capacity,
                snapshotSlots);
        this.load = load;
        this.cluster = new SimulatedCluster<>(
                seed, new SeededRandom(seed), swarm, options, new RegisterMachine.Factory(), Writer::new);
        cluster.network().becomeHealthy();
        for (int client = 0; client < cluster.clients().size(); client++) {
            cluster.clients().get(client).stayAt(client % nodes + 1);
        }
    }

    /** Writes commands of one size. */
    private final class Writer implements Workload<RegisterMachine> {
        private final int client;
        private final RandomGenerator random;
        private long number;

        Writer(int client, RandomGenerator random) {
            this.client = client;
            this.random = random;
        }

        @Override
        public byte[] nextCommand() {
            return RegisterMachine.command(client, ++number, random.nextInt(8), random.nextLong(), load.bytes());
        }

        @Override
        public Query<RegisterMachine> nextQuery() {
            return RegisterMachine::chain;
        }
    }

    // ---- time ----

    /** Starts nodes and clients, and runs until a leader can serve. */
    public void start() {
        cluster.begin();
        awaitLeader();
    }

    /**
     * Runs until a leader can serve.
     *
     * @return its node
     * @throws IllegalStateException if there is none within a minute
     */
    public int awaitLeader() {
        if (!runUntil(() -> servingLeader() != 0, LEADER_TIMEOUT_NANOS)) {
            throw new IllegalStateException("no leader within a minute: " + cluster.hosts());
        }
        return servingLeader();
    }

    /** Runs for this much virtual time. */
    public void run(long nanos) {
        cluster.runUntil(nowNanos() + nanos, () -> false);
    }

    /** Runs until the condition holds or the time has passed. Returns whether the condition holds. */
    public boolean runUntil(BooleanSupplier condition, long nanosMax) {
        cluster.runUntil(nowNanos() + nanosMax, condition);
        return condition.getAsBoolean();
    }

    /** Virtual nanoseconds since the cluster began. */
    public long nowNanos() {
        return cluster.events().now();
    }

    // ---- status ----

    /**
     * The node that leads in the highest ballot and can serve; 0 for none. It may not have noticed yet that it lost its
     * quorum.
     */
    public int servingLeader() {
        int leader = cluster.leader();
        return leader != 0 && cluster.host(leader).canServe() ? leader : 0;
    }

    /** All completed operations, in the order of their replies. */
    public List<Answer> answers() {
        return List.copyOf(cluster.meter().answers());
    }

    /** Number of completed operations. */
    public int answered() {
        return cluster.meter().answers().size();
    }

    /** The last completed operation. */
    public Answer newestAnswer() {
        List<Answer> answers = cluster.meter().answers();
        return answers.get(answers.size() - 1);
    }

    /** End of the chosen prefix, whether or not a node knows that it is chosen. */
    public long chosenUpTo() {
        return cluster.checker().ledger().chosenUpTo();
    }

    /** Slots that the leader has proposed and doesn't know to be chosen; 0 without a leader. */
    public long windowInUse() {
        int leader = cluster.leader();
        return leader == 0
                ? 0
                : cluster.host(leader).view().map(SteadyCluster::inFlight).orElse(0L);
    }

    private static long inFlight(CoreView view) {
        return view.lastSlot() - view.chosenUpTo();
    }

    /** Whether a node is running and has applied this slot. */
    public boolean hasApplied(int node, long slot) {
        return cluster.host(node).view().map(view -> view.applied() >= slot).orElse(false);
    }

    /** Asks a running node to permit a read, and runs until it has answered. */
    CompletableFuture<ReadPermit> read(int node, ReadLevel level) {
        CompletableFuture<ReadPermit> permit = replica(node).position(level, Duration.ofSeconds(4));
        runUntil(permit::isDone, LEADER_TIMEOUT_NANOS);
        return permit;
    }

    /** The total cost so far. */
    public Cost cost() {
        long bytes = 0;
        for (int node = 1; node <= cluster.size(); node++) {
            bytes += cluster.network().bytesSentTo(node);
        }
        return new Cost(
                answered(),
                cluster.network().framesSent(),
                bytes,
                cluster.meter().syncs());
    }

    /** Bytes sent to a node by the others. */
    public long bytesSentTo(int node) {
        return cluster.network().bytesSentTo(node);
    }

    @Override
    public String toString() {
        return cluster.hosts().toString();
    }

    // ---- faults ----

    /**
     * Cuts links in this shape, with the current leader in the last position and the first other node in the first
     * position.
     */
    public void cut(PartialConnectivity shape) {
        shape.cutIn(places(), cluster.network()::cutBothWays);
    }

    /**
     * Cuts the link between the current leader and the node that {@link #cut(PartialConnectivity)} would put in the
     * first position.
     */
    public void cutLeaderFromFirst() {
        List<Integer> places = places();
        cluster.network().cutBothWays(places.get(0), places.get(places.size() - 1));
    }

    /** Cuts all links of the current leader, without reporting broken connections. */
    public void isolateLeader() {
        int leader = cluster.leader();
        cluster.peersOf(leader).forEach(peer -> cluster.network().cutBothWays(leader, peer.node()));
    }

    private List<Integer> places() {
        List<Integer> places = new ArrayList<>();
        for (int node = 1; node <= cluster.size(); node++) {
            places.add(node);
        }
        Integer leader = cluster.leader();
        places.remove(/* element */ leader);
        places.add(leader);
        return places;
    }

    /** Clients begin no more operations. */
    public void endLoad() {
        cluster.clients().forEach(Client::leave);
    }

    /** From now on a state takes so long to write, and as long to load. */
    void slowStates(long nanos) {
        cluster.slowStates(nanos);
    }

    /** From now on frames take the time of these links. */
    void use(Links links) {
        cluster.network().use(links);
    }

    /** From now on a node is as slow as this. */
    void use(int node, Hardware hardware) {
        cluster.host(node).use(hardware);
    }

    /** Takes the processor from a node for this time. */
    void pause(int node, long nanos) {
        cluster.host(node).pause(nanos, false);
    }

    /** Operations of clients without a reply. */
    int requestsInFlight() {
        return cluster.requestsInFlight();
    }

    /** A running node. */
    Replica<RegisterMachine.Result> replica(int node) {
        return Objects.requireNonNull(cluster.host(node).replica());
    }

    /** The status of a running node. */
    ReplicaStatus status(int node) {
        return replica(node).status();
    }

    /** How many snapshots nodes have loaded, from peers or at a start. */
    long snapshotsLoaded() {
        return cluster.coverage().count("snapshot loaded");
    }

    /** Restores all links. */
    public void heal() {
        cluster.network().heal();
    }

    /** Delays everything sent to the current leader by this time, so that its window fills. */
    public void holdBackVotes(long nanos) {
        int leader = cluster.leader();
        places().forEach(node -> cluster.network().clog(node, leader, nanos));
    }

    /** Kills a process. The node stays down until {@link #startNode}. All others see their connections to it break. */
    public void kill(int node) {
        cluster.host(node).crash(false, Long.MAX_VALUE / 4);
    }

    /** Starts a node that was killed. */
    public void startNode(int node) {
        cluster.host(node).start();
    }
}
