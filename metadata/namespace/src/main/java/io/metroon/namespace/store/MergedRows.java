package io.metroon.namespace.store;

import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The rows of several layers in one order. Of rows with equal keys the newest layer's counts. */
final class MergedRows extends Lookahead<Row> {
    private final Layer[] newestFirst;
    private final Predicate<byte[]> keepsRemoved;
    private int removedRows;

    private static final class Layer extends Lookahead<Row> {
        private final Iterator<Row> rows;

        Layer(Iterator<Row> rows) {
            this.rows = rows;
        }

        @Override
        protected @Nullable Row advance() {
            return rows.hasNext() ? rows.next() : null;
        }
    }

    /** With {@code keepsRemoved} the result can hide rows of older layers. */
    MergedRows(List<? extends SortedRows> newestFirst, byte[] from, boolean keepsRemoved) {
        this(newestFirst, from, key -> keepsRemoved);
    }

    /** The same with only some of the removed rows, by key. */
    MergedRows(List<? extends SortedRows> newestFirst, byte[] from, Predicate<byte[]> keepsRemoved) {
        this.newestFirst =
                newestFirst.stream().map(layer -> new Layer(layer.scan(from))).toArray(Layer[]::new);
        this.keepsRemoved = keepsRemoved;
    }

    /** The removed rows passed so far. */
    int removedRows() {
        return removedRows;
    }

    @Override
    protected @Nullable Row advance() {
        while (true) {
            Row next = takeLowest();
            if (next == null || next.value().length > 0 || keepsRemoved.test(next.key())) {
                return next;
            }
            removedRows++;
        }
    }

    private @Nullable Row takeLowest() {
        Row lowest = null;
        int holder = 0;
        for (int i = 0; i < newestFirst.length; i++) {
            Row row = newestFirst[i].peek();
            if (row != null) {
                int order = lowest == null ? -1 : Arrays.compareUnsigned(row.key(), lowest.key());
                if (order < 0) {
                    lowest = row;
                    holder = i;
                } else if (order == 0) {
                    newestFirst[i].next();
                }
            }
        }
        if (lowest != null) {
            newestFirst[holder].next();
        }
        return lowest;
    }
}
