package io.metroon.consensus.simulator;

import io.metroon.consensus.Entry;
import io.metroon.consensus.epoch.ClusterId;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.consensus.simulator.check.Checker;
import io.metroon.consensus.simulator.check.Invariant;
import io.metroon.consensus.simulator.check.Violation;
import io.metroon.replica.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A run: the nodes, the network between them, the clients, the nemesis, and virtual time. */
final class SimulatedCluster<R, M extends StateMachine<R>> {
    /** Number of election timeouts within which a healthy quorum must elect a leader and answer every request. */
    private static final int TIMEOUTS_TO_COMPLETE = 60;

    private final long seed;
    private final SimulationOptions options;
    private final StateMachineFactory<R, M> machines;
    private final EventQueue events = new EventQueue();
    private final Coverage coverage = new Coverage();
    private final Meter meter = new Meter();
    private long stateNanos;
    private final Timeline timeline;
    private final SeededRandom random;
    private final Schedule schedule;
    private final double hiccups;
    private final Swarm swarm;
    private final ReadMix readMix;
    private final Checker checker;
    private final SimulatedNetwork network;
    private final Witness<R, M> witness;
    private final List<SimulatedHost<R, M>> hosts = new ArrayList<>();
    private final List<Client<R, M>> clients = new ArrayList<>();
    private final RareEvents rareEvents;
    private final Lull lull;
    private final Nemesis nemesis;
    private final Operator operator;
    private @Nullable Violation violation;
    private long steps;

    SimulatedCluster(
            long seed, SimulationOptions options, StateMachineFactory<R, M> machines, WorkloadFactory<M> workloads) {
        this(seed, new SeededRandom(seed), options, machines, workloads);
    }

    private SimulatedCluster(
            long seed,
            SeededRandom random,
            SimulationOptions options,
            StateMachineFactory<R, M> machines,
            WorkloadFactory<M> workloads) {
        this(
                seed,
                random,
                Swarm.draw(
                        random.split(),
                        options.length(),
                        Capacity.draw(new SeededRandom(seed ^ 0x5DEECE66DL), options.length())),
                options,
                machines,
                workloads);
        SeededRandom ofStates = new SeededRandom(seed ^ 0x57A7E5L);
        stateNanos = !swarm.faultFree() && ofStates.chance(0.15) ? (long) ofStates.log(100_000_000, 2_000_000_000) : 0;
    }

    /** A run with a given swarm; everything else is drawn from the seed. */
    SimulatedCluster(
            long seed,
            SeededRandom random,
            Swarm swarm,
            SimulationOptions options,
            StateMachineFactory<R, M> machines,
            WorkloadFactory<M> workloads) {
        this.seed = seed;
        this.options = options;
        this.machines = machines;
        this.timeline = new Timeline(events, options.timeline());
        this.random = random;
        this.swarm = swarm;
        this.readMix = ReadMix.draw(new SeededRandom(~seed), swarm);
        this.schedule = new Schedule(events, options.reduction());
        this.hiccups = schedule.rate("hiccups", swarm.hiccups());
        EpochConfig first = configOf(swarm.nodes(), options.engine());
        this.checker = new Checker(first, swarm.consensus(), swarm.capacity().memoryBytes());
        this.network = new SimulatedNetwork(events, random.split(), swarm, coverage, schedule);
        this.witness = new Witness<>(checker);
        for (int node = 1; node <= swarm.nodes() + swarm.spares(); node++) {
            SimulatedHost<R, M> host = new SimulatedHost<>(this, node, random.split());
            hosts.add(host);
            network.attach(host);
            first.member(node).ifPresent(member -> host.format(member.store(), first));
        }
        for (int client = 0; client < swarm.clients(); client++) {
            SeededRandom own = random.split();
            clients.add(new Client<>(
                    this,
                    own,
                    new SeededRandom(~seed + client + 1),
                    workloads.create(client, own.split().generator())));
        }
        this.rareEvents = new RareEvents(this);
        this.lull = new Lull(this, new SeededRandom(seed ^ 0x2545F491L));
        this.nemesis = new Nemesis(this, random.split());
        this.operator = new Operator(this, random.split());
    }

    private static EpochConfig configOf(int nodes, EpochConfig.Engine engine) {
        List<Member> members = new ArrayList<>();
        for (int node = 1; node <= nodes; node++) {
            members.add(new Member(
                    node, new StoreId(7, node), Member.Role.VOTER, 0, "node" + node + ":1", "node" + node + ":2"));
        }
        return EpochConfig.ofMajorities(1, engine, members);
    }

    // ---- parts ----

