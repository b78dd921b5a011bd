package io.metroon.consensus.engine;

import io.metroon.consensus.CommonMessage;
import io.metroon.consensus.ConsensusSettings;
import io.metroon.consensus.Effect;
import io.metroon.consensus.TraceEvent;

/**
 * The rest of a follower, whose leader has said that its heartbeats are rare from now on ({@link LeaderRest}). The
 * silence between them means nothing, so the follower's election timeout doesn't run. It starts when the follower
 * wakes, and the follower wakes the other members. From then on all is as in a busy cluster whose leader was heard at
 * that moment: a leader that works keeps its role, and a silent one loses it as soon as usual.
 *
 * <p>No rule of safety depends on a rest.
 */
final class FollowerRest {
    private final CoreContext context;
    private final Election election;
    private boolean rests;
    private long toldAt;
    private long busyAt = Long.MIN_VALUE / 2;

    FollowerRest(CoreContext context, Election election) {
        this.context = context;
        this.election = election;
    }

    boolean rests() {
        return rests;
    }

    /** Takes a pulse of the leader. Returns whether this node has nothing against a rest. */
    boolean pulsed(CommonMessage.Pulse pulse, long chosenUpTo) {
        ConsensusSettings settings = context.settings();
        boolean mayRest = !settings.reads().leases()
                && chosenUpTo >= pulse.commitUpTo()
                && context.lastLsn() == context.durableLsn()
                && context.now() - busyAt >= settings.electionTimeoutTicks();
        if (!pulse.rests()) {
            end();
        } else if (mayRest) {
            rests = true;
            toldAt = context.now();
            context.emit(new Effect.Rested());
        } else {
            // The pulse has crossed a request, which must not wait for members that rest.
            end();
            wakeOthers();
        }
        return mayRest;
    }

    /** This node needs a leader, or doubts that there is one. */
    void wake() {
        busyAt = context.now();
        if (rests) {
            end();
            wakeOthers();
        }
    }

    // Also if another member woke this one: that member may not reach all.
    private void wakeOthers() {
        context.trace(TraceEvent.WOKE, 0);
        context.peers().forEach(peer -> context.send(peer, new CommonMessage.Wake()));
    }

    /** Ends a rest without telling the others: the leader is awake, or no longer this node's leader. */
    void end() {
        if (rests) {
            rests = false;
            election.heardLeader(true);
        }
    }

    void tick() {
        if (rests && ticksToOverdueHeartbeat() <= 0) {
            context.trace(TraceEvent.REST_OVERDUE, 0);
            wake();
        }
    }

    /** Ticks until the heartbeat of the resting leader is overdue; 0 or less if it is. */
    long ticksToOverdueHeartbeat() {
        ConsensusSettings settings = context.settings();
        return toldAt + settings.restHeartbeatTicks() + settings.electionTimeoutTicks() - context.now();
    }
}
