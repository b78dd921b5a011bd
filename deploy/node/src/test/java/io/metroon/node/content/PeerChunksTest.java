package io.metroon.node.content;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.metroon.content.ChunkBytes;
import io.metroon.content.ContentStore;
import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreException.Kind;
import io.metroon.content.Hashes;
import io.metroon.gateway.RunningGateway;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.config.Address;
import io.metroon.node.config.ContentSettings;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.disk.DiskRoom;
import io.metroon.node.disk.NodeDisks;
import io.metroon.node.peer.Peer;
import io.metroon.node.peer.PeerClient;
import io.metroon.node.peer.PeerGuard;
import io.metroon.node.peer.PeerKeys;
import io.metroon.replica.transport.PeerSecret;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** What one node learns from another about a chunk, and what its requests cost that other node. */
@ExtendWith(VertxExtension.class)
class PeerChunksTest {
    private static final byte[] BYTES = {1, 2, 3};
    private static final Chunk CHUNK = new Chunk(Hashes.of(BYTES), BYTES.length, 1);
    private static final PeerKeys KEYS = new PeerKeys(1, "c1", PeerSecret.NONE, null);
    private static final int PUTS = 30;

    private volatile Runnable onDisk = () -> {};
    private final AtomicLong nanos = new AtomicLong();
    private NodeDisks disks;
    private EmbeddedContentStore store;
    private RunningGateway gateway;
    private Peer peer;
    private PeerChunks chunks;

    @BeforeEach
    void start(Vertx vertx, @TempDir Path directory) throws IOException {
        List<NodeConfig.Addresses> members =
                List.of(new NodeConfig.Addresses(1, Address.loopback(0), Address.loopback(0)));
        disks = new NodeDisks(new NodeConfig(1, directory, members, 1, null, ContentSettings.DEFAULT), "c1", () -> {});
        PeerGuard guard = new PeerGuard(KEYS, System::nanoTime);
        store = new EmbeddedContentStore(
                vertx,
                new OwnDisk(disks, stored -> onDisk.run(), unreadable -> onDisk.run()),
                KEYS,
                guard,
                () -> new Members(List.of(), List.of(), true),
                64 << 20);
        gateway = new RunningGateway(vertx, guard, store.facade());
        peer = new Peer(1, Address.loopback(gateway.port));
        chunks = new PeerChunks(vertx, new PeerClient(vertx, KEYS, PUTS, 60_000), nanos::get);
    }

    @AfterEach
    void stop() {
        gateway.close();
        store.close();
        disks.close();
    }

    private void assertFetchFails(Peer from, Kind kind) {
        assertThatThrownBy(() -> chunks.get(from, CHUNK, () -> false).await())
                .isInstanceOfSatisfying(
                        ContentStoreException.class,
                        failure -> assertThat(failure.kind()).isEqualTo(kind));
    }

    /** After a recovery, the old voters don't know the survivor's new chunks, and have the same cluster id. */
    @Test
    void aNodeOfAnotherHistory_isNotToldWhatIsGarbage(Vertx vertx, @TempDir Path directory) {
        ContentStore.Holdings none = new ContentStore.Holdings() {
            @Override
            public boolean holds(Chunk chunk) {
                return false;
            }

            @Override
            public List<Chunk> held(Chunk after, int chunksMax) {
                return List.of();
            }

            @Override
            public boolean isGarbage(Chunk chunk) {
                return true;
            }

            @Override
            public boolean leads() {
                return false;
            }
        };
        OwnDisk disk = new OwnDisk(disks, stored -> {}, unreadable -> {});
        LongFunction<ChunkSurvey> inEpoch =
                epoch -> new ChunkSurvey(vertx, KEYS, disk, none, new LostChunks(directory), () -> epoch);
        PeerGuard guard = new PeerGuard(KEYS, System::nanoTime);
        try (RunningGateway old =
                new RunningGateway(vertx, guard, inEpoch.apply(3).facade(guard))) {
            Peer voter = new Peer(1, Address.loopback(old.port));

            assertThat(inEpoch.apply(1).askInOwnHistory(voter, List.of(CHUNK)).await())
                    .containsExactly(ChunkSurvey.State.GARBAGE);
            assertThat(inEpoch.apply(1_003)
                            .askInOwnHistory(voter, List.of(CHUNK))
                            .otherwise(List.of())
                            .await())
                    .isEmpty();
        }
    }

