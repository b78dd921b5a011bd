package io.metroon.replica;

import io.metroon.consensus.ConsensusCore;
import io.metroon.consensus.CoreView;
import io.metroon.consensus.Effect;
import io.metroon.consensus.Entry;
import io.metroon.consensus.Input;
import io.metroon.consensus.LogRecord;
import io.metroon.consensus.epoch.Admin;
import io.metroon.consensus.epoch.AdminOutcome;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.MembershipChange;
import io.metroon.replica.Environment.Clock;
import io.metroon.replica.disk.Disk;
import io.metroon.replica.health.SpaceEffect;
import io.metroon.replica.health.StateChecksum;
import io.metroon.replica.log.Meta;
import io.metroon.replica.transport.Envelope;
import io.metroon.replica.transport.Envelope.Body;
import io.metroon.replica.transport.PeerNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The loop of a node: an input goes into the core, and its effects are carried out in order: log, send, apply. On the
 * loop, but for what says otherwise.
 *
 * <p>Invariants: a message is sent only when the log is durable up to the LSN that it names; entries are applied in slot order,
 * each once; nothing is sent or answered after the disk failed.
 *
 * @param <R> a reply of the state machine
 */
final class ReplicaLoop<R> {
    private static final Duration HAND_OVER = Duration.ofSeconds(2);

    private final Meta meta;
    private final CurrentEpoch epoch;
    private final PeerNetwork network;
    private final Environment environment;
    private final Observer observer;
    private final ConsensusCore core;
    private final LogWriter log;
    private final Applier<R> applier;
    private final Mailbox mailbox;
    private final PeerMessages peers;
    private final PendingProposals<R> proposals;
    private final PendingReads reads;
    private final LocalReadPermits permits;
    private final PendingAdminRequests admin;
    private final NodeHealth<R> health;
    private final Snapshots<R> snapshots;
    private final StateTransfer<R> transfer;
    private final Ticks ticks;
    private final AutoCloseable ticking;
    private final List<Effect> effects = new ArrayList<>();

    private long appendedLsn;

    /** The entry of this turn that would be applied next, while a caller waits at this node. */
    private @Nullable Entry awaited;

    private volatile long durableLsn;
    private volatile long applied;
    private volatile CoreView view;
    private volatile String failed = "";
    private volatile boolean closing;

    /** Whether commands or reads were waiting after the last turn. */
    private volatile boolean hasRequests;

    ReplicaLoop(
            ReplicaRecovery<R> recovered,
            ReplicaSettings settings,
            long seed,
            Disk disk,
            PeerNetwork network,
            Environment environment,
            Observer observer,
            CoreFactory factory) {
        this.meta = recovered.metaFile().meta();
        this.network = network;
        this.environment = environment;
        this.observer = observer;
        this.applier = recovered.applier();
        this.applied = applier.slot();
        this.durableLsn = recovered.log().lastLsn();
        this.appendedLsn = durableLsn;
        epoch = new CurrentEpoch(
                recovered.log().chain(), recovered.metaFile(), network, environment, observer, this::fail);
        SplittableRandom random = new SplittableRandom(seed);
        core = factory.create(
                meta.identity().node(),
                meta.identity().store(),
                epoch(),
                settings.consensus(),
                random.split(),
                recovered.state());
        view = core.view();
        mailbox = new Mailbox(environment.loop(), this::turn);
        peers = new PeerMessages(this, network, observer);
        log = new LogWriter(
                recovered.log().log(),
                environment,
                observer,
                lsn -> post(() -> durable(lsn)),
                failure -> fail("the log can't be written", failure));
        Clock clock = environment.clock();
        proposals = new PendingProposals<>(
                clock,
                settings,
                log::latencyNanos,
                random.nextLong(),
                (ticket, payload) -> step(new Input.Propose(ticket, payload)));
        reads = new PendingReads(clock, settings, applied, random.nextLong() >>> 2, () -> epoch().epoch(), this::step);
        permits = new LocalReadPermits(clock, settings.consensus());
        admin = new PendingAdminRequests(
                clock, random.nextLong() >>> 2, (ticket, request) -> step(new Input.AdminAsked(ticket, request)));
        health = new NodeHealth<>(this, settings, disk, recovered, log, environment, observer, network::trouble);
        snapshots = new Snapshots<>(
                this,
                recovered.snapshots(),
                recovered.state().snapshotSlot(),
                applier,
                log,
                settings,
                environment,
                observer);
        transfer = new StateTransfer<>(this, snapshots, recovered.snapshots(), applier, log, environment, observer);
        ticks = new Ticks(mailbox, () -> view, () -> proposals.size() > 0 || health.isUnwell(), this::tick);
        peers.listen(mailbox);
        post(() -> step(new Input.Applied(applied)));
        ticking = clock.everyTick(ticks::passed, ticks::lateMax);
    }

