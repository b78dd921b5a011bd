package io.metroon.namespace.usage;

import static io.metroon.namespace.Quota.UNLIMITED;
import static io.metroon.namespace.machine.Tester.by;
import static io.metroon.namespace.machine.Tester.change;
import static io.metroon.namespace.machine.Tester.chmod;
import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.delete;
import static io.metroon.namespace.machine.Tester.deleteAll;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.hardLink;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.quota;
import static io.metroon.namespace.machine.Tester.rename;
import static io.metroon.namespace.machine.Tester.take;
import static io.metroon.namespace.machine.Tester.truncate;
import static io.metroon.namespace.machine.Tester.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Feature;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Query;
import io.metroon.namespace.Quota;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.machine.RandomCommands;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Usage;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectQuery;
import io.metroon.namespace.restore.RestoreTest;
import io.metroon.namespace.restore.RollbackTest;
import io.metroon.namespace.store.NamespaceStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sums and quotas. {@code FilesModelTest} compares the sums with a model, and every state that a test loads is recounted. */
class QuotaTest {
    /** A restore of more than ten entries is large, and the step that raises the level counts ten. */
    private static final Limits LIMITS = new Limits(64 << 10, 400, 32, 5, 10, 50, 20_000);

    private Tester tester = new Tester(LIMITS);

    private static Command ownerQuota(boolean group, String name, long entriesMax, long bytesMax) {
        return new Command.SetQuota(new Quota.Owner(group, name), new Quota(entriesMax, bytesMax));
    }

    private static Command chown(String path, String owner) {
        return change(path, new Attributes(null, owner, null, null, null, null, Map.of(), null));
    }

    private Reply ask(String user, Query query) {
        return tester.ask(new Query.As(new Caller(user, List.of()), query));
    }

    private Usage owned(String user) {
        return ((Reply.Standings) tester.ask(new Query.GetOwnerUsage(false, user, null)))
                .standings()
                .get(0)
                .usage();
    }

    private void fill(String directory, int files) {
        tester.must(directory(directory));
        for (int i = 0; i < files; i++) {
            tester.must(content(directory + "/" + i, "x"));
        }
    }

    static Stream<Command> waysIn() {
        return Stream.of(
                file("/q/in/new"),
                directory("/q/in/new"),
                content("/q/in/f", "12345"),
                write(path("/q/in/f"), Command.Write.APPEND, new Command.Data.Bytes(new byte[1])),
                truncate(path("/q/in/f"), 5),
                write("/alias", 4, "5"),
                new Command.Copy(path("/out/0"), false, path("/q/in/new"), false),
                rename("/out", "/q/in/new", Command.RenameMode.NOREPLACE),
                rename("/out", "/q/in/f", Command.RenameMode.EXCHANGE),
                hardLink("/out/0", "/q/in/new"),
                Tester.undelete("/gone", "/q/in/new"),
                RestoreTest.restore("/.snapshot/s/out/0", "/q/in/new"),
                new Command.Transaction(List.of(file("/other"), file("/q/in/new"))));
    }

    @ParameterizedTest
    @MethodSource("waysIn")
    void aFullQuota_refusesEveryWayIn_andNamesItself(Command command) {
        fill("/out", 2);
        fill("/gone", 1);
        tester.must(
                directory("/q"),
                directory("/q/in"),
                content("/q/in/f", "1234"),
                hardLink("/q/in/f", "/alias"),
                deleteAll("/gone"),
                take("/", "s"),
                quota("/q", 2, 4),
                quota("/q/in", 100, 100));

        Refusal refusal = tester.refused(command);

        assertThat(refusal.code()).isEqualTo(ErrorCode.EDQUOT);
        assertThat(refusal.path()).isEqualTo(path("/q"));
        tester.must(quota("/q", UNLIMITED, UNLIMITED), command);
    }

    @Test
    void whatDoesNotGrow_isAllowedAboveTheQuota() {
        fill("/q", 5);
        tester.must(directory("/q/d"), quota("/q", 1, 1));

        tester.must(
                rename("/q/0", "/q/d/0", Command.RenameMode.NOREPLACE),
                content("/q/1", "y"),
                chmod("/q/1", 0600),
                delete("/q/2"),
                new Command.Transaction(List.of(file("/q/new"), delete("/q/3"))),
                deleteAll("/q/d"),
                rename("/q", "/r", Command.RenameMode.NOREPLACE));

        assertThat(tester.usage("/r").standings())
                .containsExactly(
                        new Quota.Standing(new Quota.Directory(path("/r")), new Usage(3, 0, 0, 2), new Quota(1, 1)));
    }

