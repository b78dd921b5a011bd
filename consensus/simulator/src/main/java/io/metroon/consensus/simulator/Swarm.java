package io.metroon.consensus.simulator;

import io.metroon.consensus.ConsensusSettings;
import java.util.Locale;

/**
 * The values drawn once from a seed: the size of the cluster, its settings, and the rates of faults. Some seeds leave
 * out each kind of fault, so that no fault hides another. Rates are per second of virtual time and per node or link.
 *
 * @param nodes number of voters
 * @param faultFree whether there are no faults at all
 * @param safetyNanos length of the phase with faults
 * @param consensus settings of the cores
 * @param segmentBytes size of a log segment
 * @param snapshotSlots slots between snapshots
 * @param retainSlots slots that remain in the log after a snapshot
 * @param chunkBytes chunk size of a snapshot transfer
 * @param diskBlockBytes size of an atomic write
 * @param syncNanosMean mean duration of a sync
 * @param lossRate share of frames lost
 * @param duplicationRate share of frames repeated
 * @param corruptionRate share of frames with a flipped bit
 * @param stragglerRate share of frames delayed far longer, up to seconds
 * @param slowest how many times slower than the others the slowest links and disks are
 * @param inOrder whether links keep the order of frames
 * @param delayNanosMean mean delay of a link
 * @param partitionsPerSecond how often links are cut
 * @param clogsPerSecond how often links are delayed
 * @param crashesPerSecond how often a node loses power or is killed
 * @param cutsInWritePerSecond how often power fails during a disk operation
 * @param powerLossesPerSecond how often all nodes lose power at once
 * @param pausesPerSecond how often a process is paused
 * @param diskFaultsPerSecond how often a sync fails or a disk fills up
 * @param stallsPerSecond how often a sync takes very long
 * @param clockJumpsPerSecond how often a wall clock jumps
 * @param rotPerSecond how often a block on one node's disk is damaged
 * @param spares nodes that are not members at first
 * @param adminPerSecond how often an operator changes something
 * @param hiccups probability that a thread runs a task late
 * @param clients number of clients
 * @param pipeline operations in flight for each client
 * @param thinkNanosMean mean time between a reply and the next operation
 * @param bursts whether clients work in bursts
 * @param reads share of reads
 * @param capacity sizes and speeds
 */
