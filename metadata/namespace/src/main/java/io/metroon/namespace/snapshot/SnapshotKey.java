package io.metroon.namespace.snapshot;

import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Table;
import java.util.Arrays;
import java.util.List;

/** The rows of snapshots. A snapshot is known by its revision, which no other one has. */
public interface SnapshotKey {
    /** These two stand in place of a directory: before and behind all others. */
    long DELETED = 0;

    long SCHEDULE = -1;

    /** A snapshot of a directory. */
    record Named(long directory, byte[] name) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.SNAPSHOT.keyOf(directory, name);
        }
    }

    /** When the snapshots of a directory changed last. Exists while it has any. */
    record Changed(long directory) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.SNAPSHOT.keyOf(directory);
        }
    }

    /** Marks a deleted snapshot whose preimages are not freed yet. Has its directory while a restore reads it. */
    record Deleted(long snapshot) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.SNAPSHOT.keyOf(DELETED, snapshot);
        }
    }

    /** A schedule of a directory. */
    record Schedule(long directory, byte[] name) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.SNAPSHOT.keyOf(
                    new ByteWriter(64).int64(SCHEDULE).int64(directory).raw(name));
        }
    }

    /** Marks a directory that has a snapshot at or below it, under its parent. */
    record Branch(long parent, long directory) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.SNAPSHOT_BELOW.keyOf(parent, directory);
        }
    }

    /** A row of the tree from before its first change since a snapshot. No name has a zero, so the versions of a row are adjacent. */
    record Preimage(Table table, byte[] key, long snapshot) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.PREIMAGE.keyOf(
                    new ByteWriter(key.length + 10).int8(table.code()).raw(key).int8(0), snapshot);
        }

        /** The tables whose rows have preimages. Their codes are 1 to 5. */
        public static final List<Table> TABLES =
                List.of(Table.DENTRY, Table.INODE, Table.CONTENT, Table.XATTR, Table.LAYOUT);

        Preimage(RowKey row, long snapshot) {
            this(row.encode().table(), row.bytes(), snapshot);
        }

        public static Preimage of(Row row) {
            byte[] key = row.key();
            return new Preimage(
                    TABLES.get(key[0] - 1),
                    Arrays.copyOfRange(key, 1, key.length - 1 - Long.BYTES),
                    row.lastKeyNumber());
        }

        /** Where the versions of the rows from a key on start, perhaps behind some of the row before. */
        public static RowKey from(Table table, byte[] key) {
            return Table.PREIMAGE.keyOf(
                    new ByteWriter(1 + key.length).int8(table.code()).raw(key));
        }

        /** The same row for another snapshot. */
        Preimage in(long other) {
            return new Preimage(table, key, other);
        }
    }

    /** How many preimages of names share the other rows of a file that had several names, before {@link Version}. */
    record Names(long inode, long snapshot) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.PREIMAGE_NAMES.keyOf(inode, snapshot);
        }
    }

    /** A file with several names as one revision wrote it → how many names have preimages, and where: {@link LinkedPreimages}. */
    record Version(long inode, long revision) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.PREIMAGE_VERSION.keyOf(inode, revision);
        }
    }

    /** Marks the preimage of a name, given as the key of its entry, if its {@link PreimageDirectory} is indexed. */
    record Indexed(long snapshot, byte[] entry) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.PREIMAGE_INDEX.keyOf(snapshot, entry);
        }
    }

    /** A directory with preimages → its {@link PreimageDirectory}. */
    record Directory(long snapshot, long directory) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.PREIMAGE_DIRECTORY.keyOf(snapshot, directory);
        }
    }

    /** The {@link PreimageSum}. */
    record Sum() implements RowKey {
        @Override
        public Encoded encode() {
            return Table.PREIMAGE_SUM.tagged('\0');
        }
    }

    /** Marks a name that is newer than a snapshot, by the revision of its row. */
    record NewName(long directory, long revision, byte[] name) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.NEW_NAME.keyOf(new ByteWriter(16 + name.length)
                    .int64(directory)
                    .int64(revision)
                    .raw(name));
        }
    }
}
