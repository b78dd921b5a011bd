package io.metroon.gateway.content;

import io.metroon.gateway.admission.HeapBudget;
import io.metroon.gateway.http.AsyncLoop;
import io.metroon.gateway.http.BodyOutput;
import io.metroon.gateway.http.Buffers;
import io.metroon.namespace.model.Stat;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Reads content that is made of pieces and holes, window by window: one is sent while the next is read. The pieces are those of one
 * revision, so the file may be changed or replaced meanwhile.
 *
 * <p>A slow client can take hours. So while others wait for memory, a read whose client is slow gives its own back, and waits for its next turn.
 */
final class ChunkedRead implements ContentRead {
    private static final int WINDOW_BYTES = 128 << 10;
    /** While there is memory to spare. Larger arrays would take whole regions of a small heap. */
    private static final int WIDE_WINDOW_BYTES = 448 << 10;

    /** A turn lasts until it has waited so long for its client. */
    private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Stat stat;
    private final long revision;
    private final Pieces.Source source;
    private final Pieces.ChunkReader chunks;
    private final HeapBudget budget;
    private final String client;
    private final Context context;

    ChunkedRead(
            Stat stat,
            long revision,
            Pieces.Source source,
            Pieces.ChunkReader chunks,
            HeapBudget budget,
            String client,
            Context context) {
        this.client = client;
        this.stat = stat;
        this.revision = revision;
        this.source = source;
        this.chunks = chunks;
        this.budget = budget;
        this.context = context;
    }

    /** A walk through the content, up to an offset. */
    Pieces pieces(long end) {
        return new Pieces(source, chunks, end);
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
    public Future<Buffer> bytes(long first, int length) {
        Pieces pieces = pieces(first + length);
        Buffer all = Buffer.buffer(length);
        return AsyncLoop.whileTrue(() -> all.length() == length
                        ? Future.succeededFuture(false)
                        : pieces.read(first + all.length(), WINDOW_BYTES)
                                .map(all::appendBytes)
                                .map(true))
                .map(all);
    }

    @Override
    public Future<Void> writeTo(BodyOutput out, long first, long length) {
        long end = first + length;
        AtomicLong sent = new AtomicLong(first);
        // One walk for all turns: each question to the namespace needs a login that may have ended.
        Pieces pieces = pieces(end);
        return AsyncLoop.whileTrue(() -> sent.get() == end
                ? Future.succeededFuture(false)
                : sendTurn(out, pieces, sent.get(), end, sent.get() > first).map(at -> {
                    sent.set(at);
                    pieces.dropInline();
                    return at < end;
                }));
    }

    /** Returns the offset after the last byte sent. */
    private Future<Long> sendTurn(BodyOutput out, Pieces pieces, long first, long end, boolean hasBegun) {
        int window = end - first > WINDOW_BYTES && budget.isHalfFree() ? WIDE_WINDOW_BYTES : WINDOW_BYTES;
        int held = 2 * window + Pieces.INLINE_BYTES;
        Future<Void> reserved =
                hasBegun ? budget.reserveAgain(held, client, context) : budget.reserve(held, client, context);
        return reserved.compose(granted -> {
            Run run = new Run(out, pieces, first, end, window);
            return AsyncLoop.whileTrue(run::step)
                    .andThen(done -> budget.release(held, client))
                    .map(done -> run.at);
        });
    }

    /** One turn of a range that is being sent. */
    private final class Run {
        private final BodyOutput out;
        private final long end;
        private final int window;
        private final Pieces pieces;
        private long waitedNanos;
        private long at;
        private boolean isOver;
        private Future<byte[]> next;
        private Future<Void> written = Future.succeededFuture();

        Run(BodyOutput out, Pieces pieces, long first, long end, int window) {
            this.out = out;
            this.window = window;
            this.end = end;
            this.pieces = pieces;
            at = first;
            next = read();
        }

        /** At most two windows are in memory: the next one waits until the previous one is sent. */
        Future<Boolean> step() {
            if (isOver) {
                return written.map(false);
            }

            // Holes wait for nothing, so they would keep the event loop for as long as the client reads.
            return (next.isComplete() ? nextTurn().compose(turn -> next) : next).compose(bytes -> {
                long readNanos = System.nanoTime();
                return written.map(gone -> {
                    waitedNanos += System.nanoTime() - readNanos;
                    return send(bytes);
                });
            });
        }

        private Future<byte[]> read() {
            long from = at;
            return end - from > WINDOW_BYTES
                    ? pieces.readAhead(from).compose(announced -> pieces.read(from, window))
                    : pieces.read(from, window);
        }

        private Future<Void> nextTurn() {
            Promise<Void> turn = Promise.promise();
            context.runOnContext(turn::complete);
            return turn.future();
        }

        private boolean send(byte[] bytes) {
            at += bytes.length;
            isOver = at == end || (waitedNanos > TURN_NANOS && budget.isAwaited(client));
            // Before the write, which copies the bytes into the socket on this thread.
            if (!isOver) {
                next = read();
            }
            written = out.write(Buffers.wrap(bytes));
            return true;
        }
    }
}
