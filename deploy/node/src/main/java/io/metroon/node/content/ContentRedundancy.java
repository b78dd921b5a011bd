package io.metroon.node.content;

import io.metroon.node.status.ClusterStatus;
import io.metroon.node.status.ClusterView;
import io.metroon.node.status.Copies;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the members, on the leader, what they have, for the metrics and an alarm. A sound cluster is asked once a sweep, and again as soon as
 * its members or those that answer change. Thread-safe.
 */
public final class ContentRedundancy {
    private static final Logger LOG = LoggerFactory.getLogger(ContentRedundancy.class);
    private static final long TIMEOUT_SECONDS = 5;
    private static final long DEGRADED_MILLIS = 3_000;

    private static final long WITH_LEARNERS_MILLIS = 10_000;
    private static final long BEHIND_SECONDS_MAX = 60;

    private final ClusterView view;
    private final LongSupplier nanoClock;

    /** By node, since when this leader has not known the lag of a learner. */
    private volatile Map<String, Long> unknownSince = Map.of();

    private volatile List<ClusterStatus.Node> members = List.of();
    private volatile Count count = Count.UNKNOWN;
    private List<?> circumstances = List.of();
    private long nextNanos;
    private long riskBeganNanos;

    /**
     * The result of a poll.
     *
     * @param alarm empty for none
     */
    private record Count(double holders, double disksMayBeLost, boolean sound, boolean atRisk, String alarm) {
        static final Count UNKNOWN = new Count(Double.NaN, Double.NaN, false, false, "");
    }

    public ContentRedundancy(ClusterView view) {
        this(view, System::nanoTime);
    }

    ContentRedundancy(ClusterView view, LongSupplier nanoClock) {
        this.view = view;
        this.nanoClock = nanoClock;
    }

    /** Polls if that is due. For one thread. A move to a bucket has its own alarms. */
    void round(OwnReplica replica, boolean onDisks, boolean hasRoom, long sweepMillis) throws InterruptedException {
        List<?> now = List.of(replica.leads(), replica.epoch(), replica.heard(), hasRoom);
        if (!replica.leads()) {
            count = Count.UNKNOWN;
            members = List.of();
            unknownSince = Map.of();
        } else if (!now.equals(circumstances) || System.nanoTime() - nextNanos >= 0) {
            poll(replica.epochStart(), onDisks ? TimeUnit.MILLISECONDS.toNanos(sweepMillis) : Long.MAX_VALUE);
            long pauseMillis = !count.sound
                    ? DEGRADED_MILLIS
                    : learners().findAny().isPresent() ? WITH_LEARNERS_MILLIS : sweepMillis;
            nextNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Math.min(sweepMillis, pauseMillis));
        }
        circumstances = now;
    }

    /** Asks every member; blocks for at most a few seconds. */
    void poll(long epochStart, long alarmAfterNanos) throws InterruptedException {
        try {
            judge(
                    view.status().toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS),
                    epochStart,
                    alarmAfterNanos);
        } catch (ExecutionException | TimeoutException e) {
            // Silence ends no risk.
            count = new Count(Double.NaN, Double.NaN, false, count.atRisk, count.alarm);
            members = List.of();
        }
    }

    private void judge(ClusterStatus status, long epochStart, long alarmAfterNanos) {
        members = status.nodes();
        unknownSince = learners()
                .filter(learner -> Double.isInfinite(seconds(learner)))
                .collect(Collectors.toMap(
                        ClusterStatus.Node::id,
                        learner -> unknownSince.getOrDefault(learner.id(), nanoClock.getAsLong())));
        Copies copies = new Copies(members);
        boolean atRisk = copies.least(epochStart) < copies.majority();
        if (!count.atRisk) {
            riskBeganNanos = System.nanoTime();
        }
        // A node may have just started, or been slow to answer. One that lacks content raises its own alarm at once.
        boolean alarmed = atRisk && count.atRisk && System.nanoTime() - riskBeganNanos >= alarmAfterNanos;
        if (alarmed && count.alarm.isEmpty()) {
            LOG.error(
                    "only {} of {} voters have the content of every file: don't remove or stop another node until a majority has it; {}",
                    copies.holders(),
                    copies.voters().size(),
                    copies.describe());
        } else if (!atRisk && !count.alarm.isEmpty()) {
            LOG.info("a majority of the voters has the content of every file again");
        }
        count = new Count(
                (double) copies.holders(),
                (double) copies.disksMayBeLost(status.quorums(), epochStart),
                copies.holders() == copies.voters().size() && !copies.lacksRoomForContent(),
                atRisk,
                alarmed
                        ? "only " + copies.holders() + " voters have the content of every file, which is not a majority"
                        : "");
    }

    /** Voters that have everything; NaN on a node that does not lead. */
    public double holders() {
        return count.holders;
    }

    /** See {@link Copies#disksMayBeLost}; NaN on a node that does not lead. */
    public double disksMayBeLost() {
        return count.disksMayBeLost;
    }

    /** Alarms for the operator, a sentence each. */
    public List<String> alarms() {
        Stream<String> behind = learners()
                .filter(learner -> seconds(learner) > BEHIND_SECONDS_MAX && Double.isFinite(seconds(learner)))
                .map(learner ->
                        "learner " + learner.id() + " lacks the changes of more than " + BEHIND_SECONDS_MAX + " s");
        Stream<String> unknown = unknownSince.entrySet().stream()
                .filter(since ->
                        nanoClock.getAsLong() - since.getValue() > TimeUnit.SECONDS.toNanos(BEHIND_SECONDS_MAX))
                .map(since -> "learner " + since.getKey()
                        + " has not been known to have a whole revision for more than " + BEHIND_SECONDS_MAX + " s");
        return Stream.concat(Stream.of(count.alarm).filter(alarm -> !alarm.isEmpty()), Stream.concat(behind, unknown))
                .toList();
    }

    private Stream<ClusterStatus.Node> learners() {
        return members.stream().filter(member -> member.behind() != null);
    }

    private static double seconds(ClusterStatus.Node learner) {
        return orInfinite(Objects.requireNonNull(learner.behind()).seconds());
    }

    private static double orInfinite(@Nullable Long known) {
        return known == null ? Double.POSITIVE_INFINITY : known.doubleValue();
    }

    /** Of the learner that is furthest behind; infinite if that is unknown. NaN without learners, and on a node that does not lead. */
    public double learnerLagSeconds() {
        return learners().mapToDouble(ContentRedundancy::seconds).max().orElse(Double.NaN);
    }

    /** The same in bytes. */
    public double learnerLagBytes() {
        return learners()
                .mapToDouble(learner ->
                        orInfinite(Objects.requireNonNull(learner.behind()).bytes()))
                .max()
                .orElse(Double.NaN);
    }

    /** See {@link Copies#lacksRoomForContent}; false on a node that does not lead. */
    boolean lacksRoomForContent() {
        List<ClusterStatus.Node> known = members;
        return !known.isEmpty() && new Copies(known).lacksRoomForContent();
    }

    /** 1 when some content may be on fewer than a majority of the voters. */
    public double atRisk() {
        return count.atRisk ? 1 : 0;
    }
}
