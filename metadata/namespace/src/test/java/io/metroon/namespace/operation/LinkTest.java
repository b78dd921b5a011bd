package io.metroon.namespace.operation;

import static io.metroon.namespace.machine.Tester.by;
import static io.metroon.namespace.machine.Tester.chmod;
import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.delete;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.hardLink;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.take;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.restore.RollbackTest;
import io.metroon.namespace.store.NamespaceStore;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Hard links, special files, the link counts of directories, and paths that are anchored to an inode. */
class LinkTest {
    private final Tester tester = new Tester();

    private ErrorCode refused(Command command) {
        return tester.refused(command).code();
    }

    private static Command special(String path, EntryType type, long device) {
        return new Command.Create(
                path(path), type, null, false, Attributes.NONE, Command.IfExists.REFUSE, Condition.NONE, device);
    }

    @Test
    void aTemporaryFile_countsForItsDirectoryWhenItIsLinked_andIsInNoEarlierSnapshot() throws IOException {
        tester.must(directory("/d"), Tester.quota("/d", 9, 4));
        long lease = ((Reply.Leases) tester.run(new Command.Lease(new LeaseChange.Acquire(""))))
                .leases()
                .get(0)
                .id();
        FilePath file = path("/").with(new Anchor.Handle(lease, 1));
        for (int id = 1; id <= 2; id++) {
            Command open = new Command.Lease(new LeaseChange.Open(
                    new Anchor.Handle(lease, id), path("/d"), LeaseChange.Access.TEMPORARY, null, false, false));
            assertThat(open.featureLevel()).isEqualTo(12);
            assertThat(tester.must(open).nlink()).isZero();
        }
        tester.must(Tester.write(file, 0, new Command.Data.Bytes(Tester.bytes("too long"))), take("/d", "before"));
        new Tester().load(tester.snapshot());

        assertThat(refused(new Command.Link(file, path("/d/f")))).isEqualTo(ErrorCode.EDQUOT);
        tester.must(
                Tester.truncate(file, 3),
                new Command.Link(file, path("/d/f")),
                take("/d", "after"),
                Tester.truncate(file, 2));
        tester.must(new Command.Lease(new LeaseChange.End(lease)));

        assertThat(tester.names("/d/.snapshot/before")).isEmpty();
        assertThat(tester.read("/d/.snapshot/after/f")).isEqualTo("too");
        assertThat(tester.read("/d/f")).isEqualTo("to");
        new Tester().load(tester.snapshot());
    }

    @Test
    void aLink_needsAFileAFreeNameAndTheCurrentTree() {
        tester.must(file("/f"), directory("/d"), take("/", "s"));

        assertThat(refused(hardLink("/none", "/g"))).isEqualTo(ErrorCode.ENOENT);
        assertThat(refused(hardLink("/f", "/d"))).isEqualTo(ErrorCode.EEXIST);
        assertThat(refused(hardLink("/d", "/g"))).isEqualTo(ErrorCode.EPERM);
        assertThat(refused(hardLink("/.snapshot/s/f", "/g"))).isEqualTo(ErrorCode.EPERM);
        assertThat(tester.must(Tester.link("/l", "f"), hardLink("/l", "/m")).type())
                .isEqualTo(EntryType.SYMLINK);
    }

    @Test
    @Tag("full")
    @Tag("budgets")
    void aFile_hasAtMost1024Names_andAllCanBeDeletedAtOnce() throws IOException {
        tester.must(directory("/d"), content("/f", "bytes"));
        for (int i = 1; i < Command.Link.NAMES_MAX; i++) {
            tester.must(hardLink("/f", "/d/" + i));
        }

        assertThat(refused(hardLink("/f", "/g"))).isEqualTo(ErrorCode.EMLINK);
        tester.must(Tester.deleteAll("/d"));
        assertThat(tester.stat("/f").nlink()).isEqualTo(1024);
        tester.must(Tester.emptyTrash());
        tester.reclaim();
        assertThat(tester.stat("/f").nlink()).isEqualTo(1);
        assertThat(tester.read("/f")).isEqualTo("bytes");
        new Tester().load(tester.snapshot());
    }

