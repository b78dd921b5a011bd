package io.metroon.client;

import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/** Reduces a finite stream of changes to its {@link QuietSpan}, and keeps none of them. Used by one thread at a time. */
final class QuietSpanReader implements Download.Target {
    private final EventStream stream = new EventStream();
    private volatile QuietSpan span;

    QuietSpanReader(long after) {
        span = new QuietSpan(after, -1);
    }

    @Override
    public CompletableFuture<Void> take(byte[] piece, int offset, int count) {
        try {
            for (WatchEvent event : stream.read(Arrays.copyOfRange(piece, offset, offset + count))) {
                long after = span.after();
                span = event instanceof WatchEvent.Progress
                        ? new QuietSpan(after, event.revision())
                        : new QuietSpan(event.revision(), -1);
            }
            return CompletableFuture.completedFuture(null);
        } catch (RuntimeException malformed) {
            return CompletableFuture.failedFuture(malformed);
        }
    }

    QuietSpan result(HttpReply reply) {
        OperationReply.of(reply).orThrow();
        if (span.through() < 0) {
            throw new UnavailableException("the node has ended the changes before their end");
        }
        return span;
    }
}
