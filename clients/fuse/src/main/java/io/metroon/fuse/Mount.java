package io.metroon.fuse;

import io.metroon.client.ErrorCode;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.RefusedException;
import io.metroon.client.UnavailableException;
import io.metroon.files.DiskCache;
import io.metroon.fuse.host.Clock;
import io.metroon.fuse.host.Host;
import io.metroon.fuse.kernel.Activity;
import io.metroon.fuse.kernel.KernelCache;
import io.metroon.fuse.kernel.MountPoint;
import io.metroon.fuse.kernel.MountPoint.Flag;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.Session;
import io.metroon.fuse.linux.LocalIds;
import io.metroon.fuse.plain.Inodes;
import io.metroon.fuse.plain.Owners;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A directory of the namespace that is mounted on this machine. It uses the client until it has ended. */
public final class Mount {

    /** More than the requests that a session serves at once. */
    private static final int CONNECTIONS_MAX = 1_024;

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(15);
    private static final String TOO_OLD =
            "the mount needs a cluster at feature level 11: upgrade all nodes, or use --webdav";

    private final MetroonClient client;
    private final Settings settings;
    private final Owners owners;
    private final Activity activity;
    private volatile @Nullable Volume volume;
    private CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();

    /**
     * What to mount, where and how.
     *
     * @param directory absolute, without symlinks
     * @param label what operators see of this mount in the list of leases
     * @param heapBytes the heap that the mount has; its caches and buffers take 71 % of it at most, with delegations 81 %
     * @param delegates whether to take delegations
     * @param failures is told why a program has got EIO, and of other trouble
     * @param staleness how old the cache may be that answers opens for reading; zero if each asks the cluster
     * @param disk for copies of the files that are read, from {@link #diskCache}. The caller closes it
     */
    public record Settings(
            MetroonPath path,
            Path directory,
            Set<Flag> flags,
            String label,
            long heapBytes,
            boolean delegates,
            BiConsumer<String, Throwable> failures,
            Duration staleness,
            DiskCache disk) {
        /** Of a mount without a disk cache, whose opens ask the cluster. */
        public Settings(
                MetroonPath path,
                Path directory,
                Set<Flag> flags,
                String label,
                long heapBytes,
                boolean delegates,
                BiConsumer<String, Throwable> failures) {
            this(path, directory, flags, label, heapBytes, delegates, failures, Duration.ZERO, DiskCache.NONE);
        }
    }

    /** A disk cache of so many bytes, for a mount with this heap. */
    public static DiskCache diskCache(Path directory, long bytes, long heapBytes) throws IOException {
        return bytes == 0
                ? DiskCache.NONE
                : DiskCache.in(directory, bytes, (long) (heapBytes * Volume.DISK_INDEX_SHARE));
    }

    /**
     * The client for a mount. Each call has its own request and connection, so that one which waits for a recall holds up no other. Nothing that
     * the mount does when a future completes can block, so an answer goes straight to its thread.
     */
    public static MetroonClient client(MetroonClient.Builder builder) {
        return builder.batchedRequestsMax(0)
                .connectionsMax(CONNECTIONS_MAX)
                .executor(Runnable::run)
                .build();
    }

    private Mount(MetroonClient client, Settings settings, Consumer<String> log, boolean traces) {
        activity = new Activity(
                (node, name) -> Objects.requireNonNull(volume).show(node, name), log, traces, Clock.SYSTEM::nanos);
        this.client = client;
        this.settings = settings;
        owners =
                new Owners(client.blocking().accounts().caller(), LocalIds.geteuid(), LocalIds.getegid(), Clock.SYSTEM);
    }

    /**
     * Mounts, and returns when programs can use the directory. Ask {@link MountPoint#missing} first.
     *
     * @param client from {@link #client}
     * @param log gets a line for each slow request
     * @param traces whether it gets one for every request
     * @throws IOException if the path is no directory, the cluster is too old, or the kernel refuses
     */
    public static Mount start(MetroonClient client, Settings settings, Consumer<String> log, boolean traces)
            throws IOException {
        Outcome.Done root = root(client, settings.path());
        Mount mount = new Mount(client, settings, log, traces);
        mount.serve(root);
        return mount;
    }

    /** The same without a log of requests. */
    public static Mount start(MetroonClient client, Settings settings) throws IOException {
        return start(client, settings, line -> {}, false);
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
            if (refused.is(ErrorCode.ESTALE)) {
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
                    flags.contains(Flag.DEFAULT_PERMISSIONS),
                    kernel -> fileSystem(session, kernel, root),
                    activity,
                    settings.failures());
        } catch (IOException | RuntimeException failed) {
            point.unmount(true);
            throw failed;
        }
    }

    private Operations fileSystem(Session session, KernelCache kernel, Outcome.Done root) {
        Volume made = new Volume(
                client, settings, root, owners, kernel, new Host.Linux(settings.directory(), session), client::watch);
        volume = made;
        return made.operations;
    }

    /** The counters, in the text format of Prometheus. */
    public String counters() {
        Map<String, Number> all = new TreeMap<>(activity.counters());
        all.putAll(Objects.requireNonNull(volume).counters());
        all.put("round_trips_total", client.requestsSent());
        return all.entrySet().stream()
                .map(one -> "metroon_mount_" + one.getKey() + " " + one.getValue() + "\n")
                .collect(Collectors.joining());
    }

    /** Whether the kernel has ended the mount. */
    public boolean isUnmounted() {
        return ended.isDone() && !ended.isCompletedExceptionally();
    }

    /** Waits until the changes that delegations have answered so far are stored, however long the cluster is away. */
    public void awaitStored() throws LostChangesException {
        Objects.requireNonNull(volume).awaitStored();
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
     * @throws LostChangesException if the mount has ever lost changes
     */
    public void close() throws LostChangesException {
        Objects.requireNonNull(volume).close();
    }
}
