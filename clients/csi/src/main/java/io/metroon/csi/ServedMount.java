package io.metroon.csi;

import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonException;
import io.metroon.client.RefusedException;
import io.metroon.files.DiskCache;
import io.metroon.fuse.LostChangesException;
import io.metroon.fuse.Mount;
import io.metroon.fuse.kernel.Connection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One mount with its client, from when this process starts or resumes it until it is unmounted or suspended. Thread-safe. */
final class ServedMount {
    final Staging staging;

    private final Clients clients;
    private final Worker.Settings worker;
    private final CountDownLatch tried = new CountDownLatch(1);
    private volatile @Nullable Running running;
    private boolean givenUp;

    private record Running(Mount mount, MetroonClient client, DiskCache disk) {}

    private interface Opening {
        Mount open(MetroonClient client, Mount.Settings settings, boolean traces) throws IOException;
    }

    ServedMount(Staging staging, Clients clients, Worker.Settings worker) {
        this.staging = staging;
        this.clients = clients;
        this.worker = worker;
    }

    Connection start(String description) throws IOException {
        return open((client, settings, traces) -> Mount.startKept(client, settings, this::log, traces, description))
                .connection();
    }

    /** Tries for as long as the cluster is away, or until {@link #suspend}. */
    synchronized void resume(Connection connection) throws IOException, InterruptedException {
        while (running == null && !givenUp) {
            try {
                open((client, settings, traces) -> Mount.resume(client, settings, this::log, traces, connection));
                log("resumed");
            } catch (RefusedException forGood) {
                throw forGood;
            } catch (MetroonException away) {
                log("not resumed yet: " + away.getMessage());
                wait(500);
            } finally {
                tried.countDown();
            }
        }
    }

    private Mount open(Opening opening) throws IOException {
        MountOptions options = new MountOptions(staging.options());
        MetroonClient client = clients.of(staging);
        DiskCache disk = DiskCache.NONE;
        try {
            disk = Mount.diskCache(
                    Path.of(System.getProperty("java.io.tmpdir")), options.cacheBytes, worker.heapBytes());
            Mount.Settings settings = new Mount.Settings(
                    staging.path(),
                    staging.directory(),
                    options.flags,
                    worker.label(staging.directory()),
                    worker.heapBytes(),
                    options.delegates,
                    (what, failure) -> log(what + ": " + failure),
                    options.staleness,
                    disk);
            Mount mount = opening.open(client, settings.withNumericOwners(), options.traces);
            running = new Running(mount, client, disk);
            return mount;
        } catch (IOException | RuntimeException failed) {
            client.close();
            disk.close();
            throw failed;
        }
    }

    void awaitFirstTry(long untilNanos) throws InterruptedException {
        boolean unused = tried.await(untilNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    boolean isServing() {
        return running != null;
    }

    /** Returns when this process no longer serves it. See {@link Mount#awaitEnd(Consumer)}. */
    void awaitEnd(Consumer<Throwable> crash) throws IOException {
        Running now = running;
        if (now != null) {
            try {
                now.mount().awaitEnd(crash);
            } finally {
                now.client().close();
                now.disk().close();
            }
        }
    }

    /** Whether it is left to the next process. */
    synchronized boolean isSuspended() {
        return givenUp;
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
            return false;
        }
    }

    /** A loss is only logged: no repetition of the call would undo it. */
    void awaitStored() {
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
