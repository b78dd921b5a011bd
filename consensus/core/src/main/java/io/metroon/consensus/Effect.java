package io.metroon.consensus;

import io.metroon.consensus.epoch.AdminOutcome;
import io.metroon.consensus.epoch.EpochConfig;
import java.util.List;

/**
 * An action that a core requests. The caller performs effects in order: it appends in order, holds back a {@link Send}
 * until its {@code afterLsn} is durable, may lose any Send, and never loses an {@link Append} or a {@link Commit}.
 */
public sealed interface Effect {

    /**
     * Make these records durable, then report {@link Input.Durable}.
     *
     * @param records in order
     * @param lastLsn LSN of the last record
     */
    record Append(List<LogRecord> records, long lastLsn) implements Effect {}

    /**
     * Send a message once the log is durable up to {@code afterLsn}, as a peer may act on it as soon as it arrives.
     *
     * @param to the peer
     * @param epoch of the sender
     * @param message the message
     * @param afterLsn 0 to send at once
     */
    record Send(int to, long epoch, Message message, long afterLsn) implements Effect {}

    /**
     * These entries are chosen: apply them in order.
     *
     * @param entries consecutive; they follow directly on those of the previous commit
     */
    record Commit(List<Entry> entries) implements Effect {}

    /**
     * The read may be evaluated once {@code index} is applied.
     *
     * @param token of {@link Input.Read}
     * @param index the slot
     */
    record ReadReady(long token, long index) implements Effect {}

    /**
     * No node could supply a position for the read. Try again with a new token, or give up.
     *
     * @param token of {@link Input.Read}
     */
    record ReadFailed(long token) implements Effect {}

    /**
     * This leader's lease has changed, perhaps to {@link Lease#NONE}. Apply it before any later effect.
     *
     * @param lease replaces the previous one
     */
    record LeaseChanged(Lease lease) implements Effect {}

    /**
     * A leader has confirmed how fresh this replica will be once it has applied a slot.
     *
     * @param freshness newer than any before
     */
    record FreshnessConfirmed(Freshness freshness) implements Effect {}

    /**
     * The command was not proposed and will have no effect.
     *
     * @param ticket of {@link Input.Propose}
     * @param reason why
     */
    record Refused(long ticket, Reason reason) implements Effect {
        /** Why a command was not proposed. */
        public enum Reason {
            /** This node knows of no leader; another attempt may succeed. */
            NO_LEADER,
            /** The leader has too much in flight. */
            OVERLOADED
        }
    }

    /**
     * Read chosen entries from the log, then report {@link Input.LogLoaded}.
     *
     * @param ticket identifies the request
     * @param fromSlot first slot
     * @param toSlot last slot
     * @param bytesMax stop after this many bytes, but return at least one entry
     */
    record LoadLog(long ticket, long fromSlot, long toSlot, int bytesMax) implements Effect {}

    /**
     * Fetch and install a snapshot at this slot or a later one, then report {@link Input.SnapshotInstalled} or {@link
     * Input.SnapshotFailed}.
     *
     * @param from a peer that has the snapshot
     * @param slot of the snapshot
     */
    record FetchSnapshot(int from, long slot) implements Effect {}

    /**
     * This node knows of another leader, or of none any more. Proposals in flight may have been lost.
     *
     * @param ballot the newest known
     * @param leader its node; 0 if none is known
     */
    record LeaderChanged(Ballot ballot, int leader) implements Effect {}

    /**
     * This node is in another epoch. Connect to its members, and keep the connections to those of the previous epoch,
     * which may not know of it yet.
     *
     * @param config of the new epoch
     */
    record EpochEntered(EpochConfig config) implements Effect {}

    /**
     * A newer epoch exists that this node has not entered. Connect to its members, too.
     *
     * @param config of the newer epoch
     */
    record EpochHeardOf(EpochConfig config) implements Effect {}

    /**
     * The outcome of an operator's request.
     *
     * @param ticket of {@link Input.AdminAsked}
     * @param outcome of the request
     */
    record AdminSettled(long ticket, AdminOutcome outcome) implements Effect {}

    /**
     * An invariant is violated: stop the node.
     *
     * @param reason describes the violation
     */
    record Fatal(String reason) implements Effect {}

    /**
     * An event for logs, metrics and the simulator's coverage.
     *
     * @param event which
     * @param slot that it concerns, or 0
     */
    record Trace(TraceEvent event, long slot) implements Effect {}

    /**
     * This node has sent or received a heartbeat of a resting cluster. Periodic work that is done now needs no wake-up of
     * its own.
     */
    record Rested() implements Effect {}
}
