package io.metroon.content.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.content.BucketSweep;
import io.metroon.content.ChunkFormat;
import io.metroon.content.ContentStore;
import io.metroon.content.ContentStoreException;
import io.metroon.content.FakeHoldings;
import io.metroon.content.Hashes;
import io.metroon.content.HiddenNames;
import io.metroon.content.KeySource;
import io.metroon.content.LackingChunks;
import io.metroon.content.ObjectCipher;
import io.metroon.content.SharedStore;
import io.metroon.content.Transfers;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.Keyring;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Encrypted chunks in a real S3 server, whose objects the test changes. */
@Tag("full")
@Tag("bucket")
class EncryptedBucketTest implements KeySource {
    private static final String PREFIX = "some/cluster/";
    private static final int STORED_BLOCK = ObjectCipher.storedBytes(ChunkFormat.BLOCK_BYTES);

    private final Random random = new Random(Seeds.one("encrypted-bucket"));
    private final FakeHoldings holdings = new FakeHoldings();
    private final Map<Chunk, byte[]> model = new TreeMap<>(Comparator.comparing(Chunk::name));
    private final Keyring ring = new Keyring(List.of(ObjectCipher.newKey()), List.of(), false);
    private volatile Optional<Keyring> known = Optional.empty();
    private volatile Optional<Keyring> newer = Optional.empty();
    private LoopbackS3 s3;
    private SharedStore store;

    @Override
    public Optional<Keyring> keys() {
        return known;
    }

