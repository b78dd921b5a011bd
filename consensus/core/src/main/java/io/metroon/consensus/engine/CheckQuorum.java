package io.metroon.consensus.engine;

import io.metroon.consensus.ConsensusSettings;
import io.metroon.consensus.TraceEvent;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Lets a leader step down that doesn't hear from a quorum or whose disk hangs. A leader is happy while it hears from a
 * phase-2 quorum and its disk syncs. It steps down after an election timeout in which it wasn't.
 *
 * <p>The time of a sync can't tell a slow disk from one that hangs, and if all disks are slow, an election only adds to their work. So
 * the disk is compared with the others: it has stalled if voters that could go on without this node have synced an entry long
 * before it.
 *
 * <p>Also times the heartbeats. An idle leader sends fewer, but only while every peer has answered the last one, so a lost
 * heartbeat is repeated as soon as under load. The same holds for the still fewer of a {@link LeaderRest}.
 */
final class CheckQuorum {
    /** Election timeouts without work after which a leader is idle. */
    private static final int IDLE_TIMEOUTS = 2;

    /** How many times as long as a quorum this node's disk may take. Disks that are alike don't begin their syncs together, nor
     * their log segments, which take six syncs. */
    private static final int SLOWER_MAX = 8;

    /** Election timeouts without any sync after which a disk hangs in any case: better voters may be out of this node's reach. */
    private static final int HUNG_TIMEOUTS = 40;

    private final CoreContext context;
    private final Window window;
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

    CheckQuorum(CoreContext context, Window window, Iterable<FollowerProgress> peers, LeaderRest rest) {
        this.context = context;
        this.window = window;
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
        return context.now() - busyAt
                >= (long) IDLE_TIMEOUTS * context.settings().electionTimeoutTicks();
    }

    /** Whether a peer was heard from lately. Its first answers, and those to entries, wait for its disk. */
    boolean isReachable(FollowerProgress peer) {
        return context.now() - peer.heardAt < context.timeouts().durableAnswerTicks();
    }

    /** This node and all peers that answered within an election timeout. */
    Set<Integer> live() {
        Set<Integer> live = new TreeSet<>();
        live.add(context.self());
        peers.forEach(peer -> {
            if (peer.answered
                    && context.now() - peer.heardAt < context.settings().electionTimeoutTicks()) {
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
        return heard >= context.epoch().phase2Quorum() && stalledTicks() <= timeout() / 2;
    }

    /** For how long this node's disk has been a reason for another leader; 0 or less if it is none. */
    private long stalledTicks() {
        long behind = window.unsyncedTicks() - SLOWER_MAX * window.commitTicks();
        if (behind > 0 && couldReplace(peer -> peer.acknowledged > window.ownAcknowledged())) {
            return behind;
        }
        long hung = context.syncPendingTicks() - (long) HUNG_TIMEOUTS * timeout();
        return hung > 0 && couldReplace(peer -> true) ? hung : 0;
    }

    /** Whether such peers could elect one of them and choose entries. */
    private boolean couldReplace(Predicate<FollowerProgress> such) {
        int voters = 0;
        boolean mayLead = false;
        for (FollowerProgress peer : peers) {
            if (peer.votes && such.test(peer)) {
                voters++;
                mayLead |= context.epoch().mayLead(peer.node);
            }
        }
        return mayLead
                && voters
                        >= Math.max(
                                context.epoch().phase1Quorum(), context.epoch().phase2Quorum());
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
        if (stalledTicks() >= timeout()) {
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
        if (stalledTicks() > timeout() / 2) {
            context.trace(TraceEvent.DISK_STALLED, lastSlot);
            return Decision.BE_SILENT;
        }
        return Decision.HEARTBEAT;
    }

    private int timeout() {
        return context.timeouts().electionTicks();
    }
}
