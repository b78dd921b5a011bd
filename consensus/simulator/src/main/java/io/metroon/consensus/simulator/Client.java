package io.metroon.consensus.simulator;

import io.metroon.consensus.simulator.Workload.Query;
import io.metroon.replica.ReadLevel;
import io.metroon.replica.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * A client that keeps a few operations in flight and sends them to any node. It repeats a command of unknown outcome,
 * on the same node or another, until it gets an answer.
 */
final class Client<R, M extends StateMachine<R>> {
    private final SimulatedCluster<R, M> cluster;
    private final EventQueue events;
    private final SeededRandom random;
    private final SeededRandom levels;
    private final Swarm swarm;
    private final Workload<M> workload;
    private int inFlight;
    private int favourite;
    private boolean roams = true;
    private long seen;
    private boolean leaving;

    Client(SimulatedCluster<R, M> cluster, SeededRandom random, SeededRandom levels, Workload<M> workload) {
        this.cluster = cluster;
        this.events = cluster.events();
        this.random = random;
        this.levels = levels;
        this.swarm = cluster.swarm();
        this.workload = workload;
        this.favourite = random.between(1, swarm.nodes());
    }

    /** One operation, from the first attempt to the reply. */
    final class Operation {
        final byte @Nullable [] command;
        final @Nullable Query<M> query;
        final ReadLevel level;
        final long invokedAtFloor;
        final long begunNanos = events.now();
        int attempt;
        boolean finished;

        Operation(byte @Nullable [] command, @Nullable Query<M> query, ReadLevel level) {
            this.command = command;
            this.query = query;
            this.level = level;
            this.invokedAtFloor = cluster.witness().floor();
        }

        boolean isCommand() {
            return command != null;
        }
    }

    void start() {
        for (int i = 0; i < swarm.pipeline(); i++) {
            think();
        }
    }

    /** From now on sends requests only to this node. */
    void stayAt(int node) {
        favourite = node;
        roams = false;
    }

    /** Begins no more operations. */
    void leave() {
        leaving = true;
    }

    int inFlight() {
        return inFlight;
    }

    boolean isIdle() {
        return inFlight == 0;
    }

    private void think() {
        if (!leaving) {
            double mean = swarm.thinkNanosMean();
            if (swarm.bursts()) {
                mean *= random.chance(0.9) ? 0.02 : 9;
            }
            events.after(random.exponential(mean), () -> beginOrPause(false));
        }
    }

    private void beginOrPause(boolean hasPaused) {
        Lull lull = cluster.lull();
        if (lull.isOn() && (!hasPaused || lull.holdsBack())) {
            events.after(random.exponential(lull.pauseNanosMean()), () -> beginOrPause(true));
        } else {
            begin();
        }
    }

    private void begin() {
        if (!leaving) {
            inFlight++;
            boolean read = random.chance(swarm.reads());
            attempt(
                    read
                            ? new Operation(
                                    null,
                                    workload.nextQuery(),
                                    cluster.readMix().next(levels, seen))
                            : new Operation(
                                    workload.enlarge(
                                            workload.nextCommand(),
                                            swarm.capacity().commandBytes()),
                                    null,
                                    ReadLevel.DEFAULT));
        }
    }

    private void attempt(Operation operation) {
        int attempt = ++operation.attempt;
        if (roams && (attempt > 1 || random.chance(0.05))) {
            favourite = random.between(1, cluster.size());
        }
        SimulatedHost<R, M> host = cluster.host(favourite);
        events.after(
                hop(),
                () -> host.service()
                        .serve(
                                operation.command,
                                operation.query,
                                operation.level,
                                reply -> travelBack(operation, reply)));
        // A node forgets its requests when it crashes, so the client has its own timeout.
        events.after(cluster.timeoutNanos() * 2, () -> giveUp(operation, attempt));
    }

    private long hop() {
        return random.exponential(100_000);
    }

    private void travelBack(Operation operation, Reply reply) {
        int attempt = operation.attempt;
        events.after(hop(), () -> {
            if (reply.failed() && operation.level instanceof ReadLevel.Bounded) {
                refused(operation);
            } else if (reply.failed()) {
                events.after(random.exponential(30_000_000), () -> giveUp(operation, attempt));
            } else {
                finish(operation, reply);
            }
        });
    }

    private void giveUp(Operation operation, int attempt) {
        if (!operation.finished && operation.attempt == attempt) {
            cluster.coverage().saw(operation.isCommand() ? "command repeated" : "read repeated");
            attempt(operation);
        }
    }

    /** The node can't meet the staleness bound. That counts as a reply. */
    private void refused(Operation operation) {
        if (!operation.finished) {
            operation.finished = true;
            inFlight--;
            think();
        }
    }

    private void finish(Operation operation, Reply reply) {
        if (!operation.finished) {
            operation.finished = true;
            inFlight--;
            cluster.meter().answered(operation.begunNanos, events.now(), reply.slot(), favourite);
            seen = Math.max(seen, reply.slot());
            cluster.guard(() -> cluster.witness().finished(operation, reply, events.now()));
            think();
        }
    }
}
