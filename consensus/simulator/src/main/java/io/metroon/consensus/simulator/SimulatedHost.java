package io.metroon.consensus.simulator;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.ClockReading;
import io.metroon.consensus.CoreView;
import io.metroon.consensus.Lease;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.consensus.simulator.check.Invariant;
import io.metroon.consensus.simulator.check.LeaseRules;
import io.metroon.consensus.simulator.check.Violation;
import io.metroon.consensus.simulator.disk.DiskFaults;
import io.metroon.consensus.simulator.disk.SimulatedDisk;
import io.metroon.replica.Environment;
import io.metroon.replica.Replica;
import io.metroon.replica.StateMachine;
import io.metroon.replica.transport.PeerNetwork;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One machine: its disk, its clocks, and the process that runs on it, if any. */
final class SimulatedHost<R, M extends StateMachine<R>> implements SimulatedNetwork.Destination {
    private final SimulatedCluster<R, M> cluster;
    private final EventQueue events;
    private final SeededRandom random;
    private final int node;
    private final SimulatedService<R, M> service;
    private SimulatedDisk disk;
    private @Nullable StoreId store;
    private final double clockRate;
    private Hardware hardware = Hardware.FAST;
    private long wallOffsetMillis;
    private long suspendedNanos;
    private long applyDelayNanos;
    private long snapshotDelayNanos;
    private boolean staysDown;
    private boolean retired;
    private @Nullable SimulatedProcess process;
    private @Nullable Replica<R> replica;
    private @Nullable M machine;
    private PeerNetwork.@Nullable Receiver receiver;
    private @Nullable CoreView view;
    private @Nullable SimulatedClock clock;

    SimulatedHost(SimulatedCluster<R, M> cluster, int node, SeededRandom random) {
        this.cluster = cluster;
        this.events = cluster.events();
        this.random = random;
        this.node = node;
        Swarm swarm = cluster.swarm();
        this.clockRate =
                swarm.faultFree() ? 1 : 0.98 + 0.04 * random.generator().nextDouble();
        this.disk = newDisk();
        this.service = new SimulatedService<>(cluster, this);
    }

    private SimulatedDisk newDisk() {
        Swarm swarm = cluster.swarm();
        DiskFaults faults = new DiskFaults(random.split().generator());
        faults.syncNanosMean((long) (swarm.syncNanosMean() * (random.chance(0.3) ? Math.sqrt(swarm.slowest()) : 1)));
        faults.onMet(what -> cluster.coverage().saw(what));
        return new SimulatedDisk(
                swarm.diskBlockBytes(), 1L << 30, random.split().generator(), faults);
    }

    /** Formats a data directory that contains this configuration. */
    void format(StoreId newStore, EpochConfig known) {
        store = newStore;
        disk = newDisk();
        ReplicaLauncher.format(cluster, this, newStore, known);
    }

    /** Replaces the disk by an empty one. The machine stays down until it is formatted and started. */
    void wipe() {
        crash(true, Long.MAX_VALUE / 4);
        store = null;
        retired = false;
        disk = newDisk();
    }

    /** The id of its data directory, if it has one. */
    @Nullable StoreId store() {
        return store;
    }

    /** Whether its data directory is a member in this epoch. */
    boolean isListed(EpochConfig epoch) {
        return store != null && epoch.lists(node, store);
    }

    /** Whether it runs in this epoch and has all entries of the earlier ones. */
    boolean isCaughtUpIn(EpochConfig epoch) {
        CoreView now = view;
        return now != null && now.epoch() == epoch.epoch() && now.chosenUpTo() > epoch.startsAfter();
    }

    /** Whether it runs and reports that no other node needs its data. */
    boolean isReleased() {
        CoreView now = view;
        return now != null && now.membership() == CoreView.Membership.RELEASED;
    }

    /** The current process, if any. */
    @Nullable SimulatedProcess process() {
        return process;
    }

    /** The state machine of the newest process, if any. */
    @Nullable M machine() {
        return machine;
    }

    /** Serves clients. */
    SimulatedService<R, M> service() {
        return service;
    }

    /** The replica, if its process is running. */
    @Nullable Replica<R> replica() {
        SimulatedProcess at = process;
        return at == null || at.isStopped() || at.isPaused() ? null : replica;
    }

    int node() {
        return node;
    }

    SimulatedDisk disk() {
        return disk;
    }

    Hardware hardware() {
        return hardware;
    }

    void use(Hardware other) {
        hardware = other;
    }

    double clockRate() {
        return clockRate;
    }

