package io.metroon.node.namespace;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HousekeepingPaceTest {
    private final HousekeepingPace pace = new HousekeepingPace(0);
    private long seconds;
    private long operations;

    private int entriesAt(int perSecond) {
        operations += perSecond;
        pace.sample(TimeUnit.SECONDS.toNanos(++seconds), operations);
        return pace.entries(false);
    }

    @Test
    void stepsAreShort_onlyWhileClientsWouldNotice_andTheDiskHasRoom() {
        int idle = entriesAt(10);

        assertThat(entriesAt(200)).isLessThan(idle / 4);
        assertThat(pace.entries(true)).isEqualTo(idle);
        assertThat(entriesAt(0)).isEqualTo(idle);
    }

    @Test
    void itFreesMore_thanTheLoadLeaves() {
        for (int perSecond = 100; perSecond <= 10_000; perSecond *= 10) {
            assertThat(entriesAt(perSecond) * 1_000L / pace.pauseMillis(false)).isGreaterThan(perSecond);
        }
    }

    @Test
    void aRestore_pausesOnlyForClients() {
        entriesAt(10);
        assertThat(pace.pauseMillis(true)).isZero();
        entriesAt(200);
        assertThat(pace.pauseMillis(true)).isPositive();
    }
}
