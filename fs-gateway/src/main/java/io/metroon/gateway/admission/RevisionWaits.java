package io.metroon.gateway.admission;

import io.metroon.gateway.http.Bounds;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.FilePath;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Reads that wait for a revision this node hasn't applied yet. A limited number of them waits here instead of in the
 * queue of the service, which all reads share, since the revision may never come. Thread-safe.
 */
public final class RevisionWaits {
    private static final Query CHEAP = new Query.GetStat(FilePath.ROOT, true, true);
    // The service can't be told that a client is gone, so each query waits only this long.
    private static final Duration SLICE = Duration.ofSeconds(1);

    private final NamespaceService service;
    private final Admission admission;

    public RevisionWaits(NamespaceService service, Bounds.Shares shares) {
        this.service = service;
        admission = new Admission(
                "reads waiting for a revision",
                "http.waitingReads",
                shares.waitingReadsMax(),
                shares.waitingReadsOfClientMax(),
                new HeapBudget(0));
    }

    /** Whether a read has to wait. */
    public boolean isNeeded(ReadMode mode) {
        return mode instanceof ReadMode.AtLeast atLeast && atLeast.revision() > service.revision();
    }

    /**
     * Completes on the context once the revision is applied. Fails on timeout, if the client is gone, or if too many
     * reads wait.
     */
    public Future<Void> await(ReadMode mode, Duration timeout, String client, BooleanSupplier gone, Context context) {
        Admission.Permit permit = admission.permitFor(client);
        permit.acquire();
        return await(mode, System.nanoTime() + timeout.toNanos(), gone, context).onComplete(done -> permit.release());
    }

    private Future<Void> await(ReadMode mode, long deadline, BooleanSupplier gone, Context context) {
        Duration left = Duration.ofNanos(Math.max(0, deadline - System.nanoTime()));
        boolean last = left.compareTo(SLICE) <= 0;
        long began = System.nanoTime();
        return Future.fromCompletionStage(service.query(CHEAP, mode, last ? left : SLICE), context)
                .transform((RevisionedReply answer, Throwable failure) -> {
                    boolean waited = System.nanoTime() - began >= SLICE.toNanos() / 2;
                    if (answer != null) {
                        return Future.<Void>succeededFuture();
                    }
                    return last || !waited || gone.getAsBoolean()
                            ? Future.<Void>failedFuture(failure)
                            : await(mode, deadline, gone, context);
                });
    }
}
