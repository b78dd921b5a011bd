package io.metroon.namespace.trash;

import static io.metroon.namespace.machine.Tester.by;
import static io.metroon.namespace.machine.Tester.chmod;
import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.delete;
import static io.metroon.namespace.machine.Tester.deleteAll;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.emptyTrash;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.link;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.take;
import static io.metroon.namespace.machine.Tester.undelete;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.TrashChange;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.TrashItem;
import io.metroon.namespace.model.TrashLimits;
import io.metroon.namespace.model.Usage;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.Table;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Deleted directories come back whole, until the trash empties itself. */
class TrashTest {
    private final Tester tester = new Tester();

    @BeforeEach
    void openTheRoot() {
        tester.must(chmod("/", 0777));
    }

    private void makeAndDelete(String user, String path, int bytes) {
        tester.must(by(user, directory(path)), by(user, tester.chunked(path + "/f", bytes)), by(user, deleteAll(path)));
    }

    private Reply.Trash page(String user, long after) {
        return (Reply.Trash) tester.ask(new Query.As(new Caller(user, List.of()), new Query.GetTrash(after)));
    }

    private List<String> paths(String user) {
        return page(user, 0).items().stream()
                .map(item -> item.path().toString())
                .toList();
    }

    private static Command limits(long keepMillis, long bytesMax) {
        return new Command.Trash(new TrashChange.SetLimits(new TrashLimits(keepMillis, bytesMax)));
    }

    @Test
    void aTree_comesBackWithItsInodes_alsoOnAnotherReplica_andWithoutItsParent() throws IOException {
        Stat file = tester.must(directory("/p"), directory("/p/d"), directory("/p/d/e"), content("/p/d/e/f", "text"));
        tester.must(take("/", "s"), deleteAll("/p/d"), delete("/p"));
        tester.reclaim();
        Tester other = new Tester();
        other.load(tester.snapshot());

        assertThat(other.refused(undelete("/p/d", "/p/d")).code()).isEqualTo(ErrorCode.ENOENT);
        assertThat(other.refused(undelete("/p/d", "/")).code()).isEqualTo(ErrorCode.EEXIST);
        other.must(undelete("/p/d", "/d"));

        assertThat(other.stat("/d/e/f").inode()).isEqualTo(file.inode());
        assertThat(other.read("/d/e/f")).isEqualTo("text");
        assertThat(other.refused(undelete("/p/d", "/again")).code()).isEqualTo(ErrorCode.ENOENT);
    }

    @Test
    void filesAndEmptyDirectories_leaveNothingInTheTrash() {
        tester.must(file("/f"), directory("/d"), deleteAll("/f"), deleteAll("/d"));

        assertThat(tester.namespace.state().view().scan(Table.TRASH, new byte[0]))
                .isExhausted();
    }

    @ParameterizedTest
    @CsvSource({"10, 4", "11, 23"})
    void anItem_isCountedAtOnceOrByHousekeeping_andUsageLeavesItOut(int level, long countedAtFirst) {
        Tester one = new Tester(NamespaceStore.inMemory(), Limits.DEFAULT, level);
        one.must(directory("/d"), directory("/d/e"), link("/d/l", "x"));
        for (int i = 0; i < 10; i++) {
            one.must(content("/d/" + i, "x"), content("/d/e/" + i, "xy"));
        }
        one.must(deleteAll("/d"), new Command.Reclaim(3));
        assertThat(one.namespace.retained().trashEntries()).isEqualTo(countedAtFirst);

        one.reclaim();

        TrashItem item = ((Reply.Trash) one.ask(new Query.GetTrash(0))).items().get(0);
        assertThat(item.usage()).isEqualTo(new Usage(20, 2, 1, 30));
        assertThat(item.counted()).isTrue();
        assertThat(one.ask(new Query.GetUsage())).isEqualTo(new Reply.Counted(Usage.ROOT_ONLY));
    }

