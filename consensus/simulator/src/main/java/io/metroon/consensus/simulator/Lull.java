package io.metroon.consensus.simulator;

import io.metroon.consensus.CoreView;

/**
 * A last part of the phase with faults, in some runs, in which the cluster gets to rest. Clients pause for long, and they,
 * the operator and the nemesis act only while a leader rests. Otherwise hardly a seed would leave a cluster alone for long
 * enough.
 */
final class Lull {
    /** The length of a lull, and the mean time between two operations in it, in the longest election timeouts. */
    private static final int TIMEOUTS = 30;

    private static final int PAUSE_TIMEOUTS = 2;

    private final SimulatedCluster<?, ?> cluster;
    private final boolean wanted;
    private boolean on;

    Lull(SimulatedCluster<?, ?> cluster, SeededRandom random) {
        this.cluster = cluster;
        // There is no rest with leases.
        wanted = random.chance(0.5) && !cluster.readMix().settings().leases();
    }

    /** Runs the lull if this seed has one, at most until this virtual time. */
    void run(long nanosMax) {
        if (wanted) {
            on = true;
            long end = cluster.events().now() + TIMEOUTS * cluster.swarm().electionTimeoutNanos();
            cluster.runUntil(Math.min(end, nanosMax), () -> false);
            on = false;
        }
    }

    boolean isOn() {
        return on;
    }

    /** Whether faults and requests must wait, since no leader rests yet. */
    boolean holdsBack() {
        return on && cluster.hosts().stream().noneMatch(Lull::leadsAtRest);
    }

    private static boolean leadsAtRest(SimulatedHost<?, ?> host) {
        return host.leads() && host.view().map(CoreView::rests).orElse(false);
    }

    /** The mean pause before each of the operations that clients keep in flight. */
    double pauseNanosMean() {
        Swarm swarm = cluster.swarm();
        return (double) PAUSE_TIMEOUTS * swarm.electionTimeoutNanos() * swarm.clients() * swarm.pipeline();
    }
}
