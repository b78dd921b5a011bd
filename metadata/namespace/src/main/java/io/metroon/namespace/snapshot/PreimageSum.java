package io.metroon.namespace.snapshot;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.View;
import io.metroon.namespace.tree.Inode;

/**
 * How many entries have preimages, and the size of their content.
 *
 * @param since the revision of the first snapshot that is counted
 */
public record PreimageSum(long since, long entries, long bytes) {

    private static final PreimageSum NONE = new PreimageSum(Long.MAX_VALUE, 0, 0);

    public static PreimageSum of(View view) {
        byte[] value = view.get(new SnapshotKey.Sum());
        return value == null ? NONE : decode(value);
    }

    static PreimageSum decode(byte[] value) {
        ByteReader in = RowFormat.payload(value);
        return new PreimageSum(in.int64(), in.int64(), in.int64());
    }

    /** To be called for a new snapshot. */
    static void begin(Rows rows, long snapshot) {
        if (of(rows).equals(NONE)) {
            new PreimageSum(snapshot, 0, 0).save(rows);
        }
    }

    /** Counts a version that a snapshot gets (1) or loses (-1). */
    static void add(Rows rows, long snapshot, Inode version, int count) {
        PreimageSum sum = of(rows);
        if (snapshot >= sum.since) {
            new PreimageSum(sum.since, sum.entries + count, sum.bytes + count * version.storedBytes()).save(rows);
        }
    }

    private void save(Rows rows) {
        rows.put(
                new SnapshotKey.Sum(),
                RowFormat.begin(rows.revision(), 24)
                        .int64(since)
                        .int64(entries)
                        .int64(bytes)
                        .toBytes());
    }
}
