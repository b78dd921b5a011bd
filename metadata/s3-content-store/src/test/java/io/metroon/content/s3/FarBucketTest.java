package io.metroon.content.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.content.BucketSweep;
import io.metroon.content.ChunkCache;
import io.metroon.content.ChunkFormat;
import io.metroon.content.ContentStore;
import io.metroon.content.ContentStoreException;
import io.metroon.content.FakeHoldings;
import io.metroon.content.Hashes;
import io.metroon.content.LackingChunks;
import io.metroon.content.SharedStore;
import io.metroon.content.Transfers;
import io.metroon.namespace.model.Chunk;
import io.metroon.testing.LiveFiles;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a bucket costs in requests, and what its failures may cause. */
@Tag("full")
@Tag("bucket")
class FarBucketTest {
    private static final int MIB = 1 << 20;
    private static final AtomicInteger PREFIXES = new AtomicInteger();
    private static LoopbackS3 server;

    @TempDir
    Path directory;

    private final String prefix = "p" + PREFIXES.incrementAndGet();
    private final FakeHoldings holdings = new FakeHoldings();
    private final AtomicLong spareBytes = new AtomicLong(1L << 40);
    private FaultyLink link;
    private SharedStore store;

    @BeforeAll
    static void startServer(@TempDir Path credentials) throws Exception {
        server = LoopbackS3.start(credentials);
    }

    @AfterAll
    static void stopServer() throws Exception {
        server.close();
    }

    @BeforeEach
    void start() throws IOException {
        link = new FaultyLink(server.port());
        store = open("c1", prefix, false);
        store.check();
        link.requests.clear();
    }

    @AfterEach
    void stop() throws IOException {
        store.close();
        link.close();
    }

    private SharedStore open(String cluster, String at, boolean inUse) {
        Map<String, String> settings = server.settings();
        settings.putAll(Map.of("endpoint", link.url(), "prefix", at));
        URI location = URI.create(S3Settings.of("", settings).location());
        return new S3ContentStore(S3Settings.at(location, cluster), inUse, Duration.ZERO);
    }

    private static byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    private String key(Chunk chunk) {
        return prefix + '/' + LackingChunks.name(chunk);
    }

    private Chunk stored(int length) {
        Chunk chunk = new Chunk(Hashes.of(bytes(length)), length, 1);
        server.write(key(chunk), ChunkFormat.encode(chunk, bytes(length)));
        return chunk;
    }

    private ChunkCache cache(long bytesMax) throws IOException {
        return new ChunkCache(() -> store, directory.resolve("cache"), bytesMax, spareBytes::get);
    }

    private List<Path> cached() {
        return LiveFiles.below(directory);
    }

    private static void requireReadable(ChunkCache cache, Chunk chunk) throws IOException {
        assertThat(Transfers.await(cache.read(chunk, 0, chunk.length()))).isEqualTo(bytes(chunk.length()));
    }

    /** An hour concerns one part, so only that has its 256th of the chunks. */
    @ParameterizedTest
    @ValueSource(ints = {1_000, 1_000_000})
    void threeIdleNodes_sendFewRequestsInAnHour(int chunks) throws IOException {
        byte[] hash = new byte[Chunk.HASH_BYTES];
        hash[0] = 1;
        for (int i = 1; i <= chunks / 256; i++) {
            Chunk chunk = new Chunk(hash, 1, i);
            server.write(key(chunk), ChunkFormat.encode(chunk, new byte[1]));
            holdings.hold(chunk);
        }
        holdings.hold(new Chunk(hash, 1, chunks));
        long kept = 0;
        for (int node = 1; node <= 3; node++) {
            holdings.lead(node == 1);
            BucketSweep sweep = new BucketSweep(60_000, 0);
            for (int second = 1; second <= 3_600; second++) {
                kept += sweep.round(store, holdings, false, second * 1_000L).kept();
            }
            assertThat(sweep.missing()).isEqualTo(node == 1 ? 1 : 0);
        }

        assertThat(kept).isEqualTo(chunks / 256);
        assertThat(link.requests).hasSize(chunks == 1_000 ? 21 : 24);
    }

