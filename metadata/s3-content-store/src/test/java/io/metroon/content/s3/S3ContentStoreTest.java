package io.metroon.content.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.metroon.content.ChunkFormat;
import io.metroon.content.ContentStore;
import io.metroon.content.ContentStore.Scrub;
import io.metroon.content.ContentStore.Sweep;
import io.metroon.content.ContentStoreContract;
import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreException.Kind;
import io.metroon.content.ContentStoreProvider;
import io.metroon.content.SharedStore;
import io.metroon.namespace.model.Chunk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The contract of every content store, and what is special about one that all nodes share. */
@Tag("full")
@Tag("bucket")
class S3ContentStoreTest extends ContentStoreContract {
    @TempDir
    Path temporary;

    private LoopbackS3 server;
    private ContentStore store;

    @BeforeEach
    void open() throws Exception {
        server = LoopbackS3.start(temporary);
        store = provider().open(server.settings());
    }

    @AfterEach
    void close() throws Exception {
        store.close();
        server.close();
    }

    private static ContentStoreProvider provider() {
        return ServiceLoader.load(ContentStoreProvider.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(provider -> provider.name().equals("s3"))
                .findFirst()
                .orElseThrow();
    }

    @Override
    protected ContentStore store() {
        return store;
    }

    private static String key(Chunk chunk) {
        return "some/cluster/" + chunk.name().substring(0, 2) + '/' + chunk.name();
    }

    @Override
    protected void replace(Chunk chunk, byte[] file) {
        server.write(key(chunk), file);
    }

    @Override
    protected void lose(Chunk chunk) {
        server.delete(key(chunk));
    }

    @Test
    void anObject_hasTheChunkFormat() throws IOException {
        Chunk chunk = chunk(bytes(100_000));
        await(store.put(chunk, bytes(100_000)));

        assertThat(server.read(key(chunk))).isEqualTo(ChunkFormat.encode(chunk, bytes(100_000)));
    }

    @Test
    void aFollower_doesNoMaintenance() throws IOException {
        Chunk chunk = chunk(bytes(100));
        await(store.put(chunk, bytes(100)));
        holdings().clock(DEADLINE + 1);
        holdings().lead(false);
        int firstByte = chunk.hash()[0] & 0xFF;

        assertThat(store.sweep(firstByte, holdings())).isEqualTo(Sweep.NONE);
        assertThat(store.scrub(firstByte, holdings(), bytes -> {})).isEqualTo(Scrub.NONE);
        assertThat(server.has(key(chunk))).isTrue();
        holdings().lead(true);
        assertThat(store.sweep(firstByte, holdings())).isEqualTo(Sweep.DELETED);
        assertThat(server.has(key(chunk))).isFalse();
    }

    @Test
    void aSweepOfManyPages_countsEveryChunkOnce() throws IOException {
        Chunk one = chunk(bytes(10));
        byte[] file = ChunkFormat.encode(one, bytes(10));
        for (int i = 0; i < 2_500; i++) {
            Chunk chunk = new Chunk(one.hash(), 10, DEADLINE + i);
            if (i % 5 != 4) {
                server.write(key(chunk), file);
            }
            if (i % 5 > 0) {
                holdings().hold(chunk);
            }
        }
        server.write("some/cluster/" + one.name().substring(0, 2) + "/README", new byte[1]);
        holdings().clock(DEADLINE + 1_000);

        Sweep sweep = store.sweep(one.hash()[0] & 0xFF, holdings());
        assertThat(sweep).isEqualTo(new Sweep(1_500, 200, 300, 0, 500, 500, DEADLINE + 1_000));
    }

    @Test
    void objectsOutsideThePrefix_areIgnored() throws IOException {
        Chunk chunk = chunk(bytes(100));
        server.write(chunk.name().substring(0, 2) + '/' + chunk.name(), new byte[10]);
        server.write("another/" + chunk.name().substring(0, 2) + '/' + chunk.name(), new byte[10]);
        holdings().clock(DEADLINE + 1);
        long before = server.objects();

        for (int firstByte = 0; firstByte < 256; firstByte++) {
            assertThat(store.sweep(firstByte, holdings())).isEqualTo(Sweep.NONE);
        }
        assertThat(server.objects()).isEqualTo(before);
    }

    @Test
    void aPrefixOfAnotherCluster_isRefused_andNothingIsDeleted() throws IOException {
        Chunk chunk = chunk(bytes(100));
        await(store.put(chunk, bytes(100)));
        holdings().clock(DEADLINE + 1);
        var settings = server.settings();
        settings.put("cluster", "c2");
        assertThatExceptionOfType(ContentStoreException.class)
                .isThrownBy(() -> provider().open(settings))
                .withMessageContaining("belongs to cluster c1")
                .withMessageContaining("\"some/cluster/cluster\"");

        server.write("some/cluster/cluster", "c2".getBytes(StandardCharsets.UTF_8));
        assertThatExceptionOfType(ContentStoreException.class)
                .isThrownBy(() -> store.sweep(chunk.hash()[0] & 0xFF, holdings()));
        assertThat(server.has(key(chunk))).isTrue();
    }

    @Test
    void anOutage_isReported_andTheStoreWorksAfterIt() throws Exception {
        Chunk chunk = chunk(bytes(100));
        await(store.put(chunk, bytes(100)));
        holdings().hold(chunk);
        int port = server.port();
        store.close();
        store = new S3ContentStoreProvider(Duration.ZERO).open(server.settings());
        server.stop();

        assertThat(failure(store.read(chunk, 0, 100))).isEqualTo(Kind.UNAVAILABLE);
        assertThat(failure(store.put(chunk, bytes(100)))).isEqualTo(Kind.UNAVAILABLE);
        assertThatExceptionOfType(ContentStoreException.class)
                .isThrownBy(() -> store.sweep(chunk.hash()[0] & 0xFF, holdings()));
        assertThatExceptionOfType(ContentStoreException.class)
                .isThrownBy(() -> store.scrub(chunk.hash()[0] & 0xFF, holdings(), bytes -> {}));

        assertThat(store.alarms()).singleElement().asString().contains("can't be read or written", "127.0.0.1");

        server.restart(port);
        ((SharedStore) store).check();
        assertThat(store.alarms()).isEmpty();
        assertThat(await(store.read(chunk, 0, 100))).isEqualTo(bytes(100));
        assertThat(store.sweep(chunk.hash()[0] & 0xFF, holdings())).isEqualTo(Sweep.KEPT);
    }

    @Test
    void concurrentPuts_allSucceed() throws IOException {
        List<CompletionStage<?>> puts = new ArrayList<>();
        List<Chunk> chunks = new ArrayList<>();
        for (int length = 1; length <= 100; length++) {
            chunks.add(chunk(bytes(length)));
            puts.add(store.put(chunks.get(length - 1), bytes(length)));
        }
        for (CompletionStage<?> put : puts) {
            await(put);
        }
        for (Chunk chunk : chunks) {
            assertThat(await(store.read(chunk, 0, chunk.length()))).isEqualTo(bytes(chunk.length()));
        }
    }

    @Test
    void aClosedStore_isUnavailable() throws IOException {
        Chunk chunk = chunk(bytes(10));
        store.close();

        assertThat(failure(store.put(chunk, bytes(10)))).isEqualTo(Kind.UNAVAILABLE);
        assertThat(failure(store.read(chunk, 0, 10))).isEqualTo(Kind.UNAVAILABLE);
    }

    @Test
    void aStoreThatComesUpAfterTheNode_isWaitedFor() throws Exception {
        store.close();
        Map<String, String> settings = server.settings();
        settings.put("prefix", "late");
        int port = server.port();
        server.stop();

        store = provider().open(settings);
        Chunk chunk = chunk(bytes(100));
        CompletionStage<Void> put = store.put(chunk, bytes(100));
        String first = store.alarms().get(0);
        assertThat(first).contains("http://127.0.0.1:" + port);

        server.restart(port);
        await(put);
        assertThat(server.read("late/cluster")).asString().isEqualTo("c1");
        assertThat(store.alarms()).isEmpty();
    }

    @Test
    void aReplacedCredentialsFile_isUsed_andWrongCredentialsRaiseAnAlarm() throws Exception {
        Path file = Path.of(String.valueOf(server.settings().get("credentialsFile")));
        String right = Files.readString(file);
        Chunk chunk = chunk(bytes(100));

        Files.writeString(file, right.replace(LoopbackS3.SECRET, "ended"));
        assertThat(failure(store.put(chunk, bytes(100)))).isEqualTo(Kind.UNAVAILABLE);
        assertThat(store.alarms()).singleElement().asString().contains("correct the credentials");

        Files.writeString(file, right);
        await(store.put(chunk, bytes(100)));
        Files.writeString(file, "[default]\naws_acc");
        assertThat(await(store.read(chunk, 0, 100))).isEqualTo(bytes(100));
    }
}
