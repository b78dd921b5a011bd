package io.metroon.replica;

import io.metroon.consensus.CoreView;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.replica.disk.Disk;
import io.metroon.replica.health.DiskSpace;
import io.metroon.replica.health.HealthReport;
import io.metroon.replica.health.MachineReport;
import io.metroon.replica.health.SpaceEffect;
import io.metroon.replica.health.StateChecksum;
import io.metroon.replica.transport.Envelope.Body;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

/**
 * Tracks the health of this node and its peers: watches the free disk space, refuses commands when it is low, compares states,
 * quarantines and rebuilds a wrong or damaged state, and hands leadership over to a healthier voter. On the loop unless said otherwise.
 */
final class NodeHealth<R> {
    /** Ticks between two attempts to hand leadership over. */
    private static final int HAND_OVER_TICKS = 100;

    /** A node at rest writes nothing, so it measures its disk only with one of so many reports. */
    private static final int REPORTS_A_LOOK_AT_REST = 5;

    private final ReplicaLoop<R> loop;
    private final Environment environment;
    private final Observer observer;
    private final Applier<R> applier;
    private final HealthReports reports;
    private final StateComparison comparison;
    private final WaitingReason waitingReason;
    private final DiskSpaceMonitor watch;
    private final StateRebuilder<R> rebuild;
    private final NavigableMap<Long, CompletableFuture<Void>> agreements = new TreeMap<>();
    private volatile DiskSpace room = DiskSpace.AMPLE;
    private volatile String quarantined = "";
    private final AtomicInteger quarantines = new AtomicInteger();
    private volatile List<String> alarms = List.of();
    private volatile String damage = "";
    private volatile Map<Integer, HealthReports.Dated> machines = Map.of();
    private volatile int quarantinedPeers;
    private volatile long secondedSlot;
    private volatile boolean contradicted;
    private String setBack = "";
    private String shortOfSpace = "";
    private String waiting = "";
    private boolean wasRebuilt;
    private boolean wasShort;
    private int leader;
    private int ticksToHandOver;
    private int reportsSinceLook;

    NodeHealth(
            ReplicaLoop<R> loop,
            ReplicaSettings settings,
            Disk disk,
            ReplicaRecovery<R> recovered,
            LogWriter log,
            Environment environment,
            Observer observer,
            IntFunction<String> trouble) {
        this.loop = loop;
        this.environment = environment;
        this.observer = observer;
        applier = recovered.applier();
        int self = loop.meta().identity().node();
        reports = new HealthReports(self, applier::report);
        waitingReason = new WaitingReason(self, recovered.log().lostUpTo(), reports::isHeard, trouble);
        comparison = new StateComparison(self);
        watch = new DiskSpaceMonitor(disk, log, settings.headroomBytes(), found -> loop.post(() -> room(found)));
        rebuild = new StateRebuilder<>(recovered.snapshots(), applier, log, environment, new StateRebuilder.Listener() {
            @Override
            public void rebuilt() {
                loop.rebuilt();
            }

            @Override
            public void impossible(String why) {
                loop.post(() -> enter(quarantined + "; it can't be rebuilt while the node runs, since " + why
                        + ": start the node again"));
            }
        });
        passed(applier.takeMarks());
    }

    // ---- any lane ----

    DiskSpace room() {
        return room;
    }

    /** Why this node answers no requests; empty if it does. */
    String quarantined() {
        return quarantined;
    }

    int quarantinedPeers() {
        return quarantinedPeers;
    }

    /** How many quarantines have begun. On any thread. */
    int quarantines() {
        return quarantines.get();
    }

    List<String> alarms() {
        return alarms;
    }

    /** The recent reports of the other nodes' state machines. */
    Map<Integer, MachineReport> machines() {
        long now = environment.clock().monotonicNanos();
        Map<Integer, MachineReport> current = new HashMap<>();
        machines.forEach((node, dated) -> current.put(node, dated.at(now)));
        return current;
    }

    /**
     * Whether this node's state at a slot is in doubt, and no other member backs it. Two nodes hardly fail alike by chance, so the
     * cause is then the code, and a third would reach the same state by itself.
     */
    boolean isAloneInDoubt(long slot) {
        return slot >= applier.doubtedFrom() && Math.min(slot, Math.max(1, applier.failedSlot())) > secondedSlot;
    }

