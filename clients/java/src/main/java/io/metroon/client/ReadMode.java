package io.metroon.client;

import java.time.Duration;

/**
 * How fresh a read must be. Fresher reads cost more, and fewer nodes can answer them during a partition;
 * {@code docs/consistency.md} has the details. If a node can't answer, the client tries others until its timeout. An
 * {@link UnavailableException} means that none of the reachable nodes can answer.
 */
public sealed interface ReadMode {
    /**
     * Sees every change that was acknowledged before the read began, by any client. Needs a majority and its leader.
     * Costs one round trip between the leader and a majority, shared by all waiting reads, and another one if a
     * follower receives the read. The default.
     */
    ReadMode LINEARIZABLE = new Linearizable();
    /**
     * The same guarantee as {@link #LINEARIZABLE}, if the rates of the nodes' clocks differ by no more than the
     * configured bound. Costs no round trip at a leader with a lease. At a follower, or if leases are off (the
     * default), it is the same as {@link #LINEARIZABLE}.
     */
    ReadMode LEASE = new Lease();
    /**
     * The same guarantee as {@link #LINEARIZABLE}, without the leader: the node asks a majority for its newest entries
     * and waits until it has applied them. Costs one round trip, at any node. Needs a majority, and a leader only if
     * some of these entries are not chosen yet.
     */
    ReadMode QUORUM = new Quorum();
    /**
     * Sees everything that this client has written or read. May miss changes by others, for as long as the node is cut
     * off. Needs no quorum; waits until the node has caught up.
     */
    ReadMode OWN_WRITES = new OwnWrites();
    /**
     * Sees what the answering node has applied. May miss even this client's own changes, and be older than its last
     * read. Costs nothing and needs no other node.
     */
    ReadMode STALE = new Stale();

    /**
     * Sees every change that was acknowledged more than {@code staleness} before the read began, on the answering
     * node's clock. May miss this client's own latest changes. Costs no round trip and does not wait: a node that can't
     * guarantee the bound refuses. Nodes can guarantee two to four heartbeats at best, so bounds below 200 ms are
     * refused now and then.
     *
     * @param staleness the bound, 1 to 999,999,999 ms; fractions of a millisecond are dropped
     * @throws IllegalArgumentException if it is outside this range
     */
    static ReadMode bounded(Duration staleness) {
        return new Bounded(staleness);
    }

    /** Sees at least the state at {@code revision}. Waits until a node has applied it, up to the timeout. */
    static ReadMode atLeast(long revision) {
        return new AtLeast(revision);
    }

    /**
     * Sees exactly the state at {@code revision}: one from {@link BlockingMetroonClient#pin}, or that of a snapshot of the root. A node
     * that doesn't hold it refuses with {@code ESTALE}. A batch with a change is refused in this mode.
     */
    static ReadMode at(long revision) {
        return new At(revision);
    }

    /** {@link ReadMode#at(long)}. */
    record At(long revision) implements ReadMode {}

    /** {@link #LINEARIZABLE}. */
    record Linearizable() implements ReadMode {}

    /** {@link #LEASE}. */
    record Lease() implements ReadMode {}

    /** {@link #QUORUM}. */
    record Quorum() implements ReadMode {}

    /**
     * {@link ReadMode#bounded(Duration)}.
     *
     * @param staleness the bound; fractions of a millisecond are dropped
     */
    record Bounded(Duration staleness) implements ReadMode {
        private static final long MILLIS_MAX = 999_999_999;

        /** Checks the range of the bound. */
        public Bounded {
            if (staleness.compareTo(Duration.ofMillis(1)) < 0
                    || staleness.compareTo(Duration.ofMillis(MILLIS_MAX)) > 0) {
                throw new IllegalArgumentException("staleness must be 1 to " + MILLIS_MAX + " ms, not " + staleness);
            }
        }
    }

    /** {@link #OWN_WRITES}. */
    record OwnWrites() implements ReadMode {}

    /** {@link #STALE}. */
    record Stale() implements ReadMode {}

    /**
     * {@link ReadMode#atLeast(long)}.
     *
     * @param revision the oldest acceptable revision
     */
    record AtLeast(long revision) implements ReadMode {}
}
