package io.metroon.consensus;

/** Events that a core reports for logs, metrics and the simulator's coverage. */
public enum TraceEvent {
    /** Asked others whether they would support it as leader. */
    PROBED,
    /** Asked for promises. */
    PREPARED,
    /** Completed phase 1. */
    LED,
    /** Stopped leading, or gave up an election. */
    STEPPED_DOWN,
    /** Proposed a vote of an older ballot again. */
    REPROPOSED,
    /** Filled a slot for which no vote was found. */
    FILLED_GAP,
    /** Phase 1 waits for a damaged vote to be repaired. */
    RECOVERY_BLOCKED,
    /** Phase 1 decided a slot with a damaged vote from intact votes alone. */
    DECIDED_WITHOUT_DAMAGED,
    /** A damaged vote was repaired from a peer. */
    VOTE_REPAIRED,
    /** Sent entries again. */
    RESENT,
    /** A leader under load has held back its commit point until a tick. */
    COMMITS_BATCHED,
    /** Chosen values were learned from a peer. */
    CAUGHT_UP_BY_LOG,
    /** Asked for a snapshot. */
    SNAPSHOT_WANTED,
    /** A snapshot was installed. */
    SNAPSHOT_INSTALLED,
    /** Stopped sending heartbeats because the disk does not sync. */
    DISK_STALLED,
    /** The leader doesn't hear from a quorum. */
    QUORUM_LOST,
    /** A leader without work told the members to rest. */
    RESTED,
    /** A follower ended a rest, and woke the other members. */
    WOKE,
    /** The heartbeat of a resting leader did not come. */
    REST_OVERDUE,
    /** A proposal was refused because of load. */
    OVERLOADED,
    /** Proposed the entry that ends the epoch. */
    SEAL_PROPOSED,
    /** Found an entry in phase 1 that ends the epoch, and proposed it again. */
    SEAL_RECOVERED,
    /** Entered an epoch directly after its seal. */
    EPOCH_ENTERED,
    /** Entered an epoch by a snapshot. */
    EPOCH_JOINED,
    /** Dropped votes for slots after a seal. */
    VOID_DROPPED,
    /** Leads in an epoch's round 0, without phase 1. */
    LED_AT_ONCE,
    /** Told a node that its epoch is over. */
    SEAL_TOLD,
    /** Received a message of a newer epoch. */
    NEWER_EPOCH_SEEN,
    /** Ignored a message from a data directory that is not a member of the epoch. */
    NON_MEMBER_IGNORED,
    /** Learned that this former member is no longer needed. */
    RELEASED,
    /** Proposed a caught-up member as a voter. */
    PROMOTED,
    /** Took over leadership on request. */
    TRANSFER_OBEYED,
    /** The target of a leadership transfer didn't take over in time. */
    TRANSFER_ABANDONED,
    /** Raft: removed entries that the leader's log does not have. */
    TRUNCATED,
    /** Raft: the follower's log does not have the entry before those sent. */
    MISMATCHED,
    /** Raft: did not run for leader, or did not vote, because its own log is damaged. */
    HELD_BACK_BY_DAMAGE,
    /** Raft: a vote was refused because the candidate's log is shorter or older. */
    VOTE_REFUSED,
    /** Raft: entries of older terms were committed with one of the leader's own. */
    COMMITTED_INDIRECTLY,
    /** Raft: a snapshot showed that the entries after it do not belong to the leader's log. */
    SUFFIX_DROPPED,
    /** The machine's two clocks disagree about the time since the last tick: it may have been suspended. */
    CLOCKS_DISAGREED,
    /** The leader got a lease. */
    LEASE_BEGUN,
    /** The leader lost its lease. */
    LEASE_DROPPED,
    /** Did not answer a candidate because of a lease. */
    LEASE_RESPECTED,
    /** A member's log has another running hash than this node's. */
    LOGS_DIFFERED,
    /** Ignored a message because its ballot, or term, is too far above all others. */
    FAR_BALLOT_IGNORED
}