    @Test
    void aLostChunk_countsOnAnyNode_untilAListingFindsIt() throws IOException {
        Chunk chunk = stored(10);
        int part = chunk.hash()[0] & 0xFF;
        long hour = 3_600_000;
        holdings.hold(chunk);
        server.delete(key(chunk));
        BucketSweep sweep = new BucketSweep(60_000, (part + 255) * hour);
        sweep.compare(store, part, holdings);
        holdings.lead(false);

        sweep.round(store, holdings, false, (part + 256) * hour);
        assertThat(sweep.missing()).as("in the hour of its part").isEqualTo(1);
        link.error = head -> head.contains(chunk.name()) ? "403 AccessDenied" : "";
        sweep.round(store, holdings, false, (part + 257) * hour);
        assertThat(sweep.missing()).as("while the store doesn't tell").isEqualTo(1);

        link.error = head -> "";
        stored(10);
        sweep.round(store, holdings, false, (part + 258) * hour);
        assertThat(sweep.missing()).isZero();
    }

    @Test
    void countsThatCannotBeReadOrWritten_areReported(@TempDir Path directory) throws IOException {
        Path counts = directory.resolve("counts");
        List<String> warnings = new ArrayList<>();
        BucketSweep sweep = new BucketSweep(60_000, 0);
        sweep.keepIn(counts, warnings::add);
        assertThat(warnings).isEmpty();

        Files.write(counts, new byte[8]);
        sweep.keepIn(counts, warnings::add);
        assertThat(warnings).singleElement().asString().contains("can't be read", "8 bytes");

        Files.delete(counts);
        Files.createDirectory(counts);
        holdings.hold(new Chunk(new byte[Chunk.HASH_BYTES], 1, 1));
        sweep.compare(store, 0, holdings);
        assertThat(sweep.missing()).isOne();
        assertThat(warnings).last().asString().contains("can't be written");
    }

    @Test
    void manyLostChunks_costFewRequestsInAnHour_andEachGetsItsTurn() throws IOException {
        long hour = 3_600_000;
        BucketSweep sweep = new BucketSweep(60_000, 0);
        for (int part = 0; part < 12; part++) {
            byte[] hash = new byte[Chunk.HASH_BYTES];
            hash[0] = (byte) (20 * part);
            holdings.hold(new Chunk(hash, 1, 1));
            sweep.compare(store, 20 * part, holdings);
        }
        holdings.lead(false);
        link.requests.clear();

        for (int hours = 1; hours <= 3; hours++) {
            sweep.round(store, holdings, false, hours * hour);
            assertThat(link.ofChunks("GET")).isEqualTo(4L * hours);
        }

        assertThat(link.requests.stream().filter(line -> line.matches(".*/\\p{XDigit}{64}-.*")))
                .doesNotHaveDuplicates();
        assertThat(sweep.missing()).isEqualTo(12);
    }

    @Test
    void readersOfAChunk_shareOneRequest_andALoneSmallReadFetchesOnlyItsBlock() throws IOException {
        Chunk chunk = stored(MIB);
        link.delayMillis = 30;
        try (ChunkCache cache = cache(64 * MIB)) {
            assertThat(Transfers.await(cache.read(chunk, 500_000, 1))).containsExactly(bytes(MIB)[500_000]);
            assertThat(cache.isCached(chunk)).isFalse();
            for (CompletionStage<byte[]> read : IntStream.range(0, 20)
                    .mapToObj(at -> cache.read(chunk, at, 9))
                    .toList()) {
                Transfers.await(read);
            }
            requireReadable(cache, chunk);
            Awaitility.await()
                    .until(() -> cached().size() == 1 && Files.size(cached().get(0)) == ChunkFormat.fileBytes(MIB));
        }
        try (ChunkCache restarted = cache(64 * MIB)) {
            requireReadable(restarted, chunk);
        }
        assertThat(link.ofChunks("GET")).isEqualTo(2);
    }

