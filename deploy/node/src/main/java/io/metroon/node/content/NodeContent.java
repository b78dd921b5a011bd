package io.metroon.node.content;

import io.metroon.consensus.CoreView;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.content.ChunkCache;
import io.metroon.content.ContentStore;
import io.metroon.content.SharedStore;
import io.metroon.gateway.content.ContentConfig;
import io.metroon.gateway.facade.Facade;
import io.metroon.namespace.Feature;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.extent.DeadChunks;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ContentChange;
import io.metroon.node.config.Address;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.peer.Peer;
import io.metroon.node.peer.PeerGuard;
import io.metroon.node.peer.PeerKeys;
import io.metroon.node.status.SpaceStatus;
import io.metroon.replica.Replica;
import io.metroon.replica.health.DiskSpace;
import io.metroon.replica.log.NodeIdentity;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The content store of a node, connected to the cluster and the namespace. */
public final class NodeContent implements ContentMaintenance.NodeState {
    private static final long TICK_MILLIS = 1_000;

    /** An archive that lags by more gets a gap, if the disks are low. */
    private static final long ARCHIVE_LAG_MILLIS_MAX = 90_000;

    private final NodeConfig config;
    private final NodeIdentity identity;
    private final Namespace namespace;
    private final LongSupplier clockMillis;
    private final NodeChunks store;
    private final ContentLog log;
    private final BucketControl bucket;
    private final SpaceCount count;
    private final Packer packer;
    private volatile @Nullable Archived archived;
    private volatile boolean keepsAll;
    private final List<Facade> facades;
    private volatile @Nullable Replica<RevisionedReply> replica;
    private final AtomicInteger holds = new AtomicInteger();
    private volatile @Nullable ContentMaintenance maintenance;

    /**
     * Opens the store that the configuration names.
     *
     * @param clockMillis the log clock
     * @param keys what this node shows others
     * @param guard checks what they show
     */
    public NodeContent(
            Vertx vertx,
            NodeConfig config,
            NodeIdentity identity,
            Namespace namespace,
            NamespaceService service,
            LongSupplier clockMillis,
            PeerKeys keys,
            PeerGuard guard)
            throws IOException {
        this.clockMillis = clockMillis;
        this.config = config;
        this.identity = identity;
        this.namespace = namespace;
        NodeDirectory directory = new NodeDirectory(config.data());
        String cluster = identity.cluster().toString();
        keepsAll = Files.exists(directory.keepChunks());
        EmbeddedContentStore disks = EmbeddedContentStore.open(
                vertx, directory.content(), keys, guard, this::members, ContentConfig.heapBytesByDefault());
        Executor blocking = task -> vertx.executeBlocking(Executors.callable(task), false);
        store = new NodeChunks(config, cluster, namespace, disks, blocking);
        log = new ContentLog(service);
        count = new SpaceCount(namespace);
        packer = new Packer(namespace, forGateway(), log, this::mayPack);
        BucketPeers peers = new BucketPeers(vertx, keys, this::members);
        Mover mover = new Mover(
                config.node(),
                store,
                peers,
                chunk -> mayDelete() && namespace.isGarbage(chunk),
                config.content().sweepMillis());
        bucket = new BucketControl(
                config,
                cluster,
                store,
                log,
                peers,
                this,
                mover,
                () -> CompletableFuture.supplyAsync(this::space, blocking));
        facades = List.of(disks.facade(), BucketPeers.facade(guard, mover::left, bucket::take));
    }

    /** How far the archive has come. Both are 0 until the leader knows. */
    public interface Archived {
        /** The oldest revision that it offers. */
        long oldestRevision();

        /** Up to this revision it has the log, with the chunks that it copies. */
        long copiedRevision();

        long lagMillis();
    }

    /** From now on, dead chunks stay while the archive needs them. Call it before {@link #serve}. */
    public void keepFor(Archived archive) {
        archived = archive;
    }

