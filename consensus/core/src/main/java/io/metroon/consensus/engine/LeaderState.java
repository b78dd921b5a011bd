package io.metroon.consensus.engine;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.CommonMessage;
import io.metroon.consensus.Entry;
import io.metroon.consensus.EntryKind;
import io.metroon.consensus.Hash128;
import io.metroon.consensus.TraceEvent;
import io.metroon.consensus.engine.CheckQuorum.Decision;
import io.metroon.consensus.engine.Engine.Proposal;
import io.metroon.consensus.epoch.ClusterProgress;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.EpochConfigCodec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * What every leader does, whatever the engine: admits proposals into a window, confirms reads, seals the epoch,
 * transfers leadership, and checks its quorum. The {@link LogReplicator} sends entries and decides when they are
 * chosen.
 *
 * <p>Invariants: nothing is proposed after a seal, or during a leadership transfer; once the seal is chosen no read is
 * confirmed, and waiting reads fail before any other node learns of it.
 */
public final class LeaderState {
    private static final byte[] NOTHING = {};

    private final CoreContext context;
    private final Learner learner;
    private final Ballot ballot;
    private final LogReplicator replication;
    private final Window window;
    private final ProposalQueue queue;
    private final Reads reads;
    private final CommitNotices notices;
    private final LeadershipTransfer leadershipTransfer;
    private final CheckQuorum checkQuorum;
    private final FollowersChecker followersChecker;
    private final Map<Integer, FollowerProgress> peers = new TreeMap<>();
    private long recoveredSlot = Long.MAX_VALUE;
    private long sealSlot;

    /** Entries of earlier leaders that are still to be proposed, in the slots after the last. */
    private final Deque<Entry> recovering = new ArrayDeque<>();

    private long recoveringBytes;

    /**
     * Begins to lead in a ballot, or term.
     *
     * @param chosenUpTo all slots up to here are chosen
     * @param lastSlot where this node's log ends; entries above {@code chosenUpTo} are in flight
     * @param acknowledged the last slot that every peer certainly has
     */
    public LeaderState(
            CoreContext context,
            Learner learner,
            VoteTable votes,
            Ballot ballot,
            LogReplicator replication,
            long chosenUpTo,
            long lastSlot,
            long acknowledged) {
        this.context = context;
        this.learner = learner;
        this.ballot = ballot;
        this.replication = replication;
        window = new Window(context, votes, chosenUpTo);
        if (lastSlot > chosenUpTo) {
            window.inherited(lastSlot, context.lastLsn());
        }
        queue = new ProposalQueue(context, learner);
        reads = new Reads(context);
        notices = new CommitNotices(context, chosenUpTo);
        LeaderRest rest = new LeaderRest(context);
        followersChecker = new FollowersChecker(context, ballot, this::readableFrom, rest);
        leadershipTransfer = new LeadershipTransfer(context);
        context.peers().forEach(node -> peers.put(node, newPeer(node, acknowledged)));
        checkQuorum = new CheckQuorum(context, window, peers.values(), rest);
    }

    private FollowerProgress newPeer(int node, long acknowledged) {
        return new FollowerProgress(
                node, context.epoch().isVoter(node), acknowledged, context.now(), context.settings());
    }

    /** The ballot, or term, of this leader. */
    public Ballot ballot() {
        return ballot;
    }

    /** The last slot proposed. */
    public long lastSlot() {
        return window.lastSlot();
    }

    /** The end of the chosen prefix, as counted by this leader. */
    public long chosenUpTo() {
        return window.chosenUpTo();
    }

    /** The newest read position to be confirmed. */
    public long readPosition() {
        return reads.position();
    }

    /** The newest running hash to compare with others. */
    public Map.Entry<Long, Hash128> newestHash() {
        Map.Entry<Long, Hash128> hash = learner.comparison().newest();
        return hash == null ? Map.entry(0L, Hash128.ZERO) : hash;
    }

    // ---- proposing ----

