package io.metroon.namespace.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.run.Row;
import io.metroon.namespace.run.Run;
import io.metroon.namespace.run.SortedRows;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What a lookup reads of a run's files. */
class RunTest {
    private int reads;

    @Test
    void aTableWithoutRows_isReadOnce_andOneWithOnlyARemovedRowStillHidesIt() {
        byte[] name = {7};
        byte[] first = Table.DENTRY.place(name);
        byte[] last = Table.USAGE.place(name);
        RowTree tree = new RowTree();
        tree.put(first, name);
        tree.put(Table.LOCK.place(name), new byte[0]);
        tree.put(last, name);
        Run run = new Run(List.of(new Run.Part(counted(tree.version()), first, last, true)));

        for (byte key = 0; key < 100; key++) {
            assertThat(run.get(Table.LEASE.place(new byte[] {key}))).isNull();
        }

        assertThat(reads).isOne();
        assertThat(run.get(Table.LOCK.place(name))).isEmpty();
        assertThat(run.get(first)).isEqualTo(name);
        assertThat(run.get(last)).isEqualTo(name);
    }

    @Test
    void whatIsBehindTheLastRowOfATable_isReadOnce() {
        byte[] first = Table.NAME.place(new byte[] {7});
        byte[] last = Table.USAGE.place(new byte[] {7});
        RowTree tree = new RowTree();
        tree.put(first, first);
        tree.put(last, last);
        Layers run = new Layers(
                List.of(new Run(List.of(new Run.Part(counted(tree.version()), first, last, false)))), EmptyRanges.NONE);
        assertThat(run.scan(Table.NAME, new byte[] {8}, 1).peek()).isNull();
        int before = reads;

        for (byte key = 9; key < 100; key++) {
            assertThat(run.scan(Table.NAME, new byte[] {key}, 1).peek()).isNull();
            assertThat(run.get(Table.NAME, new byte[] {key})).isNull();
        }

        assertThat(reads).isEqualTo(before);
        assertThat(run.scan(Table.NAME, new byte[] {7}, 1).next().value()).isEqualTo(first);
    }

    @Test
    void missingNames_costOneLookForTheEndOfTheirTable_forEachDirectory() {
        byte[] first = Table.DENTRY.place(Table.DENTRY.keyOf(1, 0).bytes());
        byte[] last = Table.USAGE.place(new byte[] {7});
        RowTree tree = new RowTree();
        tree.put(first, first);
        tree.put(last, last);
        Layers run = new RunCache()
                .over(List.of(new Run(List.of(new Run.Part(counted(tree.version()), first, last, false)))));

        for (int directory = 1; directory <= 10; directory++) {
            for (int name = 1; name <= 100; name++) {
                assertThat(run.get(Table.DENTRY.place(
                                Table.DENTRY.keyOf(directory, name).bytes())))
                        .isNull();
            }
        }

        assertThat(reads).as("the first directory's names, and a few looks").isBetween(100, 104);
    }

    private SortedRows counted(SortedRows rows) {
        return new SortedRows() {
            @Override
            public byte @Nullable [] get(byte[] key) {
                reads++;
                return rows.get(key);
            }

            @Override
            public Iterator<Row> scan(byte[] from) {
                reads++;
                return rows.scan(from);
            }

            @Override
            public long bytes() {
                return rows.bytes();
            }
        };
    }
}
