package io.metroon.namespace.operation;

import static io.metroon.namespace.machine.Tester.by;
import static io.metroon.namespace.machine.Tester.chmod;
import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.delete;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Operation;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.lease.LockWaits;
import io.metroon.namespace.machine.ModelFiles;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Lease;
import io.metroon.namespace.model.RangeLock;
import io.metroon.namespace.restore.RollbackTest;
import io.metroon.namespace.store.Table;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Leases, and the handles and locks that hang on them. */
class LeaseTest {
    private final Tester tester = new Tester();

    private long acquire(String user) {
        return ((Reply.Leases) tester.run(by(user, new Command.Lease(new LeaseChange.Acquire("host")))))
                .leases()
                .get(0)
                .id();
    }

    private static Command open(Anchor.Handle handle, String path, LeaseChange.Access access) {
        return new Command.Lease(new LeaseChange.Open(handle, path(path), access, null, false, false));
    }

    private Anchor.Handle opened(String path) {
        Anchor.Handle handle = new Anchor.Handle(acquire("root"), 1);
        tester.must(root(open(handle, path, LeaseChange.Access.READ_WRITE)));
        return handle;
    }

    private static Command root(Command command) {
        return by("root", command);
    }

    private static Command append(Anchor.Handle handle) {
        return write(FilePath.ROOT.with(handle), Command.Write.APPEND, new Command.Data.Bytes(Tester.bytes("+")));
    }

    private static Command lock(Anchor.Handle handle, long start, long end) {
        return root(new Command.Lease(
                new LeaseChange.Lock(handle, new RangeLock(1, false, RangeLock.Type.EXCLUSIVE, start, end, 77))));
    }

    private Reply ask(String user, Query query) {
        return tester.ask(new Query.As(new Caller(user, List.of()), query));
    }

    private ErrorCode refused(Command command) {
        return tester.refused(command).code();
    }

    @Test
    void aDeadClient_losesItsLocksAndUnlinkedFiles_andIsFenced() {
        tester.must(content("/f", "kept"), content("/gone", "bytes"));
        Anchor.Handle dead = opened("/f");
        Anchor.Handle unlinked = new Anchor.Handle(dead.lease(), 2);
        tester.must(lock(dead, 0, 9), root(open(unlinked, "/gone", LeaseChange.Access.WRITE)), delete("/gone"));
        assertThat(tester.must(root(append(unlinked))).nlink()).isZero();
        tester.pass(Lease.LIFE_MILLIS);
        Anchor.Handle other = opened("/f");
        tester.pass(Lease.GRACE_MILLIS - 1);
        assertThat(refused(lock(other, 9, 9))).isEqualTo(ErrorCode.ELOCKED);

        tester.pass(1);

        tester.must(lock(other, 9, 9));
        assertThat(refused(root(append(dead)))).isEqualTo(ErrorCode.EFENCED);
        assertThat(refused(root(new Command.Lease(new LeaseChange.Renew(dead.lease())))))
                .isEqualTo(ErrorCode.EFENCED);
        tester.pass(1);
        assertThat(tester.bytesIn(Table.CONTENT)).isLessThan(30);
    }

    private void lapse() {
        tester.pass(Lease.LIFE_MILLIS);
        tester.pass(Lease.GRACE_MILLIS);
    }

    @Test
    void aLateWrite_staysRefused_whenItsLeaseLapsesAgain() {
        tester.must(file("/f"));
        Anchor.Handle away = opened("/f");
        Anchor.Handle buffered = new Anchor.Handle(away.lease(), away.id(), tester.namespace.revision());
        lapse();
        tester.must(content("/f", "newer"));

        for (int lapses = 0; lapses < 3; lapses++) {
            assertThat(refused(root(append(buffered)))).isEqualTo(ErrorCode.ESTALE);
            tester.must(root(new Command.Lease(new LeaseChange.Renew(away.lease()))));
            lapse();
        }
    }