    /** On the leader, deletes the dead chunks that are due from the bucket, or lets the nodes delete them from their disks. */
    private void collect(ContentMaintenance running) throws IOException {
        while (leads() && mayDelete()) {
            // Chunks in a bucket stay longer, so this must not miss a move.
            store.follow();
            long untilMillis = clockMillis.getAsLong() - keepMillis();
            long untilRevision = unneededRevision();
            List<Chunk> due = DeadChunks.waiting(namespace.state().view())
                    .limit(ContentChange.ITEMS_MAX)
                    .takeWhile(dead -> dead.sinceMillis() <= untilMillis && dead.revision() <= untilRevision)
                    .map(DeadChunks.Waiting::chunk)
                    .toList();
            boolean inBucket = store.isInBucket();
            if (due.isEmpty() || (inBucket && !store.requireBucket().delete(due))) {
                return;
            }
            log.apply(new ContentChange.Collect(due));
            running.deleted(inBucket ? due.size() : 0);
        }
    }

    /** Packing takes space before it frees any. It may use half of the headroom, and leaves the rest to the log. */
    private boolean mayPack() {
        return leads() && isSettled() && store.diskBytesFree() > -config.diskHeadroomBytes() / 2;
    }

    /** The archive needs no chunk that died up to this revision. */
    private long unneededRevision() {
        Archived archive = archived;
        if (archive == null || (freesAtOnce() && archive.lagMillis() > ARCHIVE_LAG_MILLIS_MAX)) {
            return Long.MAX_VALUE;
        }
        return store.isInBucket() ? archive.oldestRevision() : archive.copiedRevision();
    }

    /** For how long the chunks of the current state will stay at least. */
    public long keepMillis() {
        return config.content().keepMillis(store.isInBucket());
    }

    /** The same as a promise: a node of an earlier release would not keep it. */
    public long promisedMillis() {
        return log.isOpen() ? keepMillis() : 0;
    }

    /** The bucket, if an archive can rely on it: it has every chunk, and keeps dead ones. */
    public Optional<String> completeBucket() {
        return store.bucket()
                .filter(open -> log.isOpen() && store.isInBucket() && !store.diskMayHaveChunks())
                .map(SharedStore::location);
    }

    public SpaceAdmin admin() {
        return bucket;
    }

    /** Reads a few rows. */
    public SpaceStatus space() {
        return count.status(
                store.isInBucket()
                        ? SharedStore.place(
                                store.bucket().map(SharedStore::location).orElse(store.logged()))
                        : null,
                promisedMillis());
    }

    public long cacheBytes() {
        return store.cache().map(ChunkCache::bytes).orElse(0L);
    }

    public long bucketRequests() {
        return store.bucket().map(SharedStore::requests).orElse(0L);
    }

    public long packedBytes() {
        return packer.packedBytes();
    }

    /** The settings for the gateway. */
    public ContentConfig forGateway() {
        return new ContentConfig(
                store,
                clockMillis,
                config.content().fileBytesMax(),
                config.content().chunkLifeMillis(),
                ContentConfig.heapBytesByDefault(),
                namespace::knows,
                () -> store.isOnDisks() ? store.diskBytesFree() : Long.MAX_VALUE);
    }

    /** The routes for other nodes. */
    public List<Facade> facades() {
        return facades;
    }

    /** Starts the maintenance of the store. */
    public ContentMaintenance serve(Replica<RevisionedReply> opened, ContentRedundancy holders) {
        replica = opened;
        ContentMaintenance running = new ContentMaintenance(config, store, bucket, this, holders);
        long tickMillis = Math.min(TICK_MILLIS, config.content().sweepMillis());
        running.repeat("count", tickMillis, () -> {
            keepsAll = Files.exists(new NodeDirectory(config.data()).keepChunks());
            store.cache().ifPresent(ChunkCache::trim);
            count.round();
        });
        running.repeat("switch", tickMillis, bucket::announce);
        running.repeat("collection", tickMillis, () -> collect(running));
        running.repeat("packing", config.content().sweepMillis(), packer::round);
        maintenance = running;
        return running;
    }

    /** The members of the current epoch, with the addresses of the configuration if it has them, else of the epoch. */
    private Members members() {
        Replica<RevisionedReply> serving = replica;
        if (serving == null) {
            List<Peer> peers = config.members().stream()
                    .filter(member -> member.node() != config.node())
                    .map(member -> new Peer(member.node(), member.http()))
                    .toList();
            return new Members(peers, List.of(), true);
        }
        EpochConfig epoch = serving.epoch();
        return new Members(
                others(epoch, true),
                others(epoch, false),
                own(epoch).filter(Member::isVoter).isPresent());
    }

