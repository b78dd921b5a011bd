package io.metroon.gateway.s3;

import io.metroon.namespace.ChangeWatch;
import io.metroon.namespace.Command;
import io.metroon.namespace.IdempotencyKey;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.ServiceException;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Repeats a change whose outcome is unknown until it is known, under an idempotency key. S3's clients have no such keys: their own retry
 * would take effect twice, or fail the condition that the first attempt has met. The keys are numbered in lanes, so the cluster stores one
 * reply for each request in flight. Thread-safe.
 */
public final class RetryingNamespace implements NamespaceService {
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Executor AFTER_PAUSE =
            CompletableFuture.delayedExecutor(PAUSE.toMillis(), TimeUnit.MILLISECONDS, Runnable::run);

    private final NamespaceService service;
    private final Deque<Lane> idle;
    private final BooleanSupplier abandoned;

    /** Each lane is a session of its own, so that one which has expired is simply dropped. */
    private record Lane(String name, long number) {}

    public RetryingNamespace(NamespaceService service) {
        this(service, new ConcurrentLinkedDeque<>(), () -> false);
    }

    private RetryingNamespace(NamespaceService service, Deque<Lane> idle, BooleanSupplier abandoned) {
        this.service = service;
        this.idle = idle;
        this.abandoned = abandoned;
    }

    /**
     * The same for one request, which repeats nothing once its client has left: that client may have written the key again.
     *
     * @param hasLeft called on any thread
     */
    RetryingNamespace forRequest(BooleanSupplier hasLeft) {
        return new RetryingNamespace(service, idle, hasLeft);
    }

    @Override
    public CompletionStage<RevisionedReply> execute(Command command, @Nullable IdempotencyKey key, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        if (key != null) {
            return attempt(command, key, deadline, false);
        }
        Lane lane = Objects.requireNonNullElseGet(
                idle.poll(),
                () -> new Lane(
                        "session:" + service.revision() + '.'
                                + UUID.randomUUID().toString().substring(20) + "/0/",
                        1));
        return attempt(command, new IdempotencyKey("", lane.name() + lane.number(), new byte[0], ""), deadline, false)
                .whenComplete((answer, failure) -> {
                    if (failure != null || !isRefused(answer, ErrorCode.EKEYEXPIRED)) {
                        idle.push(new Lane(lane.name(), lane.number() + 1));
                    }
                })
                .thenCompose(answer -> isRefused(answer, ErrorCode.EKEYEXPIRED) && lane.number() > 1
                        ? execute(command, null, until(deadline))
                        : CompletableFuture.completedFuture(answer));
    }

    /** {@code mayBeDone} says whether an earlier attempt may have taken effect. Only a stored reply tells. */
    private CompletionStage<RevisionedReply> attempt(
            Command command, IdempotencyKey key, long deadline, boolean mayBeDone) {
        return service.execute(command, key, until(deadline))
                .handle((answer, failure) -> {
                    if (failure == null) {
                        boolean unanswered =
                                isRefused(answer, ErrorCode.EKEYEXPIRED) || isRefused(answer, ErrorCode.EAUTH);
                        return mayBeDone && unanswered ? unknown() : CompletableFuture.completedFuture(answer);
                    }
                    boolean retries = ServiceException.in(failure)
                            .filter(cause -> mayBeDone || cause.kind() == ServiceException.Kind.OUTCOME_UNKNOWN)
                            .isPresent();
                    if (!retries) {
                        return CompletableFuture.<RevisionedReply>failedFuture(failure);
                    }
                    return until(deadline).compareTo(PAUSE) <= 0
                            ? unknown()
                            : CompletableFuture.completedFuture(key)
                                    .thenComposeAsync(
                                            same -> abandoned.getAsBoolean()
                                                    ? unknown()
                                                    : attempt(command, same, deadline, true),
                                            AFTER_PAUSE);
                })
                .thenCompose(Function.identity());
    }

    private static CompletableFuture<RevisionedReply> unknown() {
        return CompletableFuture.failedFuture(new ServiceException(
                ServiceException.Kind.OUTCOME_UNKNOWN, "the outcome is unknown: the change may have taken effect"));
    }

    private static boolean isRefused(RevisionedReply answer, ErrorCode code) {
        return answer.reply() instanceof Refusal refusal && refusal.code() == code;
    }

    private static Duration until(long deadline) {
        return Duration.ofNanos(Math.max(0, deadline - System.nanoTime()));
    }

    @Override
    public CompletionStage<RevisionedReply> query(Query query, ReadMode mode, Duration timeout) {
        return service.query(query, mode, timeout);
    }

    @Override
    public CompletionStage<RevisionedReply> query(List<Query> queries, ReadMode mode, Duration timeout) {
        return service.query(queries, mode, timeout);
    }

    @Override
    public ChangeWatch watch(FilePath path, Runnable onChange) {
        return service.watch(path, onChange);
    }

    @Override
    public long revision() {
        return service.revision();
    }

    @Override
    public long epoch() {
        return service.epoch();
    }

    @Override
    public Limits limits() {
        return service.limits();
    }

    @Override
    public int featureLevel() {
        return service.featureLevel();
    }

    @Override
    public boolean hasUsers() {
        return service.hasUsers();
    }
}
