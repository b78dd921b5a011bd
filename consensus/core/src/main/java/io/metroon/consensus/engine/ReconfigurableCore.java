package io.metroon.consensus.engine;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.CommonMessage;
import io.metroon.consensus.ConsensusCore;
import io.metroon.consensus.ConsensusSettings;
import io.metroon.consensus.CoreView;
import io.metroon.consensus.Effect;
import io.metroon.consensus.Effect.Refused.Reason;
import io.metroon.consensus.Entry;
import io.metroon.consensus.EpochMessage;
import io.metroon.consensus.Hash128;
import io.metroon.consensus.Input;
import io.metroon.consensus.Message;
import io.metroon.consensus.RecoveredState;
import io.metroon.consensus.SlotRange;
import io.metroon.consensus.TraceEvent;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.StoreId;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The core of a node. Runs the engine of the current epoch; when the entry that seals the epoch is chosen, it ends that
 * engine and begins the next epoch with no votes. After the stop-sign of SMART and Stoppable Paxos. The members of an
 * epoch are fixed.
 *
 * <p>A node enters an epoch only when it has everything up to the seal, or a snapshot after it. So every node that
 * votes in an epoch has all earlier entries. A message of an older epoch is answered with {@link EpochMessage.Sealed};
 * after one of a newer epoch the node asks the sender for the entries it lacks.
 *
 * <p>Invariants: epochs never decrease; at most one engine runs; a node sends nothing in an epoch before the record
 * that it entered the epoch is durable; only the first leader uses round 0 of an epoch, and never after a restart.
 */
public final class ReconfigurableCore implements ConsensusCore, EpochMessage.Handler, CommonMessage.Handler {
    private final CoreContext context;
    private final EpochRules rules;
    private final Map<EpochConfig.Engine, Engine.Factory> engines;
    private final VoteTable votes;
    private final Learner learner;
    private final EntrySender entrySender;
    private final AdminRequestHandler adminRequests;
    private final QuorumReads quorumReads;
    private final BallotLimit ballots;
    private final RecoveredState recovered;
    private Engine engine;
    private boolean released;
    private boolean started;

    /**
     * Creates a core from the state on a node's disk.
     *
     * @param self the node
     * @param store its data directory
     * @param epoch the newest configuration in its log
     * @param random only for delays and tokens
     * @param recovered the state read from log and snapshot
     */
    public ReconfigurableCore(
            int self,
            StoreId store,
            EpochConfig epoch,
            ConsensusSettings settings,
            EpochRules rules,
            ReadRules readRules,
            Map<EpochConfig.Engine, Engine.Factory> engines,
            RandomGenerator random,
            RecoveredState recovered) {
        this.rules = rules;
        this.engines = Map.copyOf(engines);
        this.recovered = recovered;
        context = new CoreContext(self, store, epoch, settings, rules, readRules, random, recovered.lastLsn());
        votes = new VoteTable(recovered.votes(), recovered.faults(), recovered.appliedSlot());
        learner = new Learner(context, votes, recovered, this::learning, this::confirming);
        entrySender = new EntrySender(context, votes, learner);
        adminRequests = new AdminRequestHandler(context, engines.keySet());
        quorumReads = new QuorumReads(context);
        ballots = new BallotLimit(context, recovered.promised());
        engine = create(highest(recovered.promised(), Ballot.firstOf(epoch)), false);
    }

    /** The same with the correct rules for reads. */
    public ReconfigurableCore(
            int self,
            StoreId store,
            EpochConfig epoch,
            ConsensusSettings settings,
            EpochRules rules,
            Map<EpochConfig.Engine, Engine.Factory> engines,
            RandomGenerator random,
            RecoveredState recovered) {
        this(self, store, epoch, settings, rules, ReadRules.SAFE, engines, random, recovered);
    }

    private Entry learning(Entry entry) {
        return engine.learning(entry);
    }

    private void confirming(Entry entry) {
        engine.confirming(entry);
    }

