package io.metroon.consensus.raft;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.CoreView.Role;
import io.metroon.consensus.EngineMessage;
import io.metroon.consensus.Entry;
import io.metroon.consensus.Hash128;
import io.metroon.consensus.Message;
import io.metroon.consensus.Position;
import io.metroon.consensus.RaftMessage;
import io.metroon.consensus.TraceEvent;
import io.metroon.consensus.engine.CoreContext;
import io.metroon.consensus.engine.ElectedEngine;
import io.metroon.consensus.engine.Engine;
import io.metroon.consensus.engine.Learner;
import io.metroon.consensus.engine.VoteTable;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Raft on one node in one epoch. Passes each event to {@link RaftLeader} or {@link RaftLog}. A candidate has the role
 * {@link Role#PREPARING}.
 *
 * <p>Invariant: a node leads or is a candidate only in its current term, after voting for itself.
 */
public final class RaftCore extends ElectedEngine<RaftLeader> implements RaftMessage.Handler, EngineMessage.Handler {
    private final RaftRules rules;
    private final RaftLog log;
    private final Set<Integer> granted = new TreeSet<>();
    private Ballot standing = Ballot.NONE;
    private long standingSince;
    /** When this candidate gives up its term early, because the vote seems to be split. */
    private long splitEndsAt = Long.MAX_VALUE;

    private long committedHere;

    private RaftCore(CoreContext context, VoteTable votes, Learner learner, RaftRules rules, Origin origin) {
        super(context, votes, learner, origin);
        this.rules = rules;
        log = new RaftLog(context, rules, votes, learner, origin.promised());
        begin(origin);
    }

    /** Creates engines with these rules. */
    public static Engine.Factory factory(RaftRules rules) {
        return (context, votes, learner, origin) -> new RaftCore(context, votes, learner, rules, origin);
    }

    @Override
    protected Ballot promised() {
        return log.promised();
    }

    @Override
    protected long promisedLsn() {
        return log.promisedLsn();
    }

    // ---- elections ----

    @Override
    protected void leadAtOnce() {
        lead(Ballot.firstOf(context.epoch()));
    }

    @Override
    protected boolean mayStand() {
        boolean may = rules.mayStand(log.isDamaged()) && rules.knowsItsEnd(log.isEndDamaged());
        if (!may) {
            context.trace(TraceEvent.HELD_BACK_BY_DAMAGE, log.last().slot());
        }
        return may;
    }

    @Override
    protected void probe() {
        if (mayStand()) {
            beProbing();
            election.probe(learner.chosenUpTo(), log.last());
            standIfWanted();
        } else {
            election.retrySoon();
        }
    }

    @Override
    protected void standIfWanted() {
        if (role() == Role.PROBING && rules.isElected(election.inFavour(), context.epoch())) {
            stand();
        }
    }

    @Override
    protected void stand() {
        election.saw(log.promised());
        standing = election.highestSeen().next(context.self());
        election.saw(standing);
        bePreparing();
        standingSince = context.now();
        splitEndsAt = Long.MAX_VALUE;
        granted.clear();
        context.trace(TraceEvent.PREPARED, learner.chosenUpTo() + 1);
        // No other node learns of the term, and no vote counts in it, before this node's own vote is durable.
        long lsn = rules.voteGate(log.promise(standing));
        RaftMessage.RequestVote request = new RaftMessage.RequestVote(standing, learner.chosenUpTo(), log.last());
        context.voterPeers().forEach(peer -> context.sendAfter(lsn, peer, request));
        context.sendAfter(
                lsn, context.self(), new RaftMessage.VoteReply(standing, true, standing, learner.chosenUpTo()));
    }

    @Override
    protected void tickCandidate() {
        if (context.now() >= splitEndsAt) {
            follow(0);
            election.suspectLeader();
        } else if (waitedTicks(standingSince) >= context.timeouts().durableAnswerTicks()) {
            giveWay();
        }
    }

    /**
     * Another node runs in this candidate's term. If no third node decides soon, the one with the higher number runs again, and the
     * other is still waiting and votes for it. Otherwise both would wait for a whole election timeout.
     */
    private void metRival(int rival) {
        if (rival < context.self()) {
            int ticks = Math.max(1, context.settings().electionTimeoutTicks() / 8);
            splitEndsAt = Math.min(
                    splitEndsAt, context.now() + ticks + context.timeouts().diskTicks());
        }
    }

    private void lead(Ballot ballot) {
        RaftLeader leader = new RaftLeader(context, rules, log, votes, learner, ballot);
        lead(leader, leader.firstSlot());
    }

    @Override
    protected void endCandidacy() {
        standing = Ballot.NONE;
    }

    // ---- chosen entries ----

    @Override
    protected void repair() {
        log.repair();
    }

    @Override
    public void durable(long lsn) {
        log.onDurable(lsn);
        super.durable(lsn);
    }

    @Override
    public void advance() {
        learner.chooseVotes(committedHere, vote -> true);
        RaftLeader leader = leading();
        if (leader != null) {
            leader.advance();
        }
    }

    @Override
    public Entry learning(Entry entry) {
        long term = log.promised().round();
        log.learning(entry);
        if (log.promised().round() > term) {
            election.saw(log.promised());
            follow(0);
        }
        return entry;
    }

    @Override
    public void installing(long slot, Hash128 runningHash) {
        log.installing(slot, runningHash);
    }

    // ---- messages: elections ----

    @Override
    public void received(int from, Message message) {
        if (message instanceof RaftMessage mine) {
            mine.dispatch(from, this);
        } else if (message instanceof EngineMessage common) {
            common.dispatch(from, this);
        }
    }

    @Override
    public void on(int from, EngineMessage.Probe probe) {
        learner.heardOf(from, probe.chosenUpTo());
        answerProbe(from, probe, wouldElect(probe.chosenUpTo(), probe.last()));
    }

    private boolean wouldElect(long chosenUpTo, Position candidate) {
        if (!rules.knowsItsEnd(log.isEndDamaged())) {
            context.trace(TraceEvent.HELD_BACK_BY_DAMAGE, candidate.slot());
            return false;
        }
        return rules.isUpToDate(candidate, chosenUpTo, log.last());
    }

    @Override
    public void on(int from, EngineMessage.ProbeReply reply) {
        onProbeReply(from, reply);
    }

    @Override
    public void on(int from, RaftMessage.RequestVote request) {
        Ballot candidate = request.ballot();
        learner.heardOf(from, request.chosenUpTo());
        election.saw(candidate);
        if (context.leaseForbids(from)) {
            return;
        }
        boolean upToDate = wouldElect(request.chosenUpTo(), request.last());
        boolean granted = upToDate && rules.mayGrantVote(candidate, log.promised());
        if (candidate.round() > log.promised().round()) {
            follow(0);
            log.enterTerm(candidate.round());
        } else if (role() == Role.PREPARING && candidate.round() == standing.round()) {
            metRival(from);
        }
        if (granted) {
            log.promise(candidate);
            election.promised();
        } else if (!upToDate) {
            context.trace(TraceEvent.VOTE_REFUSED, request.last().slot());
        }
        context.sendAfter(
                rules.voteGate(log.promisedLsn()),
                from,
                new RaftMessage.VoteReply(candidate, granted, log.promised(), learner.chosenUpTo()));
    }

    @Override
    public void on(int from, RaftMessage.VoteReply reply) {
        learner.heardOf(from, reply.chosenUpTo());
        election.saw(reply.promised());
        if (role() != Role.PREPARING || !reply.ballot().equals(standing)) {
            return;
        }
        if (reply.granted()) {
            granted.add(from);
            if (rules.isElected(granted, context.epoch())) {
                lead(standing);
            }
        } else if (reply.promised().round() > standing.round()) {
            giveWay();
        }
    }

    @Override
    public void on(int from, EngineMessage.Transfer transfer) {
        onTransfer(from, transfer);
    }

    // ---- messages: the log ----

    @Override
    public void on(int from, RaftMessage.AppendEntries message) {
        Ballot ballot = message.ballot();
        election.saw(ballot);
        if (!rules.mayObey(ballot, log.promised())) {
            reply(from, message, false, 0, log.promisedLsn(), 0);
            return;
        }
        if (ballot.round() > log.promised().round()) {
            log.promise(ballot);
        }
        obey(from, message.happy());
        learner.heardOf(from, message.commitUpTo());
        learner.comparison().compare(from, message.hashSlot(), message.runningHash());
        Optional<Long> parts = log.append(message);
        if (parts.isPresent()) {
            reply(from, message, false, parts.get(), log.promisedLsn(), log.durableUpTo());
        } else {
            if (!message.entries().isEmpty()) {
                learner.entriesArrived(context.epoch().startsAfter() + 1);
            }
            committedHere = rules.committedHere(message.commitUpTo(), log.matchedUpTo());
            advance();
            acknowledge(from, message);
        }
    }

    /**
     * Entries are acknowledged once they are durable. A heartbeat is answered at once, with what was durable before.
     */
    private void acknowledge(int from, RaftMessage.AppendEntries message) {
        long upTo = log.matchedUpTo();
        if (message.entries().isEmpty()) {
            reply(from, message, true, upTo, log.promisedLsn(), log.durableUpTo());
        }
        if (!message.entries().isEmpty() || log.durableUpTo() < upTo) {
            reply(from, message, true, upTo, log.matchedLsn(), upTo);
        }
    }

    private void reply(
            int to,
            RaftMessage.AppendEntries message,
            boolean matched,
            long receivedUpTo,
            long afterLsn,
            long ackUpTo) {
        Ballot mine = log.promised();
        Message answer = new RaftMessage.AppendReply(
                message.ballot(), mine, matched, ackUpTo, receivedUpTo, message.readPosition(), learner.applied());
        context.sendAfter(Math.max(afterLsn, log.promisedLsn()), to, answer);
    }

    @Override
    public void on(int from, RaftMessage.AppendReply reply) {
        election.saw(reply.promised());
        RaftLeader leader = leading();
        if (leader == null
                || reply.ballot().round() != leader.leadership().ballot().round()) {
            return;
        }
        if (reply.promised().round() > leader.leadership().ballot().round()) {
            giveWay();
        } else {
            leader.onReply(from, reply);
        }
    }

    @Override
    public void on(int from, EngineMessage.ValueRequest request) {
        log.onValueRequest(from, request);
    }

    @Override
    public void on(int from, EngineMessage.ValueResponse response) {
        log.onValue(response.entry());
    }
}
