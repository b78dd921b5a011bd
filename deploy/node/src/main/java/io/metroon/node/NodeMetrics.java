package io.metroon.node;

import io.metroon.consensus.CoreView;
import io.metroon.consensus.Entry;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.machine.Retained;
import io.metroon.node.content.ContentCounts;
import io.metroon.node.content.ContentRedundancy;
import io.metroon.node.content.NodeContent;
import io.metroon.node.disk.NodeDisks;
import io.metroon.node.namespace.QueryThreads;
import io.metroon.node.runtime.ThreadExecutor;
import io.metroon.node.runtime.ThreadedEnvironment;
import io.metroon.node.status.ClusterStatus;
import io.metroon.node.status.ContentProgress;
import io.metroon.node.status.DiskStatus;
import io.metroon.node.tls.NodeCertificates;
import io.metroon.replica.Observer;
import io.metroon.replica.Replica;
import io.metroon.replica.ReplicaStatus;
import io.metroon.replica.StateDifference;
import io.metroon.replica.health.DiskSpace;
import io.metroon.replica.transport.PeerNetwork;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The metrics of a node, except those of its gateway. */
final class NodeMetrics implements Observer {
    private static final Logger LOG = LoggerFactory.getLogger(NodeMetrics.class);

    private final MeterRegistry registry;
    private final Timer commits;
    private final Timer syncs;
    private final DistributionSummary syncedRecords;
    private final Counter applied;
    private final Counter repetitions;
    private final Counter differences;
    private final Counter leaderChanges;
    private final Counter messages;
    private final Counter bytes;
    private final LongAdder appliedBytes = new LongAdder();

    NodeMetrics(MeterRegistry registry) {
        this.registry = registry;
        commits = Timer.builder("metroon.commit")
                .description("from a command's arrival to its effect")
                .publishPercentiles(0.5, 0.99)
                .register(registry);
        syncs = Timer.builder("metroon.log.sync")
                .description("one write and sync of the log")
                .publishPercentiles(0.5, 0.99)
                .register(registry);
        syncedRecords = DistributionSummary.builder("metroon.log.sync.records")
                .description("log records that shared a sync")
                .register(registry);
        applied = Counter.builder("metroon.applied.entries")
                .description("log entries applied")
                .register(registry);
        differences = Counter.builder("metroon.state.differences")
                .description("comparisons in which replicas held different states at one slot")
                .register(registry);
        repetitions = Counter.builder("metroon.applied.repetitions")
                .description("log entries skipped because their command had already taken effect")
                .register(registry);
        leaderChanges = Counter.builder("metroon.leader.changes")
                .description("times that this node has learned of a leader, after it knew another or none")
                .register(registry);
        messages = Counter.builder("metroon.peer.sent.messages")
                .description("messages sent to other nodes")
                .register(registry);
        bytes = Counter.builder("metroon.peer.sent.bytes")
                .description("bytes of messages sent to other nodes, without TCP overhead")
                .register(registry);
        FunctionCounter.builder("metroon.peer.sent.octets", bytes, Counter::count)
                .description("deprecated name of metroon_peer_sent_bytes_total")
                .register(registry);
    }

    /** Adds gauges for what limits the size of a node: its disk, and the memory of this process. */
    void watch(Path directory) {
        Gauge.builder("metroon.disk.free", directory.toFile(), File::getUsableSpace)
                .description("free space on the disk of the node's directory")
                .baseUnit("bytes")
                .strongReference(true)
                .register(registry);
        Gauge.builder("metroon.heap.used", Runtime.getRuntime(), jvm -> jvm.totalMemory() - jvm.freeMemory())
                .description("heap in use, with garbage that was not collected yet")
                .baseUnit("bytes")
                .register(registry);
        Gauge.builder("metroon.heap.max", Runtime.getRuntime(), Runtime::maxMemory)
                .description("largest size of the heap")
                .baseUnit("bytes")
                .register(registry);
    }

    /** Adds a gauge for the alarms of a replica, and the others of its node. */
    void watch(Supplier<ReplicaStatus> status, Supplier<List<String>> others) {
        gauge(
                "metroon.alarms",
                "number of alarms; GET /v1/cluster shows them",
                status,
                s -> s.alarms().size() + others.get().size());
    }

