package io.metroon.hadoop;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.client.ErrorCode;
import io.metroon.client.RefusedException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

class FailuresTest {
    @ParameterizedTest
    @CsvFileSource(resources = "/io/metroon/testing/hdfs-classes.csv")
    void aRefusal_hasTheClassOfHdfs(ErrorCode code, String name) {
        assertThat(Failures.className(new RefusedException(code, 409, null, "refused")))
                .isEqualTo(name);
    }
}
