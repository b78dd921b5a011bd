package io.metroon.namespace.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.namespace.dump.DamagedSnapshotException;
import io.metroon.namespace.run.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The tests that a {@link NamespaceStore} must pass with each implementation of {@link RunFiles}. */
public abstract class NamespaceStoreContract {
    private NamespaceStore store;
    private long revision;

    /** A new, empty place for runs. */
    protected abstract RunFiles files() throws Exception;

    /** The memory of the store: so little that most rows are in runs. */
    protected abstract long memoryBytes();

    @BeforeEach
    final void createStore() throws Exception {
        store = new NamespaceStore(files(), Runnable::run, memoryBytes());
    }

    private NamespaceState publish() {
        return store.publish(new StateHeader(++revision, 0, Counters.INITIAL, Digest.ZERO));
    }

    @AfterEach
    final void closeStore() {
        store.close();
    }

    private static byte[] bytes(int... values) {
        byte[] bytes = new byte[values.length];
        for (int i = 0; i < values.length; i++) {
            bytes[i] = (byte) values[i];
        }
        return bytes;
    }

    private List<String> keys(Table table, byte[] from) {
        List<String> keys = new ArrayList<>();
        store.scan(table, from).forEachRemaining(row -> keys.add(Arrays.toString(row.key())));
        return keys;
    }

    @Test
    void get_ofAMissingRow_isNull() {
        assertThat(store.get(Table.DENTRY, bytes(1))).isNull();
    }

    @Test
    void put_returnsThePreviousValue() {
        assertThat(store.put(Table.DENTRY, bytes(1), bytes(10))).isNull();
        assertThat(store.put(Table.DENTRY, bytes(1), bytes(11))).isEqualTo(bytes(10));
        assertThat(store.get(Table.DENTRY, bytes(1))).isEqualTo(bytes(11));
    }

    @Test
    void remove_returnsThePreviousValue() {
        store.put(Table.DENTRY, bytes(1), bytes(10));

        assertThat(store.remove(Table.DENTRY, bytes(1))).isEqualTo(bytes(10));
        assertThat(store.remove(Table.DENTRY, bytes(1))).isNull();
        assertThat(store.get(Table.DENTRY, bytes(1))).isNull();
    }

    @Test
    void tables_areIndependent() {
        store.put(Table.DENTRY, bytes(1), bytes(10));

        assertThat(store.get(Table.INODE, bytes(1))).isNull();
        assertThat(store.scan(Table.INODE, bytes()).hasNext()).isFalse();
    }

    @Test
    void scan_isInUnsignedOrder_shorterKeysFirst() {
        for (byte[] key : List.of(bytes(255), bytes(1), bytes(128, 0), bytes(128), bytes(1, 255), bytes(127))) {
            store.put(Table.DENTRY, key, bytes(0));
        }

        assertThat(keys(Table.DENTRY, bytes()))
                .containsExactly("[1]", "[1, -1]", "[127]", "[-128]", "[-128, 0]", "[-1]");
    }

    @Test
    void scan_startsAtTheKeyOrTheNextAfterIt() {
        IntStream.of(2, 4, 6).forEach(i -> store.put(Table.DENTRY, bytes(i), bytes(i)));

        assertThat(keys(Table.DENTRY, bytes(4))).containsExactly("[4]", "[6]");
        assertThat(keys(Table.DENTRY, bytes(3))).containsExactly("[4]", "[6]");
        assertThat(keys(Table.DENTRY, bytes(7))).isEmpty();
    }

    private static Row row(Table table, byte[] key, byte[] value) {
        return new Row(table.place(key), value);
    }

    @Test
    void loadedRows_canBeChanged() {
        List<Row> rows = IntStream.range(0, 10_000)
                .mapToObj(i -> row(Table.INODE, bytes(i >> 8, i), bytes(1, i)))
                .toList();
        store.load(rows.iterator());
        store.put(Table.INODE, bytes(0, 1, 7), bytes(7));
        store.remove(Table.INODE, bytes(0, 0));

        Iterator<Row> scan = store.scan(Table.INODE, bytes());
        assertThat(scan.next().key()).isEqualTo(bytes(0, 1));
        assertThat(scan.next().key()).isEqualTo(bytes(0, 1, 7));
        assertThat(keys(Table.INODE, bytes())).hasSize(10_000);
    }

    @Test
    void load_ofNothing_leavesAUsableStore() {
        store.load(List.<Row>of().iterator());
        store.put(Table.INODE, bytes(1), bytes(1));

        assertThat(keys(Table.INODE, bytes())).containsExactly("[1]");
    }

