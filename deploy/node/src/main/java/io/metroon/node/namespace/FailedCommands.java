package io.metroon.node.namespace;

import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.ServiceException;
import io.metroon.namespace.machine.CommandFailedException;
import io.metroon.replica.Replica;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns a command that can't be applied into a refusal, without trusting it.
 *
 * <p>A bug fails on every replica, and each takes the entry back: their states stay equal, and the cluster goes on. But a replica with
 * damaged rows fails alone, and then lacks a change that the others have acknowledged. A node can't tell which it is. So after a failure
 * it holds back every answer until a majority has the same digest. If all failed, that takes one exchange of reports. If it failed alone,
 * the digests differ, and it is quarantined and rebuilt without having answered. The doubt outlasts a restart: see {@link Suspicion}.
 *
 * <p>An entry that ends the process, such as by using up the heap, can't be caught. The operator lists its revision in the system
 * property {@value #REFUSE}; it then counts as failed, and the same comparison finds a node that was left out. Thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
final class FailedCommands {
    static final String REFUSE = "metroon.refuseRevisions";
    static final String TRACE = "metroon.logRevisions";

    private static final Logger LOG = LoggerFactory.getLogger(FailedCommands.class);
    private static final long ALARM_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final long LOG_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** After this time without an agreement, requests fail at once instead of waiting for one. */
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Set<Long> refused;
    private final Suspicion suspicion;
    private final Executor background;
    private final boolean traces = Boolean.getBoolean(TRACE);
    private volatile Failure newest = new Failure(0, 0, 0, CompletableFuture.completedFuture(null));
    private @Nullable Replica<?> replica;
    private long loggedNanos = System.nanoTime() - LOG_NANOS;

    /**
     * A doubt about the state.
     *
     * @param revision of the last failure; 0 if the doubt is that of an earlier process
     * @param since the revision at which the doubt began; 0 if that is unknown
     * @param agreed fails if the node stops or is quarantined first, which leaves the doubt
     */
    private record Failure(long revision, long since, long nanos, CompletableFuture<Void> agreed) {
        Failure(long revision, long since) {
            this(revision, since, System.nanoTime(), new CompletableFuture<>());
        }

        boolean isConfirmed() {
            return agreed.isDone() && !agreed.isCompletedExceptionally();
        }
    }

    /**
     * Reads the operator's list, which may be empty.
     *
     * @param background may wait for the disk
     */
    FailedCommands(String revisions, Suspicion suspicion, Executor background) {
        this.suspicion = suspicion;
        this.background = background;
        if (suspicion.isInDoubt()) {
            newest = new Failure(0, 0);
        }
        if (!revisions.matches("([0-9]{1,18}(,[0-9]{1,18})*)?")) {
            throw new IllegalArgumentException(
                    REFUSE + " is a list of revisions such as 17,23, not \"" + revisions + '"');
        }
        refused = revisions.isEmpty()
                ? Set.of()
                : Arrays.stream(revisions.split(",", -1)).map(Long::valueOf).collect(Collectors.toSet());
    }

    /** Whether the operator is dealing with an entry that ends the process. Nothing may then be executed but by {@link #attempt}. */
    boolean isIsolatingEntry() {
        return traces || !refused.isEmpty();
    }

    /** Applies an entry; empty if that failed, and has changed nothing. */
    Optional<RevisionedReply> attempt(long revision, Supplier<RevisionedReply> apply) {
        if (refused.contains(revision)) {
            LOG.warn("the command at revision {} is refused, as {} asks", revision, REFUSE);
            failed(revision);
            return Optional.empty();
        }
        if (traces) {
            LOG.info("applying revision {}", revision);
        }
        try {
            return Optional.of(apply.get());
        } catch (CommandFailedException e) {
            if (System.nanoTime() - loggedNanos >= LOG_NANOS) {
                loggedNanos = System.nanoTime();
                LOG.error("the command at revision {} failed, and is refused", revision, e.getCause());
            }
            failed(revision);
            return Optional.empty();
        }
    }

    private synchronized void failed(long revision) {
        suspicion.doubt();
        newest = new Failure(revision, Math.min(revision, doubtedFrom()));
        compare();
    }

    /** The state was rebuilt, and the quarantine ends. A command may have failed again meanwhile, so states are compared again. */
    synchronized void rebuilt() {
        suspicion.rebuilt();
        if (isInDoubt() || suspicion.isInDoubt()) {
            newest = new Failure(newest.revision(), newest.since());
            compare();
        }
    }

    /** Failures during the replay of the log are compared from now on. */
    synchronized void serve(Replica<?> opened) {
        replica = opened;
        compare();
    }

    private void compare() {
        Failure failure = newest;
        if (replica != null && !failure.agreed().isDone()) {
            // Any state that this process compares stems from the one that it started with.
            CompletableFuture<Void> agreement = replica.agreement(Math.max(1, failure.revision()));
            CompletableFuture<?> unused = agreement
                    .whenComplete((agreed, wrong) -> {
                        if (wrong == null) {
                            failure.agreed().complete(null);
                        } else {
                            failure.agreed().completeExceptionally(wrong);
                        }
                    })
                    // If this is rejected, a clean stop does it.
                    .thenRunAsync(() -> endDoubt(failure), background);
        }
    }

    private synchronized void endDoubt(Failure confirmed) {
        if (newest.agreed() == confirmed.agreed()) {
            suspicion.confirmed();
        }
    }

    /** The revision of the last failure; 0 for none. */
    long revision() {
        return newest.revision();
    }

    /** Whether this node doesn't know yet if the others failed too. */
    boolean isInDoubt() {
        return !newest.isConfirmed();
    }

    /** The first revision whose state is in doubt: 0 if that is unknown, {@link Long#MAX_VALUE} if none is. */
    long doubtedFrom() {
        Failure last = newest;
        return last.isConfirmed() ? Long.MAX_VALUE : last.since();
    }

    /**
     * Begins a request, and holds its answer back while the state that gave it is in doubt.
     *
     * @param otherwise how it fails if the state is wrong, or still in doubt after the timeout
     */
    <T> CompletableFuture<T> confirmed(
            Supplier<CompletableFuture<T>> request, Duration timeout, ServiceException.Kind otherwise) {
        Failure before = newest;
        boolean settled = before.isConfirmed();
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        return request.get().thenCompose(answer -> {
            Failure last = newest;
            if (settled && last.agreed() == before.agreed()) {
                return CompletableFuture.completedFuture(answer);
            }
            long now = System.nanoTime();
            long left = Math.min(deadlineNanos - now, last.nanos() + WAIT_NANOS - now);
            CompletableFuture<Void> agreed = left > 0 || last.agreed().isDone()
                    ? last.agreed().copy().orTimeout(left, TimeUnit.NANOSECONDS)
                    : CompletableFuture.failedFuture(new TimeoutException());
            return agreed.handle((done, failure) -> {
                if (failure != null) {
                    throw new ServiceException(otherwise, doubt(last));
                }
                return answer;
            });
        });
    }

    private static String doubt(Failure failure) {
        String cause = failure.revision() == 0
                ? "this node was in doubt when it stopped"
                : "the command at revision " + failure.revision() + " failed on this node";
        return cause + ", and the others have not confirmed its state";
    }

    /** Alarms for the operator, a sentence each. */
    List<String> alarms() {
        Failure last = newest;
        if (!last.isConfirmed()) {
            return List.of(doubt(last));
        }
        return last.revision() == 0 || System.nanoTime() - last.nanos() > ALARM_NANOS
                ? List.of()
                : List.of("the command at revision " + last.revision() + " failed on this node; its log has the cause");
    }
}