    @Test
    void theSpaceOfAMajority_isWhatItsVotersHaveToldLately(Vertx vertx) {
        HttpServer ofOldRelease = vertx.createHttpServer()
                .requestHandler(request -> request.response().setStatusCode(204).end())
                .listen(0, "127.0.0.1")
                .await();
        Peer old = new Peer(2, Address.loopback(ofOldRelease.actualPort()));
        Peer silent = new Peer(3, Address.loopback(1));
        Members atALearner = new Members(List.of(peer), List.of(), false);
        long untold = 64 << 20;
        assertThat(chunks.bytesFreeOfMajority(atALearner, -1)).isEqualTo(untold);

        for (Peer one : List.of(peer, old)) {
            chunks.put(one, new OutgoingChunk(CHUNK, ChunkBytes.of(BYTES)), DiskRoom.Purpose.UPLOAD)
                    .await();
        }

        long told = chunks.bytesFreeOfMajority(atALearner, -1);
        assertThat(told).isGreaterThan(untold + 1);
        Members withOld = new Members(List.of(peer, old), List.of(), true);
        assertThat(chunks.bytesFreeOfMajority(withOld, -1)).isEqualTo(untold);
        Members withSilent = new Members(List.of(peer, silent), List.of(), true);
        assertThat(chunks.bytesFreeOfMajority(withSilent, told - 1)).isEqualTo(told - 1);
        assertThat(chunks.bytesFreeOfMajority(new Members(List.of(), List.of(peer), true), 7))
                .isEqualTo(7);
        nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
        assertThat(chunks.bytesFreeOfMajority(atALearner, -1)).isEqualTo(untold);
    }

    @Test
    void anUnexpectedFailure_isNotTakenForAMissingChunk() {
        assertFetchFails(peer, Kind.MISSING);

        onDisk = () -> {
            throw new IllegalStateException("a bug");
        };

        assertFetchFails(peer, Kind.UNAVAILABLE);
    }

    @Test
    void bytesThatWereDamagedOnTheirWay_areNotTakenForADamagedCopy(Vertx vertx) {
        HttpServer garbles = vertx.createHttpServer()
                .requestHandler(request -> request.response()
                        .putHeader(ChunkFacade.CHECKSUM, Hashes.checksum(CHUNK, ChunkBytes.of(BYTES)))
                        .end("abc"))
                .listen(0, "127.0.0.1")
                .await();

        assertFetchFails(new Peer(1, Address.loopback(garbles.actualPort())), Kind.UNAVAILABLE);
    }

    /** The metrics need such a worker. */
    @Test
    void chunksForADiskThatHangs_leaveTheSharedWorkersFree(Vertx vertx) throws Exception {
        CompletableFuture<Void> healed = new CompletableFuture<>();
        onDisk = healed::join;
        List<Future<Void>> puts = IntStream.rangeClosed(1, PUTS)
                .mapToObj(i -> new OutgoingChunk(new Chunk(CHUNK.hash(), BYTES.length, i), ChunkBytes.of(BYTES)))
                .map(chunk -> chunks.put(peer, chunk, DiskRoom.Purpose.UPLOAD))
                .toList();
        try {
            await().until(() -> healed.getNumberOfDependents() > 0);
            await().during(Duration.ofSeconds(3))
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> vertx.executeBlocking(() -> true, false).await(10, TimeUnit.SECONDS));
        } finally {
            healed.complete(null);
        }

        Future.all(puts).await();
    }
}
