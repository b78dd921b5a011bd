package io.metroon.namespace.snapshot;

import static io.metroon.namespace.machine.Tester.by;
import static io.metroon.namespace.machine.Tester.change;
import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.deleteAll;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.take;
import static io.metroon.namespace.restore.RollbackTest.back;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.AccountChange;
import io.metroon.namespace.Command;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.Reply;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.ContentChange;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.SnapshotSchedule;
import io.metroon.namespace.store.NamespaceStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LockedSnapshotTest {
    private static final long DAY = 86_400_000;
    private static final Command DELETE = new Command.Snapshot(new SnapshotChange.Delete(path("/d"), Name.of("s")));

    private final Tester tester = new Tester();

    @BeforeEach
    void takeOne() {
        tester.must(take("/", "empty"), directory("/d"), content("/d/f", "kept"), take("/d", "s"));
    }

    private static Command lock(long millis) {
        return new Command.Snapshot(new SnapshotChange.Alter(path("/d"), Name.of("s"), null, null, millis));
    }

    private static Command schedule(long everyMillis, long lockMillis) {
        return new Command.Snapshot(new SnapshotChange.Schedule(path("/d"), Name.of("h"), everyMillis, 1, lockMillis));
    }

    private static Command bound(long millis) {
        return new Command.Content(new ContentChange.BoundLocks(millis));
    }

    private void requireLocked() {
        assertThat(tester.refused(DELETE).code()).isEqualTo(ErrorCode.EPERM);
    }

    @Test
    void aLock_onlyGrows_andEndsWhenBothClocksHavePassed() {
        tester.must(lock(DAY), lock(14 * DAY), lock(1));
        assertThat(tester.refused(DELETE).detail()).contains("snapshot s is locked until 2023-11-28T22:13:20Z");

        tester.skewMillis = 365 * DAY;
        tester.pass(14 * DAY - 1);
        requireLocked();
        tester.skewMillis = -1;
        tester.pass(1);
        requireLocked();
        tester.skewMillis = 0;
        tester.must(DELETE);
    }

    @Test
    void itsDirectory_isNeitherDeletedNorRolledAway() {
        tester.must(lock(DAY), content("/d/f", "lost"));

        tester.refused(deleteAll("/d"));
        tester.refused(back("/", "empty", "undo"));
        tester.must(back("/d", "s", "undo"));

        assertThat(tester.read("/d/f")).isEqualTo("kept");
        requireLocked();
    }

    @Test
    void aBackup_hasTheLock_andItsStoredReply() throws IOException {
        Reply first = tester.apply(lock(DAY), Tester.key("k")).reply();
        Tester restored = new Tester();
        restored.load(tester.snapshot());
        restored.skewMillis = 365 * DAY;

        assertThat(restored.apply(lock(DAY), Tester.key("k")).reply()).isEqualTo(first);
        assertThat(restored.refused(DELETE).code()).isEqualTo(ErrorCode.EPERM);
    }

    @Test
    void aSchedule_keepsLockedSnapshotsBeyondItsCount_untilTheirLocksEnd() {
        tester.must(DELETE, schedule(DAY, 3 * DAY));
        for (int day = 0; day < 6; day++) {
            tester.pass(DAY);
        }
        List<String> locked = tester.names("/d/.snapshot");
        assertThat(locked).hasSize(3);

        tester.must(schedule(60_000, 0));
        tester.skewMillis = 365 * DAY;
        tester.pass(60_000);
        tester.pass(60_000);
        assertThat(tester.names("/d/.snapshot")).hasSize(4).containsAll(locked);
        tester.pass(3 * DAY);
        assertThat(tester.names("/d/.snapshot")).hasSize(1);
    }

    @Test
    void aLowerBound_endsOlderLocks_untilItIsRaised() {
        tester.must(lock(14 * DAY), bound(2 * DAY));
        tester.pass(DAY);
        requireLocked();
        tester.must(bound(0), bound(2 * DAY));
        requireLocked();
        tester.must(bound(DAY), DELETE);
    }

    /** A node that has just started knows the log clock only up to the last entry. */
    @Test
    void theBound_endsNoLock_thatWasMadeWhileTheLogClockLagged() {
        tester.skewMillis = 20 * DAY;
        tester.must(bound(14 * DAY), lock(14 * DAY));
        tester.skewMillis = 0;
        tester.pass(20 * DAY);

        requireLocked();
    }

    @Test
    void aBoundOfZero_alsoEndsALockOfAClockThatWasAhead() {
        tester.skewMillis = 365 * DAY;
        tester.must(lock(DAY));
        tester.skewMillis = 0;

        tester.must(bound(0), DELETE);
    }

    @Test
    void aTimeThatCannotBeKept_isRefused() {
        tester.must(bound(7 * DAY));

        assertThat(List.of(lock(7 * DAY + 1), lock(Long.MAX_VALUE), schedule(DAY, 8 * DAY)))
                .allMatch(command -> tester.refused(command).detail().contains("at most 7 days"));
        assertThat(tester.refused(lock(-1)).code()).isEqualTo(ErrorCode.EINVAL);
        assertThat(tester.refused(schedule(60_000, DAY)).detail()).contains("1000 snapshots at a time");
    }

    @Test
    void anOwner_neitherLocks_norEndsAScheduleThatDoes() {
        tester.must(
                schedule(DAY, DAY), change("/d", new Attributes(null, "ada", null, null, null, null, Map.of(), null)));
        for (String user : List.of("root", "ada")) {
            tester.run(
                    by("root", new Command.Account(new AccountChange.PutUser(user, true, List.of(user), new byte[1]))));
        }

        assertThat(List.of(lock(DAY), schedule(DAY, 0), schedule(0, 0)))
                .allMatch(command -> tester.refused(by("ada", command)).detail().contains("only superusers"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void anOwnerWhoHasTakenItsNames_doesNotStopASchedule(int seconds) {
        SnapshotSchedule names = new SnapshotSchedule(Name.of("h"), DAY, 1, 0);
        tester.must(change("/d", new Attributes(null, "ada", null, null, null, null, Map.of(), null)));
        for (int second = 0; second < seconds; second++) {
            Name name = names.nameAt(tester.stampMillis + 1_000L * second);
            tester.must(by("ada", new Command.Snapshot(new SnapshotChange.Create(path("/d"), name, true))));
        }

        tester.must(schedule(DAY, DAY));
        tester.reclaim();

        Name free = names.nameAt(tester.stampMillis + 1_000L * seconds);
        assertThat(tester.refused(by("ada", new Command.Snapshot(new SnapshotChange.Delete(path("/d"), free))))
                        .detail())
                .contains("is locked until");
    }

    @Test
    void whileAnUpgradeIsHeld_aLockIsRefused_notIgnored() {
        Tester held = new Tester(NamespaceStore.inMemory(), Limits.DEFAULT, FeatureLevel.THIRTEENTH);
        held.must(directory("/d"), take("/d", "s"));
        Command create = new Command.Snapshot(new SnapshotChange.Create(path("/d"), Name.of("t"), false, DAY));

        assertThat(List.of(create, lock(DAY), schedule(DAY, DAY), bound(0)))
                .allMatch(command -> held.refused(command).detail().contains("feature level 14"));
    }

    @Test
    void theLockedBytes_areWhatStaysWithoutTheOtherSnapshots() {
        Random random = new Random(1);
        List<String> directories = List.of("/d", "/d/e", "/o");
        List<Command> deletes = new ArrayList<>(
                List.of(DELETE, new Command.Snapshot(new SnapshotChange.Delete(path("/"), Name.of("empty")))));
        tester.must(directory("/d/e"), directory("/o"));
        for (int i = 1; i <= 300; i++) {
            String directory = directories.get(random.nextInt(3));
            tester.must(content(directory + "/" + random.nextInt(8), "x".repeat(i)));
            if (i % 70 == 0) {
                tester.must(Tester.hardLink("/d/f", directory + "/link" + i), content("/d/f", "x".repeat(i)));
                tester.must(
                        new Command.Snapshot(new SnapshotChange.Create(path(directory), Name.of("s" + i), false, DAY)));
            } else if (i % 7 == 0) {
                tester.must(take(directory, "s" + i));
                deletes.add(new Command.Snapshot(new SnapshotChange.Delete(path(directory), Name.of("s" + i))));
            }
        }
        LockedPreimages locked = new LockedPreimages();
        for (int step = 0; step < 100; step++) {
            locked.step(tester.namespace.state(), tester.stampMillis, tester.stampMillis, 7);
        }
        assertThat(locked.bytes())
                .isPositive()
                .isLessThan(tester.namespace.retained().snapshotBytes());

        deletes.forEach(tester::must);
        tester.reclaim();
        assertThat(locked.bytes()).isEqualTo(tester.namespace.retained().snapshotBytes());
    }
}
