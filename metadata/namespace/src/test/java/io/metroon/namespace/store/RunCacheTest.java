package io.metroon.namespace.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.namespace.run.NotOnHeapException;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.run.Run;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What the cache and the runs remember never changes an answer. */
class RunCacheTest {

    private static final List<Table> TABLES =
            List.of(Table.DENTRY, Table.NAME, Table.LEASE, Table.EXTENT, Table.PIECE, Table.USER);

    /** A removed row, and one for each size that the cache tells apart. */
    private static final int[] VALUE_BYTES = {0, 0, 20, 20, 20, 7_000, 7_000, 13_000, 140_000};

    private static final int READS = 1_000;

    private final NavigableMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);

    static LongStream seeds() {
        return Seeds.of("namespace", Effort.of(2, 50));
    }

    @Tag(Effort.SCALED)
    @ParameterizedTest
    @MethodSource("seeds")
    void lookupsAndScans_agreeWithAMap_whileRunsAreAdded(long seed) {
        Random random = new Random(seed);
        RunCache cache = new RunCache();
        List<Run> runs = new ArrayList<>();
        for (int numbers = 2; numbers < 10; numbers++) {
            runs.add(0, run(random, numbers));
            Layers layers = cache.over(List.copyOf(runs));
            int refused = 0;
            for (int read = 0; read < READS; read++) {
                try {
                    check(read % 2 == 0 ? layers.onHeap() : layers, key(random, numbers + 2), random.nextInt(5));
                } catch (NotOnHeapException e) {
                    assertThat(read).isEven();
                    refused++;
                }
            }
            assertThat(refused).isBetween(1, READS / 2 - 1);
        }
    }

    @Test
    void theRowOfAUserWithManyGroups_isOnTheHeapAfterOneRead() {
        byte[] name = {'a', 'd', 'a'};
        byte[] place = Table.USER.place(name);
        RowTree tree = new RowTree();
        tree.put(place, new byte[5_000]);
        Layers layers =
                new RunCache().over(List.of(new Run(List.of(new Run.Part(tree.version(), place, place, true)))));

        assertThat(layers.get(Table.USER, name)).hasSize(5_000);
        assertThat(layers.onHeap().get(Table.USER, name)).hasSize(5_000);
    }

    @ParameterizedTest
    @CsvSource({"100, true", "3000, false"})
    void newLeaseRows_areKnownToBeAbsent_unlessTheTableIsLarge(int rows, boolean isKnown) {
        RowTree tree = new RowTree();
        LongFunction<byte[]> key = number -> Table.LEASE.tagged('H', number).bytes();
        LongStream.rangeClosed(0, rows).forEach(row -> tree.put(Table.LEASE.place(key.apply(2 * row)), new byte[1]));
        Run.Part part = new Run.Part(
                tree.version(), Table.LEASE.place(key.apply(0)), Table.LEASE.place(key.apply(2L * rows)), true);
        Layers layers = new RunCache().over(List.of(new Run(List.of(part))));

        assertThat(layers.get(Table.LEASE, key.apply(2L * rows))).hasSize(1);
        assertThat(layers.get(Table.LEASE, key.apply(1))).isNull();

        if (isKnown) {
            assertThat(layers.onHeap().get(Table.LEASE, key.apply(3))).isNull();
        } else {
            assertThatThrownBy(() -> layers.onHeap().get(Table.LEASE, key.apply(3)))
                    .isInstanceOf(NotOnHeapException.class);
        }
    }

    private static RowKey.Encoded key(Random random, int numbers) {
        return TABLES.get(random.nextInt(TABLES.size())).keyOf(random.nextInt(numbers), random.nextInt(3));
    }

    private Run run(Random random, int numbers) {
        NavigableMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
        for (int row = 0; row < 15; row++) {
            RowKey.Encoded key = key(random, numbers);
            byte[] value = new byte[VALUE_BYTES[random.nextInt(VALUE_BYTES.length)]];
            random.nextBytes(value);
            rows.put(key.table().place(key.bytes()), value);
        }
        model.putAll(rows);
        model.values().removeIf(value -> value.length == 0);
        RowTree tree = new RowTree();
        rows.forEach(tree::put);
        return new Run(List.of(new Run.Part(tree.version(), rows.firstKey(), rows.lastKey(), true)));
    }

    /** Scans so many rows, or for 0 looks one up. */
    private void check(View view, RowKey.Encoded key, int rows) {
        Table table = key.table();
        byte[] place = table.place(key.bytes());
        if (rows == 0) {
            assertThat(view.get(table, key.bytes())).isEqualTo(model.get(place));
        } else {
            assertThat(view.scan(table, key.bytes(), 0).stream()
                            .limit(rows)
                            .map(Row::value)
                            .map(Arrays::hashCode)
                            .toList())
                    .isEqualTo(model.subMap(place, table.end()).values().stream()
                            .limit(rows)
                            .map(Arrays::hashCode)
                            .toList());
        }
    }
}