    /** Adds gauges for the status of a replica. */
    void watch(Supplier<ReplicaStatus> status, ThreadedEnvironment surroundings, QueryThreads readers) {
        gauge("metroon.leader", "1 on the node that leads", status, NodeMetrics::leads);
        gauge(
                "metroon.voter",
                "1 on a node that votes",
                status,
                s -> s.config().isVoter(s.view().node()) ? 1 : 0);
        gauge("metroon.voters", "members that vote", status, s -> s.config().voterCount());
        gauge(
                "metroon.resting",
                "1 while the cluster has no work and its heartbeats are rare",
                status,
                s -> s.view().rests() ? 1 : 0);
        gauge(
                "metroon.epoch",
                "number of the current epoch",
                status,
                s -> s.config().epoch());
        gauge("metroon.applied.slot", "last log slot applied", status, ReplicaStatus::applied);
        gauge(
                "metroon.chosen.slot",
                "up to this slot, the log is known to be chosen",
                status,
                s -> s.view().knownChosenUpTo());
        gauge("metroon.log.durable", "last log record synced", status, ReplicaStatus::durableLsn);
        gauge("metroon.proposals.pending", "commands that have not taken effect yet", status, ReplicaStatus::pending);
        gauge("metroon.snapshot.slot", "slot of the newest snapshot", status, ReplicaStatus::snapshotSlot);
        gauge(
                "metroon.snapshot.fetch",
                "fraction of a snapshot fetched so far; negative when idle",
                status,
                ReplicaStatus::fetch);
        gauge(
                "metroon.failed",
                "1 when the replica has stopped",
                status,
                s -> s.failed().isEmpty() ? 0 : 1);
        gauge(
                "metroon.disk.room",
                "disk space: 0 ample, 1 low (only deletes and reads are admitted), 2 full",
                status,
                s -> s.room().code());
        gauge(
                "metroon.quarantined",
                "1 when this node's state is wrong, so that it answers no requests",
                status,
                s -> s.quarantined().isEmpty() ? 0 : 1);
        Gauge.builder("metroon.reads.waiting", readers, QueryThreads::waiting)
                .description("queries that wait for a thread")
                .register(registry);
        for (ThreadedEnvironment.Waiting lane : surroundings.waiting()) {
            Gauge.builder("metroon.lane.waiting", lane.lane(), ThreadExecutor::waiting)
                    .description("tasks that wait for a thread, by thread")
                    .tags(Tags.of("lane", lane.duty()))
                    .register(registry);
        }
    }

    /** A quarantined node can't check a login, so only the others can tell of it in a cluster with users. */
    void watchPeers(Replica<?> replica) {
        gauge(
                "metroon.peers.quarantined",
                "other members that report a state that is wrong or can't be written",
                replica::quarantinedPeers,
                count -> count);
    }

    /** Adds gauges for the progress of an upgrade. */
    void watch(ClusterStatus.Release release, Namespace namespace) {
        Gauge.builder("metroon.version", () -> 1)
                .description("always 1; the labels name the release of this node")
                .tags("version", release.version(), "commit", release.commit())
                .register(registry);
        gauge("metroon.feature.level", "feature level in force", namespace::featureLevel, level -> level);
        gauge(
                "metroon.feature.level.newest",
                "highest feature level that this node supports",
                release::newestLevel,
                level -> level);
        gauge(
                "metroon.upgrade.held",
                "1 while an operator keeps the feature level from rising",
                namespace::isUpgradeHeld,
                held -> held ? 1 : 0);
    }

    /** Adds gauges for the quotas, and for what is kept of the past. */
    void watch(Namespace namespace) {
        gauge(
                "metroon.quota.fullest.ratio",
                "how much of the fullest quota is used; 1 if it is used up",
                namespace::quotas,
                all -> Math.max(0, all.getMax()));
        gauge(
                "metroon.quotas",
                "quotas of directories, users and groups",
                namespace::quotas,
                DoubleSummaryStatistics::getCount);
        Supplier<Retained> kept = namespace::retained;
        gauge("metroon.retained.snapshots", "snapshots of directories", kept, Retained::snapshots);
        gauge(
                "metroon.retained.snapshot.entries",
                "earlier versions of entries that snapshots keep",
                kept,
                Retained::snapshotEntries);
        gauge(
                "metroon.retained.snapshot.bytes",
                "content of the versions that snapshots keep, shared or not",
                kept,
                Retained::snapshotBytes);
        gauge(
                "metroon.retained.trash.items",
                "deleted directories in the trash of all users",
                kept,
                Retained::trashItems);
        gauge(
                "metroon.retained.trash.entries",
                "entries in the trash, as far as they are counted",
                kept,
                Retained::trashEntries);
        gauge("metroon.retained.trash.bytes", "sizes of the files in the trash", kept, Retained::trashBytes);
        gauge("metroon.retained.pins", "revisions that this node holds for readers", kept, Retained::pins);
    }

