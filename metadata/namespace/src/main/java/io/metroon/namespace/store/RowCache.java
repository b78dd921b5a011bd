package io.metroon.namespace.store;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The current values of rows that were used lately, since most commands pass the same directories. A row replaces the one with the same
 * hash. Takes at most 0.6 MiB. Not thread-safe.
 */
final class RowCache {
    private static final int BITS = 10;
    private static final int ROW_BYTES_MAX = 512;

    private final @Nullable Row[] rows = new Row[1 << BITS];

    private static int slot(byte[] key) {
        return (Arrays.hashCode(key) * 0x9E3779B9) >>> (Integer.SIZE - BITS);
    }

    /** The value; empty if the row is known to be absent, null if nothing is known. */
    byte @Nullable [] get(byte[] key) {
        Row row = rows[slot(key)];
        return row != null && Arrays.equals(row.key(), key) ? row.value() : null;
    }

    void put(byte[] key, byte[] value) {
        rows[slot(key)] = key.length + value.length <= ROW_BYTES_MAX ? new Row(key, value) : null;
    }

    void remove(byte[] key) {
        rows[slot(key)] = null;
    }

    void clear() {
        Arrays.fill(rows, null);
    }
}
