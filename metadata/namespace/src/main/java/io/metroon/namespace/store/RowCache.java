package io.metroon.namespace.store;

import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.run.Row;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The current values of rows that were used lately, since most commands pass the same directories. A row replaces the one with the same
 * hash. Takes at most 0.6 MiB. Not thread-safe.
 */
final class RowCache {
    private static final int BITS = 10;
    private static final int ROW_BYTES_MAX = 512;
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private final @Nullable Row[] rows = new Row[1 << BITS];

    private static int slot(byte[] key) {
        return slot(key, BITS);
    }

    /** A hash of so many bits. */
    static int slot(byte[] key, int bits) {
        if (key.length < Long.BYTES) {
            return Arrays.hashCode(key) & ((1 << bits) - 1);
        }
        long hash = ByteWriter.int64At(key, key.length - Long.BYTES) * GOLDEN_RATIO;
        for (int at = 0; at + Long.BYTES < key.length; at += Long.BYTES) {
            hash = (Long.rotateLeft(hash, 29) ^ ByteWriter.int64At(key, at)) * GOLDEN_RATIO;
        }
        return (int) (hash >>> (Long.SIZE - bits));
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
