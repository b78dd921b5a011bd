package io.metroon.consensus.simulator;

import io.metroon.consensus.ConsensusSettings;
import io.metroon.consensus.ReadSettings;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.replica.ReadLevel;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/** Three nodes on slow {@link Links} under a steady load of writes, with node 1 as the leader and with leases. Not thread-safe. */
public final class LinkTrial {
    /** The node that leads. */
    public static final int LEADER = 1;

    /** The follower that is farthest from it. */
    public static final int FOLLOWER = 3;

    private static final long MILLI = 1_000_000;
    private static final int SAMPLES = 20;
    private static final int COMMAND_BYTES = 4_096;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final SteadyCluster cluster;
    private final SeededRandom random;
    private final long beganNanos;

    /** Starts the cluster. */
    public LinkTrial(long seed, EpochConfig.Engine engine, Links links) {
        random = new SeededRandom(seed);
        ConsensusSettings settings =
                ConsensusSettings.DEFAULT.withReads(ReadSettings.DEFAULT.withLease(500 * MILLI, 0.01, 100 * MILLI));
        cluster = new SteadyCluster(
                seed,
                SimulationOptions.DEFAULT.withEngine(engine),
                3,
                settings,
                new SteadyCluster.Load(1, 50 * MILLI, COMMAND_BYTES),
                links.capacity());
        cluster.start();
        // A leader hands over only to a node that it has heard from.
        cluster.run(200 * MILLI);
        await(cluster.replica(cluster.servingLeader()).transferLeadership(LEADER, TIMEOUT));
        cluster.use(links);
        beganNanos = cluster.nowNanos();
        cluster.run(1_000 * MILLI);
        if (cluster.servingLeader() != LEADER) {
            throw new IllegalStateException("node " + LEADER + " doesn't lead");
        }
    }

    /** The mean time of the writes so far of the clients at a node. */
    public double writeMillis(int node) {
        return cluster.answers().stream()
                        .filter(answer -> answer.node() == node && answer.begunNanos() >= beganNanos)
                        .mapToLong(answer -> answer.answeredNanos() - answer.begunNanos())
                        .average()
                        .orElseThrow()
                / MILLI;
    }

    /**
     * The mean time until a node may answer a read.
     *
     * @param level for the slot of the last acknowledged write
     */
    public double readMillis(int node, LongFunction<ReadLevel> level) {
        long nanos = 0;
        for (int sample = 0; sample < SAMPLES; sample++) {
            cluster.run(random.exponential(10 * MILLI));
            long began = cluster.nowNanos();
            await(cluster.replica(node)
                    .position(level.apply(cluster.newestAnswer().slot()), TIMEOUT));
            nanos += cluster.nowNanos() - began;
        }
        return (double) nanos / SAMPLES / MILLI;
    }

    private void await(CompletableFuture<?> answer) {
        if (!cluster.runUntil(answer::isDone, 2 * TIMEOUT.toNanos())) {
            throw new IllegalStateException("a request got no answer");
        }
        answer.join();
    }
}
