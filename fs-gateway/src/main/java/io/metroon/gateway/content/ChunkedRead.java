package io.metroon.gateway.content;

import io.metroon.content.ContentStore;
import io.metroon.gateway.admission.HeapBudget;
import io.metroon.gateway.http.BodyOutput;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.Piece;
import io.metroon.namespace.model.Stat;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;

/**
 * Reads content in chunks, piece by piece: one piece is sent while the next is read. Lists of chunks are requested as
 * needed, by content number, so the file may be replaced meanwhile.
 */
final class ChunkedRead implements ContentRead {
    private static final int PIECE_BYTES = 2 << 16;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Stat stat;
    private final long revision;
    private final long number;
    private final NamespaceService service;
    private final ContentStore store;
    private final HeapBudget budget;
    private final Context context;

    ChunkedRead(
            Reply.Chunked file,
            long revision,
            NamespaceService service,
            ContentStore store,
            HeapBudget budget,
            Context context) {
        stat = file.stat();
        number = file.number();
        this.revision = revision;
        this.service = service;
        this.store = store;
        this.budget = budget;
        this.context = context;
    }

    /** Identifies the content in queries for its chunks. */
    long number() {
        return number;
    }

    @Override
    public Stat stat() {
        return stat;
    }

    @Override
    public long revision() {
        return revision;
    }

    @Override
    public Future<Void> writeTo(BodyOutput out, long first, long length) {
        if (length == 0) {
            return Future.succeededFuture();
        }
        return budget.reserve(2 * PIECE_BYTES, context)
                .compose(granted -> new Run(out, first, first + length)
                        .start()
                        .onComplete(done -> budget.release(2 * PIECE_BYTES)));
    }

    /** One range that is being sent. */
    private final class Run {
        private final BodyOutput out;
        private final long end;
        private final Promise<Void> done = Promise.promise();
        private long at;
        private Reply.Extent extent = new Reply.Extent(List.of(), 0);
        private int index;
        private Future<Void> written = Future.succeededFuture();

        Run(BodyOutput out, long first, long end) {
            this.out = out;
            this.end = end;
            at = first;
        }

        Future<Void> start() {
            next();
            return done.future();
        }

        private void next() {
            piece().onFailure(done::tryFail).onSuccess(bytes -> {
                // At most two pieces are in memory: the next one waits until the previous one is sent.
                written.onFailure(done::tryFail).onSuccess(gone -> send(bytes));
            });
        }

        private void send(byte[] bytes) {
            at += bytes.length;
            written = out.write(Buffer.buffer(bytes));
            if (at < end) {
                next();
            } else {
                written.onComplete(done);
            }
        }

        private Future<byte[]> piece() {
            if (at >= extent.end()) {
                return extent().compose(found -> piece());
            }
            List<Piece> pieces = extent.pieces();
            while (index < pieces.size() && at >= pieces.get(index).end()) {
                index++;
            }
            long data =
                    index == pieces.size() ? extent.end() : pieces.get(index).start();
            if (at < data) {
                return Future.succeededFuture(new byte[(int) Math.min(PIECE_BYTES, data - at)]);
            }
            Piece part = pieces.get(index).within(at, at + PIECE_BYTES);
            return part instanceof Piece.Slice slice
                    ? Future.fromCompletionStage(
                            store.read(slice.chunk(), slice.chunkOffset(), slice.length()), context)
                    : Future.succeededFuture(((Piece.Bytes) part).bytes());
        }

        private Future<Void> extent() {
            Query query = new Query.GetExtent(number, at, end - at, revision);
            return Future.fromCompletionStage(service.query(query, new ReadMode.AtLeast(revision), TIMEOUT), context)
                    .map(answer -> {
                        if (answer.reply() instanceof Refusal refusal) {
                            throw HttpErrors.refused(refusal, answer.revision(), List.of());
                        }
                        extent = (Reply.Extent) answer.reply();
                        index = 0;
                        return null;
                    });
        }
    }
}
