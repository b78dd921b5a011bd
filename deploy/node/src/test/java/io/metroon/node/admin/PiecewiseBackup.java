package io.metroon.node.admin;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/** A backup of a few pieces of 64 KiB, which counts the requests and can fail. */
final class PiecewiseBackup implements BackupSource {
    static final int PIECE_BYTES = 64 << 10;

    final AtomicInteger piecesAsked = new AtomicInteger();
    final AtomicInteger closes = new AtomicInteger();
    final AtomicInteger opens = new AtomicInteger();
    volatile CompletableFuture<Void> snapshot = CompletableFuture.completedFuture(null);
    volatile int pieces = 4;
    volatile boolean breaksOff;
    volatile boolean content;

    @Override
    public CompletionStage<Backup> open(boolean withContent, boolean skipLost) {
        content = withContent;
        piecesAsked.set(0);
        opens.incrementAndGet();
        return snapshot.thenApply(taken -> new Pieces());
    }

    private final class Pieces implements Backup {
        @Override
        public long revision() {
            return 7;
        }

        @Override
        public CompletionStage<byte[]> next() {
            int piece = piecesAsked.incrementAndGet();
            if (piece <= pieces) {
                return CompletableFuture.completedFuture(new byte[PIECE_BYTES]);
            }
            return breaksOff
                    ? CompletableFuture.failedFuture(new IllegalStateException("the disk went away"))
                    : CompletableFuture.completedFuture(new byte[0]);
        }

        @Override
        public void close() {
            closes.incrementAndGet();
        }
    }
}