    /** Whether the last state that another node has reported differs from that of this node. */
    boolean isContradicted() {
        return contradicted;
    }

    StateRebuilder<R> rebuilder() {
        return rebuild;
    }

    /** Whether the state was found to be damaged, and is not repaired yet. */
    boolean isDamaged() {
        return !damage.isEmpty();
    }

    /** See {@link Replica#damaged}. */
    void damaged(String what) {
        if (members().size() == 1) {
            loop.fail("the state on the disk can't be read", new IOException(what));
        } else if (rebuild.damaged()) {
            String why = what + "; the state is replaced by that of another node";
            damage = why;
            loop.post(() -> {
                damage = why;
                enter(why);
                tellOthers();
            });
        }
    }

    /** Whether the entries up to this slot, which were just chosen, are applied by a running rebuild; on the apply lane. */
    boolean defers(long upTo) {
        return rebuild.takes(upTo);
    }

    /** Whether the state is damaged or wrong, and a rebuild has it; on the apply lane. */
    boolean isRebuilding() {
        return defers(0);
    }

    // ---- time ----

    /** Whether space is short or the state is wrong. What ends that is tried again after a number of single ticks. */
    boolean isUnwell() {
        return reports.shouldNotLead();
    }

    void tick(int count, CoreView view) {
        leader = view.leader();
        waitingReason.tick(view);
        if (reports.tick(count, view.rests())) {
            report(false);
        }
        boolean leads = view.role() == CoreView.Role.LEADING;
        ticksToHandOver = leads && reports.shouldNotLead() ? ticksToHandOver + 1 : 0;
        if (ticksToHandOver % HAND_OVER_TICKS == 1) {
            fitter(view).ifPresent(loop::handOver);
        }
    }

    /** Reports with the heartbeat of a resting cluster, for which all members are awake anyway. */
    void rested() {
        report(true);
    }

    private void report(boolean rests) {
        reports.reported();
        // A shortage of a moment, as of file descriptors, is not worth another leader.
        boolean isShort = applier.isShortOfSpace();
        reports.stalled(isShort && wasShort);
        wasShort = isShort;
        if (!rests || isUnwell() || ++reportsSinceLook >= REPORTS_A_LOOK_AT_REST) {
            reportsSinceLook = 0;
            watch.look(environment.logLane());
        }
        tellOthers();
        explainWaiting();
        machines = reports.machines();
        quarantinedPeers =
                (int) members().stream().filter(reports::isQuarantined).count();
    }

    /** Ends the alarm about a missing leader at once: a node that answers requests must not show it. */
    void leaderKnown() {
        waitingReason.leaderKnown();
        explainWaiting();
    }

    private void tellOthers() {
        HealthReport report = reports.report(loop.durableLsn(), loop.transfer().needsLogAfter());
        int self = loop.meta().identity().node();
        for (int member : members()) {
            if (member != self) {
                loop.send(member, new Body.Status(report));
            }
        }
    }

    private List<Integer> members() {
        return loop.epoch().members().stream().map(Member::node).toList();
    }

    /** The node to ask for a snapshot first: no leader if possible, since reading one takes much of a disk's time. */
    int supplier(int otherwise) {
        return members().stream()
                .filter(node -> node != leader && reports.maySupply(node))
                .min(Comparator.comparing(node -> node != otherwise))
                .orElse(otherwise);
    }

    /** The most advanced voter that is able to lead. */
    private Optional<Integer> fitter(CoreView view) {
        EpochConfig epoch = loop.epoch();
        return members().stream()
                .filter(node -> epoch.mayLead(node) && reports.mayLead(node))
                .max(Comparator.comparingLong(node -> view.ackUpTo().getOrDefault(node, 0L)));
    }

    private void explainWaiting() {
        String now = waitingReason.sentence(loop.epoch(), loop.applied());
        if (!now.equals(waiting)) {
            waiting = now;
            updateAlarms();
            observer.onWaiting(now);
        }
    }