    @Test
    void load_intoAStoreThatIsNotEmpty_isRefused() {
        store.put(Table.INODE, bytes(1), bytes(1));

        assertThatThrownBy(() -> store.load(List.<Row>of().iterator())).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void load_thatFailsMidway_canBeClearedAndRepeated() {
        Iterator<Row> failing = new Iterator<>() {
            private int next;

            @Override
            public boolean hasNext() {
                return true;
            }

            @Override
            public Row next() {
                if (next == 1000) {
                    throw new DamagedSnapshotException("row 1000", "failure of the test");
                }
                return row(Table.INODE, bytes(next >> 8, next++), bytes(1));
            }
        };

        assertThatThrownBy(() -> store.load(failing)).isInstanceOf(DamagedSnapshotException.class);
        store.clear();
        assertThat(keys(Table.INODE, bytes())).isEmpty();
        store.load(List.of(row(Table.INODE, bytes(1), bytes(1))).iterator());
        assertThat(keys(Table.INODE, bytes())).containsExactly("[1]");
    }

    @Test
    void rollback_undoesEverythingSinceTheSavepoint() {
        store.put(Table.INODE, bytes(1), bytes(1));
        store.put(Table.INODE, bytes(2), bytes(2));
        store.savepoint();
        store.put(Table.INODE, bytes(1), bytes(9));
        store.remove(Table.INODE, bytes(2));
        store.put(Table.INODE, bytes(3), bytes(3));
        store.rollback();

        assertThat(store.get(Table.INODE, bytes(1))).isEqualTo(bytes(1));
        assertThat(keys(Table.INODE, bytes())).containsExactly("[1]", "[2]");
    }

    @Test
    void aQueue_thatIsFilledAndEmptied_showsItsFirstRow() {
        for (int i = 0; i < 5_000; i++) {
            store.put(Table.EXPIRY, bytes(i >> 8, i), bytes(1));
            publish();
        }
        for (int i = 0; i < 5_000; i++) {
            store.savepoint();
            assertThat(store.scan(Table.EXPIRY, bytes()).next().key()).isEqualTo(bytes(i >> 8, i));
            store.remove(Table.EXPIRY, bytes(i >> 8, i));
            if (i % 100 == 99) {
                store.rollback();
                assertThat(store.scan(Table.EXPIRY, bytes()).next().key()).isEqualTo(bytes(i >> 8, i));
                store.remove(Table.EXPIRY, bytes(i >> 8, i));
            }
            publish();
        }
        assertThat(store.scan(Table.EXPIRY, bytes()).hasNext()).isFalse();
        store.put(Table.EXPIRY, bytes(1, 1), bytes(1));
        assertThat(store.scan(Table.EXPIRY, bytes()).next().key()).isEqualTo(bytes(1, 1));
    }

    @Test
    void largeValues_areReadBack() {
        for (Table table : Table.values()) {
            byte[] large = new byte[200_000];
            new Random(table.code()).nextBytes(large);
            store.put(table, bytes(1), large);
            publish();
            publish();

            assertThat(store.get(table, bytes(1))).isEqualTo(large);
            assertThat(store.scan(table, bytes()).next().value()).isEqualTo(large);
        }
    }

    /** Few different bytes and many zeros, so that keys share their beginnings as numbers of inodes do. */
    private static byte[] similarKey(Random random) {
        byte[] alphabet = {0, 0, 0, 0, 0, 1, 0x0F, 0x10, (byte) 0x80, -1};
        byte[] key = new byte[1 + random.nextInt(20)];
        for (int at = random.nextInt(key.length); at < key.length; at++) {
            key[at] = alphabet[random.nextInt(alphabet.length)];
        }
        return key;
    }

    @Test
    void randomChanges_haveTheEffectOfASortedMap() {
        Random random = new Random(42);
        TreeMap<byte[], byte[]> expected = new TreeMap<>(Arrays::compareUnsigned);
        for (int i = 0; i < 20_000; i++) {
            byte[] key = similarKey(random);
            byte[] value = new byte[1 + random.nextInt(40)];
            random.nextBytes(value);
            value[0] = 1;
            boolean put = random.nextInt(3) > 0;
            byte[] before = put ? store.put(Table.DENTRY, key, value) : store.remove(Table.DENTRY, key);
            assertThat(before).isEqualTo(put ? expected.put(key, value) : expected.remove(key));
            if (random.nextInt(5) == 0) {
                publish();
            }
        }

        Iterator<Row> rows = store.scan(Table.DENTRY, bytes());
        expected.forEach((key, value) -> {
            Row row = rows.next();
            assertThat(row.key()).isEqualTo(key);
            assertThat(row.value()).isEqualTo(value);
        });
        assertThat(rows.hasNext()).isFalse();
    }

    @Test
    void publishedStates_neverChange() {
        List<NamespaceState> states = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            store.put(Table.DENTRY, bytes(i % 100), bytes(1, i >> 8, i));
            states.add(publish());
        }
        for (int i = 100; i < 2_000; i++) {
            assertThat(states.get(i).view().get(Table.DENTRY, bytes(i % 100))).isEqualTo(bytes(1, i >> 8, i));
            assertThat(states.get(i).view().get(Table.DENTRY, bytes((i + 1) % 100)))
                    .isEqualTo(bytes(1, (i - 99) >> 8, i - 99));
        }
    }
}
