package io.metroon.node.content;

import io.metroon.namespace.extent.ChunkListener;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.status.ContentProgress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What this node's disk must fetch and delete to match the log.
 *
 * <p>A chunk that an entry names is <em>unchecked</em> until {@link ChunkRepair} has looked for its file, and then perhaps <em>absent</em>.
 * Both queues are bounded. A chunk that doesn't fit, or can't be fetched, is only counted in the <em>gap</em> of its part, one of 256 by
 * the first byte of the hash. A scan of that part finds it again. After a start or a state transfer all parts are <em>uncounted</em>.
 *
 * <p>Invariant: a chunk that is in use at {@code applied} and not on the disk is in a queue, or its part has a gap or is uncounted. So
 * without such parts, the node is complete up to the revision before the oldest in the queues.
 *
 * <p>A chunk that no member has is <em>lost</em>. It is looked for again, but doesn't count as lacking, or one such chunk would hide all that the
 * node does have. That verdict holds until a new member comes, which may bring a copy, or a lost chunk is found. Thread-safe; does no I/O.
 */
final class Backlog implements ChunkListener {
    static final int PARTS = 256;

    /** About 3 MiB of heap for each queue. */
    static final int QUEUE_MAX = 16_384;

    private static final int BATCH_MAX = 256;

    private final int queueMax;
    private final Map<Chunk, Queued> unchecked = new LinkedHashMap<>();
    private final Map<Chunk, Queued> absent = new LinkedHashMap<>();
    private final Deque<Queued> garbage = new ArrayDeque<>();
    private final List<Part> parts = Stream.generate(Part::new).limit(PARTS).toList();
    private long applied;
    private long namedBytes;

    /**
     * A chunk in a queue.
     *
     * @param revision of the first entry that named it
     * @param lastRevision of the last one. They differ if the first was refused
     */
    record Queued(Chunk chunk, long revision, long lastRevision, long sinceNanos) {
        Queued(Chunk chunk, long revision) {
            this(chunk, revision, revision, System.nanoTime());
        }

        Queued again(Queued later) {
            return new Queued(chunk, revision, later.lastRevision, sinceNanos);
        }
    }

    /** A number of chunks, and their length. */
    record Gap(long chunks, long bytes) {
        static final Gap NONE = new Gap(0, 0);

        static Gap of(Chunk chunk) {
            return new Gap(1, chunk.length());
        }

        Gap minus(Gap other) {
            return new Gap(chunks - other.chunks, bytes - other.bytes);
        }

        Gap plus(Gap other) {
            return new Gap(chunks + other.chunks, bytes + other.bytes);
        }
    }

    private static final class Part {
        /** What the last scan has left, or what the running one began with. */
        Gap scanned = Gap.NONE;
        /** What came since that scan began. It may have passed these chunks. */
        Gap added = Gap.NONE;

        Lost lost = Lost.NONE;

        boolean counted;
        boolean mayHaveGarbage;
        /** The number of the only scan whose result counts. */
        long scan;

        boolean hasGap() {
            return scanned.chunks + added.chunks + lost.gap.chunks > 0;
        }
    }

    /** The chunks of one part that the members with these store ids don't have. */
    record Lost(Set<String> deniers, Gap gap) {
        static final Lost NONE = new Lost(Set.of(), Gap.NONE);
    }

    Backlog(int queueMax) {
        this.queueMax = queueMax;
    }

    private Part partOf(Chunk chunk) {
        return parts.get(chunk.hash()[0] & 0xFF);
    }

    // ---- the log ----

    @Override
    public synchronized void named(long revision, Chunk chunk) {
        unchecked.merge(chunk, new Queued(chunk, revision), Queued::again);
        namedBytes += chunk.length();
    }

    /** The length of all chunks that the log has named since the start. */
    synchronized long namedBytes() {
        return namedBytes;
    }

    @Override
    public synchronized void collected(long revision, Chunk chunk) {
        garbage.add(new Queued(chunk, revision));
    }

    @Override
    public synchronized void applied(long revision) {
        applied = revision;
        // Not before: a scan must be able to see each chunk that a gap counts.
        spill(unchecked);
        while (garbage.size() > queueMax) {
            partOf(garbage.remove().chunk).mayHaveGarbage = true;
        }
        if (!unchecked.isEmpty() || !garbage.isEmpty()) {
            notifyAll();
        }
    }

    private void spill(Map<Chunk, Queued> queue) {
        while (queue.size() > queueMax) {
            Chunk oldest = queue.keySet().iterator().next();
            queue.remove(oldest);
            addToGap(oldest);
        }
    }

    private void addToGap(Chunk chunk) {
        Part part = partOf(chunk);
        part.added = part.added.plus(Gap.of(chunk));
    }

    @Override
    public synchronized void replaced(long revision) {
        applied = revision;
        unchecked.clear();
        absent.clear();
        garbage.clear();
        recount();
    }

    /** Chunks may be gone. */
    synchronized void recount() {
        for (Part part : parts) {
            part.counted = false;
            part.scan++;
        }
        notifyAll();
    }

    // ---- the queues ----

    /** Waits until a chunk is to be checked or deleted. */
    synchronized void awaitChanges() throws InterruptedException {
        while (!hasPublished(unchecked.values()) && !hasPublished(garbage)) {
            wait();
        }
    }

    private boolean hasPublished(Collection<Queued> queue) {
        return !queue.isEmpty() && queue.iterator().next().lastRevision <= applied;
    }

    /** The next chunks to check. They stay in the queue until {@link #checked}. */
    synchronized List<Queued> toCheck() {
        return unchecked.values().stream()
                .takeWhile(next -> next.lastRevision <= applied)
                .limit(BATCH_MAX)
                .toList();
    }