    /** Follows every change of what it reads, so that the alarms never contradict the node's answers. */
    private void updateAlarms() {
        List<String> found = new ArrayList<>();
        if (!waiting.isEmpty()) {
            found.add(waiting);
        }
        if (room != DiskSpace.AMPLE) {
            found.add(shortOfSpace);
        }
        if (!quarantined.isEmpty()) {
            found.add(quarantined);
        }
        comparison.open().values().stream()
                .distinct()
                .map(StateDifference::toString)
                .forEach(found::add);
        alarms = List.copyOf(found);
    }

    // ---- space ----

    private void room(DiskSpaceMonitor.Found found) {
        room = found.room();
        reports.room(found.room());
        shortOfSpace = "the disk is " + (found.room() == DiskSpace.FULL ? "full" : "nearly full") + ": "
                + (found.freeBytes() >> 20) + " MiB are free, " + (found.headroomBytes() >> 20) + " MiB should be";
        updateAlarms();
        observer.onDiskRoom(found.room(), found.freeBytes(), found.headroomBytes());
        tellOthers();
    }

    /** Why a command is not admitted; empty if it is. */
    Optional<HealthReports.Shortage> shortage(SpaceEffect need) {
        return reports.shortage(loop.epoch(), leader, need);
    }

    // ---- state ----

    /** Takes checksums of this node's state. */
    void passed(List<StateChecksum> marks) {
        int self = loop.meta().identity().node();
        boolean urgent = !marks.isEmpty() && !agreements.isEmpty();
        marks.forEach(mark -> {
            reports.mark(mark);
            compare(self, mark);
        });
        if (urgent) {
            tellOthers();
        }
    }

    /** See {@link Replica#agreement}. */
    void awaitAgreement(long slot, CompletableFuture<Void> agreed) {
        agreements.put(slot, agreed);
        settleAgreements();
    }

    private void settleAgreements() {
        while (!agreements.isEmpty() && (!quarantined.isEmpty() || agreements.firstKey() <= comparison.agreedSlot())) {
            CompletableFuture<Void> agreed = agreements.pollFirstEntry().getValue();
            if (quarantined.isEmpty()) {
                agreed.complete(null);
            } else {
                agreed.completeExceptionally(new ReplicaException(ReplicaException.Kind.UNAVAILABLE, quarantined));
            }
        }
    }

    void heard(int from, HealthReport report) {
        reports.heard(from, report, environment.clock().monotonicNanos());
        machines = reports.machines();
        // Also from a quarantined node: it may have noticed the difference before the others, who must see it, too.
        report.marks().forEach(mark -> compare(from, mark));
    }

    private void compare(int node, StateChecksum mark) {
        comparison.add(node, mark, members()).ifPresent(this::differs);
        secondedSlot = comparison.secondedSlot();
        contradicted = !comparison.open().isEmpty();
        settleAgreements();
        updateAlarms();
    }

    private void differs(StateDifference difference) {
        observer.onStateDifference(difference);
        if (difference.ownIsWrong() && quarantined.isEmpty()) {
            environment.applyLane().execute(applier::foundWrong);
            enter("the state of this node is wrong: " + difference);
            if (wasRebuilt) {
                enter(quarantined + "; it was rebuilt from snapshot and log already: replace this node");
            } else {
                rebuild.begin(comparison.trustedSlot());
            }
        }
    }

    /** This node's directory was replaced by an older copy, so it must not answer or vote any more. */
    void setBack(String why) {
        if (setBack.isEmpty()) {
            setBack = why;
            enter(why);
        }
    }

    private void enter(String why) {
        quarantined = why;
        quarantines.incrementAndGet();
        loop.snapshots().withdraw();
        settleAgreements();
        updateAlarms();
        reports.quarantined(true);
        observer.onQuarantine(why);
    }

    /** The state was rebuilt; its checksums may show the same difference again. */
    void rebuilt(long slot, List<StateChecksum> marks) {
        if (rebuild.awaitsPeer()) {
            return; // it is damaged again
        }
        wasRebuilt |= damage.isEmpty();
        damage = "";
        quarantined = setBack;
        reports.quarantined(!setBack.isEmpty());
        comparison.forgetOwn();
        secondedSlot = 0;
        contradicted = false;
        updateAlarms();
        passed(marks);
        if (quarantined.isEmpty()) {
            observer.onRebuilt(slot);
        }
    }
}
