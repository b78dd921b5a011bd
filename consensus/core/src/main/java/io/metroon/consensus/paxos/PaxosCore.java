package io.metroon.consensus.paxos;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.CoreView.Role;
import io.metroon.consensus.EngineMessage;
import io.metroon.consensus.Entry;
import io.metroon.consensus.Hash128;
import io.metroon.consensus.Message;
import io.metroon.consensus.PaxosMessage;
import io.metroon.consensus.Position;
import io.metroon.consensus.TraceEvent;
import io.metroon.consensus.engine.CoreContext;
import io.metroon.consensus.engine.ElectedEngine;
import io.metroon.consensus.engine.Engine;
import io.metroon.consensus.engine.Learner;
import io.metroon.consensus.engine.VoteTable;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Multi-Paxos on one node in one epoch. Passes each event to {@link Phase1}, {@link PaxosLeader} (phase 2) or {@link
 * Acceptor} (votes).
 *
 * <p>Invariants: at most one of {@code phase1} and the leader is present, according to the role; a node leads or is a
 * candidate only in the ballot that it has promised itself.
 */
public final class PaxosCore extends ElectedEngine<PaxosLeader> implements PaxosMessage.Handler, EngineMessage.Handler {
    private final PaxosRules rules;
    private final Acceptor acceptor;
    private final MissingValues values;
    private @Nullable Phase1 phase1;
    private Ballot announcedUnder = Ballot.NONE;
    private long announcedUpTo;

    private PaxosCore(CoreContext context, VoteTable votes, Learner learner, PaxosRules rules, Origin origin) {
        super(context, votes, learner, origin);
        this.rules = rules;
        acceptor = new Acceptor(context, rules, votes, origin.promised());
        values = new MissingValues(context);
        begin(origin);
    }

    /** Creates engines with these rules. */
    public static Engine.Factory factory(PaxosRules rules) {
        return (context, votes, learner, origin) -> new PaxosCore(context, votes, learner, rules, origin);
    }

    @Override
    protected Ballot promised() {
        return acceptor.promised();
    }

    @Override
    protected long promisedLsn() {
        return acceptor.promisedLsn();
    }

    // ---- elections ----

    @Override
    protected void leadAtOnce() {
        lead(
                new Phase1.Outcome(context.epoch().startsAfter() + 1, List.of(), Map.of()),
                Ballot.firstOf(context.epoch()));
    }

    @Override
    protected void probe() {
        beProbing();
        election.probe(learner.chosenUpTo(), Position.UNSAID);
        standIfWanted();
    }

    @Override
    protected void standIfWanted() {
        if (role() == Role.PROBING && rules.isPhase1Quorum(election.inFavour(), context.epoch())) {
            stand();
        }
    }

    /** Any voter may lead; it finds out in phase 1 what it lacks. But nothing is answered until it has fetched that. */
    @Override
    protected boolean mayStand() {
        return !learner.isFarBehind(learner.knownChosenUpTo());
    }

    /** Phase 1a. */
    @Override
    protected void stand() {
        election.saw(acceptor.promised());
        Ballot ballot = election.highestSeen().next(context.self());
        election.saw(ballot);
        bePreparing();
        phase1 = new Phase1(context, rules, values, ballot);
        context.trace(TraceEvent.PREPARED, learner.chosenUpTo() + 1);
        // A ballot is never reused: no other node learns of it before this node's own promise of it is durable.
        long lsn = acceptor.promise(ballot);
        PaxosMessage.Prepare prepare = new PaxosMessage.Prepare(ballot, learner.decidedUpTo() + 1);
        context.voterPeers().forEach(peer -> context.sendAfter(lsn, peer, prepare));
        acceptor.onPrepare(context.self(), prepare, learner.decidedUpTo());
    }

    @Override
    protected void tickCandidate() {
        Phase1 standing = phase1;
        if (standing != null
                && waitedTicks(standing.waitsSince()) >= context.timeouts().durableAnswerTicks()) {
            giveWay();
        } else if (values.isSettled()) {
            tryToLead();
        }
    }

    private void tryToLead() {
        Phase1 standing = phase1;
        if (standing != null) {
            standing.decide().ifPresent(outcome -> lead(outcome, standing.ballot()));
        }
    }

    private void lead(Phase1.Outcome outcome, Ballot ballot) {
        values.clear();
        learner.heardOf(context.self(), outcome.startSlot() - 1);
        lead(new PaxosLeader(context, rules, acceptor, votes, learner, outcome, ballot), outcome.startSlot());
    }

    @Override
    protected void endCandidacy() {
        phase1 = null;
    }

    // ---- chosen entries ----

    @Override
    protected void repair() {
        acceptor.repairVotes(learner.decidedUpTo());
    }

    @Override
    public void advance() {
        learner.chooseVotes(announcedUpTo, vote -> rules.mayMarkChosen(vote, announcedUnder));
        PaxosLeader leader = leading();
        if (leader != null) {
            leader.advance();
        }
    }

    @Override
    public Entry learning(Entry entry) {
        election.saw(entry.ballot());
        giveWayIfDeposedBy(entry);
        return acceptor.learned(entry);
    }

    @Override
    public void confirming(Entry entry) {
        giveWayIfDeposedBy(entry);
    }

    private void giveWayIfDeposedBy(Entry chosen) {
        PaxosLeader leader = leading();
        if (leader != null && leader.isDeposedBy(chosen)) {
            giveWay();
        }
    }

    @Override
    public void installing(long slot, Hash128 runningHash) {
        // Votes above a snapshot remain, as a later leader may need them. If the snapshot is ahead of this leader,
        // another node leads.
        PaxosLeader leader = leading();
        if (leader != null && leader.leadership().lastSlot() < slot) {
            giveWay();
        }
    }

