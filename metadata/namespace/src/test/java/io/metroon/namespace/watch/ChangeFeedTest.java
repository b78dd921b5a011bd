package io.metroon.namespace.watch;

import static io.metroon.namespace.machine.Tester.bytes;
import static io.metroon.namespace.machine.Tester.change;
import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.delete;
import static io.metroon.namespace.machine.Tester.deleteAll;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.link;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.rename;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.AccountChange;
import io.metroon.namespace.ChangeWatch;
import io.metroon.namespace.Command;
import io.metroon.namespace.Command.RenameMode;
import io.metroon.namespace.Condition;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.Operation;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.lock.LockRules;
import io.metroon.namespace.lock.LockTable;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.Change;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.operation.CreateHandler;
import io.metroon.namespace.operation.SetAttributesHandler;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.tree.Acl;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.Overlay;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.tree.Tree;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the watcher of a path is told. */
class ChangeFeedTest {
    private static final Caller ADA = new Caller("ada", List.of("staff"));
    private static final Caller ROOT = new Caller(Caller.ROOT, List.of());

    private final Tester tester = new Tester();

    private Reply.Changes ask(String path, long after) {
        return (Reply.Changes) tester.ask(new Query.GetChanges(path(path), after));
    }

    private static List<String> lines(Reply reply) {
        return ((Reply.Changes) reply)
                .revisions().stream()
                        .flatMap(revision -> revision.changes().stream())
                        .map(ChangeFeedTest::line)
                        .toList();
    }

    private static String line(Change change) {
        String kind = change.kind().name().toLowerCase(Locale.ROOT);
        return kind + " " + change.from() + " " + change.to() + (change.unlisted() ? " unlisted" : "");
    }

    /** What a watcher hears of these commands. */
    private List<String> heard(String path, Command... commands) {
        long before = tester.namespace.revision();
        tester.must(commands);
        return lines(ask(path, before));
    }

    private static Attributes mode(int mode) {
        return new Attributes(mode, null, null, null, null, null, Map.of(), null);
    }

    @Test
    void eachKindOfChange_isTold_withTheEntryAsItIsAfterwards() {
        long before = tester.namespace.revision();
        tester.must(
                directory("/a"),
                content("/a/f", "one"),
                content("/a/f", "three"),
                rename("/a/f", "/a/g", RenameMode.NOREPLACE),
                delete("/a/g"));

        Reply.Changes told = ask("/", before);

        assertThat(lines(told))
                .containsExactly(
                        "created null /a",
                        "created null /a/f",
                        "updated /a/f /a/f",
                        "moved /a/f /a/g",
                        "deleted /a/g null");
        assertThat(told.revisions().stream().map(Reply.Changes.Revision::number))
                .containsExactly(before + 1, before + 2, before + 3, before + 4, before + 5);
        assertThat(told.revisions().get(2).timeMillis()).isEqualTo(Tester.STAMP);
        assertThat(told.revisions().get(2).changes().get(0).stat().size()).isEqualTo(5);
        assertThat(told.revisions().get(4).changes().get(0).stat().path()).isEqualTo(path("/a/g"));
        assertThat(told.through()).isEqualTo(tester.namespace.revision());
    }

    @Test
    void whatHappensElsewhere_isNotTold() {
        tester.must(directory("/a"), directory("/ab"));

        assertThat(heard("/a", file("/ab/f"), file("/b"), change("/", mode(0700))))
                .isEmpty();
        assertThat(heard("/a", file("/a/f"))).containsExactly("created null /a/f");
        assertThat(heard("/", change("/", mode(0755)))).containsExactly("updated / /");
    }