    @Test
    void aBatch_getsExactlyWhatIsLeft() {
        tester.must(directory("/q"), quota("/q", 3, UNLIMITED));

        Reply.Results results = (Reply.Results) tester.run(new Command.Batch(IntStream.range(0, 6)
                .mapToObj(i -> new Command.Keyed(i == 4 ? delete("/q/0") : file("/q/" + i), null))
                .toList()));

        assertThat(results.items())
                .map(result -> result.reply() instanceof Refusal)
                .containsExactly(false, false, false, true, false, false);
    }

    @Test
    void anOwner_isChargedForTheTrashAndForOpenFilesWithoutAName() {
        tester.must(
                chmod("/", 0777),
                ownerQuota(false, "ada", UNLIMITED, 10),
                by("ada", directory("/d")),
                by("ada", content("/d/f", "1234")),
                by("ada", deleteAll("/d")),
                by("ada", content("/open", "1234")),
                content("/roots", "123"));
        Anchor.Handle handle = new Anchor.Handle(
                ((Reply.Leases) tester.run(new Command.Lease(new LeaseChange.Acquire(""))))
                        .leases()
                        .get(0)
                        .id(),
                1);
        tester.must(
                new Command.Lease(
                        new LeaseChange.Open(handle, path("/open"), LeaseChange.Access.WRITE, null, false, false)),
                delete("/open"));

        assertThat(tester.refused(truncate(FilePath.ROOT.with(handle), 7)).detail())
                .isEqualTo("the quota of user ada allows 10 bytes, and this would make 11");
        assertThat(tester.refused(chown("/roots", "ada")).code()).isEqualTo(ErrorCode.EDQUOT);
        tester.must(new Command.Lease(new LeaseChange.Close(handle)), by("ada", Tester.emptyTrash()));
        tester.reclaim();
        assertThat(owned("ada")).isEqualTo(Usage.NONE);
    }

    @Test
    void aGroupsQuota_holdsForAllItsEntries() {
        tester.must(
                chmod("/", 0777),
                ownerQuota(true, "dev", 1, UNLIMITED),
                new Command.As(new Caller("ada", List.of("dev")), file("/a")));

        assertThat(tester.refused(new Command.As(new Caller("bob", List.of("dev")), directory("/b")))
                        .detail())
                .startsWith("the quota of group dev");
    }

    @Test
    void aLargeRestore_isRefusedOrReservesItsWhole() {
        fill("/big", 30);
        tester.must(take("/big", "s"), directory("/q"), quota("/q", 30, UNLIMITED));
        Command restore = RestoreTest.restore("/big/.snapshot/s", "/q/back");
        assertThat(tester.refused(restore).code()).isEqualTo(ErrorCode.EDQUOT);

        tester.must(quota("/q", 32, UNLIMITED), restore, file("/q/last"));

        assertThat(tester.usage("/q").exact()).isFalse();
        assertThat(tester.refused(file("/q/more")).code()).isEqualTo(ErrorCode.EDQUOT);
        tester.reclaim();
        assertThat(tester.usage("/q").standings().get(0).usage().entries()).isEqualTo(32);
        tester.must(delete("/q/last"), file("/q/more"));
    }

    static Stream<List<Command>> waysOfAnUnfinishedRestoreIntoAQuota() {
        return Stream.of(
                List.of(move("/out/back", "/q/in")),
                List.of(move("/out", "/q/in")),
                List.of(move("/out/back/d", "/q/in")),
                List.of(directory("/e"), move("/out/back/d", "/e/d"), move("/e", "/q/in")),
                List.of(deleteAll("/out/back"), Tester.undelete("/out/back", "/q/in")),
                List.of(deleteAll("/out/back"), move("/out", "/q/out"), Tester.undelete("/out/back", "/q/in")));
    }

    private static Command move(String from, String to) {
        return rename(from, to, Command.RenameMode.NOREPLACE);
    }