record Swarm(
        int nodes,
        boolean faultFree,
        long safetyNanos,
        ConsensusSettings consensus,
        int segmentBytes,
        int snapshotSlots,
        int retainSlots,
        int chunkBytes,
        int diskBlockBytes,
        long syncNanosMean,
        double lossRate,
        double duplicationRate,
        double corruptionRate,
        double stragglerRate,
        double slowest,
        boolean inOrder,
        double delayNanosMean,
        double partitionsPerSecond,
        double clogsPerSecond,
        double crashesPerSecond,
        double cutsInWritePerSecond,
        double powerLossesPerSecond,
        double pausesPerSecond,
        double diskFaultsPerSecond,
        double stallsPerSecond,
        double clockJumpsPerSecond,
        double rotPerSecond,
        int spares,
        double adminPerSecond,
        double hiccups,
        int clients,
        int pipeline,
        double thinkNanosMean,
        boolean bursts,
        double reads,
        Capacity capacity) {
    private static final int OPERATIONS_MAX = 1_500;
    private static final int LARGE_OPERATIONS_MAX = 200;

    /** Draws the values for a run {@code length} times as long as usual. */
    static Swarm draw(SeededRandom random, int length, Capacity capacity) {
        boolean calm = random.chance(0.2);
        long safetyNanos = random.between(3L, 10L) * 1_000_000_000L * length;
        int clients = random.between(1, 4);
        int pipeline = random.between(1, 8);
        // More operations of the same seed find little; another seed finds more.
        int operations = random.between(100, OPERATIONS_MAX);
        double thinkNanosLeast = (double) clients
                * pipeline
                * safetyNanos
                / length
                / (capacity.isLimited() ? Math.min(operations, LARGE_OPERATIONS_MAX) : operations);
        return new Swarm(
                random.chance(0.1) ? random.between(1, 2) : random.oneOf(3, 3, 3, 5),
                calm,
                safetyNanos,
                capacity.fit(settings(random)),
                (capacity.isLimited() ? 16 : 1) << random.between(16, 18),
                random.between(20, 400),
                random.oneOf(0, 0, 16, 200),
                1 << random.between(8, 12),
                random.oneOf(512, 4_096),
                (long) random.log(50_000, 5_000_000),
                rate(random, calm, 0.001, 0.2),
                rate(random, calm, 0.001, 0.2),
                rate(random, calm, 0.0005, 0.02),
                rate(random, calm, 0.001, 0.05),
                !calm && random.chance(0.5) ? random.log(2, 30) : 1,
                calm || random.chance(0.5),
                random.log(50_000, calm ? 1_000_000 : 10_000_000),
                rate(random, calm, 0.3, 3),
                rate(random, calm, 0.1, 1),
                rate(random, calm, 0.05, 0.7),
                rate(random, calm, 0.05, 0.7),
                rate(random, calm, 0.05, 0.3),
                rate(random, calm, 0.05, 0.7),
                rate(random, calm, 0.05, 0.5),
                rate(random, calm, 0.05, 0.5),
                rate(random, calm, 0.05, 0.5),
                rate(random, calm, 0.1, 1.5),
                random.between(0, 2),
                length == 1 && random.chance(0.4) ? 0 : random.log(0.3, 5),
                rate(random, calm, 0.0001, 0.01),
                clients,
                pipeline,
                Math.max(thinkNanosLeast, random.log(100_000, 50_000_000)),
                random.chance(0.5),
                random.chance(0.2) ? 0 : 0.1 + 0.6 * random.generator().nextDouble(),
                capacity);
    }

    /**
     * A healthy cluster for benchmarks: links of 0.1 ms that keep the order of frames, disks that sync in 0.2 ms on
     * average, and no faults.
     *
     * @param clients number of clients
     * @param pipeline operations in flight for each client
     * @param thinkNanosMean mean time between a reply and the next operation
     * @param capacity of links
     * @param snapshotSlots slots between snapshots
     */
    static Swarm steady(
            int nodes,
            ConsensusSettings consensus,
            int clients,
            int pipeline,
            double thinkNanosMean,
            Capacity capacity,
            int snapshotSlots) {
        return new Swarm(
                nodes,
                true,
                0,
                consensus,
                1 << 20,
                snapshotSlots,
                snapshotSlots,
                1 << 16,
                4_096,
                200_000,
                0,
                0,
                0,
                0,
                1,
                true,
                100_000,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                clients,
                pipeline,
                thinkNanosMean,
                false,
                0,
                capacity);
    }

    private static ConsensusSettings settings(SeededRandom random) {
        int heartbeat = random.between(2, 5);
        return new ConsensusSettings(
                heartbeat,
                heartbeat * random.between(4, 8),
                random.oneOf(1, 4, 16, 64, 1_024),
                1 << random.between(9, 20),
                1 << random.between(12, 20),
                64 * random.oneOf(16, 256, 16_384),
                1 << random.between(7, 16),
                1 << random.between(8, 16));
    }

    /** A rate between both ends; 0 in half of the seeds. */
    private static double rate(SeededRandom random, boolean calm, double low, double high) {
        boolean absent = random.chance(0.5);
        double drawn = random.log(low, high);
        return calm || absent ? 0 : drawn;
    }

    /** The longest time in nanoseconds after which a node without a leader runs for leader. */
    long electionTimeoutNanos() {
        return 2L * consensus.electionTimeoutTicks() * 10_000_000L;
    }

    /** One line for a report. */
    String describe() {
        return String.format(
                Locale.ROOT,
                "n=%d %s window=%d election=%d segment=%d snapshot=%d loss=%.3f partitions=%.2f crashes=%.2f cuts=%.2f"
                        + " power=%.2f pauses=%.2f disk=%.2f stalls=%.2f rot=%.2f admin=%.2f spares=%d clients=%dx%d%s",
                nodes,
                faultFree ? "calm" : "faulty",
                consensus.windowSlots(),
                consensus.electionTimeoutTicks(),
                segmentBytes,
                snapshotSlots,
                lossRate,
                partitionsPerSecond,
                crashesPerSecond,
                cutsInWritePerSecond,
                powerLossesPerSecond,
                pausesPerSecond,
                diskFaultsPerSecond,
                stallsPerSecond,
                rotPerSecond,
                adminPerSecond,
                spares,
                clients,
                pipeline,
                capacity.isLimited() ? " " + capacity : "");
    }
}