    @Test
    void aClientThatWasAway_keepsWhatNobodyNeeded_forAnHour() {
        tester.must(file("/f"));
        Anchor.Handle away = opened("/f");
        tester.must(lock(away, 0, 9));
        lapse();
        tester.pass(Lease.LAPSED_MILLIS - 1);
        Anchor.Handle other = opened("/f");
        tester.must(lock(other, 10, 19));
        RangeLock first = new RangeLock(1, false, RangeLock.Type.SHARED, 0, 0, 1);
        assertThat(ask("root", new Query.GetConflict(other, first))).isEqualTo(new Reply.Conflict(null));

        tester.must(root(append(away)), root(new Command.Lease(new LeaseChange.Renew(away.lease()))));
        assertThat(refused(lock(other, 0, 0))).isEqualTo(ErrorCode.ELOCKED);

        lapse();
        tester.pass(Lease.LAPSED_MILLIS);
        assertThat(refused(root(append(away)))).isEqualTo(ErrorCode.EFENCED);
    }

    @Test
    void aSoleWriterThatWasAway_isFencedOnlyByAnotherWriter() {
        tester.must(file("/f"));
        Anchor.Handle away = new Anchor.Handle(acquire("root"), 1);
        tester.must(root(open(away, "/f", LeaseChange.Access.SOLE_WRITE)));
        lapse();
        assertThat(refused(by("bob", content("/f", "no right")))).isEqualTo(ErrorCode.EACCES);
        tester.must(root(append(away)));

        tester.must(content("/f", "taken"));
        assertThat(refused(root(append(away)))).isEqualTo(ErrorCode.EFENCED);
    }

    @Test
    void aLease_outlastsAnOutageOfAnyLength_ifItIsRenewedThen() {
        tester.must(file("/f"));
        Anchor.Handle handle = opened("/f");

        tester.pass(Duration.ofDays(1).toMillis());
        tester.must(root(new Command.Lease(new LeaseChange.Renew(handle.lease()))));
        tester.pass(Lease.LIFE_MILLIS - 1);

        assertThat(tester.must(root(append(handle))).size()).isEqualTo(1);
    }

    @Test
    void aHandle_hasTheRightsOfItsOpen_forItsUserAlone() {
        Anchor.Handle made = new Anchor.Handle(acquire("ada"), 1);
        Anchor.Handle reading = new Anchor.Handle(made.lease(), 2);
        Attributes readOnly = new Attributes(0444, null, null, null, null, null, Map.of(), null);
        tester.must(
                chmod("/", 0777),
                by(
                        "ada",
                        new Command.Lease(new LeaseChange.Open(
                                made, path("/f"), LeaseChange.Access.WRITE, readOnly, true, false))));

        tester.must(by("ada", append(made)), by("ada", Tester.truncate(FilePath.ROOT.with(made), 5)));
        assertThat(refused(by("ada", open(reading, "/f", LeaseChange.Access.WRITE))))
                .isEqualTo(ErrorCode.EACCES);
        tester.must(by("ada", open(reading, "/f", LeaseChange.Access.READ)), chmod("/f", 0), chmod("/", 0));
        assertThat(ask("ada", new Query.GetRange(FilePath.ROOT.with(reading), 0, 1)))
                .isInstanceOf(Reply.Range.class);
        assertThat(((Refusal) ask("ada", new Query.GetRange(FilePath.ROOT.with(made), 0, 1))).code())
                .isEqualTo(ErrorCode.EBADF);
        assertThat(refused(by("ada", append(reading)))).isEqualTo(ErrorCode.EBADF);
        assertThat(refused(by("bob", append(made)))).isEqualTo(ErrorCode.EPERM);
        assertThat(refused(by("ada", new Command.Delete(path("/f").with(made), false, false, Condition.NONE))))
                .isEqualTo(ErrorCode.EINVAL);
    }

