package io.metroon.namespace.snapshot;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.tree.Inode;
import java.util.Objects;

/**
 * Preserves the content, extended attributes and layout of a file with several names once for each version, although each name may
 * have its preimage under another snapshot. They are stored under the last revision at which the version was current. Every snapshot that
 * shows the version finds them there, so they never move, and they go with the last preimage of a name. Apply thread only.
 */
record LinkedPreimages(Rows rows) {
    /** Counts the preimage of a name of a file that is about to change. */
    void add(Inode file, byte[] entry) {
        RowKey key = new SnapshotKey.Version(file.number(), RowFormat.revision(entry));
        byte[] stored = rows.get(key);
        if (stored == null) {
            CopyOnWrite.copyRows(rows, file, rows.revision() - 1);
            save(key, 1, rows.revision() - 1);
        } else {
            ByteReader in = RowFormat.payload(stored);
            save(key, in.int64() + 1, in.int64());
        }
    }

    /** To be called when such a preimage is freed. */
    void remove(Inode file, byte[] entry) {
        RowKey key = new SnapshotKey.Version(file.number(), RowFormat.revision(entry));
        ByteReader in = RowFormat.payload(Objects.requireNonNull(rows.get(key)));
        long names = in.int64() - 1;
        long revision = in.int64();
        if (names > 0) {
            save(key, names, revision);
        } else {
            rows.remove(key);
            CopyOnWrite.rowsOf(file).forEach(row -> rows.remove(new SnapshotKey.Preimage(row, revision)));
        }
    }

    private void save(RowKey key, long names, long revision) {
        rows.put(
                key,
                RowFormat.begin(rows.revision(), 16)
                        .int64(names)
                        .int64(revision)
                        .toBytes());
    }
}
