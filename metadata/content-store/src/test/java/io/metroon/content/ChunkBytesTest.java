package io.metroon.content;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.model.Chunk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ChunkBytesTest {

    private final ChunkBytes.Builder builder = new ChunkBytes.Builder();

    @ParameterizedTest
    @ValueSource(ints = {2, 4_096, 6_000, 200_000})
    void howeverTheBytesArrive_theChunkIsTheSame_andHasFewArrays(int pieceMax, @TempDir Path home) throws IOException {
        Random random = new Random(pieceMax);
        byte[] all = new byte[700_001];
        random.nextBytes(all);
        while (builder.length() < all.length) {
            int at = builder.length();
            int length = Math.min(all.length - at, random.nextInt(pieceMax + 1));
            builder.add(
                    random.nextBoolean()
                            ? ByteBuffer.wrap(all, at, length)
                            : ByteBuffer.wrap(Arrays.copyOfRange(all, at, at + length)));
        }
        ChunkBytes bytes = builder.take();
        Chunk chunk = new Chunk(Hashes.of(bytes), bytes.length(), 1);
        ChunkDirectory directory = ChunkDirectory.open(home);
        directory.write(chunk, bytes);

        assertThat(directory.readWhole(chunk)).isEqualTo(all);
        assertThat(Hashes.checksum(chunk, bytes)).isEqualTo(Hashes.checksum(chunk, ChunkBytes.of(all)));
        assertThat(bytes.parts().size()).isBetween(2, all.length / 2_048 + 1);
        assertThat(bytes.toArray()).isEqualTo(all);
        assertThat(builder.take().toArray()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"900000, 1", "1000000, 1", "600000, 2", "0, 10"})
    void besideManyOtherChunks_longPiecesAreJoinedToo(int expected, int arrays) {
        builder.expect(expected, 10L * Chunk.BYTES_MAX);
        for (int piece = 0; piece < 30; piece++) {
            builder.add(ByteBuffer.allocate(30_000));
        }
        ChunkBytes bytes = builder.take();

        assertThat(bytes.parts()).hasSize(arrays);
        assertThat(bytes.length()).isEqualTo(900_000);
    }

    @Test
    void aLongArray_isNotCopied_andJoiningFreesIt() {
        byte[] piece = new byte[16 << 10];
        builder.add(ByteBuffer.wrap(piece));
        builder.add(ByteBuffer.allocateDirect(piece.length));
        ChunkBytes bytes = builder.take();
        assertThat(bytes.parts().get(0)).isSameAs(piece);

        byte[] joined = bytes.toArray();

        assertThat(bytes.parts()).singleElement().isSameAs(joined);
    }
}
