package io.metroon.consensus;

import java.util.Map;

/**
 * The state of a core.
 *
 * @param node this node
 * @param epoch the epoch it is in
 * @param role its role
 * @param promised the highest ballot promised, durable or not
 * @param leader the leader it knows of, 0 for none
 * @param chosenUpTo end of the chosen prefix whose values this node has
 * @param knownChosenUpTo end of the prefix known to be chosen on any node
 * @param lastSlot last slot voted in or proposed
 * @param applied last slot applied, as reported by the caller
 * @param canServe whether it leads and has applied everything it recovered
 * @param ackUpTo for a leader, the last slot that each member has acknowledged or applied
 * @param membership whether this node belongs to the epoch
 * @param changePending whether the leader has proposed to end the epoch and that is not chosen yet
 * @param rests whether the cluster has no work, and its heartbeats are rare
 * @param quietTicks how many of the next ticks send no heartbeat and start no election. The caller may sleep through
 *     them, if it gives them to the core before any other input
 */
public record CoreView(
        int node,
        long epoch,
        Role role,
        Ballot promised,
        int leader,
        long chosenUpTo,
        long knownChosenUpTo,
        long lastSlot,
        long applied,
        boolean canServe,
        Map<Integer, Long> ackUpTo,
        Membership membership,
        boolean changePending,
        boolean rests,
        int quietTicks) {
    /** Whether a node, with its data directory, belongs to an epoch. */
    public enum Membership {
        /** A member. */
        MEMBER,
        /** No member, or not yet. Keeps its data for the members. */
        NON_MEMBER,
        /** No member, and no member needs its data: the node may be shut down. */
        RELEASED
    }

    /** The role of a node in its epoch. */
    public enum Role {
        /** Votes, or only learns. */
        FOLLOWER,
        /** Asks whether others would support it as leader. */
        PROBING,
        /** In phase 1. */
        PREPARING,
        /** In phase 2. */
        LEADING
    }
}