    /** The leader of a ballot says that everything up to a slot is chosen. */
    private void committed(int from, Ballot ballot, long upTo) {
        learner.heardOf(from, upTo);
        announcedUpTo = ballot.equals(announcedUnder) ? Math.max(announcedUpTo, upTo) : upTo;
        announcedUnder = ballot;
        advance();
    }

    // ---- messages ----

    @Override
    public void received(int from, Message message) {
        if (message instanceof PaxosMessage mine) {
            mine.dispatch(from, this);
        } else if (message instanceof EngineMessage common) {
            common.dispatch(from, this);
        }
    }

    @Override
    public void on(int from, EngineMessage.Probe probe) {
        learner.heardOf(from, probe.chosenUpTo());
        // This costs no election: with this node's promise the candidate would have to catch up first in any case.
        answerProbe(from, probe, !learner.isFarAheadOf(probe.chosenUpTo()));
    }

    @Override
    public void on(int from, EngineMessage.ProbeReply reply) {
        // Earlier releases support a candidate however far behind it is.
        boolean ok = reply.ok() && !learner.isFarBehind(reply.chosenUpTo());
        onProbeReply(from, new EngineMessage.ProbeReply(reply.attempt(), ok, reply.promised(), reply.chosenUpTo()));
    }

    @Override
    public void on(int from, PaxosMessage.Prepare prepare) {
        election.saw(prepare.ballot());
        if (context.leaseForbids(from)) {
            return;
        }
        if (!rules.mayPromise(prepare.ballot(), acceptor.promised())) {
            acceptor.reject(from, prepare.ballot());
            return;
        }
        if (!prepare.ballot().equals(acceptor.promised())) {
            follow(0);
        }
        acceptor.onPrepare(from, prepare, learner.decidedUpTo());
        election.promised();
    }

    @Override
    public void on(int from, PaxosMessage.Promise promise) {
        learner.heardOf(from, promise.chosenUpTo());
        if (phase1 != null && promise.ballot().equals(phase1.ballot())) {
            phase1.onPromise(from, promise);
            tryToLead();
        }
    }

    @Override
    public void on(int from, PaxosMessage.Reject reject) {
        election.saw(reject.promised());
        Ballot mine = ownBallot();
        if (reject.ballot().equals(mine) && mine.isBelow(reject.promised())) {
            giveWay();
        }
    }

    /** The ballot in which this node leads or is a candidate. */
    private Ballot ownBallot() {
        PaxosLeader leader = leading();
        if (leader != null) {
            return leader.leadership().ballot();
        }
        return phase1 == null ? Ballot.NONE : phase1.ballot();
    }

    @Override
    public void on(int from, PaxosMessage.Accept accept) {
        if (!obeys(from, accept.ballot(), true)) {
            return;
        }
        learner.entriesArrived(accept.startSlot());
        acceptor.onAccept(accept, learner.decidedUpTo(), learner.hasRoomAbove());
        committed(from, accept.ballot(), accept.commitUpTo());
        acknowledge(from, accept.ballot(), accept.readPosition());
    }

    @Override
    public void on(int from, PaxosMessage.Heartbeat heartbeat) {
        if (!obeys(from, heartbeat.ballot(), heartbeat.happy())) {
            return;
        }
        committed(from, heartbeat.ballot(), heartbeat.commitUpTo());
        acceptor.received(heartbeat.ballot(), heartbeat.startSlot(), learner.decidedUpTo());
        learner.comparison().compare(from, heartbeat.hashSlot(), heartbeat.runningHash());
        context.sendAfter(
                acceptor.promisedLsn(),
                from,
                new PaxosMessage.HeartbeatAck(
                        heartbeat.ballot(), heartbeat.readPosition(), acceptor.receivedUpTo(), learner.applied()));
        if (heartbeat.commitUpTo() < acceptor.receivedUpTo()) {
            // The first acknowledgement may have been lost.
            acknowledge(from, heartbeat.ballot(), heartbeat.readPosition());
        }
    }

    /** Whether to obey a leader's message. Rejects a lower ballot, follows a higher one. */
    private boolean obeys(int from, Ballot ballot, boolean happy) {
        election.saw(ballot);
        if (!rules.mayAccept(ballot, acceptor.promised())) {
            acceptor.reject(from, ballot);
            return false;
        }
        acceptor.promise(rules.promiseAfterVote(ballot, acceptor.promised()));
        values.clear();
        obey(from, happy);
        return true;
    }

    private void acknowledge(int to, Ballot ballot, long readPosition) {
        context.sendAfter(
                context.lastLsn(),
                to,
                new PaxosMessage.Accepted(ballot, acceptor.receivedUpTo(), readPosition, learner.applied()));
    }

    @Override
    public void on(int from, PaxosMessage.Accepted accepted) {
        PaxosLeader leader = leading();
        if (leader != null) {
            leader.onAccepted(from, accepted);
        }
    }

    @Override
    public void on(int from, PaxosMessage.HeartbeatAck ack) {
        PaxosLeader leader = leading();
        if (leader != null) {
            leader.onHeartbeatAck(from, ack);
        }
    }

    @Override
    public void on(int from, EngineMessage.ValueRequest request) {
        acceptor.onValueRequest(from, request);
    }

    @Override
    public void on(int from, EngineMessage.ValueResponse response) {
        acceptor.onValue(response.entry());
        if (phase1 != null) {
            phase1.onValue(response.entry());
            if (values.isSettled()) {
                tryToLead();
            }
        }
    }

    @Override
    public void on(int from, EngineMessage.Transfer transfer) {
        onTransfer(from, transfer);
    }
}
