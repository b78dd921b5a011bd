package io.metroon.namespace.snapshot;

import static io.metroon.namespace.machine.Tester.by;
import static io.metroon.namespace.machine.Tester.change;
import static io.metroon.namespace.machine.Tester.chmod;
import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.delete;
import static io.metroon.namespace.machine.Tester.deleteAll;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.rename;
import static io.metroon.namespace.machine.Tester.take;
import static io.metroon.namespace.restore.RestoreTest.restore;
import static io.metroon.namespace.restore.RollbackTest.back;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.AccountChange;
import io.metroon.namespace.Command;
import io.metroon.namespace.Command.RenameMode;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.TrashLimits;
import io.metroon.namespace.restore.LargeRestoreTest;
import io.metroon.namespace.tree.Acl;
import io.metroon.namespace.tree.Permissions;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who may learn what of the past, and that going back widens nobody's rights. Ada owns {@code /p}; Bob is a stranger. */
class PastRightsTest {
    private Tester tester = new Tester();

    private void project(Limits limits) {
        tester = new Tester(limits);
        tester.must(
                chmod("/", 0777),
                by("ada", directory("/p")),
                by("ada", directory("/p/pay")),
                by("ada", content("/p/pay/list", "1")));
    }

    private Reply ask(String user, Query query) {
        return tester.ask(new Query.As(new Caller(user, List.of()), query));
    }

    private boolean reads(String user, String file) {
        return ask(user, new Query.GetContent(path(file))) instanceof Reply.Content;
    }

    private static Attributes xattr(String name, @Nullable String value) {
        return new Attributes(
                null,
                null,
                null,
                null,
                null,
                null,
                Map.of(name, new Attributes.Setting(value == null ? null : Tester.bytes(value))),
                null);
    }

    /** Every way to a name in a directory that was closed then, or is closed now. */
    @ParameterizedTest
    @CsvSource({
        "/p,0700,0755",
        "/p,0711,0755",
        "/p,0755,0711",
        "/p/pay,0700,0755",
        "/p/pay,0711,0755",
        "/p/pay,0755,0711"
    })
    void noQuery_namesAnEntryOfADirectoryThatWasOrIsClosed(String closed, String then, String now) {
        project(Limits.DEFAULT);
        tester.must(chmod(closed, Integer.parseInt(then, 8)));
        long since = tester.namespace.revision();
        boolean closedThen = !then.equals("0755");
        tester.must(
                by("ada", directory(closed + "/secret")),
                by("ada", file(closed + "/secret/f")),
                take("/p", "s"),
                take("/", "all"));
        long held = tester.namespace
                .query(new Query.At(Query.At.NOW, new Query.GetUsage()))
                .revision();
        tester.must(
                by("ada", file(closed + "/secret/g")),
                take("/p", "u"),
                by("ada", deleteAll(closed + "/secret")),
                take("/p", "t"),
                chmod(closed, Integer.parseInt(now, 8)));
        String inSnapshot = "/p/.snapshot/s" + closed.substring(2);

        for (Query query : List.of(
                new Query.GetPage(path(inSnapshot), 10, null, null),
                new Query.GetPage(path("/.snapshot/all" + closed), 10, null, null),
                new Query.At(held, new Query.GetPage(path(closed), 10, null, null)),
                new Query.At(held - 1, new Query.GetPage(path(closed), 10, null, null)),
                new Query.GetDifferences(path("/p"), Name.of("s"), null, 10, null),
                new Query.GetDifferences(path("/p"), Name.of("t"), Name.of("s"), 10, null),
                new Query.GetDifferences(path("/p"), Name.of("s"), Name.of("u"), 10, null),
                new Query.GetDifferences(FilePath.ROOT, Name.of("all"), null, 10, null),
                new Query.GetTrash(0),
                closedThen ? new Query.GetChanges(FilePath.ROOT, since) : new Query.GetTrash(0))) {
            assertThat(ask("ada", query).toString())
                    .as("the control: %s", query)
                    .contains("secret");
            assertThat(ask("bob", query).toString()).as("%s", query).doesNotContain("secret");
        }
    }

    @Test
    void locks_doNotNameEntriesOfADirectoryThatCanOnlyBeSearched() {
        project(Limits.DEFAULT);
        tester.must(
                chmod("/p/pay", 0711),
                by("ada", new Command.Lock(path("/p/pay/list"), "a", true, false, new byte[0], 60_000)));
        tester.must(chmod("/p", 0777));

        assertThat(((Reply.Locks) ask("ada", new Query.GetLocks(FilePath.ROOT))).below())
                .hasSize(1);
        assertThat(((Reply.Locks) ask("bob", new Query.GetLocks(FilePath.ROOT))).below())
                .isEmpty();
        for (Command command : List.of(
                new Command.Lock(path("/p"), "b", true, true, new byte[0], 60_000),
                rename("/p/pay", "/p/x", RenameMode.REPLACE))) {
            Refusal refusal = tester.refused(by("bob", command));
            assertThat(refusal.code()).isEqualTo(ErrorCode.ELOCKED);
            assertThat(refusal.toString()).doesNotContain("list");
        }
    }

