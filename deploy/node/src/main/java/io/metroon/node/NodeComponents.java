package io.metroon.node;

import io.metroon.consensus.CoreView;
import io.metroon.consensus.ReadSettings;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.gateway.Gateway;
import io.metroon.gateway.facade.Facade;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.s3.S3Config;
import io.metroon.gateway.server.GatewayConfig;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.mapdb.MapDbRunFiles;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.RunFiles;
import io.metroon.namespace.store.SavedState;
import io.metroon.node.admin.AdminFacade;
import io.metroon.node.admin.AuditFacade;
import io.metroon.node.admin.ClusterAdmin;
import io.metroon.node.admin.DepartureGuard;
import io.metroon.node.admin.LiveClusterView;
import io.metroon.node.admin.NamespaceBackups;
import io.metroon.node.admin.PeerMembersFacade;
import io.metroon.node.admin.PeerStatusFacade;
import io.metroon.node.admin.SpaceFacade;
import io.metroon.node.archive.Archiver;
import io.metroon.node.bootstrap.Startup;
import io.metroon.node.config.Address;
import io.metroon.node.config.DirectoryLock;
import io.metroon.node.config.DirectoryMark;
import io.metroon.node.config.EmptyDirectory;
import io.metroon.node.config.IdentitySettings;
import io.metroon.node.config.ListedDisks;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.config.PrivateFiles;
import io.metroon.node.config.SecretFile;
import io.metroon.node.content.ContentRedundancy;
import io.metroon.node.content.NodeContent;
import io.metroon.node.identity.OpenIdProvider;
import io.metroon.node.namespace.Housekeeping;
import io.metroon.node.namespace.QueryThreads;
import io.metroon.node.namespace.ReplicatedNamespace;
import io.metroon.node.namespace.StoreMaintenance;
import io.metroon.node.namespace.Suspicion;
import io.metroon.node.peer.PeerGuard;
import io.metroon.node.peer.PeerKeys;
import io.metroon.node.runtime.ThreadedEnvironment;
import io.metroon.node.status.LearnerLag;
import io.metroon.node.status.PeerStatusClient;
import io.metroon.node.tls.NodeCertificates;
import io.metroon.replica.CoreFactory;
import io.metroon.replica.Replica;
import io.metroon.replica.ReplicaSettings;
import io.metroon.replica.disk.Disk;
import io.metroon.replica.disk.NoSpaceException;
import io.metroon.replica.disk.RealDisk;
import io.metroon.replica.log.Meta;
import io.metroon.replica.log.MetaFile;
import io.metroon.replica.log.RecoveryFinding;
import io.metroon.replica.transport.PeerPositions;
import io.metroon.replica.transport.PeerSecret;
import io.metroon.replica.transport.TcpPeerNetwork;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of a node: {@link #open} creates them, {@link #recover} starts them, {@link #close} closes them in the
 * opposite order. These methods block and are called one after the other.
 */
final class NodeComponents {
    private static final Logger LOG = LoggerFactory.getLogger(NodeComponents.class);
    private static final Duration HOUSEKEEPING = Duration.ofMillis(500);
    private static final long RENEWAL_MILLIS = 2_000;
    private static final long LEVEL_POLL_MILLIS = 20;
    private static final int READER_THREADS = 2;
    /** One writes runs, one merges them. */
    private static final int RUN_THREADS = 2;

    private static final int HEAP_TO_STORE_MEMORY = 16;
    private static final long SLOW_SHUTDOWN_SECONDS = 10;
    private static final Duration HAND_OVER = Duration.ofMillis(500);

    private final Vertx vertx;
    private final NodeConfig config;
    private final DirectoryLock lock;
    private final NodeFailure onFailure;
    private final Disk disk;
    private final ExecutorService runs;
    private final Suspicion suspicion;
    private final MapDbRunFiles files;
    private final NamespaceStore store;
    private final Namespace namespace;
    private final QueryThreads readers;
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final NodeMetrics metrics = new NodeMetrics(registry);
    private final ReplicatedNamespace service;
    private final LiveClusterView view;
    private final LearnerLag learnerLag;
    private final ListedDisks listedDisks;
    private final ClusterAdmin admin = new ClusterAdmin();
    private final @Nullable NodeCertificates certificates;
    private final PeerKeys keys;
    private final TcpPeerNetwork network;
    private final ThreadedEnvironment surroundings;
    private final NamespaceBackups backups;
    private final NodeContent content;
    private final ContentRedundancy redundancy;
    private final @Nullable Archiver archiver;
    private final @Nullable S3Config s3;
    private final Gateway gateway;
    private final AtomicBoolean failed = new AtomicBoolean();
    private volatile @Nullable Replica<RevisionedReply> replica;
    private volatile @Nullable StoreMaintenance maintenance;
    private volatile @Nullable Housekeeping housekeeping;
    private long renewal = -1;
    private final @Nullable OpenIdProvider identityProvider;
    private long providerKeysTimer = -1;
    private Future<?> reloaded = Future.succeededFuture();
    private String earlyDamage = "";

    /** Pushes onto {@code undo} what closes each part with threads or files. */
    private NodeComponents(
            Vertx vertx,
            NodeConfig config,
            Startup startup,
            NodeFailure onFailure,
            DirectoryLock lock,
            Deque<Runnable> undo)
            throws IOException {
        this.vertx = vertx;
        this.config = config;
        this.lock = lock;
        this.onFailure = onFailure;
        NodeDirectory directory = new NodeDirectory(config.data());
        disk = new RealDisk(directory.root());
        Meta meta = MetaFile.load(disk).meta();
        requireOwn(meta);
        new EmptyDirectory(directory).markUsed();
        EpochConfig started = readdressed(meta.current());
        certificates = config.isHttps() ? NodeCertificates.of(vertx, config) : null;
        keys = new PeerKeys(config.node(), meta.identity().cluster().toString(), secret(directory), certificates);
        s3 = NodeS3.of(
                config, keys.secret(), startup.rootKey(), certificates == null ? Set.of() : certificates.hosts());
        PeerGuard guard = new PeerGuard(keys, System::nanoTime);
        network = new TcpPeerNetwork(
                vertx,
                meta.identity(),
                listening(config.own().peer()),
                started,
                keys.secret(),
                PeerPositions.load(disk),
                certificates == null ? null : certificates.betweenNodes());
        suspicion = new Suspicion(disk);
        runs = Executors.newFixedThreadPool(RUN_THREADS, task -> {
            Thread thread = new Thread(task, "metroon-" + config.node() + "-runs");
            thread.setDaemon(true);
            return thread;
        });
        undo.push(runs::shutdown);
        files = MapDbRunFiles.open(directory.store(), NoSpaceException::isCauseOf, this::damaged);
        files.hold();
        if (suspicion.isWrong()) {
            // As a clean stop does, which the node may not have had.
            files.commit(new RunFiles.Saved(SavedState.EMPTY, files.saved().kept()));
        }
        store = new NamespaceStore(files, runs, Runtime.getRuntime().maxMemory() / HEAP_TO_STORE_MEMORY);
        undo.push(store::close);

        LOG.info(
                "{}",
                store.reopened()
                        .map(at -> "the store is at slot " + at.revision())
                        .orElse("the store is empty; it is filled from snapshot and log"));
        namespace = new Namespace(store, Limits.DEFAULT);
        readers = new QueryThreads(config.node(), READER_THREADS);
        undo.push(readers::close);
        service = new ReplicatedNamespace(namespace, readers, metrics::onCommitted, suspicion);
        byte[] s3Secret = config.archive() == null ? new byte[0] : NodeS3.secret(config);
        content = new NodeContent(vertx, config, meta, namespace, service, service::clockMillis, keys, guard, s3Secret);
        undo.push(content::close);
        archiver =
                config.archive() == null ? null : new Archiver(config.archive(), namespace, service, content, s3Secret);
        if (archiver != null) {
            undo.push(archiver::close);
        }
        listedDisks = startup.disks();
        if (content.disks().hasMissedDisk()) {
            startup.missedDisk();
        }
        learnerLag = new LearnerLag(
                namespace::revision, () -> metrics.appliedBytes() + content.namedBytes(), System::nanoTime);
        view = new LiveClusterView(
                config,
                keys.secret().sign("cursors"),
                meta.identity(),
                NodeVersion.release(),
                started,
                namespace,
                new PeerStatusClient(vertx, keys),
                content,
                learnerLag,
                this::alarms,
                readers::executeOrRefuse);
        redundancy = new ContentRedundancy(view);
        surroundings = new ThreadedEnvironment(config.node(), vertx, network.context(), this::fail);
        undo.push(surroundings::close);
        backups = new NamespaceBackups(vertx, content, namespace);
        List<Facade> facades = new ArrayList<>(content.facades());
        facades.add(new AdminFacade(view, admin, backups));
        facades.add(new SpaceFacade(content.admin(), content.checks()));
        facades.add(new PeerStatusFacade(view, guard));
        facades.add(new PeerMembersFacade(keys.cluster(), view, admin, guard, startup, content::keepsChunksOfRestore));
        facades.add(guard);
        facades.add(new AuditFacade(directory.auditLog(), NodeLog::flushAudit));
        identityProvider = identityProvider(vertx, config);
        gateway = new Gateway(
                vertx,
                new GatewayConfig(
                        NodeVersion.current(),
                        config.own().http().host(),
                        config.own().http().port(),
                        1,
                        config.http().bounds(),
                        config.http().origins(),
                        new GatewayConfig.Access(
                                certificates == null ? null : certificates.forClients(),
                                config.insecureAllowAnyone(),
                                certificates == null ? Set.of() : certificates.hosts(),
                                identityProvider,
                                session -> certificates == null
                                        ? Optional.empty()
                                        : user(certificates, session, keys.cluster()))),
                service,
                content.forGateway(),
                view,
                registry,
                facades,
                s3);
        gateway.holdReadiness(() -> startup.hold().reason().or(content.disks()::logFailure));
        if (startup.createsRoot()) {
            gateway.requireUsers();
        }
    }

    void follow(Startup startup) throws InterruptedException {
        startup.follow(service, view, certificates, s3 == null ? null : s3.keys());
    }

    private static @Nullable OpenIdProvider identityProvider(Vertx vertx, NodeConfig config) {
        IdentitySettings settings = config.http().identityProvider();
        return settings == null ? null : new OpenIdProvider(vertx, settings, System::nanoTime);
    }

    /**
     * Creates the parts of a node; nothing listens yet.
     *
     * @throws IOException when its directory is in use, not formatted, or belongs to another node
     */
    static NodeComponents open(Vertx vertx, NodeConfig config, Startup startup, NodeFailure onFailure)
            throws IOException {
        DirectoryLock lock = DirectoryLock.take(new NodeDirectory(config.data()).lock());
        Deque<Runnable> undo = new ArrayDeque<>();
        try {
            PrivateFiles.tighten(config.data(), 0);
            requireNoCopy(new NodeDirectory(config.data()));
            return new NodeComponents(vertx, config, startup, onFailure, lock, undo);
        } catch (IOException | RuntimeException e) {
            for (Runnable close : undo) {
                try {
                    close.run();
                } catch (RuntimeException also) {
                    e.addSuppressed(also);
                }
            }
            lock.close();
            throw e;
        }
    }

    /** During recovery the reader's exception ends the start, or else the replica hears of it once it runs. */
    private synchronized void damaged(String what) {
        earlyDamage = what;
        Replica<RevisionedReply> running = replica;
        if (running != null) {
            running.damaged(what);
        }
    }

    private synchronized void run(Replica<RevisionedReply> opened) {
        replica = opened;
        if (!earlyDamage.isEmpty()) {
            opened.damaged(earlyDamage);
        }
    }

    /** Stops the replica, and reports the first failure. */
    void fail(String reason, Throwable cause) {
        if (failed.compareAndSet(false, true)) {
            // The process may go on: it waits for its last messages, or the node is embedded.
            Replica<RevisionedReply> running = replica;
            if (running != null) {
                running.fail(reason, cause);
            }
            onFailure.onFailure(reason, cause);
        }
    }

    private static String listening(Address address) {
        return new Address(GatewayConfig.listening(address.host()), address.port()).toString();
    }

    private static PeerSecret secret(NodeDirectory directory) throws IOException {
        SecretFile file = new SecretFile(directory);
        if (!file.exists()) {
            LOG.warn(
                    "there is no file \"secret\" in {}: anyone who can reach the peer port can pose as a node",
                    directory.root());
        }
        return file.read();
    }

    private static void requireNoCopy(NodeDirectory directory) throws IOException {
        DirectoryMark mark = new DirectoryMark(directory);
        if (mark.isCopy()) {
            throw new IOException(
                    directory.root() + " is a copy of a node's directory, made by cp, rsync, tar or a restore of"
                            + " files. If the original ran after the copy was made, the copy lacks votes, and"
                            + " acknowledged changes could be lost: replace the member (metroon members"
                            + " replace). If the directory was only moved here, start the node once with --moved");
        }
        mark.keep();
    }

    // The log defines the members, not the configuration, which only says where to reach them.
    private void requireOwn(Meta meta) throws IOException {
        if (meta.identity().node() != config.node()) {
            throw new IOException(
                    config.data() + " belongs to node " + meta.identity().node() + ", not to node " + config.node()
                            + ": give each node its own directory back, and delete none");
        }
    }

    /** The epoch with the addresses of the configuration, which may be newer. */
    private EpochConfig readdressed(EpochConfig epoch) {
        List<Member> members = epoch.members().stream().map(this::readdressed).toList();
        return new EpochConfig(epoch.epoch(), epoch.engine(), members, epoch.phase1Quorum(), epoch.phase2Quorum());
    }

    private Member readdressed(Member member) {
        boolean configured = config.members().stream().anyMatch(known -> known.node() == member.node());
        return configured ? atConfigured(member) : member;
    }

    private Member atConfigured(Member member) {
        NodeConfig.Addresses now = config.member(member.node());
        return new Member(
                member.node(),
                member.store(),
                member.role(),
                member.priority(),
                now.peer().toString(),
                now.http().toString());
    }

    /** The gateway, which the caller starts and stops. */
    Gateway gateway() {
        return gateway;
    }

    /** The newest slot applied. */
    long revision() {
        return namespace.revision();
    }

    private static ReplicaSettings settings(NodeConfig config) {
        ReplicaSettings usual = ReplicaSettings.DEFAULT;
        return new ReplicaSettings(
                usual.consensus().fitting(Runtime.getRuntime().maxMemory()).withReads(reads(config.lease())),
                usual.log(),
                usual.pendingMax(),
                usual.snapshotIntervalSlots(),
                usual.snapshotIntervalBytes(),
                usual.retryTicks(),
                config.diskHeadroomBytes());
    }

    private static ReadSettings reads(NodeConfig.@Nullable Lease lease) {
        return lease == null
                ? ReadSettings.DEFAULT
                : ReadSettings.DEFAULT.withLease(
                        TimeUnit.MILLISECONDS.toNanos(lease.spanMillis()),
                        lease.clockRateBound(),
                        TimeUnit.MILLISECONDS.toNanos(lease.marginMillis()));
    }

    /** Reads snapshot and log, then joins the cluster and answers requests. */
    void recover() throws IOException {
        long seed = new SecureRandom().nextLong();
        SeverableNetwork severable = new SeverableNetwork(metrics.counting(network));
        if (config.own().http().isLoopback() && config.own().peer().isLoopback()) {
            admin.allowCuts(severable::cut);
        }
        content.relieveDisk();
        Replica<RevisionedReply> opened = Replica.open(
                settings(config),
                seed,
                disk,
                severable,
                surroundings.surroundings(),
                service,
                metrics,
                CoreFactory.ENGINES,
                () -> {
                    files.release();
                    suspicion.discarded();
                });
        run(opened);
        StoreMaintenance upkeep = new StoreMaintenance(config.data(), files, store, opened);
        maintenance = upkeep;
        upkeep.start();
        opened.findings().forEach(NodeComponents::report);
        network.start().toCompletionStage().toCompletableFuture().join();
        metrics.watch(config.data());
        metrics.watch(namespace);
        metrics.watch(NodeVersion.release(), namespace);
        metrics.watch(opened::status, this::alarms);
        metrics.watchPeers(opened);
        metrics.watch(opened::status, surroundings, readers);
        content.serve(opened, redundancy, listedDisks, upkeep::damage);
        service.serve(opened);
        view.serve(opened);
        admin.serve(opened, new DepartureGuard(view, content));
        backups.serve(opened);
        if (archiver != null) {
            archiver.serve(opened, registry);
            view.show(archiver::status);
        }
        metrics.watch(redundancy);
        metrics.watch(content);
        metrics.watch(content.disks());
        Housekeeping duty = new Housekeeping(namespace, service, opened, content, readers);
        housekeeping = duty;
        surroundings.withTicks(HOUSEKEEPING, () -> {
            learnerLag.mark();
            duty.runIfDue();
        });
        hurryRaise(duty);
        NodeCertificates renewed = certificates;
        if (renewed != null) {
            metrics.watch(renewed);
            renewal = vertx.setPeriodic(RENEWAL_MILLIS, id -> renew(renewed, opened.epoch()));
        }
        if (identityProvider != null) {
            providerKeysTimer = identityProvider.keepFresh();
        }
    }

    /**
     * A new node is not ready before the raise of the feature level, so that doesn't wait for the next round. Not a periodic timer: Vert.x
     * fails to cancel one that fires before the thread that set it has returned.
     */
    private void hurryRaise(Housekeeping duty) {
        vertx.setTimer(LEVEL_POLL_MILLIS, id -> {
            if (service.awaitsFeatureLevel()) {
                hurryRaise(duty);
                duty.runIfDue();
            }
        });
    }

    private List<String> alarms() {
        List<String> alarms = new ArrayList<>(content.alarms());
        listedDisks.alarm().ifPresent(alarms::add);
        alarms.addAll(redundancy.alarms());
        alarms.addAll(archiver == null ? List.of() : archiver.alarms());
        StoreMaintenance upkeep = maintenance;
        alarms.addAll(upkeep == null ? List.of() : upkeep.alarms());
        alarms.addAll(service.alarms());
        Housekeeping duty = housekeeping;
        alarms.addAll(duty == null ? List.of() : duty.alarms());
        if (certificates != null) {
            alarms.addAll(certificates.alarms());
        }
        return alarms;
    }

    /** A connection whose certificate has lapsed is closed within seconds. Its client may have a renewed one, and wouldn't try that after 401. */
    private static Optional<String> user(NodeCertificates certificates, SSLSession session, String cluster) {
        Optional<String> user = certificates.user(session, cluster);
        if (user.isEmpty() && certificates.hasLapsed(session)) {
            throw HttpErrors.notReady("the certificate of this connection has run out: connect again");
        }
        return user;
    }

    private void renew(NodeCertificates renewed, EpochConfig epoch) {
        if (epoch.members().size() > 1) {
            renewed.notePeers();
        }
        // Each time: certificates also run out, and a handshake may have begun before the files changed.
        gateway.closeConnections(renewed::hasLapsed);
        if (!reloaded.isComplete()) {
            // A disk that hangs would take one worker after the other.
            return;
        }
        reloaded = vertx.executeBlocking(() -> renewed.reload(keys.cluster()), false)
                .onSuccess(changed -> {
                    if (changed) {
                        Future.join(gateway.renew(renewed.forClients()), network.renewCertificates())
                                .onFailure(failure ->
                                        LOG.warn("some connections still use the old certificates", failure));
                    }
                });
    }

    private static void report(RecoveryFinding finding) {
        switch (finding.severity()) {
            case NOTE -> LOG.info("{}", finding);
            case WARNING -> LOG.warn("{}", finding);
            case FAULT -> LOG.error("{}", finding);
        }
    }

    /**
     * Lets another voter lead, if this node does, so that clients need not wait for an election when it stops. Blocks until then, for
     * half a second at most.
     */
    void handOver() {
        Replica<RevisionedReply> leading = replica;
        if (leading == null || leading.status().view().role() != CoreView.Role.LEADING) {
            return;
        }
        Map<Integer, Long> progress = leading.status().view().ackUpTo();
        leading.epoch()
                .voters()
                .filter(voter -> voter.mayLead() && leading.machines().containsKey(voter.node()))
                .filter(voter -> voter.node() != config.node())
                .max(Comparator.comparingLong(voter -> progress.getOrDefault(voter.node(), 0L)))
                .ifPresent(next -> {
                    leading.transferLeadership(next.node(), HAND_OVER).join();
                    int leader = leading.status().view().leader();
                    LOG.info("before the stop, node {} was asked to lead; leader: {}", next.node(), leader);
                });
    }

    /** Closes everything, after the gateway was stopped. If the node failed, nothing more is written. */
    void close() throws Exception {
        vertx.cancelTimer(renewal);
        vertx.cancelTimer(providerKeysTimer);
        if (maintenance != null) {
            maintenance.close();
        }
        network.close().toCompletionStage().toCompletableFuture().join();
        if (replica != null) {
            // The shutdown waits for the apply thread.
            namespace.stopWaitingForSpace();
            awaitShutdown(replica.shutdown());
        }
        surroundings.close();
        if (archiver != null) {
            archiver.close();
        }
        content.close();
        readers.close();
        if (replica != null && replica.isDamaged()) {
            // What is left of the state may be the last copy.
            namespace.closeUnsaved();
        } else if (replica != null && replica.isQuarantined()) {
            // A state that was found to be wrong must not be reused: the next start rebuilds it.
            namespace.abandon();
        } else if (failed.get() || replica == null || service.isInDoubt()) {
            // In doubt, the next start then tries the command again, unless a state without it was saved before.
            namespace.closeUnsaved();
        } else {
            suspicion.confirmed();
            namespace.close();
        }
        runs.shutdown();
        registry.close();
        lock.close();
    }

    /** Never gives up: the directory's lock can't be freed while a write may still reach the disk. {@link NodeRun} has a deadline for the process. */
    private void awaitShutdown(CompletableFuture<Void> shutdown) throws ExecutionException, InterruptedException {
        try {
            shutdown.get(SLOW_SHUTDOWN_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException slow) {
            LOG.warn("node {} still waits for its log or its store; does their disk hang?", config.node());
            shutdown.get();
        }
    }
}
