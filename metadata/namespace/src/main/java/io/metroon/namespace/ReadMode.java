package io.metroon.namespace;

import java.time.Duration;

/** How fresh the reply to a read must be. Fresher reads need more of the cluster. */
public sealed interface ReadMode {
    /** Whether the read sees what the holders of delegations have answered, and waits for them. */
    default boolean recalls() {
        return !(this instanceof Stale || this instanceof Bounded);
    }

    /** For a later read of the same request, which has read this revision. */
    default ReadMode from(long revision) {
        return new AtLeast(revision, recalls());
    }

    /** Sees every write acknowledged before the read began. Needs a majority and its leader. */
    record Linearizable() implements ReadMode {}

    /**
     * Like {@link Linearizable}, but a leader with a lease answers without a round trip. Correct as long as the clock
     * rates differ by no more than configured.
     */
    record Lease() implements ReadMode {}

    /** Like {@link Linearizable}, but asks a phase-1 quorum of voters instead of the leader. Needs a majority. */
    record Quorum() implements ReadMode {}

    /**
     * Sees every write acknowledged more than {@code staleness} before the read began. Answered locally and without
     * waiting; refused if this node's state may be older.
     *
     * @param staleness the bound; positive
     */
    record Bounded(Duration staleness) implements ReadMode {}

    /**
     * Sees at least this revision; waits for it until the timeout.
     *
     * @param revision the lowest revision to answer from
     */
    record AtLeast(long revision, boolean recalls) implements ReadMode {
        public AtLeast(long revision) {
            this(revision, false);
        }
    }

    /** Answers from what this node has applied. Needs no other node. */
    record Stale() implements ReadMode {}
}