    // ---- any thread ----

    /** Runs the task on the loop. */
    void post(Runnable task) {
        mailbox.post(task);
    }

    /** The same for a task that completes a future. That fails instead if the node has stopped by then. */
    void post(CompletableFuture<?> future, Runnable task) {
        mailbox.post(request(future, task));
    }

    /**
     * The same for a command or a read. If it is the only one at this node, its caller may run the turn. Otherwise that turn could complete
     * other requests of the same event loop, whose responses would be written within it, and a flood would delay heartbeats.
     */
    void postRequest(CompletableFuture<?> future, Runnable task) {
        mailbox.postAlone(request(future, task), () -> !hasRequests);
    }

    private Mailbox.Request request(CompletableFuture<?> future, Runnable task) {
        return () -> {
            if (!refuseIfStopped(future)) {
                task.run();
            }
        };
    }

    Meta meta() {
        return meta;
    }

    EpochConfig epoch() {
        return epoch.config();
    }

    /** The last slot applied. */
    long applied() {
        return applied;
    }

    /** The log is durable up to this LSN. */
    long durableLsn() {
        return durableLsn;
    }

    boolean hasFailed() {
        return !failed.isEmpty();
    }

    boolean isQuarantined() {
        return !health.quarantined().isEmpty();
    }

    int quarantines() {
        return health.quarantines();
    }

    long doubtedFrom() {
        return applier.doubtedFrom();
    }

    NodeHealth<R> health() {
        return health;
    }

    Snapshots<R> snapshots() {
        return snapshots;
    }

    StateTransfer<R> transfer() {
        return transfer;
    }

    ReplicaReads reads() {
        return new ReplicaReads(this, reads, permits);
    }

    ReplicaStatus status() {
        return new ReplicaStatus(
                view,
                epoch(),
                applied,
                durableLsn,
                proposals.size(),
                snapshots.newestSlot(),
                transfer.fetchedPart(),
                health.room(),
                health.quarantined(),
                alarms(),
                failed);
    }

    private List<String> alarms() {
        List<String> alarms = new ArrayList<>(health.alarms());
        if (hasFailed()) {
            alarms.add("this node has stopped, and must be started again: " + failed);
        }
        if (!snapshots.failure().isEmpty()) {
            alarms.add(snapshots.failure());
        }
        String progress = transfer.progress();
        if (!progress.isEmpty()) {
            alarms.add(progress);
        }
        return List.copyOf(alarms);
    }

    /** Fails the future if this node has stopped or is closing. */
    boolean refuseIfStopped(CompletableFuture<?> future) {
        String why = hasFailed() ? failed : closing ? "the node is closing" : "";
        if (!why.isEmpty()) {
            future.completeExceptionally(new ReplicaException(ReplicaException.Kind.UNAVAILABLE, why));
        }
        return !why.isEmpty();
    }

    /** The same for what needs the state, which may be in quarantine: commands and reads. */
    boolean refuseIfUnfit(CompletableFuture<?> future) {
        if (refuseIfStopped(future)) {
            return true;
        }
        if (isQuarantined()) {
            future.completeExceptionally(new ReplicaException(ReplicaException.Kind.UNAVAILABLE, health.quarantined()));
        }
        return isQuarantined();
    }

    /** Stops the node at once: nothing is sent or answered from here on. */
    void fail(String reason, Throwable cause) {
        if (!hasFailed()) {
            failed = reason;
            environment.onFatal().stop(reason, cause);
            environment.loop().execute(this::failWaiting);
        }
    }

    /** See {@link Replica#shutdown}. */
    CompletableFuture<Void> shutdown() {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        closing = true;
        transfer.close();
        mailbox.schedule(); // a request may still wait for its caller's turn
        // Not by the mailbox: a replica that failed reads it no more.
        environment.loop().execute(() -> {
            try {
                failWaiting();
                stopTicking();
            } finally {
                log.close(() -> environment.applyLane().execute(() -> closed.complete(null)));
            }
        });
        return closed;
    }

    private void failWaiting() {
        proposals.close();
        reads.close();
        admin.close();
    }

    private void stopTicking() {
        try {
            ticking.close();
        } catch (Exception e) {
            throw new IllegalStateException("the clock can't be stopped", e);
        }
    }

    // ---- requests ----

