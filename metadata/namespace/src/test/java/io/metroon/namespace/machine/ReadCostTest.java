package io.metroon.namespace.machine;

import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.take;
import static io.metroon.namespace.restore.RollbackTest.back;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.restore.LargeRestoreTest;
import io.metroon.namespace.run.Lookahead;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.run.SortedRows;
import io.metroon.namespace.store.MemoryRunFiles;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.RunFiles;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import java.util.Iterator;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How many rows a read touches. */
@Tag("full")
@Tag("budgets")
class ReadCostTest {
    private int scanned;

    private final class CountedRun implements SortedRows {
        private final SortedRows run;

        CountedRun(SortedRows run) {
            this.run = run;
        }

        @Override
        public byte @Nullable [] get(byte[] key) {
            return run.get(key);
        }

        @Override
        public Iterator<Row> scan(byte[] from) {
            Iterator<Row> rows = run.scan(from);
            return new Lookahead<>() {
                @Override
                protected @Nullable Row advance() {
                    scanned++;
                    return rows.hasNext() ? rows.next() : null;
                }
            };
        }

        @Override
        public long bytes() {
            return run.bytes();
        }
    }

    private final class CountedRuns implements RunFiles {
        @Override
        public Saved saved() {
            return Saved.NOTHING;
        }

        @Override
        public SortedRows write(Iterator<Row> rows, BooleanSupplier awaitsRoom) {
            return new CountedRun(new MemoryRunFiles().write(rows, awaitsRoom));
        }

        @Override
        public void commit(Saved states) {}

        @Override
        public void close() {}
    }

    /** Removed rows stay in the runs until these are merged. */
    @Test
    void aListing_doesNotPassTheRemovedRowsOfTheNextDirectory() {
        Tester tester = new Tester(new NamespaceStore(new CountedRuns(), Runnable::run, 1 << 20), Limits.DEFAULT);
        tester.must(directory("/small"), file("/small/f"), directory("/deleted"), directory("/large"));
        for (int i = 0; i < 20_000; i++) {
            tester.run(file((i < 1_000 ? "/deleted/" : "/large/") + i));
        }
        tester.must(take("/small", "s"), Tester.deleteAll("/deleted"), Tester.emptyTrash());
        tester.reclaim();
        scanned = 0;

        assertThat(tester.names("/small")).containsExactly("f");
        assertThat(tester.names("/small/.snapshot/s")).containsExactly("f");

        assertThat(scanned).isBetween(1, 50);
    }

    @Test
    void theHeadOfAQueue_isFoundWithoutPassingAllThatWasTaken_whetherOrNotItChanges() {
        Tester tester = new Tester(new NamespaceStore(new CountedRuns(), Runnable::run, 1 << 20), Limits.DEFAULT);
        tester.must(directory("/q"));
        for (int i = 100_000; i < 130_000; i++) {
            tester.run(file("/q/" + i));
        }
        for (int i = 100_000; i < 106_000; i++) {
            tester.run(Tester.delete("/q/" + i));
        }
        Supplier<String> head = () -> {
            scanned = 0;
            return ((Reply.Listed) tester.ask(new Query.GetPage(path("/q"), 1, null, null)))
                    .entries()
                    .get(0)
                    .name()
                    .toString();
        };
        assertThat(head.get()).isEqualTo("106000");
        assertThat(scanned).as("the control").isGreaterThan(500);

        assertThat(head.get()).isEqualTo("106000");
        assertThat(scanned).isLessThan(200);
        for (int i = 106_000; i < 106_010; i++) {
            tester.run(Tester.delete("/q/" + i));
        }
        assertThat(head.get()).isEqualTo("106010");
        assertThat(scanned).isLessThan(200);
        tester.run(file("/q/103000"));
        assertThat(head.get()).isEqualTo("103000");
    }

    @Test
    void aDeepPathBelowAnUnwrittenRollback_costsAFewLookupsForEachName() {
        Tester tester = new Tester(LargeRestoreTest.LIMITS);
        String deep = "/n".repeat(FilePath.DEPTH_MAX);
        for (int end = 2; end <= deep.length(); end += 2) {
            tester.must(directory(deep.substring(0, end)));
        }
        tester.must(take(deep, "own"), take("/", "s"), file("/a"), file("/b"), file("/c"), back("/", "s", "undo"));
        Query stat = new Query.GetStat(path(deep), true, true);

        assertThat(lookups(tester, stat)).isLessThan(20 * FilePath.DEPTH_MAX);
    }

    /** How many rows a query that succeeds looks up by their keys. */
    static int lookups(Tester tester, Query query) {
        NamespaceState state = tester.namespace.state();
        AtomicInteger lookups = new AtomicInteger();
        View counted = new View() {
            @Override
            public byte @Nullable [] get(Table table, byte[] key) {
                lookups.incrementAndGet();
                return state.view().get(table, key);
            }

            @Override
            public Iterator<Row> scan(Table table, byte[] from) {
                return state.view().scan(table, from);
            }
        };
        Reply reply = tester.namespace
                .query(query, new NamespaceState(state.head(), counted, state.changes()))
                .reply();
        assertThat(reply).isNotInstanceOf(Refusal.class);
        return lookups.get();
    }
}