    /** Proposes a command now, or when there is room. */
    void propose(Proposal proposal) {
        notices.asked(proposal.from());
        queue.offer(proposal, lastSlot());
        drainQueue();
    }

    /**
     * Proposes what phase 1 found, before anything else. Every voter must write these entries again, so they go in steps: each step
     * that is chosen stays so if this leader falls, and the next one has less to do. The first step has the bytes of two
     * messages, and each further one twice as many.
     */
    public void recover(List<Entry> entries) {
        recovering.addAll(entries);
        recoveredSlot = lastSlot() + entries.size();
        drainQueue();
    }

    /** The entry that recovery has yet to propose in a slot. */
    public Optional<Entry> toRecoverAt(long slot) {
        return recovering.stream().filter(entry -> entry.slot() == slot).findFirst();
    }

    private void drainQueue() {
        while (!recovering.isEmpty() && window.bytes() < context.settings().messageBytes() + recoveringBytes / 2) {
            Entry entry = recovering.removeFirst();
            recoveringBytes += entry.weight();
            propose(entry);
        }
        while (!queue.isEmpty()
                && recovering.isEmpty()
                && window.hasRoom()
                && learner.hasRoomAbove()
                && mayPropose()
                && !leadershipTransfer.isUnderWay()) {
            propose(EntryKind.COMMAND, queue.take().payload());
        }
    }

    /** Whether no seal forbids new proposals. */
    public boolean mayPropose() {
        return replication.mayPropose(sealSlot);
    }

    private void propose(EntryKind kind, byte[] payload) {
        propose(Entry.of(lastSlot() + 1, ballot, kind, context.wallClockMillis(), payload));
    }

    /** Proposes an entry in the slot after the last one. */
    private void propose(Entry entry) {
        checkQuorum.busy();
        window.proposed(entry, replication.record(entry));
    }

    /** Proposes the first new entry of this leader. */
    public void proposeStart() {
        propose(EntryKind.LEADER_START, NOTHING);
    }

    /** The log of this leader holds everything it recovered, up to this slot. Reads wait until that is applied. */
    public void recoveredUpTo(long slot) {
        recoveredSlot = slot;
    }

    /** The last recovered slot, which every read waits for. */
    public long recoveredSlot() {
        return recoveredSlot;
    }

    // ---- acknowledgements ----

    /** This node's log is durable up to here. */
    public void durable(long lsn) {
        window.durable(lsn);
        replication.count();
    }

    /** A member was heard from. */
    public void heard(int node) {
        FollowerProgress peer = peer(node);
        peer.heardAt = context.now();
        peer.answered = true;
    }

    /** A node has shown that it runs, although it has not answered. */
    void sawAlive(int node) {
        FollowerProgress peer = peers.get(node);
        if (peer != null) {
            peer.heardAt = context.now();
        }
    }

    /**
     * A member's log is durable and equal to the leader's up to {@code upTo}, and it has applied everything up to
     * {@code applied}.
     */
    public void acknowledged(int node, long upTo, long applied) {
        peer(node).acknowledged(upTo, applied);
    }

    /** A member has applied everything up to a slot. */
    public void applied(int node, long slot) {
        acknowledged(node, peer(node).acknowledged, slot);
    }

    /** Entries in consecutive slots were sent to a member. */
    public void sent(int node, List<Entry> entries) {
        if (entries.isEmpty()) {
            return;
        }
        checkQuorum.busy();
        long bytes = 0;
        for (Entry entry : entries) {
            bytes += entry.weight();
        }
        peer(node).sent(entries.get(0).slot(), entries.get(entries.size() - 1).slot(), bytes);
    }

    /** Entries sent to a member above a slot were lost. */
    public void lost(int node, long above) {
        peer(node).lost(above);
    }

    /** A member has returned a read position in this ballot. */
    public void echoed(int node, long readPosition) {
        reads.echoed(node, readPosition);
    }

