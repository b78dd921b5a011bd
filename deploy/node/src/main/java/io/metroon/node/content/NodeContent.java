package io.metroon.node.content;

import io.metroon.content.ChunkCache;
import io.metroon.content.ContentStore;
import io.metroon.content.ContentStore.Sweep;
import io.metroon.content.ContentStoreException;
import io.metroon.content.KeySource;
import io.metroon.content.SharedStore;
import io.metroon.gateway.content.ContentConfig;
import io.metroon.gateway.facade.Facade;
import io.metroon.namespace.Feature;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ContentChange;
import io.metroon.node.config.ListedDisks;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.damage.ContentChecks;
import io.metroon.node.disk.DiskRoom;
import io.metroon.node.disk.NodeDisks;
import io.metroon.node.peer.PeerGuard;
import io.metroon.node.peer.PeerKeys;
import io.metroon.node.status.ContentProgress;
import io.metroon.node.status.Copies;
import io.metroon.node.status.EncryptionStatus;
import io.metroon.node.status.SpaceStatus;
import io.metroon.replica.Replica;
import io.metroon.replica.log.Meta;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The content store of a node, connected to the cluster and the namespace. The package comment lists its parts. Thread-safe. */
public final class NodeContent {
    /** Within this time, a leader whose disk is low hands over to a member with room. */
    public static final Duration HANDOVER = Duration.ofSeconds(3);

    /** {@code node join} looks for this text, also at members of earlier releases. */
    public static final String KEEPS_CHUNKS_ALARM =
            "no chunk is deleted since the restore; \"metroon space take-over\" allows it";

    private static final long TICK_MILLIS = 1_000;
    private static final long DISKS_MILLIS = 3_000;

    private final NodeConfig config;
    private final Namespace namespace;
    private final LongSupplier clockMillis;
    private final OwnReplica replica;
    private final ContentLog log;
    private final DeclaredSettings settings;
    private final LockedContent locked;
    private final NodeDisks nodeDisks;
    private final EmbeddedContentStore disks;
    private final NodeExams exams;
    private final DepartureCensus.Parts census;
    private final Backlog backlog = new Backlog(Backlog.QUEUE_MAX);
    private final ContentCounts counts = new ContentCounts();
    private final NodeChunks store;
    private final NodeHoldings holdings;
    private final LostChunks lost;
    private final ChunkRepair repair;
    private final FullDiskRelief relief;
    private final Mover mover;
    private final FormerEndpoint former;
    private final BucketControl bucket;
    private final SignOfLife sign;
    private final KeyDuties encryption;
    private final S3SecretCheck secrets;
    private final ContentChecks checks;
    private final SpaceCount count;
    private final Packer packer;
    private final Duties duties;
    private final List<Facade> facades;

    /**
     * Opens the stores. Call it before the namespace applies an entry.
     *
     * @param clockMillis the log clock
     * @param keys what this node shows others
     * @param guard checks what they show
     * @param s3Secret what this node gives an encrypted archive
     */
    public NodeContent(
            Vertx vertx,
            NodeConfig config,
            Meta meta,
            Namespace namespace,
            NamespaceService service,
            LongSupplier clockMillis,
            PeerKeys keys,
            PeerGuard guard,
            byte[] s3Secret)
            throws IOException {
        this.clockMillis = clockMillis;
        this.config = config;
        this.namespace = namespace;
        NodeDirectory directory = new NodeDirectory(config.data());
        long sweepMillis = config.content().sweepMillis();
        Executor blocking = task -> vertx.executeBlocking(Executors.callable(task), false);
        replica = new OwnReplica(config, meta.identity());
        log = new ContentLog(service);
        settings = new DeclaredSettings(config, replica, namespace, log);

        locked = new LockedContent(namespace, clockMillis, settings.lockBound(), config.data());
        nodeDisks = new NodeDisks(config, replica.cluster(), backlog::recount);
        OwnDisk disk = new OwnDisk(nodeDisks, backlog::stored, this::unreadable);
        disks = new EmbeddedContentStore(
                vertx, disk, keys, guard, replica::members, ContentConfig.heapBytesByDefault());
        boolean founder = meta.current().epoch() == 1
                && meta.current().lists(config.node(), meta.identity().store());
        try {
            NodeKeys nodeKeys = new NodeKeys(config, namespace, replica, log, this::bucketInUse);
            store = new NodeChunks(config, replica, founder, namespace, disks, nodeKeys, blocking);
        } catch (IOException | RuntimeException refused) {
            disks.close();
            nodeDisks.close();
            throw refused;
        }
        holdings =
                new NodeHoldings(namespace, replica, settings, store::placement, clockMillis, directory.keepChunks());
        lost = new LostChunks(directory.lostChunks());
        ChunkSurvey survey = new ChunkSurvey(
                vertx, keys, disk, holdings, lost, () -> Math.max(meta.current().epoch(), replica.epoch()));
        store.surveyWith(survey);
        repair = new ChunkRepair(disks, backlog, holdings, counts, new LossInquiry(replica, survey, lost), sweepMillis);
        exams = new NodeExams(vertx, keys, replica, nodeDisks);
        checks = CopyCensus.checks(namespace, replica, store, survey, holdings, exams);
        census = new DepartureCensus.Parts(namespace, replica, survey, exams);
        relief = new FullDiskRelief(disk, survey, replica, holdings, counts);

        BucketPeers peers = new BucketPeers(vertx, keys, replica::members);
        mover = new Mover(config.node(), store, peers, holdings, sweepMillis);
        former = new FormerEndpoint(directory.formerEndpoint(), replica, store, peers, holdings);
        secrets = new S3SecretCheck(store.keys(), peers, s3Secret);
        bucket = new BucketControl(
                replica,
                store,
                log,
                peers,
                holdings,
                mover,
                former,
                locked,
                secrets,
                sweepMillis,
                directory,
                () -> CompletableFuture.supplyAsync(this::settledSpace, blocking));

        encryption = new KeyDuties(store.keys(), replica, store, peers, former, holdings);
        sign = new SignOfLife(replica, store, sweepMillis);
        count = new SpaceCount(namespace);
        packer = new Packer(namespace, forGateway(), store, log, this::mayPack);
        duties = new Duties(config.node(), sweepMillis, store::isFailing);
        facades = List.of(
                disks.facade(),
                survey.facade(guard),
                exams.facade(guard),
                BucketPeers.facade(guard, bucket::left, bucket::take));
        namespace.listen(backlog);
    }

