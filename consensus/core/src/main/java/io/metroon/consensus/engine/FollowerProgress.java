package io.metroon.consensus.engine;

import io.metroon.consensus.ConsensusSettings;

/**
 * How far a member is, as its leader knows it, and which entries it was sent but has not acknowledged or not applied.
 * Both amounts are limited in bytes: a member that receives, syncs or applies slowly gets no more until it has caught
 * up. After a loss it is sent one message, and twice as much after each acknowledgement.
 */
final class FollowerProgress {
    final int node;
    final boolean votes;
    /** The last slot up to which its log is durable and equal to the leader's. */
    long acknowledged;
    /** The tick at which it was last heard from. */
    long heardAt;
    /** Whether it has answered since its connection broke, or since this node began to lead. */
    boolean answered;

    private final ConsensusSettings settings;
    private final ByteCount unacknowledged = new ByteCount();
    private final ByteCount unapplied = new ByteCount();
    private long applied;
    private long allowance;

    FollowerProgress(int node, boolean votes, long acknowledged, long now, ConsensusSettings settings) {
        this.node = node;
        this.votes = votes;
        this.acknowledged = acknowledged;
        this.heardAt = now;
        this.settings = settings;
        this.allowance = settings.windowBytes();
    }

    /** Entries in consecutive slots were sent, perhaps again. */
    void sent(long firstSlot, long lastSlot, long bytes) {
        unacknowledged.retract(firstSlot - 1);
        unapplied.retract(firstSlot - 1);
        unacknowledged.add(lastSlot, bytes);
        unapplied.add(lastSlot, bytes);
    }

    /** Entries above a slot were lost and will be sent again. */
    void lost(long above) {
        unacknowledged.retract(above);
        unapplied.retract(above);
        allowance = Math.min(settings.messageBytes(), settings.windowBytes());
    }

    /** Its log is durable up to {@code upTo}, and it has applied everything up to {@code appliedUpTo}. */
    void acknowledged(long upTo, long appliedUpTo) {
        if (upTo > acknowledged) {
            acknowledged = upTo;
            allowance = Math.min(2 * allowance, settings.windowBytes());
        }
        applied = Math.max(applied, appliedUpTo);
        // An acknowledgement of chosen entries may be lost and isn't repeated. But what was applied must have arrived.
        unacknowledged.settle(Math.max(upTo, applied));
        unapplied.settle(applied);
    }

    /**
     * The last slot up to which it has the log. It may have applied more than it has acknowledged: a Paxos acceptor doesn't vote for
     * an entry that it fetched as chosen, and doesn't repeat a lost acknowledgement of one. This is no vote, so it never helps
     * to choose an entry.
     */
    long held() {
        return Math.max(acknowledged, applied);
    }

    /**
     * Whether it may be sent more entries. Those that it can't apply because they aren't chosen yet don't count against
     * it.
     */
    boolean hasRoom(long chosenUpTo) {
        boolean appliesInTime = unapplied.bytes() < settings.backlogBytes() || applied >= chosenUpTo;
        return unacknowledged.bytes() < allowance && appliesInTime;
    }
}