    /** The last durable slot of this node and of each other node that counts. */
    public List<Long> acknowledgedBy(IntPredicate counts) {
        List<Long> acknowledged = new ArrayList<>();
        acknowledged.add(window.ownAcknowledged());
        peers.forEach((node, peer) -> {
            if (counts.test(node)) {
                acknowledged.add(peer.acknowledged);
            }
        });
        return acknowledged;
    }

    /** The last slot up to which each member has the log. */
    Map<Integer, Long> held() {
        Map<Integer, Long> held = new TreeMap<>();
        peers.forEach((node, peer) -> held.put(node, peer.held()));
        held.put(context.self(), window.ownAcknowledged());
        return held;
    }

    /** More entries are chosen. */
    public void chosen(long upTo) {
        long bytesInFlight = window.bytes();
        window.chosen(upTo);
        notices.chosen(upTo, bytesInFlight - window.bytes(), sealSlot != 0);
        if (isSealed()) {
            // Before any other node learns of it, even if the state machine has no room for the seal yet.
            stopReading();
        }
        learner.heardOf(context.self(), upTo);
        replication.advance();
        drainQueue();
    }

    private FollowerProgress peer(int node) {
        FollowerProgress peer = peers.get(node);
        if (peer == null) {
            throw new IllegalArgumentException("node " + node + " is no member");
        }
        return peer;
    }

    // ---- ending the epoch, transferring leadership ----

    /**
     * This leader found a seal in its log. The epoch may already be over, and a leader of the next one may have a lease
     * from voters that no longer answer to this one.
     */
    public void foundSeal(long slot) {
        sealSlot = slot;
        followersChecker.forgoLease();
        context.trace(TraceEvent.SEAL_RECOVERED, slot);
    }

    /** The slot of the seal that it found or proposed; 0 for none. */
    public long sealSlot() {
        return sealSlot;
    }

    /** Proposes the end of the epoch. Nothing is proposed after it. */
    void seal(EpochConfig next) {
        sealSlot = lastSlot() + 1;
        context.trace(TraceEvent.SEAL_PROPOSED, sealSlot);
        propose(EntryKind.SEAL, EpochConfigCodec.encode(next.startingAfter(sealSlot)));
    }

    /**
     * Whether the seal is chosen. Then others may write in the next epoch, so this leader can no longer confirm reads.
     */
    private boolean isSealed() {
        return sealSlot != 0 && chosenUpTo() >= sealSlot;
    }

    /**
     * The seal is chosen. Reads fail first, because others may write in the next epoch as soon as they learn of it.
     *
     * @return commands that were not proposed
     */
    List<Proposal> end() {
        stopReading();
        peers.keySet().forEach(replication::sendEntries);
        peers.keySet().forEach(replication::sendHeartbeat);
        return queue.waiting();
    }

    /** The progress of the members. */
    ClusterProgress progress() {
        // The learner may be ahead of recovery, and a seal would then take the slot of a recovered entry.
        boolean settled =
                recovering.isEmpty() && learner.applied() >= recoveredSlot && learner.chosenUpTo() >= recoveredSlot;
        return new ClusterProgress(lastSlot(), held(), checkQuorum.live(), settled);
    }

    /** Whether it can serve reads: everything it recovered is applied. */
    boolean canServe() {
        return learner.applied() >= recoveredSlot;
    }

    /** The connection to a peer broke. The peer doesn't count as live until it answers again. */
    void peerDown(int node) {
        FollowerProgress peer = peers.get(node);
        if (peer != null) {
            peer.answered = false;
        }
    }

    void transfer(int node, long token) {
        leadershipTransfer.begin(node, token);
        // The lease must end first: the voters that elect the new leader must not be bound by it.
        followersChecker.release(chosenUpTo());
        tellToTakeOver();
    }

    void abandonTransfer() {
        leadershipTransfer.abandon();
        followersChecker.resume();
        drainQueue();
    }

