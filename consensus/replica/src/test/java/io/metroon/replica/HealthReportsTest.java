package io.metroon.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.replica.health.DiskSpace;
import io.metroon.replica.health.HealthReport;
import io.metroon.replica.health.MachineReport;
import io.metroon.replica.health.SpaceEffect;
import java.util.List;
import java.util.function.IntFunction;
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

    /** Clients give up at NO_SPACE, and a mount then drops its buffered writes. */
    @Test
    void aFullLeader_waitsAMinuteForTheOnlyNodeThatCanTakeOver() {
        EpochConfig epoch = EpochConfig.ofMajorities(
                1,
                EpochConfig.Engine.PAXOS,
                List.of(member(1, Member.Role.VOTER), member(2, Member.Role.VOTER), member(3, Member.Role.WITNESS)));
        HealthReports reports = new HealthReports(1, () -> MachineReport.NONE);
        IntFunction<ReplicaException.Kind> afterSeconds = seconds -> {
            reports.tick(seconds * 1_000 / Environment.Clock.TICK_MILLIS, false);
            return reports.shortage(epoch, 1, SpaceEffect.GROWS).orElseThrow().kind();
        };
        reports.room(DiskSpace.LOW);

        assertThat(afterSeconds.apply(59)).as("never heard").isEqualTo(ReplicaException.Kind.UNAVAILABLE);
        assertThat(afterSeconds.apply(2)).isEqualTo(ReplicaException.Kind.NO_SPACE);
        reports.heard(2, new HealthReport(DiskSpace.AMPLE, false, List.of(), MachineReport.NONE, 0, 0), 0);
        assertThat(afterSeconds.apply(59)).isEqualTo(ReplicaException.Kind.UNAVAILABLE);
        assertThat(afterSeconds.apply(2)).isEqualTo(ReplicaException.Kind.NO_SPACE);
        reports.heard(2, new HealthReport(DiskSpace.AMPLE, true, List.of(), MachineReport.NONE, 0, 0), 0);
        assertThat(afterSeconds.apply(0)).as("quarantined").isEqualTo(ReplicaException.Kind.NO_SPACE);
    }

    private static Member member(int node, Member.Role role) {
        return new Member(node, new StoreId(node, node), role, 0, "127.0.0.1:" + node, "127.0.0.1:1" + node);
    }

    @Test
    void aClockThatHasNotStarted_staysSo() {
        assertThat(new HealthReports.Dated(MachineReport.NONE, 0).at(900 * MILLI))
                .isEqualTo(MachineReport.NONE);
    }
}