    @Test
    void aMoveAcrossTheBorder_hasOneSide() {
        tester.must(directory("/in"), directory("/in/d"), directory("/out"), file("/out/f"));

        assertThat(heard("/in", rename("/in/d", "/out/d", RenameMode.NOREPLACE)))
                .containsExactly("moved /in/d null");
        assertThat(heard("/in", rename("/out/d", "/in/e", RenameMode.NOREPLACE)))
                .containsExactly("moved null /in/e unlisted");
        assertThat(heard("/in", rename("/out/f", "/in/f", RenameMode.NOREPLACE)))
                .containsExactly("moved null /in/f");
    }

    @Test
    void aRecursiveDelete_andTheMoveOfADirectory_areOneChange() {
        tester.must(directory("/d"), directory("/d/e"), file("/d/e/f"), file("/d/g"));

        assertThat(heard("/", rename("/d", "/m", RenameMode.NOREPLACE))).containsExactly("moved /d /m");
        assertThat(heard("/", deleteAll("/m"))).containsExactly("deleted /m null");
    }

    @Test
    void aReplacedEntry_isDeletedFirst_andAnExchangeCanBeRepeatedStepByStep() {
        tester.must(file("/a"), file("/b"), directory("/d"));

        assertThat(heard("/", rename("/a", "/b", RenameMode.REPLACE)))
                .containsExactly("deleted /b null", "moved /a /b");
        assertThat(heard("/", rename("/b", "/d", RenameMode.EXCHANGE)))
                .containsExactly("moved /d null", "moved /b /d", "moved null /b unlisted");
    }

    @Test
    void aDirectoryThatIsSetBackToASnapshot_hasToBeListedAgain() {
        Name before = Name.of("before");
        tester.must(directory("/d"), directory("/d/e"));
        tester.run(new Command.Snapshot(new SnapshotChange.Create(path("/d"), before, false)));
        tester.must(file("/d/f"), deleteAll("/d/e"));
        long revision = tester.namespace.revision();
        tester.run(new Command.Snapshot(new SnapshotChange.Rollback(path("/d"), before, Name.of("after"))));

        assertThat(tester.names("/d")).containsExactly("e");
        assertThat(lines(ask("/", revision))).containsExactly("deleted /d null", "moved null /d unlisted");
        assertThat(lines(ask("/d/e", revision))).containsExactly("deleted /d null", "moved null /d unlisted");
    }

    @Test
    void aPathThatDoesNotExistYet_canBeWatched_andWhatHappensAboveIsToldIfItMatters() {
        assertThat(heard("/a/b", directory("/a"), directory("/a/b"), file("/a/b/c")))
                .containsExactly("created null /a/b", "created null /a/b/c");
        assertThat(heard("/a/b", change("/a", mode(0700)), file("/a/f"))).isEmpty();
        assertThat(heard("/a/b", rename("/a", "/x", RenameMode.NOREPLACE))).containsExactly("moved /a null");
        assertThat(heard("/a/b", rename("/x", "/a", RenameMode.NOREPLACE))).containsExactly("moved null /a unlisted");
        assertThat(heard("/a/b", deleteAll("/a"))).containsExactly("deleted /a null");
    }

    @Test
    void theOperationsOfOneEntry_areToldTogether_withoutThoseThatWereRefused() {
        long before = tester.namespace.revision();
        Command.Batch batch = new Command.Batch(
                Stream.<Operation>of(directory("/d"), directory("/d"), file("/d/f"), delete("/d"), file("/g"))
                        .map(operation -> new Command.Keyed(operation, null))
                        .toList());
        tester.must(batch, new Command.Transaction(List.of(file("/t"), delete("/g"))));
        tester.refused(new Command.Transaction(List.of(file("/u"), file("/u"))));

        assertThat(ask("/", before).revisions().stream()
                        .map(revision ->
                                revision.changes().stream().map(Change::to).toList()))
                .containsExactly(
                        List.of(path("/d"), path("/d/f"), path("/g")),
                        Stream.of(path("/t"), null).toList());
    }

