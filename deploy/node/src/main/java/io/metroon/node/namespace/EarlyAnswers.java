package io.metroon.node.namespace;

import io.metroon.gateway.admission.HeapSize;
import io.metroon.namespace.RevisionedReply;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/** Bounds the work and the memory of reads that are evaluated before they have their permits. Thread-safe. */
final class EarlyAnswers {
    /** The gateway charges an answer only when it gets it, and during an election thousands of reads wait. */
    static final int KEPT_BYTES_MAX = 4 << 20;

    private final Semaphore freeBytes = new Semaphore(KEPT_BYTES_MAX);

    /** Busy query threads have no time for answers that may not count. */
    private final Semaphore queryThread = new Semaphore(1);

    /** Evaluates a read on a query thread. Empty if another one is there, or if it fails: the failure may be that of an outdated state. */
    CompletableFuture<Optional<RevisionedReply>> byReader(Supplier<CompletableFuture<RevisionedReply>> read) {
        if (!queryThread.tryAcquire()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return read.get().handle((answer, failure) -> {
            queryThread.release();
            return Optional.ofNullable(answer);
        });
    }

    /** Whether there is room to keep an answer until its permit has come or failed. */
    boolean keep(RevisionedReply answer, CompletableFuture<?> permit) {
        if (permit.isDone()) {
            return true;
        }
        long bytes = HeapSize.of(answer.reply());
        if (bytes > KEPT_BYTES_MAX || !freeBytes.tryAcquire((int) bytes)) {
            return false;
        }
        var unused = permit.whenComplete((position, failure) -> freeBytes.release((int) bytes));
        return true;
    }
}