    @Test
    void chunks_stayForADay_andThenNothingIsLeft() {
        makeAndDelete("ada", "/d", 1_000);
        tester.pass(TrashLimits.DEFAULT.keepMillis() - 1);
        assertThat(paths("ada")).containsExactly("/d");
        assertThat(tester.held()).hasSize(1);

        tester.pass(1);
        tester.pass(Command.Reclaim.RETENTION_MILLIS);

        assertThat(tester.held()).isEmpty();
        assertThat(tester.namespace.usage()).isEqualTo(Usage.ROOT_ONLY);
        assertThat(tester.namespace.state().view().scan(Table.TRASH, new byte[0]))
                .isExhausted();
    }

    @Test
    void aUserWithTooMuch_losesTheOldestAfterAnHour_andOthersNothing() {
        tester.must(limits(TrashLimits.DEFAULT.keepMillis(), 2_000));
        makeAndDelete("bob", "/bobs", 1_000);
        makeAndDelete("ada", "/older", 1_000);
        makeAndDelete("ada", "/newer", 1_000);
        tester.pass(TrashLimits.GRACE_MILLIS - 1);
        assertThat(paths("root")).hasSize(3);

        tester.pass(1);

        assertThat(paths("root")).containsExactly("/bobs", "/newer");
    }

    @Test
    void oneDirectoryTooMany_pushesOutTheOldest() {
        for (int i = 0; i <= TrashLimits.ITEMS_MAX; i++) {
            makeAndDelete("ada", "/" + i, 1);
        }

        Reply.Trash first = page("ada", 0);
        assertThat(tester.namespace.retained().trashItems()).isEqualTo(TrashLimits.ITEMS_MAX);
        assertThat(first.items().get(0).path()).hasToString("/1");
        assertThat(first.more()).isTrue();
        assertThat(page("ada", first.items().get(249).id()).items().get(0).path())
                .hasToString("/251");
    }

    @Test
    void onlyItsUserAndSuperusers_reachATrash() {
        makeAndDelete("ada", "/d", 1);
        long id = page("ada", 0).items().get(0).id();
        Command byId = new Command.Trash(new TrashChange.Undelete(path("/d"), id, path("/d")));

        assertThat(paths("bob")).isEmpty();
        assertThat(tester.refused(by("bob", byId)).code()).isEqualTo(ErrorCode.ENOENT);
        assertThat(tester.refused(by("bob", new Command.Trash(new TrashChange.Empty(id))))
                        .code())
                .isEqualTo(ErrorCode.ENOENT);
        assertThat(tester.refused(by("bob", limits(0, 0))).code()).isEqualTo(ErrorCode.EPERM);
        assertThat(tester.refused(by("bob", new Command.Trash(new TrashChange.MakeRoom())))
                        .code())
                .isEqualTo(ErrorCode.EPERM);
        tester.must(by("bob", emptyTrash()), chmod("/", 0755));
        assertThat(tester.refused(by("ada", byId)).code()).isEqualTo(ErrorCode.EACCES);
        assertThat(tester.must(by("root", byId)).owner()).isEqualTo("ada");
    }

    @Test
    void watchers_hearThatTheTreeHasMovedIn() {
        makeAndDelete("ada", "/d", 1);
        long before = tester.namespace.revision();
        tester.must(by("ada", undelete("/d", "/d")));

        Reply.Changes told = (Reply.Changes) tester.ask(new Query.GetChanges(FilePath.ROOT, before));

        assertThat(told.revisions().get(0).changes())
                .extracting(one -> one.kind() + " " + one.from() + " " + one.to())
                .containsExactly("MOVED null /d");
    }

    @Test
    void atTheFirstLevel_aTreeIsFreedAtOnce() {
        Tester old = new Tester(NamespaceStore.inMemory(), Limits.DEFAULT, FeatureLevel.FIRST);
        old.must(directory("/d"), file("/d/f"), deleteAll("/d"));
        old.reclaim();

        assertThat(old.namespace.usage()).isEqualTo(Usage.ROOT_ONLY);
        assertThat(old.refused(undelete("/d", "/d")).code()).isEqualTo(ErrorCode.EINVAL);
    }
}