    private static Ballot highest(Ballot one, Ballot other) {
        return one.isBelow(other) ? other : one;
    }

    private Engine create(Ballot promised, boolean entersNow) {
        if (!context.isMember()) {
            return new NonMember(context);
        }
        EpochConfig epoch = context.epoch();
        Engine.Factory factory = engines.get(epoch.engine());
        if (factory == null) {
            throw new IllegalStateException("the engine " + epoch.engine() + " is not in this release");
        }
        boolean atOnce = rules.mayLeadAtOnce(epoch, context.self(), learner.chosenUpTo(), entersNow);
        return factory.create(context, votes, learner, new Engine.Origin(promised, atOnce, entersNow));
    }

    @Override
    public void step(Input input, Consumer<Effect> out) {
        context.emitTo(out);
        if (!started) {
            started = true;
            recovered.appliedEpoch().ifPresent(this::join);
            learner.start();
            enterWhatWasSealed();
        }
        route(input);
        enterWhatWasSealed();
        adminRequests.watch(engine);
        learner.flush();
        context.flushRecords();
    }

    private void route(Input input) {
        if (input instanceof Input.Received received) {
            receive(received);
        } else if (input instanceof Input.Flush) {
            engine.flush();
        } else if (input instanceof Input.Durable durable) {
            context.durable(durable.lsn());
            engine.durable(durable.lsn());
        } else if (input instanceof Input.Applied applied) {
            learner.applied(applied.slot());
            engine.advance();
        } else if (input instanceof Input.Propose propose) {
            onPropose(propose);
        } else if (input instanceof Input.Read read) {
            onRead(read.token());
        } else if (input instanceof Input.QuorumRead read) {
            engine.wake();
            quorumReads.begin(read.token(), highestHeld());
        } else if (input instanceof Input.Tick tick) {
            onTick(tick);
        } else if (input instanceof Input.LogLoaded loaded && loaded.ticket() == LoggedSlots.TICKET) {
            learner.onLogLoaded(loaded.entries());
            engine.advance();
        } else if (input instanceof Input.LogLoaded loaded) {
            entrySender.onLogLoaded(loaded.ticket(), loaded.entries());
        } else if (input instanceof Input.SnapshotInstalled installed) {
            if (installed.epoch().epoch() == context.epoch().epoch()) {
                engine.installing(installed.slot(), installed.runningHash());
            }
            learner.snapshotInstalled(installed.slot(), installed.runningHash());
            join(installed.epoch());
            engine.advance();
        } else if (input instanceof Input.SnapshotFailed) {
            learner.snapshotFailed();
        } else if (input instanceof Input.Compacted compacted) {
            learner.compacted(compacted.slot());
        } else if (input instanceof Input.PeerDown down) {
            engine.wake();
            engine.peerDown(down.node());
        } else if (input instanceof Input.Receiving receiving) {
            context.timeouts().receiving(receiving.ticks());
            engine.receiving(receiving.node());
        } else if (input instanceof Input.AdminAsked asked) {
            engine.wake();
            adminRequests.ask(context.self(), asked.ticket(), asked.request(), engine);
        }
    }

    private void onTick(Input.Tick tick) {
        context.tick(tick.wallClockMillis(), tick.monotonicNanos(), tick.count());
        quorumReads.tick();
        learner.tick();
        engine.tick();
        adminRequests.tick(engine);
    }

    private void onPropose(Input.Propose propose) {
        engine.wake();
        if (engine.leads()) {
            engine.propose(context.self(), propose.ticket(), propose.payload());
        } else if (engine.leader() != 0) {
            context.send(engine.leader(), new CommonMessage.Forward(propose.ticket(), propose.payload()));
        } else {
            context.emit(new Effect.Refused(propose.ticket(), Reason.NO_LEADER));
        }
    }

    private void onRead(long token) {
        engine.wake();
        if (engine.leads()) {
            engine.read(context.self(), token);
        } else if (engine.leader() != 0) {
            context.send(engine.leader(), new CommonMessage.ReadIndexRequest(token));
        } else {
            context.emit(new Effect.ReadFailed(token));
        }
    }