    @ParameterizedTest
    @CsvSource({"false,changed", "true,changed", "false,deleted", "true,deleted", "false,moved", "true,moved"})
    void aClosedDirectoryThatIsRestored_staysClosedInOlderSnapshots(boolean large, String damage) {
        project(large ? LargeRestoreTest.LIMITS : Limits.DEFAULT);
        tester.must(
                by("ada", file("/p/pay/a")),
                by("ada", file("/p/pay/b")),
                take("/p", "open"),
                chmod("/p/pay", 0700),
                take("/p", "closed"));
        long inode = tester.stat("/p/pay").inode();
        tester.must(file("/p/pay/x"), file("/p/pay/y"), file("/p/pay/z"));
        switch (damage) {
            case "deleted" -> tester.must(deleteAll("/p/pay"), by("ada", restore("/p/.snapshot/closed/pay", null)));
            case "moved" -> tester.must(rename("/p/pay", "/p/old", RenameMode.REPLACE), back("/p", "closed", "undo"));
            default -> {
                tester.must(by("ada", restore("/p/.snapshot/closed/pay", null)));
                assertThat(tester.stat("/p/pay").inode()).isEqualTo(inode);
            }
        }

        assertThat(tester.namespace.isRestoring()).isEqualTo(large);
        for (int round = 0; round < 2; round++) {
            assertThat(reads("ada", "/p/.snapshot/open/pay/list")).isTrue();
            assertThat(reads("bob", "/p/.snapshot/open/pay/list")).isFalse();
            tester.pass(TrashLimits.DEFAULT.keepMillis());
        }
    }

    @Test
    void aStrangersDirectoryWithTheSameName_closesNothing() {
        project(Limits.DEFAULT);
        tester.must(
                chmod("/p", 0777),
                take("/p", "s"),
                deleteAll("/p/pay"),
                by("bob", directory("/p/pay")),
                chmod("/p/pay", 0700));

        assertThat(reads("ada", "/p/.snapshot/s/pay/list")).isTrue();
    }

    @Test
    void aboveTheDirectoryOfASnapshot_onlyTheRightsOfTodayCount() {
        project(Limits.DEFAULT);
        tester.must(chmod("/p", 0700), take("/p/pay", "s"), delete("/p/pay/list"));
        assertThat(reads("bob", "/p/pay/.snapshot/s/list")).isFalse();

        tester.must(rename("/p/pay", "/pay", RenameMode.REPLACE));

        assertThat(reads("bob", "/pay/.snapshot/s/list")).isTrue();
    }

    @Test
    void anAccessListThatAnUnwrittenRollbackBringsBack_countsForDotSnapshot() {
        tester = new Tester(new Limits(64, 400, 32, 5, 2, 50, 20_000));
        String list = "user::rwx\nuser:bob:---\ngroup::r-x\nother::r-x\n";
        tester.must(directory("/d"), directory("/d/b"), content("/d/b/f", "1"), take("/d/b", "inner"));
        tester.must(
                change("/d/b", xattr(Acl.ACCESS, list)), take("/d", "outer"), change("/d/b", xattr(Acl.ACCESS, null)));
        tester.must(file("/d/x"), file("/d/y"), file("/d/z"), back("/d", "outer", "undo"));

        assertThat(tester.namespace.isRestoring()).isTrue();
        assertThat(tester.stat("/d/b/.snapshot").xattrs()).containsKey(Acl.ACCESS);
        assertThat(reads("ada", "/d/b/.snapshot/inner/f")).isTrue();
        assertThat(reads("bob", "/d/b/.snapshot/inner/f")).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"former,present", ",present", "former,"})
    void aRollbackOfTheRoot_leavesTheSuperusers(@Nullable String former, @Nullable String present) {
        tester.must(
                change("/", xattr(Permissions.SUPERUSERS, former)),
                take("/", "s"),
                change("/", xattr(Permissions.SUPERUSERS, present)));

        tester.must(back("/", "s", "undo"));

        assertThat(tester.stat("/").xattrs().get(Permissions.SUPERUSERS))
                .isEqualTo(present == null ? null : Tester.bytes(present));
    }

    @Test
    void aUserWithoutGroups_doesNotJoinTheGroupWithTheSameName() {
        tester.must(change("/", xattr(Permissions.SUPERUSERS, "admin")));
        BiFunction<String, List<String>, Reply> add = (name, groups) ->
                tester.run(by("root", new Command.Account(new AccountChange.PutUser(name, true, groups, new byte[1]))));
        assertThat(add.apply("root", List.of())).isInstanceOf(Reply.Done.class);
        assertThat(add.apply("ada", List.of("staff"))).isInstanceOf(Reply.Done.class);

        assertThat(add.apply("admin", List.of())).isInstanceOf(Refusal.class);
        assertThat(add.apply("staff", List.of())).isInstanceOf(Refusal.class);
        assertThat(add.apply("admin", List.of("guests"))).isInstanceOf(Reply.Done.class);
        assertThat(tester.run(
                        by("root", new Command.Account(new AccountChange.PutUser("admin", false, List.of(), null)))))
                .isInstanceOf(Refusal.class);
    }
}
