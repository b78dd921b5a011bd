package io.metroon.node.content;

import io.metroon.namespace.model.Chunk;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A member that receives chunks. Those that were sent stay on the sender's heap until they are stored or given up, also when their upload has
 * ended, so they have a bound. Further ones wait only as long as their upload does, whose budget has them. Thread-safe.
 */
final class Holder {
    private static final int OPEN_MAX = 8;
    private static final long SENT_BYTES_MAX = (long) OPEN_MAX * Chunk.BYTES_MAX;
    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Keeping keeping;
    private final LongSupplier nanoTime;
    private final Map<Promise<Void>, OutgoingChunk> waiting = new LinkedHashMap<>();
    private int sent;
    private long sentBytes;

    Holder(Keeping keeping) {
        this(keeping, System::nanoTime);
    }

    Holder(Keeping keeping, LongSupplier nanoTime) {
        this.keeping = keeping;
        this.nanoTime = nanoTime;
    }

    /** How a member stores a chunk. */
    @FunctionalInterface
    interface Keeping {
        /** Completes when the member has stored the chunk durably. */
        Future<Void> put(OutgoingChunk chunk);
    }

    /** Whether it has too many chunks pending, so that it gets only those that need it for a majority. */
    synchronized boolean lags() {
        return sent >= OPEN_MAX;
    }

    /** Stores a chunk. If it has not been sent by the time that {@code wanted} completes, it never is, and the result stays open. */
    Future<Void> put(OutgoingChunk chunk, Future<?> wanted) {
        Promise<Void> stored = Promise.promise();
        boolean waits;
        synchronized (this) {
            waits = !waiting.isEmpty() || !admit(chunk);
            if (waits) {
                waiting.put(stored, chunk);
            }
        }
        if (waits) {
            wanted.onComplete(ended -> withdraw(stored));
        } else {
            send(stored, chunk);
        }
        return stored.future();
    }

    private synchronized void withdraw(Promise<Void> stored) {
        waiting.remove(stored);
    }

    private synchronized boolean admit(OutgoingChunk chunk) {
        boolean fits = sentBytes + chunk.chunk().length() <= SENT_BYTES_MAX;
        if (fits) {
            sent++;
            sentBytes += chunk.chunk().length();
        }
        return fits;
    }

    private void send(Promise<Void> stored, OutgoingChunk chunk) {
        long began = nanoTime.getAsLong();
        keeping.put(chunk).onComplete(result -> {
            ended(chunk, nanoTime.getAsLong() - began > SLOW_NANOS ? result.cause() : null);
            stored.handle(result);
        });
    }

    /** Those that wait share a slow failure. Otherwise each eight of them would wait for a timeout of their own. */
    private void ended(OutgoingChunk chunk, @Nullable Throwable slowFailure) {
        List<Map.Entry<Promise<Void>, OutgoingChunk>> next = new ArrayList<>();
        synchronized (this) {
            sent--;
            sentBytes -= chunk.chunk().length();
            for (Map.Entry<Promise<Void>, OutgoingChunk> one : waiting.entrySet()) {
                if (slowFailure == null && !admit(one.getValue())) {
                    break;
                }
                next.add(Map.entry(one.getKey(), one.getValue()));
            }
            next.forEach(one -> waiting.remove(one.getKey()));
        }
        for (Map.Entry<Promise<Void>, OutgoingChunk> one : next) {
            if (slowFailure == null) {
                send(one.getKey(), one.getValue());
            } else {
                one.getKey().fail(slowFailure);
            }
        }
    }
}
