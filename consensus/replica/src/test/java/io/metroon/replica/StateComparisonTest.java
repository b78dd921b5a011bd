package io.metroon.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.Hash128;
import io.metroon.replica.health.StateChecksum;
import java.util.List;
import org.junit.jupiter.api.Test;

class StateComparisonTest {
    private final StateComparison comparison = new StateComparison(1);

    private void add(int node, long slot, long digest) {
        comparison.add(node, new StateChecksum(slot, new Hash128(1, digest)), List.of(1, 2, 3));
    }

    @Test
    void aRebuiltState_isConfirmedOnlyByItsOwnChecksums() {
        add(1, 64, 1);
        add(2, 64, 1);
        add(2, 128, 2);
        assertThat(comparison.agreedSlot()).isEqualTo(64);

        comparison.forgetOwn();
        add(1, 64, 99);

        assertThat(comparison.agreedSlot()).isZero();
        assertThat(comparison.trustedSlot()).isEqualTo(64);
        add(1, 128, 2);
        assertThat(comparison.agreedSlot()).isEqualTo(128);
    }
}
