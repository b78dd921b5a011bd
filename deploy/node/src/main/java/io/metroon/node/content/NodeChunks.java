package io.metroon.node.content;

import io.metroon.content.ChunkBytes;
import io.metroon.content.ChunkCache;
import io.metroon.content.ContentStore;
import io.metroon.content.ContentStore.Holdings;
import io.metroon.content.ContentStore.Scrub;
import io.metroon.content.ContentStore.Sweep;
import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreException.Kind;
import io.metroon.content.ContentStoreProvider;
import io.metroon.content.Hashes;
import io.metroon.content.SharedStore;
import io.metroon.content.Transfers;
import io.metroon.namespace.Feature;
import io.metroon.namespace.extent.ChunkSpace;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.disk.DiskRoom;
import io.metroon.node.disk.NodeDisks;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The chunks of a node, wherever its {@link Placement} has them.
 *
 * <p>Chunks leave a disk only after they have reached the bucket, so a read that finds one neither in the bucket nor on a disk asks the
 * bucket once more. Thread-safe.
 */
final class NodeChunks implements ContentStore {
    /** How long the first writes wait to learn whether the cluster takes up the bucket of this node's settings. */
    private static final long ADOPTION_SECONDS = 5;

    /** A thread that has just got a bucket's former client may still begin a transfer with it. */
    private static final long RETIRED_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

    /** For so long after a change of the endpoint, a chunk that the new one lacks is read from the former. */
    private static final long FORMER_READS_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final NodeConfig config;
    private final OwnReplica replica;
    private final Namespace namespace;
    private final EmbeddedContentStore disks;

    private final Executor blocking;
    private final NodeKeys keys;
    private final Placement.Local local;
    /** The disks, or the store of a third party. */
    private final ContentStore plain;
    /** One thread, so that the chunks that are stored again take the heap of one. */
    private final ExecutorService confirmations = Executors.newSingleThreadExecutor(Transfers.threads("confirm"));

    /** The clients with former parameters, the newest first, until their transfers have ended. Changed under this. */
    private final List<Retired> retired = new CopyOnWriteArrayList<>();

    private final CountDownLatch adoptionTried = new CountDownLatch(1);
    private volatile Opened opened;
    private volatile @Nullable ChunkCache cache;
    private volatile @Nullable ChunkSurvey survey;
    private volatile boolean diskMayHaveChunks;
    private volatile boolean movedUnlogged;

    /**
     * A placement with its bucket.
     *
     * @param bucket absent if the placement has none, or if it can't be opened
     * @param failure why it can't
     * @param switches how often the target of puts has changed
     */
    private record Opened(Placement placement, @Nullable SharedStore bucket, String failure, long switches) {
        ContentStoreException unusable() {
            return new ContentStoreException(Kind.UNAVAILABLE, failure);
        }
    }

    /** A former client, which gets no new reads from {@code sinceNanos} on. */
    private record Retired(SharedStore bucket, long sinceNanos) {}

    /**
     * Opens the stores.
     *
     * @param founder whether the members have never changed. Any other node may be new, and then touches no bucket before it has the log
     */
    NodeChunks(
            NodeConfig config,
            OwnReplica replica,
            boolean founder,
            Namespace namespace,
            EmbeddedContentStore disks,
            NodeKeys keys,
            Executor blocking)
            throws IOException {
        this.keys = keys;
        this.config = config;
        this.replica = replica;
        this.namespace = namespace;
        this.disks = disks;

        this.blocking = blocking;
        diskMayHaveChunks = !disks().areAllThere();
        for (int firstByte = 0; firstByte < Backlog.PARTS && !diskMayHaveChunks; firstByte++) {
            diskMayHaveChunks = !disks.disks().list(firstByte).isEmpty();
        }
        local = Placement.Local.of(new NodeDirectory(config.data()), config.content(), replica.cluster());
        plain = local.external() ? provider().open(settings()) : disks;
        Placement first = decide();
        SharedStore checked = null;
        if (!local.configured().isEmpty()
                && first.disagreement().isEmpty()
                && (founder || !first.logged().isEmpty())) {
            // A refusal of the bucket ends the start.
            checked = (SharedStore)
                    (first.logged().isEmpty()
                            ? provider().open(settings())
                            : provider().reopen(settings()));
            checked.encryptWith(keys);
        }
        opened = open(first, checked, 0);
    }

