package io.metroon.csi;

import io.metroon.client.Accounts;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.ErrorCode;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.csi.KernelMounts.Mounted;
import io.metroon.fuse.kernel.Connection;
import io.metroon.fuse.kernel.MountPoint.Flag;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The mounts of a worker, during one turn of this process as their server. Thread-safe, with one call at a time for each directory.
 *
 * <p>Each mount has a thread that waits for its end, and then revokes its token. A mount that can't serve a new pod is replaced, and
 * stays for the pods that have it. So a directory may have several mounts here, of which the kernel's table shows the newest.
 */
final class Mounts {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Clients clients;
    private final Worker.Settings worker;
    private final Duration writerWait;
    private final Runnable halt;
    private final List<Watched> all = new CopyOnWriteArrayList<>();
    private final AtomicInteger starting = new AtomicInteger();

    /** Keeps a handover from missing a mount that is being started. */
    private final ReadWriteLock handover = new ReentrantReadWriteLock();

    private volatile boolean suspended;

    private record Watched(ServedMount mount, String description, Thread thread) {}

    /** What a pod needs. The path of a static volume may be under a tenant's control. */
    record Wanted(MetroonPath path, boolean isStatic, Path directory, List<String> options, Access access) {}

    /** A new mount waits for the writer on another worker up to {@code writerWait}. {@code halt} ends the process without its shutdown hooks. */
    Mounts(Clients clients, Worker.Settings worker, Duration writerWait, Runnable halt) {
        this.writerWait = writerWait;
        this.clients = clients;
        this.worker = worker;
        this.halt = halt;
    }

    /** Mounts the path, unless the directory has a mount of it that works and has the access. */
    ServedMount stage(Wanted wanted) throws IOException, InterruptedException {
        requireTurn(wanted);
        Optional<ServedMount> present = usable(wanted);
        if (present.isPresent()) {
            return present.get();
        }
        clients.requireLogin(wanted.path());
        Fence fence = new Fence(
                clients.own(wanted.path()).blocking(),
                wanted.path(),
                worker.label(wanted.directory()) + wanted.access().suffix);
        fence.clear(writerWait);
        handover.readLock().lock();
        try {
            requireTurn(wanted);
            return start(wanted, fence);
        } finally {
            handover.readLock().unlock();
        }
    }

    private void requireTurn(Wanted wanted) {
        if (suspended) {
            throw new CsiException(GrpcStatus.UNAVAILABLE, "the mount of " + wanted.path() + " is being handed over");
        }
    }

    private Optional<ServedMount> usable(Wanted wanted) throws IOException {
        Optional<Mounted> present = KernelMounts.at(wanted.directory());
        if (present.isPresent() && !present.get().shows(wanted.path())) {
            throw new CsiException(
                    GrpcStatus.ALREADY_EXISTS,
                    wanted.directory() + " has " + present.get().source());
        }
        boolean hasFlags = present.filter(shown ->
                        wanted.access() == Access.READER || !shown.flags().contains(Flag.RO))
                .isPresent();
        Optional<ServedMount> newest = top(wanted.directory())
                .filter(mount -> hasFlags)
                .filter(mount -> mount.staging.access().includes(wanted.access()) && mount.works());
        List<String> options = newest.map(mount -> mount.staging.options()).orElse(wanted.options());
        if (!new MountOptions(options).canShareWith(new MountOptions(wanted.options()))) {
            throw new CsiException(
                    GrpcStatus.ALREADY_EXISTS,
                    "the volume is mounted on this worker with the options " + options + ": stop its pods here first");
        }
        return newest;
    }

