package io.metroon.node.content;

import io.metroon.content.ContentStoreException;
import io.metroon.content.SharedStore;
import io.metroon.content.Transfers;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.content.BucketPeers.Left;
import java.io.IOException;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Empties this node's directory of chunks into the bucket. A file is deleted only when the bucket has the same bytes, or when it is garbage.
 * Nodes take turns by their numbers, so that the first uploads a chunk and the others only compare it. The directory is the only record of
 * progress, so a restart loses none. One thread runs the rounds.
 */
final class Mover {
    private final int node;
    private final NodeChunks chunks;
    private final BucketPeers peers;
    private final Predicate<Chunk> isGarbage;
    private final long pauseNanos;
    private final AtomicReference<Left> left = new AtomicReference<>(Left.UNKNOWN);
    private volatile long damaged;
    private long nextNanos = System.nanoTime();
    private volatile long mostLeft = -1;

    Mover(int node, NodeChunks chunks, BucketPeers peers, Predicate<Chunk> isGarbage, long sweepMillis) {
        this.node = node;
        this.chunks = chunks;
        this.peers = peers;
        this.isGarbage = isGarbage;
        pauseNanos = TimeUnit.MILLISECONDS.toNanos(sweepMillis);
    }

    Left left() {
        return Objects.requireNonNull(left.get());
    }

    /** The chunks of the member that has the most; negative while one that answers hasn't counted. */
    long mostLeft() {
        return chunks.logged().isEmpty() ? 0 : mostLeft;
    }

    List<String> alarms() {
        return damaged == 0
                ? List.of()
                : List.of(damaged
                        + " chunks on this node are damaged and not in the bucket; they stay in the directory content");
    }

    void round() throws IOException {
        // Also after the move: a node that heard of it late may have sent a chunk.
        if (left().chunks() <= 0) {
            count(false);
        }
        SortedMap<Integer, Left> all = Transfers.await(peers.left());
        boolean ownTurn = all.headMap(node).values().stream().allMatch(other -> other.chunks() == 0 || other.stuck());
        all.put(node, left());
        mostLeft = all.values().stream().anyMatch(Left.UNKNOWN::equals)
                ? -1
                : all.values().stream().mapToLong(Left::chunks).max().orElseThrow();
        if (left().chunks() > 0 && ownTurn && System.nanoTime() - nextNanos >= 0) {
            moveAll();
        }
    }

    private void count(boolean stuck) throws IOException {
        LongSummaryStatistics all = new LongSummaryStatistics();
        for (int firstByte = 0; firstByte < 256; firstByte++) {
            chunks.directory().list(firstByte).forEach(chunk -> all.accept(chunk.length()));
        }
        chunks.diskHasChunks(all.getCount() > 0);
        left.set(new Left(all.getCount(), all.getSum(), stuck));
    }

    private void moveAll() throws IOException {
        AtomicLong unsound = new AtomicLong();
        boolean stuck = true;
        try (Transfers moves = Transfers.ofChunks()) {
            SharedStore bucket = chunks.requireBucket();
            bucket.check();
            for (int firstByte = 0; firstByte < 256; firstByte++) {
                for (Chunk chunk : chunks.directory().list(firstByte)) {
                    moves.start(() -> unsound.addAndGet(move(chunk, bucket) ? 0 : 1));
                }
            }
            moves.finish();
            damaged = unsound.get();
            stuck = damaged > 0;
        } finally {
            nextNanos = System.nanoTime() + (stuck ? pauseNanos : 0);
            count(stuck);
        }
    }

    private boolean move(Chunk chunk, SharedStore bucket) throws IOException {
        if (!isGarbage.test(chunk)) {
            byte[] bytes = soundBytes(chunk);
            if (!bucket.isSound(chunk, bytes)) {
                if (bytes == null) {
                    return false;
                }
                Transfers.await(bucket.put(chunk, bytes));
                // The leader may have deleted it just before.
                if (isGarbage.test(chunk)) {
                    bucket.delete(List.of(chunk));
                }
            }
        }
        chunks.directory().delete(chunk);
        left.updateAndGet(before ->
                new Left(Math.max(1, before.chunks() - 1), Math.max(1, before.bytes() - chunk.length()), false));
        return true;
    }

    private byte @Nullable [] soundBytes(Chunk chunk) throws IOException {
        try {
            return chunks.directory().readWhole(chunk);
        } catch (ContentStoreException unreadable) {
            return null;
        }
    }
}
