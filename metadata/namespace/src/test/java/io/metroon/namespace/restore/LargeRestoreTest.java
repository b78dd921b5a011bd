package io.metroon.namespace.restore;

import static io.metroon.namespace.machine.Tester.by;
import static io.metroon.namespace.machine.Tester.chmod;
import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.delete;
import static io.metroon.namespace.machine.Tester.deleteAll;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.link;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.rename;
import static io.metroon.namespace.machine.Tester.take;
import static io.metroon.namespace.restore.RestoreTest.restore;
import static io.metroon.namespace.restore.RollbackTest.back;
import static io.metroon.namespace.restore.RollbackTest.lines;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Command.RenameMode;
import io.metroon.namespace.Condition;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.machine.RandomCommands;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.Change;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.TrashLimits;
import io.metroon.namespace.store.Digest;
import io.metroon.namespace.store.MemoryRunFiles;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Restores that are written in the background; here those of more than two entries. To repeat one seed: {@code -Dnamespace.seed=N}. */
public class LargeRestoreTest {
    public static final Limits LIMITS = new Limits(64 << 10, 40, 32, 5, 2, 50, 20_000);

    private Tester tester = new Tester(LIMITS);

    private void damage() {
        tester.must(chmod("/", 0777), directory("/d"), directory("/d/same"), file("/d/same/f"), directory("/d/gone"));
        tester.must(content("/d/gone/f", "1"), content("/d/g", "1"), link("/d/gone/up", "../g"), take("/d", "s"));
        tester.must(deleteAll("/d/gone"), content("/d/g", "2"), file("/d/new"));
    }

    private void assertBusy(Command... commands) {
        for (Command command : commands) {
            assertThat(tester.refused(command).code()).as("%s", command).isEqualTo(ErrorCode.EBUSY);
        }
    }

    @Test
    void readersSeeTheResultAtOnce_andUnchangedEntriesKeepTheirInodes() {
        damage();
        tester.must(take("/d/same", "nested"));
        long inode = tester.stat("/d/same/f").inode();

        assertThat(((Reply.Snapshots) tester.run(back("/d", "s", "undo"))).restoring())
                .isZero();

        for (int round = 0; round < 2; round++) {
            assertThat(tester.names("/d")).containsExactly("g", "gone", "same");
            assertThat(tester.read("/d/gone/up") + tester.read("/d/.snapshot/undo/g"))
                    .isEqualTo("12");
            assertThat(tester.stat("/d/same/f").inode()).isEqualTo(inode);
            assertThat(tester.names("/d/same/.snapshot")).containsExactly("nested");
            tester.reclaim();
        }
    }

    @Test
    void readsInALogEntry_writeNothing() {
        damage();
        tester.must(back("/d", "s", "undo"));
        Digest before = tester.rowsDigest();

        Reply reply = tester.run(new Command.Batch(List.of(
                new Command.Keyed(new Query.GetContent(path("/d/gone/up")), null),
                new Command.Keyed(new Query.GetPage(path("/d/gone"), 10, null, null), null))));

        assertThat(((Reply.Results) reply).items()).noneMatch(item -> item.reply() instanceof Refusal);
        assertThat(tester.rowsDigest()).isEqualTo(before);
    }

    @Test
    void itsDirectories_canBeMovedDeletedAndUndeleted() {
        damage();
        tester.must(restore("/d/.snapshot/s", "/copy"), rename("/copy/gone", "/out", RenameMode.REPLACE));

        assertThat(tester.refused(delete("/out")).code()).isEqualTo(ErrorCode.ENOTEMPTY);
        tester.must(deleteAll("/copy"), Tester.undelete("/copy", "/back"));

        for (int round = 0; round < 2; round++) {
            assertThat(tester.names("/back")).containsExactly("g", "same");
            assertThat(tester.read("/out/f")).isEqualTo("1");
            tester.reclaim();
        }
    }

    @Test
    void aRollbackToTheWrongSnapshot_canBeUndoneAtOnce_andBothSnapshotsDeleted() {
        damage();
        tester.must(back("/d", "s", "undo"), back("/d", "undo", "redo"), drop("s"), drop("undo"));

        for (int round = 0; round < 2; round++) {
            assertThat(tester.namespace.isRestoring()).isEqualTo(round == 0);
            assertThat(tester.names("/d")).containsExactly("g", "new", "same");
            assertThat(tester.names("/d/.snapshot")).containsExactly("redo");
            assertThat(tester.read("/d/g") + tester.read("/d/.snapshot/redo/gone/f"))
                    .isEqualTo("21");
            tester.reclaim();
        }
        assertThat(tester.namespace.retained().snapshots()).isOne();
    }

