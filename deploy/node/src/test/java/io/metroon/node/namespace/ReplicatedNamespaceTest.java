package io.metroon.node.namespace;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicatedNamespaceTest {
    private static final long NOW = 1_700_000_000_000L;
    private static final long YEAR = 365 * 86_400_000L;

    @Test
    void theLogClock_isNeverAheadOfAMajority() {
        assertThat(ReplicatedNamespace.ofMajority(List.of(NOW + YEAR, NOW, NOW - 5), 3))
                .isEqualTo(NOW);
        assertThat(ReplicatedNamespace.ofMajority(List.of(NOW + YEAR, NOW), 2)).isEqualTo(NOW);
        assertThat(ReplicatedNamespace.ofMajority(List.of(NOW, NOW + 2 * YEAR, NOW + YEAR, NOW + 1, NOW), 5))
                .isEqualTo(NOW + 1);
    }

    @Test
    void aNodeStartedAgain_agreesWithTheOthers() {
        assertThat(ReplicatedNamespace.ofMajority(List.of(NOW, NOW + YEAR, NOW + YEAR), 3))
                .isEqualTo(NOW + YEAR);
    }

    @Test
    void withFewReports_theEarliestCounts() {
        assertThat(ReplicatedNamespace.ofMajority(List.of(NOW + YEAR, NOW), 5)).isEqualTo(NOW);
        assertThat(ReplicatedNamespace.ofMajority(List.of(NOW), 5)).isEqualTo(NOW);
    }
}
