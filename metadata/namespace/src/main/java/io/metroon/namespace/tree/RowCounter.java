package io.metroon.namespace.tree;

import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;

/** The numbers in {@link Table#COUNTER}. One that is 0 has no row. */
enum RowCounter {
    USERS('U'),
    TOKENS('T'),
    /** How many inode numbers were set aside for large restores. */
    RESTORED_NUMBERS('R');

    private final char code;

    RowCounter(char code) {
        this.code = code;
    }

    byte[] key() {
        return new byte[] {(byte) code};
    }

    long of(View view) {
        byte[] value = view.get(Table.COUNTER, key());
        return value == null ? 0 : RowFormat.payload(value).int64();
    }

    void add(Rows rows, long difference) {
        long sum = of(rows) + difference;
        if (sum == 0) {
            rows.remove(Table.COUNTER, key());
        } else {
            rows.put(Table.COUNTER, key(), RowFormat.of(rows.revision(), ByteWriter.key(sum)));
        }
    }
}