    // ---- changing the epoch ----

    private void enterWhatWasSealed() {
        for (EpochConfig next = learner.sealedBy(); next != null; next = learner.sealedBy()) {
            context.trace(TraceEvent.EPOCH_ENTERED, next.startsAfter());
            enter(next, learner.chosenUpTo());
        }
    }

    /** The state machine shows that a newer epoch is in force. */
    private void join(EpochConfig newer) {
        if (newer.epoch() > context.epoch().epoch()) {
            context.trace(TraceEvent.EPOCH_JOINED, newer.startsAfter());
            enter(newer, 0);
        }
    }

    private void enter(EpochConfig next, long chosenUpTo) {
        List<Engine.Proposal> left = engine.end();
        if (votes.lastSlot(0) > next.startsAfter()) {
            context.trace(TraceEvent.VOID_DROPPED, next.startsAfter());
        }
        votes.endEpochAt(next.startsAfter());
        context.enter(next, chosenUpTo);
        released = !context.isMember() && rules.isSettled(next, learner.chosenUpTo());
        context.emit(new Effect.EpochEntered(next));
        quorumReads.failAll();
        learner.entered();
        engine = create(Ballot.firstOf(next), true);
        adminRequests.entered(next);
        left.forEach(this::proposeAgain);
    }

    private void proposeAgain(Engine.Proposal proposal) {
        if (engine.leads()) {
            engine.propose(proposal.from(), proposal.ticket(), proposal.payload());
        } else {
            refuse(proposal.from(), proposal.ticket());
        }
    }

    private void refuse(int from, long ticket) {
        if (from == context.self()) {
            context.emit(new Effect.Refused(ticket, Reason.NO_LEADER));
        } else {
            context.send(from, new CommonMessage.ForwardRefused(ticket, false));
        }
    }

    // ---- messages ----

    private void receive(Input.Received received) {
        Message message = received.message();
        int from = received.from();
        long mine = context.epoch().epoch();
        if (!ballots.admits(message)) {
            context.trace(TraceEvent.FAR_BALLOT_IGNORED, 0);
        } else if (message instanceof EpochMessage across) {
            across.dispatch(from, this);
        } else if (received.epoch() < mine) {
            tellSealed(from);
        } else if (received.epoch() > mine) {
            context.trace(TraceEvent.NEWER_EPOCH_SEEN, received.epoch());
            learner.catchUpWith(from);
        } else if (!rules.mayAct(context.epoch(), from, received.store())) {
            context.trace(TraceEvent.NON_MEMBER_IGNORED, 0);
        } else if (message instanceof CommonMessage frame) {
            frame.dispatch(from, this);
        } else {
            engine.received(from, message);
        }
    }

    private void tellSealed(int to) {
        EpochConfig epoch = context.epoch();
        boolean atSeal = learner.chosenUpTo() == epoch.startsAfter();
        context.trace(TraceEvent.SEAL_TOLD, epoch.startsAfter());
        context.send(
                to,
                new EpochMessage.Sealed(epoch, learner.chosenUpTo(), atSeal ? learner.runningHash() : Hash128.ZERO));
    }

    @Override
    public void on(int from, EpochMessage.Sealed sealed) {
        EpochConfig config = sealed.config();
        if (config.epoch() < context.epoch().epoch()) {
            return;
        }
        boolean mine = rules.mayAct(config, context.self(), context.store());
        if (!mine && rules.isSettled(config, sealed.chosenUpTo()) && !released) {
            released = true;
            context.trace(TraceEvent.RELEASED, config.startsAfter());
        }
        if (config.epoch() > context.epoch().epoch()) {
            context.emit(new Effect.EpochHeardOf(config));
            if (mine || context.isMember()) {
                learner.heardOfSeal(from, config.startsAfter(), sealed.hash());
            }
        } else if (!sealed.hash().equals(Hash128.ZERO)) {
            learner.comparison().compare(from, config.startsAfter(), sealed.hash());
        }
    }

