package io.metroon.namespace.tree;

import io.metroon.namespace.ErrorCode;
import io.metroon.namespace.RefusedException;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The current locks, and the only way to change them. Invariants between commands:
 *
 * <ul>
 *   <li>a lock has one row of kind 'L', one of kind 'E', and one of kind 'U' for each directory above its entry;
 *   <li>its entry exists, and neither the entry nor a directory above it has moved since: {@link #dropAll} removes such
 *       locks;
 *   <li>there are at most {@link #LOCKS_MAX} locks, and {@link #SHARED_MAX} on one entry.
 * </ul>
 *
 * Apply thread only.
 */
final class LockTable extends LockView {
    /** A lock takes 300 bytes, and up to 13 KiB with the longest owner and path. */
    static final int LOCKS_MAX = 10_000;

    /** Bounds the cost of a change, which reads all locks on the entry. */
    static final int SHARED_MAX = 100;

    private final Rows rows;

    LockTable(Rows rows, Tree tree, IdempotencyTable clock) {
        super(rows, tree, clock::clockMillis);
        this.rows = rows;
    }

    void add(LockRow held, LookupResult place) {
        if (count() >= LOCKS_MAX) {
            throw new RefusedException(ErrorCode.ENOSPC, "all " + LOCKS_MAX + " locks are in use");
        }
        if (allOn(held.inode()).size() >= SHARED_MAX) {
            throw new RefusedException(ErrorCode.ENOSPC, "an entry has at most " + SHARED_MAX + " locks");
        }
        put(held);
        for (long directory : above(place)) {
            rows.put(Table.LOCK, belowKey(directory, held), below(held));
        }
        count(1);
    }

    private byte[] below(LockRow held) {
        return RowFormat.begin(rows.revision(), 8).int64(held.inode()).toBytes();
    }

    private void put(LockRow held) {
        rows.put(Table.LOCK, held.key(), held.encode(rows.revision()));
        rows.put(Table.LOCK, held.expiryKey(), RowFormat.empty(rows.revision()));
    }

    /** Replaces a lock by the same lock with another expiry. */
    void replace(LockRow before, LockRow after) {
        rows.remove(Table.LOCK, before.expiryKey());
        put(after);
    }

    void remove(LockRow held) {
        rows.remove(Table.LOCK, held.key());
        rows.remove(Table.LOCK, held.expiryKey());
        for (long directory : above(new LookupResult(held.path(), start(held), name(held), null))) {
            rows.remove(Table.LOCK, belowKey(directory, held));
        }
        count(-1);
    }

    private static long start(LockRow held) {
        return held.directory() == 0 ? TreeView.ROOT : held.directory();
    }

    // Finding the directories above needs to know only whether the entry has a name.
    private static byte @Nullable [] name(LockRow held) {
        return held.directory() == 0 ? null : new byte[0];
    }

    /** Removes every lock on a deleted or moved entry and below it. */
    void dropAll(Inode inode) {
        if (none()) {
            return;
        }
        allOn(inode.number()).forEach(this::remove);
        if (inode.isDirectory()) {
            below(inode.number()).forEachRemaining(this::remove);
        }
    }

    /** The locks on an inode itself, including expired ones. */
    private List<LockRow> allOn(long inode) {
        List<LockRow> found = new ArrayList<>();
        byte[] prefix = key(LOCK, inode);
        rows.scan(Table.LOCK, prefix, prefix.length).forEachRemaining(row -> found.add(LockRow.decode(row)));
        return found;
    }

    /** Removes at most {@code locksMax} expired locks. */
    void expire(int locksMax) {
        if (none()) {
            return;
        }
        for (int i = 0; i < locksMax && !rows.isSpent(); i++) {
            Iterator<Row> expiries = rows.scan(Table.LOCK, new byte[] {EXPIRY});
            Row first = expiries.hasNext() ? expiries.next() : null;
            if (first == null || !isExpiry(first, clockMillis())) {
                return;
            }
            remove(expired(first));
        }
    }

    private LockRow expired(Row expiry) {
        byte[] key = new ByteWriter(17)
                .int8(LOCK)
                .int64(ByteWriter.int64At(expiry.key(), 9))
                .int64(ByteWriter.int64At(expiry.key(), 17))
                .toBytes();
        byte[] value = rows.get(Table.LOCK, key);
        if (value == null) {
            throw new IllegalStateException("a lock with an expiry row is missing");
        }
        return LockRow.decode(new Row(key, value));
    }

    private static byte[] belowKey(long directory, LockRow held) {
        return new ByteWriter(17).raw(key(BELOW, directory)).int64(held.fence()).toBytes();
    }

    private void count(int difference) {
        long count = count() + difference;
        if (count == 0) {
            rows.remove(Table.LOCK, COUNT);
        } else {
            rows.put(
                    Table.LOCK,
                    COUNT,
                    RowFormat.begin(rows.revision(), 8).int64(count).toBytes());
        }
    }
}