    synchronized void checked(Queued queued, boolean isLacking) {
        if (unchecked.remove(queued.chunk, queued) && isLacking) {
            absent.merge(queued.chunk, queued, Queued::again);
            spill(absent);
        }
    }

    /** The absent chunks that were named at least so long ago. They stay in the queue until {@link #fetched}. */
    synchronized List<Queued> toFetch(Duration age) {
        long now = System.nanoTime();
        return absent.values().stream()
                .takeWhile(next -> now - next.sinceNanos >= age.toNanos())
                .toList();
    }

    synchronized void fetched(Queued queued, boolean isLacking) {
        if (absent.remove(queued.chunk, queued) && isLacking) {
            addToGap(queued.chunk);
        }
    }

    /** The disk has a chunk durably. */
    synchronized void stored(Chunk chunk) {
        unchecked.remove(chunk);
        absent.remove(chunk);
    }

    synchronized boolean isQueued(Chunk chunk) {
        return unchecked.containsKey(chunk) || absent.containsKey(chunk);
    }

    /** Takes the next chunks to delete. */
    synchronized List<Chunk> takeGarbage() {
        List<Chunk> taken = new ArrayList<>();
        while (taken.size() < BATCH_MAX && hasPublished(garbage)) {
            taken.add(garbage.remove().chunk);
        }
        return taken;
    }

    /** Leaves garbage to a scan of its part. */
    synchronized void postponeGarbage(int part) {
        parts.get(part).mayHaveGarbage = true;
    }

    // ---- the parts ----

    /** A chunk in use has a damaged file. */
    synchronized void damaged(Chunk chunk) {
        if (!isQueued(chunk) && partOf(chunk).added.chunks == 0) {
            addToGap(chunk);
        }
    }

    /** Whether the disk should have a chunk that is in use. */
    synchronized boolean expects(Chunk chunk) {
        return partOf(chunk).counted && !partOf(chunk).hasGap() && !isQueued(chunk);
    }

    /** The file of an expected chunk is gone. Whatever took it may have taken others. */
    synchronized void vanished(Chunk chunk) {
        addToGap(chunk);
        recount();
    }

    /** Waits until a part is to be counted, or the time is over. */
    synchronized void awaitUncounted(Duration time) throws InterruptedException {
        long deadline = System.nanoTime() + time.toNanos();
        for (long left = time.toNanos(); left > 0 && isCounted(); left = deadline - System.nanoTime()) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
    }

    synchronized boolean isCounted() {
        return parts.stream().allMatch(part -> part.counted);
    }

    int[] uncounted() {
        return select(part -> !part.counted);
    }

    int[] withGaps() {
        return select(Part::hasGap);
    }

    int[] withLosses() {
        return select(part -> part.lost.gap.chunks > 0);
    }

    /** The lost chunks count as lacking again. */
    synchronized void forgetLosses() {
        for (Part part : parts) {
            part.scanned = part.scanned.plus(part.lost.gap);
            part.lost = Lost.NONE;
        }
    }

    int[] withGarbage() {
        return select(part -> part.mayHaveGarbage);
    }

    private synchronized int[] select(Predicate<Part> which) {
        return IntStream.range(0, PARTS)
                .filter(part -> which.test(parts.get(part)))
                .toArray();
    }

    /** Returns the number of the scan. */
    synchronized long beginScan(int number) {
        Part part = parts.get(number);
        part.scanned = part.scanned.plus(part.added);
        part.added = Gap.NONE;
        part.mayHaveGarbage = false;
        return ++part.scan;
    }

    /** A scan has fetched a chunk. Only the end of the scan can close the gap. */
    synchronized void narrowGap(Chunk chunk) {
        Part part = partOf(chunk);
        if (part.scanned.chunks > 1) {
            part.scanned = new Gap(part.scanned.chunks - 1, Math.max(0, part.scanned.bytes - chunk.length()));
        }
    }

    /** {@code left} is what the scan found neither on the disk nor in a queue, and has not fetched, apart from {@code lost}. */
    synchronized void endScan(int number, long scan, Gap left, Lost lost) {
        Part part = parts.get(number);
        if (part.scan == scan) {
            part.scanned = left;
            part.lost = lost;
            part.counted = true;
        }
    }

    // ---- for the operator ----

    /** {@code members} are store ids. */
    synchronized ContentProgress progress(long bytesPerSecond, Collection<String> members) {
        Gap lacking = Gap.NONE;
        long lost = 0;
        for (Part part : parts) {
            boolean isLost = part.lost.deniers.containsAll(members);
            lacking = lacking.plus(part.scanned).plus(part.added).plus(isLost ? Gap.NONE : part.lost.gap);
            lost += isLost ? part.lost.gap.chunks : 0;
        }
        if (lacking.chunks == 0 && absent.isEmpty() && !isCounted()) {
            return ContentProgress.UNKNOWN;
        }
        long completeUpTo = lacking.chunks == 0 && isCounted() ? applied : 0;
        for (Map<Chunk, Queued> queue : List.of(unchecked, absent)) {
            for (Queued queued : queue.values()) {
                completeUpTo = Math.min(completeUpTo, queued.revision - 1);
                lacking = lacking.plus(Gap.of(queued.chunk));
            }
        }
        return new ContentProgress(completeUpTo, lacking.chunks, lacking.bytes, bytesPerSecond, lost);
    }

    /** Whether a chunk has been in a queue for so long. */
    synchronized boolean isOlderThan(Duration age) {
        return Stream.of(unchecked, absent)
                .flatMap(queue -> queue.values().stream().limit(1))
                .anyMatch(oldest -> System.nanoTime() - oldest.sinceNanos > age.toNanos());
    }
}
