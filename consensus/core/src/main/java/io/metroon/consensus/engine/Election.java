package io.metroon.consensus.engine;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.ConsensusSettings;
import io.metroon.consensus.EngineMessage;
import io.metroon.consensus.Position;
import io.metroon.consensus.TraceEvent;
import io.metroon.consensus.epoch.Member;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides when to run for leader. A node first asks for support, without raising a ballot, and peers that recently
 * heard from a happy leader refuse. So a node disturbs the others only if it reaches a quorum of nodes without a happy
 * leader. A leader is happy while it hears from a phase-2 quorum and its disk syncs; it tells followers when it isn't,
 * and then they no longer refuse.
 */
public final class Election {
    private static final int PROBE_DOUBLINGS_MAX = 5;

    private final CoreContext context;
    private long happyLeaderHeardAt = Long.MIN_VALUE / 2;
    private long promisedAt = Long.MIN_VALUE / 2;
    private long electionDueAt;
    private boolean heldBack;
    private long attempt;
    private final Set<Integer> inFavour = new TreeSet<>();
    private Ballot highestSeen;

    /** How often support came too late since the last leader. Each time doubles the wait of a probe. */
    private int lateProbes;

    private boolean yielded;

    /** For a node that has just started with this promise. */
    public Election(CoreContext context, Ballot promised) {
        this.context = context;
        highestSeen = promised;
        // When a whole cluster starts there is no leader yet, so the first election comes early.
        electionDueAt =
                context.now() + context.randomTicks(1, context.settings().electionTimeoutTicks() / 2);
    }

    /** The highest ballot seen; the next attempt uses a higher one. */
    public Ballot highestSeen() {
        return highestSeen;
    }

    /** Notes a ballot. */
    public void saw(Ballot ballot) {
        if (ballot.round() > highestSeen.round()) {
            context.timeouts().electionBegan();
        }
        if (highestSeen.isBelow(ballot)) {
            highestSeen = ballot;
        }
    }

    /** A leader was heard from. If it is happy, the next election is postponed. */
    public void heardLeader(boolean happy) {
        if (happy) {
            happyLeaderHeardAt = context.now();
            lateProbes = 0;
            yielded = false;
            postpone();
        }
    }

    /** Ticks until the heartbeat of even an idle leader is overdue; 0 or less if it is. */
    long ticksToOverdueHeartbeat() {
        ConsensusSettings settings = context.settings();
        return happyLeaderHeardAt + settings.idleHeartbeatTicks() + settings.heartbeatTicks() - context.now();
    }

    /** A candidate was promised something; it gets time to lead. */
    public void promised() {
        promisedAt = context.now();
        awaitLeader();
    }

    /** Gives a node that is about to lead the time for its syncs and messages. */
    void awaitLeader() {
        postpone();
        electionDueAt += context.timeouts().diskTicks() + context.timeouts().linkTicks();
    }

    /**
     * This node supports another's probe. That node says nothing more until its own promise is durable, and a rival in that time would
     * split the vote. A node yields only once before it probes itself, since the other may never win.
     */
    void supported() {
        if (!yielded) {
            yielded = true;
            electionDueAt =
                    Math.max(electionDueAt, context.now() + context.timeouts().diskTicks());
        }
    }

    /** The leader seems to have failed: run soon, after a random delay, so that not all nodes run at once. */
    public void suspectLeader() {
        happyLeaderHeardAt = Long.MIN_VALUE / 2;
        electionDueAt = context.now() + briefDelay();
    }

    /** Waits for a full, random election timeout. */
    public void postpone() {
        int base = context.timeouts().electionTicks();
        int priority =
                context.epoch().member(context.self()).map(Member::priority).orElse(0);
        electionDueAt = context.now() + base + context.randomTicks(0, base * (100 - Math.min(priority, 100)) / 100);
    }

    /** Tries again soon, as there seems to be no leader. */
    public void retrySoon() {
        int base = context.settings().electionTimeoutTicks();
        electionDueAt = context.now() + context.randomTicks(base / 8, base);
    }

    /**
     * Whether it is time to run for leader. A lease grant may have delayed that. Such grants end on many nodes at once,
     * so each then waits for a short random time.
     */
    public boolean isDue() {
        if (context.leaseGrant().forbidsElections()) {
            heldBack = true;
            return false;
        }
        if (heldBack) {
            heldBack = false;
            electionDueAt = Math.max(electionDueAt, context.now() + briefDelay());
        }
        return context.now() >= electionDueAt && context.epoch().mayLead(context.self());
    }

    private int briefDelay() {
        return context.randomTicks(1, Math.max(2, context.settings().electionTimeoutTicks() / 8));
    }

    /** Asks the voters for support; {@code last} is where this node's log ends, if that matters. */
    public void probe(long chosenUpTo, Position last) {
        attempt++;
        yielded = false;
        inFavour.clear();
        inFavour.add(context.self());
        electionDueAt = context.now() + (Math.max(2L, context.settings().electionTimeoutTicks() / 4) << lateProbes);
        context.trace(TraceEvent.PROBED, chosenUpTo);
        context.voterPeers().forEach(peer -> context.send(peer, new EngineMessage.Probe(attempt, chosenUpTo, last)));
    }

    /** Counts the answer to a probe; {@code gaveUp} says whether this node has stopped waiting for it. */
    public void onProbeReply(int from, EngineMessage.ProbeReply reply, boolean gaveUp) {
        saw(reply.promised());
        if (reply.ok() && (gaveUp || reply.attempt() != attempt)) {
            lateProbes = Math.min(lateProbes + 1, PROBE_DOUBLINGS_MAX);
        } else if (reply.ok()) {
            inFavour.add(from);
        }
    }

    /** The nodes that support the current attempt, this node included. */
    public Set<Integer> inFavour() {
        return inFavour;
    }

    /**
     * Whether this node would support a new leader: it has heard from no happy leader recently, and has just promised
     * nothing.
     */
    public boolean wouldPromise() {
        int base = context.settings().electionTimeoutTicks();
        return context.now() - happyLeaderHeardAt >= base && context.now() - promisedAt >= base / 8;
    }
}
