package io.metroon.namespace.lease;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.RangeLock;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The advisory locks on one file, which are one row. Those of one owner and kind neither overlap, nor touch if they have the same type. */
public record FileLocks(List<Held> all) {
    /** Each change rewrites all of them: 40 KiB at most. */
    public static final int LOCKS_MAX = 1024;

    /** A lock, and the lease that it hangs on. */
    public record Held(long lease, RangeLock lock) {
        private boolean hasOwnerOf(Held other) {
            return lease == other.lease && lock.owner() == other.lock.owner() && lock.flock() == other.lock.flock();
        }

        private boolean overlaps(Held other) {
            return lock.start() <= other.lock.end() && other.lock.start() <= lock.end();
        }

        private boolean touches(Held other) {
            return lock.start() - 1 <= other.lock.end() && other.lock.start() - 1 <= lock.end();
        }

        private boolean excludes(Held other) {
            return lock.flock() == other.lock.flock()
                    && !hasOwnerOf(other)
                    && overlaps(other)
                    && (lock.type() == RangeLock.Type.EXCLUSIVE || other.lock.type() == RangeLock.Type.EXCLUSIVE);
        }

        private Held on(long first, long last) {
            return new Held(lease, lock.on(first, last));
        }
    }

    public static FileLocks of(View view, long inode) {
        byte[] value = view.get(new LeaseKey.Locks(inode));
        return value == null ? new FileLocks(List.of()) : decode(value);
    }

    public static FileLocks decode(byte[] value) {
        List<Held> all = new ArrayList<>();
        for (ByteReader in = RowFormat.payload(value); !in.atEnd(); ) {
            all.add(new Held(in.varint(), RangeLock.read(in)));
        }
        return new FileLocks(all);
    }

    public void save(Rows rows, long inode) {
        RowKey key = new LeaseKey.Locks(inode);
        if (!all.isEmpty()) {
            ByteWriter bytes = RowFormat.begin(rows.revision(), 40 * all.size());
            all.forEach(held -> held.lock.write(bytes.varint(held.lease)));
            rows.put(key, bytes.toBytes());
        } else if (rows.contains(key)) {
            rows.remove(key);
        }
    }

    /** The lowest lock that keeps another from being granted; null if there is none. EINVAL for a range that is none. */
    public @Nullable RangeLock conflict(Held wanted) {
        requireRange(wanted.lock);
        return inTheWayOf(wanted)
                .map(Held::lock)
                .min(Comparator.comparingLong(RangeLock::start))
                .orElse(null);
    }

    static void requireRange(RangeLock lock) {
        if (lock.start() < 0 || lock.end() < lock.start()) {
            throw new RefusedException(
                    ErrorCode.EINVAL, "a lock begins at an offset of 0 or more, and doesn't end before that");
        }
    }

    /** All locks that keep one from being granted. */
    Stream<Held> inTheWayOf(Held wanted) {
        return wanted.lock.type() == RangeLock.Type.NONE
                ? Stream.empty()
                : all.stream().filter(wanted::excludes);
    }

    /** These locks after a request: ELOCKED or ENOLCK if it is not granted. */
    public FileLocks with(Held wanted) {
        if (conflict(wanted) != null) {
            throw new RefusedException(ErrorCode.ELOCKED, "another holder has locked the file, or these bytes of it");
        }
        List<Held> next = new ArrayList<>();
        long start = wanted.lock.start();
        long end = wanted.lock.end();
        for (Held held : all) {
            if (!held.hasOwnerOf(wanted) || !held.touches(wanted)) {
                next.add(held);
            } else if (held.lock.type() == wanted.lock.type()) {
                start = Math.min(start, held.lock.start());
                end = Math.max(end, held.lock.end());
            } else {
                addRemains(next, held, wanted.lock);
            }
        }
        if (wanted.lock.type() != RangeLock.Type.NONE) {
            next.add(wanted.on(start, end));
        }
        if (next.size() > LOCKS_MAX) {
            throw new RefusedException(ErrorCode.ENOLCK, "a file has at most " + LOCKS_MAX + " advisory locks");
        }
        return new FileLocks(next);
    }

    private static void addRemains(List<Held> locks, Held held, RangeLock cut) {
        if (held.lock.start() < cut.start()) {
            locks.add(held.on(held.lock.start(), Math.min(held.lock.end(), cut.start() - 1)));
        }
        if (held.lock.end() > cut.end()) {
            locks.add(held.on(Math.max(held.lock.start(), cut.end() + 1), held.lock.end()));
        }
    }

    /** The other leases that are in the way of a lock, but yield. */
    public List<Long> yieldingTo(Held wanted, Leases leases) {
        return inTheWayOf(wanted)
                .filter(held -> held.lease != wanted.lease)
                .map(Held::lease)
                .distinct()
                .filter(leases::yields)
                .toList();
    }

    /** These locks without those of some leases. */
    public FileLocks without(List<Long> leases) {
        return all.isEmpty()
                ? this
                : new FileLocks(all.stream()
                        .filter(held -> !leases.contains(held.lease))
                        .toList());
    }
}
