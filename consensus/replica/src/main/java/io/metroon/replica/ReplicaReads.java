package io.metroon.replica;

import io.metroon.consensus.ClockReading;
import io.metroon.consensus.CoreView;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Permits for reads of every {@link ReadLevel}; called on any thread. */
final class ReplicaReads {
    private final ReplicaLoop<?> loop;
    private final PendingReads pending;
    private final LocalReadPermits local;

    ReplicaReads(ReplicaLoop<?> loop, PendingReads pending, LocalReadPermits local) {
        this.loop = loop;
        this.pending = pending;
        this.local = local;
    }

    /** See {@link Replica#position}. */
    CompletableFuture<ReadPermit> position(ReadLevel level, Duration timeout) {
        int quarantines = loop.quarantines();
        // A read may be evaluated before its permit comes, on a state that is found wrong and rebuilt meanwhile.
        BooleanSupplier sound = () -> !loop.isQuarantined() && loop.quarantines() == quarantines;
        Function<Long, ReadPermit> lasting = slot -> new ReadPermit(slot, sound);
        return switch (level) {
            case ReadLevel.Lease _ -> underLease(timeout, sound);
            case ReadLevel.Quorum _ -> ask(PendingReads.Ask.QUORUM, timeout).thenApply(lasting);
            case ReadLevel.Bounded bounded ->
                local.needsConfirmation(bounded.staleness())
                        ? confirmed(bounded.staleness(), timeout, sound)
                        : bounded(bounded.staleness(), sound);
            case ReadLevel.AtLeast atLeast ->
                awaitApplied(atLeast.slot(), timeout).thenApply(lasting);
            case ReadLevel.Stale _ -> stale(sound);
            case ReadLevel.Linearizable _ -> readIndex(timeout).thenApply(lasting);
        };
    }

    private CompletableFuture<ReadPermit> stale(BooleanSupplier sound) {
        CompletableFuture<ReadPermit> future = new CompletableFuture<>();
        if (!loop.refuseIfUnfit(future)) {
            future.complete(new ReadPermit(loop.applied(), sound));
        }
        return future;
    }

    /** Asks the leader first, for no longer than the bound. That also ends its idleness, so the next reads need not ask. */
    private CompletableFuture<ReadPermit> confirmed(Duration staleness, Duration timeout, BooleanSupplier sound) {
        CompletableFuture<ReadPermit> future = new CompletableFuture<>();
        if (loop.refuseIfUnfit(future)) {
            return future;
        }
        ClockReading asked = local.now();
        CompletableFuture<Long> reached = new CompletableFuture<>();
        passOn(
                reached.thenAccept(slot -> local.confirmedByRead(asked, slot))
                        .exceptionally(unanswered -> null) // then the refusal names the age of the state
                        .thenCompose(ignored -> bounded(staleness, sound)),
                future);
        Duration wait = staleness.compareTo(timeout) < 0 ? staleness : timeout;
        loop.post(future, () -> pending.add(PendingReads.Ask.LEADER, wait, reached));
        return future;
    }

    private CompletableFuture<ReadPermit> bounded(Duration staleness, BooleanSupplier sound) {
        CompletableFuture<ReadPermit> future = new CompletableFuture<>();
        if (!loop.refuseIfUnfit(future)) {
            try {
                ReadPermit young = local.bounded(staleness, loop.applied());
                future.complete(new ReadPermit(young.slot(), () -> young.stillHolds() && sound.getAsBoolean()));
            } catch (ReplicaException tooOld) {
                future.completeExceptionally(tooOld);
            }
        }
        return future;
    }

    /** While the lease holds, no other node can have got anything chosen: this leader knows all that is. */
    private CompletableFuture<ReadPermit> underLease(Duration timeout, BooleanSupplier sound) {
        CompletableFuture<ReadPermit> future = new CompletableFuture<>();
        if (loop.refuseIfUnfit(future)) {
            return future;
        }
        loop.post(future, () -> {
            CoreView now = loop.coreView();
            long turn = local.turn();
            CompletableFuture<Long> reached = new CompletableFuture<>();
            boolean leased = now.canServe() && local.holdsLease();
            passOn(
                    reached.thenApply(slot -> leased
                            ? new ReadPermit(slot, () -> local.holdsLeaseSince(turn) && sound.getAsBoolean())
                            : new ReadPermit(slot, sound)),
                    future);
            if (leased) {
                pending.awaitApplied(now.knownChosenUpTo(), timeout, reached);
            } else {
                pending.add(PendingReads.Ask.LEADER, timeout, reached);
            }
        });
        return future;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The callback deals with success and failure alike.
    private static <T> void passOn(CompletableFuture<T> from, CompletableFuture<T> to) {
        from.whenComplete((value, failure) -> {
            if (failure == null) {
                to.complete(value);
            } else {
                to.completeExceptionally(failure.getCause() == null ? failure : failure.getCause());
            }
        });
    }

    /** See {@link Replica#readIndex}. */
    CompletableFuture<Long> readIndex(Duration timeout) {
        return ask(PendingReads.Ask.LEADER, timeout);
    }

    private CompletableFuture<Long> ask(PendingReads.Ask whom, Duration timeout) {
        CompletableFuture<Long> future = new CompletableFuture<>();
        if (!loop.refuseIfUnfit(future)) {
            loop.postRequest(future, () -> pending.add(whom, timeout, future));
        }
        return future;
    }

    /** See {@link Replica#awaitApplied}. */
    CompletableFuture<Long> awaitApplied(long slot, Duration timeout) {
        CompletableFuture<Long> future = new CompletableFuture<>();
        if (loop.refuseIfUnfit(future)) {
            return future;
        }
        if (slot <= loop.applied()) {
            future.complete(loop.applied());
        } else {
            loop.post(future, () -> pending.awaitApplied(slot, timeout, future));
        }
        return future;
    }

    /** Whether this node leads and may answer reads by itself, at this moment of its clocks. */
    boolean holdsLease() {
        return local.holdsLease();
    }
}
