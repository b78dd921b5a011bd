package io.metroon.gateway.content;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Reply;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.Piece;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;

/** Each file has pages of one chunk, with a hole behind each. */
class PiecesTest {
    private static final int PAGE = 4_096;
    private static final int PAGES = 100;

    private final Random random = new Random(1);

    @Test
    void scatteredPagesThatWerePacked_takeOneRead() {
        assertThat(readLengths(page -> page * PAGE)).containsExactly(PAGES * PAGE);
    }

    @Test
    void pagesInAnyOrder_areRight_andNoReadIsLongerThanTheWindow() {
        assertThat(readLengths(page -> random.nextInt(Chunk.BYTES_MAX - PAGE)))
                .allMatch(length -> length <= 2 * PAGES * PAGE);
    }

    /** Checks the bytes of a file, and returns the lengths of the reads from its chunk. */
    private List<Integer> readLengths(IntUnaryOperator chunkOffsetOfPage) {
        byte[] stored = new byte[Chunk.BYTES_MAX];
        random.nextBytes(stored);
        Chunk chunk = new Chunk(new byte[32], stored.length, 1);
        byte[] expected = new byte[2 * PAGES * PAGE];
        List<Piece> pieces = new ArrayList<>();
        for (int page = 0; page < PAGES; page++) {
            int chunkOffset = chunkOffsetOfPage.applyAsInt(page);
            pieces.add(new Piece.Slice(2L * page * PAGE, PAGE, chunk, chunkOffset));
            System.arraycopy(stored, chunkOffset, expected, 2 * page * PAGE, PAGE);
        }
        List<Integer> lengths = new ArrayList<>();
        Pieces.ChunkReader store = new Pieces.ChunkReader() {
            @Override
            public Future<byte[]> read(Chunk same, int offset, int length) {
                lengths.add(length);
                return Future.succeededFuture(Arrays.copyOfRange(stored, offset, offset + length));
            }

            @Override
            public void readAhead(List<Chunk> next) {}
        };
        Pieces file = new Pieces(
                (offset, length) -> Future.succeededFuture(new Reply.Extent(pieces, expected.length)),
                store,
                expected.length);

        assertThat(file.read(0, expected.length).await()).isEqualTo(expected);
        return lengths;
    }
}
