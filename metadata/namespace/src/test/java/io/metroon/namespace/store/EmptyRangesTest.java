package io.metroon.namespace.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EmptyRangesTest {
    @ParameterizedTest
    @CsvSource({"3,3,3", "3,3,5", "3,4,5", "3,5,5", "50,70,127"})
    void aWrittenRow_isNotSkipped_inAnyTableOfARange(byte first, byte table, byte last) {
        byte[] from = {first, 1};
        byte[] row = {table, 5};
        byte[] to = {last, 9};
        EmptyRanges empty = EmptyRanges.NONE.with(from, to);

        assertThat(empty.skip(row)).isEqualTo(to);
        assertThat(empty.without(row).skip(from)).isEqualTo(row);
        assertThat(empty.without(row).skip(row)).isEqualTo(row);
    }
}
