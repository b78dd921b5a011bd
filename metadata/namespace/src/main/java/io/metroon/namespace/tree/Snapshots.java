package io.metroon.namespace.tree;

import io.metroon.namespace.DirectorySnapshot;
import io.metroon.namespace.ErrorCode;
import io.metroon.namespace.Name;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of directories at one revision. As thread-safe as its view.
 *
 * @param view rows of {@link Table#SNAPSHOT}
 */
record Snapshots(View view) {
    /** In place of the directory in the key of a deleted snapshot. */
    static final long DELETED = 0;

    private static final int NUMBER_BYTES = 8;

    /** The key of a snapshot. */
    static byte[] key(long directory, byte[] name) {
        return new ByteWriter(NUMBER_BYTES + name.length)
                .int64(directory)
                .raw(name)
                .toBytes();
    }

    /** The key of a deleted snapshot. */
    static byte[] deletedKey(long revision) {
        return new ByteWriter(2 * NUMBER_BYTES).int64(DELETED).int64(revision).toBytes();
    }

    static byte[] encode(DirectorySnapshot snapshot, long writtenAt) {
        return RowFormat.begin(writtenAt, 32)
                .int64(snapshot.revision())
                .int64(snapshot.createdNanos())
                .bool(snapshot.held())
                .string(snapshot.user())
                .toBytes();
    }

    static DirectorySnapshot decode(Row row) {
        ByteReader in = RowFormat.payload(row.value());
        long revision = in.int64();
        long createdNanos = in.int64();
        boolean held = in.bool();
        Name name = Name.of(Arrays.copyOfRange(row.key(), NUMBER_BYTES, row.key().length));
        return new DirectorySnapshot(name, revision, createdNanos, in.string(), held);
    }

    static long directory(Row row) {
        return ByteWriter.int64At(row.key(), 0);
    }

    /** Whether a row is a snapshot, and not one of the other kinds. */
    static boolean isSnapshot(Row row) {
        return row.key().length > NUMBER_BYTES && directory(row) != DELETED && !Schedules.isSchedule(row);
    }

    /** When the snapshots of a directory changed last, in nanoseconds since 1970; null if it has none. */
    @Nullable Row changed(long directory) {
        byte[] key = ByteWriter.key(directory);
        byte[] value = view.get(Table.SNAPSHOT, key);
        return value == null ? null : new Row(key, value);
    }

    @Nullable DirectorySnapshot get(long directory, byte[] name) {
        byte[] key = key(directory, name);
        byte[] value = view.get(Table.SNAPSHOT, key);
        return value == null ? null : decode(new Row(key, value));
    }

    /** The snapshots of a directory from a name on, in byte order. */
    Iterator<Row> rows(long directory, byte[] from) {
        // Without a name, the row in front of them is passed.
        byte[] start = key(directory, from.length == 0 ? new byte[1] : from);
        return view.scan(Table.SNAPSHOT, start, NUMBER_BYTES);
    }

    List<DirectorySnapshot> of(long directory) {
        List<DirectorySnapshot> snapshots = new ArrayList<>();
        rows(directory, new byte[0]).forEachRemaining(row -> snapshots.add(decode(row)));
        return snapshots;
    }

    /** Whether a row is a deleted snapshot that a restore still reads. */
    static boolean isStillRead(Row row) {
        return directory(row) == DELETED && !RowFormat.payload(row.value()).atEnd();
    }

    /** The key of the first deleted snapshot whose rows can be freed; null if there is none. */
    static byte @Nullable [] firstDeleted(View view) {
        Iterator<Row> rows = view.scan(Table.SNAPSHOT, deletedKey(0), NUMBER_BYTES);
        while (rows.hasNext()) {
            Row row = rows.next();
            if (!isStillRead(row)) {
                return row.key();
            }
        }
        return null;
    }

    /** A snapshot of a directory: ENOENT. */
    static DirectorySnapshot require(PathWalk.Found found, Name name) {
        long directory = Checks.requireDentry(found.place()).inode();
        DirectorySnapshot snapshot =
                found.isPast() ? null : new Snapshots(found.tree().view()).get(directory, name.bytes());
        if (snapshot == null) {
            throw Checks.refused(ErrorCode.ENOENT, found.place().path(), "has no snapshot " + name);
        }
        return snapshot;
    }
}