    private static Command drop(String name) {
        return new Command.Snapshot(new SnapshotChange.Delete(path("/d"), Name.of(name)));
    }

    @Test
    void aSmallRollback_alsoUndoesWhatALargeOneHasYetToWriteInAMovedDirectory() {
        tester.must(directory("/d"), directory("/d/a"), directory("/d/a/b"), content("/d/a/b/f", "1"), take("/d", "s"));
        tester.must(content("/d/a/b/f", "2"), file("/d/x"), file("/d/y"), file("/d/z"), directory("/e"));
        tester.must(rename("/d/a", "/e/a", RenameMode.REPLACE), take("/e", "t"));
        tester.must(rename("/e/a", "/d/a", RenameMode.REPLACE), back("/d", "s", "undo"));

        tester.must(rename("/d/a", "/e/a", RenameMode.REPLACE), back("/e", "t", "undo"));

        for (int round = 0; round < 2; round++) {
            assertThat(tester.read("/e/a/b/f") + tester.read("/e/.snapshot/undo/a/b/f"))
                    .isEqualTo("21");
            tester.reclaim();
        }
    }

    @Test
    void aDiff_hasTheNamesThatItRemoves_alsoIfThereAreTooManyForTheIndex() {
        tester.must(directory("/d"), take("/d", "s"));
        for (int i = 0; i <= 10_000; i++) {
            tester.run(file("/d/" + i));
        }
        tester.must(back("/d", "s", "undo"));

        Reply diff = tester.ask(new Query.GetDifferences(path("/d"), Name.of("undo"), null, 100, null));

        assertThat(((Reply.Differences) diff).differences()).hasSize(100);
    }

    @Test
    void aClosedDirectoryThatItRemoves_noLongerClosesItsSnapshots() {
        damage();
        tester.must(directory("/d/young"), take("/d", "t"), chmod("/d/young", 0700), back("/d", "s", "undo"));
        Query list = new Query.GetPage(path("/d/.snapshot/t/young"), 1, null, null);

        assertThat(tester.ask(new Query.As(new Caller("ada", List.of()), list))).isInstanceOf(Reply.Listed.class);
    }

    @Test
    void theNinthAtATime_isRefused_untilOneIsWritten() {
        damage();
        for (int i = 0; i < 8; i++) {
            tester.must(restore("/d/.snapshot/s", "/copy" + i));
        }

        assertBusy(restore("/d/.snapshot/s", "/more"));
        tester.must(new Command.Reclaim(100), restore("/d/.snapshot/s", "/more"));
    }

    @Test
    void aCopyKeepsItsInodeNumber_inListingsLocksDiffsAndChanges() {
        damage();
        tester.must(restore("/d/.snapshot/s", "/copy"), take("/copy", "t"));
        long directory = tester.stat("/copy/gone").inode();
        long inode = tester.stat("/copy/gone/f").inode();
        tester.reclaim();
        long before = tester.namespace.revision();

        tester.must(
                content("/copy/gone/f", "2"),
                new Command.Lock(path("/copy/gone/f"), "a", true, false, new byte[0], 60_000));

        Change told = ((Reply.Changes) tester.ask(new Query.GetChanges(path("/copy"), before)))
                .revisions()
                .get(0)
                .changes()
                .get(0);
        assertThat(told.parent()).isEqualTo(directory);
        Reply diff = tester.ask(new Query.GetDifferences(path("/copy"), Name.of("t"), null, 10, null));
        assertThat(List.of(
                        told.stat().inode(),
                        ((Reply.Differences) diff).differences().get(0).inode(),
                        ((Reply.Locks) tester.ask(new Query.GetLocks(path("/copy"))))
                                .below()
                                .get(0)
                                .inode()))
                .containsOnly(inode);
    }

    @Test
    void restoresOfRestores_takeNumbersInProportionToTheirEntries() {
        damage();
        String from = "/d";
        for (int round = 0; round < 60; round++) {
            tester.must(take(from, "t"), restore(from + "/.snapshot/t", "/copy" + round));
            tester.reclaim();
            from = "/copy" + round;
        }

        assertThat(tester.namespace.state().view().number(new RestoreKey.Numbers()))
                .isBetween(60L, 60L * 60 * 10);
    }