    private ServedMount start(Wanted wanted, Fence fence) throws IOException {
        Path directory = wanted.directory();
        try {
            // As the scheduler counts: a volume once, however many mounts it has.
            long others = all.stream()
                    .map(one -> one.mount().staging.directory())
                    .filter(other -> !other.equals(directory))
                    .distinct()
                    .count();
            if (starting.incrementAndGet() + others > worker.volumesMax()) {
                throw new CsiException(
                        GrpcStatus.RESOURCE_EXHAUSTED,
                        "this worker has its " + worker.volumesMax() + " volumes: raise csi.volumesPerWorker");
            }
            revokeUnused(wanted.path(), directory);
            fence.evictRevoked();
            Accounts.NewToken token =
                    new MountTokens(fence.client()).create(wanted.path(), fence.label(), wanted.isStatic());
            ServedMount mount = new ServedMount(
                    new Staging(
                            UUID.randomUUID().toString(),
                            wanted.path(),
                            directory,
                            wanted.options(),
                            wanted.access(),
                            token),
                    clients,
                    worker);
            keep(mount, connect(mount));
            mount.log("mounted at " + directory);
            return mount;
        } finally {
            starting.decrementAndGet();
        }
    }

    private Connection connect(ServedMount mount) throws IOException {
        try {
            mount.claim();
            Path directory = mount.staging.directory();
            KernelMounts.detach(directory);
            Files.createDirectories(directory);
            Files.writeString(topFile(directory), mount.staging.id());
            return mount.start(mount.staging.description());
        } catch (IOException | RuntimeException failed) {
            mount.release();
            throw failed;
        }
    }

    private void keep(ServedMount mount, Connection connection) throws IOException {
        try {
            worker.keepers().deposit(connection);
        } catch (IOException | RuntimeException unkept) {
            KernelMounts.detach(mount.staging.directory());
            throw unkept;
        } finally {
            watch(mount, connection);
        }
    }

    void unstage(Supplier<MetroonPath> path, Path directory) throws IOException, InterruptedException {
        List<Watched> here = at(directory).toList();
        for (Watched one : here) {
            one.mount().awaitStored();
        }
        KernelMounts.detach(directory);
        Files.deleteIfExists(topFile(directory));
        for (Watched one : here) {
            one.thread().join(TIMEOUT.toMillis());
            if (one.thread().isAlive()) {
                // No pod has it any more. A stray copy in another mount namespace must not keep its token, or block the
                // next writer.
                one.mount().abort();
                one.thread().join(TIMEOUT.toMillis());
            }
        }
        try {
            if (here.isEmpty() && !suspended) {
                revokeUnused(path.get(), directory);
            }
        } catch (MetroonException | CsiException failed) {
            // A pod must be able to end while the cluster is away. The controller revokes what is left.
            worker.log().accept("a token is not revoked yet: " + failed.getMessage());
        }
    }

    /** Serves all that the keepers have. Waits a little for them, so that nothing else competes for the processor while pods wait. */
    void resume() throws IOException, InterruptedException {
        List<ServedMount> resumed = new ArrayList<>();
        for (Connection connection : worker.keepers().fetch()) {
            String description = connection.description();
            if (all.stream().anyMatch(one -> one.description().equals(description))) {
                connection.close();
            } else {
                ServedMount mount = new ServedMount(Staging.parse(description), clients, worker);
                watch(mount, connection);
                resumed.add(mount);
            }
        }
        long until = System.nanoTime() + TIMEOUT.toNanos();
        for (ServedMount mount : resumed) {
            mount.awaitFirstTry(until);
        }
    }

    /** Leaves all mounts to the next process. If one can't be left now, goes on serving them all and returns false. */
    boolean suspend() throws IOException, InterruptedException {
        // An attempt that must fail would still pause all other mounts, and cost them their caches.
        List<ServedMount> full = all.stream()
                .map(Watched::mount)
                .filter(ServedMount::waitsForRoom)
                .toList();
        if (!full.isEmpty()) {
            full.forEach(mount -> mount.log("no mount is handed over until this volume has room for its changes:"
                    + " raise its claim's storage, or free the cluster's disks"));
            return false;
        }
        handover.writeLock().lock();
        try {
            Map<Watched, CompletableFuture<Boolean>> results = suspendEach();
            suspended =
                    results.values().stream().filter(CompletableFuture::join).count() == results.size();
            if (!suspended) {
                for (Watched one : results.keySet()) {
                    if (one.mount().isSuspended()) {
                        one.thread().join();
                    }
                }
                resume();
            }
            return suspended;
        } finally {
            handover.writeLock().unlock();
        }
    }

