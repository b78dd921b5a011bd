package io.metroon.consensus.raft;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.Entry;
import io.metroon.consensus.Position;
import io.metroon.consensus.Vote;
import io.metroon.consensus.epoch.EpochConfig;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/**
 * The rules on which safety depends; stateless. Tests override one at a time and expect the simulator to notice.
 * Sections are those of the extended Raft paper.
 */
public class RaftRules {
    /** The rules of the paper. */
    public static final RaftRules PAPER = new RaftRules();

    /** For {@link #PAPER}, and for subclasses that break a rule. */
    protected RaftRules() {}

    /** One vote a term, for the first candidate that asks; none in a term that is over. Section 5.2. */
    public boolean mayGrantVote(Ballot candidate, Ballot promised) {
        boolean free = promised.node() == 0 || promised.node() == candidate.node();
        return candidate.round() > promised.round() || (candidate.round() == promised.round() && free);
    }

    /**
     * The voter's own log must not be more up to date than the candidate's. Section 5.4.1. If compaction has left no
     * term to compare, it is enough that the candidate knows everything to be chosen that the voter has.
     *
     * @param candidate where the candidate's log ends
     * @param chosenUpTo the candidate's chosen prefix
     * @param own where the voter's log ends
     */
    public boolean isUpToDate(Position candidate, long chosenUpTo, Position own) {
        if (!candidate.isKnown() || !own.isKnown()) {
            return chosenUpTo >= own.slot();
        }
        return candidate.term() > own.term() || (candidate.term() == own.term() && candidate.slot() >= own.slot());
    }

    /** A damaged log never counts as a shorter one: a node that doesn't know where its log ends doesn't vote. */
    public boolean knowsItsEnd(boolean endDamaged) {
        return !endDamaged;
    }

    /** A leader never changes its log, so it must be able to read all of it. */
    public boolean mayStand(boolean damaged) {
        return !damaged;
    }

    /** A vote is sent or counted, and a term used, only once it is durable. Figure 2, persistent state. */
    public long voteGate(long promisedLsn) {
        return promisedLsn;
    }

    /** Whether a node's votes and acknowledgements count. */
    public boolean counts(int node, EpochConfig epoch) {
        return epoch.isVoter(node);
    }

    /**
     * A leader needs q1 votes, and also a majority, so that a term has one leader even with flexible quorums. Section
     * 5.2.
     */
    public boolean isElected(Collection<Integer> nodes, EpochConfig epoch) {
        long votes = nodes.stream().filter(node -> counts(node, epoch)).count();
        return votes >= Math.max(epoch.phase1Quorum(), epoch.voterCount() / 2 + 1);
    }

    /** A node obeys a leader unless its term is over. Section 5.1. */
    public boolean mayObey(Ballot leader, Ballot promised) {
        return leader.round() >= promised.round();
    }

    /**
     * The consistency check: the follower's log has an entry of the same term in the slot before the new entries.
     * Section 5.3.
     *
     * @param held what the follower has in that slot
     */
    public boolean matches(Vote held, Position prev) {
        return held.hasValue() && held.ballot().round() == prev.term();
    }

    /**
     * If an existing entry has another term than the new one for its slot, it and all that follow are removed. Section
     * 5.3.
     */
    public boolean conflicts(Vote held, Entry entry) {
        return held.ballot().round() != entry.ballot().round();
    }

    /** Whether a truncation is recorded on disk, so that the entries don't return after a restart. */
    public boolean recordsTruncation() {
        return true;
    }

    /** The highest slot that q2 voters have. Section 5.3, with the quorum of Flexible Paxos. */
    public long heldBy(List<Long> acknowledged, EpochConfig epoch) {
        if (acknowledged.size() < epoch.phase2Quorum()) {
            return 0;
        }
        Long[] rising = acknowledged.toArray(new Long[0]);
        Arrays.sort(rising);
        return rising[rising.length - epoch.phase2Quorum()];
    }

    /**
     * Only entries of the leader's own term are committed by counting acknowledgements; older entries are committed
     * with them. Section 5.4.2.
     */
    public boolean mayCommit(Ballot entry, Ballot leader) {
        return entry.round() == leader.round();
    }

    /** A follower commits only entries that it has in common with the leader's log. Section 5.3. */
    public long committedHere(long commitUpTo, long matchedUpTo) {
        return Math.min(commitUpTo, matchedUpTo);
    }

    /** Nothing is proposed after a seal, as it would be void. */
    public boolean mayPropose(long sealSlot) {
        return sealSlot == 0;
    }
}