    @ParameterizedTest
    @MethodSource("waysOfAnUnfinishedRestoreIntoAQuota")
    void anUnfinishedRestore_movesOnlyWhereItHasReserved(List<Command> way) {
        tester.must(directory("/big"));
        fill("/big/d", 30);
        tester.must(
                take("/big", "s"),
                directory("/out"),
                directory("/q"),
                quota("/", 1_000, UNLIMITED),
                quota("/q", 5, UNLIMITED),
                RestoreTest.restore("/big/.snapshot/s", "/out/back"));
        way.subList(0, way.size() - 1).forEach(tester::must);

        assertThat(tester.refused(way.getLast()).code()).isEqualTo(ErrorCode.EBUSY);
        tester.must(directory("/empty"), move("/empty", "/q/empty"));
        tester.reclaim();
        assertThat(tester.refused(way.getLast()).code()).isEqualTo(ErrorCode.EDQUOT);
    }

    static Stream<Command> restoresInPlace() {
        return Stream.of(RollbackTest.back("/p", "s", "kept"), RestoreTest.restore("/p/.snapshot/s/a", null));
    }

    @ParameterizedTest
    @MethodSource("restoresInPlace")
    void aRestoreInPlace_chargesOwnersOnlyForWhatItAdds(Command restore) {
        Command[] build = {
            by("ada", directory("/p/a")), by("ada", directory("/p/a/b")), by("ada", content("/p/a/b/f", "123456"))
        };
        tester.must(directory("/p"), chmod("/p", 0777), ownerQuota(false, "ada", UNLIMITED, 10));
        tester.must(build);
        tester.must(take("/p", "s"), deleteAll("/p/a"), Tester.emptyTrash());
        tester.reclaim();
        tester.must(build);

        tester.must(restore);

        assertThat(owned("ada").bytes()).isEqualTo(6);
    }

    @Test
    void theQuotaOfADeletedDirectory_doesNotStopAFileThatHasAnotherName() {
        tester.must(
                content("/f", "1234"),
                directory("/old"),
                hardLink("/f", "/old/f"),
                quota("/old", UNLIMITED, 4),
                deleteAll("/old"));

        tester.must(write("/f", 4, "5"), Tester.undelete("/old", "/old"));

        assertThat(tester.refused(write("/f", 5, "6")).code()).isEqualTo(ErrorCode.EDQUOT);
    }

    @Test
    void aLargeRollback_isHeldToQuotasBelowItsTarget() {
        tester.must(directory("/p"));
        fill("/p/q", 30);
        tester.must(take("/p", "s"), directory("/p/later"), quota("/p/later", 0, 0));
        for (int i = 0; i < 25; i++) {
            tester.must(delete("/p/q/" + i));
        }
        tester.must(quota("/p/q", 29, UNLIMITED));
        Command rollback = RollbackTest.back("/p", "s", "kept");
        assertThat(tester.refused(rollback).code()).isEqualTo(ErrorCode.EDQUOT);

        tester.must(quota("/p/q", 31, UNLIMITED), rollback, file("/p/q/last"));

        assertThat(tester.namespace.isRestoring()).isTrue();
        assertThat(tester.refused(file("/p/q/more")).code()).isEqualTo(ErrorCode.EDQUOT);
        tester.reclaim();
        assertThat(tester.usage("/p/q").standings().get(0).usage().entries()).isEqualTo(31);
    }

    @Test
    void aLargeRollback_needsRoomOnlyForWhatItAdds() {
        fill("/q", 30);
        tester.must(take("/q", "s"), quota("/q", 30, 30));
        for (int i = 0; i < 30; i++) {
            tester.must(rename("/q/" + i, "/q/n" + i, Command.RenameMode.NOREPLACE));
        }

        tester.must(RollbackTest.back("/q", "s", "kept"));

        assertThat(tester.namespace.isRestoring()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.FIRST, FeatureLevel.TENTH})
    @Tag("full")
    void theEntriesOfAnEarlierRelease_areCountedWhileTheyChange(int level) throws IOException {
        for (int seed = 0; seed < 10; seed++) {
            tester = new Tester(NamespaceStore.inMemory(), LIMITS, level);
            RandomCommands commands = new RandomCommands(new Random(seed));
            fill("/old", 40);
            for (int step = 0; step < 600; step++) {
                tester.run(
                        step == 400
                                ? new Command.RaiseLevel(FeatureLevel.NEWEST)
                                : step > 400 && step % 25 == 0
                                        ? new Command.Reclaim(1)
                                        : step > 400 ? commands.ofSomebody(commands.next()) : commands.next());
                assertThat(step != 400 || !tester.usage("/old").exact()).isTrue();
            }
            tester.reclaim();

            assertThat(tester.usage("/old").exact()).isTrue();
            assertThat(tester.usage("/old").standings().get(0).usage()).isEqualTo(new Usage(40, 0, 0, 40));
            new Tester().load(tester.snapshot());
        }
    }

