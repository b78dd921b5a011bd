package io.metroon.localcluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CatchUpTimeoutTest {
    private long nanos;
    private final CatchUpTimeout timeout = new CatchUpTimeout(() -> nanos);

    private boolean isOverAfter(String transfer) {
        timeout.saw("state transfer: this node " + transfer);
        nanos += TimeUnit.MINUTES.toNanos(4);
        return timeout.isOver();
    }

    @Test
    void aTransferThatAdvances_mayTakeHours() {
        for (int fetched = 0; fetched < 50; fetched++) {
            assertThat(isOverAfter("fetches the state at revision 7 from node 1: " + fetched + " of 50 MiB"))
                    .isFalse();
        }
        for (int lacking = 50; lacking > 0; lacking--) {
            assertThat(isOverAfter("catches up from the log, and lacks " + lacking + " revisions"))
                    .isFalse();
        }
    }

    @Test
    void aTransferThatKeepsStartingAgain_timesOut() {
        assertThat(isOverAfter("fetches the state at revision 7 from node 1: 3 of 50 MiB"))
                .isFalse();
        assertThat(isOverAfter("waits for node 2 to compute the checksums of the state"))
                .isFalse();
        assertThat(isOverAfter("fetches the state at revision 9 from node 2: 3 of 51 MiB"))
                .isTrue();
    }
}