    long wallOffsetMillis() {
        return wallOffsetMillis;
    }

    long suspendedNanos() {
        return suspendedNanos;
    }

    // ---- start, stop, crash, pause ----

    void start() {
        if (process == null && !staysDown && !retired && store != null) {
            SimulatedProcess started = new SimulatedProcess(this, events, random.split(), cluster.hiccups());
            process = started;
            disk.powerOn();
            cluster.timeline().note(node, "starts");
            started.loop().execute(() -> boot(started));
        }
    }

    private void boot(SimulatedProcess started) {
        M fresh = cluster.machines().start(Objects.requireNonNull(store));
        machine = fresh;
        try {
            replica = ReplicaLauncher.open(cluster, this, started, fresh);
        } catch (IOException refused) {
            onStop("cannot start: " + refused.getMessage(), refused);
        }
    }

    Environment environment(SimulatedProcess of) {
        SimulatedClock own = new SimulatedClock(events, this, of);
        clock = own;
        return new Environment(of.loop(), of.log(), of.apply(), of.snapshot(), own, this::onStop);
    }

    void stepped(CoreView now) {
        boolean before = isReleased();
        view = now;
        if (isReleased() && !before) {
            SimulatedProcess at = process;
            events.after(random.exponential(100_000), () -> {
                if (at == process) {
                    cluster.operator().released(this);
                }
            });
        }
    }

    /** The process reports that it can't continue. */
    void onStop(String reason, Throwable cause) {
        SimulatedProcess stopping = process;
        if (stopping == null || stopping.isStopped()) {
            return;
        }
        stopping.markStopped();
        cluster.timeline().note(node, "stops:", reason, cause);
        boolean entitled = disk.faults().taken() > 0 || cluster.checker().isDamaged(node);
        cluster.guard(() -> {
            if (!entitled) {
                throw new Violation(
                        Invariant.STOPPED_IS_SILENT,
                        "node " + node + " stopped although its disk is intact: " + reason);
            }
        });
        cluster.coverage().saw("node stopped because of a fault");
        if (ReplicaLauncher.isFinal(cause)) {
            retired = true;
            cluster.coverage().saw("store refused for damage");
        }
        events.after(0, () -> {
            if (process == stopping) {
                crash(false, random.exponential(100_000_000));
            }
        });
    }

    void requireNotStopped(SimulatedProcess of) {
        if (of.isStopped()) {
            cluster.guard(() -> {
                throw new Violation(Invariant.STOPPED_IS_SILENT, "node " + node + " sends after it stopped");
            });
        }
    }

    void afterTask(SimulatedProcess of) {
        if (of == process && !disk.isPowered()) {
            cluster.coverage().saw("power cut inside a disk operation");
            crash(true, random.exponential(50_000_000));
        }
    }

    /** Shuts the process down cleanly and starts it again later. */
    @SuppressWarnings("FutureReturnValueIgnored") // The callback does the rest.
    void close(long restartAfterNanos) {
        SimulatedProcess closing = process;
        Replica<R> running = replica();
        if (closing != null && running != null) {
            cluster.timeline().note(node, "is shut down");
            closing.whenRunning(() -> running.shutdown()
                    .whenComplete((done, failure) -> events.after(0, () -> {
                        if (process == closing) {
                            cluster.coverage().saw("node closed in order");
                            crash(false, restartAfterNanos);
                        }
                    })));
        }
    }

    /** Ends the process at once: by a power failure, or killed, in which case unsynced writes survive. */
    void crash(boolean powerLost, long restartAfterNanos) {
        SimulatedProcess dying = process;
        if (dying == null) {
            return;
        }
        cluster.coverage().saw(powerLost ? "power lost" : "process killed");
        cluster.timeline().note(node, powerLost ? "loses power" : "is killed");
        dying.die();
        process = null;
        replica = null;
        receiver = null;
        view = null;
        disk.crash(powerLost);
        events.after(restartAfterNanos, this::start);
        cluster.peersOf(node).forEach(peer -> peer.noticeDown(node));
    }

    private void noticeDown(int peer) {
        SimulatedProcess at = process;
        if (at != null && (cluster.swarm().faultFree() || random.chance(0.7))) {
            events.after(
                    random.exponential(1_000_000),
                    () -> at.whenRunning(() -> {
                        PeerNetwork.Receiver listening = receiver;
                        if (listening != null) {
                            listening.onPeerDown(peer);
                        }
                    }));
        }
    }

