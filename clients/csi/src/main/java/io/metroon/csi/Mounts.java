package io.metroon.csi;

import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.csi.KernelMounts.Mounted;
import io.metroon.fuse.kernel.Connection;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * The mounts of a worker, during one turn of this process as their server. Thread-safe, with one call at a time for each directory.
 *
 * <p>Each mount has a thread that waits for its end, and then revokes its token. That can be long after it was unstaged, if another mount
 * namespace has a copy. So a directory may have several mounts here, of which the kernel's table shows the newest.
 */
final class Mounts {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Clients clients;
    private final Worker.Settings worker;
    private final Runnable halt;
    private final List<Watched> all = new CopyOnWriteArrayList<>();
    private final AtomicInteger starting = new AtomicInteger();

    /** Keeps a handover from missing a mount that is being started. */
    private final ReadWriteLock handover = new ReentrantReadWriteLock();

    private boolean suspended;

    private record Watched(ServedMount mount, String description, Thread thread) {}

    /** {@code halt} ends the process without its shutdown hooks. */
    Mounts(Clients clients, Worker.Settings worker, Runnable halt) {
        this.clients = clients;
        this.worker = worker;
        this.halt = halt;
    }

    /** Mounts the path, unless the directory has a living mount of it. */
    Staging stage(MetroonPath path, Path directory, List<String> options) throws IOException {
        handover.readLock().lock();
        try {
            Optional<Mounted> present = KernelMounts.at(directory);
            if (present.isPresent() && !present.get().shows(path)) {
                throw new CsiException(
                        GrpcStatus.ALREADY_EXISTS,
                        directory + " has " + present.get().source());
            }
            Optional<ServedMount> living =
                    present.flatMap(ignored -> newestAt(directory)).map(Watched::mount);
            if (suspended || living.filter(mount -> !mount.isServing()).isPresent()) {
                throw new CsiException(GrpcStatus.UNAVAILABLE, "the mount of " + path + " is being handed over");
            }
            return living.isPresent() ? living.get().staging : start(path, directory, options);
        } finally {
            handover.readLock().unlock();
        }
    }

    private Staging start(MetroonPath path, Path directory, List<String> options) throws IOException {
        try {
            if (starting.incrementAndGet() + all.size() > worker.volumesMax()) {
                throw new CsiException(
                        GrpcStatus.RESOURCE_EXHAUSTED,
                        "this worker has its " + worker.volumesMax() + " volumes: raise csi.volumesPerWorker");
            }
            if (!clients.own().stat(path, false).isDirectory()) {
                throw new CsiException(GrpcStatus.FAILED_PRECONDITION, path + " is not a directory");
            }
            KernelMounts.detach(directory);
            Files.createDirectories(directory);
            revokeUnused(directory);
            Staging staging = new Staging(path, directory, options, tokens().create(path, worker.label(directory)));
            ServedMount mount = new ServedMount(staging, clients, worker);
            Connection connection = mount.start(staging.description());
            try {
                worker.keepers().deposit(connection);
            } catch (IOException | RuntimeException unkept) {
                KernelMounts.detach(directory);
                throw unkept;
            } finally {
                watch(mount, connection);
            }
            mount.log("mounted at " + directory);
            return staging;
        } finally {
            starting.decrementAndGet();
        }
    }

    void unstage(Path directory) throws IOException, InterruptedException {
        Optional<Watched> watched = newestAt(directory);
        watched.ifPresent(one -> one.mount().awaitStored());
        KernelMounts.detach(directory);
        if (watched.isPresent()) {
            watched.get().thread().join(TIMEOUT.toMillis());
        } else {
            tidy(() -> revokeUnused(directory));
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

    /** Leaves all mounts to the next process. If one can't be left now, serves them all again and returns false. */
    boolean suspend() throws IOException, InterruptedException {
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
        }
        mount.log("the mount has ended");
        tidy(() -> tokens().revoke(token -> token.id() == mount.staging.token().id()));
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

    private Optional<Watched> newestAt(Path directory) {
        return all.stream()
                .filter(one -> one.mount().staging.directory().equals(directory))
                .reduce((older, newer) -> newer);
    }

    private void revokeUnused(Path directory) {
        String label = worker.label(directory);
        tokens().revoke(token -> token.label().equals(label)
                && all.stream().noneMatch(one -> one.mount().staging.token().id() == token.id()));
    }

    /** A pod must be able to end while the cluster is away. The next mount here, or the deletion of the volume, revokes what is left. */
    private void tidy(Runnable revocation) {
        try {
            revocation.run();
        } catch (MetroonException failed) {
            worker.log().accept("a token is not revoked yet: " + failed.getMessage());
        }
    }

    private MountTokens tokens() {
        return new MountTokens(clients.own().accounts());
    }
}
