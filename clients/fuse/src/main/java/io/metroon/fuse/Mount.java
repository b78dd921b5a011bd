package io.metroon.fuse;

import io.metroon.client.Accounts;
import io.metroon.client.ErrorCode;
import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.RefusedException;
import io.metroon.client.UnavailableException;
import io.metroon.files.DiskCache;
import io.metroon.fuse.host.Clock;
import io.metroon.fuse.host.Host;
import io.metroon.fuse.kernel.Activity;
import io.metroon.fuse.kernel.Connection;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.KernelCache;
import io.metroon.fuse.kernel.MountPoint;
import io.metroon.fuse.kernel.MountPoint.Flag;
import io.metroon.fuse.kernel.Session;
import io.metroon.fuse.kernel.SharedState;
import io.metroon.fuse.kernel.StandIn;
import io.metroon.fuse.linux.LocalIds;
import io.metroon.fuse.plain.Inodes;
import io.metroon.fuse.plain.Owners;
import io.metroon.fuse.restart.Restartable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A directory of the namespace that is mounted on this machine. It uses the client until it has ended. */
public final class Mount {

    /** More than the requests that a session serves at once. */
    private static final int CONNECTIONS_MAX = 1_024;

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(15);
    /** A pause for a handover that has not become quiet ends, and the next may take twice as long. */
    private static final Duration FIRST_PAUSE = Duration.ofMillis(250);

    private static final int PAUSES_MAX = 7;
    private static final String TOO_OLD =
            "the mount needs a cluster at feature level 11: upgrade all nodes, or use --webdav";

    private final MetroonClient client;
    private final Settings settings;
    private final Owners owners;
    private final Activity activity;
    private volatile @Nullable Volume volume;
    private volatile @Nullable Session session;
    private volatile @Nullable Connection connection;
    private volatile boolean suspended;
    private volatile long rootInode;
    private boolean closed;
    private CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();

    /**
     * What to mount, where and how.
     *
     * @param directory absolute, without symlinks
     * @param label what operators see of this mount in the list of leases
     * @param heapBytes the heap that the mount has; its caches and buffers take 71 % of it at most, with delegations 81 %.
     *     It also bounds the open files
     * @param delegates whether to take delegations
     * @param failures is told why a program has got EIO, and of other trouble
     * @param staleness how old the cache may be that answers opens for reading; zero if each asks the cluster
     * @param disk for copies of the files that are read, from {@link #diskCache}. The caller closes it
     * @param numericOwners whether to store owners as numbers, except root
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
            DiskCache disk,
            boolean numericOwners) {
        /** Of a mount that stores owners by their local names. */
        public Settings(
                MetroonPath path,
                Path directory,
                Set<Flag> flags,
                String label,
                long heapBytes,
                boolean delegates,
                BiConsumer<String, Throwable> failures,
                Duration staleness,
                DiskCache disk) {
            this(path, directory, flags, label, heapBytes, delegates, failures, staleness, disk, false);
        }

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

