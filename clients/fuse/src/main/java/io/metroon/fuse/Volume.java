package io.metroon.fuse;

import io.metroon.client.MetroonClient;
import io.metroon.client.Octets;
import io.metroon.client.Outcome;
import io.metroon.files.OpenFiles;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.KernelCache;
import io.metroon.fuse.kernel.MountPoint;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.WriteCalls;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The parts of one mount, put together. It needs no kernel: {@link Mount} connects it to one. */
final class Volume {
    /** Of the heap, for names and attributes; for data to send; and for data that is read ahead. */
    private static final double NODES_SHARE = 0.25;

    private static final double WRITES_SHARE = 0.2;
    private static final double READS_SHARE = 0.15;
    /** For the pages that open directories have read. */
    private static final double LISTINGS_SHARE = 0.05;
    /** With delegations: for changes to send, and as much for the content of small files. */
    private static final double DELEGATED_SHARE = 0.05;

    /** The feed, the journal, the keeper of delegations, the request for one, and the request for features. */
    private static final int LOOPS = 5;

    final Cache cache;
    final Operations operations;
    private final OpenFiles files;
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

    Volume(
            MetroonClient client,
            Mount.Settings settings,
            Outcome.Done root,
            Owners owners,
            KernelCache notified,
            Host host,
            Feed.Source feed) {
        BiConsumer<String, Throwable> failures = settings.failures();
        ClusterFeatures features = new ClusterFeatures(client.blocking()::features);
        ShortReads kernel = new ShortReads(notified);
        files = OpenFiles.over(
                client,
                new OpenFiles.Settings(settings.label(), share(settings, WRITES_SHARE), share(settings, READS_SHARE)));
        Invalidator invalidator = new Invalidator(kernel, host, files, this::cache, threads, failures);
        cache = new Cache(
                settings.path(),
                root.entry(),
                root.revision(),
                share(settings, NODES_SHARE),
                stat -> owners.allows(stat, 5),
                invalidator);
        delegations = settings.delegates()
                ? new Delegations(
                        client.blocking(),
                        features,
                        cache,
                        new Demand(cache, owners, System::nanoTime),
                        share(settings, DELEGATED_SHARE),
                        failures)
                : null;
        Remote remote = new Remote(
                client.blocking(), features, files, cache, delegations == null ? Unsent.NONE : delegations, failures);
        Inodes inodes = new Inodes(cache, remote, owners);
        FileHandles handles = new FileHandles(cache, remote, inodes, kernel, invalidator);
        FileSystem plain = new FileSystem(
                cache,
                remote,
                inodes,
                handles,
                new OpenDirectories(cache, remote, inodes, share(settings, LISTINGS_SHARE)),
                new ExtendedAttributes(cache, remote, inodes, inodes::update));
        Operations all = plain;
        if (delegations != null) {
            all = new DelegatedFileSystem(
                    plain, new Grants(client.blocking(), cache, delegations, settings.label(), files::lease, threads));
            delegations.start(threads);
        }
        all = new KernelPages(all, new WholeAppends(all.files(), WriteCalls::length), cache, kernel);
        boolean checksRights = owners.servesManyUsers() || settings.flags().contains(MountPoint.Flag.ALLOW_OTHER);
        EarlyOpens guarded =
                new EarlyOpens(new SqliteWal(all.files(), cache, remote, kernel, handles), all, cache, threads);
        KernelChecks checks = new KernelChecks(cache, remote, owners, kernel, checksRights);
        operations = new Exports(new CurrentPaths(all, guarded, inodes, checks, invalidator, host), plain);
        features.follow(threads);
        if (cache.node(Operations.ROOT).isLive()) {
            threads.execute(new Feed(feed, settings.path(), root.revision(), cache, remote, failures));
        }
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
                "delegations",
                delegations == null ? 0 : delegations.all().size(),
                "recalls_total",
                delegations == null ? 0 : delegations.recalls.get());
    }

    private Cache cache() {
        return cache;
    }

    private static long share(Mount.Settings settings, double part) {
        return (long) (settings.heapBytes() * part);
    }

    /** See {@link Mount#close}. */
    synchronized void close() throws LostChangesException {
        try {
            Optional.ofNullable(delegations).flatMap(Delegations::close).ifPresent(found -> loss = found);
            files.close();
        } finally {
            threads.shutdownNow();
        }
        if (loss != null) {
            throw loss;
        }
    }
}
