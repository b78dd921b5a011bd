package io.metroon.node.content;

import io.metroon.content.ContentStore.Sweep;
import io.metroon.content.ContentStoreException;
import io.metroon.content.Transfers;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.disk.DiskRoom;
import io.metroon.node.peer.Peer;
import io.metroon.node.status.ContentProgress;
import io.vertx.core.AsyncResult;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Works off the {@link Backlog} of this node's disk, on two threads. One runs {@link #follow} and touches only the disk, so a peer that hangs
 * can't delay what the node knows of itself. The other runs {@link #repair}: it counts, fetches several chunks at a time, and sweeps.
 *
 * <p>The sweep finds what the log can't tell: files that have vanished, and chunks of uploads that died with their node. It takes the same
 * number of chunks in each interval, so an idle node's work doesn't grow with its disk.
 */
final class ChunkRepair {
    private static final Logger LOG = LoggerFactory.getLogger(ChunkRepair.class);

    /** At the default interval, 20 TB of whole chunks take two days. */
    private static final int CHUNKS_PER_SWEEP = 2_000;

    /** The writer's own copy of a chunk is mostly on its way when the log names the chunk. */
    private static final Duration PUT_DELAY = Duration.ofSeconds(1);

    private static final Duration ALARM_AFTER = Duration.ofSeconds(5);
    private static final Duration RETRY_MAX = Duration.ofMinutes(1);

    private final EmbeddedContentStore store;
    private final Backlog backlog;
    private final NodeHoldings holdings;
    private final ContentCounts counts;
    private final LossInquiry losses;
    /** Fetches end on event loops, which must not wait for a disk. */
    private final Queue<Scan> finished = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean rescued = new AtomicBoolean();
    private final long sweepNanos;
    private final CopyRate rate = new CopyRate();
    private final Semaphore fetches = new Semaphore(EmbeddedContentStore.REPAIRS_MAX);
    private volatile String lastFailure = "";
    private long retryAtNanos = System.nanoTime();
    private long sweepAtNanos;
    private long sweepCredit;
    private int sweepPart;

    ChunkRepair(
            EmbeddedContentStore store,
            Backlog backlog,
            NodeHoldings holdings,
            ContentCounts counts,
            LossInquiry losses,
            long sweepMillis) {
        this.losses = losses;
        this.store = store;
        this.backlog = backlog;
        this.holdings = holdings;
        this.counts = counts;
        sweepNanos = TimeUnit.MILLISECONDS.toNanos(sweepMillis);
        sweepAtNanos = System.nanoTime() + sweepNanos;
    }

    ContentProgress progress() {
        return backlog.progress(rate.bytesPerSecond(), losses.members().values());
    }

    /**
     * Alarms for the operator. A chunk of the last seconds is none, unless the members have changed since: it is on a majority of the voters.
     *
     * @param epochStart the revision of the last change of members
     */
    List<String> alarms(long epochStart) {
        ContentProgress now = progress();
        if (now.chunksLacking() == null) {
            return List.of("this node is counting its chunks, and may lack some");
        }
        if (now.lacksNothing() || (now.completeUpTo() > epochStart && !backlog.isOlderThan(ALARM_AFTER))) {
            return List.of();
        }
        String obstacle = lastFailure;
        return List.of("this node " + now.describe() + (obstacle.isEmpty() ? "" : "; " + obstacle));
    }

    /** Checks some of the chunks that the log has named, and deletes some of those that it has collected. */
    void follow() {
        for (Backlog.Queued queued : backlog.toCheck()) {
            backlog.checked(queued, lacks(queued.chunk()));
        }
        for (Chunk chunk : backlog.takeGarbage()) {
            if (!holdings.isGarbageOnDisk(chunk)) {
                backlog.postponeGarbage(chunk.hash()[0] & 0xFF);
            } else if (store.disks().delete(chunk)) {
                counts.deleted(1);
            }
        }
    }

