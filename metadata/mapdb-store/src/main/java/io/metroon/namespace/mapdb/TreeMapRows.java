package io.metroon.namespace.mapdb;

import io.metroon.namespace.run.Lookahead;
import io.metroon.namespace.run.Row;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.mapdb.BTreeMap;
import org.mapdb.DB;
import org.mapdb.Serializer;

/**
 * Rows in a {@link BTreeMap}, with large values in records of their own. A store of the second release may have such runs, until merges
 * replace them.
 */
final class TreeMapRows implements StoredRows {
    /** Begins a reference to a large value. No row begins with it, since its first byte is a format. */
    private static final byte REFERENCE = 0;

    private final BTreeMap<byte[], byte[]> rows;

    TreeMapRows(DB db) {
        rows = db.treeMap("rows", Serializer.BYTE_ARRAY, Serializer.BYTE_ARRAY).open();
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        byte[] stored = rows.get(key);
        return stored == null ? null : value(stored);
    }

    private byte[] value(byte[] stored) {
        return stored.length == 0 || stored[0] != REFERENCE
                ? stored
                : Objects.requireNonNull(
                        rows.getStore().get(ByteBuffer.wrap(stored).getLong(1), Serializer.BYTE_ARRAY));
    }

    @Override
    public Iterator<Row> scan(byte[] from) {
        Iterator<Map.Entry<byte[], byte[]>> entries = rows.entryIterator(from, true, null, false);
        return new Lookahead<>() {
            @Override
            protected @Nullable Row advance() {
                Map.Entry<byte[], byte[]> entry = entries.hasNext() ? entries.next() : null;
                return entry == null ? null : new Row(entry.getKey(), value(entry.getValue()));
            }
        };
    }
}