    void pause(long nanos, boolean suspended) {
        SimulatedProcess paused = process;
        if (paused != null && !paused.isPaused()) {
            paused.pause();
            events.after(nanos, () -> {
                suspendedNanos += suspended ? nanos : 0;
                paused.resume();
                if (paused == process) {
                    checkLeaseIsUnique(); // Before it receives anything that was sent during the pause.
                }
            });
        }
    }

    /** A command was applied. On a slow node the next task of the apply thread is delayed by the time that takes. */
    void appliedCommand() {
        applyDelayNanos += hardware.applyNanos();
        Capacity capacity = cluster.swarm().capacity();
        if (node == capacity.slowNode() && !cluster.isHealing()) {
            applyDelayNanos += capacity.applyNanos();
        }
    }

    /** Returns and resets the time that the last applied commands take. */
    long takeApplyDelayNanos() {
        long owed = applyDelayNanos;
        applyDelayNanos = 0;
        return owed;
    }

    /** A state was written. The next task of the snapshot thread is delayed by the time that takes. */
    void wroteState() {
        snapshotDelayNanos = cluster.stateNanos();
    }

    /** The same for the apply thread and a state that it loaded. */
    void loadedState() {
        applyDelayNanos += cluster.stateNanos();
    }

    /** Returns and resets the time that writing the last state takes. */
    long takeSnapshotDelayNanos() {
        long owed = snapshotDelayNanos;
        snapshotDelayNanos = 0;
        return owed;
    }

    void jumpClock(long millis) {
        wallOffsetMillis += millis;
    }

    /** Crashes the machine for the rest of the run. */
    void stayDown() {
        staysDown = true;
        crash(true, 0);
    }

    /** Ends all faults of this machine and starts it. */
    void recover() {
        disk.faults().heal();
        if (process != null && process.isPaused()) {
            process.resume();
        }
        start();
    }

    // ---- frames ----

    void listen(SimulatedProcess of, PeerNetwork.Receiver listening) {
        if (of == process) {
            receiver = listening;
        }
    }

    @Override
    public void deliver(int from, byte[] frame) {
        tell(listening -> listening.onFrames(from, List.of(frame)));
    }

    @Override
    public void receiving(int from, long nanos) {
        tell(listening -> listening.onSlowFrame(from, nanos));
    }

    private void tell(Consumer<PeerNetwork.Receiver> event) {
        SimulatedProcess at = process;
        if (at != null) {
            at.whenRunning(() -> {
                PeerNetwork.Receiver listening = receiver;
                if (listening != null) {
                    event.accept(listening);
                }
            });
        }
    }

    /** Whether this lease is valid now by the clocks of this node. */
    boolean isWithin(Lease lease) {
        SimulatedClock own = clock;
        return own != null && lease.holdsAt(ClockReading.of(own.monotonicNanos(), own.wallClockMillis()));
    }

    /** Whether its replica would answer a read now by its lease alone. */
    boolean holdsLease() {
        Replica<R> running = replica();
        return running != null && running.holdsLease();
    }

    /** If this node holds a lease, no other node may hold one. */
    void checkLeaseIsUnique() {
        if (holdsLease()) {
            cluster.guard(() -> LeaseRules.checkAlone(node, cluster.leaseHoldersBut(node)));
        }
    }

    /** A random seed for the next process. */
    long randomSeed() {
        return random.between(Long.MIN_VALUE, Long.MAX_VALUE - 1);
    }

    // ---- status ----

    /** The core's view after its newest step; empty while the node is down. */
    Optional<CoreView> view() {
        return Optional.ofNullable(view);
    }

    boolean leads() {
        CoreView now = view;
        return now != null && now.role() == CoreView.Role.LEADING;
    }

    long chosenUpTo() {
        CoreView now = view;
        return now == null ? 0 : now.chosenUpTo();
    }

    boolean canServe() {
        CoreView now = view;
        return now != null && now.canServe();
    }

    Ballot promised() {
        CoreView now = view;
        return now == null ? Ballot.NONE : now.promised();
    }

    /** Whether its disk lost data that can't be replaced, so that it must never run under this identity again. */
    boolean isRetired() {
        return retired;
    }

    boolean isDamaged() {
        return cluster.checker().isDamaged(node);
    }

    boolean isMeantToRun() {
        return !staysDown && !retired && store != null;
    }

    boolean hasApplied(long slot) {
        M state = machine;
        return process != null && state != null && state.appliedSlot() == slot;
    }

    @Override
    public String toString() {
        M state = machine;
        return "node " + node + (process == null ? " down" : "") + (retired ? " retired" : "") + " applied "
                + (state == null ? 0 : state.appliedSlot()) + " " + view;
    }
}
