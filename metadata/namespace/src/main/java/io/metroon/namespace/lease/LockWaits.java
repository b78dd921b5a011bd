package io.metroon.namespace.lease;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Lease;
import io.metroon.namespace.model.RangeLock;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.View;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The record locks that the owners of one lease wait for, which are one row. They serve only to find deadlocks: nothing is queued or granted.
 *
 * <p>A wait names bytes, not their holders, so it stays right while locks come and go. An owner that gets a lock is not waiting, so only a
 * new wait can close a circle, and the log puts those in order: exactly one owner of a circle is refused. A wait expires, so that one whose
 * end was lost, or whose client hangs, soon misleads nobody.
 */
public record LockWaits(List<Wait> all) {
    /** As many as the programs of a mount that can wait. Each change rewrites all of them: 12 KiB at most. */
    public static final int WAITS_MAX = 256;

    /** The owners that one search looks at, each for two rows. Linux follows ten. */
    private static final int OWNERS_MAX = 32;

    /** A lock that is wanted on a file, until a time of the log clock. */
    public record Wait(long inode, long untilMillis, RangeLock lock) {}

    private record Owner(long lease, long id) {}

    public static LockWaits of(View view, long lease) {
        byte[] value = view.get(new LeaseKey.Waits(lease));
        return value == null ? new LockWaits(List.of()) : decode(value);
    }

    public static LockWaits decode(byte[] value) {
        List<Wait> all = new ArrayList<>();
        for (ByteReader in = RowFormat.payload(value); !in.atEnd(); ) {
            all.add(new Wait(in.varint(), in.int64(), RangeLock.read(in)));
        }
        return new LockWaits(all);
    }

    /** Replaces the wait of an owner: EDEADLK or ENOLCK if the new one is refused. */
    public static void replace(Rows rows, long inode, FileLocks.Held wanted, long clockMillis) {
        RangeLock lock = wanted.lock();
        if (lock.flock()) {
            throw new RefusedException(ErrorCode.EINVAL, "deadlocks are detected only among the locks of fcntl");
        }
        FileLocks.requireRange(lock);
        List<Wait> next = new ArrayList<>(of(rows, wanted.lease()).all);
        next.removeIf(wait -> wait.lock.owner() == lock.owner() || wait.untilMillis <= clockMillis);
        if (lock.type() != RangeLock.Type.NONE) {
            Wait wait = new Wait(inode, clockMillis + Lease.LIFE_MILLIS, lock);
            if (closesCircle(rows, new Owner(wanted.lease(), lock.owner()), wait, clockMillis)) {
                throw new RefusedException(ErrorCode.EDEADLK, "a holder of these bytes waits for a lock of this owner");
            }
            next.add(wait);
        }
        if (next.size() > WAITS_MAX) {
            throw new RefusedException(ErrorCode.ENOLCK, "a lease waits for at most " + WAITS_MAX + " locks");
        }
        new LockWaits(next).save(rows, wanted.lease());
    }

    /** Ends all waits of a lease. */
    public static void end(Rows rows, long lease) {
        new LockWaits(List.of()).save(rows, lease);
    }

    /** Searches breadth first, since most circles are short. */
    private static boolean closesCircle(View view, Owner first, Wait wanted, long clockMillis) {
        Set<Owner> seen = new HashSet<>();
        Deque<Owner> open = new ArrayDeque<>(List.of(first));
        while (!open.isEmpty()) {
            Owner waiter = open.remove();
            Optional<Wait> wait = waiter.equals(first) ? Optional.of(wanted) : waitOf(view, waiter, clockMillis);
            for (Owner holder : wait.map(one -> holders(view, waiter, one)).orElse(List.of())) {
                if (holder.equals(first)) {
                    return true;
                }
                if (seen.size() < OWNERS_MAX && seen.add(holder)) {
                    open.add(holder);
                }
            }
        }
        return false;
    }

    private static Optional<Wait> waitOf(View view, Owner owner, long clockMillis) {
        return of(view, owner.lease).all.stream()
                .filter(wait -> wait.lock.owner() == owner.id && wait.untilMillis > clockMillis)
                .findFirst();
    }

    private static List<Owner> holders(View view, Owner waiter, Wait wait) {
        return FileLocks.of(view, wait.inode)
                .inTheWayOf(new FileLocks.Held(waiter.lease, wait.lock))
                .map(held -> new Owner(held.lease(), held.lock().owner()))
                .toList();
    }

    private void save(Rows rows, long lease) {
        RowKey key = new LeaseKey.Waits(lease);
        if (!all.isEmpty()) {
            ByteWriter bytes = RowFormat.begin(rows.revision(), 48 * all.size());
            all.forEach(wait -> wait.lock.write(bytes.varint(wait.inode).int64(wait.untilMillis)));
            rows.put(key, bytes.toBytes());
        } else if (rows.contains(key)) {
            rows.remove(key);
        }
    }
}