    private ContentStoreProvider provider() throws IOException {
        return ContentStoreProvider.named(config.content().store());
    }

    private Map<String, String> settings() {
        return Placement.Local.settings(config.content(), replica.cluster());
    }

    private Placement decide() {
        NamespaceState state = namespace.state();
        String logged = Placement.logged(state, replica.cluster());
        boolean moved = !logged.isEmpty() && (movedUnlogged || isMoveLogged());
        return Placement.of(
                local,
                logged,
                moved,
                Feature.DEAD_CHUNKS.isIn(state.head().counters().level()));
    }

    boolean isMoveLogged() {
        return new ChunkSpace(namespace.state().view()).hasMoved(replica.cluster());
    }

    /** Ends the move for this node, at a feature level at which the log can't. */
    void endMoveUnlogged() {
        movedUnlogged = true;
    }

    /** Takes up the placement of the current state, and returns it. Blocks. */
    synchronized Placement follow() {
        Opened old = opened;
        Placement next = confirmations.isShutdown() ? old.placement : decide();
        if (!next.equals(old.placement) || !old.failure.isEmpty()) {
            boolean sameBucket = next.location().equals(old.placement.location());
            boolean switched = !sameBucket || next.isInBucket() != old.placement.isInBucket();
            if (switched && (old.placement.kind() != Placement.Kind.BUCKET || next.kind() != Placement.Kind.BUCKET)) {
                diskMayHaveChunks = true;
            }
            // First, so that a read that misses at the new endpoint finds the former.
            if (!sameBucket && old.bucket != null) {
                boolean mayHaveMore = old.placement.isInBucket()
                        && Placement.changesEndpoint(old.placement.location(), next.location());
                retired.add(0, new Retired(old.bucket, System.nanoTime() + (mayHaveMore ? FORMER_READS_NANOS : 0)));
            }
            opened = open(next, sameBucket ? old.bucket : null, old.switches + (switched ? 1 : 0));
        }
        return next;
    }

    /** Closes the former clients that have finished their transfers. */
    synchronized void closeRetired() {
        for (Retired former : List.copyOf(retired)) {
            if (System.nanoTime() - former.sinceNanos >= RETIRED_NANOS_MIN && former.bucket.isIdle()) {
                former.bucket.close();
                retired.remove(former);
            }
        }
    }

    private Opened open(Placement placement, @Nullable SharedStore open, long switches) {
        if (placement.location().isEmpty()) {
            return new Opened(placement, null, "", switches);
        }
        try {
            if (cache == null) {
                // It yields long before the log lacks room.
                cache = new ChunkCache(
                        () -> bucket().orElseThrow(),
                        new NodeDirectory(config.data()).cache(),
                        config.content().cacheMib() << 20,
                        () -> disks().logRoom().bytesFree() - config.diskHeadroomBytes());
            }
            return new Opened(
                    placement,
                    open == null ? SharedStore.open(placement.location(), replica.cluster(), true, keys) : open,
                    "",
                    switches);
        } catch (IOException e) {
            return new Opened(
                    placement,
                    open,
                    "this node can't use the bucket " + SharedStore.place(placement.location()) + ": " + e.getMessage(),
                    switches);
        }
    }

    /** As of the last {@link #follow}. */
    Placement placement() {
        return opened.placement;
    }

    /** The bucket of this node's settings; empty for none. */
    String configured() {
        return local.configured();
    }

    void adoptionTried() {
        adoptionTried.countDown();
    }

    /** The bucket that this node has opened, whether or not it is in use yet. */
    Optional<SharedStore> bucket() {
        return Optional.ofNullable(opened.bucket);
    }

    SharedStore requireBucket() throws ContentStoreException {
        return bucket().orElseThrow(opened::unusable);
    }

    /** Empty while no bucket is open. */
    Optional<ChunkCache> cache() {
        return bucket().map(open -> cache);
    }

    NodeKeys keys() {
        return keys;
    }

    NodeDisks disks() {
        return disks.disks();
    }

