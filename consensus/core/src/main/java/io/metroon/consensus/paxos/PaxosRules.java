package io.metroon.consensus.paxos;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.Entry;
import io.metroon.consensus.Vote;
import io.metroon.consensus.epoch.EpochConfig;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The rules on which safety depends; stateless. Tests override one at a time and expect the simulator to notice. */
public class PaxosRules {
    /** The rules of the papers. */
    public static final PaxosRules PAPER = new PaxosRules();

    /** For {@link #PAPER}, and for subclasses that break a rule. */
    protected PaxosRules() {}

    /** P1a: an acceptor promises any ballot that is not below its newest promise. Paxos Made Simple, section 2.2. */
    public boolean mayPromise(Ballot ballot, Ballot promised) {
        return !ballot.isBelow(promised);
    }

    /** P1: an acceptor votes unless it has promised a higher ballot. Paxos Made Simple, section 2.2. */
    public boolean mayAccept(Ballot ballot, Ballot promised) {
        return !ballot.isBelow(promised);
    }

    /** A vote in a ballot is also a promise of it. */
    public Ballot promiseAfterVote(Ballot ballot, Ballot promised) {
        return ballot.isBelow(promised) ? promised : ballot;
    }

    /**
     * How a vote is reported to a candidate: with the hash only, because most candidates have the value and ask for
     * those that they lack. A vote known to be chosen decides the slot alone and keeps its value; so does an entry
     * without a payload.
     */
    public Vote reported(Vote vote) {
        Entry entry = vote.entry();
        boolean byHash = vote.state() == Vote.State.VALUE && entry != null && entry.payload().length > 0;
        return byHash ? Vote.idOnly(vote.slot(), vote.ballot(), vote.hash()) : vote;
    }

    /** The start of a candidate's timeout, which begins again whenever promises or values arrive. */
    public long waitsSince(long preparedAt, long progressAt) {
        return progressAt;
    }

    /**
     * Whether entries that a member lacks were lost. Connections keep the order, so they were if they had been sent
     * before a heartbeat that it has answered. Later ones may still arrive.
     */
    public boolean isLost(long receivedUpTo, long sentBeforeHeartbeat, long sentUpTo) {
        return receivedUpTo < sentBeforeHeartbeat;
    }

    /** Whether a node's votes count. */
    public boolean counts(int node, EpochConfig epoch) {
        return epoch.isVoter(node);
    }

    /**
     * Nothing is proposed after a seal, as it would be void.
     *
     * @param sealSlot of the seal that this leader proposed or found; 0 for none
     */
    public boolean mayPropose(long sealSlot) {
        return sealSlot == 0;
    }

    /**
     * Whether a leader may go on after it has learned what is chosen in one of its slots. Only a higher ballot can choose another value than
     * its own, and it would go on to vote over chosen entries. The entry's ballot doesn't tell: a peer may hold the value from a lower one.
     *
     * @param own what the leader has proposed in that slot, or has yet to recover there
     */
    public boolean mayLeadOn(Optional<Entry> own, Entry chosen) {
        return own.isPresent() && own.get().hash().equals(chosen.hash());
    }

    /** Phase 1 is complete with the promises of q1 voters. Flexible Paxos, section 3. */
    public boolean isPhase1Quorum(Collection<Integer> nodes, EpochConfig epoch) {
        return nodes.stream().filter(epoch::isVoter).count() >= epoch.phase1Quorum();
    }

    /**
     * The end of the chosen prefix: the highest slot that q2 voters have accepted in the leader's ballot. Flexible
     * Paxos, section 3.
     *
     * @param acknowledged for each voter, the last slot up to which it has durably accepted everything in the leader's
     *     ballot
     */
    public long chosenBy(List<Long> acknowledged, EpochConfig epoch) {
        if (acknowledged.size() < epoch.phase2Quorum()) {
            return 0;
        }
        Long[] rising = acknowledged.toArray(new Long[0]);
        Arrays.sort(rising);
        return rising[rising.length - epoch.phase2Quorum()];
    }

