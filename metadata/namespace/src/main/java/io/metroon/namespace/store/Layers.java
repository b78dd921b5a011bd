package io.metroon.namespace.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The rows of all tables at one moment, in layers that never change. Others with the same rows may replace them. */
final class Layers implements View {
    private volatile List<SortedRows> newestFirst;
    private final EmptyRanges empty;

    Layers(List<SortedRows> newestFirst, EmptyRanges empty) {
        this.newestFirst = newestFirst;
        this.empty = empty;
    }

    /** Reads from layers with the same rows from now on, so that the files of the present ones can be freed. */
    void moveTo(Layers same) {
        newestFirst = same.newestFirst;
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
        return scan(table, from, 0);
    }

    @Override
    public TableScan scan(Table table, byte[] from, int prefixBytes) {
        byte[] start = table.place(from);
        // A removed row behind the range ends the scan too. Otherwise it would pass all of them.
        Predicate<byte[]> behind = place -> !beginAlike(place, start, 1 + prefixBytes);
        return new TableScan(table, new MergedRows(newestFirst, empty.skip(start), behind), behind);
    }

    static boolean beginAlike(byte[] key, byte[] other, int bytes) {
        return key.length >= bytes && Arrays.equals(key, 0, bytes, other, 0, bytes);
    }

    /** Rows of one table, without the table's code in their keys. */
    static final class TableScan extends Lookahead<Row> {
        private final Table table;
        private final MergedRows rows;
        private final Predicate<byte[]> behind;

        private TableScan(Table table, MergedRows rows, Predicate<byte[]> behind) {
            this.table = table;
            this.rows = rows;
            this.behind = behind;
        }

        @Override
        protected @Nullable Row advance() {
            Row row = rows.peek();
            if (row == null || behind.test(row.key())) {
                return null;
            }
            rows.next();
            return new Row(Table.key(row.key()), row.value());
        }

        /** The first place that may have a row. Only before the first row is taken. */
        byte[] firstPlace() {
            Row first = rows.peek();
            return first == null || !table.hasPlace(first.key()) ? table.end() : first.key();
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
