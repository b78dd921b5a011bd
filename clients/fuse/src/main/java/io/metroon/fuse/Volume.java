package io.metroon.fuse;

import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonException;
import io.metroon.client.Octets;
import io.metroon.client.ReadMode;
import io.metroon.files.DiskCache;
import io.metroon.files.OpenFiles;
import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Feed;
import io.metroon.fuse.cache.Freshness;
import io.metroon.fuse.cache.Invalidator;
import io.metroon.fuse.delegation.DelegatedFileSystem;
import io.metroon.fuse.delegation.DelegatedRemote;
import io.metroon.fuse.delegation.Delegations;
import io.metroon.fuse.delegation.Grants;
import io.metroon.fuse.delegation.Loss;
import io.metroon.fuse.guard.CurrentPaths;
import io.metroon.fuse.guard.EarlyOpens;
import io.metroon.fuse.guard.GracePeriods;
import io.metroon.fuse.guard.KernelChecks;
import io.metroon.fuse.guard.KernelPages;
import io.metroon.fuse.guard.OpenLimit;
import io.metroon.fuse.guard.ShortReads;
import io.metroon.fuse.guard.SqliteWal;
import io.metroon.fuse.guard.WholeAppends;
import io.metroon.fuse.host.Host;
import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.KernelCache;
import io.metroon.fuse.kernel.MountPoint;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.SharedState;
import io.metroon.fuse.kernel.WriteCalls;
import io.metroon.fuse.plain.BoundedReads;
import io.metroon.fuse.plain.ClusterFeatures;
import io.metroon.fuse.plain.Delegated;
import io.metroon.fuse.plain.Exports;
import io.metroon.fuse.plain.ExtendedAttributes;
import io.metroon.fuse.plain.FileHandles;
import io.metroon.fuse.plain.FileSystem;
import io.metroon.fuse.plain.Identity;
import io.metroon.fuse.plain.Inodes;
import io.metroon.fuse.plain.OpenDirectories;
import io.metroon.fuse.plain.Owners;
import io.metroon.fuse.plain.Reasons;
import io.metroon.fuse.plain.Remote;
import io.metroon.fuse.plain.Request;
import io.metroon.fuse.restart.Descriptors;
import io.metroon.fuse.restart.InheritedNodes;
import io.metroon.fuse.restart.Lanes;
import io.metroon.fuse.restart.Restartable;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The parts of one mount, put together. It needs no kernel: {@link Mount} connects it to one.
 *
 * <p>A request passes {@link Restartable} if the mount outlives its process, the {@linkplain #guarded guards}, then the
 * {@link DelegatedFileSystem} if the mount delegates, and ends in the {@linkplain #plain plain} file system, which asks the cache or the cluster.
 */
final class Volume {
    /** Of the heap, for names and attributes; for data to send; and for data that is read ahead. */
    private static final double NODES_SHARE = 0.31;

    /** Of the default heap this is over 25 MiB, which {@link OpenFiles} needs to write whole chunks. */
    private static final double WRITES_SHARE = 0.19;

    private static final double READS_SHARE = 0.135;

    static final double DISK_INDEX_SHARE = 0.04;
    /** For the pages that open directories have read. */
    private static final double LISTINGS_SHARE = 0.045;
    /** With delegations: for changes to send, and as much for the content of small files. */
    private static final double DELEGATED_SHARE = 0.05;

    /** The feed, the journal, the writes behind it, the two keepers of delegations, the request for one, those for features and for groups, and the ticks. */
    private static final int LOOPS = 9;

    final Cache cache;
    final Operations<Caller> operations;
    private final SharedState state;
    private final Lanes lanes;
    private final OpenFiles files;
    private final Remote remote;
    private final DiskCache disk;
    private final Reasons reasons;
    private final Identity identity;
    private final @Nullable Delegations delegations;
    private final ScheduledExecutorService threads = new ScheduledThreadPoolExecutor(
            Invalidator.THREADS + LOOPS,
            task -> {
                Thread thread = new Thread(task, "fuse-cache");
                thread.setDaemon(true);
                return thread;
            },
            new ThreadPoolExecutor.DiscardPolicy());
    private @Nullable LostChangesException loss;
    private volatile @Nullable Restartable restartable;
    private boolean abandoned;
    private List<String> recordedEndpoints = List.of();

    Volume(
            MetroonClient client,
            Mount.Settings settings,
            MountedRoot root,
            Owners owners,
            KernelCache notified,
            Host host,
            Feed.Source feed,
            SharedState state) {
        this.state = state;
        lanes = new Lanes(client, state);
        BiConsumer<String, Throwable> failures = settings.failures();
        ClusterFeatures features = new ClusterFeatures(client.blocking()::features);
        ShortReads kernel = new ShortReads(notified, host.clock());
        files = OpenFiles.over(
                client,
                new OpenFiles.Settings(settings.label(), share(settings, WRITES_SHARE), share(settings, READS_SHARE)),
                settings.disk(),
                host.clock()::nanos);
        disk = settings.disk();
        Invalidator invalidator = new Invalidator(kernel, host, files, this::cache, threads, failures);
        cache = new Cache(
                settings.path(),
                root.stat(),
                root.revision(),
                share(settings, NODES_SHARE),
                stat -> owners.allows(stat, 5),
                invalidator,
                host.clock(),
                state);
        delegations = settings.delegates()
                ? new Delegations(
                        client,
                        features,
                        cache,
                        owners,
                        Delegations.label(settings.label(), state),
                        share(settings, DELEGATED_SHARE),
                        state,
                        lost -> failures.accept("storing changes", exception(lost)),
                        failures)
                : null;
        DelegatedRemote delegated = delegations == null
                ? null
                : new DelegatedRemote(client.blocking(), features, files, cache, delegations, failures);
        remote = delegated == null ? new Remote(client.blocking(), features, files, cache, failures) : delegated;
        Inodes inodes = new Inodes(cache, remote, owners);
        MetroonClient sure = client.reading(ReadMode.LINEARIZABLE);
        reasons = new Reasons(
                cache,
                remote,
                delegated == null ? Delegated.NOTHING : delegated,
                new Freshness(cache, settings.staleness(), after -> sure.quietSpan(settings.path(), after)));
        identity = new Identity(client.blocking(), owners, cache, settings.staleness(), threads);
        FileSystem plain = plain(inodes, kernel, invalidator, settings);
        Operations<Request> inner = delegations == null
                ? plain
                : new DelegatedFileSystem(
                        plain,
                        new Grants(
                                client,
                                cache,
                                delegations,
                                Delegations.label(settings.label(), state),
                                files::lease,
                                threads),
                        reasons);
        operations = guarded(inner, plain, kernel, invalidator, host, settings);

        if (delegations != null) {
            delegations.start(threads);
        }
        features.follow(threads);
        if (state.isAttached()) {
            var unused = threads.scheduleWithFixedDelay(
                    () -> recordEndpoints(client.discoveredNodes()), 0, 1, TimeUnit.SECONDS);
        }
        if (cache.node(Operations.ROOT).isLive()) {
            threads.execute(new Feed(feed, settings.path(), root.revision(), cache, remote, identity::renew, failures));
        }
    }

    private FileSystem plain(Inodes inodes, KernelCache kernel, Invalidator invalidator, Mount.Settings settings) {
        BoundedReads bounded = new BoundedReads(inodes, reasons, disk);
        return new FileSystem(
                cache,
                remote,
                inodes,
                new FileHandles(cache, remote, inodes, kernel, invalidator, bounded),
                new OpenDirectories(cache, remote, inodes, bounded, share(settings, LISTINGS_SHARE), state),
                new ExtendedAttributes(cache, remote, inodes, reasons, inodes::update));
    }

    /** Each guard wraps the one before it, so a request passes them from the last to the first. */
    private Operations<Caller> guarded(
            Operations<Request> inner,
            FileSystem plain,
            ShortReads kernel,
            Invalidator invalidator,
            Host host,
            Mount.Settings settings) {
        Inodes inodes = plain.inodes();
        boolean checksRights =
                inodes.owners().servesManyUsers() || settings.flags().contains(MountPoint.Flag.ALLOW_OTHER);
        KernelChecks checks = new KernelChecks(cache, plain.remote(), reasons, inodes.owners(), kernel, checksRights);

        GracePeriods periods = new GracePeriods(invalidator::namesDroppedUntil);
        WholeAppends appends = new WholeAppends(inner.files(), WriteCalls::length);
        KernelPages pages = new KernelPages(inner, appends, cache, kernel, periods, invalidator, file -> {
            plain.remote().untold.addPages(file);
            invalidator.lostWrites(file);
        });
        SqliteWal databases = new SqliteWal(pages.files(), cache, plain.remote(), kernel, plain.files());
        EarlyOpens opens = new EarlyOpens(databases, pages, cache, threads);
        // The mounts of one process seldom all have many open files, so one may take more than its share.
        OpenLimit limit = new OpenLimit(Math.max(settings.heapBytes(), host.heapBytes() / 2), settings.failures());
        CurrentPaths paths = new CurrentPaths(pages, opens, inodes, checks, periods, reasons, identity, limit, host);
        host.everyTick(threads, () -> {
            if (!isExpiring()) {
                paths.tick();
            }
        });
        Exports exports = new Exports(paths, inodes, plain.directories());
        if (!state.isAttached()) {
            return exports;
        }
        Restartable outer = new Restartable(
                state,
                lanes,
                new InheritedNodes(cache, plain.remote(), exports, kernel, invalidator),
                plain,
                new Descriptors.Guards(paths, pages, appends, databases));
        restartable = outer;
        var unused = threads.scheduleWithFixedDelay(this::recordOpenFiles, 1, 1, TimeUnit.SECONDS);
        return outer;
    }

    void recordOpenFiles() {
        Objects.requireNonNull(restartable).tick();
    }

    /** The nodes that the command line names may be gone when the next process starts. */
    private void recordEndpoints(List<String> known) {
        if (!known.isEmpty() && !known.equals(recordedEndpoints)) {
            state.put(SharedState.Kind.ENDPOINTS, SharedState.record(String.join("\n", known)));
            recordedEndpoints = known;
        }
    }

    private boolean isExpiring() {
        Restartable outer = restartable;
        return outer != null && outer.isExpiring();
    }

    /** See {@link Mount#isReadOnlyAfterCrash}. */
    boolean isReadOnlyAfterCrash() {
        Restartable outer = restartable;
        return outer != null && outer.isReadOnlyAfterCrash();
    }

    /** Ends the delegations of earlier processes. Until then, even a read of the mounted directory may wait for their recall. */
    static void endDelegations(MetroonClient client, Mount.Settings settings, SharedState state) {
        if (settings.delegates()) {
            if (!state.isSuspended()) {
                // A grant may still be on its way.
                boolean unused = new Lanes(client, state).fence();
            }
            Delegations.endInherited(client, state);
        }
    }

    /** See {@link Restartable#resume}. */
    Optional<List<byte[]>> resume(Consumer<String> log) throws IOException {
        Optional.ofNullable(delegations).ifPresent(Delegations::recover);
        return Objects.requireNonNull(restartable).resume(threads, log);
    }

    /** See {@link Restartable#lostPages}. */
    void lostPages(long handle) {
        Objects.requireNonNull(restartable).lostPages(handle);
    }

    /** See {@link Mount#waitsForRoom}. */
    boolean waitsForRoom() {
        return delegations != null && delegations.waitsForRoom();
    }

    /** See {@link Restartable#prepare}. */
    void prepareToSuspend() {
        Objects.requireNonNull(restartable).prepare();
    }

    /** See {@link Restartable#suspend}. If it returns false or fails, the mount must go on serving. */
    synchronized boolean suspend(List<byte[]> requests) {
        Restartable outer = Objects.requireNonNull(restartable);
        if (!outer.canSuspend()) {
            return false;
        }
        Optional.ofNullable(delegations).ifPresent(Delegations::giveBackAll);
        outer.suspend(requests);
        abandon();
        return true;
    }

    /** Stops without a word to the cluster, as a crash does. */
    synchronized void abandon() {
        abandoned = true;
        state.detach();
        files.abandon();
        threads.shutdownNow();
    }

    private static LostChangesException exception(Loss loss) {
        return new LostChangesException(loss.message(), loss.cause());
    }

    /** The path of a node, or of a name in it, for the log. */
    String show(long node, byte[] name) {
        String last = name.length == 0 ? "" : "/" + Octets.of(name).encoded();
        try {
            return (cache.path(cache.node(node)).encoded() + last).replace("//", "/");
        } catch (ErrnoException forgotten) {
            return "node " + node + last;
        }
    }

    Map<String, Number> counters() {
        return Map.of(
                "cache_bytes",
                cache.bytes(),
                "disk_cache_bytes",
                disk.bytes(),
                "delegations",
                delegations == null ? 0 : delegations.count(),
                "recalls_total",
                delegations == null ? 0 : delegations.recalls());
    }

    private Cache cache() {
        return cache;
    }

    private static long share(Mount.Settings settings, double part) {
        return (long) (settings.heapBytes() * part);
    }

    /** See {@link Mount#awaitStored}. */
    void awaitStored() throws LostChangesException {
        Optional<Loss> lost = Optional.ofNullable(delegations).flatMap(Delegations::awaitStored);
        if (lost.isPresent()) {
            throw exception(lost.get());
        }
        try {
            remote.awaitAbandonedChanges();
        } catch (ErrnoException interrupted) {
            throw new LostChangesException("the wait for the last changes was interrupted", interrupted);
        }
        requireNoUntoldLoss();
    }

    private void requireNoUntoldLoss() throws LostChangesException {
        Restartable outer = restartable;
        List<String> paths = remote.untold.describe(outer == null ? List.of() : outer.untoldLosses());
        if (!paths.isEmpty()) {
            String others = paths.size() == 1 ? "" : " and " + (paths.size() - 1) + " more";
            throw new LostChangesException(
                    "writes to " + paths.get(0) + others + " may be lost, and no program was told", null);
        }
    }

    /** See {@link Mount#close}. */
    synchronized void close() throws LostChangesException {
        if (abandoned) {
            return;
        }
        try {
            Optional.ofNullable(delegations).flatMap(Delegations::close).ifPresent(found -> loss = exception(found));
            files.close();
        } catch (MetroonException unstored) {
            loss = Objects.requireNonNullElseGet(
                    loss,
                    () -> new LostChangesException(
                            "writes to open files may be lost: " + unstored.getMessage(), unstored));
        } finally {
            threads.shutdownNow();
        }
        if (loss != null) {
            throw loss;
        }
        requireNoUntoldLoss();
    }
}