    private Optional<SharedStore> bucketInUse() {
        return store.follow().isInBucket() ? store.bucket() : Optional.empty();
    }

    private void unreadable(Chunk chunk) {
        repair.unreadable(chunk);
    }

    /** From now on, dead chunks stay while the archive needs them. Call it before {@link #serve}. */
    public void keepFor(Supplier<ArchiveProgress> archive) {
        holdings.keepFor(archive);
    }

    /** Starts freeing a full disk. Call it before the replica opens, which needs space. Blocks. */
    public void relieveDisk() throws IOException {
        relief.round();
        duties.repeat("relief", FullDiskRelief.PAUSE_MILLIS, relief::round);
    }

    /** Looks at the files of the namespace. Blocks. */
    public interface StoreExam {
        /** What is known to be damaged; with {@code read}, after reading everything. */
        Optional<String> damage(boolean read) throws IOException;
    }

    /** Starts the maintenance of the store. */
    public void serve(Replica<?> opened, ContentRedundancy redundancy, ListedDisks listed, StoreExam namespaceFiles) {
        exams.examineWith(namespaceFiles);
        replica.serve(opened);
        nodeDisks.watchLog(() -> opened.status().durableLsn());
        store.follow();
        long sweepMillis = config.content().sweepMillis();
        long tickMillis = Math.min(TICK_MILLIS, sweepMillis);
        duties.repeat("check", 0, () -> {
            backlog.awaitChanges();
            repair.follow();
        });
        duties.repeat("sweep", 0, () -> maintain(tickMillis));
        duties.repeat("count", tickMillis, this::count);
        duties.repeat("declaration", 0, () -> declare(tickMillis));
        duties.repeat("copy from the former endpoint", tickMillis, former::round);
        duties.repeat("change of keys", tickMillis, encryption::declare);
        duties.repeat("search for plain chunks", tickMillis, encryption::encryptBucket);
        if (config.archive() != null && config.s3() != null && config.s3().keyFile() != null) {
            duties.repeat("comparison of secrets", S3SecretCheck.PAUSE_MILLIS, secrets::round);
        }
        duties.repeat("sign of life", tickMillis, sign::round);
        duties.repeat("collection", tickMillis, this::collect);
        duties.repeat("poll", tickMillis, () -> {
            redundancy.round(
                    replica,
                    holdings.usesDisks(),
                    !nodeDisks.areApartFromLog() || nodeDisks.bytesFree() >= 0,
                    sweepMillis);
            holdings.contentDisksFull(redundancy.lacksRoomForContent());
        });
        duties.repeat("drain", Math.min(DISKS_MILLIS, sweepMillis), () -> {
            do {
                nodeDisks.use(listed.current());
            } while (nodeDisks.tend(() -> progress().lacksNothing(), this::unreadable)
                    && !Thread.currentThread().isInterrupted());
        });
        duties.repeat("packing", sweepMillis, packer::round);
        if (config.content().scrubBytesPerSecond() > 0) {
            Scrubber scrubber = new Scrubber(
                    new NodeDirectory(config.data()),
                    config.content(),
                    store,
                    () -> store.placement().kind(),
                    holdings,
                    () -> replica.hasCaughtUp() && replica.isTrusted(),
                    counts);
            duties.repeat("scrub", scrubber::pauseMillis, scrubber::round);
        }
    }

