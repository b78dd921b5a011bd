package io.metroon.node.content;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.content.ContentStore.Scrub;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class ScrubberTest {
    @ParameterizedTest
    @CsvSource({"PT0S, PT1M", "PT2S, PT1M", "PT30S, PT10M", "PT3M, PT1H", "P30D, PT1H"})
    void thePause_growsWithTheRound_fromASweepToAnHour(Duration round, Duration pause) {
        assertThat(Scrubber.pauseMillis(new Scrub(9, 0, 0), round.toMillis(), 60_000))
                .isEqualTo(pause.toMillis());
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "0, 1"})
    void afterDamage_thePauseIsOneSweep(int repaired, int damaged) {
        assertThat(Scrubber.pauseMillis(new Scrub(9, repaired, damaged), 30_000, 60_000))
                .isEqualTo(60_000);
    }

    @Test
    void aDuty_getsTheTimeOfItsLastRound() throws InterruptedException {
        BlockingQueue<Long> took = new LinkedBlockingQueue<>();
        try (Duties duties = new Duties(1, 1_000, () -> false)) {
            duties.repeat(
                    "scrub",
                    millis -> {
                        took.add(millis);
                        return 0;
                    },
                    () -> Thread.sleep(50));

            assertThat(took.take()).isZero();
            assertThat(took.take()).isGreaterThanOrEqualTo(49);
        }
    }
}
