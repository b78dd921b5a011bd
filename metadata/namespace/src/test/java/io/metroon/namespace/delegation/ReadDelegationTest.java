package io.metroon.namespace.delegation;

import static io.metroon.namespace.machine.Tester.by;
import static io.metroon.namespace.machine.Tester.chmod;
import static io.metroon.namespace.machine.Tester.delegate;
import static io.metroon.namespace.machine.Tester.deleteAll;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.hardLink;
import static io.metroon.namespace.machine.Tester.link;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.quota;
import static io.metroon.namespace.machine.Tester.readDelegation;
import static io.metroon.namespace.machine.Tester.rename;
import static io.metroon.namespace.machine.Tester.stamped;
import static io.metroon.namespace.machine.Tester.take;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.Search;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Lease;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectMatch;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReadDelegationTest {
    private final Tester tester = new Tester();
    private long lease;
    private Anchor.Handle writer;

    @BeforeEach
    void grant_despiteOpenFilesSnapshotsAndQuotas() throws IOException {
        tester.must(
                directory("/a"),
                directory("/a/d"),
                directory("/a/d/sub"),
                file("/a/d/f"),
                file("/g"),
                link("/way", "a/d"),
                take("/a", "s"),
                take("/a/d/sub", "s"),
                quota("/a/d", 100, 100));
        writer = new Anchor.Handle(
                lease(new Command.Lease(new LeaseChange.Acquire("writer"))).id(), 1);
        tester.must(open(1, LeaseChange.Access.WRITE));
        lease = lease(readDelegation("/a/d")).id();
        tester.load(tester.snapshot());
    }

    private Lease lease(Command command) {
        return ((Reply.Leases) tester.run(command)).leases().get(0);
    }

    private Command open(long number, LeaseChange.Access access) {
        return new Command.Lease(new LeaseChange.Open(
                new Anchor.Handle(writer.lease(), number), path("/a/d/f"), access, null, false, false));
    }

    private Command renewal() {
        return new Command.Lease(new LeaseChange.Renew(lease));
    }

    @Test
    void changesInsideAndAbove_wait() {
        assertThat(List.<Command>of(
                        file("/way/new"),
                        hardLink("/g", "/a/d/sub/g"),
                        chmod("/a", 0),
                        deleteAll("/a"),
                        delegate("/a/d/sub"),
                        rename("/a/d/f", "/z", Command.RenameMode.REPLACE),
                        new Command.Copy(path("/g"), true, path("/way/copy"), false),
                        new Command.Snapshot(new SnapshotChange.Rollback(path("/a"), Name.of("s"), Name.of("kept")))))
                .allMatch(command -> tester.run(command) instanceof Reply.Delegated);
    }

    @Test
    void aPutInThePlaceOfHiddenDirectories_waitsForOneBelow() throws IOException {
        tester.must(
                directory("/b"),
                directory("/b/a"),
                directory("/b/a/x"),
                new Command.OnObjects(new ObjectChange.Delete(ObjectKey.of(path("/b"), "a/x/"), ObjectMatch.NONE)));
        long hidden = lease(readDelegation("/b/a/x")).id();
        Command put = new Command.OnObjects(new ObjectChange.Put(
                ObjectKey.of(path("/b"), "a"), new byte[1], null, List.of(), ObjectInfo.NONE, ObjectMatch.NONE));

        Reply reply = tester.run(put);
        tester.reclaim();
        tester.load(tester.snapshot());

        assertThat(reply).isInstanceOf(Reply.Delegated.class);
        tester.must(new Command.Lease(((Reply.Delegated) reply).recall()));
        assertThat(lease(new Command.Lease(new LeaseChange.Renew(hidden))).delegation())
                .returns(true, Lease.Delegation::recalled);
        assertThat(tester.must(new Command.Lease(new LeaseChange.End(hidden)), put)
                        .size())
                .isEqualTo(1);
    }

    @Test
    void neitherAHandleNorAStamp_changesAName() {
        FilePath open = path("/a/d/f").with(writer);
        assertThat(List.<Command>of(
                        new Command.Rename(open, path("/z"), Command.RenameMode.REPLACE, null, null),
                        new Command.Rename(path("/g"), open, Command.RenameMode.REPLACE, null, null),
                        new Command.Delete(open, false, false, Condition.NONE),
                        stamped(lease, 0, 0, Tester.delete("/a/d/f"))))
                .allMatch(command -> tester.refused(command).code() == ErrorCode.EINVAL);
    }

    @Test
    void reads_copies_andSnapshots_pass() {
        assertThat(List.<Query>of(
                        new Query.GetContent(path("/way/f")),
                        new Query.GetPage(path("/a"), 9, null, null),
                        new Query.GetDirectoryUsage(path("/")),
                        new Query.Find(path("/a"), Search.ALL, 9, null),
                        new Query.At(Query.At.NOW, new Query.GetStat(path("/a/d"), false, false))))
                .map(tester::askFresh)
                .doesNotHaveAnyElementsOfTypes(Reply.Delegated.class, Refusal.class);
        assertThat(List.of(
                        open(2, LeaseChange.Access.READ),
                        new Command.Copy(path("/way/f"), true, path("/copy"), false),
                        take("/", "t"),
                        take("/a/d", "t")))
                .map(tester::run)
                .doesNotHaveAnyElementsOfTypes(Reply.Delegated.class, Refusal.class);
    }

    @Test
    void aRequestForOne_recallsNothing_andNeedsTheOwner() {
        tester.must(directory("/b"), directory("/b/sub"), directory("/c"), delegate("/b"));

        assertThat(List.of("/a", "/a/d", "/a/d/sub", "/b", "/b/sub"))
                .allMatch(top -> tester.refused(readDelegation(top)).code() == ErrorCode.EBUSY);
        assertThat(tester.refused(by("ada", readDelegation("/c"))).code()).isEqualTo(ErrorCode.EPERM);
    }

    @Test
    void aRecalledOne_endsAfterFiveSeconds_whateverItsHolderDoes() {
        for (int i = 0; i < 8; i++) {
            tester.pass(1_000);
            assertThat(lease(renewal()).remainingMillis()).isEqualTo(2_000);
        }
        for (int i = 0; i < 5; i++) {
            tester.must(new Command.Lease(((Reply.Delegated) tester.run(file("/a/d/new"))).recall()));
            assertThat(lease(renewal()).delegation()).returns(true, Lease.Delegation::recalled);
            tester.pass(1_000);
        }

        assertThat(tester.refused(renewal()).code()).isEqualTo(ErrorCode.EFENCED);
        assertThat(tester.must(file("/a/d/new")).path()).isEqualTo(path("/a/d/new"));
    }
}