    private boolean lacks(Chunk chunk) {
        return holdings.usesDisks() && !store.disks().has(chunk) && holdings.holds(chunk);
    }

    /** Somebody could not read a chunk from this disk. Blocks. */
    void unreadable(Chunk chunk) {
        if (store.disks().isKnownDamaged(chunk)) {
            if (!losses.isKnownLost(chunk)) {
                backlog.damaged(chunk);
            }
        } else if (holdings.usesDisks() && holdings.holds(chunk) && backlog.expects(chunk) && lacks(chunk)) {
            LOG.warn("the file of chunk {} has vanished from this node; all chunks are counted again", chunk);
            backlog.vanished(chunk);
        }
    }

    /** Does what is due. */
    void repair() throws IOException {
        try {
            for (int part : backlog.uncounted()) {
                scan(part, false);
            }
            fetchQueued();
            for (int part : backlog.withGarbage()) {
                if (holdings.mayDelete()) {
                    scan(part, false);
                }
            }
            if (System.nanoTime() - sweepAtNanos >= 0) {
                sweep();
                sweepAtNanos = System.nanoTime() + sweepNanos;
            }
            if (System.nanoTime() - retryAtNanos >= 0) {
                closeGaps();
            }
        } finally {
            awaitFetches();
        }
    }

    private void fetchQueued() throws IOException {
        List<Backlog.Queued> due = backlog.toFetch(PUT_DELAY);
        for (Backlog.Queued queued : due) {
            if (lacks(queued.chunk())) {
                fetch(queued.chunk(), result -> backlog.fetched(queued, result.failed()));
            } else {
                backlog.fetched(queued, false);
            }
        }
        if (!due.isEmpty()) {
            awaitFetches();
        }
    }

    private void sweep() throws IOException {
        sweepCredit = Math.min(sweepCredit, 0) + CHUNKS_PER_SWEEP;
        for (int swept = 0; swept < Backlog.PARTS && sweepCredit > 0; swept++) {
            sweepCredit -= scan(sweepPart, false);
            sweepPart = (sweepPart + 1) % Backlog.PARTS;
        }
    }

    private void closeGaps() throws IOException {
        long began = System.nanoTime();
        long fetchedBefore = counts.fetched();
        for (int part : backlog.withGaps()) {
            Optional<ContentStoreException> refusal = store.disks().refusal(DiskRoom.Purpose.REPAIR);
            if (refusal.isPresent()) {
                lastFailure = String.valueOf(refusal.get().getMessage());
                long asked = System.nanoTime();
                askForLost();
                postponeRetry(asked);
                return;
            } else if (!backlog.isCounted() || !holdings.usesDisks()) {
                return;
            }
            scan(part, true);
            fetchQueued();
        }
        awaitFetches();
        long fetched = counts.fetched() - fetchedBefore;
        if (backlog.withGaps().length == 0) {
            lastFailure = "";
        } else if (fetched == 0) {
            postponeRetry(began);
        }
        if (fetched > 0) {
            LOG.info("fetched {} chunks from other nodes", fetched);
        }
    }

    /** Attempts in vain take a tenth of the time. */
    private void postponeRetry(long began) {
        retryAtNanos = System.nanoTime() + Math.min(RETRY_MAX.toNanos(), 10 * (System.nanoTime() - began));
    }

    /** A node without room fetches nothing, so only a question tells it that lost chunks are back. */
    private void askForLost() throws IOException {
        Set<Peer> silent = new HashSet<>();
        for (int part : backlog.withLosses()) {
            if (!backlog.isCounted() || !holdings.usesDisks()) {
                return;
            }
            Scan scan = new Scan(part, false);
            run(scan);
            if (losses.isAnyPresent(List.copyOf(scan.knownLost), silent)) {
                forgetLosses();
                return;
            }
        }
    }

    private void forgetLossesIfRescued() {
        if (rescued.getAndSet(false)) {
            forgetLosses();
        }
    }

