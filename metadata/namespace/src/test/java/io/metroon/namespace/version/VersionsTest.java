package io.metroon.namespace.version;

import static io.metroon.namespace.machine.Tester.by;
import static io.metroon.namespace.machine.Tester.bytes;
import static io.metroon.namespace.machine.Tester.chmod;
import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.delegate;
import static io.metroon.namespace.machine.Tester.delete;
import static io.metroon.namespace.machine.Tester.deleteAll;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.hardLink;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.rename;
import static io.metroon.namespace.machine.Tester.truncate;
import static io.metroon.namespace.machine.Tester.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Feature;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Query;
import io.metroon.namespace.Quota;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.Change;
import io.metroon.namespace.model.ContentChange;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectLock;
import io.metroon.namespace.model.object.ObjectMatch;
import io.metroon.namespace.model.object.ObjectQuery;
import io.metroon.namespace.model.object.ObjectVersion;
import io.metroon.namespace.model.version.VersionChange;
import io.metroon.namespace.model.version.VersionLock;
import io.metroon.namespace.model.version.VersionSettings;
import io.metroon.namespace.model.version.VersionStep;
import io.metroon.namespace.model.version.VersionTotals;
import io.metroon.namespace.restore.RestoreTest;
import io.metroon.namespace.restore.RollbackTest;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.Budget;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import io.metroon.namespace.tree.Acl;
import io.metroon.testing.Effort;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class VersionsTest {
    private final Tester tester = new Tester();
    private final History root = new History(tester, Caller.ROOT);
    private final History ada = new History(tester, "ada");
    private final History bob = new History(tester, "bob");

    @BeforeEach
    void turnOn() {
        tester.must(directory("/v"), chmod("/v", 0777), History.on("/v"));
    }

    @AfterEach
    void theState_isSound() throws IOException {
        new Tester().load(tester.snapshot());
    }

    private FilePath open(String file, boolean truncates) {
        return open(UnaryOperator.identity(), file, truncates);
    }

    private FilePath open(UnaryOperator<Command> as, String file, boolean truncates) {
        long lease = ((Reply.Leases) tester.run(as.apply(new Command.Lease(new LeaseChange.Acquire("client")))))
                .leases()
                .get(0)
                .id();
        Anchor.Handle handle = new Anchor.Handle(lease, 1);
        tester.must(as.apply(new Command.Lease(new LeaseChange.Open(
                handle, path(file), LeaseChange.Access.WRITE, Attributes.NONE, false, truncates))));
        return path(file).with(handle);
    }

    private static Command through(FilePath handle, long offset, String text) {
        return write(handle, offset, new Command.Data.Bytes(bytes(text)));
    }

    @Test
    void theWritesOfOneOpen_areOneVersion_untilTheyRest() {
        FilePath first = open("/v/f", false);
        tester.must(through(first, 0, "ab"), through(first, 1, "cd"));
        FilePath second = open("/v/f", false);
        tester.must(through(second, 0, "x"), through(first, 1, "y"));
        tester.stampMillis += 60_000;
        tester.must(through(second, 2, "z"), truncate(second, 1));
        tester.must(through(open("/v/f", true), 0, "new"));
        assertThat(root.contents("/v/f")).containsExactly("new", "x", "xyz", "xyd", "acd");
    }

    @Test
    void aPut_isNotContinuedByAnEarlierOpen() {
        FilePath handle = open("/v/f", false);
        tester.must(content("/v/f", "put"), through(handle, 0, "c"), through(handle, 1, "a"));
        assertThat(root.contents("/v/f")).containsExactly("cat", "put", "");
    }

    @Test
    void theAppendsOfSeveralUsers_areOneVersion_whichNoHandleOverwrites() {
        tester.must(content("/v/f", "a"), chmod("/v/f", 0666));
        FilePath handle = open("/v/f", false);
        tester.must(write("/v/f", Command.Write.APPEND, "b"));
        Stream.of("ada", "bob", "ada")
                .forEach(user -> tester.must(by(user, write("/v/f", Command.Write.APPEND, user))));
        tester.must(through(handle, 2, "ADA"));
        assertThat(root.contents("/v/f")).containsExactly("abADAbobada", "abadabobada", "a");
    }

    @Test
    void twoUsersWhoKeepALockedLogOpen_appendToOneVersion() {
        tester.must(
                History.lock("/v", VersionLock.Mode.COMPLIANCE, History.DAY),
                content("/v/f", "a"),
                chmod("/v/f", 0666));
        Map<String, FilePath> handles = Map.of(
                "ada",
                open(command -> by("ada", command), "/v/f", false),
                "bob",
                open(command -> by("bob", command), "/v/f", false));
        for (String user : List.of("ada", "bob", "ada", "bob")) {
            tester.must(by(user, through(Objects.requireNonNull(handles.get(user)), Command.Write.APPEND, user)));
        }
        assertThat(root.contents("/v/f")).containsExactly("aadabobadabob", "a");
    }

    @Test
    void anotherUserWhoFillsAHole_endsALockedVersion() {
        tester.must(History.lock("/v", VersionLock.Mode.COMPLIANCE, History.DAY), content("/v/f", ""));
        tester.must(chmod("/v/f", 0666));
        FilePath ofAda = open(command -> by("ada", command), "/v/f", false);
        FilePath ofBob = open(command -> by("bob", command), "/v/f", false);
        tester.must(by("ada", through(ofAda, 1 << 20, "end")), by("bob", through(ofBob, 1 << 19, "hole")));
        assertThat(root.list("/v/f")).extracting(one -> one.info().user()).startsWith("bob", "ada");
    }

    @Test
    void aSeriesOfAppends_isOneVersion_whichARestoreCallsUnfinished() {
        tester.must(content("/v/log", "a"), write("/v/log", Command.Write.APPEND, "b"));
        long between = root.moment();
        tester.must(write("/v/log", Command.Write.APPEND, "c"));
        assertThat(root.restore("/v/log", between).unfinished()).isOne();
        tester.must(delete("/v/log"));
        assertThat(root.contents("/v/log")).containsExactly("-", "abc", "a");
        assertThat(root.restore("/v/log", between).unfinished()).isOne();
    }

    @Test
    void underALock_itsOwnWriterReplacesNoByte() {
        tester.must(History.lock("/v", VersionLock.Mode.COMPLIANCE, History.DAY));
        FilePath handle = open("/v/f", false);
        tester.must(through(handle, 0, "a"), through(handle, 1, "b"), through(handle, 0, "x"));
        assertThat(root.contents("/v/f")).containsExactly("xb", "ab");
    }

    @Test
    void aLock_countsAgainFromAnOverwrite_andOutranksTheLimits() {
        tester.must(
                content("/v/f", "old"),
                History.lock("/v", VersionLock.Mode.COMPLIANCE, History.DAY),
                History.limit("/v", 1, 1));
        tester.pass(365 * History.DAY);
        tester.must(content("/v/f", "new"));
        tester.pass(History.DAY - 1);
        assertThat(root.purge("/v", true).skipped()).isOne();
        assertThat(root.status("/").totals().lockedBytes()).isEqualTo(3);
        assertThat(tester.refused(History.turn("/v", VersionSettings.State.OFF)).code())
                .isEqualTo(ErrorCode.EPERM);
        tester.pass(2_000);
        assertThat(root.contents("/v/f")).containsExactly("new");
        assertThat(tester.namespace.versions()).isEqualTo(VersionTotals.NONE);
    }

    @Test
    void governance_yieldsOnlyToTheOwnerOfTheDirectory_whoAsks() {
        tester.must(
                History.lock("/v", VersionLock.Mode.GOVERNANCE, History.DAY),
                by("ada", content("/v/f", "a")),
                delete("/v/f"));
        assertThat(List.of(
                        ada.purge("/v", true).removed(),
                        root.purge("/v", false).removed(),
                        root.purge("/v", true).removed()))
                .containsExactly(0L, 0L, 2L);
    }

    @Test
    void versionsExpire_byCountAndByAge_andAMarkerLast() {
        tester.must(History.limit("/v", History.DAY, 2));
        Stream.of("a", "b", "c", "d").forEach(text -> tester.must(content("/v/f", text)));
        tester.pass(History.DAY / 2);
        assertThat(root.contents("/v/f")).containsExactly("d", "c", "b");
        tester.must(delete("/v/f"));
        tester.pass(History.DAY / 2);
        assertThat(root.contents("/v/f")).containsExactly("-", "d");
        tester.pass(History.DAY / 2);
        assertThat(root.list("/v")).isEmpty();
        tester.stampMillis += 100 * History.DAY;
        assertThat(tester.hasReclaimable()).isFalse();
    }

    @Test
    void aFileWhoseVersionIsGone_isNotTakenForANewOne() {
        tester.must(content("/v/f", "a"));
        long then = root.moment();
        tester.must(content("/v/f", "b"));
        root.purge("/v", false);
        assertThat(root.restore("/v", then).complete()).isFalse();
        assertThat(tester.read("/v/f")).isEqualTo("b");
    }

    @Test
    void hardLinks_comeBackAsOneFile_alsoWithANameThatStayed() {
        tester.must(
                directory("/v/d"),
                content("/v/d/a", "1"),
                hardLink("/v/d/a", "/v/d/b"),
                content("/v/d/c", "2"),
                hardLink("/v/d/c", "/v/stays"));
        long then = root.moment();
        tester.must(content("/v/d/a", "3"), deleteAll("/v/d"));
        root.restore("/v/d", then);
        assertThat(tester.stat("/v/d/a").inode())
                .isEqualTo(tester.stat("/v/d/b").inode());
        assertThat(tester.stat("/v/d/c").inode())
                .isEqualTo(tester.stat("/v/stays").inode());
        assertThat(tester.read("/v/d/b")).isEqualTo("1");
    }

    @Test
    void aVersion_keepsTheRightsOfItsFileAndItsDirectories() {
        Stream.of(
                        directory("/v/d"),
                        chmod("/v/d", 0700),
                        content("/v/d/f", "secret"),
                        content("/v/g", "closed"),
                        chmod("/v/g", 0600))
                .forEach(command -> tester.must(by("ada", command)));
        long then = root.moment();
        tester.must(deleteAll("/v/d"), delete("/v/g"), by("bob", directory("/v/d")));
        assertThat(bob.contents("/v")).containsExactly("-", "EACCES");
        assertThat(bob.read(path("/v/d/f"), ada.list("/v/d/f").get(1).info().id()))
                .isEqualTo("ENOENT");
        assertThat(bob.restore("/v", then)).isEqualTo(new VersionStep(0, 0, 3, 0, false, null));
        assertThat(bob.purge("/v", true).removed()).isZero();
        tester.must(delete("/v/d"));
        ada.restore("/v/d/f", then);
        assertThat(tester.stat("/v/d")).extracting(Stat::owner, Stat::mode).containsExactly("ada", 0700);
    }

    @Test
    void openingTheTop_doesNotOpenItsPast() {
        tester.must(chmod("/v", 0700), content("/v/f", "private"), delete("/v/f"), chmod("/v", 0755));
        tester.must(content("/v/g", "shared"), delete("/v/g"));

        assertThat(bob.contents("/v")).containsExactly("-", "shared");
        assertThat(bob.read(path("/v/f"), root.list("/v/f").get(1).info().id())).isEqualTo("ENOENT");
    }

    /** The file is newer at its real path, so the restore would remove it and bring nothing back. */
    @Test
    void aRestoreThroughASymlinkToALaterDirectory_isRefused() {
        tester.must(directory("/v/data"), content("/v/data/f", "old"), Tester.link("/link", "/v/data"));
        long then = root.moment();
        tester.must(content("/v/data/f", "new"));
        root.restore("/link/f", then);
        assertThat(tester.read("/v/data/f")).isEqualTo("old");
        tester.must(
                Tester.rename("/v/data", "/v/moved", Command.RenameMode.NOREPLACE), Tester.link("/v/data", "moved"));

        for (String file : List.of("/v/data/f", "/link/f")) {
            assertThat(tester.refused(new Command.OnVersions(
                                    new VersionChange.Restore(path(file), then, VersionChange.NO_ID, new byte[0])))
                            .code())
                    .isEqualTo(ErrorCode.EINVAL);
        }
        assertThat(tester.read("/v/moved/f")).isEqualTo("old");
    }

    @Test
    void aRestoreThroughASymlink_makesTheDirectoriesBehindIt() {
        tester.must(directory("/v/data"), directory("/v/data/x"), content("/v/data/x/f", "old"));
        tester.must(Tester.link("/link", "/v/data"));
        long then = root.moment();
        tester.must(deleteAll("/v/data/x"));

        root.restore("/link/x/f", then);

        assertThat(tester.read("/v/data/x/f")).isEqualTo("old");
    }

    @Test
    void aRestoreThroughASymlinkToALaterDirectoryOfTheSameName_isRefused() {
        tester.must(directory("/v/disk"), directory("/v/data"), content("/v/data/f", "old"));
        long then = root.moment();
        tester.must(Tester.rename("/v/data", "/v/disk/data", Command.RenameMode.NOREPLACE));
        tester.must(Tester.link("/v/data", "disk/data"));

        VersionChange restore = new VersionChange.Restore(path("/v/data/f"), then, VersionChange.NO_ID, new byte[0]);

        assertThat(tester.refused(new Command.OnVersions(restore)).code()).isEqualTo(ErrorCode.EINVAL);
    }

    /** It would refuse the files that come back. */
    @Test
    void aQuotaThatTheNewDirectoryExceeds_staysAway() {
        tester.must(directory("/v/d"), Tester.quota("/v/d", 2, 8), content("/v/d/f", "old"));
        long then = root.moment();
        tester.must(deleteAll("/v/d"), directory("/v/d"), content("/v/d/g", "more than twice the quota"));

        root.restore("/v", then);

        assertThat(tester.read("/v/d/f")).isEqualTo("old");
        assertThat(tester.usage("/v/d").standings().get(0).quota()).isEqualTo(Quota.NONE);
    }

    @Test
    void aQuota_comesBackToANewDirectoryOfThatName_unlessItHasOne() {
        tester.must(directory("/v/d"), Tester.quota("/v/d", 7, 8), directory("/v/e"), Tester.quota("/v/e", 7, 8));
        long then = root.moment();
        tester.must(delete("/v/d"), directory("/v/d"), delete("/v/e"), directory("/v/e"), Tester.quota("/v/e", 1, 2));

        root.restore("/v", then);

        assertThat(tester.usage("/v/d").standings())
                .extracting(one -> one.quota())
                .startsWith(new Quota(7, 8));
        assertThat(tester.usage("/v/e").standings().get(0).quota()).isEqualTo(new Quota(1, 2));
    }

    @Test
    void aDirectoryThatIsMadeForAFile_getsTheDefaultAclOfTheLastOne() {
        tester.must(directory("/v/d"), Tester.setAttribute("/v/d", Acl.DEFAULT, "user::rwx\ngroup::rwx\nother::---\n"));
        tester.must(content("/v/d/f", "a"));
        long then = root.moment();
        tester.must(deleteAll("/v/d"));

        root.restore("/v/d/f", then);

        tester.must(directory("/v/d/new"));
        assertThat(tester.stat("/v/d/new").mode() & 7).isZero();
    }

    @Test
    void aHardLink_comesBackAsOne_alsoIfItsFileHasANameOutside() {
        tester.must(content("/x", "1"), hardLink("/x", "/v/a"), hardLink("/x", "/v/b"));
        long then = root.moment();
        tester.must(delete("/v/a"));

        root.restore("/v", then);

        assertThat(tester.stat("/v/a").inode()).isEqualTo(tester.stat("/v/b").inode());
    }

    @Test
    void closingADirectory_closesItsPast() {
        tester.must(directory("/v/d"), content("/v/d/f", "a"), delete("/v/d/f"));
        assertThat(bob.contents("/v")).containsExactly("-", "a");
        tester.must(chmod("/v/d", 0700));
        assertThat(bob.list("/v")).isEmpty();
        tester.must(delete("/v/d"));
        assertThat(bob.contents("/v")).isEmpty();
        assertThat(bob.list("/v/d/f")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/v", "/v/d", "ada"})
    void versionsCountForEachQuota_whichRefusesNoDelete(String subject) {
        tester.must(
                by("ada", directory("/v/d")),
                new Command.SetQuota(
                        subject.equals("ada") ? new Quota.Owner(false, subject) : new Quota.Directory(path(subject)),
                        new Quota(Quota.UNLIMITED, 10)));
        tester.must(by("ada", content("/v/d/f", "12345")), content("/v/d/f", "12345"));
        assertThat(tester.refused(content("/v/d/f", "1")).code()).isEqualTo(ErrorCode.EDQUOT);
        tester.must(delete("/v/d/f"));
        assertThat(tester.refused(by("ada", content("/v/d/g", "1"))).code()).isEqualTo(ErrorCode.EDQUOT);
        ada.purge("/v/d", false);
        tester.must(by("ada", content("/v/d/g", "1234567890")));
    }

    @Test
    void aRecursiveDelete_makesNoRoomForTheRestOfItsCommand() {
        tester.must(directory("/v/d"), content("/v/d/f", "1234567890"), Tester.quota("/v", Quota.UNLIMITED, 10));

        assertThat(tester.refused(new Command.Transaction(List.of(deleteAll("/v/d"), content("/v/g", "1"))))
                        .code())
                .isEqualTo(ErrorCode.EDQUOT);
        tester.must(Tester.quota("/v", 0, 0), deleteAll("/v/d"));
    }

    @Test
    void aDirectoryThatIsReplaced_countsWithItsVersionsAtOnce() {
        Command restore = RestoreTest.restore("/v/.snapshot/s/d", null);
        tester.must(
                directory("/v/d"),
                content("/v/d/f", "1234567890"),
                directory("/out"),
                content("/out/f", "1"),
                Tester.quota("/v", Quota.UNLIMITED, 10),
                Tester.take("/v", "s"));
        assertThat(tester.refused(rename("/out", "/v/d", Command.RenameMode.OVERWRITE))
                        .code())
                .isEqualTo(ErrorCode.EDQUOT);

        tester.must(deleteAll("/v/d"), restore);

        assertThat(tester.refused(restore).code()).isEqualTo(ErrorCode.EDQUOT);
    }

    @Test
    void aRollback_isNotHeldToTheQuotaOfADirectoryThatItDeletes() {
        tester.must(
                Tester.take("/v", "s"),
                directory("/v/q"),
                Tester.quota("/v/q", Quota.UNLIMITED, 8),
                content("/v/q/f", "12345"));

        tester.must(RollbackTest.back("/v", "s", "kept"));

        assertThat(tester.exists("/v/q")).isFalse();
    }

    @Test
    void largeAttributesOfVersions_countToo() {
        tester.must(
                content("/v/f", ""),
                Tester.change(
                        "/v/f",
                        new Attributes(
                                null,
                                null,
                                null,
                                null,
                                null,
                                null,
                                Map.of("user.large", new Attributes.Setting(new byte[60_000])),
                                null)),
                Tester.quota("/v", Quota.UNLIMITED, 1_000));
        assertThat(tester.refused(content("/v/f", "")).code()).isEqualTo(ErrorCode.EDQUOT);
        tester.must(delete("/v/f"));
    }

    @Test
    void aVersionedDirectory_movesWithItsVersions_andGoesOnlyWithoutAny() {
        tester.must(
                directory("/a"),
                directory("/b"),
                History.on("/b"),
                content("/v/f", "1"),
                directory("/v/d"),
                rename("/v", "/a/v", Command.RenameMode.REPLACE),
                delete("/a/v/f"),
                delete("/a/v/d"),
                Tester.create("/a/v/pipe", EntryType.FIFO, Attributes.NONE),
                delete("/a/v/pipe"));
        for (Command command : List.of(
                deleteAll("/a"),
                delete("/a/v"),
                History.on("/a"),
                rename("/a", "/b/a", Command.RenameMode.REPLACE),
                delegate("/a"))) {
            assertThat(tester.refused(command).code()).as("%s", command).isEqualTo(ErrorCode.EBUSY);
        }
        assertThat(root.purge("/a/v/f", false).removed()).isEqualTo(2);
        tester.must(delete("/a/v"), delete("/a"), delete("/b"));
        tester.reclaim();
        assertThat(tester.bytesIn(Table.VERSION)).isZero();
    }

    @Test
    void aRestore_endsNoVersions_ofAnEmptyDirectoryInItsWay() {
        tester.must(directory("/p"), directory("/p/b"), content("/p/b/f", "1"), Tester.take("/p", "s"));
        tester.must(deleteAll("/p/b"), directory("/p/b"), History.on("/p/b"));
        Command restore = RestoreTest.restore("/p/.snapshot/s/b", null);

        for (Command command : List.of(restore, RollbackTest.back("/p", "s", "kept"))) {
            Refusal refusal = tester.refused(command);
            assertThat(refusal.code()).as("%s", command).isEqualTo(ErrorCode.EBUSY);
            assertThat(refusal.path()).isEqualTo(path("/p/b"));
        }

        tester.must(delete("/p/b"), restore);
        assertThat(tester.read("/p/b/f")).isEqualTo("1");
    }

    @Test
    void aModeWithoutATime_isNoLock() {
        Command mode = new Command.OnVersions(
                new VersionChange.Configure(path("/v"), null, null, null, VersionLock.Mode.COMPLIANCE, null));

        assertThat(tester.refused(mode).code()).isEqualTo(ErrorCode.EINVAL);
        tester.must(new Command.OnVersions(new VersionChange.Configure(path("/v"), null, null, null, null, 0L)));
        assertThat(tester.refused(mode).code()).isEqualTo(ErrorCode.EINVAL);
    }

    @ParameterizedTest
    @CsvSource({
        "nothing, E2BIG",
        "snapshot, EBUSY",
        "schedule, EBUSY",
        "quota, EBUSY",
        "small target, EDQUOT",
        "small root, EDQUOT"
    })
    void aLargeMove_isLeftToBeCopied_onlyIfThatLosesNothingAndFits(String with, ErrorCode expected) {
        Tester small = new Tester(new Limits(64, 400, 32, 5, 1, 50, 20_000));
        small.must(directory("/v"), History.on("/v"), directory("/p"), directory("/p/d"));
        IntStream.range(0, 9).forEach(i -> small.must(content("/p/d/" + i, "x")));
        small.must(
                switch (with) {
                    case "snapshot" -> Tester.take("/p/d", "s");
                    case "schedule" ->
                        new Command.Snapshot(new SnapshotChange.Schedule(path("/p"), Name.of("h"), 3_600_000, 1));
                    case "quota" -> Tester.quota("/p/d", Quota.UNLIMITED, 100);
                    case "small target" -> Tester.quota("/v", Quota.UNLIMITED, 8);
                    case "small root" -> Tester.quota("/", Quota.UNLIMITED, 10);
                    default -> directory("/other");
                });

        assertThat(small.refused(rename("/p", "/v/p", Command.RenameMode.REPLACE))
                        .code())
                .isEqualTo(expected);
    }

    @Test
    void aTreeTooLargeToCheck_isNotLeftToBeDeletedInParts_whileItIsBeingRestored() {
        tester.must(directory("/p"), chmod("/p", 0777), directory("/v/d"), chmod("/v/d", 0777));
        for (int first = 0; first < 11_000; first += 500) {
            tester.must(new Command.Batch(IntStream.range(first, first + 500)
                    .mapToObj(name -> new Command.Keyed(Tester.file("/p/" + name), null))
                    .toList()));
        }
        tester.must(Tester.take("/p", "s"), RestoreTest.restore("/p/.snapshot/s", "/v/d/copy"));
        Command delete = new Command.As(new Caller("ada", List.of()), deleteAll("/v/d"));

        assertThat(tester.refused(delete).code()).isEqualTo(ErrorCode.EBUSY);
    }

    /** One step moves five entries where versions are kept. */
    private static Tester withATreeInTheTrash(int files) {
        Tester small = new Tester(new Limits(64, 400, 32, 5, 1, 50, 20_000));
        small.must(directory("/p"), directory("/p/d"));
        IntStream.range(0, files).forEach(i -> small.must(content("/p/d/" + i, "x")));
        small.must(deleteAll("/p/d"));
        small.reclaim();
        return small;
    }

    @Test
    void aLargeTreeInTheTrash_comesBackOnlyWhereNoVersionsAreKept() {
        Tester small = withATreeInTheTrash(6);
        small.must(History.on("/p"));

        Refusal refusal = small.refused(Tester.undelete("/p/d", "/p/d"));

        assertThat(refusal.code()).isEqualTo(ErrorCode.E2BIG);
        assertThat(refusal.detail()).contains("undelete it to a directory without versions");
        small.must(Tester.undelete("/p/d", "/d"));
    }

    @Test
    void theRoot_getsNoVersions_whileALargeTreeIsInTheTrash() {
        Tester small = withATreeInTheTrash(6);

        Refusal refusal = small.refused(History.on("/"));

        assertThat(refusal.code()).isEqualTo(ErrorCode.EBUSY);
        assertThat(refusal.detail()).contains("/p/d", "trash");
        small.must(Tester.emptyTrash(), History.on("/"));
    }

    @Test
    void aSmallTreeInTheTrash_comesBackAlsoIfTheRootHasVersions() {
        withATreeInTheTrash(5).must(History.on("/"), Tester.undelete("/p/d", "/p/d"));
    }

    @Test
    void aDirectoryWithAQuota_takesTheChargeForItsVersionsAlong() {
        tester.must(directory("/v/d"), Tester.quota("/v/d", 100, 100), Tester.quota("/v", 100, 10));
        tester.must(content("/v/d/f", "1234567890"), delete("/v/d/f"));
        tester.refused(content("/v/g", "1"));
        tester.must(directory("/o"), rename("/v/d", "/o/d", Command.RenameMode.NOREPLACE), Tester.quota("/o", 100, 10));

        tester.must(content("/v/g", "1234567890"));
        assertThat(tester.refused(content("/o/g", "1")).code()).isEqualTo(ErrorCode.EDQUOT);
        assertThat(root.contents("/v")).containsExactly("-", "1234567890");
    }

    @Test
    void turningVersionsOn_waitsForADelegation() {
        tester.must(directory("/a"), directory("/a/b"), delegate("/a/b"));
        assertThat(tester.run(History.on("/a"))).isInstanceOf(Reply.Delegated.class);
    }

    @Test
    void whileSuspended_oldVersionsStay_andNoNewOnesAreKept() {
        tester.must(
                content("/v/f", "a"),
                History.turn("/v", VersionSettings.State.SUSPENDED),
                content("/v/f", "b"),
                content("/v/f", "c"));
        assertThat(root.contents("/v/f")).containsExactly("c", "a");
        tester.must(delete("/v/f"), content("/v/f", "d"), History.on("/v"), content("/v/f", "e"));
        assertThat(root.contents("/v/f")).containsExactly("e", "d", "a");
    }

    @Test
    void watchers_seeARestore() {
        tester.must(directory("/v/d"), content("/v/d/f", "a"));
        long then = root.moment();
        tester.must(deleteAll("/v/d"));
        long revision = tester.namespace.revision();
        root.restore("/v", then);
        assertThat(((Reply.Changes) tester.ask(new Query.GetChanges(path("/v"), revision)))
                        .revisions().stream()
                                .flatMap(one -> one.changes().stream())
                                .map(Change::to))
                .containsExactly(path("/v/d"), path("/v/d/f"));
    }

    @Test
    void aHeldUpgrade_hasNoVersions() {
        assertThat(new Tester(NamespaceStore.inMemory(), Limits.DEFAULT, Feature.VERSIONS.level() - 1)
                        .refused(History.on("/"))
                        .detail())
                .contains("feature level");
    }

    @Test
    void theLongestPath_hasVersions() {
        String path = "/v" + ("/" + "n".repeat(254)).repeat(16) + "/" + "f".repeat(13);
        tester.must(
                new Command.Create(
                        path(path),
                        EntryType.FILE,
                        null,
                        true,
                        Attributes.NONE,
                        Command.IfExists.REFUSE,
                        Condition.NONE),
                content(path, "a"));
        assertThat(root.contents(path)).containsExactly("a", "");
    }

    @Test
    void aWriteElsewhere_readsNoMoreRows() {
        Tester plain = new Tester();
        for (Command command : List.of(content("/f", "a"), content("/f", "b"), write("/f", 1, "c"), delete("/f"))) {
            plain.must(command);
            tester.must(command);
            assertThat(tester.spent().rows()).isLessThanOrEqualTo(plain.spent().rows());
        }
    }

    @Test
    @Tag("full")
    @Tag("budgets")
    void noLogEntry_growsWithTheNumberOfVersions() {
        int files = 10_000;
        tester.must(directory("/v/d"), content("/v/f", "a"), content("/v/f", "b"), content("/v/f", "c"));
        long rowsOfAPut = tester.spent().rows();
        IntStream.range(0, Effort.of(2, 2, 100) * files)
                .forEach(i -> tester.run(content(i < files ? "/v/d/" + i : "/v/f", "x")));
        assertThat(tester.spent().rows()).isEqualTo(rowsOfAPut);
        long then = root.moment();
        assertThat(tester.refused(rename("/v/d", "/v/e", Command.RenameMode.REPLACE))
                        .code())
                .isEqualTo(ErrorCode.E2BIG);
        tester.must(History.limit("/v", 0, 1), deleteAll("/v/d"));
        assertThat(root.read(path("/v/d/9999"), 1)).isEqualTo("EAGAIN");
        do {
            assertThat(tester.spent().rows()).isLessThan(Budget.STEP.rows() + 100);
            tester.must(new Command.Reclaim(10_000));
        } while (tester.hasReclaimable());
        assertThat(root.restore("/v/d", then).restored()).isEqualTo(files + 1);
        assertThat(root.list("/v/f")).hasSize(2);
    }

    @Test
    void aLoweredDefaultLock_countsForAsLongAsItLocked() {
        tester.must(
                content("/v/f", "old"),
                content("/v/g", "old"),
                History.lock("/v", VersionLock.Mode.COMPLIANCE, History.DAY));
        tester.must(
                History.lock("/v", VersionLock.Mode.GOVERNANCE, 9 * History.DAY),
                History.lock("/v", VersionLock.Mode.COMPLIANCE, 0),
                delete("/v/f"));
        tester.must(new Command.OnObjects(
                new ObjectChange.Delete(new ObjectKey(path("/v/g"), 1, false), ObjectMatch.NONE)));
        assertThat(root.purge("/v", true).removed()).isZero();
        tester.pass(History.DAY);
        assertThat(root.purge("/v", true).removed()).isEqualTo(4);
    }

    @Test
    void aNewLock_endsTheVersionOfABusyFile() {
        FilePath handle = open("/v/f", false);
        tester.must(
                through(handle, 0, "a"),
                History.lock("/v", VersionLock.Mode.COMPLIANCE, History.DAY),
                through(handle, 0, "b"));
        assertThat(root.contents("/v/f")).containsExactly("b", "a");
    }

    @Test
    void linkingAndUnlinking_endsAtTheOwnersQuota() {
        tester.must(
                new Command.SetQuota(new Quota.Owner(false, "ada"), new Quota(Quota.UNLIMITED, 7)),
                by("ada", content("/v/f", "12345")),
                hardLink("/v/f", "/v/g"),
                delete("/v/g"));
        assertThat(tester.refused(hardLink("/v/f", "/v/g")).code()).isEqualTo(ErrorCode.EDQUOT);
    }

    @Test
    void aWriter_isToldTheRoomThatItsVersionLeaves() {
        tester.must(Tester.quota("/v", Quota.UNLIMITED, 11), content("/v/f", "12345"));
        Anchor.Handle handle =
                (Anchor.Handle) Objects.requireNonNull(open("/v/f", false).anchor());
        assertThat(((Reply.Counted) tester.ask(new Query.GetRoom(handle)))
                        .usage()
                        .bytes())
                .isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/p/d", "/p/d/v"})
    void aLargeRollback_keepsAVersionedDirectoryBelowIt_untilItIsWritten(String moved) {
        Tester small = new Tester(new Limits(64, 400, 32, 5, 1, 50, 20_000));
        small.must(directory("/p"), directory("/p/d"), directory("/p/d/v"), History.on("/p/d/v"));
        small.must(content("/p/d/v/a", "1"), content("/p/d/v/b", "1"), Tester.take("/p", "s0"));
        small.must(content("/p/d/v/a", "2"), content("/p/d/v/b", "2"), RollbackTest.back("/p", "s0", "s1"));
        Command out = rename(moved, "/out", Command.RenameMode.NOREPLACE);
        assertThat(small.refused(out).code()).isEqualTo(ErrorCode.EBUSY);
        small.reclaim();
        small.must(out);
        assertThat(new History(small, Caller.ROOT).contents("/p/d/v/a".replace(moved, "/out")))
                .containsExactly("1", "2", "1");
    }

    @Test
    void aDirectoryThatHasLeftALargeRollback_getsVersionsOnceItIsWritten() {
        Tester small = new Tester(new Limits(64, 400, 32, 5, 1, 50, 20_000));
        small.must(directory("/p"), directory("/p/d"));
        small.must(content("/p/d/a", "1"), content("/p/d/b", "1"), Tester.take("/p", "s0"));
        small.must(content("/p/d/a", "2"), content("/p/d/b", "2"), RollbackTest.back("/p", "s0", "s1"));
        small.must(rename("/p/d", "/out", Command.RenameMode.NOREPLACE));
        assertThat(small.refused(History.on("/out")).code()).isEqualTo(ErrorCode.EBUSY);
        small.reclaim();
        small.must(History.on("/out"));
    }

    /** {@code /p/d} has moved to {@code /x/y/d} while its files have yet to be set back from "2" to "1". */
    private static Tester withADirectoryThatHasLeftALargeRollback() {
        Tester small = new Tester(new Limits(64, 400, 32, 5, 1, 50, 20_000));
        small.must(directory("/p"), directory("/p/d"), directory("/x"), directory("/x/y"));
        small.must(content("/p/d/a", "1"), content("/p/d/b", "1"), Tester.take("/p", "s0"));
        small.must(content("/p/d/a", "2"), content("/p/d/b", "2"), RollbackTest.back("/p", "s0", "s1"));
        small.must(rename("/p/d", "/x/y/d", Command.RenameMode.NOREPLACE));
        return small;
    }

    @Test
    void aDirectoryAboveOneThatHasLeftALargeRollback_getsVersionsOnceItIsWritten_andAnEmptyOneAtOnce() {
        Tester small = withADirectoryThatHasLeftALargeRollback();

        assertThat(small.refused(History.on("/x")).code()).isEqualTo(ErrorCode.EBUSY);
        small.must(directory("/empty"), History.on("/empty"));
        small.reclaim();
        small.must(History.on("/x"));
        assertThat(new History(small, Caller.ROOT).contents("/x/y/d/a")).containsExactly("1");
    }

    @Test
    void aDirectoryAboveOneThatHasLeftALargeRollback_movesToWhereVersionsAreKeptOnceItIsWritten() {
        Tester small = withADirectoryThatHasLeftALargeRollback();
        small.must(directory("/v"), History.on("/v"), directory("/other"), content("/other/f", "1"));
        Command in = rename("/x", "/v/x", Command.RenameMode.NOREPLACE);

        assertThat(small.refused(in).code()).isEqualTo(ErrorCode.EBUSY);
        small.must(rename("/other", "/v/other", Command.RenameMode.NOREPLACE));
        small.reclaim();
        small.must(in);
        assertThat(new History(small, Caller.ROOT).contents("/v/x/y/d/a")).containsExactly("1");
    }

    @Test
    void aFullDirectory_comesBackOnce_withItsQuota() {
        tester.must(
                directory("/v/d"),
                Tester.quota("/v/d", 7, 8),
                content("/v/d/f", "12345"),
                Tester.quota("/v", Quota.UNLIMITED, 5));
        long then = root.moment();
        tester.must(deleteAll("/v/d"));
        root.restore("/v", then);
        assertThat(tester.usage("/v/d").standings().get(0).quota()).isEqualTo(new Quota(7, 8));
        tester.must(deleteAll("/v/d"));
        assertThat(tester.refused(new Command.OnVersions(
                                new VersionChange.Restore(path("/v"), then, VersionChange.NO_ID, new byte[0])))
                        .code())
                .isEqualTo(ErrorCode.EDQUOT);
    }

    @Test
    void largeRollbacks_endAtTheQuota() {
        Tester small = new Tester(new Limits(64, 400, 32, 5, 1, 50, 20_000));
        small.must(
                directory("/v"),
                content("/v/a", "1"),
                content("/v/b", "1"),
                Tester.take("/v", "s0"),
                content("/v/a", "2"),
                content("/v/b", "2"),
                History.on("/v"),
                Tester.quota("/v", Quota.UNLIMITED, 3));
        small.must(RollbackTest.back("/v", "s0", "s1"));
        small.reclaim();
        assertThat(small.refused(RollbackTest.back("/v", "s1", "s2")).code()).isEqualTo(ErrorCode.EDQUOT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "deleted file", "directory", "directory above"})
    void aRestoreFromASnapshot_reachesTwiceTheQuota_butNoCopyDoes(String what) {
        tester.must(History.lock("/v", VersionLock.Mode.COMPLIANCE, History.DAY), content("/v/f", "12345"));
        tester.must(Tester.take("/", "s"), Tester.quota("/v", Quota.UNLIMITED, 6));
        tester.must(what.equals("deleted file") ? delete("/v/f") : content("/v/f", "x"));
        assertThat(tester.refused(RestoreTest.restore("/.snapshot/s/v/f", "/v/copy"))
                        .code())
                .isEqualTo(ErrorCode.EDQUOT);
        tester.must(
                what.equals("directory above")
                        ? RollbackTest.back("/", "s", "kept")
                        : RestoreTest.restore(what.equals("directory") ? "/.snapshot/s/v" : "/.snapshot/s/v/f", null));
        assertThat(tester.read("/v/f")).isEqualTo("12345");
        tester.must(delete("/v/f"));
        assertThat(tester.refused(RollbackTest.back("/", "s", "again")).code()).isEqualTo(ErrorCode.EDQUOT);
    }

    @Test
    void aRollbackAboveVersions_keepsTheQuotaOfADirectoryBesideThem() {
        tester.must(directory("/a"), content("/a/f", "1234567890"), Tester.take("/", "s"));
        tester.must(History.on("/v"), delete("/a/f"), Tester.quota("/a", Quota.UNLIMITED, 6));
        assertThat(tester.refused(RollbackTest.back("/", "s", "kept")).code()).isEqualTo(ErrorCode.EDQUOT);
    }

    @Test
    void aLargeRollback_fillsAFullDirectoryOnce() {
        Tester small = new Tester(new Limits(64, 400, 32, 5, 1, 50, 20_000));
        small.must(directory("/v"), content("/v/a", "1"), content("/v/b", "1"), Tester.take("/v", "s0"));
        small.must(History.on("/v"), Tester.quota("/v", Quota.UNLIMITED, 2), delete("/v/a"), delete("/v/b"));
        small.must(RollbackTest.back("/v", "s0", "s1"));
        small.reclaim();
        assertThat(small.names("/v")).containsExactly("a", "b");
    }

    @Test
    void aBusyFile_makesOnlyItsOwnHistoryIncomplete() {
        tester.must(History.limit("/v", 0, 1), content("/v/busy", "a"), directory("/v/d"));
        long then = root.moment();
        tester.must(content("/v/busy", "b"), content("/v/busy", "c"), content("/v/d/new", "x"));
        tester.pass(5_000);
        assertThat(root.restore("/v", then).complete()).isFalse();
        assertThat(root.restore("/v/d", then).removed()).isOne();
        root.purge("/v", false);
        assertThat(root.restore("/v", then).complete()).isFalse();
    }

    @Test
    void aBusyFile_keepsItsGapToItself_whenOneOfItsVersionsIsDeleted() {
        tester.must(History.limit("/v", 0, 2), content("/v/busy", "a"), directory("/v/d"));
        long then = root.moment();
        tester.must(
                content("/v/busy", "b"), content("/v/busy", "c"), content("/v/busy", "d"), content("/v/d/new", "x"));
        tester.pass(5_000);

        deleteById("/v/busy", 1);

        assertThat(root.restore("/v/d", then).removed()).isOne();
        assertThat(root.restore("/v", then).complete()).isFalse();
    }

    /** A low disk pauses the restore, and must be able to lose versions. */
    @Test
    void whileALargeRestoreIsUnwritten_tighterLimitsRemoveVersions() {
        Tester small = new Tester(new Limits(64, 400, 32, 5, 1, 50, 20_000));
        small.must(
                directory("/p"), History.on("/p"), directory("/p/d"), content("/p/d/a", "1"), content("/p/d/b", "1"));
        List.of("1", "2", "3", "4").forEach(text -> small.must(content("/p/f", text)));
        small.must(Tester.take("/p", "s"), RestoreTest.restore("/p/.snapshot/s/d", "/p/copy"));
        assertThat(small.refused(History.turn("/p", VersionSettings.State.SUSPENDED))
                        .code())
                .isEqualTo(ErrorCode.EBUSY);

        small.must(History.limit("/p", 0, 1));
        for (int step = 0; step < 10; step++) {
            small.stampMillis += 5_000;
            small.must(new Command.Reclaim(100, 0, false));
        }

        assertThat(small.namespace.isRestoring()).isTrue();
        assertThat(small.namespace.versions().usage().files()).isOne();
    }

    @Test
    void aWriteWhileSuspended_leavesTheOriginal() {
        tester.must(
                directory("/w"),
                content("/w/f", "a"),
                History.on("/w"),
                content("/w/f", "b"),
                History.turn("/w", VersionSettings.State.SUSPENDED),
                content("/w/f", "c"),
                delete("/w/f"));
        assertThat(root.contents("/w/f")).containsExactly("-", "b", "a");
    }

    @Test
    void aDeleteByS3_inASuspendedDirectoryWithinItsBucket_leavesTheOriginal() {
        tester.must(
                directory("/b"),
                directory("/b/w"),
                content("/b/w/f", "a"),
                History.on("/b/w"),
                content("/b/w/f", "b"),
                History.turn("/b/w", VersionSettings.State.SUSPENDED),
                new Command.OnObjects(
                        new ObjectChange.Delete(new ObjectKey(path("/b/w/f"), 1, false), ObjectMatch.NONE)));
        assertThat(root.contents("/b/w/f")).containsExactly("-", "b", "a");
    }

    @Test
    void locksOfBothModes_eachKeepTheirOwnTime() {
        tester.must(
                History.lock("/v", VersionLock.Mode.GOVERNANCE, 9 * History.DAY),
                content("/v/f", "a"),
                History.lock("/v", VersionLock.Mode.COMPLIANCE, History.DAY),
                content("/v/f", "b"));
        assertThat(root.purge("/v", true).removed()).isZero();
        tester.pass(History.DAY);
        assertThat(List.of(
                        root.purge("/v", false).removed(),
                        root.purge("/v", true).removed()))
                .containsExactly(0L, 1L);
    }

    private static Command bound(long days) {
        return new Command.Content(new ContentChange.BoundLocks(days * History.DAY));
    }

    @ParameterizedTest
    @ValueSource(strings = {"COMPLIANCE", "GOVERNANCE"})
    void aLongLock_outlastsAnOverwriteUnderALowBound(VersionLock.Mode mode) {
        tester.must(History.lock("/v", mode, History.DAY), content("/v/f", "a"));
        ObjectLock own = new ObjectLock(VersionLock.Mode.COMPLIANCE, tester.stampMillis + 100 * History.DAY, null);
        tester.must(new Command.OnObjects(new ObjectChange.Lock(new ObjectKey(path("/v/f"), 1, false), own, true)));
        tester.must(bound(0), content("/v/f", "b"), bound(100));
        tester.pass(99 * History.DAY);
        assertThat(root.purge("/v", true).removed()).isZero();
        tester.pass(2 * History.DAY);
        assertThat(root.purge("/v", true).removed()).isOne();
    }

    /** S3 can extend the locks of a bucket at or below the top, but doesn't show those of a top within a bucket. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anObjectWhoseLockS3CannotExtend_isLockedAgainWhenS3ReplacesIt(boolean withinBucket) {
        String top = withinBucket ? "/bucket/v" : "/bucket";
        tester.must(
                directory("/bucket"),
                directory("/bucket/v"),
                History.on(top),
                History.lock(top, VersionLock.Mode.COMPLIANCE, History.DAY));
        Command put = new Command.OnObjects(new ObjectChange.Put(
                new ObjectKey(path("/bucket/v/f"), 1, false),
                bytes("a"),
                null,
                List.of(),
                ObjectInfo.NONE,
                ObjectMatch.NONE));
        tester.must(put);
        tester.pass(2 * History.DAY);
        tester.must(put);

        assertThat(root.purge("/bucket/v/f", true).removed()).isEqualTo(withinBucket ? 0 : 1);
    }

    @Test
    void aLoweredDefaultLock_outlastsAnOverwriteUnderALowBound() {
        tester.must(
                content("/v/f", "a"),
                History.lock("/v", VersionLock.Mode.COMPLIANCE, 9 * History.DAY),
                History.lock("/v", VersionLock.Mode.COMPLIANCE, 0));
        tester.must(bound(0), content("/v/f", "b"), bound(9));
        assertThat(root.purge("/v", true).removed()).isZero();
        tester.must(bound(0));
        assertThat(root.purge("/v", true).removed()).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLockThatTheBoundHasEnded_isNotRenewedByTheDefault(boolean isRaised) {
        tester.must(
                History.lock("/v", VersionLock.Mode.COMPLIANCE, 100 * History.DAY),
                content("/v/before", "a"),
                History.lock("/v", VersionLock.Mode.COMPLIANCE, History.DAY),
                bound(5));
        tester.pass(6 * History.DAY);
        tester.must(content("/v/after", "a"), content("/v/before", "b"), content("/v/after", "b"));
        assertThat(root.purge("/v", true).removed()).isZero();
        tester.pass(2 * History.DAY);
        tester.must(bound(isRaised ? 100 : 5));
        assertThat(root.purge("/v", true).removed()).isEqualTo(isRaised ? 0 : 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"current link", "old link", "old pipe"})
    void aLockedLinkOrPipe_keepsItsVersionedDirectory(String kind) {
        tester.must(
                History.lock("/v", VersionLock.Mode.COMPLIANCE, History.DAY),
                directory("/v/d"),
                kind.endsWith("link")
                        ? Tester.link("/v/e", "target")
                        : Tester.create("/v/e", EntryType.FIFO, Attributes.NONE));
        if (kind.startsWith("current")) {
            assertThat(tester.refused(deleteAll("/v")).code()).isEqualTo(ErrorCode.EBUSY);
        }
        tester.must(delete("/v/e"));
        assertThat(tester.refused(deleteAll("/v")).code()).isEqualTo(ErrorCode.EBUSY);
        tester.pass(History.DAY);
        assertThat(root.purge("/v", false).removed()).isOne();
        tester.must(delete("/v/d"), delete("/v"));
    }

    @Test
    void aBucket_goesWithItsOldLinksAndPipes_onceNoLockHolds() {
        tester.must(
                History.lock("/v", VersionLock.Mode.COMPLIANCE, History.DAY),
                directory("/v/d"),
                Tester.link("/v/d/link", "target"),
                Tester.create("/v/pipe", EntryType.FIFO, Attributes.NONE),
                deleteAll("/v/d"));
        tester.pass(History.DAY / 2);
        tester.must(delete("/v/pipe"));
        tester.pass(History.DAY / 2);
        Command deleteBucket = new Command.OnObjects(new ObjectChange.DeleteBucket(path("/v")));
        Refusal locked = tester.refused(deleteBucket);
        assertThat(root.list("/v/d/link")).hasSize(1);
        tester.pass(History.DAY / 2);
        tester.must(deleteBucket);
        tester.reclaim();
        assertThat(tester.bytesIn(Table.VERSION)).isZero();
        assertThat(locked.code()).isEqualTo(ErrorCode.EBUSY);
        assertThat(locked.detail()).contains("symlinks", "metroon versions purge");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aVersion_countsAsLockedAgain_aDayAfterTheBoundIsSetBack(boolean keptUnderTheLowBound) {
        tester.must(History.lock("/v", VersionLock.Mode.COMPLIANCE, 9 * History.DAY), content("/v/f", "old"));
        tester.pass(2_000);
        if (keptUnderTheLowBound) {
            tester.must(bound(0), content("/v/f", "new"));
        } else {
            tester.must(content("/v/f", "new"), bound(0));
        }
        tester.pass(2 * History.DAY);
        assertThat(root.status("/").totals().lockedBytes()).isZero();
        tester.must(bound(9));
        tester.pass(History.DAY);
        assertThat(root.status("/").totals().lockedBytes()).isEqualTo(3);
    }

    private void deleteById(String file, int rank) {
        ObjectKey key = new ObjectKey(path(file), 1, false)
                .at(root.list(file).get(rank).info().id());
        tester.must(new Command.OnObjects(new ObjectChange.Delete(key, ObjectMatch.NONE)));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aVersionThatWasDeletedByItsId_isMissingOnlyAtItsOwnTime(int rank) {
        tester.must(content("/v/f", "good"));
        long good = root.moment();
        tester.must(content("/v/f", "bad"), content("/v/new", "x"));
        long bad = root.moment();
        tester.must(content("/v/f", "worse"));
        long worse = root.moment();
        deleteById("/v/f", rank);

        assertThat(root.restore("/v", rank == 0 ? worse : bad).complete()).isFalse();
        assertThat(root.restore("/v", good)).isEqualTo(new VersionStep(1, 1, 0, 0, true, null));
        assertThat(tester.read("/v/f")).isEqualTo("good");
    }

    @Test
    @Tag("full")
    void amongManyMissingVersions_noneIsForgotten() {
        Random random = new Random(1);
        List<Long> kept = new ArrayList<>();
        for (int i = 0; i < 120; i++) {
            tester.must(content("/v/f", "x"));
            kept.add(0, root.moment());
        }
        List<Long> missing = new ArrayList<>();
        while (missing.size() < 50) {
            int rank = 1 + random.nextInt(kept.size() - 1);
            deleteById("/v/f", rank);
            missing.add(kept.remove(rank));
        }
        assertThat(missing).noneMatch(time -> root.restore("/v", time).complete());
        assertThat(kept).filteredOn(time -> root.restore("/v", time).complete()).hasSizeGreaterThan(kept.size() / 2);
    }

    @Test
    void anothersFile_isNotLinkedInFromOutside() {
        tester.must(
                directory("/open"), chmod("/open", 0777), by("ada", content("/open/f", "a")), chmod("/open/f", 0666));
        assertThat(tester.refused(by("bob", hardLink("/open/f", "/v/f"))).code())
                .isEqualTo(ErrorCode.EPERM);
        tester.must(
                by("ada", hardLink("/open/f", "/v/f")),
                by("bob", hardLink("/v/f", "/v/g")),
                by("bob", hardLink("/v/f", "/open/g")));
    }

    private Reply getObject(String file, NamespaceState at) {
        return tester.namespace
                .query(new Query.OnObjects(new ObjectQuery.Get(new ObjectKey(path(file), 1, false), false)), at)
                .reply();
    }

    @Test
    void aGetInAnotherBucket_readsNoRowOfVersions() {
        tester.must(directory("/b"), content("/b/f", "a"));
        NamespaceState now = tester.namespace.state();
        List<Table> read = new ArrayList<>();
        View noting = new View() {
            @Override
            public byte @Nullable [] get(Table table, byte[] key) {
                read.add(table);
                return now.view().get(table, key);
            }

            @Override
            public Iterator<Row> scan(Table table, byte[] from) {
                read.add(table);
                return now.view().scan(table, from);
            }
        };
        assertThat(getObject("/b/f", new NamespaceState(now.head(), noting, now.changes())))
                .isInstanceOf(Reply.Stated.class);
        assertThat(read).contains(Table.DENTRY).doesNotContain(Table.VERSION);
    }

    @Test
    void aGetAtAnEarlierState_hasItsVersions() {
        tester.must(content("/v/f", "a"));
        NamespaceState before = tester.namespace.state();
        tester.must(History.turn("/v", VersionSettings.State.OFF));
        tester.reclaim();
        assertThat(ObjectVersion.of(((Reply.Stated) getObject("/v/f", before)).stat()))
                .isPresent();
    }
}