    /** A member has more entries than before. If leadership is being transferred to it, it may now take over. */
    public void tellToTakeOver(int node) {
        if (leadershipTransfer.isTo(node)) {
            tellToTakeOver();
        }
    }

    private void tellToTakeOver() {
        if (leadershipTransfer.isUnderWay() && peer(leadershipTransfer.target()).held() >= lastSlot()) {
            leadershipTransfer.tellToTakeOver(ballot, lastSlot());
        }
    }

    // ---- reads ----

    void read(int requester, long token) {
        checkQuorum.busy();
        notices.asked(requester);
        reads.add(requester, token, readableFrom());
        if (isSealed()) {
            reads.failAll();
        }
    }

    private long readableFrom() {
        return context.readRules().readableFrom(learner.knownChosenUpTo(), recoveredSlot);
    }

    void pulseAnswered(int node, CommonMessage.PulseAck ack) {
        if (ack.ballot().equals(ballot) && peers.containsKey(node)) {
            followersChecker.answered(node, ack);
        }
    }

    private void stopReading() {
        followersChecker.stop();
        reads.failAll();
    }

    // ---- sending ----

    /** Sends what has been collected: new entries, a new read position, a new commit point. */
    void flush() {
        // The state machine or the disk may have caught up.
        drainQueue();
        if (reads.hasUnsent()
                && (reads.mayStartRound() || peers.keySet().stream().anyMatch(replication::hasNews))) {
            reads.startRound();
            for (int node : peers.keySet()) {
                if (!replication.hasNews(node)) {
                    reads.askIfNeeded(node, replication::sendHeartbeat);
                }
            }
        }
        peers.keySet().forEach(replication::sendEntries);
        for (FollowerProgress peer : peers.values()) {
            if (notices.isDue(peer.node) && checkQuorum.isReachable(peer)) {
                replication.sendHeartbeat(peer.node);
            }
        }
    }

    /** Whether a member may be sent entries. A member that is silent or has too much in flight gets only heartbeats. */
    public boolean mayStreamTo(int node) {
        FollowerProgress peer = peer(node);
        return checkQuorum.isReachable(peer) && peer.hasRoom(chosenUpTo());
    }

    /** The commit point to tell a member. */
    public long commitToTell(int node) {
        return notices.tell(node);
    }

    // ---- time ----

    /** Whether it hears from a phase-2 quorum and its disk works. */
    public boolean isHappy() {
        return checkQuorum.isHappy();
    }

    boolean rests() {
        return checkQuorum.rests();
    }

    void wake() {
        checkQuorum.busy();
    }

    /** Ticks until the next heartbeat or commit point is due; 0 or less if it is. */
    long ticksToHeartbeat() {
        return notices.isHeldBack() || reads.hasUnasked() ? 0 : checkQuorum.ticksToHeartbeat();
    }

    /** Handles a tick: sends heartbeats and checks the quorum. Returns false if this leader must step down. */
    boolean tick() {
        notices.tick();
        followersChecker.tick();
        if (lastSlot() > learner.chosenUpTo() || leadershipTransfer.isUnderWay()) {
            checkQuorum.busy();
        }
        Decision decision = checkQuorum.tick(lastSlot());
        if (decision == Decision.HEARTBEAT || decision == Decision.BE_SILENT) {
            tellToTakeOver();
        }
        if (decision == Decision.HEARTBEAT) {
            heartbeat();
        }
        reads.askRest(replication::sendHeartbeat);
        return decision != Decision.STEP_DOWN;
    }

    private void heartbeat() {
        // Also without reads, because the returned position tells the leader what had arrived when it was sent.
        reads.startRound();
        notices.release();
        peers.keySet().forEach(replication::sendRegularHeartbeat);
        followersChecker.ask(chosenUpTo());
    }

    /** Steps down: waiting reads fail, queued proposals are refused. Entries in flight may still be chosen. */
    void stepDown() {
        stopReading();
        queue.refuseAll();
    }
}
