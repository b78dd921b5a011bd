package io.metroon.namespace.store;

import io.metroon.namespace.run.Lookahead;
import io.metroon.namespace.run.Row;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** A view that throws {@link OverBudgetException} after a number of rows, for reads that {@link Rows} must not count. Not thread-safe. */
public final class BoundedView implements View {
    private final View view;
    private long rowsLeft;

    public BoundedView(View view, long rowsMax) {
        this.view = view;
        rowsLeft = rowsMax;
    }

    private void count() {
        if (--rowsLeft < 0) {
            throw new OverBudgetException();
        }
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        count();
        return view.get(table, key);
    }

    @Override
    public Iterator<Row> scan(Table table, byte[] from) {
        return scan(table, from, 0);
    }

    @Override
    public Lookahead<Row> scan(Table table, byte[] from, int prefixBytes) {
        Lookahead<Row> rows = view.scan(table, from, prefixBytes);
        return new Lookahead<>() {
            @Override
            protected @Nullable Row advance() {
                count();
                return rows.hasNext() ? rows.next() : null;
            }
        };
    }
}
