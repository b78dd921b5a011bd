package io.metroon.namespace.store;

import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** The rows of the replicated tables at one revision. */
public interface View {
    byte @Nullable [] get(Table table, byte[] key);

    /** The rows from a key on, inclusive, in unsigned order of keys. */
    Iterator<Row> scan(Table table, byte[] from);

    /**
     * Only those whose keys begin with the same bytes, such as the names of one directory. A store doesn't pass the removed rows behind
     * them, of which there may be millions.
     */
    default Lookahead<Row> scan(Table table, byte[] from, int prefixBytes) {
        Iterator<Row> rows = scan(table, from);
        return new Lookahead<>() {
            @Override
            protected @Nullable Row advance() {
                Row row = rows.hasNext() ? rows.next() : null;
                return row != null && Layers.beginAlike(row.key(), from, prefixBytes) ? row : null;
            }
        };
    }
}
