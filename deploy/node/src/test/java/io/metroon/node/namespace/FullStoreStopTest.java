package io.metroon.node.namespace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.store.MemoryRunFiles;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.node.config.Address;
import io.metroon.node.config.ClusterBootstrap;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.runtime.ThreadedEnvironment;
import io.metroon.replica.Replica;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The stop of a node whose store can't write the rows that it has in memory. */
class FullStoreStopTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int FILES = 20;

    /** Any two files exceed it, and an empty namespace doesn't. */
    private static final int MEMORY_BYTES = 6_000;

    private final Vertx vertx = Vertx.vertx();
    private final ThreadedEnvironment threads =
            new ThreadedEnvironment(1, vertx, vertx.getOrCreateContext(), (reason, cause) -> {
                throw new IllegalStateException(reason, cause);
            });

    @TempDir
    Path home;

    @AfterEach
    void stop() throws Exception {
        threads.close();
        vertx.close().await();
    }

    @Test
    void theQueuedEntries_areNotAppliedInMemory_butAtTheNextStart() throws Exception {
        new ClusterBootstrap(List.of(new NodeConfig.Addresses(1, Address.loopback(1), Address.loopback(11))))
                .format(1, home);
        Namespace full =
                new Namespace(new NamespaceStore(new MemoryRunFiles(), neverRuns -> {}, MEMORY_BYTES), Limits.DEFAULT);
        ReplicatedNamespace service = new ReplicatedNamespace(full, Runnable::run, nanos -> {});
        Replica<RevisionedReply> replica = LoneReplica.open(home, 1, threads, service);
        try {
            long first = put(service, "/empty", 0).get().revision();
            for (int i = 0; i < FILES; i++) {
                CompletableFuture<?> unused = put(service, "/" + i, 4_000);
            }
            await().atMost(TIMEOUT).until(() -> replica.status().view().chosenUpTo() >= first + FILES);
        } finally {
            full.stopWaitingForSpace();
            replica.shutdown().get();
        }

        // The empty one, two for each of the two trees in memory, and the one that has waited.
        assertThat(full.usage().files()).isLessThanOrEqualTo(6);

        Namespace restarted = new Namespace(NamespaceStore.inMemory(), Limits.DEFAULT);
        Replica<RevisionedReply> again =
                LoneReplica.open(home, 2, threads, new ReplicatedNamespace(restarted, Runnable::run, nanos -> {}));
        try {
            await().atMost(TIMEOUT).until(() -> restarted.usage().files() == 1 + FILES);
        } finally {
            again.shutdown().get();
        }
    }

    private static CompletableFuture<RevisionedReply> put(ReplicatedNamespace service, String path, int bytes) {
        Command put = new Command.PutContent(FilePath.parse(path), new byte[bytes], Attributes.NONE, Condition.NONE);
        return service.execute(put, null, TIMEOUT).toCompletableFuture();
    }
}