    @Test
    void usage_isToldOnlyToThoseWhoMayList_andQuotasAreSetBySuperusers() {
        tester.must(
                directory("/open"),
                directory("/closed"),
                directory("/closed/in"),
                chmod("/closed", 0700),
                chown("/open", "ada"),
                quota("/", 99, 99),
                quota("/closed/in", 1, 1),
                ownerQuota(false, "ada", 5, 5),
                ownerQuota(false, "bob", 5, 5),
                take("/", "s"));

        assertThat(((Reply.Standings) ask("ada", new Query.GetQuotas(null))).standings())
                .extracting(Quota.Standing::subject)
                .containsExactly(new Quota.Directory(FilePath.ROOT), new Quota.Owner(false, "ada"));
        assertThat(((Reply.Standings) ask("ada", new Query.GetSubdirectoryUsage(FilePath.ROOT, null))).standings())
                .extracting(Quota.Standing::subject)
                .containsExactly(new Quota.Directory(path("/open")));
        assertThat(tester.usage("/closed/in").standings())
                .extracting(standing -> standing.quota().entriesMax())
                .containsExactly(1L, 99L);
        assertThat(Stream.of(
                                new Query.GetDirectoryUsage(path("/closed")),
                                new Query.GetOwnerUsage(false, "bob", null),
                                new Query.GetDirectoryUsage(path("/.snapshot/s")))
                        .map(query -> ((Refusal) ask("ada", query)).code().name()))
                .containsExactly("EACCES", "EPERM", "ENODATA");
        assertThat(Stream.of(
                                by("ada", quota("/open", 1, 1)),
                                by("ada", ownerQuota(false, "ada", 9, 9)),
                                quota("/open", -2, 1),
                                quota("/none", 1, 1),
                                ownerQuota(false, "", 1, 1))
                        .map(command -> tester.refused(command).code().name()))
                .containsExactly("EPERM", "EPERM", "EINVAL", "ENOENT", "EINVAL");
    }

    @Test
    void anUpload_canBeCheckedBeforeItsBytesAreSent() {
        tester.must(directory("/q"), content("/q/f", "1234"), quota("/q", UNLIMITED, 10));

        assertThat(Stream.of(
                                new Query.CheckQuota(path("/q/f"), 10),
                                new Query.CheckQuota(path("/q/g"), 6),
                                new Query.CheckQuota(path("/q/none/g"), 99))
                        .map(tester::ask))
                .containsOnly(new Reply.Done());
        assertThat(tester.refused(new Query.CheckQuota(path("/q/g"), 7)).code()).isEqualTo(ErrorCode.EDQUOT);
    }

    @Test
    void theQuotaOfADirectory_endsWithIt_andTheListHasPages() throws IOException {
        for (int i = 0; i < 1_200; i++) {
            tester.must(directory("/" + i), quota("/" + i, 1, 1));
        }
        tester.must(delete("/7"));

        Reply.Standings first = (Reply.Standings) tester.ask(new Query.GetQuotas(null));
        Reply.Standings second = (Reply.Standings) tester.ask(new Query.GetQuotas(first.cursor()));
        assertThat(first.standings().size() + second.standings().size()).isEqualTo(1_199);
        assertThat(second.cursor()).isNull();
        new Tester().load(tester.snapshot());
    }

    private void shareAFile() {
        tester.must(
                chmod("/", 0777),
                by("ada", directory("/ada")),
                by("bob", directory("/bob")),
                by("ada", content("/ada/f", "1234")),
                chmod("/ada/f", 0666));
    }

    @Test
    void aFile_countsOnceForItsOwner_untilItsLastNameIsGone() {
        shareAFile();
        tester.must(
                ownerQuota(false, "ada", 2, 5),
                by("bob", hardLink("/ada/f", "/bob/1")),
                by("bob", hardLink("/ada/f", "/bob/2")),
                write("/ada/f", 4, "5"),
                delete("/ada/f"));
        assertThat(owned("ada")).isEqualTo(new Usage(1, 1, 0, 5));
        assertThat(tester.refused(write("/bob/1", 5, "6")).code()).isEqualTo(ErrorCode.EDQUOT);

        tester.must(chown("/bob/1", "eve"));
        assertThat(owned("eve")).isEqualTo(new Usage(1, 0, 0, 5));
        tester.must(deleteAll("/bob"), Tester.emptyTrash());
        tester.reclaim();
        assertThat(List.of(owned("ada"), owned("eve"))).containsExactly(Usage.ROOT_ONLY, Usage.NONE);
    }

