package io.metroon.node.namespace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.ServiceException;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.node.config.Address;
import io.metroon.node.config.ClusterBootstrap;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.runtime.ThreadedEnvironment;
import io.metroon.replica.CoreFactory;
import io.metroon.replica.Observer;
import io.metroon.replica.Replica;
import io.metroon.replica.ReplicaSettings;
import io.metroon.replica.disk.RealDisk;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose two peers never answer, so nothing confirms its state. */
class FailedCommandsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Vertx vertx = Vertx.vertx();
    private final ThreadedEnvironment threads =
            new ThreadedEnvironment(1, vertx, vertx.getOrCreateContext(), (reason, cause) -> {
                throw new IllegalStateException(reason, cause);
            });
    private final FailedCommands failures = new FailedCommands("5,7", Suspicion.UNRECORDED, Runnable::run);
    private Replica<RevisionedReply> replica;

    @BeforeEach
    void start(@TempDir Path home) throws Exception {
        new ClusterBootstrap(IntStream.rangeClosed(1, 3)
                        .mapToObj(node ->
                                new NodeConfig.Addresses(node, Address.loopback(node), Address.loopback(10 + node)))
                        .toList())
                .format(1, home);
        replica = Replica.open(
                ReplicaSettings.DEFAULT,
                1,
                new RealDisk(home),
                new LeaseReadTest.NoPeers(),
                threads.surroundings(),
                new ReplicatedNamespace(
                        new Namespace(NamespaceStore.inMemory(), Limits.DEFAULT), Runnable::run, nanos -> {}),
                Observer.NONE,
                CoreFactory.ENGINES);
        failures.serve(replica);
    }

    @AfterEach
    void stop() throws Exception {
        threads.close();
        vertx.close().await();
    }

    private void failAt(long revision) {
        assertThat(failures.attempt(revision, () -> {
                    throw new AssertionError("it is refused");
                }))
                .isEmpty();
    }

    /** The replica refuses comparisons in the order of the calls. */
    private void awaitRefusal() {
        assertThat(replica.agreement(100)).failsWithin(TIMEOUT);
    }

    private CompletableFuture<String> answer() {
        return failures.confirmed(
                () -> CompletableFuture.completedFuture("answer"), TIMEOUT, ServiceException.Kind.UNAVAILABLE);
    }

    @Test
    void aStop_confirmsNothing() throws Exception {
        replica.shutdown().get();

        failAt(5);
        awaitRefusal();

        assertThat(failures.isInDoubt()).isTrue();
        assertThat(answer()).isCompletedExceptionally();
    }

    @Test
    void theDoubt_beginsAtTheFirstFailure_alsoAfterARebuild() throws Exception {
        assertThat(failures.doubtedFrom()).isEqualTo(Long.MAX_VALUE);

        failAt(5);
        failAt(7);
        failures.rebuilt();
        replica.shutdown().get();

        assertThat(failures.doubtedFrom()).isEqualTo(5);
    }

    @Test
    void aQuarantine_confirmsNothing() throws Exception {
        failAt(5);

        replica.damaged("a wrong checksum");
        await().atMost(TIMEOUT).until(replica::isQuarantined);
        awaitRefusal();
        replica.shutdown().get();

        assertThat(answer()).isCompletedExceptionally();
        assertThat(failures.isInDoubt()).isTrue();
    }
}