    @Test
    void theCache_keepsItsBoundWithChunksOfAllSizes_survivesDamage_andYieldsToALowDisk() throws IOException {
        try (ChunkCache cache = cache(2 * MIB)) {
            List<Chunk> chunks = IntStream.of(1, 2, 3, 4, 5, 6, 7, 8, 900_000, 900_001, 900_002)
                    .mapToObj(this::stored)
                    .toList();
            for (CompletionStage<Void> put : chunks.stream()
                    .map(chunk -> cache.put(chunk, bytes(chunk.length())))
                    .toList()) {
                Transfers.await(put);
            }
            assertThat(cached().stream()
                            .mapToLong(file -> file.toFile().length())
                            .sum())
                    .isBetween(1L, 2L * MIB);

            for (Path file : cached()) {
                Files.write(file, new byte[(int) Files.size(file)]);
            }
            Files.delete(cached().get(0));
            for (Chunk chunk : chunks.stream()
                    .sorted(Comparator.comparing(one -> !cache.isCached(one)))
                    .toList()) {
                requireReadable(cache, chunk);
            }

            spareBytes.set(-2 * MIB);
            Awaitility.await().until(() -> {
                cache.trim();
                return cache.bytes() == 0;
            });
            requireReadable(cache, chunks.get(0));
            assertThat(cached()).isEmpty();
        }
    }