    @ParameterizedTest
    @ValueSource(ints = {0700, 0755})
    void aLinkInAFullDirectory_stopsItsMaker_andNotTheFilesOwner(int mode) {
        shareAFile();
        tester.must(
                chmod("/bob", mode), quota("/bob", 1, 4), quota("/ada", 1, 6), by("bob", hardLink("/ada/f", "/bob/f")));

        tester.must(by("ada", write("/ada/f", 4, "5")), chmod("/bob", 0));

        assertThat(tester.refused(by("bob", write("/ada/f", 5, "6"))).code()).isEqualTo(ErrorCode.EDQUOT);
        assertThat(tester.refused(by("ada", write("/ada/f", 5, "67"))).path()).isEqualTo(path("/ada"));
    }

    @Test
    void aLinkInAFullDirectory_doesNotStopAnUploadEarly() {
        shareAFile();
        tester.must(quota("/bob", 1, 4), by("bob", hardLink("/ada/f", "/bob/f")));

        // A handle leads to any name.
        assertThat(ask("ada", new Query.CheckUpload(path("/bob/f"), 4, 1, "", 0, false)))
                .isEqualTo(new Reply.Done());
        tester.must(by("ada", write("/bob/f", 4, "5")));
    }

    @Test
    void anObjectThatReplacesAnothers_isCheckedAgainstTheQuotaOfItsWriter() {
        shareAFile();
        tester.must(
                chmod("/ada", 0777), ownerQuota(false, "ada", UNLIMITED, 4), ownerQuota(false, "bob", UNLIMITED, 8));
        LongFunction<Query> put =
                size -> new Query.OnObjects(new ObjectQuery.CheckPut(ObjectKey.of(path("/ada"), "f"), size, ""));

        assertThat(ask("bob", put.apply(8))).isEqualTo(new Reply.Done());
        assertThat(tester.refused(new Query.As(new Caller("bob", List.of()), put.apply(9)))
                        .detail())
                .contains("user bob");
        assertThat(tester.refused(put.apply(5)).detail()).contains("user ada");
    }

    @Test
    void theLinksOfAnEarlierRelease_areCountedOnceWhileTheyChange() throws IOException {
        for (int seed = 0; seed < 5; seed++) {
            Random random = new Random(seed);
            tester = new Tester(NamespaceStore.inMemory(), LIMITS, Feature.QUOTAS.level());
            fill("/d", 60);
            IntStream.range(0, 60).forEach(i -> tester.must(hardLink("/d/" + i, "/d/" + (60 + i))));
            tester.must(new Command.RaiseLevel(FeatureLevel.NEWEST));
            assertThat(tester.usage("/d").exact()).isFalse();
            for (int step = 1; tester.hasReclaimable(); step++) {
                String one = "/d/" + random.nextInt(150);
                String other = "/d/" + random.nextInt(150);
                List<Command> changes = List.of(
                        hardLink(one, other),
                        delete(one),
                        write(one, step, "x"),
                        chown(one, "u" + step % 3),
                        rename(one, other, Command.RenameMode.REPLACE));
                tester.run(step % 30 == 0 ? new Command.Reclaim(1) : changes.get(random.nextInt(changes.size())));
            }
            assertThat(tester.usage("/d").exact()).isTrue();
            new Tester().load(tester.snapshot());
        }
    }

    @Test
    void anOpenFileThatLostItsNamesAroundTheUpgrade_leavesNoUsageBehind() {
        tester = new Tester(NamespaceStore.inMemory(), LIMITS, Feature.QUOTAS.level());
        shareAFile();
        Anchor.Handle handle = new Anchor.Handle(
                ((Reply.Leases) tester.run(new Command.Lease(new LeaseChange.Acquire(""))))
                        .leases()
                        .get(0)
                        .id(),
                1);
        tester.must(
                hardLink("/ada/f", "/g"),
                new Command.Lease(
                        new LeaseChange.Open(handle, path("/g"), LeaseChange.Access.READ, null, false, false)),
                delete("/g"),
                new Command.RaiseLevel(FeatureLevel.NEWEST),
                delete("/ada/f"),
                ownerQuota(false, "ada", 9, 9));
        assertThat(owned("ada")).isEqualTo(new Usage(1, 1, 0, 4));

        tester.must(new Command.Lease(new LeaseChange.Close(handle)));

        assertThat(owned("ada")).isEqualTo(Usage.ROOT_ONLY);
    }
}
