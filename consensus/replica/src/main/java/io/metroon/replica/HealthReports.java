package io.metroon.replica;

import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.replica.health.DiskSpace;
import io.metroon.replica.health.HealthReport;
import io.metroon.replica.health.MachineReport;
import io.metroon.replica.health.SpaceEffect;
import io.metroon.replica.health.StateChecksum;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The health reports of all nodes, and which commands may be admitted and which nodes may lead according to them. On the loop. */
final class HealthReports {
    /** Ticks between two reports. */
    static final int INTERVAL_TICKS = 100;
    /** Ticks until the first report, so that a new node is soon known. */
    private static final int FIRST_TICKS = 25;
    /** Ticks for which a report counts. A node without a report for that long is assumed to have space. */
    private static final int FRESH_TICKS = 3 * INTERVAL_TICKS;

    private static final int RESTART_TICKS = 60 * INTERVAL_TICKS;

    /** At rest, reports go with the heartbeats. One that doesn't come holds a report back for no longer than this. */
    private static final int LATE_TICKS = INTERVAL_TICKS / 2;

    private static final long AGE_MILLIS_MAX = (long) FRESH_TICKS * Environment.Clock.TICK_MILLIS;

    private final int self;
    private final Supplier<MachineReport> machine;
    private final Map<Integer, Heard> heard = new HashMap<>();
    private final List<StateChecksum> unsent = new ArrayList<>();
    private DiskSpace room = DiskSpace.AMPLE;
    private boolean quarantined;
    private boolean stalled;
    private long now;
    private long dueAt = FIRST_TICKS;

    private record Heard(HealthReport report, long tick, long nanos) {}

    record Shortage(ReplicaException.Kind kind, String reason) {}

    /** A state machine's report, and when it arrived by the monotonic clock. */
    record Dated(MachineReport report, long nanos) {
        /**
         * The report as it would be now. With a clock that is a second old, what is timed from now would end a second early. This
         * node's own clock may be wrong, so it adds no more than the time for which a report counts.
         */
        MachineReport at(long nowNanos) {
            long millis = Math.min(TimeUnit.NANOSECONDS.toMillis(Math.max(0, nowNanos - nanos)), AGE_MILLIS_MAX);
            return report.clockMillis() == 0
                    ? report
                    : new MachineReport(report.featureLevel(), report.clockMillis() + millis);
        }
    }

    HealthReports(int self, Supplier<MachineReport> machine) {
        this.self = self;
        this.machine = machine;
    }

    /** Counts ticks; returns whether a report is due. */
    boolean tick(int count, boolean rests) {
        now += count;
        return now >= dueAt + (rests ? LATE_TICKS : 0);
    }

    /** Begins the interval to the next report. */
    void reported() {
        dueAt = now + INTERVAL_TICKS;
    }

    void room(DiskSpace found) {
        room = found;
    }

    void quarantined(boolean is) {
        quarantined = is;
    }

    /** See {@link StateMachine#isShortOfSpace}. */
    void stalled(boolean is) {
        stalled = is;
    }

    void mark(StateChecksum mark) {
        unsent.add(mark);
        if (unsent.size() > HealthReport.MARKS_MAX) {
            unsent.remove(0);
        }
    }

    /** This node's report, given up to which LSN its log is durable. */
    HealthReport report(long durableLsn, long needsLogAfter) {
        HealthReport report =
                new HealthReport(room, quarantined || stalled, unsent, machine.get(), durableLsn, needsLogAfter);
        unsent.subList(0, Math.max(0, unsent.size() - 1)).clear();
        return report;
    }

    void heard(int from, HealthReport report, long nanos) {
        heard.put(from, new Heard(report, now, nanos));
    }

    /** The recent reports of the other nodes' state machines. */
    Map<Integer, Dated> machines() {
        Map<Integer, Dated> machines = new HashMap<>();
        heard.forEach((node, last) ->
                fresh(node).ifPresent(report -> machines.put(node, new Dated(report.machine(), last.nanos()))));

        return Map.copyOf(machines);
    }

    /** Whether this node should not lead. */
    boolean shouldNotLead() {
        return room != DiskSpace.AMPLE || quarantined || stalled;
    }

    /** Whether a node recently reported that it is able to lead. */
    boolean mayLead(int node) {
        return fresh(node).filter(HealthReports::isFit).isPresent();
    }

    private static boolean isFit(HealthReport report) {
        return report.room() == DiskSpace.AMPLE && !report.quarantined();
    }

    /** Whether a node recently reported that its state is in order, and that it isn't fetching one. */
    boolean maySupply(int node) {
        return mayLead(node) && fresh(node).orElseThrow().needsLogAfter() == 0;
    }

    boolean isQuarantined(int peer) {
        return fresh(peer).filter(HealthReport::quarantined).isPresent();
    }

    /** Whether a node sent a report recently. */
    boolean isHeard(int node) {
        return fresh(node).isPresent();
    }

    private Optional<HealthReport> fresh(int node) {
        Heard last = heard.get(node);
        return last == null || now - last.tick() > FRESH_TICKS ? Optional.empty() : Optional.of(last.report());
    }

    private boolean isAmpleEverywhere() {
        for (Heard last : heard.values()) {
            if (last.report().room() != DiskSpace.AMPLE) {
                return false;
            }
        }
        return room == DiskSpace.AMPLE;
    }

    /** A silent node counts by its last report, for as long as a restart takes. */
    private boolean mayTakeOver(int node) {
        if (node == self) {
            return !shouldNotLead();
        }
        Heard last = heard.get(node);
        return last == null ? now < RESTART_TICKS : now - last.tick() < RESTART_TICKS && isFit(last.report());
    }

    private DiskSpace roomOf(int node) {
        return node == self ? room : fresh(node).map(HealthReport::room).orElse(DiskSpace.AMPLE);
    }

    /**
     * Why a command is not admitted, if it isn't. Only the disks of the leader and of a phase-2 quorum count, so full disks of a
     * minority don't stop writes. Clients give up at NO_SPACE, so a leader that is about to hand over is only UNAVAILABLE.
     */
    Optional<Shortage> shortage(EpochConfig epoch, int leader, SpaceEffect need) {
        if (isAmpleEverywhere()) {
            return Optional.empty();
        }
        Predicate<Integer> hasRoom = need == SpaceEffect.GROWS
                ? node -> roomOf(node) == DiskSpace.AMPLE
                : node -> roomOf(node) != DiskSpace.FULL;
        List<Integer> voters = epoch.members().stream()
                .map(Member::node)
                .filter(epoch::isVoter)
                .toList();
        List<Integer> without = voters.stream().filter(hasRoom.negate()).toList();
        boolean enough = voters.size() - without.size() >= epoch.phase2Quorum();
        if (enough && (leader == 0 || hasRoom.test(leader))) {
            return Optional.empty();
        }
        if (enough && voters.stream().anyMatch(node -> epoch.mayLead(node) && mayTakeOver(node))) {
            return Optional.of(new Shortage(
                    ReplicaException.Kind.UNAVAILABLE,
                    "the disk of node " + leader + " is nearly full, and no other node leads yet"));
        }
        String reason = "no space: the disk of " + (without.size() == 1 ? "node " : "nodes ")
                + without.stream()
                        .map(String::valueOf)
                        .reduce((one, other) -> one + ", " + other)
                        .orElse("?")
                + (need == SpaceEffect.GROWS ? " is nearly full; reads and deletes go on" : " is full; reads go on");
        return Optional.of(new Shortage(ReplicaException.Kind.NO_SPACE, reason));
    }
}
