package io.metroon.consensus.epoch;

import io.metroon.consensus.Ballot;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of one epoch: immutable, with fixed members. Quorum sizes follow Flexible Paxos, section 3: any
 * phase-1 quorum overlaps any phase-2 quorum, so {@code q1 + q2 > n}.
 *
 * @param epoch 1 or more
 * @param engine the protocol of the epoch
 * @param members sorted by node
 * @param phase1Quorum voters that must promise: q1
 * @param phase2Quorum voters that must accept: q2
 * @param firstLeader the voter that leads in round 0 without phase 1; 0 for none, as in a cluster's first epoch
 * @param startsAfter slot of the entry that sealed the previous epoch; 0 for a cluster's first epoch
 */
public record EpochConfig(
        long epoch,
        Engine engine,
        List<Member> members,
        int phase1Quorum,
        int phase2Quorum,
        int firstLeader,
        long startsAfter) {
    /** The consensus protocol. */
    public enum Engine {
        /** Multi-Paxos. */
        PAXOS,
        /** Raft. */
        RAFT
    }

    /**
     * Checks the members and the quorums.
     *
     * @throws IllegalArgumentException naming what is wrong
     */
    public EpochConfig {
        members = members.stream()
                .sorted((a, b) -> Integer.compare(a.node(), b.node()))
                .toList();
        long voters = members.stream().filter(Member::isVoter).count();
        if (members.stream().map(Member::node).distinct().count() != members.size()) {
            throw new IllegalArgumentException("two members have the same node number");
        }
        if (phase1Quorum < 1 || phase2Quorum < 1 || phase1Quorum > voters || phase2Quorum > voters) {
            throw new IllegalArgumentException("quorums " + phase1Quorum + " and " + phase2Quorum
                    + " must lie between 1 and the number of voters, " + voters);
        }
        if (phase1Quorum + phase2Quorum <= voters) {
            throw new IllegalArgumentException("quorums " + phase1Quorum + " and " + phase2Quorum
                    + " need not overlap among " + voters + " voters: their sum must exceed that number");
        }
    }

    /** An epoch without a first leader. */
    public EpochConfig(long epoch, Engine engine, List<Member> members, int phase1Quorum, int phase2Quorum) {
        this(epoch, engine, members, phase1Quorum, phase2Quorum, 0, 0);
    }

    /**
     * The default quorums: majorities, with two exceptions. With an even number of voters from four on, phase 2 needs
     * one fewer than phase 1. With two voters both phases need both, so that every acknowledged write is on two disks.
     */
    public static EpochConfig ofMajorities(long epoch, Engine engine, List<Member> members) {
        int voters = (int) members.stream().filter(Member::isVoter).count();
        int phase1 = voters / 2 + 1;
        int phase2 = voters == 2 ? 2 : voters + 1 - phase1;
        return new EpochConfig(epoch, engine, members, phase1, phase2);
    }

    /** The same configuration with this first leader. */
    public EpochConfig ledFirstBy(int node) {
        return new EpochConfig(epoch, engine, members, phase1Quorum, phase2Quorum, node, startsAfter);
    }

    /** The same configuration, beginning after the seal at this slot. */
    public EpochConfig startingAfter(long slot) {
        return new EpochConfig(epoch, engine, members, phase1Quorum, phase2Quorum, firstLeader, slot);
    }

    /** The voters, sorted by node. */
    public Stream<Member> voters() {
        return members.stream().filter(Member::isVoter);
    }

    /** The number of voters: n. */
    public int voterCount() {
        int count = 0;
        for (Member member : members) {
            count += member.isVoter() ? 1 : 0;
        }
        return count;
    }

    /**
     * The smallest number of voters that overlaps every phase-1 quorum: n - q1 + 1. That many confirm a leader for
     * reads.
     */
    public int blockSize() {
        return voterCount() - phase1Quorum + 1;
    }

    /** The member with this number. */
    public Optional<Member> member(int node) {
        return Optional.ofNullable(find(node));
    }

    /** Whether the node is a member with this data directory. */
    public boolean lists(int node, StoreId store) {
        Member member = find(node);
        return member != null && member.store().equals(store);
    }

    /** Whether the node may lead in the epoch. */
    public boolean mayLead(int node) {
        Member member = find(node);
        return member != null && member.mayLead();
    }

    /** Whether this node votes in the epoch. */
    public boolean isVoter(int node) {
        Member member = find(node);
        return member != null && member.isVoter();
    }

    /** A loop, not a stream: it runs for every message. */
    private @Nullable Member find(int node) {
        for (Member member : members) {
            if (member.node() == node) {
                return member;
            }
        }
        return null;
    }

    /**
     * The ballot that the first leader owns without an election.
     *
     * @deprecated use {@link Ballot#firstOf}
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester") // The core depends on no library for the annotation.
    public Ballot firstBallot() {
        return Ballot.firstOf(this);
    }
}
