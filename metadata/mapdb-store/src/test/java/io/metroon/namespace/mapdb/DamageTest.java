package io.metroon.namespace.mapdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.namespace.store.DamagedStoreException;
import io.metroon.namespace.store.Digest;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.StateHeader;
import io.metroon.namespace.store.Table;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files that change or vanish under a store, and the space that it gives back. */
class DamageTest {
    private static final int ROWS = 5_000;
    private static final Table TABLE = Table.CHUNK;

    @TempDir
    Path directory;

    private final List<String> reports = new ArrayList<>();
    private MapDbRunFiles files;
    private NamespaceStore store;
    private NamespaceState state;

    @BeforeEach
    void fill() {
        open();
        for (int row = 0; row < ROWS; row++) {
            store.put(TABLE, key(row), value(row));
        }
        keep(1);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private void open() {
        files = MapDbRunFiles.open(directory, failure -> false, reports::add);
        store = new NamespaceStore(files, Runnable::run, Long.MAX_VALUE);
    }

    private void keep(long revision) {
        state = store.publish(new StateHeader(revision, 0, StateHeader.EMPTY.counters(), Digest.ZERO));
        store.keep().join();
        store.keep().join(); // drops the rows in memory
    }

    private static byte[] key(int row) {
        return ("key " + (100_000 + row)).getBytes(StandardCharsets.US_ASCII);
    }

    private static byte[] value(int row) {
        return ("<" + row + ">").repeat(300).getBytes(StandardCharsets.US_ASCII);
    }

    private void readAll() {
        for (int row = 0; row < ROWS; row++) {
            assertThat(Arrays.equals(state.view().get(TABLE, key(row)), value(row)))
                    .as("row %d", row)
                    .isTrue();
        }
    }

    /** Flips a bit of the first place with these bytes. */
    static void flip(Path file, byte[] bytes) throws IOException {
        int at = Files.readString(file, StandardCharsets.ISO_8859_1)
                .indexOf(new String(bytes, StandardCharsets.ISO_8859_1));
        flip(file, at + bytes.length / 2, 1);
    }

    private static void flip(Path file, long at, int bits) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.seek(at);
            int before = open.read();
            open.seek(at);
            open.write(before ^ bits);
        }
    }

    private Map<String, Integer> contents() throws IOException {
        Map<String, Integer> contents = new TreeMap<>();
        try (Stream<Path> all = Files.list(directory)) {
            for (Path file : all.toList()) {
                contents.put(String.valueOf(file.getFileName()), Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return contents;
    }

    @Test
    void aBitThatFlipsAfterItsFirstRead_isNeverServed() throws IOException {
        readAll();
        flip(directory.resolve("1.run"), value(50));

        assertThatThrownBy(this::readAll).isInstanceOf(DamagedStoreException.class);
        assertThatThrownBy(() -> state.view().scan(TABLE, key(0)).forEachRemaining(row -> {}))
                .isInstanceOf(DamagedStoreException.class);
        assertThat(reports).singleElement().asString().contains("1.run is damaged");
        assertThat(directory.resolve("1.run.damaged")).exists();
    }

    @Test
    void aFlipAnywhere_evenInMapDbsIndex_givesTheRightRowsOrAnError() throws IOException {
        readAll();
        Path link = Files.createLink(directory.resolve("same"), directory.resolve("1.run"));
        Random random = new Random(1);
        int found = 0;
        for (int round = 0; round < 30; round++) {
            long at = random.nextLong(round % 2 == 0 ? 50_000 : Files.size(link));
            int bits = 1 + random.nextInt(255);
            flip(link, at, bits);
            try {
                readAll();
            } catch (DamagedStoreException e) {
                found++;
            }
            flip(link, at, bits);
        }
        assertThat(found).isGreaterThan(10);
    }

    @Test
    void aMerge_givesDamageNoNewChecksum() throws IOException {
        readAll();
        flip(directory.resolve("1.run"), value(50));

        // Without a new row in its range, the file would not be read.
        store.put(TABLE, key(ROWS - 1), value(0));
        for (int row = ROWS; row < 2 * ROWS; row++) {
            store.put(TABLE, key(row), value(row));
        }
        keep(2);

        assertThat(reports).hasSize(1);
        assertThatThrownBy(this::readAll).isInstanceOf(DamagedStoreException.class);
    }

    @Test
    void aPageThatCannotBeRead_isDamage_andLeavesNoErrorBehind() throws IOException {
        for (int round = 0; round < 10; round++) {
            readAll(); // compiled code learns of such a page later than the interpreter
        }
        try (RandomAccessFile open =
                new RandomAccessFile(directory.resolve("1.run").toFile(), "rw")) {
            open.setLength(2 << 20);
        }

        for (int round = 0; round < 2_000; round++) {
            assertThatThrownBy(() -> state.view().get(TABLE, key(ROWS - 10))).isInstanceOf(DamagedStoreException.class);
        }
        assertThat(reports).singleElement().asString().contains("a page can't be read");
    }

    @Test
    void aScrub_findsWhatNobodyReads_andMendsTheManifest() throws IOException {
        Map<String, Integer> whole = contents();
        flip(directory.resolve(Manifest.COPY), 40, 1);
        assertThat(files.scrub(() -> {})).isEmpty();
        assertThat(contents()).isEqualTo(whole);

        flip(directory.resolve("1.run"), value(50));
        assertThat(files.scrub(() -> {})).get().asString().contains("1.run is damaged");
        Files.delete(directory.resolve("1.run"));
        assertThat(files.scrub(() -> {})).get().asString().contains("missing");
    }

    @ParameterizedTest
    @ValueSource(strings = {Manifest.FILE, Manifest.COPY})
    void oneFileOfTheManifest_isEnough(String name) throws IOException {
        store.close();
        Map<String, Integer> whole = contents();
        flip(directory.resolve(name), 40, 1);

        open();
        files.release();

        assertThat(store.reopened()).isPresent();
        assertThat(contents()).isEqualTo(whole);
    }

    @Test
    void withoutAManifest_theRunsStay_alsoWhenOthersAreWritten() throws IOException {
        store.close();
        Integer run = contents().get("1.run");
        flip(directory.resolve(Manifest.FILE), 40, 1);
        Files.delete(directory.resolve(Manifest.COPY));

        for (int start = 0; start < 2; start++) {
            open();
            store.put(TABLE, key(start), value(start));
            keep(1 + start);
            assertThat(contents()).containsEntry("1.run", run).containsKey("manifest.damaged");
            store.close();
        }

        open();
        files.deleteLeftovers();
        assertThat(contents()).doesNotContainKeys("1.run", "manifest.damaged");
    }

    @Test
    void aStartThatIsRefused_changesNothing() throws IOException {
        store.close();
        Map<String, Integer> before = contents();

        open();
        files.hold();
        store.retain(revision -> false);
        store.clear();
        store.put(TABLE, key(1), value(2));
        keep(2);
        store.close();

        assertThat(contents()).isEqualTo(before);
    }

    @Test
    void compacting_freesRemovedRows_ifTheRestFits() {
        for (int row = 100; row < ROWS; row++) {
            store.remove(TABLE, key(row));
        }
        keep(2);
        store.retain(revision -> revision == 2);

        assertThat(store.compact(1_000)).isTrue();
        assertThat(directory.resolve("1.run")).exists();

        assertThat(store.compact(1 << 20)).isTrue();
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("lock", "manifest", "manifest.copy", "3.run");
        assertThat(store.kept().get(0).state().view().scan(TABLE, key(0)))
                .toIterable()
                .hasSize(100);
    }
}
