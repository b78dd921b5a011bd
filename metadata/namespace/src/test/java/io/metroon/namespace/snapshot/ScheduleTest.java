package io.metroon.namespace.snapshot;

import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.deleteAll;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.path;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.codec.CommandCodec;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Name;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Snapshots that are taken regularly. The first entry is at 22:13:20 UTC. */
class ScheduleTest {
    private static final long HOUR = 3_600_000;

    private final Tester tester = new Tester();

    private static Command schedule(String path, long everyMillis, int keep) {
        return new Command.Snapshot(new SnapshotChange.Schedule(path(path), Name.of("h"), everyMillis, keep));
    }

    private static Command alter(String name, String newName, boolean held) {
        return new Command.Snapshot(new SnapshotChange.Alter(path("/d"), Name.of(name), Name.of(newName), held));
    }

    private void hours(int count) {
        for (int hour = 0; hour < count; hour++) {
            tester.must(content("/d/f", "at " + tester.stampMillis));
            tester.reclaim();
            tester.stampMillis += HOUR;
        }
    }

    @Test
    void theNewestSnapshotsAreKept_eachWithItsContent() throws IOException {
        tester.must(directory("/d"), schedule("/d", HOUR, 2));
        hours(4);

        assertThat(tester.names("/d/.snapshot")).containsExactly("h-20231115-001320", "h-20231115-011320");
        assertThat(tester.read("/d/.snapshot/h-20231115-001320/f")).isEqualTo("at " + (Tester.STAMP + 2 * HOUR));
        assertThat(tester.read("/d/.snapshot/h-20231115-011320/f")).isEqualTo("at " + (Tester.STAMP + 3 * HOUR));

        Tester other = new Tester();
        other.load(tester.snapshot());
        other.stampMillis = tester.stampMillis;
        other.reclaim();
        tester.reclaim();
        assertThat(other.names("/d/.snapshot")).containsExactly("h-20231115-011320", "h-20231115-021320");
        assertThat(other.rowsDigest()).isEqualTo(tester.rowsDigest());
    }

    @Test
    void theNextIsDueAtAFullHour_andMissedOnesAreNotTakenLater() {
        tester.must(directory("/d"), schedule("/d", HOUR, 9));
        tester.reclaim();
        tester.stampMillis += HOUR / 2;
        assertThat(tester.hasReclaimable()).isFalse();
        tester.stampMillis += HOUR / 2;
        assertThat(tester.hasReclaimable()).isTrue();
        tester.stampMillis += 5 * HOUR;
        tester.reclaim();
        assertThat(tester.names("/d/.snapshot")).containsExactly("h-20231114-221320", "h-20231115-041320");
    }

    @Test
    void heldAndRenamedSnapshotsStay() {
        tester.must(directory("/d"), schedule("/d", HOUR, 1));
        hours(1);
        tester.must(alter("h-20231114-221320", "h-20231114-221320", true));
        hours(1);
        tester.must(alter("h-20231114-231320", "release", false));
        hours(3);
        assertThat(tester.names("/d/.snapshot")).containsExactly("h-20231114-221320", "h-20231115-021320", "release");
    }

    @Test
    void aSchedule_endsWithItsDirectory() {
        tester.must(directory("/a"), directory("/a/d"), content("/a/d/f", "1"), schedule("/a/d", HOUR, 1));
        tester.must(deleteAll("/a"));
        tester.must(Tester.emptyTrash(), new Command.Reclaim(1));
        tester.reclaim();
        tester.stampMillis += HOUR;
        assertThat(tester.hasReclaimable()).isFalse();
    }

    @Test
    void aSchedule_pausesWhileItsDirectoryIsInTheTrash() {
        tester.must(directory("/a"), directory("/a/d"), content("/a/d/f", "1"), schedule("/a/d", HOUR, 9));
        tester.must(deleteAll("/a"));
        tester.reclaim();
        tester.must(Tester.undelete("/a", "/a"));

        tester.pass(HOUR);

        assertThat(tester.names("/a/d/.snapshot")).containsExactly("h-20231114-231320");
    }

    @Test
    void settingItAgain_takesAndDeletesNothing() {
        tester.must(directory("/d"), schedule("/d", HOUR, 1));
        tester.reclaim();

        for (Command again : List.of(schedule("/d", HOUR, 1), schedule("/d", HOUR, 2), schedule("/d", HOUR / 2, 1))) {
            tester.stampMillis += 1_000;
            tester.must(again);
            tester.reclaim();
            assertThat(tester.names("/d/.snapshot")).containsExactly("h-20231114-221320");
        }
        tester.pass(HOUR / 2);
        assertThat(tester.names("/d/.snapshot")).containsExactly("h-20231114-224323");
    }

    /** A step of housekeeping with a time stamp, while the log clock stands still. */
    private void stepAt(long stampMillis) {
        assertThat(tester.namespace.hasDueSnapshot(Tester.STAMP, stampMillis)).isTrue();
        tester.namespace.apply(
                tester.namespace.revision() + 1,
                stampMillis,
                CommandCodec.encode(new Command.Reclaim(1), null, Tester.STAMP));
        assertThat(tester.namespace.hasDueSnapshot(Tester.STAMP, stampMillis)).isFalse();
    }

    @Test
    void afterDowntime_itFollowsTheWallClock() {
        tester.must(directory("/d"), schedule("/d", HOUR, 1));

        stepAt(Tester.STAMP + 24 * HOUR);

        assertThat(tester.names("/d/.snapshot")).containsExactly("h-20231115-221320");
    }

    @Test
    void aWallClockThatWasFarAhead_neitherStopsItNorKeepsItsSnapshotForEver() {
        tester.must(directory("/d"), schedule("/d", HOUR, 2));
        stepAt(Tester.STAMP + 240 * HOUR);

        stepAt(Tester.STAMP);
        assertThat(tester.names("/d/.snapshot")).containsExactly("h-20231124-221320");
        stepAt(Tester.STAMP + HOUR);
        stepAt(Tester.STAMP + 2 * HOUR);

        assertThat(tester.names("/d/.snapshot")).containsExactly("h-20231114-231320", "h-20231115-001320");
    }

    @Test
    void unreasonableSchedules_areRefused() {
        tester.must(directory("/d"));
        assertThat(tester.refused(schedule("/d", 59_999, 1)).code()).isEqualTo(ErrorCode.EINVAL);
        assertThat(tester.refused(schedule("/d", HOUR, 0)).code()).isEqualTo(ErrorCode.EINVAL);
        assertThat(tester.refused(schedule("/d", HOUR, 1_001)).code()).isEqualTo(ErrorCode.EINVAL);
        assertThat(tester.refused(schedule("/d", 0, 0)).code()).isEqualTo(ErrorCode.ENOENT);

        Caller ada = new Caller("ada", List.of());
        Refusal refusal = (Refusal) tester.run(new Command.As(ada, schedule("/d", HOUR, 1)));
        assertThat(refusal.code()).isEqualTo(ErrorCode.EPERM);
    }
}