    @Test
    void aTagOfAnUnwrittenEntry_matchesOnlyThatEntry() {
        damage();
        tester.must(restore("/d/.snapshot/s", "/copy"));
        Stat seen = tester.stat("/copy/g");
        Condition same = new Condition(List.of(new Condition.Tag(seen.inode(), seen.contentVersion(), true)), null);

        assertThat(tester.refused(new Command.Delete(path("/copy/gone/f"), false, false, same))
                        .code())
                .isEqualTo(ErrorCode.ECONDITION);
        tester.must(new Command.Delete(path("/copy/g"), false, false, same));
    }

    @Test
    void aSchedule_goesOn_unlessTheRollbackRemovesItsDirectory() {
        damage();
        tester.must(directory("/d/young"));
        for (String directory : List.of("/d/same", "/d/young")) {
            tester.must(new Command.Snapshot(
                    new SnapshotChange.Schedule(path(directory), Name.of("daily"), 86_400_000, 1)));
        }

        tester.must(back("/d", "s", "undo"), new Command.Reclaim(1), new Command.Reclaim(1));

        assertThat(tester.namespace.isRestoring()).isTrue();
        assertThat(tester.names("/d/same/.snapshot")).hasSize(1);
        assertThat(tester.namespace.retained().snapshots()).isEqualTo(3);
    }

    @Test
    void onALowDisk_aDeletedCopyWaits_withoutKeepingHousekeepingBusy() {
        damage();
        tester.reclaim();
        tester.must(restore("/d/.snapshot/s", "/copy"), deleteAll("/copy/gone"), Tester.emptyTrash());

        tester.must(deleteAll("/copy"), new Command.Reclaim(100, 0, false));

        assertThat(tester.namespace.hasReclaimable(tester.stampMillis, 0)).isFalse();
        tester.reclaim();
        assertThat(tester.namespace.retained().trashEntries()).isEqualTo(4);
    }

    @Test
    void changesMeanwhile_areSeenAtOnce_andTheRestoreLeavesThemAlone() {
        damage();
        tester.must(directory("/d/gone"), chmod("/d/same", 0700), back("/d", "s", "undo"));

        tester.must(content("/d/gone/up", "3"), rename("/d/gone/f", "/d/new", RenameMode.NOREPLACE));
        tester.must(chmod("/d/same", 0711), directory("/d/tmp"), rename("/d/tmp", "/d/gone/out", RenameMode.REPLACE));

        for (int round = 0; round < 2; round++) {
            assertThat(tester.namespace.isRestoring()).isEqualTo(round == 0);
            assertThat(tester.names("/d/gone")).containsExactly("out", "up");
            assertThat(tester.read("/d/g") + tester.read("/d/new") + tester.read("/d/.snapshot/s/g"))
                    .isEqualTo("311");
            assertThat(tester.stat("/d/same").mode()).isEqualTo(0711);
            tester.reclaim();
        }
    }

    @Test
    void aLinkFromAnUnwrittenDirectory_leadsToWhatWasChangedAbove() {
        tester.must(
                directory("/d"), directory("/d/a"), directory("/d/a/b"), link("/d/a/b/up", "../f"), take("/d", "s"));

        tester.must(restore("/d/.snapshot/s", "/copy"), content("/copy/a/f", "new"));

        assertThat(tester.read("/copy/a/b/up")).isEqualTo("new");
    }

    @Test
    void theRestoredPermissions_decideAboutChanges() {
        damage();
        tester.must(chmod("/d/same", 0777), back("/d", "s", "undo"));

        assertThat(tester.refused(by("ada", file("/d/same/x"))).code()).isEqualTo(ErrorCode.EACCES);
    }

    @Test
    void whatCouldFailLater_isRefusedAtTheStart() {
        damage();
        tester.must(directory("/d/nested"), take("/d/nested", "t"), by("ada", directory("/ada")));
        tester.must(
                by("ada", file("/ada/a")),
                by("ada", file("/ada/b")),
                take("/ada", "own"),
                file("/ada/roots"),
                take("/ada", "s"));

        assertBusy(back("/d", "s", "undo"));
        assertThat(tester.refused(by("ada", restore("/ada/.snapshot/s", "/copy")))
                        .code())
                .isEqualTo(ErrorCode.EPERM);
        tester.must(by("ada", restore("/ada/.snapshot/own", "/copy")));
    }

    @Test
    void locksAndCopies_workWithProvisionalInodes_andWatchersHearOfItOnce() {
        damage();
        long before = tester.namespace.revision();
        tester.must(
                back("/d", "s", "undo"), new Command.Lock(path("/d"), "urn:uuid:1", true, true, new byte[0], 60_000));
        tester.must(new Command.Copy(path("/d/gone/f"), true, path("/f"), true));

        assertThat(tester.read("/f")).isEqualTo("1");
        assertThat(((Reply.Locks) tester.ask(new Query.GetLocks(path("/d/gone/f")))).covering())
                .hasSize(1);
        tester.reclaim();
        assertThat(((Reply.Changes) tester.ask(new Query.GetChanges(path("/d/gone"), before))).revisions())
                .hasSize(1);
    }

