package io.metroon.node.content;

import io.vertx.core.Future;
import java.util.concurrent.atomic.AtomicInteger;

/** A member that receives chunks, with the number that it has not stored yet. Thread-safe. */
final class Holder {
    /** Chunks that one member may have pending: they stay on the sender's heap until they are stored or given up. */
    private static final int OPEN_MAX = 8;

    private final Keeping keeping;
    private final AtomicInteger open = new AtomicInteger();

    Holder(Keeping keeping) {
        this.keeping = keeping;
    }

    /** How a member stores a chunk. */
    @FunctionalInterface
    interface Keeping {
        /** Completes when the member has stored the chunk durably. */
        Future<Void> put(OutgoingChunk chunk);
    }

    /** Whether it has too many chunks pending, so that it gets only those that need it for a majority. */
    boolean lags() {
        return open.get() >= OPEN_MAX;
    }

    Future<Void> put(OutgoingChunk chunk) {
        open.incrementAndGet();
        return keeping.put(chunk).onComplete(done -> open.decrementAndGet());
    }
}
