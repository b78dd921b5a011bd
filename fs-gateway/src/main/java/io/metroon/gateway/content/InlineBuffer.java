package io.metroon.gateway.content;

import io.metroon.gateway.admission.HeapBudget;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.ProblemException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;

/**
 * The bytes of an upload while they may still become inline content. They are charged as they arrive, so a slow client holds no more than
 * it has sent. Nobody waits for this memory: a waiting request would hold as much. Confined to one event loop.
 */
final class InlineBuffer {
    /** Up to this much is not charged. The number of requests limits it. */
    private static final int FREE_BYTES = 4 << 10;

    /** The buffer grows by doubling, and the command is encoded once. */
    private static final int COPIES = 2;

    private final HeapBudget budget;
    private final String client;
    private Buffer bytes = Buffer.buffer();
    private long length;
    private long held;

    InlineBuffer(HeapBudget budget, String client) {
        this.budget = budget;
        this.client = client;
    }

    /** If there is no room, this and all further pieces are only counted. So the refusal of a short body leaves its connection open. */
    void append(Buffer piece) {
        boolean whole = isWhole();
        length += piece.length();
        long more = COPIES * Math.max(0, length - FREE_BYTES) - held;
        if (whole && (more <= 0 || budget.tryReserve(more, client))) {
            held += Math.max(0, more);
            bytes.appendBuffer(piece);
        } else {
            release();
        }
    }

    long length() {
        return length;
    }

    /** False if bytes have been dropped. */
    boolean isWhole() {
        return bytes.length() == length;
    }

    /** The answer if it is not {@linkplain #isWhole whole}. */
    ProblemException refusal() {
        return HttpErrors.unavailable(
                "small uploads take too much memory, those of " + client + " perhaps: send fewer at a time");
    }

    /** Reads a stream that has a bound of its own. */
    Future<Buffer> collect(ReadStream<Buffer> stream) {
        Promise<Void> ended = Promise.promise();
        stream.exceptionHandler(ended::tryFail)
                .endHandler(ended::tryComplete)
                .handler(this::append)
                .resume();
        return ended.future()
                .compose(end -> isWhole() ? Future.succeededFuture(take()) : Future.failedFuture(refusal()));
    }

    /** Takes out all bytes. Their memory stays charged until {@link #release}. */
    Buffer take() {
        Buffer taken = bytes;
        bytes = Buffer.buffer(0);
        length = 0;
        return taken;
    }

    void release() {
        bytes = Buffer.buffer(0);
        if (held > 0) {
            budget.release(held, client);
            held = 0;
        }
    }
}
