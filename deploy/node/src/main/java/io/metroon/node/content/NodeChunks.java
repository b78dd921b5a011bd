package io.metroon.node.content;

import io.metroon.content.ChunkCache;
import io.metroon.content.ChunkDirectory;
import io.metroon.content.ContentStore;
import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreException.Kind;
import io.metroon.content.ContentStoreProvider;
import io.metroon.content.SharedStore;
import io.metroon.content.Transfers;
import io.metroon.namespace.Feature;
import io.metroon.namespace.extent.ChunkSpace;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ContentChange;
import io.metroon.node.config.ContentSettings;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The chunks of a node: on the disks of the cluster, in a bucket behind a cache, or on their way from one to the other.
 *
 * <p>The log names the bucket. A node's settings, or a restore, may name it first: a node without chunks on its disk then uses it at once,
 * and any other when the log does. Chunks leave a disk only after they have reached the bucket, so a read that finds one neither in the
 * bucket nor on a disk asks the bucket once more. Thread-safe.
 */
final class NodeChunks implements ContentStore {
    private final NodeConfig config;
    private final String cluster;
    private final Namespace namespace;
    private final EmbeddedContentStore disks;
    private final Executor blocking;
    /** The disks, or a store of a third party. */
    private final ContentStore plain;

    private final boolean configured;
    private final boolean beganEmpty;
    private volatile @Nullable SharedStore bucket;
    private volatile @Nullable ChunkCache cache;
    private volatile String logged = "";
    private volatile boolean diskMayHaveChunks;
    private volatile String alarm = "";
    private String opened = "";
    private boolean closed;

    NodeChunks(NodeConfig config, String cluster, Namespace namespace, EmbeddedContentStore disks, Executor blocking)
            throws IOException {
        this.config = config;
        this.cluster = cluster;
        this.namespace = namespace;
        this.disks = disks;
        this.blocking = blocking;
        for (int firstByte = 0; firstByte < 256 && !diskMayHaveChunks; firstByte++) {
            diskMayHaveChunks = !disks.directory().list(firstByte).isEmpty();
        }
        beganEmpty = !diskMayHaveChunks;
        configured = !config.content().store().equals(ContentSettings.EMBEDDED);
        ContentStore named = configured
                ? openConfigured(
                        config.content(),
                        cluster,
                        !locationIn(namespace, cluster).isEmpty())
                : disks;
        plain = named instanceof SharedStore ? disks : named;
        Path restored = new NodeDirectory(config.data()).firstBucket();
        if (named instanceof SharedStore shared) {
            use(shared);
        } else if (!configured
                && Files.exists(restored)
                && locationIn(namespace, cluster).isEmpty()) {
            SharedStore first = SharedStore.open(Files.readString(restored).strip(), cluster, true);
            opened = first.location();
            use(first);
        }
        follow();
    }

    private static ContentStore openConfigured(ContentSettings content, String cluster, boolean inUse)
            throws IOException {
        Map<String, String> settings = new TreeMap<>(content.settings());
        settings.put(ContentStoreProvider.CLUSTER, cluster);
        ContentStoreProvider provider = ContentStoreProvider.named(content.store());
        return inUse ? provider.reopen(settings) : provider.open(settings);
    }

    private static String locationIn(Namespace namespace, String cluster) {
        return new ChunkSpace(namespace.state().view())
                .bucket()
                .filter(named -> named.cluster().equals(cluster))
                .map(ContentChange.UseBucket::location)
                .orElse("");
    }

    /** Opens the bucket that the log names, unless the settings say how to reach it. Blocks. */
    synchronized void follow() {
        String location = closed ? "" : locationIn(namespace, cluster);
        if (location.isEmpty()) {
            return;
        }
        try {
            if (!configured && !location.equals(opened)) {
                diskMayHaveChunks = true;
                use(SharedStore.open(location, cluster, true));
                opened = location;
            }
            alarm = "";
        } catch (IOException e) {
            alarm = "this node can't use the cluster's bucket " + SharedStore.place(location) + ": " + e.getMessage();
        }
        logged = location;
    }

    private void use(SharedStore next) throws IOException {
        SharedStore old = bucket;
        bucket = next;
        if (old != null) {
            old.close();
        }
        if (cache == null) {
            // It yields long before the log lacks room.
            cache = new ChunkCache(
                    () -> Objects.requireNonNull(bucket),
                    new NodeDirectory(config.data()).cache(),
                    config.content().cacheMib() << 20,
                    () -> diskBytesFree() - config.diskHeadroomBytes());
        }
    }