        public Settings withNumericOwners() {
            return new Settings(path, directory, flags, label, heapBytes, delegates, failures, staleness, disk, true);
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

    private Mount(
            MetroonClient client, Settings settings, Consumer<String> log, boolean traces, SharedState inherited) {
        activity = new Activity(
                (node, name) -> Objects.requireNonNull(volume).show(node, name), log, traces, Clock.SYSTEM::nanos);
        this.client = client;
        this.settings = settings;
        Accounts.Caller caller = client.blocking().accounts().caller();
        owners = new Owners(
                caller,
                LocalIds.geteuid(),
                LocalIds.getegid(),
                Clock.SYSTEM,
                settings.numericOwners(),
                servedManyUsers(inherited).orElse(caller.superuser() && LocalIds.geteuid() == 0));
    }

    /** Empty if no process has told. */
    private static Optional<Boolean> servedManyUsers(SharedState state) {
        return state.words(SharedState.Kind.MANY_USERS, 0).stream().findFirst().map(many -> many != 0);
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
        Mount mount = new Mount(client, settings, log, traces, SharedState.NONE);
        mount.serve(root, null);
        return mount;
    }

    /** The same without a log of requests. */
    public static Mount start(MetroonClient client, Settings settings) throws IOException {
        return start(client, settings, line -> {}, false);
    }

    /** The same for a mount that outlives this process, once a keeper has its {@link #connection}. The description is for the next one. */
    public static Mount startKept(
            MetroonClient client, Settings settings, Consumer<String> log, boolean traces, String description)
            throws IOException {
        Outcome.Done root = root(client, settings.path());
        Mount mount = new Mount(client, settings, log, traces, SharedState.NONE);
        mount.serve(root, description);
        return mount;
    }

    /**
     * Goes on with the mount of a process that has suspended it or has crashed, with the same settings. After a {@link MetroonException} it can
     * be called again.
     *
     * @throws IOException if this process can't go on. After a crash the connection is ended; a suspended mount stays for another try
     */
    public static Mount resume(
            MetroonClient client, Settings settings, Consumer<String> log, boolean traces, Connection connection)
            throws IOException {
        SharedState inherited = readable(connection);
        boolean crashed = !inherited.isSuspended();
        Mount mount = new Mount(client, settings, log, traces, inherited);
        try {
            mount.takeOver(connection, log);
            return mount;
        } catch (IOException | RuntimeException failed) {
            Optional.ofNullable(mount.volume).ifPresent(Volume::abandon);
            Optional.ofNullable(mount.session).ifPresent(Session::close);
            if (failed instanceof IOException && crashed) {
                connection.end();
            }
            connection.stopServing();
            throw failed;
        }
    }

    private static SharedState readable(Connection kept) throws IOException {
        try {
            return kept.state();
        } catch (IOException ofALaterRelease) {
            kept.end();
            throw ofALaterRelease;
        }
    }

    private void takeOver(Connection kept, Consumer<String> log) throws IOException {
        Volume.endDelegations(client, settings, kept.state());
        MountedRoot root = inheritedRoot(client, settings.path(), kept.state());
        SharedState state = kept.serve(client.timeout());
        Session inherited = kept.session();
        session = inherited;
        connection = kept;
        Volume made = assemble(inherited, inherited.connect(false, state), root, state);
        Optional<List<byte[]>> requests = StandIn.during(kept, state, () -> made.resume(log));
        StandIn.replay(state, made.operations, made::lostPages);
        if (requests.isEmpty()) {
            inherited.resend();
        }
        ended = inherited.serve(made.operations, activity, settings.failures(), requests.orElse(List.of()));
    }

    /**
     * Checks that this process finds the directory of a mount that it is to {@linkplain #resume resume}, and may use its open files. Call it before the process that serves is asked to yield.
     *
     * @throws IOException if it doesn't. The connection goes on
     */
    public static void requireResumable(MetroonClient client, MetroonPath path, Connection connection)
            throws IOException {
        SharedState state = connection.state();
        requireServable(
                client,
                inheritedRoot(client, path, state),
                path,
                servedManyUsers(state).orElse(false));
        for (long lease : Restartable.leases(state)) {
            if (client.blocking()
                                    .batch(List.of(new LeaseOperation.Renew(lease)))
                                    .get(0)
                            instanceof Outcome.Failed failed
                    && failed.cause() instanceof RefusedException refused
                    && refused.is(ErrorCode.EPERM)) {
                throw new IOException("files are open with a token of another user or path", refused);
            }
        }
    }

    /**
     * Checks that the login of another client finds the mounted directory, and is a superuser's if this mount needs that.
     *
     * @throws IOException if not
     */
    public void requireServable(MetroonClient other) throws IOException {
        requireServable(
                other,
                MountedRoot.inherited(other, settings.path(), rootInode),
                settings.path(),
                owners.servesManyUsers());
    }

    private static void requireServable(MetroonClient client, MountedRoot root, MetroonPath path, boolean manyUsers)
            throws IOException {
        if (!root.isThere()) {
            throw new IOException(path + " is no longer the directory that was mounted");
        }
        if (manyUsers && !client.blocking().accounts().caller().superuser()) {
            throw new IOException("the mount serves all local users, which needs a superuser's token");
        }
    }

    /** Tells the next process the token of this one. Does nothing unless the mount outlives this process, which serves it. */
    public void recordToken(Optional<String> token) {
        Optional.ofNullable(connection).ifPresent(kept -> kept.recordToken(token));
    }

    /** Whether a path leads this client to the directory that a connection has mounted. */
    public static boolean isRootOf(MetroonClient client, MetroonPath path, Connection connection) throws IOException {
        return inheritedRoot(client, path, connection.state()).isThere();
    }

    private static MountedRoot inheritedRoot(MetroonClient client, MetroonPath path, SharedState state) {
        return MountedRoot.inherited(
                client, path, state.first(SharedState.Kind.ROOT).orElseThrow().getLong());
    }

    /** Of a mount that outlives this process. */
    public Connection connection() {
        return Objects.requireNonNull(connection);
    }

    /**
     * Stores all changes, and leaves the mount to the next process. Programs wait until that has {@linkplain #resume resumed} it. Does nothing if
     * the mount has ended.
     *
     * @throws IOException if requests or changes wait for the cluster, or the session is broken. This process then goes on serving
     */
    public synchronized void suspend() throws IOException {
        try {
            for (int pauses = 0; !closed && !ended.isDone(); pauses++) {
                if (pauses == PAUSES_MAX) {
                    throw new IOException("can't hand " + settings.directory() + " over: requests are waiting");
                }
                suspendWithin(FIRST_PAUSE.multipliedBy(1L << pauses));
            }
            if (isBroken() && !closed) {
                throw new IOException("can't hand " + settings.directory() + " over: a thread has failed");
            }
        } catch (ErrnoException | MetroonException failed) {
            throw new IOException("can't hand " + settings.directory() + " over: " + failed.getMessage(), failed);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    /** Whether a full quota or disk keeps changes of a delegation from being stored. Then {@link #suspend} fails. */
    public boolean waitsForRoom() {
        Volume parts = volume;
        return parts != null && parts.waitsForRoom();
    }

    private void suspendWithin(Duration timeout) throws IOException, InterruptedException {
        Session serving = Objects.requireNonNull(session);
        Volume parts = Objects.requireNonNull(volume);
        parts.prepareToSuspend();
        try {
            suspended = serving.pause(timeout).filter(parts::suspend).isPresent();
        } finally {
            if (!suspended) {
                serving.proceed();
            }
        }
        if (suspended) {
            serving.close();
            connection().close();
            // Frees the cache, since this process may have to resume the mount itself.
            volume = null;
            session = null;
        } else {
            TimeUnit.NANOSECONDS.sleep(FIRST_PAUSE.toNanos());
        }
    }

    /** Ends a kept mount without a word to the cluster, which refuses it. What is not stored is lost, and programs get ENOTCONN. */
    public synchronized void abort() throws IOException, InterruptedException {
        Session serving = session;
        if (serving == null || ended.isDone()) {
            return;
        }
        var unused = serving.pause(Duration.ofSeconds(1));
        Objects.requireNonNull(volume).abandon();
        connection().end();
        serving.abort();
    }

    private boolean isBroken() {
        return ended.isCompletedExceptionally() && !suspended;
    }

    public boolean isSuspended() {
        return suspended;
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

    private void serve(Outcome.Done root, @Nullable String description) throws IOException {
        Set<Flag> flags = EnumSet.noneOf(Flag.class);
        flags.addAll(settings.flags());
        if (owners.servesManyUsers()) {
            flags.add(Flag.ALLOW_OTHER);
        }
        if (flags.contains(Flag.ALLOW_OTHER)) {
            flags.add(Flag.DEFAULT_PERMISSIONS);
        }
        MountPoint point = new MountPoint(settings.directory());
        Session mounted = point.mount("metroon:" + settings.path().encoded(), flags);
        session = mounted;
        try {
            SharedState state = SharedState.NONE;
            if (description != null) {
                connection = Connection.of(mounted, settings.heapBytes(), description);
                state = connection().serve(client.timeout());
                state.add(
                        SharedState.Kind.ROOT,
                        SharedState.record("", root.entry().inode()));
            }
            Volume made = assemble(
                    mounted,
                    mounted.connect(flags.contains(Flag.DEFAULT_PERMISSIONS), state),
                    MountedRoot.of(root),
                    state);
            ended = mounted.serve(made.operations, activity, settings.failures(), List.of());
        } catch (IOException | RuntimeException failed) {
            mounted.close();
            Optional.ofNullable(connection).ifPresent(Connection::end);
            point.unmount(true);
            throw failed;
        }
    }

    private Volume assemble(Session serving, KernelCache kernel, MountedRoot root, SharedState state) {
        if (servedManyUsers(state).isEmpty()) {
            state.add(SharedState.Kind.MANY_USERS, SharedState.record("", owners.servesManyUsers() ? 1 : 0));
        }
        rootInode = root.stat().inode();
        Volume made = new Volume(
                client,
                settings,
                root,
                owners,
                kernel,
                new Host.Linux(settings.directory(), serving),
                client::watch,
                state);
        volume = made;
        return made;
    }

    /** The counters, in the text format of Prometheus. */
    public String counters() {
        Map<String, Number> all = new TreeMap<>(activity.counters());
        Optional.ofNullable(volume).map(Volume::counters).ifPresent(all::putAll);
        all.put("round_trips_total", client.requestsSent());
        return all.entrySet().stream()
                .map(one -> "metroon_mount_" + one.getKey() + " " + one.getValue() + "\n")
                .collect(Collectors.joining());
    }

    /** Whether the kernel has ended the mount. */
    public boolean isUnmounted() {
        return ended.isDone() && !ended.isCompletedExceptionally() && !suspended;
    }

    /** Whether it is read-only, or a file unreadable, because a crash has lost writes, and their program has closed the file without being told. */
    public boolean isReadOnlyAfterCrash() {
        Volume parts = volume;
        return parts != null && parts.isReadOnlyAfterCrash();
    }

    /** Waits until the changes that delegations have answered so far are stored, however long the cluster is away, and until those of killed programs have ended. */
    public void awaitStored() throws LostChangesException {
        Volume parts = volume;
        if (parts != null) {
            parts.awaitStored();
        }
    }

    /** Waits until the directory is unmounted, and then sends what is left and ends the lease; or until the mount is suspended. */
    public void awaitEnd() throws IOException {
        awaitEnd(cause -> {});
    }

    /**
     * The same for a process that another one can replace.
     *
     * @param crash gets what has broken the {@link Session}, if another process can go on. It must halt this process, whose other threads still
     *     serve. Otherwise, or if it returns, the mount ends
     */
    public void awaitEnd(Consumer<Throwable> crash) throws IOException {
        Session serving = session;
        if (serving == null) {
            return;
        }
        try {
            ended.join();
        } catch (CompletionException broken) {
            if (connection != null && !suspended && serving.canResend()) {
                crash.accept(Objects.requireNonNull(broken.getCause()));
            }
            throw new IOException("the connection to the kernel has failed: " + broken.getCause(), broken);
        } finally {
            try {
                close();
            } finally {
                if (isBroken()) {
                    abortBroken(serving);
                } else {
                    serving.close();
                }
            }
        }
    }

    /** Throws nothing, which would hide why the session broke, or that changes are lost. */
    private void abortBroken(Session serving) {
        try {
            serving.abort();
        } catch (IOException failed) {
            settings.failures().accept("aborting the mount", failed);
        }
    }

    /**
     * Sends what is buffered and ends the leases. Programs that still have files open get errors. Idempotent, and does nothing after {@link #suspend}.
     *
     * @throws LostChangesException if the mount has ever lost changes of a delegation, or has lost writes of which no program was told
     */
    public synchronized void close() throws LostChangesException {
        closed = true;
        Optional.ofNullable(connection).ifPresent(Connection::end);
        if (!suspended) {
            Objects.requireNonNull(volume).close();
        }
    }
}
