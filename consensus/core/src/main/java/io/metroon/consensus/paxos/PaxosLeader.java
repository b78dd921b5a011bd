package io.metroon.consensus.paxos;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.Entry;
import io.metroon.consensus.EntryKind;
import io.metroon.consensus.Hash128;
import io.metroon.consensus.Message;
import io.metroon.consensus.PaxosMessage;
import io.metroon.consensus.TraceEvent;
import io.metroon.consensus.Vote;
import io.metroon.consensus.engine.CoreContext;
import io.metroon.consensus.engine.LeaderState;
import io.metroon.consensus.engine.Learner;
import io.metroon.consensus.engine.LogReplicator;
import io.metroon.consensus.engine.VoteTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Phase 2 of one ballot: proposes in consecutive slots, with many in flight, until it steps down.
 *
 * <p>Invariants: one value a slot; every slot from {@code startSlot} on has this ballot; a voter counts for a slot only
 * by its acknowledgements in this ballot, and this node only by what its own disk has synced; the commit point it
 * announces covers only what was chosen before or in this ballot. A slot chosen in a higher ballot may have another
 * value than was proposed here.
 */
final class PaxosLeader implements LogReplicator {
    private final CoreContext context;
    private final PaxosRules rules;
    private final Acceptor acceptor;
    private final VoteTable votes;
    private final Learner learner;
    private final Ballot ballot;
    private final long startSlot;
    private final LeaderState leadership;
    private final Map<Integer, Peer> peers = new TreeMap<>();
    private long chosenBefore;
    private long learnedAt;

    /** What one member was sent and has received. */
    private static final class Peer {
        long next;
        /**
         * The number of a heartbeat whose answer shows whether everything up to {@code probedUpTo} has arrived; -1 for
         * none.
         */
        long probe = -1;

        long probedUpTo;
        /** The votes that it reported, by slot; empty after a loss. */
        Map<Long, Vote> held;

        Peer(long startSlot, Map<Long, Vote> held) {
            next = startSlot;
            this.held = held;
        }

        boolean holds(Entry entry) {
            Vote vote = held.get(entry.slot());
            return vote != null && vote.hash().equals(entry.hash());
        }
    }

    PaxosLeader(
            CoreContext context,
            PaxosRules rules,
            Acceptor acceptor,
            VoteTable votes,
            Learner learner,
            Phase1.Outcome outcome,
            Ballot ballot) {
        this.context = context;
        this.rules = rules;
        this.acceptor = acceptor;
        this.votes = votes;
        this.learner = learner;
        this.ballot = ballot;
        startSlot = outcome.startSlot();
        learnedAt = context.now();
        long before = startSlot - 1;
        leadership = new LeaderState(context, learner, votes, ballot, this, before, before, before);
        context.peers()
                .forEach(node ->
                        peers.put(node, new Peer(startSlot, outcome.held().getOrDefault(node, Map.of()))));
        leadership.recover(firstEntries(outcome.values()));
    }

    /** Entries found after a seal are void if the seal is chosen. If it isn't, the next leader finds them again. */
    private List<Entry> firstEntries(List<Entry> found) {
        List<Entry> first = new ArrayList<>();
        for (Entry entry : found) {
            if (leadership.mayPropose()) {
                first.add(entry);
                if (entry.kind() == EntryKind.SEAL) {
                    leadership.foundSeal(entry.slot());
                }
            }
        }
        if (leadership.mayPropose()) {
            first.add(Entry.of(
                    startSlot + first.size(), ballot, EntryKind.LEADER_START, context.wallClockMillis(), new byte[0]));
        }
        return first;
    }

    @Override
    public LeaderState leadership() {
        return leadership;
    }

    @Override
    public long record(Entry entry) {
        return acceptor.vote(entry);
    }

    @Override
    public boolean mayPropose(long sealSlot) {
        return rules.mayPropose(sealSlot);
    }

    /** Whether an entry that a peer knows to be chosen shows that another node has led since. */
    boolean isDeposedBy(Entry chosen) {
        long slot = chosen.slot();
        return ballot.isBelow(chosen.ballot()) || (slot >= startSlot && !rules.mayLeadOn(ownAt(slot), chosen));
    }

    private Optional<Entry> ownAt(long slot) {
        return slot <= leadership.lastSlot() ? Optional.ofNullable(votes.entry(slot)) : leadership.toRecoverAt(slot);
    }

    // ---- acknowledgements ----

    void onAccepted(int from, PaxosMessage.Accepted accepted) {
        Peer peer = peers.get(from);
        if (peer == null || !accepted.ballot().equals(ballot)) {
            return;
        }
        leadership.acknowledged(from, accepted.ackUpTo(), accepted.applied());
        leadership.heard(from);
        leadership.echoed(from, accepted.readPosition());
        count();
        leadership.tellToTakeOver(from);
    }

