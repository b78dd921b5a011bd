package io.metroon.gateway.content;

import io.metroon.gateway.http.HttpErrors;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.ErrorCode;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Holds a stored part back until the parts before it are in the file. So a client can upload several at once, and readers see no gap. */
record SizeWait(NamespaceService service, ContentWrite write, Uploads.Upload upload, Context context) {
    private static final long PAUSE_MILLIS_MAX = 10;

    /** Fails with ECONDITION if the file is still too short after half of the write's time, unless this node is storing an earlier part. Other refusals are left to the write. */
    Future<Void> reached() {
        ContentWrite.Place place = write.place();
        if (place == null || place.sizeMin() == 0) {
            return Future.succeededFuture();
        }
        Promise<Void> reached = Promise.promise();
        look(place, deadline(), 1, reached);
        return reached.future();
    }

    private long deadline() {
        return System.nanoTime() + write.timeout().toNanos() / 2;
    }

    /** The first look is linearizable: a node that lags may not know the handle, or show the size from before a truncation. */
    private void look(ContentWrite.Place place, long deadlineNanos, int round, Promise<Void> reached) {
        ReadMode mode = round == 1 ? new ReadMode.Linearizable() : new ReadMode.Stale();
        Future<Void> earlierEnds = upload.nextEarlierEnd();
        boolean runs = upload.followsAnother();
        Query stat = new Query.GetStat(write.path(), true, false);
        Future.succeededFuture()
                .compose(begun -> Future.fromCompletionStage(service.query(stat, mode, write.timeout()), context))
                .onFailure(reached::fail)
                .onSuccess(answer -> {
                    if (place.hasLeft().getAsBoolean()) {
                        reached.fail(HttpErrors.bodyBroken());
                    } else if (!(answer.reply() instanceof Reply.Stated file)
                            || file.stat().size() >= place.sizeMin()) {
                        reached.complete();
                    } else if (!runs && System.nanoTime() - deadlineNanos >= 0) {
                        Refusal tooShort = new Refusal(
                                ErrorCode.ECONDITION,
                                write.path() + " has not reached " + place.sizeMin() + " bytes",
                                write.path());
                        reached.fail(HttpErrors.refused(tooShort, answer.revision(), List.of()));
                    } else {
                        // The timer is for parts that go through other nodes.
                        earlierEnds
                                .timeout(Math.min(round, PAUSE_MILLIS_MAX), TimeUnit.MILLISECONDS)
                                .onComplete(
                                        woken -> look(place, runs ? deadline() : deadlineNanos, round + 1, reached));
                    }
                });
    }
}
