package io.metroon.namespace.store;

import io.metroon.namespace.run.Row;
import io.metroon.namespace.run.SortedRows;
import java.util.Iterator;
import java.util.function.BooleanSupplier;

/** Keeps runs on the heap, for tests, simulation and benchmarks. Nothing survives. */
public final class MemoryRunFiles implements RunFiles {
    @Override
    public Saved saved() {
        return Saved.NOTHING;
    }

    /** Small, so that small tests have runs of several files. */
    @Override
    public long fileBytes() {
        return 4 << 10;
    }

    @Override
    public SortedRows write(Iterator<Row> rows, BooleanSupplier awaitsRoom) {
        RowTree run = new RowTree();
        rows.forEachRemaining(row -> run.put(row.key(), row.value()));
        return run.version();
    }

    @Override
    public void commit(Saved states) {}

    @Override
    public void close() {}
}
