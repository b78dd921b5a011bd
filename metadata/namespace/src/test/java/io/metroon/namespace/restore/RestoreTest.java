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
import static io.metroon.namespace.machine.Tester.take;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.machine.Retained;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Entries that come back from a snapshot, and what snapshots cost. */
public class RestoreTest {
    private final Tester tester = new Tester();

    public static Command restore(String from, @Nullable String to) {
        return new Command.Snapshot(
                SnapshotChange.Restore.of(path(from), to == null ? null : path(to), Name.of("kept")));
    }

    private static Command drop(String name) {
        return new Command.Snapshot(new SnapshotChange.Delete(FilePath.ROOT, Name.of(name)));
    }

    private Reply cost(String name) {
        return tester.ask(new Query.GetSnapshotCost(FilePath.ROOT, Name.of(name)));
    }

    @Test
    void inPlace_onlyThatEntryChanges_andWhatWasThereIsInASnapshot() {
        tester.must(
                directory("/d"),
                content("/d/f", "1"),
                content("/g", "1"),
                take("/", "s"),
                content("/d/f", "2"),
                file("/d/new"),
                content("/g", "2"));

        tester.must(restore("/.snapshot/s/d", null));

        assertThat(tester.names("/d")).containsExactly("f");
        assertThat(tester.read("/d/f") + tester.read("/g") + tester.read("/.snapshot/kept/d/f"))
                .isEqualTo("122");
    }

    @Test
    void beside_chunksAreShared_untilTheLastFileIsGone() {
        tester.must(tester.chunked("/f", 1_000), take("/", "s"), restore("/.snapshot/s/f", "/g"));
        assertThat(tester.refused(restore("/.snapshot/s/f", "/g")).code()).isEqualTo(ErrorCode.EEXIST);
        tester.must(delete("/f"), drop("s"));
        tester.reclaim();
        tester.pass(Command.Reclaim.RETENTION_MILLIS);
        assertThat(tester.held()).hasSize(1);

        tester.must(delete("/g"));
        tester.pass(Command.Reclaim.RETENTION_MILLIS);

        assertThat(tester.held()).isEmpty();
    }

    @Test
    void users_restoreOnlyWhatTheyOwn() {
        tester.must(
                chmod("/", 0777),
                by("ada", directory("/d")),
                by("ada", content("/d/f", "1")),
                file("/d/roots"),
                take("/d", "s"),
                content("/d/f", "2"));

        assertThat(tester.refused(by("bob", restore("/d/.snapshot/s/f", "/bobs")))
                        .code())
                .isEqualTo(ErrorCode.EPERM);
        assertThat(tester.refused(by("ada", restore("/d/.snapshot/s", "/all"))).code())
                .isEqualTo(ErrorCode.EPERM);
        assertThat(tester.refused(by("ada", restore("/d/.snapshot/s/roots", null)))
                        .code())
                .isEqualTo(ErrorCode.EPERM);
        tester.must(by("ada", restore("/d/.snapshot/s/f", null)));
        assertThat(tester.read("/d/f")).isEqualTo("1");
        assertThat(tester.namespace.retained().snapshots()).isEqualTo(2);
    }

    @Test
    void nothingIsReplaced_behindASymlinkThatLeadsOut() {
        tester.must(
                directory("/d"),
                directory("/d/e"),
                file("/d/e/f"),
                take("/d", "s"),
                deleteAll("/d/e"),
                link("/d/e", "/"),
                file("/f"));

        assertThat(tester.refused(restore("/d/.snapshot/s/e/f", null)).code()).isEqualTo(ErrorCode.EEXIST);
    }

    @Test
    void aSnapshotCosts_whatNoFileAndNoOtherSnapshotHas() {
        tester.must(
                tester.chunked("/both", 1_000),
                take("/", "a"),
                tester.chunked("/one", 200),
                tester.chunked("/stays", 30),
                take("/", "b"));
        tester.must(delete("/both"), delete("/one"), chmod("/stays", 0600));

        // Each has its own version of the root.
        assertThat(cost("a")).isEqualTo(new Reply.SnapshotCost(1, 0, true));
        assertThat(cost("b")).isEqualTo(new Reply.SnapshotCost(3, 200, true));
        assertThat(tester.namespace.retained()).isEqualTo(new Retained(2, 5, 1_230, 0, 0, 0, 0));
        tester.must(drop("b"));
        tester.reclaim();
        assertThat(cost("a")).isEqualTo(new Reply.SnapshotCost(2, 1_000, true));
        assertThat(tester.namespace.retained()).isEqualTo(new Retained(1, 2, 1_000, 0, 0, 0, 0));
    }
}
