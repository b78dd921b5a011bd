package io.metroon.benchmarks.scale;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.mapdb.MapDbRunFiles;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.namespace.ReplicatedNamespace;
import io.metroon.node.runtime.ThreadedEnvironment;
import io.metroon.replica.CoreFactory;
import io.metroon.replica.Observer;
import io.metroon.replica.Replica;
import io.metroon.replica.ReplicaSettings;
import io.metroon.replica.disk.RealDisk;
import io.metroon.replica.transport.PeerNetwork;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Creates files in the directory of a stopped node, several times faster than through HTTP: with the log, the state machine
 * and the store of a node, in this process.
 */
final class Filler {
    private static final int BATCH = 1_000;
    private static final int BATCH_BYTES = 512 << 10;
    private static final int BATCHES = 16;
    /** As a node with a heap of 1 GiB. */
    private static final long STORE_MEMORY_BYTES = 64 << 20;

    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private Filler() {}

    /**
     * Creates files.
     *
     * @param home of a node that is its cluster's only one
     * @param path of a file, by its number; missing directories are created
     * @param fileBytes random content of each, up to 64 KiB
     */
    static void fill(NodeDirectory home, long from, long to, LongFunction<String> path, int fileBytes)
            throws IOException, InterruptedException {
        ExecutorService runs = Executors.newFixedThreadPool(2);
        Vertx vertx = Vertx.vertx();
        ThreadedEnvironment threads = new ThreadedEnvironment(1, vertx, vertx.getOrCreateContext(), (reason, cause) -> {
            throw new IllegalStateException(reason, cause);
        });
        NamespaceStore store = new NamespaceStore(
                MapDbRunFiles.open(home.store(), failure -> false, damage -> {}), runs, STORE_MEMORY_BYTES);
        Namespace namespace = new Namespace(store, Limits.DEFAULT);
        ReplicatedNamespace service = new ReplicatedNamespace(namespace, Runnable::run, nanos -> {});
        Replica<RevisionedReply> replica = Replica.open(
                ReplicaSettings.DEFAULT,
                System.nanoTime(),
                new RealDisk(home.root()),
                new Alone(),
                threads.surroundings(),
                service,
                Observer.NONE,
                CoreFactory.ENGINES);
        service.serve(replica);
        service.execute(new Command.RaiseLevel(FeatureLevel.NEWEST), null, TIMEOUT)
                .toCompletableFuture()
                .join();
        Semaphore free = new Semaphore(BATCHES);
        int files = fileBytes == 0 ? BATCH : Math.min(BATCH / 2, BATCH_BYTES / fileBytes);
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        for (long next = from; next < to && failure.get() == null; next += files) {
            free.acquire();
            CompletableFuture<?> unused = service.execute(
                            batch(next, Math.min(to, next + files), path, fileBytes), null, TIMEOUT)
                    .toCompletableFuture()
                    .whenComplete((done, failed) -> {
                        failure.compareAndSet(null, failed);
                        free.release();
                    });
        }
        free.acquire(BATCHES);
        replica.shutdown().join();
        threads.close();
        namespace.close();
        runs.shutdown();
        vertx.close().await();
        if (failure.get() != null) {
            throw new IOException("files were not created", failure.get());
        }
    }

    private static Command.Batch batch(long from, long to, LongFunction<String> path, int fileBytes) {
        List<Command.Keyed> items = new ArrayList<>(BATCH);
        for (long file = from; file < to; file++) {
            Command.Create create = new Command.Create(
                    FilePath.parse(path.apply(file)),
                    EntryType.FILE,
                    null,
                    file == from || fileBytes > 0,
                    Attributes.NONE,
                    Command.IfExists.REFUSE,
                    Condition.NONE);
            items.add(new Command.Keyed(create, null));
            if (fileBytes > 0) {
                byte[] content = new byte[fileBytes];
                ThreadLocalRandom.current().nextBytes(content);
                items.add(new Command.Keyed(
                        new Command.PutContent(create.path(), content, Attributes.NONE, Condition.NONE), null));
            }
        }
        return new Command.Batch(items);
    }

    /** A network without other nodes. */
    private static final class Alone implements PeerNetwork {
        @Override
        public void send(int node, byte[] frame) {
            throw new IllegalStateException("there is no node " + node);
        }

        @Override
        public void flush() {
            // Nothing was sent.
        }

        @Override
        public void listen(Receiver receiver) {
            // Nobody sends.
        }
    }
}