    /** Adds the space, and the work on it. */
    void watch(NodeContent content) {
        watchMaintenance(content);
        Gauge.builder("metroon.space.live.bytes", content, of -> of.space().liveBytes())
                .description("sizes of all files outside the trash")
                .register(registry);
        Gauge.builder("metroon.space.waiting.bytes", content, of -> of.space().waitingBytes())
                .description("chunks of deleted and overwritten content that wait for deletion")
                .register(registry);
        Gauge.builder("metroon.space.chunk.bytes", content, of -> of.space().chunkBytes())
                .description("one copy of all chunks, also of those that wait; -1 until they are counted")
                .register(registry);
        Gauge.builder("metroon.content.cache.bytes", content, NodeContent::cacheBytes)
                .description("disk space for copies of the bucket's chunks")
                .register(registry);
        FunctionCounter.builder("metroon.content.bucket.requests", content, NodeContent::bucketRequests)
                .description("requests to the bucket of the content")
                .register(registry);
        FunctionCounter.builder("metroon.content.packed.bytes", content, NodeContent::packedBytes)
                .description("bytes that packing has written into new chunks")
                .register(registry);
    }

    /** Adds gauges for the redundancy of content. */
    void watch(ContentRedundancy holders) {
        Gauge.builder("metroon.learner.lag.seconds", holders, ContentRedundancy::learnerLagSeconds)
                .description("age of the oldest change that a learner lacks; only on the leader")
                .register(registry);
        Gauge.builder("metroon.learner.lag.bytes", holders, ContentRedundancy::learnerLagBytes)
                .description("log and chunks that a learner lacks; only on the leader")
                .register(registry);
        Gauge.builder("metroon.disks.may.be.lost", holders, ContentRedundancy::disksMayBeLost)
                .description(
                        "disks that can be lost now without the loss of a byte or of the quorum; only on the leader")
                .register(registry);
        Gauge.builder("metroon.content.holders", holders, ContentRedundancy::holders)
                .description("voters that have the content of every file; only on the leader")
                .register(registry);
        Gauge.builder("metroon.content.at.risk", holders, ContentRedundancy::atRisk)
                .description(
                        "1 when fewer than a majority of the voters have the content of every file; only on the leader")
                .register(registry);
    }

    /** Adds gauges for each disk. */
    void watch(NodeDisks disks) {
        gauge(
                "metroon.content.room.bytes",
                "space for chunks above the headroom of the disks",
                disks::bytesFree,
                free -> Math.max(0, free));
        List<Runnable> gauges = List.of(
                ofEach(
                        disks,
                        "metroon.disk.state",
                        "0 sound, 1 full, 2 unproven, 3 failed",
                        disk -> disk.state().code()),
                ofEach(
                        disks,
                        "metroon.disk.draining",
                        "1 while its chunks move to other disks",
                        disk -> disk.draining() ? 1 : 0),
                ofEach(disks, "metroon.disk.size.bytes", "size of its file system", DiskStatus::sizeBytes),
                ofEach(disks, "metroon.disk.usable.bytes", "free space of its file system", DiskStatus::freeBytes),
                ofEach(
                        disks,
                        "metroon.disk.errors",
                        "failed accesses to chunks since the node's start",
                        DiskStatus::errors),
                ofEach(
                        disks,
                        "metroon.disk.proof.age.seconds",
                        "since it last wrote, synced and read; -1 if never",
                        DiskStatus::proofAgeSeconds));
        disks.onListed(() -> gauges.forEach(Runnable::run));
    }

    /** Returns what gives the gauge a row for each disk. */
    private Runnable ofEach(NodeDisks disks, String name, String description, ToDoubleFunction<DiskStatus> value) {
        MultiGauge gauge = MultiGauge.builder(name).description(description).register(registry);
        return () -> gauge.register(disks.status().stream()
                .map(DiskStatus::path)
                .<MultiGauge.Row<?>>map(path -> MultiGauge.Row.of(
                        Tags.of("path", path),
                        disks,
                        all -> all.status().stream()
                                .filter(disk -> disk.path().equals(path))
                                .mapToDouble(value)
                                .findFirst()
                                .orElse(Double.NaN)))
                .toList());
    }

