package io.metroon.fuse.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.fuse.guard.CachedNames.Known;
import io.metroon.fuse.kernel.SystemCall.Intent;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CachedNamesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        # the call       | MISSING         MISSING_IN_OWN  PRESENT SHOWN
        EXAMINES         | NAMES           AS_FED          AS_FED  AS_FED
        READS            | NAMES           NAMES           NAMES   AS_FED
        CREATES          | CONFIRMED_LATER CONFIRMED_LATER CURRENT CURRENT
        REPLACES         | CONFIRMED_LATER CONFIRMED_LATER CURRENT CURRENT
        READS_OR_CREATES | CURRENT         CURRENT         CURRENT CURRENT
        USES             | CURRENT         CURRENT         CURRENT CURRENT
        """)
    void aLookup_needsWhatItsCallDoes(Intent intent, String needs) {
        assertThat(Stream.of(Known.MISSING, Known.MISSING_IN_OWN, Known.PRESENT, Known.SHOWN)
                        .map(known -> CachedNames.need(intent, known).name()))
                .containsExactly(needs.split(" +", -1));
    }
}
