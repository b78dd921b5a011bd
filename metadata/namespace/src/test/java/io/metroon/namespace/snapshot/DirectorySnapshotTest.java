package io.metroon.namespace.snapshot;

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

import io.metroon.namespace.Command;
import io.metroon.namespace.Command.RenameMode;
import io.metroon.namespace.Condition;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.DirectorySnapshot;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.tree.Permissions;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectorySnapshotTest {
    private static final Caller ADA = new Caller("ada", List.of("ada"));
    private static final Caller BOB = new Caller("bob", List.of("bob"));

    private final Tester tester = new Tester();

    private static Command take(String path, String name) {
        return new Command.Snapshot(new SnapshotChange.Create(path(path), Name.of(name), false));
    }

    private static Command drop(String path, String name) {
        return new Command.Snapshot(new SnapshotChange.Delete(path(path), Name.of(name)));
    }

    private static Attributes moded(int mode) {
        return new Attributes(mode, null, null, null, null, null, Map.of(), null);
    }

    private List<DirectorySnapshot> snapshots(String path) {
        return ((Reply.Snapshots) tester.ask(new Query.GetSnapshots(path(path)))).snapshots();
    }

    private int rows(Table table) {
        int count = 0;
        for (Iterator<Row> rows = tester.namespace.state().view().scan(table, new byte[0]);
                rows.hasNext();
                rows.next()) {
            count++;
        }
        return count;
    }

    @Test
    void aSnapshot_showsTheDirectoryAsItWas_whateverHappensToIt() {
        tester.must(directory("/d"), directory("/d/sub"), content("/d/sub/f", "before"), file("/d/g"));
        Stat before = tester.stat("/d/sub/f");
        tester.must(take("/d", "s"));
        tester.must(content("/d/sub/f", "after"), delete("/d/g"), file("/d/new"));
        tester.must(rename("/d/sub", "/elsewhere", RenameMode.REPLACE), content("/elsewhere/f", "later"));
        tester.must(deleteAll("/elsewhere"));
        tester.reclaim();

        assertThat(tester.names("/d")).containsExactly("new");
        assertThat(tester.names("/d/.snapshot")).containsExactly("s");
        assertThat(tester.names("/d/.snapshot/s")).containsExactly("g", "sub");
        assertThat(tester.read("/d/.snapshot/s/sub/f")).isEqualTo("before");
        assertThat(tester.stat("/d/.snapshot/s/sub/f").version()).isEqualTo(before.version());
        assertThat(tester.stat("/d/.snapshot/s/sub/f").inode()).isEqualTo(before.inode());
    }

    @Test
    void takingASnapshot_writesTwoRows_whateverIsBelow() {
        tester.must(directory("/d"));
        for (int i = 0; i < 1_000; i++) {
            tester.must(file("/d/" + i));
        }
        tester.must(take("/d", "s"));
        assertThat(rows(Table.SNAPSHOT)).isEqualTo(2);
        assertThat(rows(Table.PREIMAGE)).isZero();

        tester.must(content("/d/7", "x"), content("/d/7", "y"), file("/d/new"), file("/other"));
        // The changed file, and the directory, whose names have changed.
        assertThat(rows(Table.PREIMAGE)).isEqualTo(2);
    }

    @Test
    void whatIsOutside_isNotKept() {
        tester.must(directory("/d"), directory("/e"), content("/e/f", "x"), take("/d", "s"));
        tester.must(content("/e/f", "y"), deleteAll("/e"));
        tester.reclaim();

        assertThat(rows(Table.PREIMAGE)).isZero();
    }

    @Test
    void anOldDirectoryInANewOneThatLeaves_isStillKept() {
        tester.must(directory("/d"), directory("/d/old"), content("/d/old/f", "before"), take("/d", "s"));
        tester.must(directory("/d/new"), rename("/d/old", "/d/new/old", RenameMode.REPLACE));
        tester.must(rename("/d/new", "/out", RenameMode.REPLACE), content("/out/old/f", "after"));

        assertThat(tester.read("/d/.snapshot/s/old/f")).isEqualTo("before");
    }

    @Test
    void deletingASnapshot_freesWhatOnlyItNeeded() {
        tester.must(directory("/d"), content("/d/f", "1"), take("/d", "first"));
        tester.must(content("/d/f", "2"), take("/d", "second"), content("/d/f", "3"), take("/d", "third"));
        tester.must(content("/d/f", "4"), drop("/d", "second"));
        tester.reclaim();

        assertThat(tester.read("/d/.snapshot/first/f")).isEqualTo("1");
        assertThat(tester.read("/d/.snapshot/third/f")).isEqualTo("3");
        tester.must(drop("/d", "third"), drop("/d", "first"));
        tester.reclaim();
        assertThat(List.of(rows(Table.PREIMAGE), rows(Table.PREIMAGE_DIRECTORY), rows(Table.SNAPSHOT)))
                .containsOnly(0);
        assertThat(tester.exists("/d/.snapshot")).isFalse();
    }

    @Test
    void chunks_stayAsLongAsASnapshotNeedsThem() {
        Chunk chunk = new Chunk(new byte[Chunk.HASH_BYTES], 7, Tester.STAMP + 1_000);
        tester.must(
                directory("/d"),
                new Command.PutChunks(path("/d/f"), null, List.of(chunk), Attributes.NONE, Condition.NONE),
                take("/d", "s"),
                change("/d/f", moded(0600)),
                delete("/d/f"));
        tester.stampMillis += 2 * Command.Reclaim.RETENTION_MILLIS;
        tester.reclaim();
        assertThat(tester.held()).containsExactly(chunk);
        assertThat(tester.ask(new Query.GetContent(path("/d/.snapshot/s/f")))).isInstanceOf(Reply.Chunked.class);

        tester.must(drop("/d", "s"));
        tester.reclaim();
        tester.stampMillis += 2 * Command.Reclaim.RETENTION_MILLIS;
        tester.reclaim();
        assertThat(tester.held()).isEmpty();
    }

    @Test
    void snapshots_areReadOnly() {
        tester.must(directory("/d"), content("/d/f", "x"), take("/d", "s"));

        Stream.of(
                        file("/d/.snapshot"),
                        directory("/d/.snapshot/t"),
                        content("/d/.snapshot/s/f", "y"),
                        delete("/d/.snapshot/s/f"),
                        deleteAll("/d/.snapshot/s"),
                        rename("/d/.snapshot/s/f", "/f", RenameMode.REPLACE),
                        change("/d/.snapshot/s/f", moded(0)))
                .forEach(command -> assertThat(tester.refused(command).code())
                        .as("%s", command)
                        .isEqualTo(ErrorCode.EPERM));
        Query write = new Query.CheckAccess(path("/d/.snapshot/s/f"), Permissions.WRITE);
        assertThat(tester.refused(write).code()).isEqualTo(ErrorCode.EACCES);
    }

    @Test
    void aFile_isRestoredByACopy() {
        tester.must(directory("/d"), content("/d/f", "before"), take("/d", "s"), content("/d/f", "after"));
        tester.must(new Command.Copy(path("/d/.snapshot/s/f"), true, path("/d/f"), true));

        assertThat(tester.read("/d/f")).isEqualTo("before");
    }

    @Test
    void aDirectoryWithSnapshots_isNotDeleted() {
        tester.must(directory("/a"), directory("/a/d"), directory("/b"), take("/a/d", "s"));

        assertThat(tester.refused(delete("/a/d")).code()).isEqualTo(ErrorCode.EBUSY);
        assertThat(tester.refused(deleteAll("/a")).code()).isEqualTo(ErrorCode.EBUSY);
        assertThat(tester.refused(rename("/b", "/a", RenameMode.OVERWRITE)).code())
                .isEqualTo(ErrorCode.EBUSY);
        tester.must(rename("/a", "/b/a", RenameMode.REPLACE));
        assertThat(tester.names("/b/a/d/.snapshot")).containsExactly("s");
        tester.must(drop("/b/a/d", "s"), deleteAll("/b"));
    }

    @Test
    void aHeldSnapshot_isDeletedAfterItsRelease() {
        tester.must(directory("/d"), take("/d", "s"));
        tester.must(new Command.Snapshot(new SnapshotChange.Alter(path("/d"), Name.of("s"), Name.of("t"), true)));

        assertThat(snapshots("/d"))
                .extracting(snapshot -> snapshot.name().toString())
                .containsExactly("t");
        assertThat(tester.refused(drop("/d", "t")).code()).isEqualTo(ErrorCode.EBUSY);
        assertThat(tester.refused(drop("/d", "s")).code()).isEqualTo(ErrorCode.ENOENT);
        tester.must(new Command.Snapshot(new SnapshotChange.Alter(path("/d"), Name.of("t"), null, false)));
        tester.must(drop("/d", "t"));
    }

    @Test
    void aLink_staysInItsSnapshot_unlessItLeadsOut() {
        tester.must(directory("/d"), content("/d/f", "1"), content("/f", "1"), link("/d/near", "f"));
        tester.must(link("/d/above", "../f"), link("/d/absolute", "/d/f"), take("/d", "s"));
        tester.must(content("/d/f", "2"), content("/f", "3"));

        assertThat(tester.read("/d/.snapshot/s/near")).isEqualTo("1");
        assertThat(tester.read("/d/.snapshot/s/above")).isEqualTo("3");
        assertThat(tester.read("/d/.snapshot/s/absolute")).isEqualTo("2");
    }

    @Test
    void whoeverClosesADirectory_closesItsSnapshotsToo() {
        tester.must(change("/", moded(0777)), new Command.As(ADA, directory("/d")));
        tester.must(new Command.As(ADA, directory("/d/private")), new Command.As(ADA, content("/d/private/f", "x")));
        tester.must(new Command.As(ADA, take("/d", "s")));
        Query read = new Query.GetContent(path("/d/.snapshot/s/private/f"));
        assertThat(tester.ask(new Query.As(BOB, read))).isInstanceOf(Reply.Content.class);

        tester.must(new Command.As(ADA, change("/d/private", moded(0700))));
        assertThat(tester.refused(new Query.As(BOB, read)).code()).isEqualTo(ErrorCode.EACCES);
        assertThat(tester.ask(new Query.As(ADA, read))).isInstanceOf(Reply.Content.class);
        Reply taken = tester.run(new Command.As(BOB, take("/d", "t")));
        assertThat(((Refusal) taken).code()).isEqualTo(ErrorCode.EPERM);
    }

    private List<String> differences(String path, String from, @Nullable String to, int limit) {
        List<String> lines = new ArrayList<>();
        @Nullable String cursor = null;
        do {
            Name other = to == null ? null : Name.of(to);
            Query query = new Query.GetDifferences(path(path), Name.of(from), other, limit, cursor);
            Reply.Differences page = (Reply.Differences) tester.ask(query);
            page.differences().forEach(one -> lines.add(one.kind() + " " + one.from() + " " + one.to()));
            cursor = page.cursor();
        } while (cursor != null);
        return lines;
    }

    @Test
    void differences_areToldOncePerEntry_inBothDirections() {
        tester.must(directory("/d"), directory("/d/a"), directory("/d/b"), directory("/d/gone"), file("/d/gone/f"));
        tester.must(file("/d/a/same"), file("/d/a/changed"), file("/d/a/moved"), file("/d/a/dead"), take("/d", "s"));
        tester.must(content("/d/a/changed", "x"), rename("/d/a/moved", "/d/b/moved", RenameMode.REPLACE));
        tester.must(delete("/d/a/dead"), deleteAll("/d/gone"), directory("/d/new"), file("/d/new/f"));
        tester.must(change("/d/b", moded(0700)), file("/d/passing"), delete("/d/passing"));
        List<String> expected = List.of(
                "CREATED null /d/new",
                "DELETED /d/a/dead null",
                "DELETED /d/gone null",
                "MOVED /d/a/moved /d/b/moved",
                "UPDATED /d/a/changed /d/a/changed",
                "UPDATED /d/b /d/b");

        assertThat(differences("/d", "s", null, 100)).containsExactlyInAnyOrderElementsOf(expected);
        tester.must(take("/d", "t"), file("/d/later"), delete("/d/a/same"));
        tester.reclaim();
        assertThat(differences("/d", "s", "t", 100)).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(differences("/d", "t", "s", 100)).contains("DELETED /d/new null", "CREATED null /d/a/dead");
        assertThat(differences("/d", "t", "t", 100)).isEmpty();
        // On pages of one, a move is a deletion and a creation.
        assertThat(differences("/d", "s", "t", 1)).hasSize(expected.size() + 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 10_010})
    @Tag("full")
    void newNames_areFound_howeverMany_andWhateverHappensToThemLater(int names) {
        tester.must(directory("/d"), file("/d/old"), take("/d", "s"));
        for (int i = 0; i < names; i++) {
            tester.run(file("/d/" + i));
        }
        tester.must(take("/d", "t"), delete("/d/0"), content("/d/1", "x"), file("/d/later"), file("/d/last"));

        assertThat(differences("/d", "s", "t", 7_000))
                .hasSize(names)
                .contains("CREATED null /d/0", "CREATED null /d/1");
        tester.must(drop("/d", "t"));
        tester.reclaim();
        assertThat(differences("/d", "s", null, 7_000)).hasSize(names + 1).contains("CREATED null /d/1");
    }

    @Test
    void theListOfSnapshots_hasPagesAndAVersion() {
        tester.must(directory("/d"), take("/d", "b"), take("/d", "a"));
        Stat before = tester.stat("/d/.snapshot");
        Reply.Listed first = (Reply.Listed) tester.ask(new Query.GetPage(path("/d/.snapshot"), 1, null, null));
        Reply.Listed second =
                (Reply.Listed) tester.ask(new Query.GetPage(path("/d/.snapshot"), 1, first.cursor(), null));
        tester.must(drop("/d", "a"));

        assertThat(List.of(
                        first.entries().get(0).name(), second.entries().get(0).name()))
                .containsExactly(Name.of("a"), Name.of("b"));
        assertThat(second.cursor()).isNull();
        assertThat(tester.stat("/d/.snapshot").version()).isGreaterThan(before.version());
    }

    @Test
    void snapshots_needTheirLevel() {
        Tester older = new Tester(NamespaceStore.inMemory(), Limits.DEFAULT, FeatureLevel.FIRST);
        older.must(directory("/d"), file("/d/.snapshot"));

        assertThat(older.refused(take("/d", "s")).code()).isEqualTo(ErrorCode.EINVAL);
        older.must(new Command.RaiseLevel(FeatureLevel.TENTH), take("/d", "s"));
        // An entry from before stays where it is, in front of the snapshots.
        assertThat(older.stat("/d/.snapshot").type()).isEqualTo(EntryType.FILE);
        older.must(rename("/d/.snapshot", "/d/moved", RenameMode.REPLACE));
        assertThat(older.names("/d/.snapshot/s")).containsExactly(".snapshot");
    }
}