    @Test
    void operators_seeAndEvictAllLeases_andOthersOnlyTheirOwn() {
        long ada = acquire("ada");
        long bob = acquire("bob");

        assertThat(((Reply.Leases) ask("ada", new Query.GetLeases(0))).leases())
                .containsExactly(new Lease(ada, "ada", "host", 0, Lease.LIFE_MILLIS));
        assertThat(((Reply.Leases) ask("root", new Query.GetLeases(0))).leases())
                .extracting(Lease::id)
                .containsExactly(ada, bob);
        assertThat(refused(by("ada", new Command.Lease(new LeaseChange.End(bob)))))
                .isEqualTo(ErrorCode.EPERM);
        tester.must(
                root(new Command.Lease(new LeaseChange.End(bob))),
                by("ada", new Command.Lease(new LeaseChange.End(ada))));
        assertThat(tester.bytesIn(Table.LEASE)).isZero();
    }

    @Test
    void theManyHandlesOfAnEvictedLease_areClosedInSteps() throws IOException {
        tester.must(file("/f"));
        long lease = acquire("root");
        for (int id = 0; id < 500; id++) {
            tester.must(root(open(new Anchor.Handle(lease, id), "/f", LeaseChange.Access.WRITE)));
        }
        tester.must(delete("/f"), root(new Command.Lease(new LeaseChange.End(lease))));

        assertThat(refused(root(append(new Anchor.Handle(lease, 499))))).isEqualTo(ErrorCode.EFENCED);
        assertThat(tester.bytesIn(Table.LEASE)).isPositive();
        new Tester().load(tester.snapshot());
        tester.reclaim();
        assertThat(tester.bytesIn(Table.LEASE)).isZero();
        new Tester().load(tester.snapshot());
    }

    @Test
    void adjacentLocksMerge_andTheirNumberIsBounded() {
        tester.must(file("/f"));
        Anchor.Handle one = opened("/f");
        Anchor.Handle other = opened("/f");
        for (int i = 0; i < 1024; i++) {
            tester.must(lock(one, 2L * i, 2L * i));
        }

        assertThat(refused(lock(one, 5_000, 5_000))).isEqualTo(ErrorCode.ENOLCK);
        assertThat(refused(lock(one, 2, 1))).isEqualTo(ErrorCode.EINVAL);
        tester.must(lock(one, 1, 1));
        assertThat(ask("root", new Query.GetConflict(other, new RangeLock(1, false, RangeLock.Type.SHARED, 1, 9, 0))))
                .isEqualTo(new Reply.Conflict(new RangeLock(1, false, RangeLock.Type.EXCLUSIVE, 0, 2, 77)));
    }

    private static Command waitFor(Anchor.Handle handle, long owner, long offset) {
        return root(new Command.Lease(new LeaseChange.Wait(
                handle, new RangeLock(owner, false, RangeLock.Type.EXCLUSIVE, offset, offset, 77))));
    }

    @Test
    void aLongCircleOfWaits_isRefusedUntilOneExpires_andEndedLeasesLeaveNothing() throws IOException {
        tester.must(file("/f"));
        List<Anchor.Handle> circle =
                Stream.generate(() -> opened("/f")).limit(30).toList();
        Anchor.Handle last = circle.get(circle.size() - 1);
        for (int i = 0; i < circle.size(); i++) {
            tester.must(lock(circle.get(i), i, i));
        }
        for (int i = 1; i < circle.size(); i++) {
            tester.must(waitFor(circle.get(i - 1), 1, i));
        }

        assertThat(refused(waitFor(last, 1, 0))).isEqualTo(ErrorCode.EDEADLK);
        tester.load(tester.snapshot());
        assertThat(refused(waitFor(last, 1, 0))).isEqualTo(ErrorCode.EDEADLK);
        tester.pass(Lease.LIFE_MILLIS);
        tester.must(waitFor(last, 1, 0));

        circle.forEach(handle -> tester.must(root(new Command.Lease(new LeaseChange.End(handle.lease())))));
        assertThat(tester.bytesIn(Table.LEASE)).isZero();
    }

    @Test
    void theWaitsOfALease_areBounded_andNeedAHandle() {
        tester.must(file("/f"));
        Anchor.Handle handle = opened("/f");
        for (int owner = 0; owner < LockWaits.WAITS_MAX; owner++) {
            tester.must(waitFor(handle, owner, 0));
        }

        assertThat(refused(waitFor(handle, -1, 0))).isEqualTo(ErrorCode.ENOLCK);
        tester.must(waitFor(handle, 0, 1));
        assertThat(refused(waitFor(handle, 0, -1))).isEqualTo(ErrorCode.EINVAL);
        assertThat(refused(waitFor(new Anchor.Handle(handle.lease(), 9), 0, 0))).isEqualTo(ErrorCode.EBADF);
    }

