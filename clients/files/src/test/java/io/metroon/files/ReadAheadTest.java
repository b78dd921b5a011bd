package io.metroon.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadAheadTest {
    private static final int READ_BYTES = 128 << 10;

    @ParameterizedTest
    @CsvSource({"1, 2048", "3, 1024", "4, 1024", "8, 512", "100, 128"})
    void blocks_areAligned_whateverTheShareOfTheCache(int readers, int blockKibibytes) {
        ReadCache cache = new ReadCache(21_000_000, new Object());
        List<ReadAhead> opens =
                Stream.generate(() -> new ReadAhead(cache)).limit(readers).toList();
        for (long offset = 0; offset < 8 << 20; offset += READ_BYTES) {
            for (ReadAhead open : opens) {
                open.saw(offset, READ_BYTES);
            }
        }
        assertThat(opens).allSatisfy(open -> {
            assertThat(open.blockBytes(open.next())).isEqualTo(blockKibibytes << 10);
            assertThat(open.blockBytes(open.next() + 1_000)).isEqualTo((blockKibibytes << 10) - 1_000);
        });
    }
}
