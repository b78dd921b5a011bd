package io.metroon.node.admin;

import io.metroon.consensus.epoch.AdminOutcome;
import io.metroon.consensus.epoch.AdminOutcome.Verdict;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.MembershipChange;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.ServiceException;
import io.metroon.node.damage.Pages;
import io.metroon.node.namespace.ReplicatedNamespace;
import io.metroon.replica.Replica;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends operators' requests through the replica to the leader. A refusal that usually passes by itself, such as that of a
 * leader that was only just elected, is retried for up to two seconds. Thread-safe; never blocks. Not final, for tests.
 */
public class ClusterAdmin {
    private static final Set<Verdict> TRANSIENT =
            EnumSet.of(Verdict.NO_LEADER, Verdict.CHANGE_PENDING, Verdict.QUORUM_NOT_LIVE, Verdict.NO_ELIGIBLE_LEADER);
    private static final long RETRY_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);
    private static final Executor RETRY_DELAY =
            CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS, Runnable::run);
    private static final Duration VISIBLE_WITHIN = Duration.ofSeconds(1);

    private volatile @Nullable Replica<RevisionedReply> replica;
    private volatile @Nullable DepartureGuard guard;
    private volatile @Nullable Consumer<Duration> cut;

    /** What must hold before a change. */
    interface Check {
        Check NONE = (revision, timeout) -> CompletableFuture.completedFuture("");

        /**
         * Fails if the change must not happen, and else tells what it costs, if anything. The revision has everything that was acknowledged
         * before the request.
         */
        CompletionStage<String> require(long revision, Duration timeout);
    }

    /** The check of one request for a member that leaves, or stops voting. It looks once in an epoch, however often the change is tried. */
    Check leaving(int node, DepartureGuard.Consent consent) {
        Map<Long, CompletionStage<String>> byEpoch = new ConcurrentHashMap<>();
        return (revision, timeout) -> byEpoch.computeIfAbsent(
                epoch().epoch(),
                epoch -> Objects.requireNonNull(guard).require(node, consent, epoch, revision, timeout));
    }

    /** Checks only if the member votes in the epoch that is changed, which this node may not know when the request arrives. */
    Check ifVoter(int node, Check check) {
        return (revision, timeout) -> (epoch().isVoter(node) ? check : Check.NONE).require(revision, timeout);
    }

    /** What begins the list of the files that a departure would lose, among all that are acknowledged now. */
    CompletableFuture<Callable<Pages>> loss(int node, Duration timeout) {
        return replica()
                .readIndex(timeout)
                .<Callable<Pages>>thenApply(
                        index -> () -> Objects.requireNonNull(guard).list(node, Math.max(index, epoch().startsAfter())))
                .exceptionallyCompose(
                        failure -> CompletableFuture.failedFuture(ReplicatedNamespace.translate(failure)));
    }

    /** Only runs the check of a departure. */
    CompletableFuture<AdminOutcome> rehearse(int node, Check check, Duration timeout) {
        return new Request(
                        OptionalLong.empty(),
                        timeout,
                        left -> replica()
                                .readIndex(left)
                                .thenCompose(index -> {
                                    requireAbleToLeave(node);
                                    return check.require(Math.max(index, epoch().startsAfter()), left);
                                })
                                .thenApply(cost -> withCost(
                                        new AdminOutcome(Verdict.NOTHING_CHANGES, "the disks of the others allow it"),
                                        cost)))
                .send();
    }

    /** The check of a departure passes these nodes, since consensus refuses them. */
    private void requireAbleToLeave(int node) {
        EpochConfig epoch = epoch();
        if (epoch.member(node).isEmpty()) {
            throw HttpErrors.absent("node " + node + " is no member");
        } else if (epoch.voters().allMatch(voter -> voter.node() == node)) {
            throw HttpErrors.busy("node " + node + " is the only voter");
        }
    }

    private static AdminOutcome withCost(AdminOutcome outcome, String cost) {
        return cost.isEmpty() ? outcome : new AdminOutcome(outcome.verdict(), outcome.detail() + "; " + cost);
    }

    /** Lets requests cut this node off from the others for a while. */
    public void allowCuts(Consumer<Duration> network) {
        cut = network;
    }

    /** Cuts this node off for this long; returns false if that isn't allowed here. */
    boolean cutOff(Duration time) {
        Consumer<Duration> network = cut;
        if (network != null) {
            network.accept(time);
        }
        return network != null;
    }

    /** Gives it the replica, without which every request fails. */
    public void serve(Replica<RevisionedReply> opened, DepartureGuard departures) {
        guard = departures;
        replica = opened;
    }

    private Replica<RevisionedReply> replica() {
        Replica<RevisionedReply> serving = replica;
        if (serving == null) {
            throw new ServiceException(ServiceException.Kind.UNAVAILABLE, "this node is still reading its log");
        }
        return serving;
    }

    /** The epoch in force at this node. */
    EpochConfig epoch() {
        return replica().epoch();
    }

    /**
     * Changes the configuration, which begins an epoch.
     *
     * @param onlyIn the epoch that must be in force; empty for any
     * @param timeout after which the outcome is {@link Verdict#OUTCOME_UNKNOWN}
     * @return the outcome; fails with a {@link ServiceException} when nothing was tried
     */
    CompletableFuture<AdminOutcome> reconfigure(
            MembershipChange change, Check check, OptionalLong onlyIn, Duration timeout) {
        Replica<RevisionedReply> serving = replica();

        return new Request(
                        onlyIn,
                        timeout,
                        left -> checked(serving, change, check, onlyIn, left)
                                .thenCompose(outcome -> visible(serving, outcome)))
                .send();
    }

    /** The change is made only to the epoch that was checked: of two members that rely on each other, only one can leave. */
    private CompletableFuture<AdminOutcome> checked(
            Replica<RevisionedReply> serving,
            MembershipChange change,
            Check check,
            OptionalLong onlyIn,
            Duration timeout) {
        long began = System.nanoTime();
        // After a linearizable read this node is in the newest epoch.
        return serving.readIndex(timeout)
                .thenCompose(index -> inEpoch(onlyIn, () -> {
                    EpochConfig epoch = serving.epoch();
                    return check.require(
                                    Math.max(index, epoch.startsAfter()), timeout.minusNanos(System.nanoTime() - began))
                            .toCompletableFuture()
                            .thenCompose(cost -> serving.reconfigure(
                                            change,
                                            onlyIn.orElse(epoch.epoch()),
                                            timeout.minusNanos(System.nanoTime() - began))
                                    .thenApply(outcome -> outcome.isDone()
                                            ? withCost(withCost(outcome, cost), roleLost(change, epoch))
                                            : outcome));
                }));
    }

    /** What to tell the operator if a joining node takes the place of a witness, since it becomes a full voter; else empty. */
    static String roleLost(MembershipChange change, EpochConfig epoch) {
        return change instanceof MembershipChange.Replace replace
                        && replace.by().role() == Member.Role.JOINING
                        && epoch.member(replace.node())
                                .filter(old -> old.role() == Member.Role.WITNESS)
                                .isPresent()
                ? "it replaces a witness, but becomes a voter that may lead: once it votes, run \"metroon members role "
                        + replace.by().node() + " witness\""
                : "";
    }

    /** Makes another voter the leader, in the same epoch. Parameters and result as for {@link #reconfigure}. */
    CompletableFuture<AdminOutcome> transferLeadership(int node, OptionalLong onlyIn, Duration timeout) {
        Replica<RevisionedReply> serving = replica();
        // The leader that stepped down knows the new one already.
        return new Request(
                        onlyIn,
                        timeout,
                        left -> inEpoch(onlyIn, () -> serving.transferLeadership(node, left))
                                .thenCompose(outcome -> serving.status().view().leader() == node
                                        ? CompletableFuture.completedFuture(outcome)
                                        : visible(serving, outcome)))
                .send();
    }

    private CompletableFuture<AdminOutcome> inEpoch(
            OptionalLong onlyIn, Supplier<CompletableFuture<AdminOutcome>> step) {
        long epoch = epoch().epoch();
        return onlyIn.isEmpty() || onlyIn.getAsLong() == epoch
                ? step.get()
                : CompletableFuture.completedFuture(
                        new AdminOutcome(Verdict.EPOCH_CHANGED, "epoch " + epoch + " is in force"));
    }

    /** Waits until this node has the change too, so that its next response shows it. */
    private static CompletableFuture<AdminOutcome> visible(Replica<RevisionedReply> serving, AdminOutcome outcome) {
        return outcome.isDone()
                ? serving.readIndex(VISIBLE_WITHIN).handle((index, failure) -> outcome)
                : CompletableFuture.completedFuture(outcome);
    }

    /** One request, sent again while its refusal may pass. */
    private record Request(
            OptionalLong onlyIn,
            Duration timeout,
            Function<Duration, CompletableFuture<AdminOutcome>> attempt,
            long beganNanos) {
        Request(OptionalLong onlyIn, Duration timeout, Function<Duration, CompletableFuture<AdminOutcome>> attempt) {
            this(onlyIn, timeout, attempt, System.nanoTime());
        }

        CompletableFuture<AdminOutcome> send() {
            return attemptUntilSettled()
                    .exceptionallyCompose(
                            failure -> CompletableFuture.failedFuture(ReplicatedNamespace.translate(failure)));
        }

        private CompletableFuture<AdminOutcome> attemptUntilSettled() {
            return attempt.apply(timeout.minusNanos(System.nanoTime() - beganNanos))
                    .thenCompose(outcome -> mayPass(outcome.verdict())
                            ? CompletableFuture.runAsync(() -> {}, RETRY_DELAY)
                                    .thenCompose(unused -> attemptUntilSettled())
                            : CompletableFuture.completedFuture(outcome));
        }

        private boolean mayPass(Verdict verdict) {
            boolean isTransient = TRANSIENT.contains(verdict) || (verdict == Verdict.EPOCH_CHANGED && onlyIn.isEmpty());
            return isTransient && System.nanoTime() - beganNanos < Math.min(RETRY_NANOS_MAX, timeout.toNanos() / 2);
        }
    }
}
