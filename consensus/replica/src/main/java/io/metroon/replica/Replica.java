package io.metroon.replica;

import io.metroon.consensus.epoch.AdminOutcome;
import io.metroon.consensus.epoch.AdminOutcome.Verdict;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.MembershipChange;
import io.metroon.replica.disk.Disk;
import io.metroon.replica.health.MachineReport;
import io.metroon.replica.health.SpaceEffect;
import io.metroon.replica.log.Meta;
import io.metroon.replica.log.RecoveryFinding;
import io.metroon.replica.snapshot.SnapshotStore;
import io.metroon.replica.transport.PeerNetwork;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * One node of a cluster: a consensus engine with a log under it and a state machine on top. What callers see of it;
 * {@link ReplicaLoop} does the work. Thread-safe.
 *
 * @param <R> a reply of the state machine
 */
public final class Replica<R> {
    private final ReplicaLoop<R> loop;
    private final ReplicaReads reads;
    private final List<RecoveryFinding> findings;
    private final int commandBytesMax;

    private Replica(ReplicaLoop<R> loop, List<RecoveryFinding> findings, int commandBytesMax) {
        this.loop = loop;
        this.reads = loop.reads();
        this.findings = findings;
        this.commandBytesMax = commandBytesMax;
    }

    /**
     * Recovers a node from its disk and starts it. Blocks the caller while it reads.
     *
     * @param settings its bounds; the rest it knows from its data directory
     * @param seed of everything it draws: waits, and the number that tells this process's session from all others
     * @param disk formatted before
     * @param machine new and empty, or as a clean close left it
     * @throws IOException naming what is wrong with the directory
     */
    public static <R> Replica<R> open(
            ReplicaSettings settings,
            long seed,
            Disk disk,
            PeerNetwork network,
            Environment environment,
            StateMachine<R> machine,
            Observer observer,
            CoreFactory factory)
            throws IOException {
        return open(settings, seed, disk, network, environment, machine, observer, factory, () -> {});
    }

    /** Makes what the state machine did during recovery durable. */
    @FunctionalInterface
    public interface Recovered {
        /** Recovery has succeeded, and the node is about to start. */
        void succeeded() throws IOException;
    }

    /** The same for a state machine that leaves its files as they are while the start may still be refused. */
    public static <R> Replica<R> open(
            ReplicaSettings settings,
            long seed,
            Disk disk,
            PeerNetwork network,
            Environment environment,
            StateMachine<R> machine,
            Observer observer,
            CoreFactory factory,
            Recovered then)
            throws IOException {
        ReplicaRecovery<R> recovered = ReplicaRecovery.run(disk, settings, machine, observer);
        then.succeeded();
        ReplicaLoop<R> loop =
                new ReplicaLoop<>(recovered, settings, seed, disk, network, environment, observer, factory);
        return new Replica<>(loop, recovered.findings(), settings.log().payloadBytesMax() - 1_024);
    }

    // ---- commands ----

    /**
     * Gets a command chosen and applied, once, wherever the leader is.
     *
     * @param command for the state machine; not changed afterwards
     * @param timeout after which the future fails; what is known then is in the exception. A command that a slow log is
     *     still working on is waited for until the log has stood still for five times as long
     * @return completes on the apply lane or the loop: hop to your own thread; fails with {@link ReplicaException}
     * @throws IllegalArgumentException when the command is larger than a segment of the log holds
     */
    public CompletableFuture<Committed<R>> propose(byte[] command, Duration timeout) {
        return propose(command, SpaceEffect.GROWS, timeout);
    }

    /**
     * The same for a command that says what it does to the space that the state takes.
     *
     * @param need what it does; while disks are low, only what shrinks is admitted
     */
    public CompletableFuture<Committed<R>> propose(byte[] command, SpaceEffect need, Duration timeout) {
        CompletableFuture<Committed<R>> future = new CompletableFuture<>();
        if (loop.refuseIfUnfit(future)) {
            return future;
        }
        if (command.length > commandBytesMax) {
            throw new IllegalArgumentException("a command of " + command.length + " bytes exceeds " + commandBytesMax);
        }
        loop.postRequest(future, () -> loop.propose(command, need, timeout, future));
        return future;
    }