    @Test
    void aChangeThroughASymlink_isToldAtItsRealPath_andSuchAPathCanNotBeWatched() {
        tester.must(directory("/real"), directory("/real/d"), link("/l", "real/d"), link("/real/d/up", "../../real"));

        assertThat(heard("/real", file("/l/f"), file("/l/up/g"), file("/real/d/up/d/../../h".replace("/../..", ""))))
                .containsExactly("created null /real/d/f", "created null /real/g", "created null /real/d/h");
        Refusal refusal = tester.refused(new Query.GetChanges(path("/l/f"), 0));
        assertThat(refusal.code()).isEqualTo(ErrorCode.EINVAL);
        assertThat(heard("/l", delete("/l"))).containsExactly("deleted /l null");
    }

    @Test
    void aPathThroughASymlink_canNotBeWatched_alsoWhileItIsMissing() {
        tester.must(
                directory("/real"),
                file("/real/f"),
                link("/l", "real"),
                link("/broken", "nowhere"),
                link("/lf", "real/f"));

        for (String path : List.of("/l/out/today", "/l/f/below", "/broken/f", "/lf/below")) {
            assertThat(tester.ask(new Query.GetChanges(path(path), 0)))
                    .as(path)
                    .isInstanceOfSatisfying(
                            Refusal.class, refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.EINVAL));
        }
        assertThat(heard("/real/f/below", file("/g"))).isEmpty();
        assertThat(heard("/broken", delete("/broken"))).containsExactly("deleted /broken null");
    }

    @Test
    void afterARenameOfADirectory_laterChangesHaveTheNewPath() {
        tester.must(directory("/a"), directory("/a/b"), file("/a/b/f"));

        assertThat(heard(
                        "/",
                        file("/a/b/g"),
                        rename("/a", "/x", RenameMode.NOREPLACE),
                        file("/x/b/h"),
                        rename("/x/b", "/b", RenameMode.NOREPLACE),
                        file("/b/i")))
                .containsExactly(
                        "created null /a/b/g",
                        "moved /a /x",
                        "created null /x/b/h",
                        "moved /x/b /b",
                        "created null /b/i");
    }

    // ---- rights ----

    private List<String> heardBy(Caller caller, String path, Command... commands) {
        long before = tester.namespace.revision();
        tester.must(commands);
        return lines(tester.ask(new Query.As(caller, new Query.GetChanges(path(path), before))));
    }

    @Test
    void namesInADirectoryThatTheCallerCouldNotList_areNotTold_alsoNotLater() {
        tester.must(Tester.create("/secret", EntryType.DIRECTORY, mode(0700)), directory("/open"));

        assertThat(heardBy(
                        ADA,
                        "/",
                        file("/secret/f"),
                        rename("/secret/f", "/open/f", RenameMode.NOREPLACE),
                        rename("/open/f", "/secret/g", RenameMode.NOREPLACE),
                        change("/secret", mode(0755)),
                        file("/secret/h")))
                .containsExactly(
                        "created null /open/f",
                        "deleted /open/f null",
                        "updated /secret /secret unlisted",
                        "created null /secret/h");
        assertThat(heardBy(ADA, "/", change("/secret", mode(0775)), change("/secret", mode(0771))))
                .containsExactly("updated /secret /secret", "updated /secret /secret unlisted");
        assertThat(heardBy(ROOT, "/", change("/secret", mode(0)), file("/secret/i")))
                .containsExactly("updated /secret /secret", "created null /secret/i");
    }

    @Test
    void aDirectoryThatCanOnlyBeSearched_tellsNothingButTheWatchedPath() {
        tester.must(Tester.create("/home", EntryType.DIRECTORY, mode(0711)), directory("/home/ada"));

        assertThat(heardBy(
                        ADA, "/home/ada", file("/home/ada/f"), rename("/home/ada", "/home/eve", RenameMode.NOREPLACE)))
                .containsExactly("created null /home/ada/f", "moved /home/ada null");
        assertThat(heardBy(ADA, "/", file("/home/x"))).isEmpty();
        Reply denied = tester.ask(new Query.As(ADA, new Query.GetChanges(path("/home"), 0)));
        assertThat(((Refusal) denied).code()).isEqualTo(ErrorCode.EACCES);
    }

    @Test
    void aTokenForADirectory_hearsOfNothingElse_andNothingAtAllOnceItIsRevoked() {
        tester.must(directory("/d"));
        tester.run(new Command.Account(new AccountChange.PutUser(Caller.ROOT, true, List.of(), bytes("hash"))));
        AccountChange.CreateToken create = new AccountChange.CreateToken(new byte[32], path("/d"), true, 0, "test");
        long token = tester.apply(new Command.As(ROOT, new Command.Account(create)), null)
                .revision();
        Caller limited = new Caller(Caller.ROOT, List.of(), 0, token);
        Query ofDirectory = new Query.As(limited, new Query.GetChanges(path("/d"), token));

        tester.run(new Command.As(ROOT, file("/d/f")));
        tester.run(new Command.As(ROOT, file("/g")));
        assertThat(lines(tester.ask(ofDirectory))).containsExactly("created null /d/f");
        assertThat(tester.refused(new Query.As(limited, new Query.GetChanges(path("/"), 0)))
                        .code())
                .isEqualTo(ErrorCode.EACCES);
        tester.run(new Command.As(ROOT, new Command.Account(new AccountChange.RevokeToken(token))));
        assertThat(tester.refused(ofDirectory).code()).isEqualTo(ErrorCode.EAUTH);
    }

    /** So does a rollback of that directory. */
    @Test
    void aTokenForADirectory_getsAGap_whenOneAboveItLeavesAndComesBack() {
        tester.must(directory("/up"), directory("/up/d"), directory("/up/beside"));
        tester.run(new Command.Account(new AccountChange.PutUser(Caller.ROOT, true, List.of(), bytes("hash"))));
        AccountChange.CreateToken create = new AccountChange.CreateToken(new byte[32], path("/up/d"), true, 0, "test");
        long token = tester.apply(new Command.As(ROOT, new Command.Account(create)), null)
                .revision();
        Query query =
                new Query.As(new Caller(Caller.ROOT, List.of(), 0, token), new Query.GetChanges(path("/up/d"), token));

        tester.run(new Command.As(ROOT, rename("/up/beside", "/beside", RenameMode.NOREPLACE)));
        assertThat(((Reply.Changes) tester.ask(query)).gap()).isFalse();

        tester.run(new Command.As(ROOT, rename("/up", "/away", RenameMode.NOREPLACE)));
        tester.run(new Command.As(ROOT, file("/away/d/f")));
        tester.run(new Command.As(ROOT, rename("/away", "/up", RenameMode.NOREPLACE)));
        assertThat(((Reply.Changes) tester.ask(query)).gap()).isTrue();
    }

    @Test
    void aChangeOfAUsersRights_isAGapForThatUser_andWakesItsWatcher() {
        tester.must(directory("/d"));
        List.of(Caller.ROOT, "ada", "bob").forEach(name -> putUser(name, true, "staff"));
        AtomicInteger woken = new AtomicInteger();
        try (ChangeWatch watch = tester.namespace.changes().watch(path("/d"), woken::incrementAndGet)) {
            assertThat(usersWithAGap(() -> putUser("ada", false, "staff"))).isEmpty();
            assertThat(woken).hasValue(0);
            long before = tester.namespace.revision();
            assertThat(usersWithAGap(() -> List.of("other", "staff").forEach(group -> putUser("ada", false, group))))
                    .containsExactly("ada");
            assertThat(woken).hasValue(1);
            assertThat(watch.quietUntil()).isEqualTo(before);
        }

        putUser("bob", false, "wheel");
        assertThat(usersWithAGap(() -> setSuperusers("wheel"))).containsExactly("bob");
        assertThat(usersWithAGap(() -> setSuperusers("wheel"))).isEmpty();
        assertThat(usersWithAGap(() -> setSuperusers("staff"))).containsExactly("ada", "bob");
    }

    @Test
    void theGapForNewRights_skipsNoLaterChange() {
        tester.must(directory("/d"));
        List.of(Caller.ROOT, "ada").forEach(name -> putUser(name, true, "staff"));
        Query since = new Query.GetChanges(path("/d"), tester.namespace.revision());
        putUser("ada", false, "other");
        long changed = tester.namespace.revision();
        tester.must(new Command.As(ROOT, directory("/d/later")));

        assertThat(tester.ask(new Query.As(new Caller("ada", List.of()), since)))
                .isEqualTo(new Reply.Changes(List.of(), changed, true));
    }

    @Test
    void newRights_showNoChangeFromBeforeThem() {
        tester.must(Tester.create("/secret", EntryType.DIRECTORY, mode(0700)));
        List.of(Caller.ROOT, "ada").forEach(name -> putUser(name, true, "staff"));
        Query since = new Query.GetChanges(path("/"), tester.namespace.revision());
        tester.must(new Command.As(ROOT, file("/secret/f")));
        setSuperusers("wheel");
        tester.must(new Command.As(ROOT, file("/secret/g")));
        putUser("ada", false, "other");
        tester.must(new Command.As(ROOT, file("/secret/h")));
        putUser("ada", false, "wheel");
        long changed = tester.namespace.revision();

        assertThat(tester.ask(new Query.As(new Caller("ada", List.of()), since)))
                .isEqualTo(new Reply.Changes(List.of(), changed, true));
    }

    @Test
    void aNewUser_seesNoChangeFromBeforeTheAccount() {
        putUser(Caller.ROOT, true, "staff");
        Query since = new Query.GetChanges(path("/"), tester.namespace.revision());
        tester.must(new Command.As(ROOT, file("/earlier")));
        putUser("eve", true, "staff");

        assertThat(tester.ask(new Query.As(new Caller("eve", List.of()), since)))
                .isEqualTo(new Reply.Changes(List.of(), tester.namespace.revision(), true));
    }

    @Test
    void aChangeOfTheRightToSearchADirectoryAbove_isAGap_andWakesTheWatcher() {
        tester.must(directory("/d"), directory("/other"));
        List.of(Caller.ROOT, "ada", "bob").forEach(name -> putUser(name, true, "staff"));
        String list = "user::rwx\nuser:ada:r--\ngroup::r-x\nother::r-x\n";
        Attributes withoutAda = new Attributes(
                null, null, null, null, null, null, Map.of(Acl.ACCESS, new Attributes.Setting(bytes(list))), null);
        Attributes withoutList = new Attributes(
                null, null, null, null, null, null, Map.of(Acl.ACCESS, new Attributes.Setting(null)), null);
        AtomicInteger woken = new AtomicInteger();
        try (ChangeWatch watch = tester.namespace.changes().watch(path("/d"), woken::incrementAndGet)) {
            assertThat(usersWithAGap(() -> forAWhile("/other", mode(0700), mode(0755))))
                    .isEmpty();
            long before = tester.namespace.revision();
            assertThat(usersWithAGap(() -> forAWhile("/", mode(0700), mode(0755))))
                    .containsExactly("ada", "bob");
            assertThat(woken).hasValue(1);
            assertThat(watch.quietUntil()).isEqualTo(before);
        }
        assertThat(usersWithAGap(() -> forAWhile("/", mode(0711), mode(0755)))).isEmpty();
        assertThat(usersWithAGap(() -> forAWhile("/", withoutAda, withoutList))).containsExactly("ada");
    }

    /** Changes a directory twice. If it is above the watched one, a file there changes in between. */
    private void forAWhile(String directory, Attributes first, Attributes then) {
        tester.must(new Command.As(ROOT, change(directory, first)));
        if (directory.equals("/")) {
            tester.must(new Command.As(ROOT, content("/d/f", "changed")));
        }
        tester.must(new Command.As(ROOT, change(directory, then)));
    }

    private void putUser(String name, boolean isNew, String group) {
        Command put = new Command.Account(new AccountChange.PutUser(name, isNew, List.of(group), bytes("hash")));
        assertThat(tester.run(new Command.As(ROOT, put))).isInstanceOf(Reply.Done.class);
    }

    private void setSuperusers(String group) {
        Map<String, Attributes.Setting> xattrs = Map.of(Permissions.SUPERUSERS, new Attributes.Setting(bytes(group)));
        tester.must(
                new Command.As(ROOT, change("/", new Attributes(null, null, null, null, null, null, xattrs, null))));
    }

    private List<String> usersWithAGap(Runnable change) {
        Query since = new Query.GetChanges(path("/d"), tester.namespace.revision());
        change.run();
        tester.namespace.changes().tell(Runnable::run);
        return Stream.of(Caller.ROOT, "ada", "bob")
                .filter(name -> ((Reply.Changes) tester.ask(new Query.As(new Caller(name, List.of()), since))).gap())
                .toList();
    }

    // ---- history ----

    @Test
    void changesBeforeALoadedSnapshot_areAGap() throws IOException {
        tester.must(file("/a"));
        long before = tester.namespace.revision();
        tester.must(file("/b"));
        Tester other = new Tester();
        other.load(tester.snapshot());
        other.must(file("/c"));

        Reply.Changes gap = (Reply.Changes) other.ask(new Query.GetChanges(path("/"), before));
        assertThat(gap.gap()).isTrue();
        assertThat(gap.through()).isEqualTo(other.namespace.revision());
        assertThat(lines(other.ask(new Query.GetChanges(path("/"), before + 1))))
                .containsExactly("created null /c");
    }

    @Test
    void theLogForgetsTheOldestChanges_beyondItsBytes() {
        ChangeLog log = new ChangeLog(10_000);
        log.reset(5);
        ChangeEvent change = new ChangeEvent(
                Change.Kind.CREATED,
                null,
                ChangeEvent.Spot.ROOT,
                Inode.create(7, EntryType.FILE, 1, 1).done(),
                false,
                null);
        for (long revision = 6; revision <= 200; revision++) {
            log.add(revision, 0, revision % 2 == 0 ? List.of(change) : List.of(), NewRights.NONE, 440);
        }

        assertThat(log.after(5, 10)).isNull();
        assertThat(log.after(180, 5)).hasSize(5).first().returns(182L, ChangeLog.LoggedRevision::number);
        assertThat(log.after(160, 100)).hasSize(20);
        assertThat(log.after(159, 100)).isNull();
        assertThat(log.newest()).isEqualTo(200);
        log.add(201, 0, List.of(change), NewRights.NONE, 10_000);
        assertThat(log.after(200, 5)).isNull();
        assertThat(log.after(201, 5)).isEmpty();
    }

    private static Stream<Command.Create> tooManyChanges() {
        return IntStream.range(0, 12)
                .mapToObj(i -> new Command.Create(
                        path("/top" + i + "/d".repeat(900)),
                        EntryType.DIRECTORY,
                        null,
                        true,
                        Attributes.NONE,
                        Command.IfExists.REFUSE,
                        Condition.NONE));
    }

    @Test
    @Tag("full")
    void aRefusedTransactionWithTooManyChanges_leavesThePathsOfLaterChangesAsTheyAre() {
        tester.must(directory("/a"));
        List<Command> operations = new ArrayList<>(List.of(rename("/a", "/b", RenameMode.NOREPLACE), file("/b/f")));
        tooManyChanges().limit(3).forEach(operations::add);
        operations.add(file("/b/f"));
        tester.refused(new Command.Transaction(operations));

        assertThat(heard("/a", file("/a/g"))).containsExactly("created null /a/g");
    }

    @Test
    @Tag("full")
    void anEntryWithTooManyChanges_isAGap_andLaterOnesAreToldAgain() {
        List<Command.Keyed> items =
                tooManyChanges().map(create -> new Command.Keyed(create, null)).toList();
        long before = tester.namespace.revision();
        tester.must(new Command.Batch(items));
        long after = tester.namespace.revision();
        tester.must(file("/f"));

        assertThat(ask("/", before).gap()).isTrue();
        assertThat(lines(ask("/", after))).containsExactly("created null /f");
    }

    // ---- who is told ----

    @Test
    void onlyWatchersWhomAChangeConcerns_areCalled_onceUntilTheyAskAgain() {
        tester.must(directory("/a"), directory("/a/b"), directory("/c"));
        AtomicInteger above = new AtomicInteger();
        AtomicInteger below = new AtomicInteger();
        AtomicInteger elsewhere = new AtomicInteger();
        ChangeFeed changes = tester.namespace.changes();
        try (ChangeWatch root = changes.watch(path("/"), above::incrementAndGet);
                ChangeWatch missing = changes.watch(path("/a/b/x/y"), below::incrementAndGet);
                ChangeWatch other = changes.watch(path("/c"), elsewhere::incrementAndGet)) {
            long before = tester.namespace.revision();
            tester.must(file("/a/f"), file("/a/g"));
            changes.tell(Runnable::run);

            assertThat(List.of(above.get(), below.get(), elsewhere.get())).containsExactly(1, 0, 0);
            assertThat(root.quietUntil()).isEqualTo(before);
            assertThat(other.quietUntil()).isEqualTo(before + 2);

            tester.must(rename("/a", "/z", RenameMode.NOREPLACE));
            root.rearm();
            changes.tell(task -> {
                throw new RejectedExecutionException("busy");
            });

            assertThat(List.of(above.get(), below.get(), elsewhere.get())).containsExactly(2, 1, 0);
            assertThat(missing.quietUntil()).isEqualTo(before + 2);
        }
        tester.must(file("/c/f"));
        changes.tell(task -> {
            throw new AssertionError("nobody watches any more");
        });
    }

    @Test
    void theFeed_countsTheAccessListsThatItRemembers_andAnInheritedOneOnce() {
        Rows rows = new Rows(NamespaceStore.inMemory());
        rows.count(rows.counters().withLevel(FeatureLevel.NEWEST));
        Tree tree = new Tree(rows, Limits.DEFAULT, () -> Overlay.NONE);
        ChangeRecorder recorder = new ChangeRecorder(tree);
        tree.observe(recorder);
        tree.format();
        LockRules locks = new LockRules(tree, new LockTable(tree));
        LongSupplier heapOfCreate = () -> {
            tree.begin(0, 0);
            String directory = "/" + rows.counters().nextInode();
            new CreateHandler(tree, locks).handle(directory(directory));
            new CreateHandler(tree, locks).handle(file(directory + "/f"));
            return recorder.heapBytes();
        };
        String list = IntStream.range(0, 59)
                .mapToObj(i -> "group:" + i + "x".repeat(240) + ":r-x\n")
                .collect(Collectors.joining("", "user::rwx\ngroup::r-x\nother::---\n", ""));
        Map<String, Attributes.Setting> xattrs = Map.of(Acl.DEFAULT, new Attributes.Setting(Tester.bytes(list)));
        new SetAttributesHandler(tree, locks)
                .handle(Tester.change("/", new Attributes(null, null, null, null, null, null, xattrs, null)));

        assertThat(heapOfCreate.getAsLong()).isGreaterThan(list.length());
        assertThat(heapOfCreate.getAsLong()).isLessThan(2_000);
    }
}