    /** Does a round of what the placement needs, and waits for the next. */
    private void maintain(long tickMillis) throws IOException, InterruptedException {
        switch (store.follow().kind()) {
            case DISKS -> {
                repair.repair();
                backlog.awaitUncounted(Duration.ofMillis(tickMillis));
            }
            case MOVING, BUCKET -> {
                if (replica.hasCaughtUp()) {
                    bucket.round().ifPresent(found -> counts.swept(0, found));
                }
                TimeUnit.MILLISECONDS.sleep(tickMillis);
            }
            case EXTERNAL -> {
                for (int part = 0; part < Backlog.PARTS; part++) {
                    Sweep found = store.sweep(part, holdings);
                    counts.swept(part, found);
                    counts.missing(part, found.missing());
                }
                TimeUnit.MILLISECONDS.sleep(config.content().sweepMillis());
            }
        }
    }

    private void count() throws IOException {
        store.follow();
        store.closeRetired();
        holdings.readRestoreMark();
        store.cache().ifPresent(ChunkCache::trim);
        count.round();
        former.readFile();
    }

    /** Brings this node's settings into the log. */
    private void declare(long tickMillis) throws IOException, InterruptedException {
        if (replica.hasCaughtUp() || replica.catchUp()) {
            settings.round(store.placement().isInBucket());
            bucket.adopt();
        }
        TimeUnit.MILLISECONDS.sleep(tickMillis);
    }

    /** On the leader, deletes the dead chunks that are due from the bucket, or lets the nodes delete them from their disks. */
    private void collect() throws IOException {
        while (leads()) {
            // Chunks in a bucket stay longer, so this must not miss a move.
            boolean inBucket = store.follow().isInBucket();
            List<Chunk> due = holdings.collectable();
            if (due.isEmpty() || (inBucket && !store.requireBucket().delete(due))) {
                return;
            }
            log.apply(new ContentChange.Collect(due));
            counts.deleted(inBucket ? due.size() : 0);
        }
    }

    private boolean mayPack() {
        return leads()
                && replica.isTrusted()
                && (holdings.usesDisks()
                        ? nodeDisks.refusal(DiskRoom.Purpose.PACKING).isEmpty()
                        : nodeDisks.logRoom().allows(DiskRoom.Purpose.PACKING));
    }

    /** How long the cluster keeps history. Reads a row for each member. */
    public AgreedRetention retention() {
        return settings.agreed();
    }

    /** Tells all members where the archive is. Blocks. */
    public void recordArchive(String place) throws IOException {
        log.apply(new ContentChange.UseArchive(replica.cluster(), place));
    }

    /** For how long the chunks of the current state will stay at least. An earlier release promises nothing. Reads a few rows. */
    public long promisedMillis() {
        return log.has(Feature.DEAD_CHUNKS) ? holdings.retention().keepMillis() : 0;
    }

    /** The bucket, if an archive can rely on it: it has every chunk, and keeps dead ones. */
    public Optional<String> completeBucket() {
        Placement now = store.placement();
        return log.has(Feature.DEAD_CHUNKS) && now.kind() == Placement.Kind.BUCKET && !store.diskMayHaveChunks()
                ? store.bucket().map(SharedStore::location)
                : Optional.empty();
    }

    public LockedContent locked() {
        return locked;
    }

    public KeySource keys() {
        return store.keys();
    }

    /** Whether nothing plain may leave this node, even if there are no keys yet. Reads a row. */
    public boolean encrypts() {
        return store.keys().encrypts();
    }

    public ContentChecks checks() {
        return checks;
    }

    public NodeDisks disks() {
        return nodeDisks;
    }

    /** The room for files above the headroom: on the disks for content, or with a bucket on that of the log. Blocks. */
    public long bytesFree() {
        // A node without a working disk still stores on the others.
        boolean onOwnDisks = holdings.usesDisks() && nodeDisks.takeChunks();
        return onOwnDisks ? nodeDisks.bytesFree() : nodeDisks.logRoom().bytesFree();
    }

    /** The length of all chunks that the log has named since the start. */
    public long namedBytes() {
        return backlog.namedBytes();
    }

    /** Whether the chunks are on the disks of the members, and not in a bucket or on their way there. */
    public boolean isOnDisks() {
        return holdings.usesDisks();
    }

    /** Begins to weigh the departure of a member. {@code revision} is applied here. Blocks. */
    public DepartureCensus census(Copies copies, int leaving, long revision) {
        store.follow();
        return new DepartureCensus(census, copies, leaving, revision);
    }