    @Override
    public Optional<Keyring> newest() {
        return newer.or(this::keys);
    }

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        s3 = LoopbackS3.start(directory);
        store = (SharedStore) new S3ContentStoreProvider().open(s3.settings());
        store.encryptWith(this);
    }

    @AfterEach
    void stop() throws Exception {
        store.close();
        s3.close();
    }

    private Chunk put(int length) throws IOException {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return put(bytes, 1);
    }

    private Chunk put(byte[] bytes, long deadline) throws IOException {
        Chunk chunk = new Chunk(Hashes.of(bytes), bytes.length, deadline);
        Transfers.await(store.put(chunk, bytes));
        model.put(chunk, bytes);
        holdings.hold(chunk);
        return chunk;
    }

    private String object(Chunk chunk) {
        return PREFIX + new HiddenNames(ring).of(chunk);
    }

    private ContentStore.Sweep sweepAround(Chunk chunk) throws IOException {
        return store.sweep(HexFormat.fromHexDigits(new HiddenNames(ring).of(chunk), 0, 2), holdings);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLostChunk_countsThroughTheEncryption_untilItIsBack(boolean comesBack, @TempDir Path counts)
            throws IOException {
        long hour = 3_600_000;
        Chunk lost = put(10);
        s3.delete(PREFIX + LackingChunks.name(lost));
        BucketSweep sweep = new BucketSweep(60_000, 0);
        sweep.encryptWith(this, counts.resolve("encrypted"), Assertions::fail);
        sweep.compare(store, lost.hash()[0] & 0xFF, holdings);
        holdings.lead(false);

        known = Optional.of(ring.withPlainChunks(true));
        sweep.round(store, holdings, false, hour);
        sweep.compare(store, lost.hash()[0] & 0xFF, holdings);
        known = Optional.of(ring);
        if (comesBack) {
            put(Objects.requireNonNull(model.get(lost)), 1);
        }
        for (int hours = 2; hours <= 65; hours++) {
            assertThat(sweep.missing()).as("before hour %d", hours).isOne();
            sweep.round(store, holdings, false, hours * hour);
        }

        assertThat(sweep.missing()).isEqualTo(comesBack ? 0 : 1);
    }

    private List<Chunk> lacking() throws IOException {
        List<Chunk> lacking = new ArrayList<>();
        store.findLacking(model.keySet().iterator(), lacking::add);
        assertThat(store.lacking(List.copyOf(model.keySet()), false)).containsExactlyInAnyOrderElementsOf(lacking);
        return lacking;
    }

    private void requireAll() throws IOException {
        for (Map.Entry<Chunk, byte[]> chunk : model.entrySet()) {
            int from = random.nextInt(chunk.getValue().length);
            int to = random.nextInt(from, chunk.getValue().length) + 1;
            assertThat(store.readWhole(chunk.getKey())).isEqualTo(chunk.getValue());
            assertThat(Transfers.await(store.read(chunk.getKey(), from, to - from)))
                    .isEqualTo(Arrays.copyOfRange(chunk.getValue(), from, to));
        }
        assertThat(lacking()).isEmpty();
    }

    private void requireRefused(Chunk chunk, ContentStoreException.Kind kind) {
        for (CompletionStage<byte[]> read : List.of(store.fetch(chunk), store.read(chunk, 0, chunk.length()))) {
            assertThatThrownBy(() -> Transfers.await(read))
                    .isInstanceOfSatisfying(
                            ContentStoreException.class,
                            failure -> assertThat(failure.kind()).isEqualTo(kind));
        }
    }

    private long requestsOfAllWork() throws IOException {
        long before = store.requests();
        for (int length : List.of(1, 65_535, 65_536, 65_537, 300_000)) {
            Chunk chunk = put(length);
            assertThat(store.isSound(chunk, model.get(chunk))).isTrue();
            known = known.map(keys -> keys.plus(List.of(ObjectCipher.newKey())));
        }
        requireAll();
        store.delete(List.copyOf(model.keySet()));
        model.clear();
        assertThat(s3.objects()).isEqualTo(1);
        return store.requests() - before;
    }

    @Test
    void encryptedChunks_takeAsManyRequestsAsPlainOnes() throws IOException {
        long plain = requestsOfAllWork();
        known = Optional.of(ring);

        assertThat(requestsOfAllWork()).isEqualTo(plain);
    }

    @Test
    void flippedCutSwappedAndReplayedObjects_areDamage() throws IOException {
        known = Optional.of(ring);
        Chunk chunk = put(2 * ChunkFormat.BLOCK_BYTES);
        byte[] bytes = store.readWhole(chunk);
        byte[] sound = s3.read(object(chunk));
        List<byte[]> forged = new ArrayList<>(List.of(
                Arrays.copyOf(sound, STORED_BLOCK),
                Arrays.copyOf(sound, sound.length + 1),
                ByteBuffer.allocate(sound.length)
                        .put(sound, STORED_BLOCK, STORED_BLOCK)
                        .put(sound, 0, STORED_BLOCK)
                        .array(),
                s3.read(object(put(bytes.length))),
                s3.read(object(put(bytes, 2))),
                ChunkFormat.encode(chunk, bytes)));
        for (int at : List.of(0, 8, STORED_BLOCK - 1, STORED_BLOCK, sound.length - 1, random.nextInt(sound.length))) {
            byte[] flipped = sound.clone();
            flipped[at] ^= 1;
            forged.add(flipped);
        }

        for (byte[] object : forged) {
            s3.write(object(chunk), object);
            requireRefused(chunk, ContentStoreException.Kind.DAMAGED);
        }
        s3.delete(object(chunk));
        s3.write(PREFIX + LackingChunks.name(chunk), ChunkFormat.encode(chunk, bytes));
        requireRefused(chunk, ContentStoreException.Kind.MISSING);
    }

    @Test
    void plainChunks_areEncryptedInPlace_exceptForAForgedOne() throws IOException {
        List<Chunk> old = List.of(put(1), put(100_000));
        Chunk forged = put(9);
        known = Optional.of(ring.withPlainChunks(true));
        put(70_000);
        requireAll();
        s3.write(PREFIX + LackingChunks.name(forged), ChunkFormat.encode(forged, new byte[9]));
        requireRefused(forged, ContentStoreException.Kind.DAMAGED);

        assertThatThrownBy(() -> store.encryptPlain(ring, holdings, bytes -> {}))
                .hasMessageContaining("1 are left, such as chunk " + forged);
        assertThat(old).noneMatch(chunk -> s3.has(PREFIX + LackingChunks.name(chunk)));

        model.remove(forged);
        holdings.release(forged);
        holdings.clock(2);
        store.encryptPlain(ring, holdings, bytes -> {});
        known = Optional.of(ring);
        requireAll();
        assertThat(s3.objects()).isEqualTo(1L + model.size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET", "PUT"})
    void anObjectThatTheStoreRefuses_staysPlain_andKeepsNoOtherSo(String method) throws IOException {
        // More than are in flight at once.
        for (int length = 1; length <= 20; length++) {
            put(length);
        }
        Chunk first = model.keySet().iterator().next();
        String refused = method.equals("GET") ? first.name() : object(first);
        known = Optional.of(ring.withPlainChunks(true));
        try (FaultyLink link = new FaultyLink(s3.port());
                SharedStore far = SharedStore.open(
                        store.location().replace("http://127.0.0.1:" + s3.port(), link.url()), "c1", true, this)) {
            link.error = head -> head.startsWith(method) && head.contains(refused) ? "403 AccessDenied" : "";

            assertThatThrownBy(() -> far.encryptPlain(ring, holdings, bytes -> {}))
                    .hasMessageContainingAll("1 are left", refused);
        }

        assertThat(model.keySet())
                .filteredOn(chunk -> s3.has(PREFIX + LackingChunks.name(chunk)))
                .containsExactly(first);
        requireAll();
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET", "PUT"})
    void aStoreThatRefusesEveryChunk_isNotAskedForAll(String method) throws IOException {
        for (int deadline = 1; deadline <= 300; deadline++) {
            Chunk chunk = new Chunk(Hashes.of(new byte[1]), 1, deadline);
            s3.write(PREFIX + LackingChunks.name(chunk), ChunkFormat.encode(chunk, new byte[1]));
            holdings.hold(chunk);
        }
        known = Optional.of(ring.withPlainChunks(true));
        try (FaultyLink link = new FaultyLink(s3.port());
                SharedStore far = SharedStore.open(
                        store.location().replace("http://127.0.0.1:" + s3.port(), link.url()), "c1", true, this)) {
            String ofChunk = "(?s)" + method + " [^? ]*/" + PREFIX + "\\p{XDigit}{2}/.*";
            link.error = head -> head.matches(ofChunk) ? "403 AccessDenied" : "";

            assertThatThrownBy(() -> far.encryptPlain(ring, holdings, bytes -> {}))
                    .hasMessageContaining("AccessDenied");

            assertThat(link.ofChunks("GET")).isBetween(200L, 250L);
        }
    }

    @Test
    void manyDamagedObjectsInARow_keepTheOthersPlainOnlyForOneSearch() throws IOException {
        for (int deadline = 1; deadline <= 300; deadline++) {
            Chunk chunk = new Chunk(Hashes.of(new byte[1]), 1, deadline);
            byte[] bytes = {(byte) (deadline < 300 ? 1 : 0)};
            s3.write(PREFIX + LackingChunks.name(chunk), ChunkFormat.encode(chunk, bytes));
            holdings.hold(chunk);
        }
        known = Optional.of(ring.withPlainChunks(true));
        List<Long> encrypted = new CopyOnWriteArrayList<>();

        for (int search = 0; search < 3; search++) {
            assertThatThrownBy(() -> store.encryptPlain(ring, holdings, encrypted::add))
                    .hasMessageContaining("left");
        }

        assertThat(encrypted).hasSize(1);
    }

    @Test
    void plainChunks_stayWhileAnotherClusterUsesTheBucket() throws IOException {
        put(1);
        try (SharedStore other = SharedStore.open(store.location(), "c2", true)) {
            other.join();
        }

        assertThatThrownBy(() -> store.encryptPlain(ring, holdings, bytes -> {}))
                .hasMessageContaining("take-over");
        requireAll();
    }

    @Test
    void aNodeThatLags_asksForKeysBeforeItCallsAChunkLost() throws IOException {
        newer = Optional.of(ring.plus(List.of(ObjectCipher.newKey())));
        known = newer;
        Chunk chunk = put(5);

        for (Optional<Keyring> stale : List.of(Optional.<Keyring>empty(), Optional.of(ring))) {
            known = stale;
            assertThat(store.readWhole(chunk)).isEqualTo(model.get(chunk));
        }
    }

    @Test
    void aSweep_findsLostChunksAndGarbage_andEncryptsAStraggler() throws IOException {
        Chunk straggler = put(4);
        known = Optional.of(ring);
        Chunk kept = put(5);
        Chunk lost = put(6);
        Chunk garbage = put(7);
        store.sweep(straggler.hash()[0] & 0xFF, holdings);
        s3.delete(object(lost));
        holdings.release(garbage);
        holdings.clock(2);

        assertThat(sweepAround(garbage).deleted()).isEqualTo(1);
        assertThat(sweepAround(lost).missing()).isEqualTo(1);
        assertThat(sweepAround(kept).kept()).isPositive();
        assertThat(lacking()).containsExactlyInAnyOrder(lost, garbage);
        assertThat(store.inListingOrder(model.keySet().iterator()))
                .toIterable()
                .map(this::object)
                .hasSize(4)
                .isSorted();
    }
}