    /** Whether the disks of the leader and of a quorum have room for commands that grow the state. Completes on the loop. */
    public CompletableFuture<Boolean> admitsGrowth() {
        CompletableFuture<Boolean> future = new CompletableFuture<>();
        loop.post(future, () -> future.complete(loop.admitsGrowth()));
        return future;
    }

    // ---- reads ----

    /**
     * Permits a read of a level here. Evaluate it, on any thread, then ask {@link ReadPermit#stillHolds}; if it doesn't, throw
     * the result away and ask again.
     *
     * @param timeout after which the future fails; not used by levels that ask no other node
     * @return completes on the loop or at once; fails with {@link ReplicaException}, of a bounded read in particular when this
     *     replica's state may be older, naming how old it may be
     */
    public CompletableFuture<ReadPermit> position(ReadLevel level, Duration timeout) {
        return reads.position(level, timeout);
    }

    /**
     * Waits until this node's state is at least as new as everything acknowledged, anywhere, before the call: a read evaluated
     * then is linearizable.
     *
     * @return the slot applied; completes on the loop; fails with {@link ReplicaException}
     */
    public CompletableFuture<Long> readIndex(Duration timeout) {
        return reads.readIndex(timeout);
    }

    /**
     * Waits until a slot is applied here.
     *
     * @return the slot applied, at least {@code slot}; completes on the loop or at once; fails with {@link ReplicaException}
     */
    public CompletableFuture<Long> awaitApplied(long slot, Duration timeout) {
        return reads.awaitApplied(slot, timeout);
    }

    /** Whether this node leads and may answer reads by itself, at this moment of its clocks. */
    public boolean holdsLease() {
        return reads.holdsLease();
    }

    // ---- members ----

    /**
     * Ends this epoch, and begins the next one with another configuration. The leader refuses, by name, what could cost the
     * quorum; see {@link AdminOutcome.Verdict}.
     *
     * @param change of the configuration in force at this node; refused if the leader has a newer one
     * @return the outcome, {@link AdminOutcome.Verdict#OUTCOME_UNKNOWN} after the timeout; completes on the loop; fails with
     *     {@link ReplicaException} only when this node is stopped
     */
    public CompletableFuture<AdminOutcome> reconfigure(MembershipChange change, Duration timeout) {
        CompletableFuture<AdminOutcome> future = new CompletableFuture<>();
        if (!loop.refuseIfStopped(future)) {
            loop.post(future, () -> loop.reconfigure(change, timeout, future));
        }
        return future;
    }

    /** The same, but only if this epoch is in force. */
    public CompletableFuture<AdminOutcome> reconfigure(MembershipChange change, long epoch, Duration timeout) {
        CompletableFuture<AdminOutcome> future = new CompletableFuture<>();
        if (!loop.refuseIfStopped(future)) {
            loop.post(future, () -> {
                long current = loop.epoch().epoch();
                if (current == epoch) {
                    loop.reconfigure(change, timeout, future);
                } else {
                    future.complete(new AdminOutcome(Verdict.EPOCH_CHANGED, "epoch " + current + " is in force"));
                }
            });
        }
        return future;
    }

    /**
     * Lets another voter lead. It takes over once it holds everything; writes wait meanwhile, and none is lost.
     *
     * @return as for {@link #reconfigure}
     */
    public CompletableFuture<AdminOutcome> transferLeadership(int node, Duration timeout) {
        CompletableFuture<AdminOutcome> future = new CompletableFuture<>();
        if (!loop.refuseIfStopped(future)) {
            loop.post(future, () -> loop.transferLeadership(node, timeout, future));
        }
        return future;
    }

    // ---- snapshots ----