    boolean diskMayHaveChunks() {
        return diskMayHaveChunks;
    }

    void diskHasChunks(boolean some) {
        diskMayHaveChunks = some;
    }

    @Override
    public long generation() {
        Placement now = follow();
        try {
            if (now.isOnDisks()
                    && !now.location().isEmpty()
                    && !adoptionTried.await(ADOPTION_SECONDS, TimeUnit.SECONDS)) {
                adoptionTried();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        // Members don't matter to a bucket.
        Opened current = opened;
        return (current.switches << Integer.SIZE) + (current.placement.isOnDisks() ? replica.epoch() : 0);
    }

    @Override
    public CompletionStage<Long> confirm(List<Chunk> chunks, long generation) {
        return unwrapped(CompletableFuture.supplyAsync(this::generation, blocking)
                .thenCompose(now -> now == generation
                        ? CompletableFuture.completedFuture(now)
                        : CompletableFuture.runAsync(
                                        () -> chunks.forEach(chunk -> storeAgain(chunk, chunk)), confirmations)
                                .thenCompose(stored -> confirm(chunks, now))));
    }

    /** The survey needs this store, so it is made later. */
    void surveyWith(ChunkSurvey made) {
        survey = made;
    }

    @Override
    public CompletionStage<Void> confirmRetry(List<Chunk> repeated, long revision) {
        if (!placement().isOnDisks() || replica.epoch() == 1) {
            return CompletableFuture.allOf();
        }
        Map<Chunk, Chunk> sources = new HashMap<>();
        // Only what lacks copies is stored again: all of it could take longer than the client waits, at each retry.
        return unwrapped(CompletableFuture.supplyAsync(
                        () -> {
                            repeated.forEach(source -> namespace
                                    .namedAlike(source, revision)
                                    .forEach(named -> sources.put(named, source)));
                            return Objects.requireNonNull(survey)
                                    .scarce(List.copyOf(sources.keySet()), replica.members());
                        },
                        blocking)
                .thenCompose(Future::toCompletionStage)
                .thenCompose(scarce -> scarce.isEmpty()
                        ? CompletableFuture.allOf()
                        : CompletableFuture.runAsync(
                                () -> scarce.forEach(
                                        named -> storeAgain(named, Objects.requireNonNull(sources.get(named)))),
                                confirmations)));
    }

    private void storeAgain(Chunk chunk, Chunk source) {
        try {
            if (!namespace.isGarbage(chunk)) {
                Transfers.await(put(chunk, readWhole(source)));
            }
        } catch (ContentStoreException e) {
            // No file is damaged: the writer has the bytes, and can send them again.
            throw new CompletionException(
                    e.isLoss()
                            ? new ContentStoreException(
                                    Kind.UNAVAILABLE,
                                    "the members that had stored chunk " + source + " are gone; start again",
                                    e)
                            : e);
        }
    }

    @Override
    public CompletionStage<Void> put(Chunk chunk, byte[] bytes) {
        return putParts(chunk, ChunkBytes.of(bytes));
    }

    @Override
    public CompletionStage<Void> putParts(Chunk chunk, ChunkBytes bytes) {
        if (!placement().isInBucket()) {
            return plain.putParts(chunk, bytes);
        }
        return cache().map(cached -> unwrapped(cached.put(chunk, bytes.toArray())))
                .orElseGet(() -> CompletableFuture.failedFuture(opened.unusable()));
    }

    /** The same for a chunk that packing has made. */
    CompletionStage<Void> putPacked(Chunk chunk, byte[] bytes) {
        return placement().isOnDisks()
                ? disks.put(chunk, ChunkBytes.of(bytes), DiskRoom.Purpose.PACKING)
                : put(chunk, bytes);
    }

    @Override
    public CompletionStage<byte[]> read(Chunk chunk, int offset, int length) {
        ChunkCache cached = cache().orElse(null);
        if (cached == null || !placement().isInBucket()) {
            return unwrapped(readDisksFirst(chunk, offset, length));
        }
        CompletionStage<byte[]> first = diskMayHaveChunks
                ? disks.readHere(chunk, offset, length)
                        .toCompletionStage()
                        .exceptionallyCompose(absent -> cached.read(chunk, offset, length))
                : cached.read(chunk, offset, length);
        return unwrapped(first.exceptionallyCompose(
                failure -> Transfers.failure(failure).isLoss() ? readDisksFirst(chunk, offset, length) : first));
    }

    /** Also checks the hash. These bytes go into an archive or a new chunk, which would keep or hide the damage. */
    @Override
    public byte[] readWhole(Chunk chunk) throws ContentStoreException {
        byte[] bytes = ContentStore.super.readWhole(chunk);
        if (Hashes.match(chunk, bytes)) {
            return bytes;
        }
        disks.check(chunk);
        bytes = ContentStore.super.readWhole(chunk);
        if (!Hashes.match(chunk, bytes)) {
            throw new ContentStoreException(Kind.DAMAGED, "chunk " + chunk + ": the bytes have the wrong hash");
        }
        return bytes;
    }

    private CompletionStage<byte[]> readDisksFirst(Chunk chunk, int offset, int length) {
        CompletionStage<byte[]> onDisks = plain.read(chunk, offset, length);
        return onDisks.exceptionallyComposeAsync(
                failure -> {
                    boolean inBucket = follow().isInBucket();
                    ChunkCache cached = cache().orElse(null);
                    if (cached == null) {
                        return inBucket ? CompletableFuture.failedFuture(opened.unusable()) : onDisks;
                    }
                    CompletionStage<byte[]> moved = readAtEitherEndpoint(cached, chunk, offset, length);
                    return Transfers.failure(failure).isLoss() ? moved : moved.exceptionallyCompose(absent -> onDisks);
                },
                blocking);
    }

    private CompletionStage<byte[]> readAtEitherEndpoint(ChunkCache cached, Chunk chunk, int offset, int length) {
        CompletionStage<byte[]> present = cached.read(chunk, offset, length);
        return present.exceptionallyCompose(failure -> retired.stream()
                .filter(former -> Transfers.failure(failure).isLoss() && System.nanoTime() - former.sinceNanos < 0)
                .findFirst()
                .map(former -> former.bucket.read(chunk, offset, length))
                .orElse(present));
    }

    private static <T> CompletionStage<T> unwrapped(CompletionStage<T> stage) {
        CompletableFuture<T> done = new CompletableFuture<>();
        CompletionStage<?> unused = stage.handle((value, failure) ->
                failure == null ? done.complete(value) : done.completeExceptionally(Transfers.failure(failure)));
        return done;
    }

    @Override
    public void readAhead(List<Chunk> chunks) {
        if (placement().isInBucket() && !diskMayHaveChunks) {
            cache().ifPresent(cached -> cached.readAhead(chunks));
        }
    }

    @Override
    public boolean isCached(Chunk chunk) {
        return cache().filter(cached -> cached.isCached(chunk)).isPresent();
    }

    @Override
    public Sweep sweep(int firstByte, Holdings holdings) throws IOException {
        return (placement().isInBucket() ? requireBucket() : plain).sweep(firstByte, holdings);
    }

    @Override
    public Scrub scrub(int firstByte, Holdings holdings, Pace pace) throws IOException {
        return switch (placement().kind()) {
            case DISKS, EXTERNAL -> plain.scrub(firstByte, holdings, pace);
            case MOVING -> Scrub.NONE;
            case BUCKET -> configured().isEmpty() ? Scrub.NONE : requireBucket().scrub(firstByte, holdings, pace);
        };
    }

    @Override
    public List<String> alarms() {
        String failure = opened.failure;
        return failure.isEmpty() ? bucket().map(ContentStore::alarms).orElseGet(plain::alarms) : List.of(failure);
    }

    /** Whether the store as a whole is known to fail. A bucket also has alarms about single objects. */
    boolean isFailing() {
        return bucket().map(SharedStore::isFailing).orElseGet(() -> !alarms().isEmpty());
    }

    @Override
    public synchronized void close() {
        confirmations.shutdown();
        keys.close();
        bucket().ifPresent(ContentStore::close);
        retired.forEach(former -> former.bucket.close());
        Optional.ofNullable(cache).ifPresent(ChunkCache::close);
        if (local.external()) {
            plain.close();
        }
        disks.close();
    }
}
