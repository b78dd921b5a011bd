package io.metroon.namespace.store;

import io.metroon.namespace.run.MergedRows;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.run.Run;
import io.metroon.namespace.run.SortedRows;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * All rows that some runs have in the tables of leases and names, if these are few. Each open and close asks for a dozen new keys there, which no
 * cache of single rows knows to be absent. Takes at most 256 KiB. Thread-safe.
 */
final class WholeTables {
    /** Removed rows count too, since they are read. */
    private static final int TABLE_BYTES_MAX = 128 << 10;

    private static final Read TOO_LARGE = new Read(null);

    private final List<Run> newestFirst;
    private final AtomicReferenceArray<@Nullable Read> tables = new AtomicReferenceArray<>(2);

    private record Read(@Nullable SortedRows rows) {}

    WholeTables(List<Run> newestFirst) {
        this.newestFirst = newestFirst;
    }

    /** The table of a place, if it is here. The first call that may read files brings it. */
    @Nullable SortedRows of(byte[] place, boolean readsFiles) {
        boolean isOfLeases = Table.LEASE.hasPlace(place);
        if (!isOfLeases && !Table.NAME.hasPlace(place)) {
            return null;
        }
        int index = isOfLeases ? 0 : 1;
        Read table = tables.get(index);
        if (table == null && readsFiles) {
            table = read(isOfLeases ? Table.LEASE : Table.NAME);
            tables.set(index, table);
        }
        return table == null ? null : table.rows();
    }

    private Read read(Table table) {
        byte[] start = table.place(new byte[0]);
        MergedRows rows = new MergedRows(newestFirst, run -> run.scanTable(start), removed -> true);
        RowTree tree = new RowTree();
        while (rows.hasNext()) {
            Row row = rows.next();
            if (!table.hasPlace(row.key())) {
                break;
            }
            tree.put(row.key(), row.value());
            if (tree.bytes() > TABLE_BYTES_MAX) {
                return TOO_LARGE;
            }
        }
        return new Read(tree.version());
    }
}
