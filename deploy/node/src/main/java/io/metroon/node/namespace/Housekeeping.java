package io.metroon.node.namespace;

import io.metroon.consensus.CoreView;
import io.metroon.namespace.Command;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.TrashChange;
import io.metroon.namespace.machine.Namespace;
import io.metroon.node.content.NodeContent;
import io.metroon.replica.Replica;
import io.metroon.replica.health.DiskSpace;
import io.metroon.replica.health.SpaceEffect;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Commands that the leader itself proposes, as ordinary log entries: {@link Command.Reclaim} while there is something
 * to reclaim, and {@link Command.RaiseLevel} once every member supports a higher feature level and no operator holds
 * the upgrade. One at a time, so that
 * a large delete never crowds out requests. A node whose disk is low has the trash emptied, but only while
 * the cluster takes no writes: one node's disk or headroom must not cost everybody's trash.
 *
 * <p>Writing restores and freeing take turns. If a step of one is refused, that one pauses and raises an alarm, and the other goes on.
 */
public final class Housekeeping implements Runnable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final long RETRY_MILLIS = 15;
    private static final Duration AFTER_REFUSAL = Duration.ofSeconds(5);
    private static final String PAUSED =
            "a large restore is paused until the leader's disk has room. Until it ends, its snapshot is not freed, and purges of versions there wait";

    private final Namespace namespace;
    private final ReplicatedNamespace service;
    private final Replica<RevisionedReply> replica;
    private final NodeContent content;

    private final Executor executor;
    private final HousekeepingPace pace = new HousekeepingPace(System.nanoTime());
    private final Duty restoring = new Duty("a large restore can't be written");
    private final Duty freeing = new Duty("deleted data can't be freed and scheduled snapshots can't be taken");
    private boolean restoredLast;
    private long steps;

    /** When this node was last seen to have room, or the cluster to take writes. */
    private volatile long lastWritableNanos = System.nanoTime();

    private volatile boolean writesStopped;

    private volatile boolean restorePending;

    /** Also during the pause: a periodic call would otherwise begin a second series of commands. */
    private boolean underWay;

    /** One kind of background work, and its last refusal. */
    private static final class Duty {
        private final String consequence;
        private volatile @Nullable String alarm;
        private volatile long refusedNanos;

        Duty(String consequence) {
            this.consequence = consequence;
        }

        void answered(Reply reply) {
            refusedNanos = System.nanoTime();
            alarm = reply instanceof Refusal refusal ? consequence + ": " + refusal.detail() : null;
        }

        boolean isRefusedWithin(Duration time) {
            return alarm != null && System.nanoTime() - refusedNanos < time.toNanos();
        }
    }

    public Housekeeping(
            Namespace namespace,
            ReplicatedNamespace service,
            Replica<RevisionedReply> replica,
            NodeContent content,
            Executor executor) {
        this.namespace = namespace;
        this.service = service;
        this.replica = replica;
        this.content = content;

        this.executor = executor;
    }

    /** Has the executor run this if anything may be due. Mostly not on a follower, whose threads can then sleep. Never blocks. */
    public void runIfDue() {
        CompletableFuture<?> unused = (needsRoom() ? replica.admitsGrowth() : CompletableFuture.completedFuture(true))
                .thenAccept(this::noteWritable);
        content.watchRoom();
        if (leads() || needsRoom() || service.isInDoubt() || content.waitsForClock(service.clockMillis())) {
            try {
                executor.execute(this);
            } catch (RejectedExecutionException overloaded) {
                // The next periodic call goes on.
            }
        }
    }

    private void noteWritable(boolean writable) {
        if (writable) {
            lastWritableNanos = System.nanoTime();
        }
        writesStopped = System.nanoTime() - lastWritableNanos >= NodeContent.HANDOVER.toNanos();
    }

    private boolean needsRoom() {
        return replica.status().room() != DiskSpace.AMPLE;
    }

    private boolean leads() {
        return replica.status().view().role() == CoreView.Role.LEADING;
    }

    /** Proposes what is due. To be called periodically, on any thread; does not wait for the log. */
    @Override
    public synchronized void run() {
        boolean leads = leads();
        if (underWay) {
            return;
        }
        // Each log entry that is no step stands for a request, at any node.
        pace.sample(System.nanoTime(), namespace.revision() - steps + service.operationsWithoutEntries());
        int entries = pace.entries(needsRoom());
        restorePending = leads && namespace.isRestoring();
        boolean restores = restorePending && !needsRoom() && !restoring.isRefusedWithin(AFTER_REFUSAL);
        // A refused or lost proposal is repeated at the next call.
        if (leads && mayRaiseLevel()) {
            raiseLevel();
        } else if (service.isInDoubt()) {
            // It changes nothing, but brings the next slot closer at which states are compared.
            propose(new Command.RaiseLevel(namespace.featureLevel()), false, reply -> {});
        } else if (writesStopped && namespace.retained().trashItems() > 0) {
            propose(new Command.Trash(new TrashChange.MakeRoom()), false, reply -> {});
        } else if ((restoredLast || !restores) && hasReclaimable(leads)) {
            restoredLast = false;
            propose(new Command.Reclaim(entries, retention(), false), restores, freeing::answered);
        } else if (restores) {
            restoredLast = true;
            propose(new Command.Reclaim(entries, content.retention().lingerMillis(), true), true, restoring::answered);
        }
    }

    private boolean mayRaiseLevel() {
        return service.commonFeatureLevel() > namespace.featureLevel() && !namespace.isUpgradeHeld();
    }

    /** A new leader may have a hold in its log that it has not applied yet, so it checks again after a linearizable read. */
    private void raiseLevel() {
        CompletableFuture<?> unused = replica.readIndex(TIMEOUT)
                .thenComposeAsync(
                        index -> mayRaiseLevel()
                                ? replica.propose(
                                        service.encode(new Command.RaiseLevel(service.commonFeatureLevel()), null),
                                        SpaceEffect.SHRINKS,
                                        TIMEOUT)
                                : CompletableFuture.completedFuture(null),
                        executor)
                .whenComplete((done, failure) -> resumeAfter(RETRY_MILLIS));
        underWay = true;
    }

    private long retention() {
        return content.freesAtOnce() ? 0 : content.retention().lingerMillis();
    }

    private boolean hasReclaimable(boolean leads) {
        long now = service.clockMillis();
        return !freeing.isRefusedWithin(AFTER_REFUSAL)
                && (content.waitsForClock(now)
                        || (leads
                                && (namespace.hasReclaimable(now, retention())
                                        || namespace.hasDueSnapshot(now, System.currentTimeMillis()))));
    }

    /** Alarms for the operator, a sentence each. One ends when its work succeeds, or is no longer tried here. */
    public List<String> alarms() {
        Stream<String> refused = Stream.of(restoring, freeing)
                .filter(duty -> duty.isRefusedWithin(AFTER_REFUSAL.multipliedBy(3)))
                .flatMap(duty -> Stream.ofNullable(duty.alarm));
        return Stream.concat(refused, Stream.ofNullable(restorePending && leads() && needsRoom() ? PAUSED : null))
                .toList();
    }

    private void propose(Command command, boolean awaited, Consumer<Reply> onReply) {
        long pause = pace.pauseMillis(awaited);
        CompletableFuture<?> unused = replica.propose(service.encode(command, null), SpaceEffect.SHRINKS, TIMEOUT)
                .thenAccept(committed -> onReply.accept(committed.reply().reply()))
                .whenComplete((done, failure) -> resumeAfter(failure == null ? pause : RETRY_MILLIS));
        steps++;
        underWay = true;
    }

    private void resumeAfter(long millis) {
        CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(this::resume);
    }

    private synchronized void resume() {
        underWay = false;
        // Under overload this is rejected, and the next periodic call goes on.
        executor.execute(this);
    }
}
