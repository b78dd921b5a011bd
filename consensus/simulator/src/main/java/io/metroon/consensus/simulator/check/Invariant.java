package io.metroon.consensus.simulator.check;

/** The invariants that must hold after every step. */
public enum Invariant {
    /** The promise never decreases in memory, and the durable promise never decreases across restarts. */
    PROMISE_NEVER_DECREASES(1),
    /** The ballot of the vote in a slot never decreases and always equals the promise at the time. */
    VOTE_NEVER_DECREASES(2),
    /** Everything that a message claims was durable before it was sent. */
    DURABLE_BEFORE_SENT(3),
    /** One ballot proposes one value for a slot. */
    ONE_VALUE_PER_BALLOT(4),
    /** Only one process ever leads in a ballot. */
    BALLOT_NEVER_REUSED(5),
    /** A value that a quorum has durably voted for is chosen and never changes. */
    CHOSEN_NEVER_CHANGES(6),
    /** In every ballot above the one that chose a value, only that value is proposed for the slot. */
    PROPOSES_CHOSEN_VALUE(7),
    /** A node considers a value chosen only if it is. */
    MARKS_ONLY_CHOSEN(8),
    /** A leader never announces more than the chosen prefix. */
    COMMIT_WITHIN_CHOSEN(9),
    /** After a crash, durable data is still there or reported as damaged, never as absent. */
    DURABLE_SURVIVES(10),
    /** Every state machine applies the chosen prefix in order, without gaps, each slot once. */
    APPLIES_CHOSEN_IN_ORDER(11),
    /** The applied slot is never above the chosen prefix, and neither decreases within a process. */
    APPLIED_NEVER_RETREATS(12),
    /** At the same slot, all replicas have the same hash, state and snapshot. */
    REPLICAS_AGREE(13),
    /** An acknowledged command is in the log, and its reply is the one that replaying the log gives. */
    ACKNOWLEDGED_IS_CHOSEN(14),
    /** The log has no gap after the snapshot. */
    LOG_CONTIGUOUS(15),
    /** Each epoch has one configuration, the one in the previous seal. Nothing in an epoch counts after its seal. */
    ONE_CONFIG_PER_EPOCH(16),
    /** A node acts in an epoch only after the previous one is sealed and the record that it entered is durable. */
    ACTS_AFTER_SEAL(17),
    /**
     * A data directory takes part only in epochs of which it is a member. A wiped one never returns with its old id.
     */
    ACTS_ONLY_IF_LISTED(18),
    /**
     * A linearizable, lease or quorum read sees every write acknowledged before it began. Every read sees the state of
     * the slot it names.
     */
    READS_LINEARIZABLE(19),
    /** A read of bounded staleness sees every write acknowledged before its bound, in virtual time. */
    READS_WITHIN_BOUND(20),
    /** At most one leader has a lease at any virtual time, as long as clock drift is within its limit. */
    ONE_LEASE(21),
    /** A promise reports every vote. */
    PROMISE_TELLS_ALL(22),
    /** Windows and queues stay within their limits. */
    BOUNDS_HOLD(23),
    /** A stopped node sends and writes nothing, and a node stops only because of a fault. */
    STOPPED_IS_SILENT(24),
    /** With a healthy quorum there is a leader, every request completes, and replicas converge. */
    MAKES_PROGRESS(25),
    /** Raft: a node votes for only one candidate in a term. */
    ONE_VOTE_PER_TERM(26),
    /**
     * Raft: two logs that have the same entry are equal before it, and a log loses or replaces entries only by
     * truncation.
     */
    LOG_MATCHING(27),
    /** Raft: a node never removes an entry that it knows to be committed. */
    TRUNCATES_ABOVE_COMMIT(28),
    /** Raft: a node has no entry of a term that it has not entered. */
    TERM_COVERS_LOG(29),
    /** Without faults, every entry is sent less than twice to each member. */
    SENDS_ONCE(30),
    /** Under overload clients get answers at a rate that follows the hardware, and the backlog ends when the load does. */
    SURVIVES_OVERLOAD(31);

    private final int number;

    Invariant(int number) {
        this.number = number;
    }

    /** Its number in docs/protocol.md. */
    public int number() {
        return number;
    }
}