    @Test
    void refusalsAndCutResponses_areNeverTakenForAbsenceOrDamage() throws IOException {
        Chunk chunk = stored(MIB);
        int part = chunk.hash()[0] & 0xFF;
        holdings.hold(chunk);
        holdings.clock(2);
        link.cuts.set(1);
        assertThat(store.readWhole(chunk)).isEqualTo(bytes(MIB));
        assertThat(link.ofChunks("GET")).isEqualTo(2);

        link.refused = line -> !line.contains("/cluster");
        assertThatThrownBy(() -> store.sweep(part, holdings)).hasMessageContaining("503");
        assertThatThrownBy(() -> store.isSound(chunk, bytes(MIB))).hasMessageContaining("503");
        link.refused = line -> false;
        ContentStore.Holdings unreadable = (ContentStore.Holdings) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ContentStore.Holdings.class},
                (self, method, arguments) -> {
                    if (method.getName().equals("leads")) {
                        return true;
                    }
                    throw new IllegalStateException("the namespace is damaged");
                });
        assertThatThrownBy(() -> store.sweep(part, unreadable)).hasMessageContaining("damaged");
        assertThat(link.ofChunks("DELETE")).isZero();
    }

    @Test
    void aDamagedObjectOfTheRightLength_isNoReasonToDeleteTheLocalCopy() throws IOException {
        Chunk chunk = stored(1_000);
        assertThat(store.isSound(chunk, bytes(1_000))).isTrue();
        assertThat(link.requests).hasSize(1);
        server.write(key(chunk), new byte[(int) ChunkFormat.fileBytes(1_000)]);
        assertThat(store.isSound(chunk, bytes(1_000))).isFalse();
    }

    @Test
    void whileTwoClustersUseAPrefix_neitherDeletes() throws IOException {
        Chunk chunk = stored(10);
        holdings.clock(2);
        try (SharedStore restored = open("c2", prefix, false)) {
            assertThat(restored.join()).isTrue();
            for (SharedStore one : List.of(store, restored)) {
                assertThat(one.delete(List.of(chunk))).isFalse();
                assertThat(one.sweep(chunk.hash()[0] & 0xFF, holdings).waiting())
                        .isEqualTo(1);
                assertThat(one.alarms()).singleElement().asString().contains("take-over");
            }

            restored.takeOver();
            assertThatThrownBy(store::check).hasMessageContaining("belongs to cluster c2");
            assertThatThrownBy(() -> Transfers.await(store.put(chunk, bytes(10))))
                    .hasMessageContaining("belongs to cluster c2");
            assertThat(restored.delete(List.of(chunk))).isTrue();
            assertThat(server.has(key(chunk))).isFalse();
        }
    }

    @Test
    void chunksWithoutAnOwner_areKept_andAnEmptyPrefixIsNotTakenForTheOwnOne() throws IOException {
        Chunk chunk = stored(10);
        server.delete(prefix + "/cluster");
        try (SharedStore next = open("c2", prefix, false);
                SharedStore mistyped = open("c1", prefix + "x", true)) {
            next.check();
            assertThat(next.delete(List.of(chunk))).isFalse();
            assertThatThrownBy(mistyped::check).hasMessageContaining("is empty");
        }
    }

    /** As a node with the bucket in its settings starts. */
    private SharedStore restart() throws IOException {
        Map<String, String> settings = server.settings();
        settings.putAll(Map.of("endpoint", link.url(), "prefix", prefix));
        return (SharedStore) new S3ContentStoreProvider(Duration.ZERO).reopen(settings);
    }

    /** MinIO 15326 and restic 4595: a write that nobody asked for stood in the way of freeing space. */
    @ParameterizedTest
    @CsvSource({
        "400 XMinioAdminBucketQuotaExceeded, NO_SPACE",
        "507 XMinioStorageFull, NO_SPACE",
        "403 AccessDenied, UNAVAILABLE"
    })
    void aFullBucket_stopsOnlyWrites(String refusal, ContentStoreException.Kind kind) throws IOException {
        Chunk chunk = stored(10);
        holdings.clock(2);
        link.error = head -> head.startsWith("PUT") ? refusal : "";
        try (SharedStore full = restart()) {
            assertThat(full.readWhole(chunk)).isEqualTo(bytes(10));
            assertThatThrownBy(() -> Transfers.await(full.put(chunk, bytes(10))))
                    .isInstanceOfSatisfying(
                            ContentStoreException.class,
                            e -> assertThat(e.kind()).isEqualTo(kind));
            assertThat(full.sweep(chunk.hash()[0] & 0xFF, holdings).deleted()).isEqualTo(1);
            assertThat(full.delete(List.of(stored(11)))).isTrue();
            assertThat(full.alarms()).singleElement().asString().contains("can't be written", refusal.substring(4));

            link.error = head -> "";
            full.check();
            assertThat(full.alarms()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"403 AccessDenied", "500 InternalError"})
    void anObjectThatCannotBeDeleted_isSkippedAndNamed_unlessNoneCan(String refusal) throws IOException {
        List<Chunk> dead = IntStream.rangeClosed(1, 20).mapToObj(this::stored).toList();
        Chunk locked = dead.get(0);
        link.error = head -> head.startsWith("DELETE") && head.contains(locked.name()) ? refusal : "";

        assertThat(store.delete(dead)).isTrue();
        assertThat(dead).filteredOn(chunk -> server.has(key(chunk))).containsExactly(locked);
        server.write(key(new Chunk(locked.hash(), 1, 2)), new byte[1]);
        holdings.clock(3);
        assertThat(store.sweep(locked.hash()[0] & 0xFF, holdings).deleted()).isEqualTo(1);
        assertThat(store.alarms()).singleElement().asString().contains(locked.name());

        link.error = head -> head.startsWith("DELETE") ? "403 AccessDenied" : "";
        assertThatThrownBy(() -> store.delete(List.of(locked))).hasMessageContaining("AccessDenied");
        link.error = head -> "";
        store.check();
        assertThat(server.has(key(locked))).isFalse();
        assertThat(store.alarms()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"403 AccessDenied", "500 InternalError"})
    void anObjectThatCannotBeRead_isNamedAndStopsNoScrub_unlessNoneCan(String refusal) throws IOException {
        Chunk refused = stored(10);
        Chunk later = new Chunk(refused.hash(), 10, 2);
        server.write(key(later), ChunkFormat.encode(later, bytes(10)));
        holdings.hold(refused);
        holdings.hold(later);
        int part = refused.hash()[0] & 0xFF;
        link.error = head -> head.contains(refused.name()) ? refusal : "";

        assertThat(store.scrub(part, holdings, bytes -> {})).isEqualTo(new ContentStore.Scrub(1, 0, 0, 1));
        assertThat(store.alarms()).singleElement().asString().contains("1 chunks can't be read", refused.name());
        assertThatThrownBy(() -> store.readWhole(refused))
                .isInstanceOfSatisfying(
                        ContentStoreException.class, e -> assertThat(e.isLoss()).isFalse());
        assertThat(store.isFailing()).isFalse();

        link.error = head -> "403 AccessDenied";
        assertThatThrownBy(() -> store.scrub(part, holdings, bytes -> {})).hasMessageContaining("AccessDenied");
        link.error = head -> "";
        store.check();
        assertThat(store.alarms()).isEmpty();
    }

    @Test
    void anObjectThatIsAlwaysCutOff_isNamedAndStopsNoScrub() throws IOException {
        Chunk cut = stored(1 << 20);
        holdings.hold(cut);
        link.cuts.set(Integer.MAX_VALUE);

        assertThat(store.scrub(cut.hash()[0] & 0xFF, holdings, bytes -> {}))
                .isEqualTo(new ContentStore.Scrub(0, 0, 0, 1));
        assertThat(store.alarms()).singleElement().asString().contains("1 chunks can't be read", cut.name());

        link.cuts.set(0);
        store.check();
        assertThat(store.alarms()).isEmpty();
    }

    @Test
    void aStore_isNotIdle_whileATransferRuns() throws IOException {
        Chunk chunk = stored(10);
        CompletableFuture<Boolean> idleMeanwhile = new CompletableFuture<>();
        link.error = head -> {
            idleMeanwhile.complete(store.isIdle());
            return "";
        };

        Transfers.await(store.put(chunk, bytes(10)));

        assertThat(idleMeanwhile).isCompletedWithValue(false);
        Awaitility.await().until(store::isIdle);
    }

    @Test
    void aRateLimit_thatOutlastsTheRetriesOfTheClient_onlyDelaysADeletion() throws IOException {
        Chunk chunk = stored(10);
        link.error = head -> head.startsWith("DELETE") && link.ofChunks("DELETE") <= 4 ? "503 SlowDown" : "";

        assertThat(store.delete(List.of(chunk))).isTrue();
        assertThat(server.has(key(chunk))).isFalse();
    }

    @Test
    void aCluster_showsLifeUntilItStops_andIfPutOutReadsAndCanComeBack() throws IOException {
        Chunk chunk = stored(10);
        store.showLife(1, Duration.ofHours(1));
        store.showLife(2, Duration.ofHours(-1));
        try (SharedStore trial = open("c2", prefix, false)) {
            trial.join();
            assertThat(trial.othersAlive()).containsOnlyKeys("c1");
            store.showLife(1, Duration.ZERO);
            assertThat(trial.othersAlive()).isEmpty();
            trial.takeOver();

            try (SharedStore out = restart()) {
                assertThat(out.readWhole(chunk)).isEqualTo(bytes(10));
                assertThat(out.alarms()).singleElement().asString().contains("can't be written", "takes it back");
                assertThat(out.join()).isTrue();
                assertThat(trial.delete(List.of(chunk))).isFalse();
                out.takeOver();
                Transfers.await(out.put(chunk, bytes(10)));
            }
        }
        assertThat(server.read(prefix + "/cluster")).asString().isEqualTo("c1");
    }

    @Test
    void ofTwoClustersThatJoinAtOnce_neitherIsForgotten() throws IOException {
        AtomicInteger writes = new AtomicInteger();
        link.error = head -> {
            if (!head.startsWith("PUT") || writes.incrementAndGet() > 1) {
                return "";
            }
            server.write(prefix + "/cluster", "c1\nc3".getBytes(StandardCharsets.UTF_8));
            return head.contains("If-Match") ? "412 PreconditionFailed" : "";
        };
        try (SharedStore second = open("c2", prefix, false)) {
            second.join();
        }
        assertThat(server.read(prefix + "/cluster")).asString().isEqualTo("c1\nc3\nc2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"501 NotImplemented", "412 PreconditionFailed"})
    void aStoreThatRefusesAllConditions_isWrittenWithoutThem(String refusal) throws IOException {
        link.error = head -> head.contains("If-Match") ? refusal : "";
        try (SharedStore second = open("c2", prefix, false)) {
            second.join();
        }
        assertThat(server.read(prefix + "/cluster")).asString().isEqualTo("c1\nc2");
    }

    /** restic 1451: objects that could not be downloaded counted as damaged. */
    @Test
    void lackingChunks_areFoundByAListing_andARefusalIsNoLoss() throws IOException {
        List<Chunk> all = IntStream.rangeClosed(1, 12).mapToObj(this::stored).toList();
        server.delete(key(all.get(0)));
        server.write(key(all.get(1)), new byte[(int) ChunkFormat.fileBytes(2)]);

        assertThat(store.lacking(all, false)).containsExactly(all.get(0));
        assertThat(link.requests).hasSize(2);
        assertThat(store.lacking(all, true)).containsExactlyInAnyOrder(all.get(0), all.get(1));
        link.error = head -> "403 download cap exceeded";
        assertThatThrownBy(() -> store.lacking(all, true)).hasMessageContaining("cap exceeded");
    }
}
