package io.metroon.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.files.WriteBuffer.Range;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

@SuppressWarnings("ReferenceEquality") // identity is meant
class WriteBufferTest {
    private static final int MIB = 1 << 20;

    /** That of a mount with the default heap. */
    private final WriteBuffer.Budget budget = new WriteBuffer.Budget(26 * MIB);

    @Test
    void theNextLargeFile_usesAllArraysOfTheLast() {
        List<byte[]> first = fillAndStore();

        assertThat(first).hasSize(6);
        assertThat(fillAndStore()).allMatch(array -> first.stream().anyMatch(earlier -> earlier == array));
        assertThat(budget.used()).isZero();
    }

    private List<byte[]> fillAndStore() {
        WriteBuffer buffer = new WriteBuffer(budget);
        List<Range> full = new ArrayList<>();
        for (long at = 0; at < 24 * MIB; at += MIB) {
            full.addAll(buffer.put(at, ByteBuffer.allocate(MIB), MIB));
        }
        full.forEach(budget::release);
        full.forEach(budget::reuse);
        return full.stream().map(range -> range.bytes).toList();
    }
}
