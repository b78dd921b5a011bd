package io.metroon.node.content;

import io.metroon.content.ContentStoreException;
import io.metroon.content.SharedStore;
import io.metroon.content.Transfers;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.content.BucketPeers.Left;
import io.metroon.node.status.ContentProgress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Empties this node's directory of chunks into the bucket. A file is deleted only when the bucket has the same bytes, or when it is garbage.
 * Nodes take turns by their numbers, so that the first uploads a chunk and the others only compare it. The directory is the only record of
 * progress, so a restart loses none. One thread runs the rounds.
 */
final class Mover {
    /** In one round. Each costs requests. */
    private static final int REFUSALS_MAX = 200;

    private final int node;
    private final NodeChunks chunks;
    private final BucketPeers peers;
    private final NodeHoldings holdings;
    private final long pauseNanos;
    private final AtomicReference<Left> left = new AtomicReference<>(Left.UNKNOWN);
    private final CopyRate rate = new CopyRate();
    private volatile long damaged;
    private volatile String undeletedAlarm = "";
    private volatile long stranded;
    private volatile List<Left> othersLeft = List.of();
    private long nextNanos = System.nanoTime();
    private long nextListingNanos;

    Mover(int node, NodeChunks chunks, BucketPeers peers, NodeHoldings holdings, long sweepMillis) {
        this.node = node;
        this.chunks = chunks;
        this.peers = peers;
        this.holdings = holdings;
        pauseNanos = TimeUnit.MILLISECONDS.toNanos(sweepMillis);
        nextListingNanos = System.nanoTime() + pauseNanos;
    }

    Left left() {
        return Objects.requireNonNull(left.get());
    }

    private Stream<Left> allLeft() {
        return Stream.concat(Stream.of(left()), othersLeft.stream());
    }

    /** Whether chunks may be only on disks. */
    boolean isMoving() {
        return chunks.placement().kind() == Placement.Kind.MOVING || allLeft().anyMatch(some -> some.chunks() > 0);
    }

    /** While chunks move, every node counts as lacking those of the fullest disk: no disk may be taken away. */
    ContentProgress progress() {
        Left most = allLeft().max(Comparator.comparingLong(Left::chunks)).orElseThrow();
        return most.chunks() > 0
                ? new ContentProgress(0, most.chunks(), most.bytes(), rate.bytesPerSecond())
                : ContentProgress.UNKNOWN;
    }

    List<String> alarms() {
        List<String> obstacles = new ArrayList<>();
        if (!undeletedAlarm.isEmpty() && left().chunks() > 0) {
            obstacles.add(undeletedAlarm);
        }
        if (damaged > 0) {
            obstacles.add(damaged
                    + " chunks on this node are damaged and not in the bucket; they stay in the directory content");
        }
        if (!obstacles.isEmpty()) {
            return obstacles;
        } else if (left().chunks() > 0) {
            return List.of(left().chunks() + " chunks on this node have not moved to the bucket yet");
        }
        return stranded > 0 && isMoving()
                ? List.of("the move can't end: " + stranded
                        + " chunks are not in the bucket, and a member that may have them doesn't deliver them")
                : List.of();
    }

    /**
     * Whether the bucket has all that the disks had. If a member can't tell or can't go on, that takes a listing of the bucket. Call it after
     * a round.
     */
    boolean hasEnded() throws IOException {
        if (allLeft().allMatch(some -> some.chunks() == 0)) {
            return true;
        }
        long began = System.nanoTime();
        if (began - nextListingNanos < 0 || !allLeft().allMatch(some -> some.chunks() == 0 || some.stuck())) {
            return false;
        }
        try {
            stranded = holdings.lackingIn(chunks.requireBucket());
            return stranded == 0;
        } finally {
            nextListingNanos = System.nanoTime() + Math.max(pauseNanos, 10 * (System.nanoTime() - began));
        }
    }

