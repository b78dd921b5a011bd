package io.metroon.csi;

import io.metroon.client.Accounts;
import io.metroon.client.ErrorCode;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonException;
import io.metroon.client.RefusedException;
import io.metroon.client.UnavailableException;
import io.metroon.files.DiskCache;
import io.metroon.fuse.LostChangesException;
import io.metroon.fuse.Mount;
import io.metroon.fuse.kernel.Connection;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One mount with its client, from when this process starts or resumes it until it is unmounted or suspended. Thread-safe. */
final class ServedMount {
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(20);

    final Staging staging;

    private final Clients clients;
    private final Worker.Settings worker;
    private final CountDownLatch tried = new CountDownLatch(1);
    private volatile @Nullable Running running;
    private volatile Accounts.NewToken token;
    private volatile @Nullable Heartbeat heartbeat;
    private volatile boolean refused;
    private volatile boolean hasLostChanges;
    private volatile String obstacle = "is being handed over";

    private boolean givenUp;

    private record Running(Mount mount, MetroonClient client, DiskCache disk) {}

    private interface Opening {
        Mount open(MetroonClient client, Mount.Settings settings, boolean traces) throws IOException;
    }

    ServedMount(Staging staging, Clients clients, Worker.Settings worker) {
        this.staging = staging;
        this.clients = clients;
        this.worker = worker;
        token = staging.token();
    }

    Accounts.NewToken token() {
        return token;
    }

    private Fence fence() {
        return new Fence(clients.own(staging.path()).blocking(), staging.path(), label());
    }

    private String label() {
        return worker.label(staging.directory()) + staging.access().suffix;
    }

    /** Tells other workers of this mount, and requires that none excludes it. */
    void claim() {
        beat(staging.access() == Access.SOLE_WRITER);
        List<String> rivals = fence().rivals();
        if (!rivals.isEmpty()) {
            throw fence().inUse(rivals.get(0));
        }
    }

    /** A new sole writer needs its lease, or it would look dead. */
    private void beat(boolean needsLease) {
        new KeptTokens(worker).keep(token);
        Optional.ofNullable(heartbeat).ifPresent(Heartbeat::stop);
        heartbeat = null;
        Heartbeat next = new Heartbeat(clients.of(staging, token), Fence.heartbeatLabel(label(), staging.path()));
        heartbeat = next;
        if (needsLease) {
            next.acquire();
        } else {
            // Pods must not wait because others have taken all leases. The next beat tries again.
            Refusals.ignore(ErrorCode.ENOSPC, next::acquire);
        }
        next.start(this::mayGoOn, this::onRefusal);
    }

    /** Without users, no revoked token tells it that another worker has taken the volume. */
    private boolean mayGoOn() {
        return token.id() != 0 || fence().rivals().isEmpty();
    }

    Connection start(String description) throws IOException {

        return open((client, settings, traces) -> Mount.startKept(client, settings, this::log, traces, description))
                .connection();
    }

    /**
     * Tries until it serves, has ended, or is left to the next process. A failure may be this process's own, such as a wrong setting, so
     * it is no reason to end the mount.
     */
    synchronized void resume(Connection connection) throws IOException, InterruptedException {
        if (running == null) {
            token = staging.tokenOf(connection);
        }
        while (running == null && !givenUp && !refused && !connection.hasEnded()) {
            try {
                resumeOnce(connection);
            } catch (IOException | MetroonException | CsiException failed) {
                obstacle = "is not resumed yet: " + failed.getMessage();
                log("the mount " + obstacle);
                wait(failed instanceof UnavailableException ? 500 : 3_000);
            } finally {
                tried.countDown();
            }
        }
    }

    private void resumeOnce(Connection connection) throws IOException {
        try {
            beat(false);
        } catch (RefusedException refusal) {
            if (!refusal.is(ErrorCode.EAUTH)) {
                throw refusal;
            }
            // Another cluster would refuse the token too.
            if (!Mount.isRootOf(clients.own(staging.path()), staging.path(), connection)) {
                throw new IOException("the cluster has neither its token nor its directory", refusal);
            }
            if (staging.access().mayBeSole() || !fence().rivals().isEmpty()) {
                onRefusal();
                return;
            }
            replaceToken();
        }
        if (!mayGoOn()) {
            onRefusal();
            return;
        }
        open((client, settings, traces) -> Mount.resume(client, settings, this::log, traces, connection));
        connection.recordToken(Optional.of(token.secret()));
        log("resumed");
        if (staging.access() == Access.UNKNOWN && token.id() != 0) {
            markAsBeating();
        }
    }

    private void markAsBeating() {
        try {
            new MountTokens(Objects.requireNonNull(running)
                            .client()
                            .within(CHECK_TIMEOUT)
                            .blocking())
                    .markAsBeating(staging.path(), label());
        } catch (MetroonException failed) {
            log("other workers can't fence it: " + failed.getMessage());
        }
    }

    /** Others could write all along, so its programs have missed nothing that they rely on. */
    private void replaceToken() {
        Accounts.NewToken revoked = token;
        token = new MountTokens(clients.own(staging.path()).blocking()).create(staging.path(), label(), true);
        try {
            claim();
        } catch (RuntimeException failed) {
            release();
            token = revoked;
            throw failed;
        }
        new KeptTokens(worker).forget(revoked.id());
        log("its token had ended, and is replaced");
    }

