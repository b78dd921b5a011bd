package io.metroon.consensus.paxos;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.EngineMessage;
import io.metroon.consensus.Entry;
import io.metroon.consensus.LogRecord;
import io.metroon.consensus.Message;
import io.metroon.consensus.PaxosMessage;
import io.metroon.consensus.SlotRange;
import io.metroon.consensus.TraceEvent;
import io.metroon.consensus.Vote;
import io.metroon.consensus.engine.CoreContext;
import io.metroon.consensus.engine.VoteTable;
import java.util.ArrayList;
import java.util.List;

/**
 * Promises and votes.
 *
 * <p>Invariants: {@code promised} never decreases; no vote has a ballot above it; the ballot of a slot's vote never
 * decreases; a message on which another node may rely is sent only when the record it depends on is durable.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
final class Acceptor {
    private final CoreContext context;
    private final PaxosRules rules;
    private final VoteTable votes;
    private Ballot promised;
    private long promisedLsn;

    /** The ballot whose entries are being received, and the last slot up to which this node has voted in it. */
    private Ballot receiving = Ballot.NONE;

    private long receivedUpTo;

    Acceptor(CoreContext context, PaxosRules rules, VoteTable votes, Ballot promised) {
        this.context = context;
        this.rules = rules;
        this.votes = votes;
        this.promised = promised;
    }

    Ballot promised() {
        return promised;
    }

    /** The LSN from which the promise is durable. */
    long promisedLsn() {
        return promisedLsn;
    }

    long receivedUpTo() {
        return receivedUpTo;
    }

    /** Promises a ballot. Returns the LSN from which the promise and every earlier vote are durable. */
    long promise(Ballot ballot) {
        if (promised.isBelow(ballot)) {
            promised = ballot;
            promisedLsn = context.append(new LogRecord.Promised(context.epoch().epoch(), ballot));
        }
        return promisedLsn;
    }

    /**
     * Phase 1b. The log is one ordered file, so once the promise is durable all votes listed are durable too. A
     * candidate that is this node itself also gets the values.
     */
    void onPrepare(int from, PaxosMessage.Prepare prepare, long chosenUpTo) {
        promise(prepare.ballot());
        List<SlotRange> faults = votes.faultsAbove(chosenUpTo);
        boolean own = from == context.self();
        List<Vote> above = votes.above(chosenUpTo);
        List<List<Vote>> parts =
                split(own ? above : above.stream().map(rules::reported).toList());
        long after = chosenUpTo;
        for (List<Vote> part : parts) {
            boolean last = part == parts.get(parts.size() - 1);
            long through = last ? Long.MAX_VALUE : part.get(part.size() - 1).slot();
            context.sendAfter(
                    context.lastLsn(),
                    from,
                    new PaxosMessage.Promise(prepare.ballot(), after, through, chosenUpTo, List.copyOf(part), faults));
            after = through;
        }
    }

    /** Splits votes into parts of the size of a message; returns at least one part. */
    private List<List<Vote>> split(List<Vote> listed) {
        List<List<Vote>> parts = new ArrayList<>();
        List<Vote> part = new ArrayList<>();
        int bytes = 0;
        for (Vote vote : listed) {
            Entry entry = vote.entry();
            int size = entry == null ? 64 : entry.weight();
            if (!part.isEmpty() && bytes + size > context.settings().messageBytes()) {
                parts.add(part);
                part = new ArrayList<>();
                bytes = 0;
            }
            part.add(vote);
            bytes += size;
        }
        parts.add(part);
        return parts;
    }

    /**
     * Phase 2b for the entries of one message. The caller has promised the ballot.
     *
     * @param hasRoom whether this node may vote in slots after the last that it holds; skipped entries are sent again
     */
    void onAccept(PaxosMessage.Accept accept, long chosenUpTo, boolean hasRoom) {
        for (Message.ValueId value : accept.again()) {
            Entry held = votes.entry(value.slot());
            // A value that was lost since it was reported is skipped. The leader sends it in full.
            if (value.slot() > chosenUpTo && held != null && held.hash().equals(value.hash())) {
                vote(held.under(accept.ballot()));
            }
        }
        long last = hasRoom ? Long.MAX_VALUE : votes.lastSlot(chosenUpTo);
        for (Entry entry : accept.entries()) {
            // A chosen value can't change, so a vote for it is unnecessary.
            if (entry.slot() > chosenUpTo && entry.slot() <= last) {
                vote(entry);
            }
        }
        received(accept.ballot(), accept.startSlot(), chosenUpTo);
    }

    /** Votes for an entry; a repeated vote is ignored. The caller has checked the promise. */
    long vote(Entry entry) {
        Vote before = votes.get(entry.slot());
        boolean repeated =
                before != null && before.hasValue() && before.ballot().equals(entry.ballot());
        if (!repeated) {
            votes.put(Vote.of(entry));
            context.append(new LogRecord.Accepted(context.epoch().epoch(), entry));
        }
        return context.lastLsn();
    }

    /**
     * A chosen entry as it is recorded in place of this node's vote. A peer may have the value from a lower ballot. If a disk later loses
     * all but the identity of the record, it must still outrank votes for other values that are older than this node's.
     */
    Entry learned(Entry entry) {
        Vote vote = votes.get(entry.slot());
        if (vote == null || !vote.isBallotIntact() || !vote.hash().equals(entry.hash())) {
            return entry;
        }
        return entry.ballot().isBelow(vote.ballot()) ? entry.under(vote.ballot()) : entry;
    }

    /** Moves the end of the prefix voted for in a ballot as far as votes and chosen slots reach. */
    void received(Ballot ballot, long startSlot, long chosenUpTo) {
        if (!ballot.equals(receiving)) {
            receiving = ballot;
            receivedUpTo = startSlot - 1;
        }
        receivedUpTo = Math.max(receivedUpTo, chosenUpTo);
        while (isHeldUnder(ballot, receivedUpTo + 1)) {
            receivedUpTo++;
        }
    }

    private boolean isHeldUnder(Ballot ballot, long slot) {
        Vote vote = votes.get(slot);
        return vote != null && vote.hasValue() && vote.ballot().equals(ballot);
    }

    /** Rejects a ballot and names the promise, once it is durable. */
    void reject(int from, Ballot ballot) {
        context.sendAfter(promisedLsn, from, new PaxosMessage.Reject(ballot, promised));
    }

    /** Asks peers for values that this node voted for and its disk lost. */
    void repairVotes(long chosenUpTo) {
        for (Vote vote : votes.damagedAbove(chosenUpTo, 16)) {
            for (int peer : context.peers()) {
                context.send(peer, new EngineMessage.ValueRequest(vote.slot(), vote.ballot(), vote.hash()));
            }
        }
    }

    /** A peer sent a value that was lost. Records the same vote again, with the value. */
    void onValue(Entry entry) {
        Vote vote = votes.get(entry.slot());
        if (vote != null && vote.state() == Vote.State.ID_ONLY && vote.hash().equals(entry.hash())) {
            Entry repaired = entry.under(vote.ballot());
            votes.put(Vote.of(repaired));
            context.append(new LogRecord.Accepted(context.epoch().epoch(), repaired));
            context.trace(TraceEvent.VOTE_REPAIRED, entry.slot());
        }
    }

    /** Sends a value to a node whose disk lost it. */
    void onValueRequest(int from, EngineMessage.ValueRequest request) {
        Entry entry = votes.entry(request.slot());
        if (entry != null && entry.hash().equals(request.hash())) {
            context.send(from, new EngineMessage.ValueResponse(entry.under(request.ballot())));
        }
    }
}