    void propose(byte[] command, SpaceEffect need, Duration timeout, CompletableFuture<Committed<R>> future) {
        Optional<HealthReports.Shortage> shortage = health.shortage(need);
        if (shortage.isEmpty()) {
            proposals.add(command, timeout, future);
        } else {
            future.completeExceptionally(
                    new ReplicaException(shortage.get().kind(), shortage.get().reason()));
        }
    }

    boolean admitsGrowth() {
        return health.shortage(SpaceEffect.GROWS).isEmpty();
    }

    void reconfigure(MembershipChange change, Duration timeout, CompletableFuture<AdminOutcome> future) {
        try {
            admin.add(new Admin.Reconfigure(change.applyTo(epoch())), timeout, future);
        } catch (IllegalArgumentException e) {
            future.complete(new AdminOutcome(AdminOutcome.Verdict.INVALID, String.valueOf(e.getMessage())));
        }
    }

    void transferLeadership(int node, Duration timeout, CompletableFuture<AdminOutcome> future) {
        admin.add(new Admin.Transfer(node), timeout, future);
    }

    /** Lets another voter lead, if it will. */
    void handOver(int node) {
        transferLeadership(node, HAND_OVER, new CompletableFuture<>());
    }

    // ---- the loop ----

    /** The core as it is now. */
    CoreView coreView() {
        return core.view();
    }

    private void turn() {
        if (hasFailed()) {
            mailbox.clear();
            return;
        }
        ticks.catchUp();
        mailbox.runSome();
        reads.flush();
        step(new Input.Flush());
        hasRequests = proposals.size() > 0 || !reads.isEmpty();
        view = core.view();
        log.flush(view.chosenUpTo()); // first: it only wakes a thread, while each send runs through the kernel's TCP
        network.flush();
        Entry next = awaited;
        if (next != null) {
            awaited = null;
            environment.applyLane().execute(() -> prepare(next));
        }
    }

    private void tick(int count) {
        Clock clock = environment.clock();
        step(new Input.Tick(clock.wallClockMillis(), clock.monotonicNanos(), count));
        proposals.tick(view.leader() != 0, view.lastSlot(), view.applied());
        reads.tick();
        admin.tick();
        log.tick();
        snapshots.tick(count);
        transfer.tick(count, view);
        health.tick(count, view);
    }

    /** One step of the core, and its effects in order. */
    void step(Input input) {
        core.step(input, effects::add);
        List<Effect> mine = effects.isEmpty() ? List.of() : List.copyOf(effects);
        effects.clear();
        observer.onStep(input, mine, observer.wantsViews() ? core.view() : view);
        mine.forEach(this::carryOut);
    }

    private void carryOut(Effect effect) {
        if (effect instanceof Effect.Append append) {
            appendedLsn = append.lastLsn();
            log.append(append);
            noteAwaited(append);
        } else if (effect instanceof Effect.Send send) {
            peers.send(send);
        } else if (effect instanceof Effect.Commit commit) {
            environment.applyLane().execute(() -> apply(commit));
        } else if (effect instanceof Effect.ReadReady ready) {
            reads.ready(ready.token(), ready.index());
        } else if (effect instanceof Effect.ReadFailed readFailed) {
            reads.failed(readFailed.token());
        } else if (effect instanceof Effect.LeaseChanged changed) {
            permits.leaseChanged(changed.lease());
        } else if (effect instanceof Effect.FreshnessConfirmed confirmed) {
            permits.confirmed(confirmed.freshness(), applied);
        } else if (effect instanceof Effect.Rested) {
            permits.rested();
            health.rested();
        } else if (effect instanceof Effect.Refused refused) {
            proposals.refused(refused.ticket(), refused.reason());
        } else if (effect instanceof Effect.LeaderChanged changed) {
            leaderChanged(changed.leader());
        } else if (effect instanceof Effect.LoadLog load) {
            log.load(load, entries -> post(() -> step(new Input.LogLoaded(load.ticket(), entries))));
        } else if (effect instanceof Effect.FetchSnapshot fetch) {
            transfer.begin(fetch.from(), fetch.slot());
        } else if (effect instanceof Effect.EpochEntered entered) {
            // The record that it was entered is the last one appended before this effect.
            epoch.enter(entered.config(), appendedLsn);
        } else if (effect instanceof Effect.EpochHeardOf heardOf) {
            epoch.heardOf(heardOf.config());
        } else if (effect instanceof Effect.AdminSettled settled) {
            admin.settled(settled.ticket(), settled.outcome());
        } else if (effect instanceof Effect.Fatal fatal) {
            fail(fatal.reason(), new IllegalStateException(fatal.reason()));
        }
    }