    void round() throws IOException {
        // Also after the move: a node that heard of it late may have sent a chunk.
        if (left().chunks() <= 0) {
            count(false);
        }
        SortedMap<Integer, Left> all = Transfers.await(peers.left());
        boolean ownTurn = all.headMap(node).values().stream().allMatch(other -> other.chunks() == 0 || other.stuck());
        othersLeft = List.copyOf(all.values());
        if (left().chunks() > 0 && ownTurn && System.nanoTime() - nextNanos >= 0) {
            moveAll();
        }
    }

    private void count(boolean stuck) throws IOException {
        LongSummaryStatistics all = new LongSummaryStatistics();
        for (int firstByte = 0; firstByte < 256; firstByte++) {
            chunks.disks().list(firstByte).forEach(chunk -> all.accept(chunk.length()));
        }
        // After the move, a disk that is away has nothing that the bucket lacks.
        boolean isUnknown = all.getCount() == 0
                && chunks.placement().kind() == Placement.Kind.MOVING
                && !chunks.disks().listsAll();
        chunks.diskHasChunks(all.getCount() > 0 || isUnknown);
        left.set(isUnknown ? new Left(-1, 0, true) : new Left(all.getCount(), all.getSum(), stuck));
    }

    private void moveAll() throws IOException {
        AtomicLong unsound = new AtomicLong();
        AtomicLong undeleted = new AtomicLong();
        AtomicReference<String> lastError = new AtomicReference<>();
        Queue<ContentStoreException> refusals = new ConcurrentLinkedQueue<>();
        boolean stuck = true;
        try (Transfers moves = Transfers.ofChunks()) {
            SharedStore bucket = chunks.requireBucket();
            bucket.check();
            for (int firstByte = 0; firstByte < 256; firstByte++) {
                for (Chunk chunk : chunks.disks().list(firstByte)) {
                    moves.start(() -> {
                        try {
                            if (!secure(holdings.withRecordedLength(chunk), bucket)) {
                                unsound.incrementAndGet();
                                return;
                            }
                        } catch (ContentStoreException e) {
                            // One object that the store refuses must not keep the chunks behind it on the disk.
                            refusals.add(e);
                            if (bucket.isFailing() || refusals.size() >= REFUSALS_MAX) {
                                throw e;
                            }
                            return;
                        }
                        delete(chunk).ifPresent(error -> {
                            undeleted.incrementAndGet();
                            lastError.set(error);
                        });
                    });
                }
            }
            moves.finish();
            damaged = unsound.get();
            undeletedAlarm = undeleted.get() == 0
                    ? ""
                    : undeleted + " chunks on this node can't be deleted, so the move stays open: " + lastError;
            if (!refusals.isEmpty()) {
                throw refusals.element();
            }
            stuck = damaged > 0 || undeleted.get() > 0;
        } finally {
            nextNanos = System.nanoTime() + (stuck ? pauseNanos : 0);
            count(stuck);
        }
    }

    /** Returns whether the file may go: it is garbage, or the bucket has the chunk now. */
    private boolean secure(Chunk chunk, SharedStore bucket) throws IOException {
        if (!holdings.isGarbageOnDisk(chunk)) {
            byte[] bytes = soundBytes(chunk);
            if (!bucket.isSound(chunk, bytes)) {
                if (bytes == null) {
                    return false;
                }
                Transfers.await(bucket.put(chunk, bytes));
                // The leader may have deleted it just before.
                if (holdings.isGarbageOnDisk(chunk)) {
                    bucket.delete(List.of(chunk));
                }
            }
        }
        return true;
    }

    /** Returns why the file stays. */
    private Optional<String> delete(Chunk chunk) {
        Optional<String> error = chunks.disks().tryDelete(chunk);
        if (error.isEmpty()) {
            rate.add(chunk.length());
            left.updateAndGet(before ->
                    new Left(Math.max(1, before.chunks() - 1), Math.max(1, before.bytes() - chunk.length()), false));
        }
        return error;
    }

    private byte @Nullable [] soundBytes(Chunk chunk) throws IOException {
        try {
            return chunks.disks().readWhole(chunk);
        } catch (ContentStoreException unreadable) {
            return null;
        }
    }
}
