package io.metroon.consensus.engine;

import io.metroon.consensus.ConsensusSettings;
import io.metroon.consensus.TraceEvent;
import java.util.Set;
import java.util.TreeSet;

/**
 * Lets a leader step down that doesn't hear from a quorum or whose disk hangs. A leader is happy while it hears from a
 * phase-2 quorum and its disk syncs. It steps down after an election timeout in which it wasn't.
 *
 * <p>Also times the heartbeats. An idle leader sends fewer, but only while every peer has answered the last one, so a lost
 * heartbeat is repeated as soon as under load. The same holds for the still fewer of a {@link LeaderRest}.
 */
final class CheckQuorum {
    /** Election timeouts without work after which a leader is idle. */
    private static final int IDLE_TIMEOUTS = 2;

    private final CoreContext context;
    private final Iterable<FollowerProgress> peers;
    private final LeaderRest rest;
    private long happyAt;
    private long busyAt;
    private long heartbeatAt;

    /** What the leader should do now. */
    enum Decision {
        /** Nothing. */
        WAIT,
        /** Send heartbeats. */
        HEARTBEAT,
        /**
         * Send no heartbeats although they are due: the disk hangs, so nothing that this leader accepts becomes
         * durable, and it must not seem alive.
         */
        BE_SILENT,
        /** Stop leading. */
        STEP_DOWN
    }

    CheckQuorum(CoreContext context, Iterable<FollowerProgress> peers, LeaderRest rest) {
        this.context = context;
        this.rest = rest;
        this.peers = peers;
        this.happyAt = context.now();
        this.busyAt = context.now();
        this.heartbeatAt = context.now() - context.settings().heartbeatTicks();
    }

    /** The leader has work: an entry, a read or a transfer. */
    void busy() {
        busyAt = context.now();
        rest.wake();
    }

    boolean rests() {
        return rest.rests();
    }

    /** Ticks until the next heartbeat; 0 or less if it is due. */
    long ticksToHeartbeat() {
        ConsensusSettings settings = context.settings();
        int idleTicks = rest.allRest() ? settings.restHeartbeatTicks() : settings.idleHeartbeatTicks();
        return heartbeatAt + (isIdle() ? idleTicks : settings.heartbeatTicks()) - context.now();
    }

    private boolean isIdle() {
        for (FollowerProgress peer : peers) {
            if (peer.heardAt < heartbeatAt) {
                return false;
            }
        }
        return context.now() - busyAt >= (long) IDLE_TIMEOUTS * timeout();
    }

    /** Whether a peer was heard from within an election timeout. */
    boolean isReachable(FollowerProgress peer) {
        return context.now() - peer.heardAt < timeout();
    }

    /** This node and all peers that answered within an election timeout. */
    Set<Integer> live() {
        Set<Integer> live = new TreeSet<>();
        live.add(context.self());
        peers.forEach(peer -> {
            if (peer.answered && isReachable(peer)) {
                live.add(peer.node);
            }
        });
        return live;
    }

    boolean isHappy() {
        int heard = 1;
        for (FollowerProgress peer : peers) {
            heard += peer.votes && isReachable(peer) ? 1 : 0;
        }
        return heard >= context.epoch().phase2Quorum() && context.syncPendingTicks() <= timeout() / 2;
    }

    /** Handles a tick. */
    Decision tick(long lastSlot) {
        tickRest();
        if (isHappy()) {
            happyAt = context.now();
        } else if (context.now() - happyAt >= timeout()) {
            context.trace(TraceEvent.QUORUM_LOST, lastSlot);
            return Decision.STEP_DOWN;
        }
        if (context.syncPendingTicks() >= timeout()) {
            return Decision.STEP_DOWN;
        }
        return ticksToHeartbeat() <= 0 ? heartbeat(lastSlot) : Decision.WAIT;
    }

    private void tickRest() {
        // Peers that owe no answer are not silent: their timeout starts with the next heartbeat.
        boolean nothingOwed = rest.allRest() && isIdle() && ticksToHeartbeat() > 0;
        for (FollowerProgress peer : peers) {
            if (nothingOwed) {
                peer.heardAt = context.now();
            } else if (!peer.answered || !isReachable(peer)) {
                rest.wake();
            }
        }
        if (context.syncPendingTicks() > 0) {
            rest.wake();
        }
    }

    private Decision heartbeat(long lastSlot) {
        heartbeatAt = context.now();
        if (context.syncPendingTicks() > timeout() / 2) {
            context.trace(TraceEvent.DISK_STALLED, lastSlot);
            return Decision.BE_SILENT;
        }
        return Decision.HEARTBEAT;
    }

    private int timeout() {
        return context.settings().electionTimeoutTicks();
    }
}
