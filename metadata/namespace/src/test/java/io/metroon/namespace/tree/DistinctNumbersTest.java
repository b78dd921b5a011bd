package io.metroon.namespace.tree;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DistinctNumbersTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 4_095, 4_096, 4_097, 200_000})
    void aRepeatedNumber_isFound_amongFewAndMany(int count) {
        DistinctNumbers numbers = new DistinctNumbers();
        LongStream.range(0, count).forEach(numbers::add);
        assertThat(numbers.areDistinct()).isTrue();

        numbers.add(count / 2);
        assertThat(numbers.areDistinct()).isFalse();
    }
}
