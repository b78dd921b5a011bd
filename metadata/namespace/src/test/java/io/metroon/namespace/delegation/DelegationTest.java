package io.metroon.namespace.delegation;

import static io.metroon.namespace.machine.Tester.by;
import static io.metroon.namespace.machine.Tester.chmod;
import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.delegate;
import static io.metroon.namespace.machine.Tester.deleteAll;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.hardLink;
import static io.metroon.namespace.machine.Tester.link;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.quota;
import static io.metroon.namespace.machine.Tester.rename;
import static io.metroon.namespace.machine.Tester.setAttribute;
import static io.metroon.namespace.machine.Tester.stamped;
import static io.metroon.namespace.machine.Tester.take;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.AccountChange;
import io.metroon.namespace.ChangeWatch;
import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Guard;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Query;
import io.metroon.namespace.Quota;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.Search;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Lease;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectMatch;
import io.metroon.namespace.model.object.ObjectSetting;
import io.metroon.namespace.restore.RestoreTest;
import io.metroon.namespace.store.Digest;
import io.metroon.namespace.tree.Acl;
import io.metroon.namespace.tree.TreeView;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class DelegationTest {
    private final Tester tester = new Tester();
    private long lease;
    private long inode;

    @BeforeEach
    void grant() {
        tester.must(
                directory("/a"),
                directory("/a/b"),
                directory("/a/b/d"),
                directory("/other"),
                link("/way", "a/b/d"),
                take("/a", "s"));
        Lease granted = lease(tester.run(delegate("/a/b/d")));
        lease = granted.id();
        inode = state(granted).nextInode();
    }

    private static Lease lease(Reply reply) {
        return ((Reply.Leases) reply).leases().get(0);
    }

    private static Lease.Delegation state(Lease lease) {
        return Objects.requireNonNull(lease.delegation());
    }

    private Lease renew() {
        return lease(tester.run(new Command.Lease(new LeaseChange.Renew(lease))));
    }

    private void end() {
        tester.must(new Command.Lease(new LeaseChange.End(lease)));
    }

    @Test
    void changesInsideAndAbove_wait_andThoseBesideDoNot() {
        Digest before = tester.rowsDigest();
        for (Command command : List.of(
                file("/way/f"),
                chmod("/a", 0),
                deleteAll("/a/b"),
                rename("/a", "/z", Command.RenameMode.REPLACE),
                take("/", "s"),
                quota("/a", 1, 1),
                new Command.SetQuota(new Quota.Owner(false, "ada"), new Quota(1, 1)),
                new Command.Lock(path("/a"), "t", true, true, new byte[0], 5_000),
                new Command.Snapshot(new SnapshotChange.Rollback(path("/a"), Name.of("s"), Name.of("kept"))),
                new Command.Transaction(List.of(file("/f"), file("/a/b/d/f"))))) {
            assertThat(tester.apply(command, Tester.key("k")).reply())
                    .as("%s", command)
                    .isInstanceOf(Reply.Delegated.class);
        }
        assertThat(tester.rowsDigest()).isEqualTo(before);

        tester.must(file("/a/b/f"), deleteAll("/other"), Tester.delete("/way"));
    }

    @Test
    void aRefusedQueryForACost_recallsNothing() {
        Query cost = new Query.GetSnapshotCost(path("/a"), Name.of("s"));
        assertThat(tester.askFresh(new Query.As(new Caller("bob", List.of()), cost)))
                .isInstanceOf(Refusal.class);
        for (String directory : List.of("/missing", "/other")) {
            assertThat(tester.askFresh(new Query.GetSnapshotCost(path(directory), Name.of("none"))))
                    .isInstanceOf(Refusal.class);
        }
    }

    @Test
    void theCostOfASnapshot_waitsForTheHolderOfADirectoryThatHasMovedOut() {
        end();
        tester.must(content("/a/b/f", "text"), take("/a", "t"), rename("/a/b", "/other/b", Command.RenameMode.REPLACE));
        lease = lease(tester.run(delegate("/other/b"))).id();
        Query cost = new Query.GetSnapshotCost(path("/a"), Name.of("t"));
        Reply waiting = tester.askFresh(cost);

        assertThat(((Reply.SnapshotCost) tester.ask(cost)).bytes()).isZero();
        tester.must(stamped(lease, 0, 0, Tester.delete("/other/b/f")));
        end();

        assertThat(((Reply.SnapshotCost) tester.askFresh(cost)).bytes()).isEqualTo(4);
        assertThat(waiting).isInstanceOf(Reply.Delegated.class);
    }

    @Test
    void reads_waitOnlyIfTheyCouldMissAChange() {
        assertThat(List.of(
                        new Query.GetStat(path("/way"), true, false),
                        new Query.GetContent(path("/a/b/d/f")),
                        new Query.GetPage(path("/a/b"), 9, null, null),
                        new Query.GetDirectoryUsage(path("/")),
                        new Query.Find(path("/a"), Search.ALL, 9, null),
                        new Query.At(Query.At.NOW, new Query.GetStat(path("/"), false, false))))
                .allMatch(query -> tester.askFresh(query) instanceof Reply.Delegated);
        assertThat(List.<Query>of(
                        new Query.GetStat(path("/a/b"), true, false),
                        new Query.GetPage(path("/a"), 9, null, null),
                        new Query.GetPage(path("/a/.snapshot/s/b/d"), 9, null, null),
                        new Query.GetUsage()))
                .map(tester::askFresh)
                .doesNotHaveAnyElementsOfTypes(Reply.Delegated.class, Refusal.class);
    }

    @Test
    void aStamp_givesNumberAndTime_withinItsBounds() {
        long time = (Tester.STAMP - 40) * 1_000_000;
        tester.must(
                stamped(lease, inode, time, content("/a/b/d/f", "text")),
                stamped(lease, inode + 1, 1, link("/a/b/d/out", "/other")));

        assertThat(tester.stat("/a/b/d/f").inode()).isEqualTo(inode);
        assertThat(tester.stat("/a/b/d/f").ctimeNanos()).isEqualTo(time);
        assertThat(tester.linkStat("/a/b/d/out").ctimeNanos()).isEqualTo(Tester.STAMP * 1_000_000);
        assertThat(List.of(
                        stamped(lease, inode, time, file("/a/b/d/g")),
                        stamped(lease, state(renew()).endInode(), time, file("/a/b/d/g")),
                        stamped(lease, 0, time, file("/a/b/d/out/g")),
                        stamped(lease, 0, time, hardLink("/a/b/d/f", "/other/g")),
                        new Command.Lease(new LeaseChange.Stamp(lease, 0, time))))
                .allMatch(command -> tester.refused(command).code() == ErrorCode.EINVAL);
        assertThat(tester.refused(by("ada", stamped(lease, 0, time, file("/a/b/d/g"))))
                        .code())
                .isEqualTo(ErrorCode.EPERM);
    }

    @Test
    void anAnchor_letsOnlyTheHolderPass_andNotEvenThatOneMoveTheDirectory() {
        FilePath own = path("/a/b/d").with(new Anchor.Inode(0, 1, lease));
        Query stat = new Query.GetStat(own, false, false);

        assertThat(tester.askFresh(stat)).isInstanceOf(Reply.Stated.class);
        assertThat(tester.askFresh(new Query.As(new Caller("ada", List.of()), stat)))
                .isInstanceOf(Reply.Delegated.class);
        assertThat(tester.run(new Command.Rename(own, path("/z"), Command.RenameMode.REPLACE, null, null)))
                .isInstanceOf(Reply.Delegated.class);
    }

    @Test
    void aRenewal_bringsNumbersWhenTheyAreUsedUp() {
        long end = state(renew()).endInode();
        assertThat(tester.must(stamped(lease, end - 1, 0, file("/a/b/d/f")), file("/g"))
                        .inode())
                .isEqualTo(end);

        Command renewal = new Command.Lease(new LeaseChange.Renew(lease));
        Lease renewed = lease(tester.apply(renewal, Tester.key("k")).reply());
        assertThat(state(renewed).nextInode())
                .isGreaterThan(end)
                .isLessThan(state(renewed).endInode());
        assertThat(lease(tester.apply(renewal, Tester.key("k")).reply())).isEqualTo(renewed);
    }

    @Test
    void thePauseOfARecall_endsSoonAfterItsLastDelegation() {
        long other = lease(tester.run(delegate("/other"))).id();
        tester.must(new Command.Lease(new LeaseChange.Recall(TreeView.ROOT, LeaseChange.Recall.ALL)));
        end();
        tester.pass(500);
        assertThat(tester.refused(delegate("/a/b/d")).code()).isEqualTo(ErrorCode.EBUSY);

        tester.must(new Command.Lease(new LeaseChange.End(other)));
        assertThat(tester.refused(delegate("/a/b/d")).code()).isEqualTo(ErrorCode.EBUSY);
        tester.pass(100);
        assertThat(tester.run(delegate("/a/b/d"))).isInstanceOf(Reply.Leases.class);
    }

    @Test
    void thePauseOfARecall_thatComesAfterItsLastDelegation_isAsShort() {
        end();
        tester.must(new Command.Lease(new LeaseChange.Recall(TreeView.ROOT, LeaseChange.Recall.ALL)));
        assertThat(tester.refused(delegate("/a/b/d")).code()).isEqualTo(ErrorCode.EBUSY);
        tester.pass(100);
        assertThat(tester.run(delegate("/a/b/d"))).isInstanceOf(Reply.Leases.class);
    }

    @Test
    void aRecalledLease_isRenewedOnlyByStoredChanges() {
        tester.must(new Command.Lease(((Reply.Delegated) tester.run(file("/a/b/d/f"))).recall()));
        for (int batch = 0; batch < 3; batch++) {
            tester.pass(Lease.LIFE_MILLIS);
            tester.must(stamped(lease, inode + batch, 0, file("/a/b/d/" + batch)));
        }
        tester.pass(Lease.LIFE_MILLIS);
        assertThat(tester.run(file("/a/b/d/f"))).isInstanceOf(Reply.Delegated.class);

        assertThat(state(renew()).recalled()).isTrue();
        tester.pass(Lease.GRACE_MILLIS);

        tester.must(file("/a/b/d/f"));
        assertThat(tester.refused(stamped(lease, 0, 0, file("/a/b/d/late"))).code())
                .isEqualTo(ErrorCode.EFENCED);
    }

    @Test
    void aLapsedHolder_outlastsReaders_refusedChanges_andHours() throws IOException {
        tester.must(stamped(lease, inode, 0, content("/a/b/d/f", "text")));
        recall(1, 1);
        List.of(Lease.LIFE_MILLIS, Lease.GRACE_MILLIS, Lease.LAPSED_MILLIS, Lease.LAPSED_MILLIS)
                .forEach(tester::pass);
        recall(1, 1);
        tester.load(tester.snapshot());
        Anchor.Handle reader = new Anchor.Handle(
                lease(tester.run(new Command.Lease(new LeaseChange.Acquire("reader"))))
                        .id(),
                1);

        assertThat(holdsUp(EVERYTHING)).isFalse();
        assertThat(Stream.<Query>of(
                                new Query.GetPage(path("/a/b"), 9, null, null),
                                new Query.GetContent(path("/way/f")),
                                new Query.Find(path("/"), Search.ALL, 9, null))
                        .map(tester::askFresh))
                .doesNotHaveAnyElementsOfTypes(Reply.Delegated.class, Refusal.class);
        assertThat(Stream.<Command>of(
                                new Command.Lease(new LeaseChange.Open(
                                        reader, path("/way/f"), LeaseChange.Access.READ, null, false, false)),
                                new Command.Copy(path("/way/f"), true, path("/copy"), false),
                                Tester.change("/a", new Attributes(null, null, null, 1L, 1L, null, Map.of(), null)),
                                take("/a/b/d", "s"),
                                take("/", "s"))
                        .map(tester::run))
                .doesNotHaveAnyElementsOfTypes(Reply.Delegated.class, Refusal.class);
        assertThat(Stream.<Command>of(
                                file("/a/b/d/f"),
                                by("ada", file("/a/b/d/g")),
                                delegate("/a/b/d"),
                                new Command.Transaction(List.of(file("/a/b/d/g"), file("/copy"))))
                        .map(tester::run))
                .hasOnlyElementsOfType(Refusal.class);

        tester.must(stamped(lease, inode + 1, 0, file("/a/b/d/late")));
        assertThat(tester.askFresh(new Query.GetContent(path("/way/late")))).isInstanceOf(Reply.Delegated.class);
    }

    /** A holder that waits for room can't store anything, so its lease lapses. */
    @Test
    void raisingTheQuotaOfALapsedHoldersDirectory_letsItStoreItsChanges() {
        end();
        tester.must(quota("/a/b/d", Quota.UNLIMITED, 100 << 20));
        lease = lease(tester.run(new Command.Lease(new LeaseChange.Delegate(path("/a/b/d"), "host", true, 0))))
                .id();
        long number = state(lease(tester.ask(new Query.GetLease(lease)))).nextInode();
        List.of(Lease.LIFE_MILLIS, Lease.GRACE_MILLIS).forEach(tester::pass);

        tester.must(quota("/a/b/d", Quota.UNLIMITED, 200 << 20));

        tester.must(stamped(lease, number, 0, file("/a/b/d/late")));
    }

    /** Lets a delegation lapse whose directory has the file f, and the snapshot s. */
    private void lapseWithAFileAndASnapshot() {
        end();
        tester.must(content("/a/b/d/f", "text"), directory("/a/b/d/sub"), take("/a/b/d", "s"));
        lease = lease(tester.run(wide("/a/b/d", 0))).id();
        List.of(Lease.LIFE_MILLIS, Lease.GRACE_MILLIS).forEach(tester::pass);
    }

    private static ObjectKey key(String key) {
        return ObjectKey.of(path("/a"), key);
    }

    private static Command copyObject(String from, String to) {
        return new Command.OnObjects(
                new ObjectChange.Copy(key(to), key(from), ObjectMatch.NONE, null, ObjectMatch.NONE));
    }

    private static Command deleteObject(String key) {
        return new Command.OnObjects(new ObjectChange.Delete(key(key), ObjectMatch.NONE));
    }

    private static Command makeDirectories(String path) {
        return new Command.Create(
                path(path), EntryType.DIRECTORY, null, true, Attributes.NONE, Command.IfExists.KEEP, Condition.NONE);
    }

    private static Command unlessLocked(String path, Command command) {
        Guard.Term unlocked = new Guard.Term(true, "token", null);
        return new Guard(List.of(), List.of(new Guard.Alternative(path(path), List.of(unlocked)))).around(command);
    }

    static Stream<Command> commandsThatLeaveTheTreeAsItIs() {
        return Stream.of(
                copyObject("b/d/f", "copy"),
                makeDirectories("/a/b/d/sub"),
                deleteObject("b/d/missing"),
                RestoreTest.restore("/a/b/d/.snapshot/s/f", "/other/f"),
                new Command.Snapshot(new SnapshotChange.Delete(path("/a/b/d"), Name.of("s"))),
                new Command.Snapshot(new SnapshotChange.Alter(path("/a/b/d"), Name.of("s"), Name.of("t"), true)),
                unlessLocked("/a/b/d/f", file("/other/f")));
    }

    @ParameterizedTest
    @MethodSource("commandsThatLeaveTheTreeAsItIs")
    void aLapsedHolder_outlastsWhatLeavesItsTreeAsItIs(Command command) {
        lapseWithAFileAndASnapshot();

        assertThat(tester.run(command)).isNotInstanceOfAny(Reply.Delegated.class, Refusal.class);

        tester.must(stamped(lease, 0, 0, Tester.delete("/a/b/d/f")), stamped(lease, 0, 0, Tester.delete("/a/b/d/sub")));
    }

    @Test
    void aLapsedHolder_outlastsANewTokenForItsDirectory_andNoneIsMadeForOneThatItMayHaveMoved() {
        end();
        tester.must(directory("/a/b/d/sub"), file("/a/b/d/f"));
        tester.run(new Command.Account(new AccountChange.PutUser("root", true, List.of(), new byte[1])));
        lease = lease(tester.run(by("root", delegate("/a/b/d")))).id();
        List.of(Lease.LIFE_MILLIS, Lease.GRACE_MILLIS).forEach(tester::pass);
        AccountChange token = new AccountChange.CreateToken(new byte[32], path("/a/b/d"), true, 0, "label");

        for (String name : List.of("/a/b/d/sub", "/a/b/d/f")) {
            AccountChange below = new AccountChange.CreateToken(new byte[32], path(name), true, 0, "label");
            assertThat(tester.refused(by("root", new Command.Account(below))).code())
                    .isEqualTo(ErrorCode.EBUSY);
        }
        assertThat(tester.run(by("root", new Command.Account(token)))).isInstanceOf(Reply.Done.class);

        assertThat(tester.run(by("root", stamped(lease, 0, 0, file("/a/b/d/late")))))
                .isInstanceOf(Reply.Results.class);
    }

    static Stream<Command> similarCommandsThatChangeTheTree() {
        return Stream.of(
                copyObject("b/d/f", "b/d/copy"),
                copyObject("b/d/f", "b/d/f"),
                makeDirectories("/a/b/d/sub/new"),
                deleteObject("b/d/f"),
                RestoreTest.restore("/a/b/d/.snapshot/s/f", "/a/b/d/g"),
                RestoreTest.restore("/a/b/d/.snapshot/s/f", null),
                unlessLocked("/a/b/d/f", file("/a/b/d/g")),
                new Command.Lock(path("/a/b/d/f"), "t", true, true, new byte[0], 5_000),
                new Command.Lease(new LeaseChange.Recover(path("/a/b/d/f"))));
    }

    @ParameterizedTest
    @MethodSource("similarCommandsThatChangeTheTree")
    void aLapsedHolder_isFencedByTheSameCommands_ifTheyChangeItsTree(Command command) {
        lapseWithAFileAndASnapshot();

        assertThat(tester.run(command)).isNotInstanceOfAny(Reply.Delegated.class, Refusal.class);

        assertThat(tester.refused(stamped(lease, 0, 0, file("/a/b/d/late"))).code())
                .isEqualTo(ErrorCode.EFENCED);
    }

    private static Command configure(String bucket, ObjectSetting.Kind kind) {
        return new Command.OnObjects(
                new ObjectChange.Configure(path(bucket), kind, ObjectSetting.Value.of(new byte[1])));
    }

    static Stream<Command> labelsAbove() {
        return Stream.of(
                setAttribute("/a", "user.colour", "red"),
                setAttribute("/a/b", "metroon.dav.colour", "red"),
                configure("/a", ObjectSetting.Kind.TAGS),
                configure("/a", ObjectSetting.Kind.LIFECYCLE));
    }

    @ParameterizedTest
    @MethodSource("labelsAbove")
    void aLabelOfADirectoryAbove_waitsForAHolder_andSparesALapsedOne(Command label) {
        assertThat(tester.run(label)).isInstanceOf(Reply.Delegated.class);
        List.of(Lease.LIFE_MILLIS, Lease.GRACE_MILLIS).forEach(tester::pass);

        assertThat(tester.run(label)).isNotInstanceOfAny(Reply.Delegated.class, Refusal.class);

        tester.must(stamped(lease, inode, 0, file("/a/b/d/late")));
    }

    static Stream<Command> snapshotsBelow() {
        return Stream.of(
                take("/way/sub", "s"),
                new Command.Snapshot(new SnapshotChange.Schedule(path("/a/b/d/sub"), Name.of("h"), 60_000, 1)));
    }

    @ParameterizedTest
    @MethodSource("snapshotsBelow")
    void aSnapshotBelowALapsedHoldersDirectory_isRefused_sinceTheHolderMayHaveDeletedThat(Command snapshot) {
        tester.must(stamped(lease, inode, 0, directory("/a/b/d/sub")));
        List.of(Lease.LIFE_MILLIS, Lease.GRACE_MILLIS).forEach(tester::pass);

        Reply reply = tester.run(snapshot);
        tester.pass(60_000);

        tester.must(stamped(lease, 0, 0, Tester.delete("/a/b/d/sub")));
        assertThat(reply).isInstanceOfSatisfying(Refusal.class, refusal -> {
            assertThat(refusal.code()).isEqualTo(ErrorCode.EBUSY);
            assertThat(refusal.detail()).contains("lease " + lease);
        });
    }

    @Test
    void aSnapshotOfADirectoryThatOnlyASnapshotHas_isRefusedAsWithoutDelegations() {
        tester.must(directory("/other/gone"), take("/other", "s"), Tester.delete("/other/gone"));

        assertThat(tester.refused(take("/other/.snapshot/s/gone", "t")).code()).isEqualTo(ErrorCode.EPERM);
    }

    static Stream<Command> conflictingChanges() {
        return Stream.of(
                setAttribute("/a", Acl.DEFAULT, "user::rwx\ngroup::r-x\nother::---\n"),
                setAttribute("/a/b/d", "user.colour", "red"),
                configure("/a", ObjectSetting.Kind.ACL),
                configure("/a", ObjectSetting.Kind.POLICY),
                configure("/a/b/d", ObjectSetting.Kind.TAGS),
                file("/way/f"),
                chmod("/a", 0),
                deleteAll("/a/b"),
                rename("/a/b", "/z", Command.RenameMode.REPLACE),
                new Command.Snapshot(new SnapshotChange.Rollback(path("/a"), Name.of("s"), Name.of("kept"))));
    }

    @ParameterizedTest
    @MethodSource("conflictingChanges")
    void aConflictingChange_fencesALapsedHolder(Command change) throws IOException {
        List.of(Lease.LIFE_MILLIS, Lease.GRACE_MILLIS).forEach(tester::pass);

        assertThat(tester.run(change)).isNotInstanceOfAny(Reply.Delegated.class, Refusal.class);

        tester.load(tester.snapshot());
        assertThat(tester.refused(stamped(lease, 0, 0, file("/a/b/d/late"))).code())
                .isEqualTo(ErrorCode.EFENCED);
    }

    @Test
    void afterARecall_nothingIsDelegatedThereForAMoment() {
        tester.must(new Command.Lease(((Reply.Delegated) tester.run(take("/a", "t"))).recall()));
        end();

        assertThat(tester.refused(delegate("/a/b/d")).code()).isEqualTo(ErrorCode.EBUSY);
        tester.must(delegate("/other"));
        tester.pass(2_000);
        tester.must(delegate("/a/b/d"));
    }

    @Test
    void aTreeThatOthersReachPastItsDirectory_isNotDelegated() {
        assertThat(tester.refused(delegate("/a/b")).detail()).contains("delegated already");
        assertThat(tester.refused(by("ada", delegate("/other"))).code()).isEqualTo(ErrorCode.EPERM);
        tester.must(file("/f"), hardLink("/f", "/other/f"));
        assertThat(tester.refused(delegate("/other")).detail()).contains("hard links");
        tester.must(
                Tester.delete("/f"),
                new Command.Lease(new LeaseChange.Open(
                        new Anchor.Handle(lease, 1), path("/other/f"), LeaseChange.Access.WRITE, null, false, false)));
        assertThat(tester.refused(delegate("/other")).detail()).contains("open files");
        end();
        tester.must(delegate("/other"));
    }

    private static Command.Lease wide(String directory, long files) {
        return new Command.Lease(new LeaseChange.Delegate(path(directory), "mount", true, files));
    }

    private Command.Lease open(String file) {
        return new Command.Lease(new LeaseChange.Open(
                new Anchor.Handle(lease, 1), path(file), LeaseChange.Access.WRITE, null, false, false));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10_500})
    void aWideGrant_takesATreeOfAnySize_unlessOthersUseOrLimitAPart(int files) {
        tester.must(
                directory("/other/top"), directory("/other/top/in"), file("/other/top/in/f"), open("/other/top/in/f"));
        for (int first = 0; first < files; first += 500) {
            tester.must(new Command.Transaction(IntStream.range(first, first + 500)
                    .<Command>mapToObj(i -> file("/other/top/" + i))
                    .toList()));
        }
        assertThat(tester.refused(wide("/other", 0)).detail()).contains("open files");
        tester.must(quota("/other/top", Quota.UNLIMITED, 1L << 40));
        assertThat(tester.refused(wide("/other", lease)).detail()).contains("quotas");
        tester.must(quota("/other/top", Quota.UNLIMITED, Quota.UNLIMITED), take("/other/top", "s"));
        assertThat(tester.refused(wide("/other", lease)).detail()).contains("snapshots");

        tester.must(quota("/other/top", Quota.UNLIMITED, 1L << 40), wide("/other/top", lease));
    }

    @Test
    void aRecall_wakesOnlyTheWatchersAtAndAboveItsDirectory() {
        List<ChangeWatch> watches = Stream.of("/a", "/a/b/d", "/other")
                .map(at -> tester.namespace.changes().watch(path(at), () -> {}))
                .toList();
        tester.must(new Command.Lease(EVERYTHING));
        tester.namespace.changes().tell(Runnable::run);

        assertThat(watches).map(ChangeWatch::takeNudge).containsExactly(true, true, false);
    }

    @Test
    void anOpenByANameOutside_recallsAWideDelegation() {
        tester.must(file("/f"), hardLink("/f", "/other/f"), wide("/other", 0));

        assertThat(tester.run(open("/f"))).isInstanceOf(Reply.Delegated.class);
    }

    @Test
    void aRecalledHolder_doesNotGetTheDirectoryAboveInstead() {
        tester.must(new Command.Lease(((Reply.Delegated) tester.run(file("/a/b/d/f"))).recall()));
        end();

        assertThat(tester.refused(wide("/a/b", 0)).detail()).contains("another client");
    }

    @Test
    void aUser_holdsUpNoListingOfAnotherUsersDirectory() {
        tester.must(Tester.change("/other", new Attributes(null, "ada", null, null, null, null, Map.of(), null)));

        assertThat(tester.refused(by("ada", delegate("/other"))).detail()).contains("parent");
        tester.must(by("ada", Tester.directory("/other/in")), by("ada", delegate("/other/in")));
    }

    @Test
    void nearAQuota_aDelegationIsRecalled_andNoneIsGranted() {
        end();
        tester.must(quota("/a", Quota.UNLIMITED, 100 << 20));
        lease = lease(tester.run(delegate("/a/b/d"))).id();
        tester.must(file("/a/large"), Tester.truncate(path("/a/large"), 50 << 20));

        assertThat(state(lease(tester.ask(new Query.GetLease(lease)))).recalled())
                .isTrue();
        end();
        assertThat(tester.refused(delegate("/a/b/d")).detail()).contains("quota");
        tester.must(new Command.SetQuota(new Quota.Owner(true, "dev"), new Quota(5, 5)));
        assertThat(tester.refused(delegate("/other")).detail()).contains("quota");
    }

    private static final LeaseChange.Recall EVERYTHING = new LeaseChange.Recall(TreeView.ROOT, LeaseChange.Recall.ALL);

    private void recall(int times, long apartMillis) {
        for (int i = 0; i < times; i++) {
            tester.stampMillis += apartMillis;
            tester.must(new Command.Lease(EVERYTHING));
        }
    }

    private boolean holdsUp(LeaseChange.Recall recall) {
        return new Delegations(tester.namespace.state().view()).holdUp(recall);
    }

    private static Stream<Query> readsFromAbove() {
        return Stream.of(
                new Query.GetDirectoryUsage(path("/")),
                new Query.GetOwnerUsage(false, "bob", null),
                new Query.GetQuotas(null),
                new Query.At(Query.At.NOW, new Query.GetStat(path("/"), false, false)));
    }

    @Test
    void aSilentHolder_holdsUpOnlyWhoNeedsItsTree() throws IOException {
        recall(4, 1_000);
        tester.load(tester.snapshot());

        assertThat(holdsUp(EVERYTHING)).isFalse();
        assertThat(tester.askFresh(new Query.GetSnapshotCost(path("/a"), Name.of("s"))))
                .isInstanceOf(Reply.SnapshotCost.class);
        assertThat(readsFromAbove().map(tester::askFresh))
                .doesNotHaveAnyElementsOfTypes(Reply.Delegated.class, Refusal.class);
        assertThat(Stream.of(
                                take("/", "s"),
                                RestoreTest.restore("/.snapshot/s/other", null),
                                quota("/a", 99, 99),
                                new Command.SetQuota(new Quota.Owner(true, "dev"), new Quota(1, 1)))
                        .map(tester::run))
                .doesNotHaveAnyElementsOfTypes(Reply.Delegated.class, Refusal.class);
        assertThat(Stream.concat(
                        Stream.of(
                                        file("/way/f"),
                                        chmod("/a", 0),
                                        deleteAll("/a/b"),
                                        take("/a/b/d", "s"),
                                        RestoreTest.restore("/a/.snapshot/s/b", null))
                                .map(tester::run),
                        Stream.of(
                                        new Query.GetPage(path("/a/b"), 9, null, null),
                                        new Query.Find(path("/"), Search.ALL, 9, null))
                                .map(tester::askFresh)))
                .allMatch(reply -> reply instanceof Reply.Delegated stopped && holdsUp(stopped.recall()));

        tester.must(stamped(lease, inode, 0, file("/a/b/d/late")));
        assertThat(tester.names("/.snapshot/s/a/b/d")).isEmpty();
        assertThat(tester.run(take("/", "t"))).isInstanceOf(Reply.Delegated.class);
    }

    @Test
    void neitherManyRecallsAtOnceNorAnOutage_makeAHolderSilent() {
        recall(10, 1);
        recall(1, 60_000);

        assertThat(readsFromAbove().map(tester::askFresh)).hasOnlyElementsOfType(Reply.Delegated.class);
    }

    @Test
    void aDelegationInAClosedHome_holdsUpNoOtherUser() {
        end();
        tester.must(
                chmod("/other", 0777),
                by("ada", directory("/other/ada")),
                chmod("/other/ada", 0700),
                by("ada", directory("/other/ada/build")),
                by("ada", delegate("/other/ada/build")));

        assertThat(Stream.concat(readsFromAbove(), Stream.of(new Query.Find(path("/"), Search.ALL, 9, null)))
                        .map(query -> tester.askFresh(new Query.As(new Caller("bob", List.of()), query))))
                .doesNotHaveAnyElementsOfTypes(Reply.Delegated.class, Refusal.class);
        assertThat(tester.run(new Command.SetQuota(new Quota.Owner(false, "bob"), new Quota(1, 1))))
                .isInstanceOf(Reply.Done.class);
        assertThat(tester.askFresh(new Query.GetOwnerUsage(false, "ada", null))).isInstanceOf(Reply.Delegated.class);
    }

    @Test
    void aWaitingSnapshot_goesOnWhenTheHolderFallsSilent() {
        recall(3, 1_000);
        tester.stampMillis += 1_000;
        Recalls recalls = new Recalls(
                (command, key, timeout) -> CompletableFuture.completedFuture(tester.apply(command, key)),
                tester.namespace::state,
                Runnable::run);

        assertThat(recalls.append(take("/", "s"), null, Duration.ofMinutes(1))
                        .toCompletableFuture()
                        .join()
                        .reply())
                .isInstanceOf(Reply.Snapshots.class);
    }
}