    /** A member has a chunk that it had denied, as from an old disk. It may have the only copy of the others too. */
    private void forgetLosses() {
        for (int part = 0; part < Backlog.PARTS; part++) {
            losses.forget(part);
            counts.lost(part, 0);
        }
        backlog.forgetLosses();
    }

    /** Compares a part of the disk with the namespace, and returns how many chunks that took. Its fetches may end later. */
    private long scan(int part, boolean fetching) throws IOException {
        return run(new Scan(part, fetching));
    }

    private long run(Scan scan) throws IOException {
        int part = scan.part;
        if (!holdings.mayDelete()) {
            backlog.postponeGarbage(part);
        }
        Sweep found = store.compare(part, holdings, scan::absent);
        counts.swept(part, found);
        scan.finishOne();
        endScans();
        return found.kept() + found.waiting() + found.lacking();
    }

    private void endScans() throws IOException {
        for (Scan scan = finished.poll(); scan != null; scan = finished.poll()) {
            scan.end();
        }
    }

    /** A scan of one part. It ends when the comparison and each of its fetches have finished. */
    private final class Scan {
        private final int part;
        private final boolean fetching;
        private final long number;
        private final AtomicInteger unfinished = new AtomicInteger(1);
        private final Map<Integer, String> members = losses.members();
        private final Set<Chunk> knownLost = ConcurrentHashMap.newKeySet();
        private final List<Chunk> unsent = new ArrayList<>();
        private final Set<Peer> silent = new HashSet<>();
        private Backlog.Gap left = Backlog.Gap.NONE;

        Scan(int part, boolean fetching) {
            this.part = part;
            this.fetching = fetching;
            number = backlog.beginScan(part);
        }

        Sweep absent(Chunk chunk) throws IOException {
            if (backlog.isQueued(chunk) || !lacks(chunk)) {
                return Sweep.KEPT;
            }
            if (backlog.expects(chunk)) {
                unreadable(chunk);
            }
            forgetLossesIfRescued();
            if (losses.isKnownLost(chunk)) {
                knownLost.add(chunk);
            }
            if (fetching) {
                unfinished.incrementAndGet();
                fetch(chunk, result -> finish(chunk, result));
            } else {
                leave(chunk);
            }
            return Sweep.LACKING;
        }

        private synchronized void leave(Chunk chunk) {
            left = left.plus(Backlog.Gap.of(chunk));
        }

        private synchronized void finish(Chunk chunk, AsyncResult<Void> result) {
            if (result.succeeded()) {
                if (knownLost.remove(chunk)) {
                    rescued.set(true);
                }
                backlog.narrowGap(chunk);
            } else {
                leave(chunk);
                if (Transfers.failure(result.cause()).getCause() instanceof ChunkFetches.NotSent notSent) {
                    unsent.add(chunk);
                    silent.addAll(notSent.silent());
                }
            }
            finishOne();
        }

        void finishOne() {
            if (unfinished.decrementAndGet() == 0) {
                finished.add(this);
            }
        }

        void end() throws IOException {
            forgetLossesIfRescued();
            Backlog.Lost lost = losses.decide(part, members, knownLost, unsent, silent);
            counts.lost(part, lost.gap().chunks());
            backlog.endScan(part, number, left.minus(lost.gap()), lost);
        }
    }

    private void fetch(Chunk chunk, Consumer<AsyncResult<Void>> onResult) throws IOException {
        acquire(1);
        store.repair(chunk).onComplete(done -> {
            if (done.succeeded()) {
                counts.fetched(1);
                rate.add(chunk.length());
            }
            lastFailure = done.succeeded() ? "" : String.valueOf(done.cause().getMessage());
            onResult.accept(done);
            fetches.release();
        });
    }

    private void awaitFetches() throws IOException {
        acquire(EmbeddedContentStore.REPAIRS_MAX);
        fetches.release(EmbeddedContentStore.REPAIRS_MAX);
        endScans();
    }

    private void acquire(int permits) throws InterruptedIOException {
        try {
            fetches.acquire(permits);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node is closing");
        }
    }
}
