package io.metroon.namespace.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.run.Run;
import io.metroon.namespace.run.SortedRows;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NamespaceStoreTest extends NamespaceStoreContract {
    @Override
    protected RunFiles files() {
        return new MemoryRunFiles();
    }

    @Override
    protected long memoryBytes() {
        return 4_000;
    }

    private static SortedRows run(int bytes) {
        RowTree rows = new RowTree();
        rows.put(new byte[1], new byte[bytes]);
        return rows.version();
    }

    /** Remembers the runs that it has. */
    private static final class CountedRunFiles implements RunFiles {
        private final RunFiles files = new MemoryRunFiles();
        private List<Run> runs = List.of();

        @Override
        public Saved saved() {
            return files.saved();
        }

        @Override
        public SortedRows write(Iterator<Row> rows, BooleanSupplier awaitsRoom) throws IOException {
            return files.write(rows, awaitsRoom);
        }

        @Override
        public void commit(Saved states) {
            runs = states.current().newestFirst();
        }

        @Override
        public void close() {}

        long bytes() {
            return runs.stream().mapToLong(SortedRows::bytes).sum();
        }
    }

    @Test
    void rowsThatComeAndGo_leaveNothingBehind() {
        CountedRunFiles files = new CountedRunFiles();
        try (NamespaceStore store = new NamespaceStore(files, Runnable::run, 4_000)) {
            for (int round = 0; round < 500; round++) {
                for (int i = 0; i < 100; i++) {
                    store.put(Table.DENTRY, new byte[] {(byte) (round >> 8), (byte) round, (byte) i}, new byte[40]);
                }
                store.publish(StateHeader.EMPTY);
                for (int i = 0; i < 100; i++) {
                    store.remove(Table.DENTRY, new byte[] {(byte) (round >> 8), (byte) round, (byte) i});
                }
                store.publish(StateHeader.EMPTY);
            }
            assertThat(files.bytes()).isLessThan(50_000);
        }
    }

    @ParameterizedTest
    @CsvSource({"10,200000", "1000000,25000"})
    void aSmallTree_isWrittenAfterBoundedChanges_laterIfTheyRepeatTheSameRows(int rows, int expected) {
        CountedRunFiles files = new CountedRunFiles();
        try (NamespaceStore store = new NamespaceStore(files, Runnable::run, 1 << 30)) {
            int changes = 0;
            for (; files.runs.isEmpty() && changes < 2 * expected; changes++) {
                store.put(Table.USAGE, ByteWriter.key(changes % rows), ByteWriter.key(changes));
                store.publish(StateHeader.EMPTY);
            }

            assertThat(changes).isBetween(expected - 100, expected + 100);
        }
    }

    @Test
    void runs_areMerged_onceTheNewerOnesHaveAThirdOfTheSize() {
        SortedRows small = run(1_000);
        SortedRows similar = run(2_500);
        SortedRows large = run(50_000);

        assertThat(Runs.similar(List.of(small, similar, large))).containsExactly(small, similar);
        assertThat(Runs.similar(List.of(small, large))).isEmpty();
        assertThat(Runs.similar(List.of(small, large, large))).containsExactly(large, large);
        assertThat(Runs.similar(List.of())).isEmpty();
    }
}
