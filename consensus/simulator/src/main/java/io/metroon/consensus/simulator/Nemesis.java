package io.metroon.consensus.simulator;

import java.util.function.Consumer;

/**
 * Causes faults at the rates drawn from the seed until it is stopped. Every fault ends by itself.
 *
 * <p>Every fault uses its own random generator, and each kind has its own schedule, so leaving one out changes no
 * other.
 */
final class Nemesis {
    private final SimulatedCluster<?, ?> cluster;
    private final EventQueue events;
    private final SeededRandom random;
    private final Swarm swarm;
    private boolean over;

    Nemesis(SimulatedCluster<?, ?> cluster, SeededRandom random) {
        this.cluster = cluster;
        this.events = cluster.events();
        this.random = random;
        this.swarm = cluster.swarm();
    }

    void start() {
        int nodes = swarm.nodes();
        NetworkHarm network = new NetworkHarm(this, cluster);
        repeat("partition", swarm.partitionsPerSecond(), network::partition);
        repeat("clog", swarm.clogsPerSecond() * nodes, network::clog);
        ProcessHarm process = new ProcessHarm(this, cluster);
        repeat("crash", swarm.crashesPerSecond() * nodes, process::crash);
        repeat("cut", swarm.cutsInWritePerSecond() * nodes, process::cutInWrite);
        repeat("blackout", swarm.powerLossesPerSecond(), process::losePower);
        repeat("pause", swarm.pausesPerSecond() * nodes, process::pause);
        repeat("clock", swarm.clockJumpsPerSecond() * nodes, process::jumpClock);
        DiskHarm disk = new DiskHarm(this, cluster, network, random.split());
        repeat("disk", swarm.diskFaultsPerSecond() * nodes, disk::spoil);
        repeat("stall", swarm.stallsPerSecond() * nodes, disk::stall);
        // No protocol tolerates more than one damaged disk in a majority.
        if (nodes >= 3) {
            repeat("rot", swarm.rotPerSecond(), disk::rot);
        }
    }

    /** Causes no more faults. The cluster repairs links and ends pauses. */
    void stop() {
        over = true;
    }

    boolean isOver() {
        return over;
    }

    private void repeat(String kind, double perSecond, Consumer<SeededRandom> harm) {
        if (perSecond > 0) {
            next(kind, perSecond, harm, random.split());
        }
    }

    private void next(String kind, double perSecond, Consumer<SeededRandom> harm, SeededRandom pace) {
        events.after(pace.exponential(1e9 / perSecond), () -> {
            if (!over) {
                SeededRandom own = pace.split();
                if (!cluster.lull().holdsBack() && cluster.schedule().begins(kind)) {
                    if (cluster.lull().isOn()) {
                        cluster.coverage().saw(kind + " at rest");
                    }
                    harm.accept(own);
                }
                next(kind, perSecond, harm, pace);
            }
        });
    }

    SimulatedHost<?, ?> anyHost(SeededRandom own) {
        return cluster.host(anyNode(own));
    }

    int anyNode(SeededRandom own) {
        return own.between(1, cluster.size());
    }

    int leaderOrAny(SeededRandom own) {
        int any = anyNode(own);
        int leader = cluster.leader();
        return leader == 0 ? any : leader;
    }

    /** A random time, from some hundredths of an election timeout to several of them. */
    long aWhile(SeededRandom own) {
        return (long) (swarm.electionTimeoutNanos() * own.log(0.05, 3));
    }

    /** Counts an event and adds it to the timeline. */
    void note(String situation, int node, Object... details) {
        cluster.coverage().saw(situation);
        cluster.timeline().note(node, situation, details);
        cluster.schedule().tell(node == 0 ? situation : situation + ", node " + node);
    }
}
