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
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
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
        long deadlineNanos = System.nanoTime() + client.timeout().toNanos();
        return CompletableFuture.allOf(
                keys.stream().map(key -> spend(client, key, deadlineNanos)).toArray(CompletableFuture[]::new));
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
                : new UnavailableException("an earlier change may still land: " + failure.getMessage());
    }

    private static boolean isSpent(@Nullable Throwable failure) {
        return failure instanceof RefusedException refused
                && Stream.of(ErrorCode.EFENCED, ErrorCode.EKEYREUSED, ErrorCode.EKEYEXPIRED)
                        .anyMatch(refused::is);
    }
}
