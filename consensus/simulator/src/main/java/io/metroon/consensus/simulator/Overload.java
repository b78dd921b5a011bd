package io.metroon.consensus.simulator;

import io.metroon.consensus.ConsensusSettings;
import io.metroon.consensus.simulator.check.Invariant;
import io.metroon.consensus.simulator.check.Violation;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * A run in which clients offer far more than disks, links or processors can take, and repeat what times out. It checks {@link
 * Invariant#SURVIVES_OVERLOAD} besides the usual invariants. Times are those of production; sizes and rates are a sixteenth of theirs.
 *
 * @param hardware of every node; it becomes slow when the cluster is under load
 * @param linkBytesPerSecond 0 for no limit
 * @param killsLeader whether the leader is killed once with its window full, and started again
 * @param throttledNanos for how long each node has no processor in every two seconds, as under a quota of its container
 */
record Overload(
        int nodes,
        Hardware hardware,
        long linkBytesPerSecond,
        int commandBytes,
        boolean killsLeader,
        long throttledNanos) {
    static final int SCALE = 16;
    static final long SECOND = 1_000_000_000L;
    static final ConsensusSettings SETTINGS =
            new ConsensusSettings(5, 50, 1_024, 512 << 10, 1 << 20, 1 << 20, 16 << 10, 1 << 20);

    /** Of the ideal rate. The worst seeds, with few commands in a log segment and slow syncs, reach twice as much. */
    private static final double USEFUL_SHARE_MIN = 0.15;

    /** One resource is scarce in each run, and each other one in a fifth of the runs. */
    static Overload draw(long seed) {
        SeededRandom random = new SeededRandom(seed);
        int scarce = random.below(4);
        IntPredicate isSlow = resource -> random.chance(0.2) || resource == scarce;
        boolean slowProcessor = isSlow.test(0);
        Hardware hardware = new Hardware(
                isSlow.test(1) ? (long) random.log(2e6, 20e6) / SCALE : 0,
                isSlow.test(2) ? (long) random.log(0.2e9, 2e9) : 0,
                slowProcessor ? (long) random.log(20e6, 200e6) : 0,
                slowProcessor ? (long) random.log(0.1e6, 2e6) : 0);
        long link = isSlow.test(3) ? (long) random.log(1e6, 20e6) / SCALE : 0;
        return new Overload(
                link > 0 ? random.oneOf(3, 3, 5) : random.oneOf(1, 3, 3, 5),
                hardware,
                link,
                (int) random.log(64 << 10, 4 << 20) / SCALE,
                random.chance(0.5),
                slowProcessor && random.chance(0.5) ? (long) random.log(0.1e9, 0.8e9) : 0);
    }

    /**
     * Returns the share of the ideal rate at which clients got answers.
     *
     * @throws Violation if an invariant breaks
     */
    double run(long seed, SimulationOptions options) {
        SteadyCluster cluster = new SteadyCluster(
                seed,
                options,
                nodes,
                SETTINGS,
                new SteadyCluster.Load(inFlightEach(), 1e6, commandBytes),
                Capacity.ofLinks(linkBytesPerSecond));
        cluster.start();
        cluster.runUntil(() -> cluster.answered() >= 30, SECOND);
        IntStream.rangeClosed(1, nodes).forEach(node -> cluster.use(node, hardware));
        SeededRandom random = new SeededRandom(~seed);
        runThrottled(cluster, random, 4 * SECOND);
        int leader = cluster.servingLeader();
        if (killsLeader && leader != 0) {
            cluster.kill(leader);
            cluster.run(SECOND);
            cluster.startNode(leader);
            if (nodes == 1 && hardware.applyNanos() > 0) {
                awaitReplay(cluster);
            }
        }
        int before = cluster.answered();
        long began = cluster.nowNanos();
        runThrottled(cluster, random, periodNanos());
        double share = (double) (cluster.answered() - before) * commandNanos() / (cluster.nowNanos() - began);
        require(share >= USEFUL_SHARE_MIN, "clients got " + share + " of the ideal rate", cluster);
        cluster.endLoad();
        long backlogNanos = (long) (cluster.requestsInFlight() * commandNanos() / USEFUL_SHARE_MIN);
        require(
                cluster.runUntil(() -> isDrained(cluster), backlogNanos + periodNanos()),
                "the backlog outlasts the load",
                cluster);
        return share;
    }

    /** No other node serves while a single one applies its log again, and that time depends on the log, not on the load. */
    private void awaitReplay(SteadyCluster cluster) {
        long replayNanos = cluster.chosenUpTo() * hardware.applyNanos();
        require(
                cluster.runUntil(() -> cluster.servingLeader() != 0, replayNanos + periodNanos()),
                "the node does not serve after its restart",
                cluster);
    }

    /** Together the two clients of a node fill its queue. */
    private int inFlightEach() {
        return Math.min(32, SETTINGS.queueBytes() / commandBytes / 2 + 1);
    }

    /** The ideal time from one command to the next: all scarce resources in a row. The log writes each byte twice, first as a zero. */
    private long commandNanos() {
        long perSync = Math.max(1, SETTINGS.windowBytes() / 8 / commandBytes);
        long nanos = hardware.diskNanos(2L * commandBytes, 0)
                + 2 * hardware.syncNanos() / perSync
                + hardware.applyNanos()
                + Capacity.ofLinks(linkBytesPerSecond).nanosFor(commandBytes);
        return throttledNanos > 0 ? 2 * nanos : nanos;
    }

    /** Long enough for an election, for the window that was in flight, and for many commands. */
    private long periodNanos() {
        return 12 * SECOND
                + 30 * hardware.syncNanos()
                + 20 * commandNanos()
                + hardware.diskNanos(8L * SETTINGS.windowBytes(), 0);
    }

    private void runThrottled(SteadyCluster cluster, SeededRandom random, long nanos) {
        for (long end = cluster.nowNanos() + nanos; cluster.nowNanos() < end; ) {
            if (throttledNanos > 0) {
                cluster.pause(random.between(1, nodes), throttledNanos);
            }
            cluster.run(2 * SECOND / nodes);
        }
        cluster.run(throttledNanos);
    }

    private boolean isDrained(SteadyCluster cluster) {
        return cluster.requestsInFlight() == 0
                && cluster.servingLeader() != 0
                && cluster.windowInUse() == 0
                && IntStream.rangeClosed(1, nodes).allMatch(node -> cluster.hasApplied(node, cluster.chosenUpTo()));
    }

    private void require(boolean holds, String otherwise, SteadyCluster cluster) {
        if (!holds) {
            throw new Violation(Invariant.SURVIVES_OVERLOAD, otherwise + " in " + this + ": " + cluster);
        }
    }
}