    ClusterId clusterId() {
        return new ClusterId(1, 1);
    }

    /** The configuration in force, as the checker knows it. */
    EpochConfig config() {
        return checker.ledger().config();
    }

    Lull lull() {
        return lull;
    }

    RareEvents rareEvents() {
        return rareEvents;
    }

    /** Operations of clients without a reply. */
    int requestsInFlight() {
        int sum = 0;
        for (Client<R, M> client : clients) {
            sum += client.inFlight();
        }
        return sum;
    }

    Schedule schedule() {
        return schedule;
    }

    /** The probability that a thread runs a task late. */
    double hiccups() {
        return hiccups;
    }

    Operator operator() {
        return operator;
    }

    /** Number of machines, members or not. */
    int size() {
        return hosts.size();
    }

    /** All machines. */
    List<SimulatedHost<R, M>> hosts() {
        return List.copyOf(hosts);
    }

    Swarm swarm() {
        return swarm;
    }

    ReadMix readMix() {
        return readMix;
    }

    SimulationOptions options() {
        return options;
    }

    EventQueue events() {
        return events;
    }

    Timeline timeline() {
        return timeline;
    }

    Coverage coverage() {
        return coverage;
    }

    Meter meter() {
        return meter;
    }

    Checker checker() {
        return checker;
    }

    SimulatedNetwork network() {
        return network;
    }

    Witness<R, M> witness() {
        return witness;
    }

    StateMachineFactory<R, M> machines() {
        return machines;
    }

    SimulatedHost<R, M> host(int node) {
        return hosts.get(node - 1);
    }

    List<SimulatedHost<R, M>> peersOf(int node) {
        return hosts.stream().filter(host -> host.node() != node).toList();
    }

    /** Whether faults have ended, so that the cluster must recover. */
    boolean isHealing() {
        return nemesis.isOver();
    }

    /** Timeout of a request on a node. */
    long timeoutNanos() {
        return swarm.electionTimeoutNanos() * 2;
    }

    /** From now on, until faults end, a state takes so long to write, and as long to load. */
    void slowStates(long nanos) {
        stateNanos = nanos;
    }

    long stateNanos() {
        return isHealing() ? 0 : stateNanos;
    }

    /** The node that leads in the highest ballot, 0 for none. */
    int leader() {
        int leader = 0;
        for (SimulatedHost<R, M> host : hosts) {
            if (host.leads() && (leader == 0 || host(leader).promised().isBelow(host.promised()))) {
                leader = host.node();
            }
        }
        return leader;
    }

    /** The other nodes that consider their own lease valid now. */
    List<Integer> leaseHoldersBut(int node) {
        return hosts.stream()
                .filter(host -> host.node() != node && host.holdsLease())
                .map(SimulatedHost::node)
                .toList();
    }

    void countStep() {
        steps++;
    }

    /** Runs a check. A violation is recorded even if the calling code catches the error. */
    void guard(Runnable check) {
        try {
            check.run();
        } catch (Violation seen) {
            if (violation == null) {
                violation = seen;
                timeline.note(0, "VIOLATION", seen);
            }
            throw seen;
        }
    }

    // ---- the run ----

    void run() {
        begin();
        nemesis.start();
        operator.start();
        long nanosMax = schedule.reduction().millisMax() * 1_000_000;
        runUntil(Math.min(swarm.safetyNanos(), nanosMax), () -> false);
        lull.run(nanosMax);
        recover();
        await("a leader that can serve", () -> leader() != 0 && host(leader()).canServe());
        clients.forEach(Client::leave);
        await("answers to all requests", () -> clients.stream().allMatch(Client::isIdle));
        await("equal replicas", this::hasConverged);
        checkQuiet();
        checkTraffic();
        checkTransfer();
        noteEpochs();
        guard(() -> witness.replay(machines.create()));
    }

    /** Starts nodes and clients, but no faults. */
    void begin() {
        hosts.forEach(SimulatedHost::start);
        clients.stream().limit(schedule.reduction().clientsMax()).forEach(Client::start);
    }

    List<Client<R, M>> clients() {
        return List.copyOf(clients);
    }

    /** Runs until a virtual time or until the condition holds, whichever comes first. */
    void runUntil(long nanos, BooleanSupplier done) {
        while (!done.getAsBoolean() && events.runNext(nanos)) {
            if (violation != null) {
                throw violation;
            }
        }
    }