    /**
     * If a leader says that a slot is chosen, the value of a vote is the chosen one only if the vote has the leader's
     * ballot. A ballot proposes one value for a slot; an older vote may have another.
     */
    public boolean mayMarkChosen(Vote vote, Ballot announcedUnder) {
        return vote.hasValue()
                && (vote.state() == Vote.State.CHOSEN || vote.ballot().equals(announcedUnder));
    }

    /**
     * P2c: the value to propose for a slot, given the reports of a phase-1 quorum. Paxos Made Simple, section 2.2,
     * extended to disks that lose votes: a damaged vote never counts as "no vote".
     *
     * @param reports one for each voter that promised; empty if it never voted
     */
    public Choice choose(List<Optional<Vote>> reports, EpochConfig epoch) {
        Optional<Vote> chosen = withValue(reports, Vote.State.CHOSEN);
        if (chosen.isPresent()) {
            return Choice.propose(chosen.get());
        }
        long intact = reports.stream()
                .filter(report -> report.map(Vote::isBallotIntact).orElse(true))
                .count();
        if (intact < epoch.phase1Quorum()) {
            return Choice.BLOCKED;
        }
        Ballot highest =
                highestBallot(reports.stream().flatMap(Optional::stream).toList());
        if (highest.equals(Ballot.NONE)) {
            return Choice.NOTHING;
        }
        Optional<Vote> vote = votesAt(reports, highest).filter(Vote::hasValue).findFirst();
        return vote.map(Choice::propose).orElseGet(() -> chooseWithoutDamaged(reports, highest, epoch));
    }

    /**
     * The value with the highest ballot is not available. If q1 reports are undamaged and all below that ballot, the
     * value was not chosen, because any phase-2 quorum for it would include one of those voters.
     */
    private Choice chooseWithoutDamaged(List<Optional<Vote>> reports, Ballot damaged, EpochConfig epoch) {
        List<Optional<Vote>> whole = reports.stream()
                .filter(report -> report.map(
                                vote -> vote.hasValue() && vote.ballot().isBelow(damaged))
                        .orElse(true))
                .toList();
        if (whole.size() >= epoch.phase1Quorum()) {
            Choice choice = choose(whole, epoch);
            return new Choice(choice.kind(), choice.entry(), true);
        }
        return Choice.BLOCKED;
    }

    private static java.util.stream.Stream<Vote> votesAt(List<Optional<Vote>> reports, Ballot ballot) {
        return reports.stream()
                .flatMap(Optional::stream)
                .filter(vote -> vote.ballot().equals(ballot));
    }

    private static Optional<Vote> withValue(List<Optional<Vote>> reports, Vote.State state) {
        return reports.stream()
                .flatMap(Optional::stream)
                .filter(vote -> vote.state() == state && vote.hasValue())
                .findFirst();
    }

    /** The highest ballot among the votes, {@link Ballot#NONE} if there are none. */
    protected Ballot highestBallot(List<Vote> votes) {
        return votes.stream().map(Vote::ballot).max(Comparator.naturalOrder()).orElse(Ballot.NONE);
    }

    /**
     * The decision of phase 1 about a slot.
     *
     * @param kind what to do
     * @param entry the value, for {@link Kind#PROPOSE}
     * @param withoutDamaged whether a damaged vote was shown to be irrelevant
     */
    public record Choice(Kind kind, Optional<Entry> entry, boolean withoutDamaged) {
        /** Wait for more reports: any proposal might contradict a chosen value. */
        public static final Choice BLOCKED = new Choice(Kind.BLOCKED, Optional.empty(), false);
        /** No voter in the quorum has voted, so any value is safe. */
        public static final Choice NOTHING = new Choice(Kind.NOTHING, Optional.empty(), false);

        /** What to do with a slot. */
        public enum Kind {
            /** Propose this value. */
            PROPOSE,
            /** Any value may be proposed. */
            NOTHING,
            /** Wait for more reports. */
            BLOCKED
        }

        /** Proposes the value of a vote. */
        public static Choice propose(Vote vote) {
            return new Choice(Kind.PROPOSE, Optional.ofNullable(vote.entry()), false);
        }
    }
}
