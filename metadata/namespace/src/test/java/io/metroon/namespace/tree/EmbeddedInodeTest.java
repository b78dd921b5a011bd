package io.metroon.namespace.tree;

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

import io.metroon.namespace.Command;
import io.metroon.namespace.Command.RenameMode;
import io.metroon.namespace.Condition;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Where inodes are stored: in a dentry or in a row of their own. */
class EmbeddedInodeTest {
    private static final Attributes ALL = new Attributes(
            0600,
            "owner",
            "group",
            -5L,
            Long.MAX_VALUE,
            null,
            Map.of("user.x", new Attributes.Setting(bytes("value"))),
            new Attributes.Setting(bytes("layout")));
    private static final Attributes MODE = new Attributes(0640, null, null, null, null, null, Map.of(), null);

    private final NamespaceStore store = NamespaceStore.inMemory();
    private final Tester tester = new Tester(store, Limits.DEFAULT, FeatureLevel.FIRST);

    private void raiseLevel() {
        tester.must(new Command.RaiseLevel(FeatureLevel.NEWEST));
    }

    /** The inodes with a row of their own, except the root. */
    private List<Long> rowsOfInodes() {
        List<Long> numbers = new ArrayList<>();
        Iterator<Row> rows = tester.namespace.state().view().scan(Table.INODE, ByteWriter.key(TreeView.ROOT + 1));
        rows.forEachRemaining(row -> numbers.add(ByteWriter.int64At(row.key(), 0)));
        return numbers;
    }

    /** Loading checks the state. */
    private void requireSound() throws IOException {
        Tester other = new Tester();
        other.load(tester.snapshot());
        assertThat(other.namespace.digest()).isEqualTo(tester.namespace.digest());
    }

    @Test
    void onlyDirectories_haveARowOfTheirOwn() throws IOException {
        raiseLevel();
        Stat directory = tester.must(directory("/d"));
        tester.must(file("/d/f"), link("/d/l", "target"), content("/d/c", "content"), change("/d/c", ALL));

        assertThat(rowsOfInodes()).containsExactly(directory.inode());
        requireSound();
    }

    @Test
    void everyAttribute_isReadAsWritten() throws IOException {
        raiseLevel();
        tester.must(content("/f", "content"));
        Stat written = tester.must(change("/f", ALL));

        assertThat(tester.stat("/f")).usingRecursiveComparison().isEqualTo(written);
        assertThat(written.atimeNanos()).isEqualTo(-5);
        assertThat(written.mtimeNanos()).isEqualTo(Long.MAX_VALUE);
        Stat link = tester.must(link("/l", "some/where"));
        assertThat(tester.linkStat("/l")).usingRecursiveComparison().isEqualTo(link);
        requireSound();
    }

    static List<Command> changes() {
        Chunk chunk = new Chunk(new byte[Chunk.HASH_BYTES], 1_000, Tester.STAMP + 10_000);
        return List.of(
                change("/old", MODE),
                content("/old", "new"),
                new Command.PutChunks(path("/old"), null, List.of(chunk), Attributes.NONE, Condition.NONE),
                new Command.Copy(path("/other"), true, path("/old"), true),
                rename("/old", "/d/new", RenameMode.NOREPLACE),
                rename("/old", "/other", RenameMode.REPLACE),
                rename("/other", "/old", RenameMode.REPLACE),
                rename("/other", "/old", RenameMode.OVERWRITE),
                rename("/old", "/d", RenameMode.EXCHANGE),
                delete("/old"));
    }

    @ParameterizedTest
    @MethodSource("changes")
    void aChange_movesAnOldRowIntoTheDentry(Command command) throws IOException {
        Stat directory = tester.must(directory("/d"));
        Stat old = tester.must(content("/old", "content"), change("/old", ALL));
        Stat untouched = tester.must(file("/untouched"));
        raiseLevel();
        tester.must(content("/other", "other"));
        assertThat(rowsOfInodes()).containsExactly(directory.inode(), old.inode(), untouched.inode());

        tester.must(command);

        assertThat(rowsOfInodes()).containsExactly(directory.inode(), untouched.inode());
        requireSound();
    }

    @Test
    void anOldRow_isReadAsBefore() throws IOException {
        tester.must(content("/old", "content"), change("/old", ALL), link("/l", "old"));
        Stat before = tester.stat("/old");
        raiseLevel();
        tester.must(new Command.Lock(path("/old"), "urn:uuid:1", true, false, bytes(""), 60_000));

        assertThat(tester.stat("/l").inode()).isEqualTo(before.inode());
        assertThat(tester.stat("/old")).usingRecursiveComparison().isEqualTo(before);
        assertThat(rowsOfInodes()).hasSize(2);
        requireSound();
    }

    @Test
    void deletedTrees_leaveNoRows_ofEitherKind() throws IOException {
        tester.must(directory("/d"), directory("/d/e"), content("/d/e/old", "content"));
        raiseLevel();
        tester.must(content("/d/e/new", "content"), deleteAll("/d"), Tester.emptyTrash());
        tester.reclaim();

        assertThat(rowsOfInodes()).isEmpty();
        assertThat(tester.namespace.usage().files()).isZero();
        requireSound();
    }

    @Test
    void aSecondName_embedsAnOldRowUnderBoth() throws IOException {
        tester.must(content("/a", "content"), change("/a", ALL));
        raiseLevel();
        tester.must(Tester.hardLink("/a", "/b"));

        assertThat(rowsOfInodes()).isEmpty();
        assertThat(tester.must(change("/b", MODE)).nlink()).isEqualTo(2);
        assertThat(tester.stat("/a").mode()).isEqualTo(0640);
        requireSound();
    }

    @Test
    void filesWithTwoNames_areMovedExchangedAndReplaced() throws IOException {
        raiseLevel();
        tester.must(content("/a", "a"), content("/x", "x"), directory("/d"));
        tester.must(Tester.hardLink("/a", "/b"));

        tester.must(rename("/b", "/x", RenameMode.EXCHANGE), rename("/x", "/d/b", RenameMode.NOREPLACE));
        assertThat(tester.read("/b")).isEqualTo("x");
        assertThat(tester.read("/d/b")).isEqualTo("a");
        assertThat(tester.stat("/a").nlink()).isEqualTo(2);
        requireSound();

        tester.must(rename("/b", "/d/b", RenameMode.REPLACE));
        assertThat(tester.read("/d/b")).isEqualTo("x");
        assertThat(tester.read("/a")).isEqualTo("a");
        assertThat(tester.stat("/a").nlink()).isEqualTo(1);
        requireSound();
    }

    @Test
    void aLock_holdsForASecondName() {
        raiseLevel();
        tester.must(
                file("/a"),
                Tester.hardLink("/a", "/b"),
                new Command.Lock(path("/a"), "urn:uuid:1", true, false, bytes(""), 60_000));

        assertThat(tester.refused(content("/b", "x")).code()).isEqualTo(ErrorCode.ELOCKED);
        assertThat(tester.refused(change("/a", MODE)).code()).isEqualTo(ErrorCode.ELOCKED);
    }

    @Test
    void twoNumbersAreDistinct_evenIfTheirLowerBitsAreEqual() {
        DistinctNumbers numbers = new DistinctNumbers();
        for (long number = 0; number < 200_000; number += 7) {
            numbers.add(number);
            numbers.add(number + (1L << 40));
        }
        assertThat(numbers.areDistinct()).isTrue();

        numbers.add(7_000);
        assertThat(numbers.areDistinct()).isFalse();
    }
}