    private List<Peer> others(EpochConfig epoch, boolean voters) {
        return epoch.members().stream()
                .filter(member -> member.node() != config.node() && member.isVoter() == voters)
                .map(this::peer)
                .toList();
    }

    private Peer peer(Member member) {
        return config.members().stream()
                .filter(known -> known.node() == member.node())
                .findFirst()
                .map(known -> new Peer(known.node(), known.http()))
                .orElseGet(() -> new Peer(member.node(), Address.parse(member.httpAddress())));
    }

    @Override
    public boolean holds(Chunk chunk) {
        return namespace.holds(chunk);
    }

    @Override
    public List<Chunk> held(Chunk after, int chunksMax) {
        return namespace.held(after, chunksMax);
    }

    @Override
    public boolean isGarbage(Chunk chunk) {
        if (!mayDelete() || !namespace.isGarbage(chunk)) {
            return false;
        }
        // An object that this state doesn't know may be of a history that was given up. Without the list, it may have
        // died just now.
        return !store.isInBucket()
                || keepMillis() == 0
                || namespace.knows(chunk)
                || (log.isOpen() && chunk.deadlineMillis() + keepMillis() < clockMillis.getAsLong());
    }

    private boolean mayDelete() {
        Replica<RevisionedReply> serving = replica;
        // A wrong state may lack chunks of a file.
        return holds.get() == 0 && !keepsAll && serving != null && !serving.isQuarantined();
    }

    @Override
    public long revision() {
        return namespace.revision();
    }

    @Override
    public boolean isSettled() {
        Replica<RevisionedReply> serving = replica;
        return serving != null
                && !serving.isQuarantined()
                && own(serving.epoch())
                        .filter(own -> own.role() != Member.Role.JOINING)
                        .isPresent();
    }

    /** This node as a member; empty while its number still belongs to the data directory that it replaces. */
    private Optional<Member> own(EpochConfig epoch) {
        return epoch.lists(config.node(), identity.store()) ? epoch.member(config.node()) : Optional.empty();
    }

    /** Alarms for the operator, a sentence each. */
    public List<String> alarms() {
        ContentMaintenance running = maintenance;
        List<String> alarms = new ArrayList<>(running == null ? List.of() : running.alarms());
        if (keepsAll) {
            alarms.add("no chunk is deleted since the restore; \"metroon space take-over\" allows it");
        }
        return alarms;
    }

    /** The result of the last sweep; empty until this node has caught up as a member. */
    public Optional<ContentMaintenance.Compared> compared() {
        ContentMaintenance running = maintenance;
        return running == null ? Optional.empty() : running.compared();
    }

    @Override
    public boolean leads() {
        Replica<RevisionedReply> serving = replica;
        return serving != null && serving.status().view().role() == CoreView.Role.LEADING;
    }

    /** Chunks in another store take no room here. */
    @Override
    public boolean freesAtOnce() {
        Replica<RevisionedReply> serving = replica;
        return serving != null
                && serving.status().room() != DiskSpace.AMPLE
                && store.isOnDisks()
                && Feature.DEAD_CHUNKS.isIn(namespace.featureLevel());
    }

    /** Whether unused chunks could be deleted if the log clock advanced: without writes it stands still. */
    public boolean waitsForClock(long nowMillis) {
        ContentMaintenance running = maintenance;
        long deadlineMillis =
                running == null ? Long.MAX_VALUE : running.lastSweep().nextDeadlineMillis();
        return deadlineMillis < nowMillis && namespace.logClockMillis() <= deadlineMillis;
    }

    /** The store. */
    public ContentStore store() {
        return store;
    }

    /** Keeps every chunk that is on this node now until it is closed; closing it again does nothing. */
    public interface Hold extends AutoCloseable {
        @Override
        void close();
    }

    /** Stops this node from deleting chunks until the hold is closed, even those that no file has any more. */
    public Hold hold() {
        holds.incrementAndGet();
        AtomicBoolean closed = new AtomicBoolean();
        return () -> {
            if (closed.compareAndSet(false, true)) {
                holds.decrementAndGet();
            }
        };
    }

    /** Stops the maintenance, then closes the store. */
    public void close() {
        ContentMaintenance running = maintenance;
        if (running != null) {
            running.close();
        }
        bucket.close();
        store.close();
    }
}