    public SpaceAdmin admin() {
        return bucket;
    }

    /** Reads a few rows. */
    public SpaceStatus space() {
        Placement now = store.follow();
        return count.status(
                now.isInBucket() ? SharedStore.place(now.location()) : null,
                promisedMillis(),
                encryption().orElse(null));
    }

    /** Backups are encrypted for these recipients, so until there are keys they are those of the settings. Reads a row. */
    public Optional<EncryptionStatus> encryption() {
        boolean inBucket = store.placement().isInBucket();
        List<String> configured = store.keys().configured();
        return keys().keys()
                .map(ring -> new EncryptionStatus(
                        ring.recipients(),
                        ring.current().toString(),
                        ring.keys().size(),
                        inBucket,
                        ring.plainChunks(),
                        config.archive() != null))
                .or(() -> configured.isEmpty()
                        ? Optional.empty()
                        : Optional.of(new EncryptionStatus(configured, "none", 0, false, inBucket, false)));
    }

    /** Waits for keys that are on their way. */
    private SpaceStatus settledSpace() {
        try {
            if (encrypts()) {
                keys().forWriting();
            }
        } catch (ContentStoreException cannotBegin) {
            // An alarm says why.
        }
        return space();
    }

    /** How much of the content that it has applied this node has, or finds in a shared store. Does no I/O. */
    public ContentProgress progress() {
        if (!replica.isTrusted() || nodeDisks.logFailure().isPresent()) {
            return ContentProgress.UNKNOWN;
        }
        return switch (store.placement().kind()) {
            case DISKS -> repair.progress();
            case MOVING, BUCKET -> mover.isMoving() ? mover.progress() : ContentProgress.complete(namespace.revision());
            case EXTERNAL -> ContentProgress.complete(namespace.revision());
        };
    }

    /** Chunks of files that are on no node, or not in the bucket. */
    public long missing() {
        return store.placement().isInBucket() ? bucket.missing() : counts.missing();
    }

    /** Whether each member has denied having a chunk, also those that are down now. Blocks. */
    public boolean isKnownLost(Chunk chunk) {
        // Only the repair of disks keeps that record up to date.
        return holdings.usesDisks()
                && lost.isDeniedBy(chunk, Set.copyOf(replica.stores().values()));
    }

    public ContentCounts counts() {
        return counts;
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
                () -> store.placement().isOnDisks() ? disks.bytesFreeOfMajority(bytesFree()) : Long.MAX_VALUE);
    }

    /** The routes for other nodes. */
    public List<Facade> facades() {
        return facades;
    }

    /** Alarms for the operator, a sentence each. */
    public List<String> alarms() {
        Placement now = store.placement();
        List<String> alarms = new ArrayList<>();
        Stream.of(
                        nodeDisks.alarms(),
                        duties.alarms(),
                        store.alarms(),
                        bucket.alarms(),
                        settings.alarms(),
                        encryption.alarms(),
                        secrets.alarms(),
                        holdings.alarms())
                .forEach(alarms::addAll);
        if (now.isOnDisks()) {
            alarms.addAll(repair.alarms(replica.epochStart()));
        } else if (counts.damaged() > 0) {
            alarms.add(counts.damaged() + " chunks are damaged and could not be repaired");
        }
        if (missing() > 0) {
            alarms.add(missing() + " chunks of files are " + (now.isInBucket() ? "not in the bucket" : "on no node")
                    + "; \"metroon fsck\" names the files");
        }
        return alarms;
    }

    public boolean leads() {
        return replica.leads();
    }

    /** Whether this node deletes no chunk until a take-over. */
    public boolean keepsChunksOfRestore() {
        return holdings.hasRestoreMark();
    }

    /** To be called several times within {@link #HANDOVER}. Never blocks. */
    public void watchRoom() {
        holdings.watchRoom();
    }

    /** Whether low disks stop the cluster's writes, so that deleted content must go now. */
    public boolean freesAtOnce() {
        return holdings.freesAtOnce();
    }

    /** Whether unused chunks could be deleted if the log clock advanced: without writes it stands still. */
    public boolean waitsForClock(long nowMillis) {
        return counts.hasDeadline(namespace.logClockMillis(), nowMillis);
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
        return holdings.hold();
    }

    /** A {@link #hold} for a base of the archive. It yields to low disks once the base is as old as the archive may lag. */
    public Hold holdForBase(LongSupplier ageMillis) {
        return holdings.holdForBase(ageMillis);
    }

    /** Stops the maintenance, then closes the store. */
    public void close() {
        duties.close();
        sign.withdraw();
        bucket.close();
        store.close();
        nodeDisks.close();
    }
}
