package io.metroon.consensus.simulator;

import io.metroon.consensus.ConsensusSettings;
import io.metroon.consensus.ReadSettings;
import io.metroon.replica.ReadLevel;
import java.time.Duration;
import java.util.List;

/**
 * How clients of a run read: whether leaders have leases, and which read levels are used.
 *
 * @param settings of the cores
 * @param kinds of reads, from which each client chooses
 * @param boundNanosLeast minimum staleness bound
 * @param boundNanosMost maximum staleness bound
 */
record ReadMix(ReadSettings settings, List<Kind> kinds, double boundNanosLeast, double boundNanosMost) {
    /** Clocks run at 0.98 to 1.02 of true time, so the slowest is this much slower than the fastest. */
    private static final double CLOCK_RATE_BOUND = 0.04;

    private static final double TICK_NANOS = 10_000_000;

    /** The read levels, without their parameters. */
    private enum Kind {
        LINEARIZABLE,
        LEASE,
        QUORUM,
        BOUNDED,
        AT_LEAST,
        STALE
    }

    /** Draws the values for a seed. */
    static ReadMix draw(SeededRandom random, Swarm swarm) {
        double timeout = swarm.consensus().electionTimeoutTicks() * TICK_NANOS;
        long span = (long) (timeout * random.oneOf(0.5, 1.0, 2.0));
        ReadSettings settings = new ReadSettings(true, 0, 0, span / 5);
        List<Kind> kinds = random.chance(0.3)
                ? List.of(Kind.LINEARIZABLE)
                : random.oneOf(
                        List.of(Kind.values()),
                        List.of(Kind.LINEARIZABLE, Kind.LEASE),
                        List.of(Kind.LINEARIZABLE, Kind.QUORUM),
                        List.of(Kind.BOUNDED, Kind.AT_LEAST, Kind.STALE));
        return new ReadMix(
                random.chance(0.5) ? settings.withLease(span, CLOCK_RATE_BOUND, span / 5) : settings,
                kinds,
                swarm.consensus().heartbeatTicks() * TICK_NANOS,
                timeout);
    }

    /** Adds the drawn read settings, unless a benchmark has chosen its own. */
    ConsensusSettings applyTo(ConsensusSettings consensus) {
        return consensus.reads().equals(ReadSettings.NONE) ? consensus.withReads(settings) : consensus;
    }

    /** The level of a client's next read; {@code seen} is the newest slot it has seen. */
    ReadLevel next(SeededRandom random, long seen) {
        Kind kind = kinds.get(random.below(kinds.size()));
        return switch (kind) {
            case LINEARIZABLE -> new ReadLevel.Linearizable();
            case LEASE -> new ReadLevel.Lease();
            case QUORUM -> new ReadLevel.Quorum();
            case BOUNDED -> new ReadLevel.Bounded(Duration.ofNanos((long) random.log(boundNanosLeast, boundNanosMost)));
            case AT_LEAST -> new ReadLevel.AtLeast(seen);
            case STALE -> new ReadLevel.Stale();
        };
    }
}