    /**
     * Writes a snapshot of the state as it is now. Refused while that is wrong or in doubt.
     *
     * @return the snapshot, pinned: unpin it when done; completes on the snapshot lane
     */
    public CompletableFuture<SnapshotStore.Snapshot> takeSnapshot() {
        return loop.snapshots().takeNow();
    }

    /**
     * Gives space back, for a disk that is nearly full: keeps the state as it is now, and deletes the log and the states before the one
     * that the previous call kept. Call it every few seconds, so that running peers have what is deleted.
     *
     * @return completes when the state is durable, or fails as {@link KeptStates#keep} does
     */
    public CompletableFuture<Void> checkpoint() {
        return loop.snapshots().checkpoint();
    }

    /**
     * Reports that the state machine's files are damaged; call it before a read throws. The node answers no requests until it has
     * replaced its state by that of a peer. Without peers it stops.
     *
     * @param what is damaged, for the operator
     */
    public void damaged(String what) {
        loop.health().damaged(what);
    }

    /** Stops at once for a failure that the replica can't see itself, such as a task that threw. Nothing is sent or answered afterwards. */
    public void fail(String reason, Throwable cause) {
        loop.fail(reason, cause);
    }

    /** Whether damage was reported and is not repaired yet. */
    public boolean isDamaged() {
        return loop.health().isDamaged();
    }

    /**
     * The state machine's part of a snapshot: what {@link StateMachine.Frozen#writeTo} wrote.
     *
     * @param snapshot the bytes of a whole snapshot, from its beginning; read up to that part
     */
    public static InputStream stateIn(InputStream snapshot) throws IOException {
        Applier.readHeader(snapshot);
        return snapshot;
    }

    /**
     * Begins a snapshot for a new cluster whose state no replica wrote.
     *
     * @return the same stream, for the state machine's part
     */
    public static OutputStream beginSnapshot(long slot, OutputStream snapshot) throws IOException {
        Applier.writeFirstHeader(slot, snapshot);
        return snapshot;
    }

    // ---- status ----

    /** The last slot applied here. */
    public long applied() {
        return loop.applied();
    }

    /** The status, a tick old at most. */
    public ReplicaStatus status() {
        return loop.status();
    }

    /** The configuration in force. */
    public EpochConfig epoch() {
        return loop.epoch();
    }

    /** The identity of this node and its data directory. */
    public Meta meta() {
        return loop.meta();
    }

    /** What recovery found damaged or dropped, for the operator. */
    public List<RecoveryFinding> findings() {
        return findings;
    }

    /** Whether the state here was found to be wrong: what is read from it must not be given to anybody. */
    public boolean isQuarantined() {
        return loop.isQuarantined();
    }

    /** Whether a failed command may have left the state wrong. Ask after reading from the state, and before acting on that. */
    public boolean isInDoubt() {
        return doubtedFrom() != Long.MAX_VALUE;
    }

    /** The first slot whose state is in doubt: see {@link StateMachine#doubtedFrom}. */
    public long doubtedFrom() {
        return loop.doubtedFrom();
    }

    /**
     * Completes once a majority of the members has had the state of this node at a slot or later, and fails if this node's is found to be
     * wrong. States are compared at {@link StateMachine#failedSlot} and every few slots, so it may take further entries. Call it once for
     * a slot, on any thread.
     */
    public CompletableFuture<Void> agreement(long slot) {
        CompletableFuture<Void> agreed = new CompletableFuture<>();
        loop.post(agreed, () -> loop.health().awaitAgreement(slot, agreed));
        return agreed;
    }

    /** What the state machines of the other nodes reported within the last seconds, with their clocks as they are now. */
    public Map<Integer, MachineReport> machines() {
        return loop.health().machines();
    }

    /** How many other members have reported within the last seconds that their state is wrong or can't be written. */
    public int quarantinedPeers() {
        return loop.health().quarantinedPeers();
    }

    /** Stops proposing and reading, writes what is queued, closes the log. */
    public CompletableFuture<Void> shutdown() {
        return loop.shutdown();
    }
}
