package io.metroon.consensus.engine;

import io.metroon.consensus.TraceEvent;
import java.util.Map;
import java.util.TreeMap;

/**
 * When a leader tells its members what is chosen. Usually it does so at once. Under load only members that serve clients are told at
 * once. The others are told with the regular heartbeat, or at a tick if the load has ended or has chosen the bytes of a message.
 * These then apply many entries together, and a round takes one message each way instead of two.
 *
 * <p>Load is two commits within a tick, or in two ticks in a row. So one client that waits for each answer is load, also on a slow machine,
 * where the further messages would make it slower still.
 *
 * <p>Safety doesn't depend on this: any commit point up to the leader's own is true.
 */
final class CommitNotices {
    private final CoreContext context;
    /** The tick at which each member last forwarded a command or asked for a read position. */
    private final Map<Integer, Long> askedAt = new TreeMap<>();

    private final Map<Integer, Long> told = new TreeMap<>();
    private long chosen;
    private long dueToAll;
    private long heldBytes;
    private int moves;
    private boolean movedLastTick;
    private boolean underLoad;

    CommitNotices(CoreContext context, long chosenUpTo) {
        this.context = context;
        chosen = chosenUpTo;
        dueToAll = chosenUpTo;
    }

    /**
     * The leader's own commit point has moved.
     *
     * @param bytes of the entries that it has passed
     * @param urgent whether all members must be told at once in any case
     */
    void chosen(long upTo, long bytes, boolean urgent) {
        chosen = upTo;
        heldBytes += bytes;
        moves++;
        if (urgent || !underLoad) {
            release();
        }
    }

    /** A client waits at a member. For an election timeout, that member is told at once. */
    void asked(int node) {
        askedAt.put(node, context.now());
    }

    /** Makes everything that is chosen due to all members. */
    void release() {
        dueToAll = chosen;
        heldBytes = 0;
    }

    void tick() {
        if (isHeldBack()) {
            context.trace(TraceEvent.COMMITS_BATCHED, chosen);
        }
        underLoad = moves > (movedLastTick ? 0 : 1);
        movedLastTick = moves > 0;
        moves = 0;
        if (!underLoad || heldBytes >= context.settings().messageBytes()) {
            release();
        }
    }

    /** Whether the next tick may have something to tell. */
    boolean isHeldBack() {
        return dueToAll < chosen;
    }

    /** Whether a member should be sent a message only for the commit point. */
    boolean isDue(int node) {
        return told.getOrDefault(node, 0L) < dueTo(node);
    }

    /** The commit point for the next message to a member. Never decreases. */
    long tell(int node) {
        return told.merge(node, dueTo(node), Math::max);
    }

    private long dueTo(int node) {
        Long asked = askedAt.get(node);
        return asked != null && context.now() - asked < context.settings().electionTimeoutTicks() ? chosen : dueToAll;
    }
}