    private void recover() {
        nemesis.stop();
        operator.stop();
        timeline.note(0, "faults are over");
        network.becomeHealthy();
        List<SimulatedHost<R, M>> spare = new ArrayList<>(hosts);
        EpochConfig config = config();
        int mayFail = config.voterCount() - Math.max(config.phase1Quorum(), config.phase2Quorum());
        mayFail -= (int) hosts.stream().filter(SimulatedHost::isRetired).count();
        // A change of the configuration in progress may need every node.
        boolean someFail = !swarm.faultFree() && random.chance(0.3) && swarm.adminPerSecond() == 0;
        for (int i = 0; someFail && i < mayFail; i++) {
            SimulatedHost<R, M> host = spare.remove(random.below(spare.size()));
            if (!host.isRetired() && !host.isDamaged() && hosts.stream().noneMatch(SimulatedHost::isDamaged)) {
                coverage.saw("liveness with a node down");
                host.stayDown();
            }
        }
        hosts.forEach(SimulatedHost::recover);
    }

    private void await(String what, BooleanSupplier condition) {
        long deadline = events.now() + swarm.electionTimeoutNanos() * TIMEOUTS_TO_COMPLETE + 10_000_000_000L;
        runUntil(deadline, condition);
        if (!condition.getAsBoolean()) {
            guard(() -> {
                throw new Violation(
                        Invariant.MAKES_PROGRESS,
                        "waited " + TIMEOUTS_TO_COMPLETE + " election timeouts without " + what + ": " + hosts);
            });
        }
    }

    private boolean hasConverged() {
        long slot = checker.ledger().chosenUpTo();
        return hosts.stream()
                .filter(host -> host.isMeantToRun() && host.isListed(config()))
                .allMatch(host -> host.hasApplied(slot));
    }

    private void noteEpochs() {
        for (long epoch = 1; epoch < config().epoch(); epoch++) {
            coverage.saw("epoch sealed");
        }
        if (checker.ledger().voidSlots() > 0) {
            coverage.saw("void votes after a seal");
        }
        if (checker.ledger().witnessDecisions() > 0) {
            coverage.saw("vote of a witness was decisive");
        }
        if (swarm.nodes() <= 2) {
            coverage.saw(swarm.nodes() == 1 ? "cluster of one" : "cluster of two");
        }
    }

    /** After everything is done, nodes send only heartbeats. */
    private void checkQuiet() {
        long seconds = 2;
        long before = network.framesSent();
        runUntil(events.now() + seconds * 1_000_000_000L, () -> false);
        long sent = network.framesSent() - before;
        long heartbeats = seconds * 100 / swarm.consensus().heartbeatTicks() + 10;
        long bound = heartbeats * 4 * size() * size() + 200;
        guard(() -> {
            if (sent > bound) {
                throw new Violation(
                        Invariant.MAKES_PROGRESS,
                        sent + " frames in " + seconds + " quiet seconds; at most " + bound + " expected");
            }
        });
        if (!hasConverged()) {
            throw new Violation(Invariant.MAKES_PROGRESS, "replicas differ again: " + hosts);
        }
    }

    /** Without faults or changes of the configuration, every entry is sent less than twice to each member. */
    private void checkTraffic() {
        if (!swarm.capacity().isLimited() || !swarm.faultFree() || swarm.adminPerSecond() > 0) {
            return;
        }
        long chosen = 0;
        for (long slot = 1; slot <= checker.ledger().chosenUpTo(); slot++) {
            Entry entry = checker.ledger().chosen(slot);
            chosen += entry == null ? 0 : entry.weight();
        }
        long once = chosen * (swarm.nodes() - 1);
        // A later leader may have to send a window again.
        long bound = 2 * once + 4L * swarm.consensus().windowBytes() * (swarm.nodes() - 1);
        long sent = meter.entryBytes();
        guard(() -> {
            if (sent > bound) {
                throw new Violation(
                        Invariant.SENDS_ONCE,
                        sent + " bytes of entries were sent; sending each once to each member takes " + once);
            }
        });
    }

    /** Any voter that may lead can take over from the leader of an idle cluster. */
    private void checkTransfer() {
        List<SimulatedHost<R, M>> able = hosts.stream()
                .filter(host -> host.isMeantToRun() && host.isListed(config()) && !host.leads())
                .filter(host -> config().mayLead(host.node()))
                .toList();
        if (!able.isEmpty()) {
            SimulatedHost<R, M> target = random.oneOf(able);
            operator.insistOnLeader(target);
            await("a transfer of leadership to node " + target.node(), target::leads);
        }
    }

    Report report(@Nullable Violation seen) {
        return new Report(
                seed,
                swarm.describe(),
                steps,
                events.now(),
                checker.ledger().chosenUpTo(),
                witness.count(),
                events.digest(),
                seen,
                coverage,
                schedule.faults(),
                timeline.lines());
    }
}
