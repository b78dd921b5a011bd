package io.metroon.content;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.content.ContentStore.Scrub;
import io.metroon.content.ContentStore.Sweep;
import io.metroon.content.ContentStoreException.Kind;
import io.metroon.namespace.model.Chunk;
import java.io.IOException;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tests that every content store must pass. They expect a store with one copy of each chunk. */
public abstract class ContentStoreContract {
    /** The deadline of the chunks here. */
    protected static final long DEADLINE = 1_700_000_000_000L;

    private static final int BLOCK = ChunkFormat.BLOCK_BYTES;
    private static final long TIMEOUT_SECONDS = 120;

    private final FakeHoldings holdings = new FakeHoldings();

    /** For subclasses. */
    protected ContentStoreContract() {}

    /** The store, which is empty before each test. */
    protected abstract ContentStore store();

    /** Replaces the file of a chunk without the store's knowledge. */
    protected abstract void replace(Chunk chunk, byte[] file) throws IOException;

    /** Deletes the file of a chunk without the store's knowledge. */
    protected abstract void lose(Chunk chunk) throws IOException;

    /** Random bytes, the same ones for the same length. */
    protected static byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    /** The chunk of these bytes. */
    protected static Chunk chunk(byte[] bytes) {
        return new Chunk(Hashes.of(bytes), bytes.length, DEADLINE);
    }

    /** Waits for a stage. */
    protected static <T> T await(CompletionStage<T> stage) throws IOException {
        try {
            return stage.toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw (ContentStoreException) e.getCause();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** The kind of error with which a stage fails. */
    protected static Kind failure(CompletionStage<?> stage) throws IOException {
        try {
            await(stage);
        } catch (ContentStoreException e) {
            return e.kind();
        }
        throw new AssertionError("the stage didn't fail");
    }

    private Chunk kept(int length) throws IOException {
        Chunk chunk = chunk(bytes(length));
        await(store().put(chunk, bytes(length)));
        return chunk;
    }

    private Sweep sweep(Chunk chunk) throws IOException {
        return store().sweep(chunk.hash()[0] & 0xFF, holdings);
    }

    private Scrub scrub(Chunk chunk) throws IOException {
        return store().scrub(chunk.hash()[0] & 0xFF, holdings, bytes -> {});
    }

    private boolean isKept(Chunk chunk) throws IOException {
        try {
            await(store().read(chunk, 0, 1));
            return true;
        } catch (ContentStoreException e) {
            return false;
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, BLOCK - 1, BLOCK, BLOCK + 1, 3 * BLOCK + 7, Chunk.BYTES_MAX})
    void anyPartOfAChunk_isReadAsWritten(int length) throws IOException {
        Chunk chunk = kept(length);
        byte[] bytes = bytes(length);
        Random random = new Random(length);
        for (int i = 0; i < 12; i++) {
            int offset = random.nextInt(length);
            int part = 1 + random.nextInt(Math.min(length - offset, ContentStore.READ_BYTES_MAX));

            assertThat(await(store().read(chunk, offset, part)))
                    .isEqualTo(Arrays.copyOfRange(bytes, offset, offset + part));
        }
        assertThat(await(store().read(chunk, length - 1, 1))).containsExactly(bytes[length - 1]);
    }

    @Test
    void aRepeatedPut_changesNothing() throws IOException {
        Chunk chunk = kept(BLOCK + 9);
        kept(BLOCK + 9);
        holdings.hold(chunk);

        assertThat(await(store().read(chunk, BLOCK, 9)))
                .isEqualTo(Arrays.copyOfRange(bytes(BLOCK + 9), BLOCK, BLOCK + 9));
        assertThat(sweep(chunk)).isEqualTo(Sweep.KEPT);
    }

    @Test
    void aLostChunk_isMissing() throws IOException {
        Chunk chunk = chunk(bytes(5));
        assertThat(failure(store().read(chunk, 0, 5))).isEqualTo(Kind.MISSING);

        Chunk lost = kept(6);
        lose(lost);
        assertThat(failure(store().read(lost, 0, 6))).isEqualTo(Kind.MISSING);
        holdings.hold(lost);
        assertThat(sweep(lost)).isEqualTo(Sweep.MISSING);
        assertThat(scrub(lost)).isEqualTo(new Scrub(0, 0, 1));
    }

    @Test
    void aFlippedBit_damagesOnlyItsBlock_untilTheChunkIsPutAgain() throws IOException {
        Chunk chunk = kept(2 * BLOCK);
        byte[] file = ChunkFormat.encode(chunk, bytes(2 * BLOCK));
        file[file.length - 10] ^= 1;
        replace(chunk, file);
        holdings.hold(chunk);

        assertThat(await(store().read(chunk, 0, BLOCK))).isEqualTo(Arrays.copyOf(bytes(2 * BLOCK), BLOCK));
        assertThat(isKept(chunk)).isTrue();
        assertThat(scrub(chunk)).isEqualTo(new Scrub(0, 0, 1));
        kept(2 * BLOCK);
        assertThat(scrub(chunk)).isEqualTo(new Scrub(1, 0, 0));
    }

    @Test
    void aTruncatedFile_isDamaged() throws IOException {
        Chunk chunk = kept(2 * BLOCK);
        byte[] file = ChunkFormat.encode(chunk, bytes(2 * BLOCK));
        replace(chunk, Arrays.copyOf(file, file.length - 1));
        holdings.hold(chunk);

        assertThat(sweep(chunk).missing()).isEqualTo(1);
        assertThat(scrub(chunk)).isEqualTo(new Scrub(0, 0, 1));
        replace(chunk, Arrays.copyOf(file, 100));
        assertThat(failure(store().read(chunk, BLOCK, 10))).isNotEqualTo(Kind.UNAVAILABLE);
    }

    @Test
    void aSweep_deletesGarbageOnly() throws IOException {
        Chunk held = kept(100);
        Chunk left = kept(200);
        holdings.hold(held);
        assertThat(sweep(held).kept()).isEqualTo(1);
        assertThat(sweep(left)).isEqualTo(Sweep.waiting(left));
        assertThat(isKept(left)).isTrue();

        holdings.clock(DEADLINE);
        assertThat(sweep(left)).isEqualTo(Sweep.waiting(left));
        holdings.clock(DEADLINE + 1);
        assertThat(sweep(left)).isEqualTo(Sweep.DELETED);
        assertThat(sweep(held)).isEqualTo(Sweep.KEPT);
        assertThat(isKept(left)).isFalse();
        assertThat(isKept(held)).isTrue();

        holdings.release(held);
        assertThat(sweep(held)).isEqualTo(Sweep.DELETED);
        assertThat(sweep(held)).isEqualTo(Sweep.NONE);
    }

    /** The chunks in use, which the test sets. */
    protected FakeHoldings holdings() {
        return holdings;
    }
}
