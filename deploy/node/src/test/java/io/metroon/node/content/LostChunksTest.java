package io.metroon.node.content;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.model.Chunk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LostChunksTest {
    @TempDir
    Path directory;

    private static Chunk chunk(int number) {
        return new Chunk(new byte[Chunk.HASH_BYTES], 1, number);
    }

    @Test
    void aRecord_outlivesARestart_andSpeaksOnlyForItsChunksAndMembers() throws IOException {
        new LostChunks(directory)
                .record(
                        0,
                        Set.of("a", "b"),
                        IntStream.range(0, 200)
                                .mapToObj(n -> chunk(400 - 2 * n))
                                .toList());

        LostChunks lost = new LostChunks(directory);

        for (int number = 1; number <= 401; number++) {
            assertThat(lost.isDeniedBy(chunk(number), Set.of("b"))).isEqualTo(number % 2 == 0);
        }
        assertThat(lost.isDeniedBy(chunk(2), Set.of("b", "new"))).isFalse();
        lost.record(0, Set.of("a"), List.of());
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aDamagedRecord_knowsOfNoLoss() throws IOException {
        Files.write(directory.resolve("00"), new byte[100]);

        assertThat(new LostChunks(directory).isDeniedBy(chunk(0), Set.of("a"))).isFalse();
    }
}