    @Test
    void anOpenFile_keepsTheResultOfOneLargeRollback_whenASecondTakesItsName() {
        Tester small = new Tester(ModelFiles.LIMITS);
        small.must(
                Tester.directory("/d"),
                Tester.take("/d", "without"),
                Tester.content("/d/f", "old"),
                Tester.take("/d", "with"));
        Anchor.Handle handle = new Anchor.Handle(
                ((Reply.Leases) small.run(new Command.Lease(new LeaseChange.Acquire("host"))))
                        .leases()
                        .get(0)
                        .id(),
                1);
        small.must(open(handle, "/d/f", LeaseChange.Access.READ_WRITE), append(handle));
        for (int file = 0; file < 100; file++) {
            small.must(Tester.file("/d/" + file));
        }

        small.must(RollbackTest.back("/d", "with", "k1"), RollbackTest.back("/d", "without", "k2"));

        assertThat(small.namespace.isRestoring()).isTrue();
        do {
            assertThat(small.range(FilePath.ROOT.with(handle))).isEqualTo(Tester.bytes("old"));
            small.must(new Command.Reclaim(20));
        } while (small.namespace.isRestoring());
        assertThat(small.range(FilePath.ROOT.with(handle))).isEqualTo(Tester.bytes("old"));
    }

    @Test
    void aRepeatedAppendOrAcquire_takesEffectOnce_andGetsTheFirstReply() {
        tester.must(file("/f"), Tester.truncate(path("/f"), 1 << 20));
        Anchor.Handle handle = opened("/f");
        Command batch = root(new Command.Batch(Stream.of(
                        (Operation) append(handle),
                        new Command.Lease(new LeaseChange.Acquire("again")),
                        new Query.GetRange(path("/f"), 1 << 20, 9),
                        new Query.GetConflict(handle, new RangeLock(1, true, RangeLock.Type.SHARED, 0, 0, 0)))
                .map(operation -> new Command.Keyed(operation, null))
                .toList()));

        Reply first = tester.apply(batch, Tester.key("k")).reply();

        assertThat(tester.apply(batch, Tester.key("k")).reply())
                .usingRecursiveComparison()
                .isEqualTo(first);
        assertThat(tester.stat("/f").size()).isEqualTo((1 << 20) + 1);
    }

    @Test
    void aCopyToAHandle_needsTheRightsOfBothOpens_andAnEmptyFile() {
        tester.must(content("/from", "bytes"), content("/to", ""));
        Anchor.Handle writer = new Anchor.Handle(acquire("root"), 1);
        Anchor.Handle reader = new Anchor.Handle(writer.lease(), 2);
        tester.must(
                root(open(writer, "/from", LeaseChange.Access.WRITE)),
                root(open(reader, "/to", LeaseChange.Access.READ)));
        FilePath from = FilePath.ROOT.with(opened("/from"));
        FilePath to = FilePath.ROOT.with(opened("/to"));
        Command copy = new Command.Copy(from, false, to, false);

        assertThat(refused(root(new Command.Copy(from.with(writer), false, to, false))))
                .isEqualTo(ErrorCode.EBADF);
        assertThat(refused(root(new Command.Copy(from, false, to.with(reader), false))))
                .isEqualTo(ErrorCode.EBADF);
        assertThat(tester.run(by("ada", copy))).isNotInstanceOf(Reply.Stated.class);

        tester.must(delete("/from"));
        assertThat(tester.must(root(copy)).size()).isEqualTo(5);
        assertThat(refused(root(copy))).isEqualTo(ErrorCode.EEXIST);
    }