    /** The space above the headroom. Blocks. */
    long diskBytesFree() {
        return config.data().toFile().getUsableSpace() - config.diskHeadroomBytes();
    }

    /** Whether new chunks go to a bucket. Without the feature, the log can't tell the other nodes, which have the same settings. */
    boolean isInBucket() {
        return !logged.isEmpty()
                || (cache != null && (beganEmpty || !Feature.DEAD_CHUNKS.isIn(namespace.featureLevel())));
    }

    boolean isOnDisks() {
        return plain == disks && !isInBucket();
    }

    /** The bucket that the log names; empty for none. */
    String logged() {
        return logged;
    }

    /** The bucket that this node has opened, whether or not it is in use yet. */
    Optional<SharedStore> bucket() {
        return Optional.ofNullable(bucket);
    }

    SharedStore requireBucket() throws ContentStoreException {
        return bucket().orElseThrow(this::unusable);
    }

    private ContentStoreException unusable() {
        return new ContentStoreException(Kind.UNAVAILABLE, alarm);
    }

    Optional<ChunkCache> cache() {
        return Optional.ofNullable(cache);
    }

    ChunkDirectory directory() {
        return disks.directory();
    }

    boolean isConfigured() {
        return configured;
    }

    boolean diskMayHaveChunks() {
        return diskMayHaveChunks;
    }

    void diskHasChunks(boolean some) {
        diskMayHaveChunks = some;
    }

    @Override
    public CompletionStage<Void> put(Chunk chunk, byte[] bytes) {
        if (!isInBucket()) {
            return plain.put(chunk, bytes);
        }
        ChunkCache far = cache;
        return far == null ? CompletableFuture.failedFuture(unusable()) : unwrapped(far.put(chunk, bytes));
    }

    @Override
    public CompletionStage<byte[]> read(Chunk chunk, int offset, int length) {
        ChunkCache far = cache;
        if (far == null) {
            return unwrapped(readDisksFirst(chunk, offset, length));
        }
        CompletionStage<byte[]> near = diskMayHaveChunks
                ? disks.readHere(chunk, offset, length).exceptionallyCompose(absent -> far.read(chunk, offset, length))
                : far.read(chunk, offset, length);
        return unwrapped(near.exceptionallyCompose(
                failure -> Transfers.failure(failure).isLoss() ? readDisksFirst(chunk, offset, length) : near));
    }

    private CompletionStage<byte[]> readDisksFirst(Chunk chunk, int offset, int length) {
        CompletionStage<byte[]> onDisks = plain.read(chunk, offset, length);
        return onDisks.exceptionallyComposeAsync(
                failure -> {
                    follow();
                    ChunkCache far = cache;
                    if (far == null) {
                        return logged.isEmpty() ? onDisks : CompletableFuture.failedFuture(unusable());
                    }
                    CompletionStage<byte[]> moved = far.read(chunk, offset, length);
                    return Transfers.failure(failure).isLoss() ? moved : moved.exceptionallyCompose(absent -> onDisks);
                },
                blocking);
    }

    private static <T> CompletionStage<T> unwrapped(CompletionStage<T> stage) {
        CompletableFuture<T> done = new CompletableFuture<>();
        CompletionStage<?> unused = stage.handle((value, failure) ->
                failure == null ? done.complete(value) : done.completeExceptionally(Transfers.failure(failure)));
        return done;
    }

    @Override
    public void readAhead(List<Chunk> chunks) {
        if (!diskMayHaveChunks) {
            cache().ifPresent(far -> far.readAhead(chunks));
        }
    }

    @Override
    public boolean isCached(Chunk chunk) {
        return cache().filter(far -> far.isCached(chunk)).isPresent();
    }

    @Override
    public Sweep sweep(int firstByte, Holdings holdings) throws IOException {
        return (isInBucket() ? requireBucket() : plain).sweep(firstByte, holdings);
    }

    @Override
    public Scrub scrub(int firstByte, Holdings holdings, Pace pace) throws IOException {
        if (!isInBucket()) {
            return plain.scrub(firstByte, holdings, pace);
        }
        return configured && !diskMayHaveChunks ? requireBucket().scrub(firstByte, holdings, pace) : Scrub.NONE;
    }

    @Override
    public List<String> alarms() {
        return alarm.isEmpty() ? bucket().map(ContentStore::alarms).orElseGet(plain::alarms) : List.of(alarm);
    }

    @Override
    public synchronized void close() {
        closed = true;
        bucket().ifPresent(ContentStore::close);
        cache().ifPresent(ChunkCache::close);
        if (plain != disks) {
            plain.close();
        }
        disks.close();
    }
}
