package io.metroon.node.content;

import io.metroon.content.ContentStore;
import io.metroon.content.LackingChunks;
import io.metroon.content.ListingSort;
import io.metroon.content.SharedStore;
import io.metroon.namespace.Feature;
import io.metroon.namespace.extent.ChunkSpace;
import io.metroon.namespace.extent.DeadChunks;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ContentChange;
import io.metroon.namespace.store.View;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The chunks that the namespace uses, and which of the others this node may delete. Gathers the facts for {@link ChunkRetention}. Thread-safe. */
final class NodeHoldings implements ContentStore.Holdings {
    private final Namespace namespace;
    private final OwnReplica replica;
    private final DeclaredSettings settings;
    private final Supplier<Placement> placement;
    private final LongSupplier clockMillis;
    private final Path restoreMark;
    private final AtomicInteger holds = new AtomicInteger();
    /** The ages of the bases that are being written. */
    private final Map<Object, LongSupplier> bases = new ConcurrentHashMap<>();

    /** When this node was last seen to follow, or to have room. */
    private volatile long lastWellNanos = System.nanoTime();

    private volatile boolean restored;
    private volatile boolean contentDisksFull;
    private volatile Supplier<Optional<ArchiveProgress>> archive = Optional::empty;

    /**
     * The holdings of a node.
     *
     * @param clockMillis the log clock
     * @param restoreMark the file by which a restore forbids deletions
     */
    NodeHoldings(
            Namespace namespace,
            OwnReplica replica,
            DeclaredSettings settings,
            Supplier<Placement> placement,
            LongSupplier clockMillis,
            Path restoreMark) {
        this.namespace = namespace;
        this.replica = replica;
        this.settings = settings;
        this.placement = placement;
        this.clockMillis = clockMillis;
        this.restoreMark = restoreMark;
        readRestoreMark();
    }

    void readRestoreMark() {
        restored = Files.exists(restoreMark);
    }

    boolean hasRestoreMark() {
        return restored;
    }

    void deleteRestoreMark() throws IOException {
        Files.deleteIfExists(restoreMark);
        readRestoreMark();
    }

    List<String> alarms() {
        return restored ? List.of(NodeContent.KEEPS_CHUNKS_ALARM) : List.of();
    }

    void keepFor(Supplier<ArchiveProgress> progress) {
        archive = () -> Optional.of(progress.get());
    }

    NodeContent.Hold hold() {
        holds.incrementAndGet();
        AtomicBoolean closed = new AtomicBoolean();
        return () -> {
            if (closed.compareAndSet(false, true)) {
                holds.decrementAndGet();
            }
        };
    }

    NodeContent.Hold holdForBase(LongSupplier ageMillis) {
        Object key = new Object();
        bases.put(key, ageMillis);
        return () -> bases.remove(key);
    }

    private boolean keepsForBase() {
        return bases.values().stream()
                .anyMatch(ageMillis -> ChunkRetention.waitsForArchive(ageMillis.getAsLong(), needsRoom()));
    }

    /** Whether something on this node needs all its chunks, garbage included. */
    boolean keepsAll() {
        return holds.get() > 0 || restored || keepsForBase();
    }

    boolean mayDelete() {
        return !keepsAll() && replica.isTrusted();
    }

    /** Notes whether the voters' disks for content, apart from those of their logs, stop large writes. */
    void contentDisksFull(boolean full) {
        contentDisksFull = full;
    }

    boolean usesDisks() {
        return placement.get().isOnDisks();
    }

    void watchRoom() {
        if (!replica.leads() || !replica.isDiskLow()) {
            lastWellNanos = System.nanoTime();
        }
    }

    /** Whether deleted content must go now on all nodes. A leader stays on a low disk only if no other member can take over. */
    boolean freesAtOnce() {
        return needsRoom() && (contentDisksFull || System.nanoTime() - lastWellNanos >= NodeContent.HANDOVER.toNanos());
    }

    /** Chunks in another store take no room here. */
    private boolean needsRoom() {
        return (replica.isDiskLow() || contentDisksFull)
                && usesDisks()
                && Feature.DEAD_CHUNKS.isIn(namespace.featureLevel());
    }

    /** The rule as it stands now. Reads a few rows. */
    ChunkRetention retention() {
        return retention(placement.get().isInBucket());
    }

    private ChunkRetention retention(boolean inBucket) {
        AgreedRetention agreed = settings.agreed();
        return new ChunkRetention(
                !mayDelete(),
                inBucket,
                Feature.DEAD_CHUNKS.isIn(namespace.featureLevel()),
                agreed.keepMillis(inBucket),
                clockMillis.getAsLong(),
                agreed.hasOtherArchive()
                        ? ArchiveProgress.UNKNOWN
                        : archive.get().orElse(null),
                freesAtOnce());
    }

    /** The next dead chunks that may be collected. */
    List<Chunk> collectable() {
        return DeadChunks.waiting(namespace.state().view())
                .limit(ContentChange.ITEMS_MAX)
                .takeWhile(retention()::mayCollect)
                .map(DeadChunks.Waiting::chunk)
                .toList();
    }

    @Override
    public boolean holds(Chunk chunk) {
        return namespace.holds(chunk);
    }

    @Override
    public List<Chunk> held(Chunk after, int chunksMax) {
        return namespace.held(after, chunksMax);
    }

    /** How many chunks in use a bucket lacks. Lists all of it. */
    long lackingIn(SharedStore bucket) throws IOException {
        AtomicLong lacking = new AtomicLong();
        bucket.findLacking(
                new ChunkSpace(namespace.state().view()).held().iterator(),
                chunk -> lacking.addAndGet(holds(chunk) ? 1 : 0));
        return lacking.get();
    }

    /** Finds what a bucket lacks of the chunks in use, and of the dead ones that a backup or the archive may need. Lists all of it. */
    void findNeededAndLacking(SharedStore bucket, LackingChunks.Receiver lacking) throws IOException {
        View view = namespace.state().view();
        Stream<Chunk> waiting =
                DeadChunks.waiting(view).filter(dead -> dead.revision() > 0).map(DeadChunks.Waiting::chunk);
        try (ListingSort sort = new ListingSort()) {
            for (Stream<Chunk> some : List.of(new ChunkSpace(view).held(), waiting)) {
                for (Iterator<Chunk> all = some.iterator(); all.hasNext(); ) {
                    Chunk chunk = all.next();
                    sort.add(chunk.name(), chunk.length());
                }
            }
            bucket.findLacking(
                    sort.sorted()
                            .map(entry -> Chunk.named(entry.name(), (int) entry.bytes()))
                            .iterator(),
                    lacking);
        }
    }

    /** A listing takes the length from the size of a file, which may be cut. This corrects it, if the namespace knows it. */
    Chunk withRecordedLength(Chunk listed) {
        return new ChunkSpace(namespace.state().view()).recorded(listed).orElse(listed);
    }

    /** As {@link #isGarbage}, for a file on this node's disk, wherever new chunks go. */
    boolean isGarbageOnDisk(Chunk chunk) {
        return namespace.isGarbage(chunk) && retention(false).mayDelete(chunk, namespace.knows(chunk));
    }

    @Override
    public boolean isGarbage(Chunk chunk) {
        return namespace.isGarbage(chunk) && retention().mayDelete(chunk, namespace.knows(chunk));
    }

    @Override
    public boolean leads() {
        return replica.leads();
    }
}
