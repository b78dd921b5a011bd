package io.metroon.consensus.engine;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.CommonMessage;
import io.metroon.consensus.CoreView.Role;
import io.metroon.consensus.Effect;
import io.metroon.consensus.EngineMessage;
import io.metroon.consensus.TraceEvent;
import io.metroon.consensus.epoch.ClusterProgress;
import io.metroon.consensus.epoch.EpochConfig;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An engine with an elected leader. Holds the role of this node and the leader it follows, asks for support before an
 * election, and passes work to the leader object. The subclasses define how a leader is elected and which votes count.
 *
 * <p>Invariants: {@code leader} is present exactly if the role is {@link Role#LEADING}; {@code leaderNode} is 0 or the
 * node of a ballot, or term, that this node promised.
 *
 * @param <L> the engine's leader
 */
public abstract class ElectedEngine<L extends LogReplicator> implements Engine {
    private static final int REPAIR_INTERVAL_TICKS = 20;

    /** Identity, epoch, time and output of this node. */
    protected final CoreContext context;
    /** The votes in memory. */
    protected final VoteTable votes;
    /** Follows the chosen entries. */
    protected final Learner learner;
    /** Decides when to run for leader. */
    protected final Election election;

    private final FollowerRest rest;
    private Role role = Role.FOLLOWER;
    private @Nullable L leader;
    private int leaderNode;

    /** The end of the chosen prefix when the leader changed. */
    private long chosenAtElection;

    private long promisePendingAt;
    private EngineMessage.@Nullable Transfer obeyed;

    /** For a node that doesn't follow a leader yet. */
    protected ElectedEngine(CoreContext context, VoteTable votes, Learner learner, Origin origin) {
        this.context = context;
        this.votes = votes;
        this.learner = learner;
        election = new Election(context, origin.promised());
        rest = new FollowerRest(context, election);
    }

    /**
     * Leads in the epoch's first ballot if this node may; otherwise gives the first leader time, if the epoch is new.
     */
    protected final void begin(Origin origin) {
        if (origin.mayLeadAtOnce()) {
            context.trace(TraceEvent.LED_AT_ONCE, context.epoch().startsAfter());
            leadAtOnce();
        } else if (origin.isNew()) {
            election.awaitLeader();
        }
    }

    // ---- defined by the engine ----

    /** The highest ballot, or term, that this node has promised. */
    protected abstract Ballot promised();

    /** The LSN of the record of that promise. */
    protected abstract long promisedLsn();

    /** Leads in the epoch's first ballot, without an election. */
    protected abstract void leadAtOnce();

    /** Repairs damaged votes. */
    protected abstract void repair();

    /** Asks others for support. The role is {@link Role#PROBING} afterwards if it did. */
    protected abstract void probe();

    /** Runs for leader if enough others support this node. */
    protected abstract void standIfWanted();

    /** Handles a tick as a candidate. */
    protected abstract void tickCandidate();

    /** Whether this node could run for leader when it is asked to take over. */
    protected abstract boolean mayStand();

    /** Runs for leader in a new ballot. */
    protected abstract void stand();

    /** Ends the candidacy. */
    protected abstract void endCandidacy();

    // ---- time ----

    @Override
    public final void tick() {
        if (context.now() % REPAIR_INTERVAL_TICKS == 0) {
            repair();
        }
        context.timeouts().tick(leaderNode != 0 && hasProgress());
        if (isPromisePending()) {
            promisePendingAt = context.now();
        }
        switch (role) {
            case LEADING -> tickLeader();
            case PREPARING -> tickCandidate();
            case PROBING -> {
                if (election.isDue()) {
                    role = Role.FOLLOWER;
                    election.retrySoon();
                }
            }
            case FOLLOWER -> tickFollower();
        }
    }

    private void tickFollower() {
        rest.tick();
        if (leaderNode == 0 && isPromisePending()) {
            // A candidate may wait for this promise, and a further one would only queue behind it.
            election.awaitLeader();
        } else if (!rest.rests() && election.isDue()) {
            knowLeader(0);
            probe();
        }
    }

    private boolean isPromisePending() {
        return promisedLsn() > context.durableLsn();
    }

    private boolean hasProgress() {
        return learner.chosenUpTo() > chosenAtElection || votes.lastSlot(0) <= learner.chosenUpTo();
    }

    /** How long a candidate has waited since a tick. Until its own promise is durable nobody has been asked, so that doesn't count. */
    protected final long waitedTicks(long since) {
        return context.now() - Math.max(since, promisePendingAt);
    }

    @Override
    public final int quietTicks() {
        long ticks =
                leader == null ? ticksToOverdueHeartbeat() : leader.leadership().ticksToHeartbeat();
        return leaderNode == 0 ? 0 : (int) Math.max(0, ticks - 1);
    }

    private long ticksToOverdueHeartbeat() {
        return rest.rests() ? rest.ticksToOverdueHeartbeat() : election.ticksToOverdueHeartbeat();
    }

    @Override
    public final boolean rests() {
        return leader == null ? rest.rests() : leader.leadership().rests();
    }

    @Override
    public final void wake() {
        rest.wake();
        if (leader != null) {
            leader.leadership().wake();
        }
    }

    private void tickLeader() {
        L leading = leader;
        if (leading != null && !leading.leadership().tick()) {
            follow(0);
            election.postpone();
        } else if (leading != null && leading.isStranded()) {
            follow(0);
            election.retrySoon();
        }
    }

    @Override
    public final void peerDown(int node) {
        if (leader != null) {
            leader.leadership().peerDown(node);
        }
        if (node == leaderNode && role == Role.FOLLOWER) {
            knowLeader(0);
            election.suspectLeader();
        }
    }

    @Override
    public final void receiving(int node) {
        if (leader != null) {
            leader.leadership().sawAlive(node);
        } else if (node == leaderNode) {
            election.heardLeader(true);
            // In place of the answers to the heartbeats behind that message.
            context.send(node, new CommonMessage.Wake());
        }
    }

    @Override
    public final void wokenBy(int node) {
        wake();
        if (leader != null) {
            leader.leadership().sawAlive(node);
        }
    }

    // ---- roles ----

    /** This node's role. */
    protected final Role role() {
        return role;
    }

    /** The leader object, if this node leads. */
    protected final @Nullable L leading() {
        return leader;
    }

    /** This node has asked others for support. */
    protected final void beProbing() {
        role = Role.PROBING;
    }

    /** This node is a candidate. */
    protected final void bePreparing() {
        rest.end();
        role = Role.PREPARING;
    }

    /** This node leads from now on. */
    protected final void lead(L begun, long fromSlot) {
        endCandidacy();
        role = Role.LEADING;
        leader = begun;
        knowLeader(context.self());
        context.trace(TraceEvent.LED, fromSlot);
        begun.leadership().tick();
    }

    /** Follows a leader, or nobody for 0; ends this node's leadership or candidacy. */
    protected final void follow(int newLeader) {
        if (role == Role.LEADING || role == Role.PREPARING) {
            context.trace(TraceEvent.STEPPED_DOWN, learner.chosenUpTo());
        }
        role = Role.FOLLOWER;
        endCandidacy();
        L deposed = leader;
        leader = null;
        if (deposed != null) {
            deposed.leadership().stepDown();
        }
        knowLeader(newLeader);
    }

    /** A message shows that this node's ballot, or term, is over. */
    protected final void giveWay() {
        follow(0);
        election.retrySoon();
    }

    /** Follows the sender of a leader's message. */
    protected final void obey(int from, boolean happy) {
        if (role != Role.FOLLOWER || leaderNode != from) {
            follow(from);
        }
        // If the leader still rests, its pulse follows and says so.
        rest.end();
        election.heardLeader(happy);
    }

    private void knowLeader(int node) {
        if (leaderNode != node) {
            rest.end();
            leaderNode = node;
            chosenAtElection = learner.chosenUpTo();
            context.emit(new Effect.LeaderChanged(promised(), node));
        }
    }

    // ---- messages handled alike by both engines ----

    /** Answers a probe: no if this node has recently heard from a happy leader. */
    protected final void answerProbe(int from, EngineMessage.Probe probe, boolean wouldElect) {
        wake();
        boolean leadsHappily = leader != null && leader.leadership().isHappy();
        boolean ok = !leadsHappily && election.wouldPromise() && wouldElect && !context.leaseForbids(from);
        if (ok && role == Role.FOLLOWER) {
            election.supported();
        }
        context.send(from, new EngineMessage.ProbeReply(probe.attempt(), ok, promised(), learner.chosenUpTo()));
    }

    /** Counts the answer to a probe. */
    protected final void onProbeReply(int from, EngineMessage.ProbeReply reply) {
        learner.heardOf(from, reply.chosenUpTo());
        election.onProbeReply(from, reply, role == Role.FOLLOWER);
        standIfWanted();
    }

    /** The leader asks this node to take over. */
    protected final void onTransfer(int from, EngineMessage.Transfer transfer) {
        boolean fromLeader =
                from == leaderNode && transfer.ballot().round() == promised().round();
        if (fromLeader
                && role == Role.FOLLOWER
                && context.epoch().mayLead(context.self())
                && !transfer.equals(obeyed)
                && !context.leaseGrant().forbidsElections()
                && mayStand()) {
            obeyed = transfer;
            context.trace(TraceEvent.TRANSFER_OBEYED, transfer.lastSlot());
            stand();
        }
    }

    // ---- requests ----

    @Override
    public final int leader() {
        return leaderNode;
    }

    @Override
    public final boolean leads() {
        return leader != null;
    }

    private LeaderState leadership() {
        L leading = leader;
        if (leading == null) {
            throw new IllegalStateException("node " + context.self() + " does not lead");
        }
        return leading.leadership();
    }

    @Override
    public final void flush() {
        if (leader != null) {
            leader.leadership().flush();
        }
    }

    @Override
    public void durable(long lsn) {
        if (leader != null) {
            leader.leadership().durable(lsn);
        }
    }

    @Override
    public final void propose(int from, long ticket, byte[] payload) {
        leadership().propose(new Proposal(from, ticket, payload));
    }

    @Override
    public final void read(int requester, long token) {
        leadership().read(requester, token);
    }

    @Override
    public final ClusterProgress progress() {
        return leadership().progress();
    }

    @Override
    public final void seal(EpochConfig next) {
        leadership().seal(next);
    }

    @Override
    public final void transfer(int node, long token) {
        leadership().transfer(node, token);
    }

    @Override
    public final void abandonTransfer() {
        leadership().abandonTransfer();
    }

    @Override
    public final List<Proposal> end() {
        List<Proposal> left = leader == null ? List.of() : leader.leadership().end();
        knowLeader(0);
        return left;
    }

    @Override
    public final void pulsed(int from, CommonMessage.Pulse pulse) {
        if (!follows(from, pulse.ballot())) {
            return;
        }
        long leaseNanos = 0;
        if (pulse.leaseFree()) {
            context.leaseGrant().release(pulse.ballot(), pulse.round());
        } else if (context.epoch().isVoter(context.self())) {
            leaseNanos = context.leaseGrant().give(pulse.ballot(), pulse.round());
        }
        context.timestamps().echoed(pulse.echo(), pulse.commitUpTo());
        boolean mayRest = rest.pulsed(pulse, learner.chosenUpTo());
        // The answer depends on the promise of this ballot. If a crash erased the promise, the node could follow an
        // older leader again.
        context.sendAfter(
                promisedLsn(),
                from,
                new CommonMessage.PulseAck(
                        pulse.ballot(), pulse.round(), context.timestamps().give(), leaseNanos, mayRest));
    }

    private boolean follows(int from, Ballot ballot) {
        boolean bound = promised().round() == ballot.round() && ballot.node() == from;
        return bound && leaderNode == from && role == Role.FOLLOWER;
    }

    @Override
    public final void pulseAnswered(int from, CommonMessage.PulseAck ack) {
        if (leader != null) {
            leader.leadership().pulseAnswered(from, ack);
        }
    }

    @Override
    public final Status status() {
        LeaderState mine = leader == null ? null : leader.leadership();
        return new Status(
                role,
                promised(),
                votes.lastSlot(learner.chosenUpTo()),
                mine != null && mine.canServe(),
                mine == null ? Map.of() : mine.held(),
                mine != null && mine.sealSlot() != 0);
    }
}