    /** Adds gauges for the maintenance of the content store. */
    private void watchMaintenance(NodeContent content) {
        ContentCounts counts = content.counts();
        gauge(
                "metroon.content.lacking",
                "chunks of files that are not on this node",
                content::progress,
                now -> known(now.chunksLacking()));
        gauge(
                "metroon.content.lacking.bytes",
                "what this node has left to copy",
                content::progress,
                now -> known(now.bytesLacking()));
        gauge(
                "metroon.content.copy.bytes.per.second",
                "how fast this node copies that",
                content::progress,
                ContentProgress::bytesPerSecond);
        Gauge.builder("metroon.content.missing", content, NodeContent::missing)
                .description("chunks of files that are on no node")
                .register(registry);
        Gauge.builder("metroon.content.damaged", counts, ContentCounts::damaged)
                .description("chunks that the last scrub found damaged and could not repair")
                .register(registry);
        FunctionCounter.builder("metroon.content.collected", counts, ContentCounts::collected)
                .description("chunks deleted because no file had them")
                .register(registry);
        FunctionCounter.builder("metroon.content.fetched", counts, ContentCounts::fetched)
                .description("chunks fetched from other nodes")
                .register(registry);
        FunctionCounter.builder("metroon.content.repaired", counts, ContentCounts::repaired)
                .description("damaged chunks repaired from other nodes")
                .register(registry);
    }

    /** Adds a gauge for the certificates of a node with TLS. */
    void watch(NodeCertificates certificates) {
        Gauge.builder("metroon.certificate.left", certificates, NodeCertificates::secondsLeft)
                .description("time until the first certificate of this node runs out")
                .baseUnit("seconds")
                .register(registry);
    }

    private static double known(@Nullable Long value) {
        return value == null ? Double.NaN : value.doubleValue();
    }

    private static double leads(ReplicaStatus status) {
        return status.view().role() == CoreView.Role.LEADING && status.failed().isEmpty() ? 1 : 0;
    }

    private <T> void gauge(String name, String description, Supplier<T> status, ToDoubleFunction<T> value) {
        Gauge.builder(name, status, supplier -> value.applyAsDouble(supplier.get()))
                .description(description)
                .strongReference(true)
                .register(registry);
    }

    /** Wraps a network and counts its outgoing messages. */
    PeerNetwork counting(PeerNetwork network) {
        return new PeerNetwork() {
            @Override
            public void send(int node, byte[] frame) {
                messages.increment();
                bytes.increment(frame.length);
                network.send(node, frame);
            }

            @Override
            public void flush() {
                network.flush();
            }

            @Override
            public void heard(StoreId store, long durableLsn) {
                network.heard(store, durableLsn);
            }

            @Override
            public void reach(EpochConfig epoch, Collection<Member> others) {
                network.reach(epoch, others);
            }

            @Override
            public String trouble(int node) {
                return network.trouble(node);
            }

            @Override
            public void listen(Receiver receiver) {
                network.listen(receiver);
            }
        };
    }

    /** Records that a command took effect, this long after it arrived. */
    void onCommitted(long nanos) {
        commits.record(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void onDiskRoom(DiskSpace room, long freeBytes, long headroomBytes) {
        String words = "{} MiB of disk space are free, {} MiB are wanted: {}";
        long free = freeBytes >> 20;
        long wanted = headroomBytes >> 20;
        switch (room) {
            case AMPLE -> LOG.info(words, free, wanted, "writes are admitted again");
            case LOW ->
                LOG.warn(
                        words,
                        free,
                        wanted,
                        "while this disk is needed for a quorum, only deletes and reads are admitted");
            case FULL -> LOG.error(words, free, wanted, "the log is about to wait for space");
        }
    }

    @Override
    public void onSnapshotFailed(IOException reason) {
        LOG.warn("a snapshot could not be written or received; the log is kept until one succeeds", reason);
    }

    @Override
    public void onStateDifference(StateDifference difference) {
        differences.increment();
        LOG.error("{}", difference);
    }

    @Override
    public void onQuarantine(String reason) {
        LOG.error("this node answers no requests: {}", reason);
    }

    @Override
    public void onLeader(int node) {
        leaderChanges.increment();
        LOG.info("the leader is node {}", node);
    }

    @Override
    public void onWaiting(String reason) {
        if (reason.isEmpty()) {
            LOG.info("this node has a leader again");
        } else {
            LOG.warn("this node {}", reason);
        }
    }

    @Override
    public void onTransfer(String progress) {
        LOG.info("{}", progress.isEmpty() ? "the state transfer has ended" : progress);
    }

    @Override
    public void onRebuilt(long slot) {
        LOG.warn("the state was rebuilt from snapshot and log up to slot {}; this node answers requests again", slot);
    }

    @Override
    public void onSynced(long lsn, int records, long nanos) {
        syncs.record(nanos, TimeUnit.NANOSECONDS);
        syncedRecords.record(records);
    }

    @Override
    public void onApplied(Entry entry, boolean executed) {
        (executed ? applied : repetitions).increment();
        appliedBytes.add(entry.payload().length);
    }

    /** The length of all entries applied since the start. */
    long appliedBytes() {
        return appliedBytes.sum();
    }
}