    private Map<Watched, CompletableFuture<Boolean>> suspendEach() {
        Map<Watched, CompletableFuture<Boolean>> results = new HashMap<>();
        all.forEach(one -> results.put(
                one,
                CompletableFuture.supplyAsync(one.mount()::suspend, task -> new Thread(task, "csi-suspend").start())));
        return results;
    }

    private void watch(ServedMount mount, Connection connection) throws IOException {
        Thread thread = new Thread(() -> serve(mount, connection), "csi-mount");
        thread.setDaemon(true);
        all.add(new Watched(mount, connection.description(), thread));
        thread.start();
    }

    private void serve(ServedMount mount, Connection connection) {
        try (connection) {
            try {
                mount.resume(connection);
                mount.awaitEnd(cause -> crash(mount, cause));
            } catch (IOException | InterruptedException | RuntimeException failed) {
                mount.log(failed.toString());
            }
            if (mount.isSuspended()) {
                return;
            }
            connection.end();
        } finally {
            all.removeIf(one -> one.mount().equals(mount));
            mount.release();
        }
        mount.log("the mount has ended");
    }

    /**
     * Only a new process can go on with a broken mount, and the kubelet starts one. The other mounts get a moment for a planned handover, which
     * saves their locks and unstored writes.
     */
    private void crash(ServedMount broken, Throwable cause) {
        try {
            broken.log("this process must end: " + cause);
            // The lock is never released: nothing may start or resume a mount here any more.
            if (handover.writeLock().tryLock(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                CompletableFuture.allOf(suspendEach().values().toArray(CompletableFuture<?>[]::new))
                        .get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException | ExecutionException | TimeoutException failed) {
            worker.log().accept("not all mounts are handed over: " + failed);
        } finally {
            halt.run();
        }
    }

    private Stream<Watched> at(Path directory) {
        return all.stream().filter(one -> one.mount().staging.directory().equals(directory));
    }

    /** Names the mount that the kernel's table shows at a directory, also for the next process. Those of release 0.2.0 have no such file. */
    private Path topFile(Path directory) {
        return worker.directory()
                .resolve("top-" + UUID.nameUUIDFromBytes(directory.toString().getBytes(StandardCharsets.UTF_8)));
    }

    /** Empty if that mount has ended, even if older ones live. */
    private Optional<ServedMount> top(Path directory) throws IOException {
        String id = Files.exists(topFile(directory)) ? Files.readString(topFile(directory)) : "";
        return at(directory)
                .map(Watched::mount)
                .filter(mount -> id.isEmpty() || mount.staging.id().equals(id))
                .reduce((older, newer) -> newer);
    }

    private void revokeUnused(MetroonPath path, Path directory) {
        String place = MountTokens.placeIn(worker.label(directory));
        BlockingMetroonClient driver = clients.own(path).blocking();
        KeptTokens kept = new KeptTokens(worker);
        for (Accounts.Token token : new MountTokens(driver).list()) {
            if (MountTokens.placeIn(token.label()).equals(place)
                    && at(directory).noneMatch(one -> one.mount().token().id() == token.id())) {
                kept.secret(token.id())
                        .ifPresent(secret -> clients.revokeWithItself(new Accounts.NewToken(token.id(), secret)));
                Refusals.ignore(ErrorCode.ENOENT, () -> driver.accounts().revokeToken(token.id()));
                kept.forget(token.id());
            }
        }
    }
}
