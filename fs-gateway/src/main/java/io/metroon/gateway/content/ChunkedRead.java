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
import io.metroon.namespace.model.Chunk;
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
        private List<Chunk> chunks = List.of();
        private int index;
        private long start;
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
            while (index < chunks.size() && at >= start + chunks.get(index).length()) {
                start += chunks.get(index++).length();
            }
            if (index == chunks.size()) {
                return extent().compose(found -> piece());
            }
            Chunk chunk = chunks.get(index);
            int offset = (int) (at - start);
            int length = (int) Math.min(Math.min(PIECE_BYTES, chunk.length() - offset), end - at);
            return Future.fromCompletionStage(store.read(chunk, offset, length), context);
        }

        private Future<Void> extent() {
            Query query = new Query.GetExtent(number, at);
            return Future.fromCompletionStage(service.query(query, new ReadMode.AtLeast(revision), TIMEOUT), context)
                    .map(answer -> {
                        if (answer.reply() instanceof Refusal refusal) {
                            throw HttpErrors.refused(refusal, answer.revision(), List.of());
                        }
                        Reply.Extent extent = (Reply.Extent) answer.reply();
                        start = extent.start();
                        chunks = extent.chunks();
                        index = 0;
                        return null;
                    });
        }
    }
}
