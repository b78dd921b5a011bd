package io.metroon.fuse;

import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.RefusedException;
import io.metroon.client.UnavailableException;
import io.metroon.files.OpenFiles;
import io.metroon.fuse.kernel.KernelCache;
import io.metroon.fuse.kernel.MountPoint;
import io.metroon.fuse.kernel.MountPoint.Flag;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.Session;
import io.metroon.fuse.linux.LocalIds;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A directory of the namespace that is mounted on this machine. It uses the client until it has ended. */
public final class Mount {
    /** Of the heap, for names and attributes; for data to send; and for data that is read ahead. */
    private static final double NODES_SHARE = 0.25;

    private static final double WRITES_SHARE = 0.2;
    private static final double READS_SHARE = 0.15;
    /** With delegations: for changes to send, and as much for the content of small files. */
    private static final double DELEGATED_SHARE = 0.05;

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(15);
    private static final String TOO_OLD =
            "the mount needs a cluster at feature level 11: upgrade all nodes, or use --webdav";

    private final MetroonClient client;
    private final Settings settings;
    private final Owners owners;
    private final OpenFiles files;
    private final ScheduledExecutorService threads =
            Executors.newScheduledThreadPool(Invalidator.THREADS + 1, daemons("fuse-cache"));
    private volatile @Nullable Delegations delegations;
    private @Nullable LostChangesException loss;
    private CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();

    /**
     * What to mount, where and how.
     *
     * @param directory absolute, without symlinks
     * @param label what operators see of this mount in the list of leases
     * @param heapBytes the heap that the mount has; its caches and buffers take 60 % of it at most, with delegations 70 %
     * @param delegates whether to take delegations. The client must then send each call in a request of its own: a call that waits for
     *     a recall must not hold up those that answer it
     * @param failures is told why a program has got EIO, and of other trouble
     */
    public record Settings(
            MetroonPath path,
            Path directory,
            Set<Flag> flags,
            String label,
            long heapBytes,
            boolean delegates,
            BiConsumer<String, Throwable> failures) {}

    private Mount(MetroonClient client, Settings settings) {
        this.client = client;
        this.settings = settings;
        owners = new Owners(client.blocking().accounts().caller(), LocalIds.geteuid(), LocalIds.getegid());
        files = OpenFiles.over(
                client, new OpenFiles.Settings(settings.label(), share(WRITES_SHARE), share(READS_SHARE)));
    }

    private static ThreadFactory daemons(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    private long share(double part) {
        return (long) (settings.heapBytes() * part);
    }

    /**
     * Mounts, and returns when programs can use the directory. Ask {@link MountPoint#missing} first.
     *
     * @throws IOException if the path is no directory, the cluster is too old, or the kernel refuses
     */
    public static Mount start(MetroonClient client, Settings settings) throws IOException {
        Outcome.Done root = root(client, settings.path());
        Mount mount = new Mount(client, settings);
        mount.serve(root);
        return mount;
    }

    private static Outcome.Done root(MetroonClient client, MetroonPath path) throws IOException {
        Outcome.Done root = client.blocking().execute(new Operation.GetStat(path, false));
        if (!root.entry().isDirectory()) {
            throw new IOException(path + ": not a directory of the namespace");
        }
        try {
            // An older node ignores an anchor or refuses it. No inode has this number. Not the directory itself:
            // a token that is limited to it is told nothing about the name that leads there.
            client.within(PROBE_TIMEOUT)
                    .blocking()
                    .execute(new Operation.GetStat(path.resolve("probe").ofInode(Inodes.SIZE_MAX), false));
        } catch (RefusedException refused) {
            if (refused.code().equals("ESTALE")) {
                return root;
            }
            if (refused.isForbidden()) {
                throw new IOException(path + ": permission denied", refused);
            }
        } catch (UnavailableException upgrading) {
            throw new IOException(TOO_OLD + " (" + upgrading.getMessage() + ")", upgrading);
        }
        throw new IOException(TOO_OLD);
    }

    private void serve(Outcome.Done root) throws IOException {
        Set<Flag> flags = EnumSet.noneOf(Flag.class);
        flags.addAll(settings.flags());
        if (owners.servesManyUsers()) {
            flags.add(Flag.ALLOW_OTHER);
        }
        if (flags.contains(Flag.ALLOW_OTHER)) {
            flags.add(Flag.DEFAULT_PERMISSIONS);
        }
        MountPoint point = new MountPoint(settings.directory());
        Session session = point.mount("metroon:" + settings.path().encoded(), flags);
        try {
            ended = session.start(
                    flags.contains(Flag.DEFAULT_PERMISSIONS), kernel -> fileSystem(kernel, root), settings.failures());
        } catch (IOException | RuntimeException failed) {
            point.unmount(true);
            throw failed;
        }
    }

    private Operations fileSystem(KernelCache kernel, Outcome.Done root) {
        AtomicReference<Cache> made = new AtomicReference<>();
        Invalidator invalidator =
                new Invalidator(kernel, files, () -> Objects.requireNonNull(made.get()), threads, settings.failures());
        MetroonPath path = settings.path();
        Cache cache = new Cache(
                path, root.entry(), root.revision(), share(NODES_SHARE), stat -> owners.allows(stat, 5), invalidator);
        made.set(cache);
        Delegations held = new Delegations(
                client.blocking(), cache, settings.label(), share(DELEGATED_SHARE), settings.failures());
        delegations = held;
        if (settings.delegates()) {
            held.start(daemons("fuse-delegations"));
        }
        Remote remote = new Remote(client.blocking(), files, cache, held, settings.failures());
        if (cache.node(Operations.ROOT).isLive()) {
            threads.execute(new Feed(client, path, root.revision(), cache, remote, settings.failures()));
        }
        Inodes inodes = new Inodes(cache, remote, owners, new LocalChanges(cache, held, owners));
        FileHandles handles = new FileHandles(cache, remote, inodes, kernel, invalidator);
        return new FileSystem(
                cache,
                remote,
                inodes,
                settings.delegates() ? new DelegatedFiles(cache, inodes, held, handles, invalidator) : handles,
                new OpenDirectories(cache, remote, inodes),
                new ExtendedAttributes(cache, remote, inodes));
    }

    /** Whether the kernel has ended the mount. */
    public boolean isUnmounted() {
        return ended.isDone() && !ended.isCompletedExceptionally();
    }

    /** Waits until the directory is unmounted. Then sends what is left, and ends the lease. */
    public void awaitEnd() throws IOException {
        try {
            ended.join();
        } catch (CompletionException broken) {
            throw new IOException("the connection to the kernel has failed: " + broken.getCause(), broken);
        } finally {
            close();
        }
    }

    /**
     * Sends what is buffered and ends the leases. Programs that still have files open get errors. Idempotent.
     *
     * @throws LostChangesException for a loss that no fsync has reported
     */
    public synchronized void close() throws LostChangesException {
        Optional.ofNullable(delegations).flatMap(Delegations::close).ifPresent(found -> loss = found);
        files.close();
        if (loss != null) {
            throw loss;
        }
    }
}
