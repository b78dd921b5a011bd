package io.metroon.namespace.store;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rows of all tables at one moment, in layers that never change. */
final class Layers implements View {
    private final List<SortedRows> newestFirst;
    private final EmptyRanges empty;

    Layers(List<SortedRows> newestFirst, EmptyRanges empty) {
        this.newestFirst = newestFirst;
        this.empty = empty;
    }

    /** The same rows under a newer layer. */
    Layers under(SortedRows newest, EmptyRanges known) {
        List<SortedRows> layers = new ArrayList<>(newestFirst.size() + 1);
        layers.add(newest);
        layers.addAll(newestFirst);
        return new Layers(layers, known);
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        return get(table.place(key));
    }

    byte @Nullable [] get(byte[] place) {
        for (SortedRows layer : newestFirst) {
            byte[] value = layer.get(place);
            if (value != null) {
                return value.length == 0 ? null : value;
            }
        }
        return null;
    }

    @Override
    public TableScan scan(Table table, byte[] from) {
        // A removed row of a later table ends the scan too. Otherwise it would pass all of them.
        return new TableScan(
                table, new MergedRows(newestFirst, empty.skip(table.place(from)), key -> !table.hasPlace(key)));
    }

    /** The rows of one table, without the table's code in their keys. */
    static final class TableScan extends Lookahead<Row> {
        private final Table table;
        private final MergedRows rows;

        private TableScan(Table table, MergedRows rows) {
            this.table = table;
            this.rows = rows;
        }

        @Override
        protected @Nullable Row advance() {
            Row row = rows.peek();
            if (row == null || !table.hasPlace(row.key())) {
                return null;
            }
            rows.next();
            return new Row(Table.key(row.key()), row.value());
        }

        /** The removed rows that it has passed. */
        int removedRows() {
            return rows.removedRows();
        }
    }

    boolean isEmpty() {
        return !new MergedRows(newestFirst, new byte[0], false).hasNext();
    }
}
