package io.metroon.files;

import io.metroon.client.ErrorCode;
import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonException;
import io.metroon.client.Operation;
import io.metroon.client.OutcomeUnknownException;
import io.metroon.client.RefusedException;
import io.metroon.client.UnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The changes of content or locks whose outcome has stayed unknown. A node that hung may still execute one, over later writes. So these wait until its
 * idempotency key is <em>spent</em>: the cluster executes one request for each key, and gets an empty one with this key. Whichever comes first, the
 * change can't land afterwards.
 *
 * <p>They wait whatever their file, since an open or a change by path doesn't tell its file beforehand. Thread-safe.
 */
final class UnknownChanges {
    /** Leases and inodes share their numbers, and this is the root's. So it is refused, and only its key is stored. A low disk admits it. */
    private static final Operation NOTHING = new LeaseOperation.End(1);

    private final Set<String> keys = ConcurrentHashMap.newKeySet();

    /** The requests that spend the keys. All who wait share them, since an outage can leave a key and a waiting unlock for each file. */
    private final AtomicReference<CompletableFuture<Void>> round = new AtomicReference<>(Calls.NOTHING);

    /** Takes the outcome of an operation. */
    void note(Operation operation, @Nullable MetroonException failure) {
        if (failure instanceof OutcomeUnknownException unknown && !unknown.key().isEmpty() && needsOrder(operation)) {
            keys.add(unknown.key());
        }
    }

    Set<String> keys() {
        return Set.copyOf(keys);
    }

    /** Takes the keys of an earlier process. It begins to spend them at once, since a crash would lose them. */
    void inherit(MetroonClient client, Set<String> inherited) {
        keys.addAll(inherited);
        CompletableFuture<?> unused = settle(client);
    }

    /** Starts the request for these operations when no unknown change can land behind them. */
    <T> CompletableFuture<T> before(
            MetroonClient client, List<Operation> operations, Supplier<CompletableFuture<T>> request) {
        boolean waits = !keys.isEmpty() && operations.stream().anyMatch(UnknownChanges::needsOrder);
        return waits ? settle(client).thenCompose(settled -> request.get()) : request.get();
    }

    /** An unlock hands the file to its next writer, and a late one would end a newer lock of its owner. */
    private static boolean needsOrder(Operation operation) {
        return operation instanceof LeaseOperation.Lock
                || operation instanceof Operation.Write
                || operation instanceof Operation.PunchHole
                || operation instanceof Operation.Copy
                || (operation instanceof Operation.SetAttributes set
                        && set.attributes().size() != null)
                || (operation instanceof LeaseOperation.Open open && open.truncate());
    }

    /** Completes when none so far can land any more. Its failure is never an unknown outcome, since nothing has changed. */
    CompletableFuture<Void> settle(MetroonClient client) {
        CompletableFuture<Void> running = Objects.requireNonNull(round.get());
        if (running.isDone()) {
            return joinRound(client);
        }
        // The running round may lack newer keys, and its time ends sooner.
        return running.exceptionally(ofOthers -> null)
                .thenCompose(ended -> joinRound(client))
                .orTimeout(client.timeout().toNanos(), TimeUnit.NANOSECONDS)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        failure instanceof TimeoutException ? mayStillLand("no node has answered") : failure));
    }

    /** Starts a round unless another caller just has. */
    private CompletableFuture<Void> joinRound(MetroonClient client) {
        CompletableFuture<Void> own = new CompletableFuture<>();
        CompletableFuture<Void> last = Objects.requireNonNull(round.get());
        if (!last.isDone()) {
            return last.copy();
        }
        if (!round.compareAndSet(last, own)) {
            return joinRound(client);
        }
        var unused = Calls.NOTHING.thenCompose(now -> spendAll(client)).whenComplete((spent, failure) -> {
            if (failure == null) {
                own.complete(null);
            } else {
                own.completeExceptionally(failure);
            }
        });
        return own.copy();
    }

    private CompletableFuture<Void> spendAll(MetroonClient client) {
        long deadlineNanos = System.nanoTime() + client.timeout().toNanos();
        return CompletableFuture.allOf(
                keys.stream().map(key -> spend(client, key, deadlineNanos)).toArray(CompletableFuture[]::new));
    }

    private static UnavailableException mayStillLand(@Nullable String reason) {
        return new UnavailableException("an earlier change may still land: " + reason);
    }

    private CompletableFuture<Void> spend(MetroonClient client, String key, long deadlineNanos) {
        return client.execute(NOTHING, key)
                .thenRun(() -> keys.remove(key))
                .exceptionallyCompose(thrown -> afterFailure(client, key, deadlineNanos, Waits.cause(thrown)));
    }

    private CompletableFuture<Void> afterFailure(
            MetroonClient client, String key, long deadlineNanos, MetroonException failure) {
        if (isSpent(failure) || isSpent(failure.getCause())) {
            keys.remove(key);
            return Calls.NOTHING;
        }
        Duration left = Duration.ofNanos(deadlineNanos - System.nanoTime());
        // After an attempt without an answer, the client doesn't pass on the refusal of a key.
        if (failure instanceof OutcomeUnknownException && left.toMillis() > 0) {
            return spend(client.within(left), key, deadlineNanos);
        }
        // An unlock or a close that waits here is repeated after no other refusal.
        throw Waits.wasTurnedAway(failure) || Waits.isRefusal(failure, ErrorCode.ENOSPC)
                ? failure
                : mayStillLand(failure.getMessage());
    }

    private static boolean isSpent(@Nullable Throwable failure) {
        return failure instanceof RefusedException refused
                && Stream.of(ErrorCode.EFENCED, ErrorCode.EKEYREUSED, ErrorCode.EKEYEXPIRED)
                        .anyMatch(refused::is);
    }
}
