package io.metroon.node.content;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.content.ContentStore;
import io.metroon.content.ContentStore.Scrub;
import io.metroon.node.config.ContentSettings;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class ScrubberTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    /** What the store finds in each part. */
    private Scrub found = new Scrub(1, 0, 0);

    @ParameterizedTest
    @CsvSource({
        "PT1M, PT2S, PT1M",
        "PT1M, PT30S, PT10M",
        "PT1M, P30D, PT1H",
        "PT1S, PT30S, PT1M",
        "PT10M, P30D, PT1H",
        "PT2H, P30D, PT2H"
    })
    void thePause_growsWithTheRound_withinItsBounds(Duration sweep, Duration round, Duration pause) throws IOException {
        assertThat(pauseAfter(scrubber(sweep), round)).isEqualTo(pause);
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "0, 1"})
    void afterDamage_thePauseIsOneSweep_untilARoundFindsNone(int repaired, int damaged) throws IOException {
        Scrubber scrubber = scrubber(MINUTE);
        found = new Scrub(1, repaired, damaged);
        assertThat(pauseAfter(scrubber, MINUTE)).isEqualTo(MINUTE);

        found = new Scrub(1, 0, 0);
        assertThat(pauseAfter(scrubber, MINUTE)).hasMinutes(20);
    }

    @Test
    void afterARoundThatBeganBeforeARestart_thePauseIsOneSweep() throws IOException {
        Files.write(directory.resolve("position"), new byte[] {(byte) 0x80});
        Scrubber scrubber = scrubber(MINUTE);

        assertThat(pauseAfter(scrubber, MINUTE)).isEqualTo(MINUTE);
        assertThat(pauseAfter(scrubber, MINUTE)).hasMinutes(20);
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

    private static Duration pauseAfter(Scrubber scrubber, Duration round) throws IOException {
        scrubber.round();
        return Duration.ofMillis(scrubber.pauseMillis(round.toMillis()));
    }

    private Scrubber scrubber(Duration sweep) {
        ContentSettings settings =
                new ContentSettings(ContentSettings.EMBEDDED, Map.of(), 1, 1_000, 0, sweep.toMillis(), 1);
        return new Scrubber(
                directory.resolve("position"),
                settings,
                finding(ContentStore.class),
                finding(ContentStore.Holdings.class),
                new ContentCounts());
    }

    private <T> T finding(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> found));
    }
}