    /** A sole writer must never go on, not even from its cache: another may have written since. */
    private void onRefusal() {
        refused = true;
        log("its token was revoked, or another worker has taken the volume");
        if (staging.access().mayBeSole() || token.id() == 0) {
            abort();
        }
    }

    /** Ends it, although programs may still use it. */
    void abort() {
        Running now = running;
        try {
            if (now != null) {
                now.mount().abort();
            }
        } catch (IOException failed) {
            log(failed.toString());
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ends its heartbeat, and its token unless the next process needs that. A pod must be able to end while the cluster is away. */
    void release() {
        Heartbeat last = heartbeat;
        heartbeat = null;
        try {
            if (last != null && isSuspended()) {
                last.stop();
            } else if (last != null) {
                last.end(token.id());
                new KeptTokens(worker).forget(token.id());
            }
        } catch (MetroonException failed) {
            log("its token is not revoked yet: " + failed.getMessage());
        }
    }

    /**
     * Whether a new pod could use it. Asks the cluster.
     *
     * @throws CsiException if this process doesn't serve it yet
     */
    boolean works() {
        Running now = running;
        if (refused || hasLostChanges || (now != null && now.mount().isReadOnlyAfterCrash())) {
            return false;
        }
        if (now == null) {
            throw new CsiException(GrpcStatus.UNAVAILABLE, "the mount of " + staging.path() + " " + obstacle);
        }
        try {
            return Mount.isRootOf(
                    now.client().within(CHECK_TIMEOUT),
                    staging.path(),
                    now.mount().connection());
        } catch (RefusedException revoked) {
            onRefusal();
            return false;
        } catch (IOException closed) {
            return false;
        }
    }

    void giveToGroup(String group, boolean withEntries) {
        new FsGroup(Objects.requireNonNull(running).client().blocking(), group).apply(staging.path(), withEntries);
    }

    private void onFailure(Heartbeat own, String what, Throwable failure) {
        own.saw(failure);
        if (failure instanceof LostChangesException) {
            hasLostChanges = true;
        }
        log(what + ": " + failure);
    }

    private Mount open(Opening opening) throws IOException {
        MountOptions options = new MountOptions(staging.options());
        Heartbeat own = Objects.requireNonNull(heartbeat);
        MetroonClient client = own.client();
        DiskCache disk = DiskCache.NONE;
        try {
            disk = Mount.diskCache(
                    Path.of(System.getProperty("java.io.tmpdir")), options.cacheBytes, worker.heapBytes());
            Mount.Settings settings = new Mount.Settings(
                    staging.path(),
                    staging.directory(),
                    options.flags,
                    Fence.filesLabel(label(), staging.path()),
                    worker.heapBytes(),
                    options.delegates,
                    (what, failure) -> onFailure(own, what, failure),
                    options.staleness,
                    disk);
            Mount mount = opening.open(client, settings.withNumericOwners(), options.traces);
            running = new Running(mount, client, disk);
            return mount;
        } catch (IOException | RuntimeException failed) {
            disk.close();
            throw failed;
        }
    }

    void awaitFirstTry(long untilNanos) throws InterruptedException {
        boolean unused = tried.await(untilNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    /** Returns when this process no longer serves it. See {@link Mount#awaitEnd(Consumer)}. */
    void awaitEnd(Consumer<Throwable> crash) throws IOException {
        Running now = running;
        if (now != null) {
            try {
                now.mount().awaitEnd(crash);
            } finally {

                now.disk().close();
            }
        }
    }

    /** Whether it is left to the next process. */
    synchronized boolean isSuspended() {
        return givenUp;
    }

    /** Whether {@link #suspend} would return false because its changes don't fit. */
    boolean waitsForRoom() {
        Running now = running;
        return now != null
                && !refused
                && !now.mount().isUnmounted()
                && now.mount().waitsForRoom();
    }

    /** False if it still serves. */
    synchronized boolean suspend() {
        Running now = running;
        try {
            if (now != null && !now.mount().isUnmounted()) {
                now.mount().suspend();
            }
            givenUp = now == null || now.mount().isSuspended();
            return true;
        } catch (IOException | MetroonException failed) {
            log("not handed over yet: " + failed.getMessage());
            if (refused) {
                // It can never store its changes, and must not hold up the others.
                abort();
            }
            return refused;
        }
    }

    /** Returns when its changes are stored, or never can be. */
    void awaitStored() throws InterruptedException {
        Thread waiter = new Thread(this::store, "csi-store");
        waiter.setDaemon(true);
        waiter.start();
        while (waiter.isAlive() && !refused) {
            waiter.join(100);
        }
        waiter.interrupt();
    }

    /** A loss is only logged: no repetition of the call would undo it. */
    private void store() {
        Running now = running;
        try {
            if (now != null) {
                now.mount().awaitStored();
            }
        } catch (LostChangesException lost) {
            log(lost.toString());
        }
    }

    void log(String line) {
        worker.log().accept(staging.path() + ": " + line);
    }
}
