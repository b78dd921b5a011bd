package io.metroon.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.replica.health.MachineReport;
import org.junit.jupiter.api.Test;

class HealthReportsTest {
    private static final long MILLI = 1_000_000;

    /** A lock that is taken by a clock of a second ago ends a second early. */
    @Test
    void aPeersClock_runsOnBetweenItsReports_butNotWithoutEnd() {
        HealthReports.Dated heard = new HealthReports.Dated(new MachineReport(1, 5_000), 7 * MILLI);

        assertThat(heard.at(907 * MILLI).clockMillis()).isEqualTo(5_900);
        assertThat(heard.at(3_600_000 * MILLI).clockMillis()).isEqualTo(8_000);
    }

    @Test
    void aClockThatHasNotStarted_staysSo() {
        assertThat(new HealthReports.Dated(MachineReport.NONE, 0).at(900 * MILLI))
                .isEqualTo(MachineReport.NONE);
    }
}