    @Override
    public void on(int from, EpochMessage.EpochQuery query) {
        if (query.epoch() <= context.epoch().epoch()) {
            tellSealed(from);
        }
    }

    @Override
    public void on(int from, EpochMessage.LearnRequest request) {
        entrySender.onLearnRequest(from, request);
    }

    @Override
    public void on(int from, EpochMessage.LearnResponse response) {
        learner.onLearnResponse(from, response);
        engine.advance();
    }

    @Override
    public void on(int from, EpochMessage.SnapshotOffer offer) {
        learner.onSnapshotOffer(from, offer);
    }

    @Override
    public void on(int from, CommonMessage.ReadIndexRequest request) {
        if (engine.leads()) {
            engine.read(from, request.token());
        } else {
            context.send(from, new CommonMessage.ReadIndexResponse(request.token(), -1));
        }
    }

    @Override
    public void on(int from, CommonMessage.ReadIndexResponse response) {
        context.emit(
                response.index() < 0
                        ? new Effect.ReadFailed(response.token())
                        : new Effect.ReadReady(response.token(), response.index()));
    }

    @Override
    public void on(int from, CommonMessage.QuorumReadRequest request) {
        context.send(from, new CommonMessage.QuorumReadResponse(request.token(), highestHeld()));
    }

    @Override
    public void on(int from, CommonMessage.QuorumReadResponse response) {
        quorumReads.answered(from, response.token(), response.highest());
    }

    /** The highest slot in which this node has voted or may have voted; -1 if damage keeps it from knowing. */
    private long highestHeld() {
        long decided = learner.decidedUpTo();
        long lost = votes.faultsAbove(decided).stream()
                .mapToLong(SlotRange::to)
                .max()
                .orElse(0);
        return lost == Long.MAX_VALUE ? -1 : Math.max(votes.lastSlot(decided), lost);
    }

    @Override
    public void on(int from, CommonMessage.Pulse pulse) {
        engine.pulsed(from, pulse);
    }

    @Override
    public void on(int from, CommonMessage.Wake wake) {
        engine.wokenBy(from);
    }

    @Override
    public void on(int from, CommonMessage.LogHash told) {
        learner.comparison().onLogHash(from, told);
    }

    @Override
    public void on(int from, CommonMessage.PulseAck ack) {
        engine.pulseAnswered(from, ack);
    }

    @Override
    public void on(int from, CommonMessage.Forward forward) {
        if (engine.leads()) {
            engine.propose(from, forward.ticket(), forward.payload());
        } else {
            refuse(from, forward.ticket());
        }
    }

    @Override
    public void on(int from, CommonMessage.ForwardRefused refused) {
        context.emit(new Effect.Refused(refused.ticket(), refused.overloaded() ? Reason.OVERLOADED : Reason.NO_LEADER));
    }

    @Override
    public void on(int from, CommonMessage.AdminRequest request) {
        engine.wake();
        adminRequests.ask(from, request.ticket(), request.request(), engine);
    }

    @Override
    public void on(int from, EpochMessage.AdminReply reply) {
        context.emit(new Effect.AdminSettled(reply.ticket(), reply.outcome()));
    }

    @Override
    public CoreView view() {
        Engine.Status status = engine.status();
        return new CoreView(
                context.self(),
                context.epoch().epoch(),
                status.role(),
                status.promised(),
                engine.leader(),
                learner.chosenUpTo(),
                learner.knownChosenUpTo(),
                Math.max(status.lastSlot(), learner.chosenUpTo()),
                learner.applied(),
                status.canServe(),
                status.held(),
                membership(),
                status.sealing(),
                engine.rests(),
                engine.quietTicks());
    }

    private CoreView.Membership membership() {
        if (context.isMember()) {
            return CoreView.Membership.MEMBER;
        }
        return released ? CoreView.Membership.RELEASED : CoreView.Membership.NON_MEMBER;
    }
}