    void onHeartbeatAck(int from, PaxosMessage.HeartbeatAck ack) {
        Peer peer = peers.get(from);
        if (peer == null || !ack.ballot().equals(ballot)) {
            return;
        }
        if (peer.probe >= 0 && ack.readPosition() >= peer.probe) {
            peer.probe = -1;
            // The member must fetch entries that are no longer in memory here from any node's log. Entries after those
            // are not lost.
            boolean lost = rules.isLost(ack.receivedUpTo(), peer.probedUpTo, peer.next - 1)
                    && ack.receivedUpTo() >= votes.floor();
            if (lost) {
                peer.next = ack.receivedUpTo() + 1;
                peer.held = Map.of();
                leadership.lost(from, ack.receivedUpTo());
                context.trace(TraceEvent.RESENT, peer.next);
            }
        }
        leadership.applied(from, ack.applied());
        leadership.heard(from);
        leadership.echoed(from, ack.readPosition());
    }

    @Override
    public void count() {
        List<Long> acknowledged = leadership.acknowledgedBy(node -> rules.counts(node, context.epoch()));
        long chosen = Math.min(leadership.lastSlot(), rules.chosenBy(acknowledged, context.epoch()));
        if (chosen > leadership.chosenUpTo()) {
            leadership.chosen(chosen);
        }
    }

    @Override
    public void advance() {
        learner.chooseVotes(leadership.chosenUpTo(), vote -> rules.mayMarkChosen(vote, ballot));
    }

    /**
     * Whether this leader could not fetch slots below its start for two timeouts. The nodes that knew them to be chosen
     * may be gone; a new phase 1 finds out what the voters have. Also if it needs a snapshot: then a current node should lead.
     */
    @Override
    public boolean isStranded() {
        if (learner.isFetching() && learner.chosenUpTo() < startSlot - 1) {
            return true;
        }
        if (learner.chosenUpTo() > chosenBefore || learner.chosenUpTo() >= startSlot - 1) {
            chosenBefore = learner.chosenUpTo();
            learnedAt = context.now();
        }
        return context.now() - learnedAt >= 2 * context.timeouts().durableAnswerTicks();
    }

    // ---- sending ----

    private Peer peer(int node) {
        Peer peer = peers.get(node);
        if (peer == null) {
            throw new IllegalArgumentException("node " + node + " is no member");
        }
        return peer;
    }

    @Override
    public boolean hasNews(int node) {
        return peer(node).next <= leadership.lastSlot() && leadership.mayStreamTo(node);
    }

    @Override
    public void sendEntries(int node) {
        Peer peer = peer(node);
        peer.next = Math.max(peer.next, votes.floor() + 1);
        while (hasNews(node)) {
            List<Message.ValueId> again = takeHeld(peer);
            List<Entry> entries = takeFrom(peer);
            if (again.isEmpty() && entries.isEmpty()) {
                return;
            }
            leadership.sent(node, entries);
            long commitUpTo = leadership.commitToTell(node);
            context.send(
                    node,
                    new PaxosMessage.Accept(ballot, startSlot, again, entries, commitUpTo, leadership.readPosition()));
        }
    }

    /** The next slots for a peer whose values it already has. */
    private List<Message.ValueId> takeHeld(Peer peer) {
        List<Message.ValueId> held = new ArrayList<>();
        Entry entry = votes.entry(peer.next);
        while (entry != null && peer.next <= leadership.lastSlot() && peer.holds(entry)) {
            held.add(new Message.ValueId(entry.slot(), entry.hash()));
            entry = votes.entry(++peer.next);
        }
        return held;
    }

    /** The next entries for a peer, up to the size of a message. */
    private List<Entry> takeFrom(Peer peer) {
        List<Entry> entries = new ArrayList<>();
        int bytes = 0;
        while (peer.next <= leadership.lastSlot() && bytes < context.settings().messageBytes()) {
            Entry entry = votes.entry(peer.next);
            if (entry == null) {
                break;
            }
            if (!entries.isEmpty() && peer.holds(entry)) {
                break;
            }
            // A chosen entry fetched from a peer may have an older ballot; its value is the same in this one.
            entries.add(entry.under(ballot));
            bytes += entry.weight();
            peer.next++;
        }
        return entries;
    }

    @Override
    public void sendHeartbeat(int node) {
        Map.Entry<Long, Hash128> hash = leadership.newestHash();
        context.send(
                node,
                new PaxosMessage.Heartbeat(
                        ballot,
                        startSlot,
                        leadership.lastSlot(),
                        leadership.commitToTell(node),
                        leadership.readPosition(),
                        leadership.isHappy(),
                        hash.getKey(),
                        hash.getValue()));
    }

    /**
     * Connections keep the order. When the answer to this heartbeat arrives, everything sent before it has arrived or
     * is lost.
     */
    @Override
    public void sendRegularHeartbeat(int node) {
        Peer peer = peer(node);
        if (peer.probe < 0) {
            peer.probe = leadership.readPosition();
            peer.probedUpTo = peer.next - 1;
        }
        sendHeartbeat(node);
    }
}
