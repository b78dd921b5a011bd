package io.metroon.consensus.engine;

import io.metroon.consensus.CommonMessage;
import io.metroon.consensus.Effect;
import io.metroon.consensus.TraceEvent;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides when a leader rests. It says so in its pulses after some time in which it had no work and no member objected.
 * Its heartbeats become rare only when every member has answered such a pulse, and so rests too ({@link FollowerRest}).
 * A member of a release that knows no rest objects in every answer.
 */
final class LeaderRest {
    /** Election timeouts without work or objection after which a leader rests. */
    private static final int CALM_TIMEOUTS = 4;

    private final CoreContext context;
    private final Set<Integer> resting = new TreeSet<>();
    private long calmSince;

    /** The first round of pulses that told of this rest; 0 while the leader is awake. */
    private long firstRound;

    LeaderRest(CoreContext context) {
        this.context = context;
        calmSince = context.now();
    }

    /** The leader has work, or something is wrong. */
    void wake() {
        calmSince = context.now();
        firstRound = 0;
        resting.clear();
    }

    /** A round of pulses is about to be sent. Returns whether it tells of a rest. */
    boolean announces(long round) {
        long calmTicks = (long) CALM_TIMEOUTS * context.settings().electionTimeoutTicks();
        if (context.now() - calmSince < calmTicks || context.settings().reads().leases()) {
            return false;
        }
        if (!rests()) {
            firstRound = round;
            context.trace(TraceEvent.RESTED, 0);
        }
        context.emit(new Effect.Rested());
        return true;
    }

    void answered(int node, CommonMessage.PulseAck ack) {
        if (!ack.mayRest()) {
            wake();
        } else if (rests() && ack.round() >= firstRound) {
            resting.add(node);
        }
    }

    /** Whether the leader has told the members to rest. */
    boolean rests() {
        return firstRound != 0;
    }

    /** Whether all members have answered that they do. */
    boolean allRest() {
        return rests() && resting.size() == context.peers().size();
    }
}