    @Test
    @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aReadAtTheRevisionOfAnEarlierRestore_ends() {
        damage();
        tester.must(restore("/d/.snapshot/s", "/first"));
        Query stat = new Query.GetStat(path("/first/same/f"), true, false);
        long held = tester.namespace.query(new Query.At(Query.At.NOW, stat)).revision();
        tester.reclaim();
        tester.must(chmod("/d/same", 0700), take("/", "t"), restore("/.snapshot/t/first", "/second"));

        assertThat(tester.ask(new Query.As(new Caller("ada", List.of()), new Query.At(held, stat))))
                .isInstanceOf(Reply.Stated.class);
    }

    @Test
    void onALowDisk_itPauses_andSpaceIsFreed() {
        damage();
        tester.must(back("/d", "s", "undo"), Tester.emptyTrash());
        long entries = tester.namespace.usage().entries();

        for (int i = 0; i < 10; i++) {
            tester.must(new Command.Reclaim(100, 0, false));
        }

        assertThat(tester.namespace.isRestoring()).isTrue();
        assertThat(tester.namespace.usage().entries()).isEqualTo(entries - 3);
    }

    @Test
    void aStep_isBoundedInBytes() {
        tester.must(directory("/d"));
        for (int i = 0; i < 20; i++) {
            tester.must(content("/d/" + i, "x".repeat(64 << 10)));
        }
        tester.must(take("/d", "s"), restore("/d/.snapshot/s", "/copy"), new Command.Reclaim(100));

        assertThat(((Reply.Snapshots) tester.ask(new Query.GetSnapshots(path("/copy")))).restoring())
                .isBetween(1L, 5L);
    }

    static LongStream seeds() {
        return Seeds.of("namespace", Effort.of(1, 3, 20));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag(Effort.SCALED)
    void afterEveryStep_theDirectoryIsAsInTheSnapshot_alsoOnAReplicaThatLoadsTheState(long seed) throws IOException {
        Random random = new Random(seed);
        int level = seed % 2 == 0 ? FeatureLevel.TENTH : FeatureLevel.NEWEST;
        Tester any = new Tester(new NamespaceStore(new MemoryRunFiles(), Runnable::run, 10_000), LIMITS, level);
        RandomCommands commands = new RandomCommands(random, "/d");
        List<Map<String, String>> taken = new ArrayList<>();
        any.must(directory("/d"));
        for (int round = 0; round < 8; round++) {
            for (int step = 0; step < 20; step++) {
                any.stampMillis++;
                any.run(RollbackTest.shuffle(any, random));
                any.run(random.nextInt(6) == 0 ? commands.chunks(any.stampMillis) : commands.next());
            }
            taken.add(lines(any, path("/d")));
            any.must(take("/d", "s" + round));
            int wanted = random.nextInt(round + 1);
            String to = random.nextInt(3) == 0 ? "/copy" + round : "/d";
            Reply reply = any.run(
                    to.equals("/d") ? back("/d", "s" + wanted, "kept") : restore("/d/.snapshot/s" + wanted, to));
            any.run(new Command.Snapshot(new SnapshotChange.Delete(path("/d"), Name.of("kept"))));
            if (reply instanceof Refusal refusal) {
                assertThat(refusal.code()).as("seed %d", seed).isEqualTo(ErrorCode.ENODATA);
            } else {
                write(
                        any,
                        random,
                        () -> assertThat(lines(any, path(to)))
                                .as("seed %d", seed)
                                .isEqualTo(taken.get(wanted)));
            }
        }
        any.pass(TrashLimits.DEFAULT.keepMillis());
        for (int round = 0; round < taken.size(); round++) {
            assertThat(lines(any, path("/d/.snapshot/s" + round)))
                    .as("seed %d", seed)
                    .isEqualTo(taken.get(round));
        }
    }

    private void write(Tester any, Random random, Runnable check) throws IOException {
        check.run();
        while (any.namespace.isRestoring()) {
            tester.load(any.snapshot());
            tester.stampMillis = any.stampMillis;
            Command step = new Command.Reclaim(1 + random.nextInt(6), 0, random.nextInt(4) > 0);
            any.must(step);
            tester.must(step);
            assertThat(tester.rowsDigest()).isEqualTo(any.rowsDigest());
            check.run();
        }
    }
}