    @Test
    void anothersFile_isLinkedOnlyByWhoCanReadAndWriteIt_andNotIfItIsSetUserId() {
        tester.must(chmod("/", 0777), file("/f"), chmod("/f", 0644));
        assertThat(refused(by("ada", hardLink("/f", "/g")))).isEqualTo(ErrorCode.EPERM);
        tester.must(chmod("/f", 04666));
        assertThat(refused(by("ada", hardLink("/f", "/g")))).isEqualTo(ErrorCode.EPERM);
        tester.must(chmod("/f", 0666), by("ada", hardLink("/f", "/g")), chmod("/", 0755));
        assertThat(refused(by("ada", hardLink("/f", "/h")))).isEqualTo(ErrorCode.EACCES);
    }

    @Test
    void aRollback_leavesTheContentUnderANameOutsideAlone() {
        tester.must(
                directory("/d"),
                content("/d/f", "old"),
                hardLink("/d/f", "/d/g"),
                hardLink("/d/f", "/out"),
                take("/d", "s"),
                content("/out", "new"),
                RollbackTest.back("/d", "s", "kept"));

        assertThat(Stream.of("/d/f", "/d/g", "/out", "/d/.snapshot/kept/g").map(tester::read))
                .containsExactly("old", "old", "new", "new");
        assertThat(tester.stat("/d/f").inode()).isEqualTo(tester.stat("/d/g").inode());
        assertThat(tester.stat("/out").nlink()).isEqualTo(1);
    }

    @Test
    void devices_areMadeOnlyBySuperusers_alsoAsCopies() {
        tester.must(
                chmod("/", 0777),
                special("/disk", EntryType.BLOCK_DEVICE, 8L << 32 | 1),
                by("ada", special("/pipe", EntryType.FIFO, 0)));

        assertThat(tester.stat("/disk").device()).isEqualTo(8L << 32 | 1);
        assertThat(refused(by("ada", special("/mine", EntryType.CHARACTER_DEVICE, 1))))
                .isEqualTo(ErrorCode.EPERM);
        assertThat(refused(by("ada", new Command.Copy(path("/disk"), false, path("/mine"), false))))
                .isEqualTo(ErrorCode.EPERM);
        assertThat(refused(special("/socket", EntryType.SOCKET, 1))).isEqualTo(ErrorCode.EINVAL);
        assertThat(refused(content("/pipe", "x"))).isEqualTo(ErrorCode.EINVAL);
    }

    @Test
    void aDirectoryOfAnEarlierLevel_isCountedWhenItsSubdirectoriesChange() {
        Tester old = new Tester(NamespaceStore.inMemory(), Limits.DEFAULT, FeatureLevel.TENTH);
        old.must(directory("/d"), directory("/d/a"), file("/d/f"), new Command.RaiseLevel(FeatureLevel.NEWEST));

        assertThat(old.stat("/").nlink()).isEqualTo(3);
        assertThat(old.stat("/d").nlink()).isEqualTo(1);
        old.must(directory("/d/b"));
        assertThat(old.stat("/d").nlink()).isEqualTo(4);
    }

    @Test
    void anAnchoredPath_isStaleOnceAnotherInodeOrNoneIsThere() {
        Anchor anchor = new Anchor.Inode(
                2, tester.must(directory("/a"), directory("/a/b")).inode());
        Command create = new Command.Create(
                path("/a/b/f").with(anchor),
                EntryType.FILE,
                null,
                true,
                Attributes.NONE,
                Command.IfExists.KEEP,
                Condition.NONE);
        assertThat(tester.must(create).path()).isEqualTo(path("/a/b/f"));
        assertThat(tester.refused(new Query.GetStat(path("/a/b/g").with(anchor), false, false))
                        .code())
                .isEqualTo(ErrorCode.ENOENT);

        tester.must(Tester.rename("/a", "/moved", Command.RenameMode.REPLACE));
        assertThat(refused(create)).isEqualTo(ErrorCode.ESTALE);
        tester.must(directory("/a"), directory("/a/b"));
        assertThat(refused(create)).isEqualTo(ErrorCode.ESTALE);
        tester.must(delete("/a/b"), Tester.link("/a/b", "/moved/b"));
        assertThat(refused(create)).isEqualTo(ErrorCode.ESTALE);
    }
}
