package io.metroon.node.content;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.content.ContentStore;
import io.metroon.content.ContentStoreContract;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.config.Address;
import io.metroon.node.config.ContentSettings;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.disk.NodeDisks;
import io.metroon.node.peer.PeerGuard;
import io.metroon.node.peer.PeerKeys;
import io.metroon.replica.transport.PeerSecret;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The contract of every store, for chunks in the directory of a cluster's only node. */
@ExtendWith(VertxExtension.class)
class EmbeddedContentStoreTest extends ContentStoreContract {
    private static final long HEAP_BYTES = 64 << 20;

    @TempDir
    Path temporary;

    private NodeDisks disks;
    private ContentStore store;
    private volatile Runnable onStored = () -> {};

    @BeforeEach
    void open(Vertx vertx) throws IOException {
        disks = new NodeDisks(
                new NodeConfig(
                        1,
                        temporary,
                        List.of(new NodeConfig.Addresses(1, Address.loopback(0), Address.loopback(0))),
                        1,
                        null,
                        ContentSettings.DEFAULT),
                "c1",
                () -> {});
        PeerKeys keys = new PeerKeys(1, "c1", PeerSecret.NONE, null);
        store = new EmbeddedContentStore(
                vertx,
                new OwnDisk(disks, stored -> onStored.run(), unreadable -> {}),
                keys,
                new PeerGuard(keys, System::nanoTime),
                () -> new Members(List.of(), List.of(), true),
                HEAP_BYTES);
    }

    @AfterEach
    void close() {
        store.close();
        disks.close();
    }

    @Override
    protected ContentStore store() {
        return store;
    }

    private Path path(Chunk chunk) {
        return temporary
                .resolve("content")
                .resolve(chunk.name().substring(0, 2))
                .resolve(chunk.name());
    }

    @Override
    protected void replace(Chunk chunk, byte[] file) throws IOException {
        Files.write(path(chunk), file);
    }

    @Override
    protected void lose(Chunk chunk) throws IOException {
        Files.delete(path(chunk));
    }

    @Test
    void aRead_doesNotWaitBehindTheSyncsOfUploads() throws Exception {
        byte[] old = bytes(200_000);
        await(store.put(chunk(old), old));
        CompletableFuture<Void> synced = new CompletableFuture<>();
        onStored = synced::join;
        List<CompletableFuture<Void>> uploads = IntStream.rangeClosed(1, 8)
                .mapToObj(
                        length -> store.put(chunk(bytes(length)), bytes(length)).toCompletableFuture())
                .toList();
        try {
            assertThat(store.read(chunk(old), 0, old.length)
                            .toCompletableFuture()
                            .get(30, TimeUnit.SECONDS))
                    .isEqualTo(old);
        } finally {
            synced.complete(null);
            uploads.forEach(CompletableFuture::join);
        }
    }

    /** A part without a finding would end the alarm. */
    @Test
    void theScrub_countsKnownDamage_alsoInAFreshFile() throws IOException {
        Chunk chunk = chunk(bytes(100));
        await(store.put(chunk, bytes(100)));
        holdings().hold(chunk);
        replace(chunk, new byte[(int) Files.size(path(chunk))]);
        int part = chunk.hash()[0] & 0xFF;
        assertThat(store.scrub(part, holdings(), length -> {}).damaged()).isOne();
        ContentStore.Pace skipsFresh = new ContentStore.Pace() {
            @Override
            public void before(int length) {}

            @Override
            public long freshMillis() {
                return 3_600_000;
            }
        };

        assertThat(store.scrub(part, holdings(), skipsFresh).damaged()).isOne();
    }

    @Test
    void theScrub_skipsFreshChunks_andSlowsDownWhileOthersAreWritten() throws IOException {
        Chunk chunk = chunk(bytes(100));
        await(store.put(chunk, bytes(100)));
        holdings().hold(chunk);
        AtomicInteger pauses = new AtomicInteger();
        ContentStore.Pace busy = new ContentStore.Pace() {
            @Override
            public void before(int length) {
                byte[] other = bytes(pauses.incrementAndGet());
                store.put(chunk(other), other).toCompletableFuture().join();
            }

            @Override
            public long freshMillis() {
                return 3_600_000;
            }
        };
        assertThat(store.scrub(chunk.hash()[0] & 0xFF, holdings(), busy).sound())
                .isZero();

        Files.setLastModifiedTime(path(chunk), FileTime.fromMillis(0));
        assertThat(store.scrub(chunk.hash()[0] & 0xFF, holdings(), busy).sound())
                .isOne();
        assertThat(pauses).hasValue(8);
    }
}
