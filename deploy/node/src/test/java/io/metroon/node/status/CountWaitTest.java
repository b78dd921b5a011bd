package io.metroon.node.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CountWaitTest {
    private long minutes;
    private final CountWait wait = new CountWait(() -> TimeUnit.MINUTES.toNanos(minutes));

    private long minutesWaited(long progressEndsAt) {
        while (minutes < 10_000 && wait.goesOn("after " + Math.min(minutes, progressEndsAt))) {
            minutes++;
        }
        return minutes;
    }

    @Test
    void aCountThatStandsStill_isGivenUpAfterFiveMinutes() {
        assertThat(minutesWaited(120)).isEqualTo(125);
    }

    @Test
    void aCountThatNeverEnds_isGivenUpAfterADay() {
        assertThat(minutesWaited(Long.MAX_VALUE)).isEqualTo(24 * 60);
    }
}
