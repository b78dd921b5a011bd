package io.metroon.consensus;

import io.metroon.consensus.epoch.Admin;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.StoreId;
import java.util.List;

/** An event for a core to handle. */
public sealed interface Input {

    /**
     * A tick has passed on the monotonic clock.
     *
     * @param wallClockMillis milliseconds since 1970; used for timestamps and to detect a suspended machine
     * @param monotonicNanos the monotonic clock
     * @param count of ticks; more than one only at rest, and then at most {@link CoreView#quietTicks}
     */
    record Tick(long wallClockMillis, long monotonicNanos, int count) implements Input {
        /** One tick. */
        public Tick(long wallClockMillis, long monotonicNanos) {
            this(wallClockMillis, monotonicNanos, 1);
        }

        /** A tick on which both clocks agree. */
        public Tick(long wallClockMillis) {
            this(wallClockMillis, wallClockMillis * 1_000_000);
        }
    }

    /**
     * A message from another node of this cluster.
     *
     * @param from the sender
     * @param store the sender's data directory
     * @param epoch of the sender when it sent the message
     * @param message the message
     */
    record Received(int from, StoreId store, long epoch, Message message) implements Input {}

    /**
     * Get this command chosen. It is either refused by {@link Effect.Refused}, or may appear in a commit on every node.
     * The caller recognises it by its payload.
     *
     * @param ticket identifies the proposal if it is refused
     * @param payload the command; not changed afterwards
     */
    record Propose(long ticket, byte[] payload) implements Input {}

    /**
     * Asks which slot must be applied before a linearizable read that begins now.
     *
     * @param token identifies the read; never reused
     */
    record Read(long token) implements Input {}

    /**
     * The same as {@link Read}, but asks a phase-1 quorum of voters instead of the leader.
     *
     * @param token identifies the read; never reused
     */
    record QuorumRead(long token) implements Input {}

    /**
     * All records up to this LSN are on stable storage. Reported only after a successful sync.
     *
     * @param lsn never decreases
     */
    record Durable(long lsn) implements Input {}

    /**
     * The state machine has applied everything up to this slot.
     *
     * @param slot never decreases
     */
    record Applied(long slot) implements Input {}

    /**
     * Answers {@link Effect.LoadLog}.
     *
     * @param ticket of the request
     * @param entries consecutive from the first slot asked for, perhaps fewer; empty if the log no longer has them
     */
    record LogLoaded(long ticket, List<Entry> entries) implements Input {}

    /**
     * A snapshot was installed: the state machine is at its slot.
     *
     * @param slot above everything applied before
     * @param runningHash the chain of entry hashes up to the slot
     * @param epoch the configuration in force after the slot
     */
    record SnapshotInstalled(long slot, Hash128 runningHash, EpochConfig epoch) implements Input {}

    /**
     * The fetch requested by {@link Effect.FetchSnapshot} failed.
     *
     * @param slot of the snapshot
     */
    record SnapshotFailed(long slot) implements Input {}

    /**
     * There is a verified snapshot, so the log up to its slot is no longer needed.
     *
     * @param slot of the snapshot
     */
    record Compacted(long slot) implements Input {}

    /**
     * The connection to a peer broke. The peer may or may not have failed.
     *
     * @param node the peer
     */
    record PeerDown(int node) implements Input {}

    /**
     * More bytes of a long message have arrived. Its sender is alive, although its heartbeats wait behind that message.
     *
     * @param node the sender
     * @param ticks since the first byte
     */
    record Receiving(int node, int ticks) implements Input {}

    /**
     * A request of an operator for the leader. Answered by {@link Effect.AdminSettled}, unless the answer is lost.
     *
     * @param ticket identifies the request
     * @param request the request
     */
    record AdminAsked(long ticket, Admin request) implements Input {}

    /** No other input is waiting: send the messages collected since the last flush. */
    record Flush() implements Input {}
}