    private void leaderChanged(int leader) {
        // Before anybody hears of the leader: who then asks for the status must see it.
        view = core.view();
        if (leader != 0) {
            observer.onLeader(leader);
            health.leaderKnown();
            post(() -> {
                proposals.leaderKnown();
                reads.leaderKnown();
            });
        }
    }

    private void durable(long lsn) {
        durableLsn = lsn;
        peers.durable(lsn);
        step(new Input.Durable(lsn));
        epoch.durable(lsn);
    }

    // ---- applying ----

    /** Only an idle state machine gains by {@link StateMachine#prepare}, and only for a caller of this node. */
    private void noteAwaited(Effect.Append append) {
        if (proposals.size() > 0
                && append.records().get(0) instanceof LogRecord.Accepted vote
                && vote.entry().slot() == applied + 1) {
            awaited = vote.entry();
        }
    }

    /** On the apply lane. */
    private void prepare(Entry entry) {
        try {
            if (!hasFailed() && !health.isRebuilding()) {
                applier.prepare(entry);
            }
        } catch (RuntimeException | InternalError e) {
            if (!health.isRebuilding()) {
                fail("a command could not be applied", e);
            }
        }
    }

    /** On the apply lane. */
    private void apply(Effect.Commit commit) {
        List<Entry> entries = commit.entries();
        if (hasFailed()
                || (!entries.isEmpty()
                        && health.defers(entries.get(entries.size() - 1).slot()))) {
            return;
        }
        try {
            List<Applier.Result<R>> results = applier.apply(entries, snapshots::take);
            long slot = applier.slot();
            applied = slot;
            List<StateChecksum> marks = applier.takeMarks();
            if (marks.isEmpty() && !hasFailed() && !isQuarantined()) { // marks are first compared with the other nodes'
                results.forEach(proposals::answer);
            }
            mailbox.postHere(() -> appliedUpTo(slot, results, marks));
        } catch (RuntimeException | InternalError e) {
            // After damage the rebuild applies these entries.
            if (!health.defers(entries.get(entries.size() - 1).slot())) {
                fail("a command could not be applied", e);
            }
        }
    }

    private void appliedUpTo(long slot, List<Applier.Result<R>> results, List<StateChecksum> marks) {
        health.passed(marks);
        results.forEach(this::settle);
        reads.applied(slot);
        permits.applied(slot);
        step(new Input.Applied(slot));
    }

    private void settle(Applier.Result<R> result) {
        SessionCall call = result.call();
        if (call.isOpening()) {
            proposals.sessionOpened(call.sequence(), call.lowestPending());
        } else if (result.verdict() == SessionTable.Verdict.SESSION_GONE) {
            proposals.sessionGone(call.session());
        } else {
            // A reply computed from a wrong state must not be given to anybody.
            R reply = isQuarantined() ? null : result.reply();
            proposals.applied(call.session(), call.sequence(), result.slot(), reply);
        }
    }

    /** The state was rebuilt up to the last chosen slot; on the apply lane. */
    void rebuilt() {
        long slot = applier.slot();
        applied = slot;
        List<StateChecksum> marks = applier.takeMarks();
        post(() -> {
            health.rebuilt(slot, marks);
            appliedUpTo(slot, List.of(), List.of());
        });
    }

    /** The state machine has loaded a snapshot. */
    void installed(long slot, Input.SnapshotInstalled input) {
        applied = Math.max(applied, slot);
        reads.applied(slot);
        permits.applied(slot);
        step(input);
    }

    // ---- peers ----

    /** A message for this node, from a node of this cluster. */
    void received(Envelope envelope) {
        if (envelope.body() instanceof Body.Consensus consensus) {
            step(new Input.Received(envelope.from(), envelope.fromStore(), envelope.epoch(), consensus.message()));
        } else if (envelope.body() instanceof Body.Snapshot snapshot) {
            snapshots.serve(envelope.from(), snapshot.message());
            transfer.receive(envelope.from(), snapshot.message());
        } else if (envelope.body() instanceof Body.Status status && PeerMessages.isFromMember(envelope, epoch())) {
            network.heard(envelope.fromStore(), status.report().durableLsn());
            health.heard(envelope.from(), status.report());
            snapshots.heard(envelope.from(), status.report().needsLogAfter());
        }
    }

    /** A frame of a peer has been arriving for so long. */
    void receiving(int from, long nanos) {
        step(new Input.Receiving(from, (int) (TimeUnit.NANOSECONDS.toMillis(nanos) / Clock.TICK_MILLIS)));
        transfer.receiving(from);
        proposals.receiving();
    }

    /** Sends to a peer, at once. */
    void send(int to, Body body) {
        peers.send(to, epoch().epoch(), body);
    }
}
