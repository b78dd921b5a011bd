package io.metroon.namespace.tree;

import io.metroon.namespace.FilePath;
import io.metroon.namespace.LockState;
import io.metroon.namespace.Name;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.Lookahead;
import io.metroon.namespace.store.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The locks at one revision. {@link Table#LOCK} has four kinds of rows, distinguished by their first byte:
 *
 * <pre>
 * 'C'                               → count(8)            number of locks; absent if 0
 * 'E' expiry(8) inode(8) fence(8)   → nothing             orders locks by expiry
 * 'L' inode(8) fence(8)             → the lock            {@link LockRow}
 * 'U' directory(8) fence(8)         → inode(8)            for each directory above the locked entry
 * </pre>
 *
 * Locks belong to inodes, so every path to an entry finds them. The rows of kind 'U' give all locks below a directory
 * without a tree walk. An expired lock has no effect, even while its rows exist. As thread-safe as its view.
 */
class LockView {
    static final byte[] COUNT = {'C'};
    static final char EXPIRY = 'E';
    static final char LOCK = 'L';
    static final char BELOW = 'U';

    private final View view;
    private final TreeView tree;
    private final LongSupplier clockMillis;

    LockView(View view, TreeView tree, LongSupplier clockMillis) {
        this.view = view;
        this.tree = tree;
        this.clockMillis = clockMillis;
    }

    /** Whether there is no lock at all. One read, which is enough for most changes. */
    final boolean none() {
        return view.get(Table.LOCK, COUNT) == null;
    }

    /** The number of locks, including expired ones that are not removed yet. */
    final long count() {
        byte[] value = view.get(Table.LOCK, COUNT);
        return value == null ? 0 : RowFormat.payload(value).int64();
    }

    /**
     * The locks that cover an entry: those on it, and those of infinite depth above it. They are read one entry at a time, since all
     * together may take 100 MiB.
     */
    final Iterable<LockRow> covering(LookupResult place) {
        if (none()) {
            return List.of();
        }
        List<LockRow> own =
                place.dentry() == null ? List.of() : on(place.dentry().inode());
        List<Long> directories = above(place);
        return () -> new Lookahead<>() {
            private final Iterator<Long> rest = directories.iterator();
            private Iterator<LockRow> some = own.iterator();

            @Override
            protected @Nullable LockRow advance() {
                while (!some.hasNext() && rest.hasNext()) {
                    some = on(rest.next()).stream().filter(LockRow::infinite).iterator();
                }
                return some.hasNext() ? some.next() : null;
            }
        };
    }

    /** The directories above an entry, the root last. */
    final List<Long> above(LookupResult place) {
        List<Long> directories = new ArrayList<>();
        if (place.name() != null) {
            directories.add(place.directory());
        }
        long directory = place.directory();
        while (directory != TreeView.ROOT) {
            directory = tree.directory(directory).parent();
            directories.add(directory);
        }
        return directories;
    }

    /** The locks on an inode itself, without expired ones. */
    final List<LockRow> on(long inode) {
        List<LockRow> found = new ArrayList<>();
        byte[] prefix = key(LOCK, inode);
        Iterator<Row> rows = view.scan(Table.LOCK, prefix, prefix.length);
        while (rows.hasNext()) {
            LockRow held = LockRow.decode(rows.next());
            if (held.expiryMillis() > clockMillis.getAsLong()) {
                found.add(held);
            }
        }
        return found;
    }

    /** The locks on entries below a directory, including expired ones, so that they can be removed. */
    final Iterator<LockRow> below(long directory) {
        return below(directory, 0);
    }

    /** The same from a fencing token on, in the order of these. */
    final Iterator<LockRow> below(long directory, long fromFence) {
        byte[] prefix = key(BELOW, directory);
        Iterator<Row> rows = view.scan(
                Table.LOCK, new ByteWriter(17).raw(prefix).int64(fromFence).toBytes(), prefix.length);
        return new Lookahead<>() {
            @Override
            protected @Nullable LockRow advance() {
                return rows.hasNext() ? lockOf(rows.next()) : null;
            }
        };
    }

    private LockRow lockOf(Row below) {
        long inode = RowFormat.payload(below.value()).int64();
        byte[] key = new ByteWriter(17)
                .raw(key(LOCK, inode))
                .int64(ByteWriter.int64At(below.key(), 9))
                .toBytes();
        byte[] value = view.get(Table.LOCK, key);
        if (value == null) {
            throw new IllegalStateException("a lock below a directory, on inode " + inode + ", is missing");
        }
        return LockRow.decode(new Row(key, value));
    }

    final boolean isLive(LockRow held) {
        return held.expiryMillis() > clockMillis.getAsLong();
    }

    final long clockMillis() {
        return clockMillis.getAsLong();
    }

    /** Whether there are rows of a lock that has expired at a time of the log clock. */
    static boolean hasExpired(View view, long clockMillis) {
        Iterator<Row> expiries = view.scan(Table.LOCK, new byte[] {EXPIRY});
        return expiries.hasNext() && isExpiry(expiries.next(), clockMillis);
    }

    static boolean isExpiry(Row row, long clockMillis) {
        return row.key()[0] == EXPIRY && ByteWriter.int64At(row.key(), 1) <= clockMillis;
    }

    static byte[] key(char kind, long number) {
        return new ByteWriter(17).int8(kind).int64(number).toBytes();
    }

    /**
     * A row of kind 'L'.
     *
     * @param inode of the locked entry
     * @param fence log slot at which it was taken; with the inode the lock's key
     * @param expiryMillis log time at which it expires
     * @param timeoutMillis the timeout last set
     * @param directory the parent directory of the entry; 0 for the root
     * @param token the lock's name
     * @param owner as in the lock request
     * @param path as in the lock request
     * @param user who took it; empty for the system
     * @param alias of the locked inode; 0 if it has none
     */
    record LockRow(
            long inode,
            long fence,
            long expiryMillis,
            long timeoutMillis,
            boolean exclusive,
            boolean infinite,
            long directory,
            String token,
            byte[] owner,
            FilePath path,
            String user,
            long alias) {

        byte[] key() {
            return new ByteWriter(17).int8(LOCK).int64(inode).int64(fence).toBytes();
        }

        byte[] expiryKey() {
            return new ByteWriter(25)
                    .int8(EXPIRY)
                    .int64(expiryMillis)
                    .int64(inode)
                    .int64(fence)
                    .toBytes();
        }

        byte[] encode(long writtenAt) {
            ByteWriter bytes = RowFormat.begin(writtenAt, 96 + owner.length);
            bytes.int64(expiryMillis).int64(timeoutMillis).bool(exclusive).bool(infinite);
            write(bytes.int64(directory).string(token).bytes(owner), path);
            // Locks of the system have the bytes that they had before there were users.
            if (!user.isEmpty() || alias != 0) {
                bytes.string(user);
            }
            return alias == 0 ? bytes.toBytes() : bytes.int64(alias).toBytes();
        }

        static LockRow decode(Row row) {
            ByteReader in = RowFormat.payload(row.value());
            return new LockRow(
                    ByteWriter.int64At(row.key(), 1),
                    ByteWriter.int64At(row.key(), 9),
                    in.int64(),
                    in.int64(),
                    in.bool(),
                    in.bool(),
                    in.int64(),
                    in.string(),
                    in.bytes(),
                    path(in),
                    in.atEnd() ? "" : in.string(),
                    in.atEnd() ? 0 : in.int64());
        }

        static void write(ByteWriter bytes, FilePath path) {
            bytes.int16(path.names().size());
            path.names().forEach(name -> bytes.int8(name.length()).raw(name.bytes()));
        }

        static FilePath path(ByteReader in) {
            int count = in.int16();
            List<Name> names = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                names.add(Name.of(in.raw(in.int8())));
            }
            return new FilePath(names);
        }

        LockState state(long clockMillis) {
            return new LockState(
                    path,
                    alias == 0 ? inode : alias,
                    token,
                    exclusive,
                    infinite,
                    owner,
                    timeoutMillis,
                    Math.max(0, expiryMillis - clockMillis),
                    fence);
        }
    }
}
