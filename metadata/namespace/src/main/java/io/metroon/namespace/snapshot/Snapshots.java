package io.metroon.namespace.snapshot;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.DirectorySnapshot;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.RetentionLock;
import io.metroon.namespace.retention.RetentionLocks;
import io.metroon.namespace.run.Lookahead;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.PathWalk;
import io.metroon.namespace.tree.TreeKey;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The snapshots of directories at one revision. As thread-safe as its view. */
public record Snapshots(View view) {
    static byte[] encode(DirectorySnapshot snapshot, long writtenAt) {
        ByteWriter row = RowFormat.begin(writtenAt, 32)
                .int64(snapshot.revision())
                .int64(snapshot.createdNanos())
                .bool(snapshot.held())
                .string(snapshot.user());
        return (snapshot.lock() == null ? row : snapshot.lock().write(row)).toBytes();
    }

    static DirectorySnapshot decode(Row row) {
        ByteReader in = RowFormat.payload(row.value());
        long revision = in.int64();
        long createdNanos = in.int64();
        boolean held = in.bool();
        Name name = Name.of(Dentry.name(row.key()));
        return new DirectorySnapshot(
                name, revision, createdNanos, in.string(), held, in.atEnd() ? null : RetentionLock.read(in));
    }

    /** Whether a row is a snapshot, and not one of the other kinds. */
    static boolean isSnapshot(Row row) {
        return row.key().length > Long.BYTES && row.keyNumber(0) > 0;
    }

    /** Whether a directory below this one has any. */
    public boolean existBelow(long directory) {
        return view.scan(new SnapshotKey.Branch(directory, 0), Long.BYTES).hasNext();
    }

    /** Whether a directory has any. */
    public boolean existIn(long directory) {
        return view.contains(new SnapshotKey.Changed(directory));
    }

    @Nullable DirectorySnapshot get(long directory, byte[] name) {
        RowKey key = new SnapshotKey.Named(directory, name);
        byte[] value = view.get(key);
        return value == null ? null : decode(new Row(key.bytes(), value));
    }

    /** The snapshots of a directory from a name on, in byte order. */
    Lookahead<Row> rows(long directory, byte[] from) {
        // Without a name, the row in front of them is passed.
        return view.scan(new SnapshotKey.Named(directory, from.length == 0 ? new byte[1] : from), Long.BYTES);
    }

    public List<DirectorySnapshot> of(long directory) {
        return rows(directory, new byte[0]).stream().map(Snapshots::decode).toList();
    }

    /** Whether a row is a deleted snapshot that a restore still reads. */
    static boolean isStillRead(Row row) {
        return row.keyNumber(0) == SnapshotKey.DELETED
                && !RowFormat.payload(row.value()).atEnd();
    }

    /** The preimages of the names in a directory from one on, for all snapshots. */
    public static Lookahead<Row> entryPreimages(View view, long directory, byte[] from) {
        return view.scan(
                SnapshotKey.Preimage.from(Table.DENTRY, new TreeKey.Entry(directory, from).bytes()), 1 + Long.BYTES);
    }

    /** Those of one snapshot, if its {@link PreimageDirectory} is indexed. */
    static Iterator<SnapshotKey.Preimage> indexedPreimages(View view, long directory, long snapshot) {
        return view.scan(new SnapshotKey.Indexed(snapshot, ByteWriter.key(directory)), 2 * Long.BYTES).stream()
                .map(row -> new SnapshotKey.Preimage(
                        Table.DENTRY, Arrays.copyOfRange(row.key(), Long.BYTES, row.key().length), snapshot))
                .iterator();
    }

    /** The revision of the first deleted snapshot whose preimages can be freed. */
    public static OptionalLong firstDeleted(View view) {
        return view.scan(new SnapshotKey.Deleted(0), Long.BYTES).stream()
                .filter(row -> !isStillRead(row))
                .mapToLong(Row::lastKeyNumber)
                .findFirst();
    }

    /** A snapshot of a directory: ENOENT. */
    public static DirectorySnapshot require(PathWalk.Found found, Name name) {

        DirectorySnapshot snapshot =
                found.isInSnapshot() ? null : new Snapshots(found.tree().view()).get(found.number(), name.bytes());
        if (snapshot == null) {
            throw Checks.refused(ErrorCode.ENOENT, found.place().path(), "has no snapshot " + name);
        }
        return snapshot;
    }

    /** The revisions of the snapshots that are locked at these times, by their directory. */
    public Map<Long, NavigableSet<Long>> locked(long wallMillis, long logMillis) {
        return !RetentionLocks.mayAnyHold(view, wallMillis, logMillis)
                ? Map.of()
                : view.scan(Table.SNAPSHOT, new byte[0], 0).stream()
                        .filter(row -> isSnapshot(row)
                                && RetentionLocks.holds(view, decode(row).lock(), wallMillis, logMillis))
                        .collect(Collectors.groupingBy(
                                row -> row.keyNumber(0),
                                Collectors.mapping(
                                        row -> decode(row).revision(), Collectors.toCollection(TreeSet::new))));
    }
}
