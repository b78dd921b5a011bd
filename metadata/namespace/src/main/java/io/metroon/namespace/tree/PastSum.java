package io.metroon.namespace.tree;

import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;

/**
 * The row of {@link Table#PAST_SUM}: the versions of entries that snapshots keep, and the size of their content.
 *
 * @param since the revision of the first snapshot at the eighth feature level. What is kept for earlier ones was never counted
 */
record PastSum(long since, long entries, long bytes) {
    private static final byte[] KEY = {0};
    private static final PastSum NONE = new PastSum(Long.MAX_VALUE, 0, 0);

    static PastSum of(View view) {
        byte[] value = view.get(Table.PAST_SUM, KEY);
        return value == null ? NONE : decode(value);
    }

    static PastSum decode(byte[] value) {
        ByteReader in = RowFormat.payload(value);
        return new PastSum(in.int64(), in.int64(), in.int64());
    }

    /** To be called for a new snapshot. */
    static void begin(Rows rows, long snapshot) {
        if (rows.counters().level() >= FeatureLevel.EIGHTH && of(rows).equals(NONE)) {
            new PastSum(snapshot, 0, 0).save(rows);
        }
    }

    /** Counts a version that a snapshot gets (1) or loses (-1). */
    static void add(Rows rows, long snapshot, Inode version, int count) {
        PastSum sum = of(rows);
        if (snapshot >= sum.since) {
            new PastSum(sum.since, sum.entries + count, sum.bytes + count * version.storedBytes()).save(rows);
        }
    }

    private void save(Rows rows) {
        rows.put(
                Table.PAST_SUM,
                KEY,
                RowFormat.begin(rows.revision(), 24)
                        .int64(since)
                        .int64(entries)
                        .int64(bytes)
                        .toBytes());
    }
}
