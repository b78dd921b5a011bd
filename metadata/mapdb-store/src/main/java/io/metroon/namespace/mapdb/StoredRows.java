package io.metroon.namespace.mapdb;

import io.metroon.namespace.run.Row;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** The rows in an open MapDB file, in one of two layouts. Thread-safe. */
sealed interface StoredRows permits BlockTree, TreeMapRows {
    /** The value under a key, or null. */
    byte @Nullable [] get(byte[] key);

    /** The rows from a key on, inclusive. */
    Iterator<Row> scan(byte[] from);
}