    @Test
    void aSoleWriter_keepsOthersFromTheContent_untilItIsRecovered() {
        tester.must(content("/f", "a"), content("/other", "b"));
        Anchor.Handle earlier = opened("/f");
        Anchor.Handle sole = new Anchor.Handle(acquire("root"), 1);
        Anchor.Handle next = new Anchor.Handle(acquire("root"), 1);
        Query writer = new Query.GetWriter(path("/f"));
        Command recover = new Command.Lease(new LeaseChange.Recover(path("/f")));
        tester.must(root(open(sole, "/f", LeaseChange.Access.SOLE_WRITE)), root(append(sole)));

        assertThat(List.of(
                        content("/f", "replaced"),
                        root(append(earlier)),
                        new Command.Copy(path("/other"), true, path("/f"), true),
                        root(open(next, "/f", LeaseChange.Access.WRITE)),
                        root(open(next, "/f", LeaseChange.Access.SOLE_WRITE))))
                .allSatisfy(other -> assertThat(refused(other)).isEqualTo(ErrorCode.ELOCKED));
        assertThat(((Reply.Leases) ask("root", writer)).leases().get(0).id()).isEqualTo(sole.lease());
        assertThat(refused(by("ada", recover))).isEqualTo(ErrorCode.EACCES);

        assertThat(tester.must(root(recover)).size()).isEqualTo(2);

        assertThat(refused(root(append(sole)))).isEqualTo(ErrorCode.EBADF);
        assertThat(ask("root", writer)).isEqualTo(new Reply.Done());
        tester.must(root(open(next, "/f", LeaseChange.Access.SOLE_WRITE)), root(append(next)));
    }

    /** Such a writer counts its offset itself, so its next write would leave a hole. */
    @ParameterizedTest
    @CsvSource({"0, false", "1100, false", "1100, true"})
    void aSoleWriter_isStoppedByARestoreOfItsFile_andByNoOther(int newFiles, boolean written) {
        tester.must(Tester.directory("/d"), content("/d/f", "a"), content("/d/same", "a"));
        Anchor.Handle reader = opened("/d/same");
        tester.must(content("/d/same", "b"), root(append(reader)));
        Anchor.Handle sole = new Anchor.Handle(acquire("root"), 1);
        Anchor.Handle beside = new Anchor.Handle(sole.lease(), 2);
        tester.must(root(open(sole, "/d/f", LeaseChange.Access.SOLE_WRITE)), Tester.take("/d", "s"));
        tester.must(root(open(beside, "/d/same", LeaseChange.Access.SOLE_WRITE)), root(append(sole)));
        for (int i = 0; i < newFiles; i++) {
            tester.must(file("/d/new" + i));
        }

        tester.must(RollbackTest.back("/d", "s", "kept"));
        assertThat(tester.namespace.isRestoring()).isEqualTo(newFiles > 0);
        if (written) {
            tester.reclaim();
        }

        assertThat(refused(root(append(sole)))).isEqualTo(ErrorCode.ESTALE);
        tester.must(root(append(beside)));
        Anchor.Handle next = new Anchor.Handle(sole.lease(), 3);
        tester.must(root(new Command.Lease(new LeaseChange.Close(sole))));
        tester.must(root(open(next, "/d/f", LeaseChange.Access.SOLE_WRITE)));
        assertThat(tester.must(root(append(next))).size()).isEqualTo(2);
    }

    @Test
    void aSoleWriterWhoseLeaseHasEnded_isInNobodysWay_beforeHousekeepingClosesItsHandle() {
        tester.must(content("/f", "a"));
        long dead = acquire("root");
        for (int id = 1; id <= 150; id++) {
            tester.must(root(open(new Anchor.Handle(dead, id), "/f", LeaseChange.Access.READ)));
        }
        tester.must(root(open(new Anchor.Handle(dead, 151), "/f", LeaseChange.Access.SOLE_WRITE)));
        tester.must(root(new Command.Lease(new LeaseChange.End(dead))));
        Anchor.Handle next = new Anchor.Handle(acquire("root"), 1);

        tester.must(root(open(next, "/f", LeaseChange.Access.SOLE_WRITE)));
        tester.pass(1);

        assertThat(refused(content("/f", "replaced"))).isEqualTo(ErrorCode.ELOCKED);
        tester.must(root(append(next)));
    }
}
