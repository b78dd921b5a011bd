package io.metroon.node.namespace;

import io.metroon.consensus.CoreView;
import io.metroon.namespace.Command;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.TrashChange;
import io.metroon.namespace.tree.Namespace;
import io.metroon.node.content.NodeContent;
import io.metroon.replica.Replica;
import io.metroon.replica.health.DiskSpace;
import io.metroon.replica.health.SpaceEffect;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Commands that the leader itself proposes, as ordinary log entries: {@link Command.Reclaim} while there is something
 * to reclaim, and {@link Command.RaiseLevel} once every member supports a higher feature level. One at a time, so that
 * a large delete never crowds out requests. Any node whose disk is low has the trash emptied, since such a node stops leading.
 */
public final class Housekeeping implements Runnable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final long RETRY_MILLIS = 15;

    private final Namespace namespace;
    private final ReplicatedNamespace service;
    private final Replica<RevisionedReply> replica;
    private final NodeContent content;
    private final long retentionMillis;
    private final Executor executor;
    private final HousekeepingPace pace = new HousekeepingPace(System.nanoTime());
    private long steps;

    /** Also during the pause: a periodic call would otherwise begin a second series of commands. */
    private boolean underWay;

    public Housekeeping(
            Namespace namespace,
            ReplicatedNamespace service,
            Replica<RevisionedReply> replica,
            NodeContent content,
            long retentionMillis,
            Executor executor) {
        this.namespace = namespace;
        this.service = service;
        this.replica = replica;
        this.content = content;
        this.retentionMillis = retentionMillis;
        this.executor = executor;
    }

    /** Has the executor run this if anything may be due. Mostly not on a follower, whose threads can then sleep. Never blocks. */
    public void runIfDue() {
        if (leads() || needsRoom() || content.waitsForClock(service.clockMillis())) {
            try {
                executor.execute(this);
            } catch (RejectedExecutionException overloaded) {
                // The next periodic call goes on.
            }
        }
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
        // A refused or lost proposal is repeated at the next call.
        if (leads && service.commonFeatureLevel() > namespace.featureLevel()) {
            propose(new Command.RaiseLevel(service.commonFeatureLevel()));
        } else if (needsRoom() && namespace.retained().trashItems() > 0) {
            propose(new Command.Trash(new TrashChange.MakeRoom()));
        } else if (leads && !needsRoom() && namespace.isRestoring()) {
            propose(new Command.Reclaim(entries, retentionMillis, true));
        } else if (hasReclaimable(leads) || content.waitsForClock(service.clockMillis())) {
            propose(new Command.Reclaim(entries, retentionMillis, false));
        }
    }

    private boolean hasReclaimable(boolean leads) {
        return leads && namespace.hasReclaimable(service.clockMillis(), retentionMillis);
    }

    private void propose(Command command) {
        long pause = pace.pauseMillis(command instanceof Command.Reclaim reclaim && reclaim.restores());
        CompletableFuture<?> unused = replica.propose(service.encode(command, null), SpaceEffect.SHRINKS, TIMEOUT)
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
