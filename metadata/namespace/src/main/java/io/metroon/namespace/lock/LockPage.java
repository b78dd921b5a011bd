package io.metroon.namespace.lock;

import io.metroon.namespace.Reply;
import io.metroon.namespace.model.LockState;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Permissions;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** One page of the locks on, above and below an entry, in the order of their fencing tokens. Bounded in bytes. For one query. */
public final class LockPage {
    /** All 10,000 locks fit, unless their owners or paths are long. */
    private static final int BYTES_MAX = 6 << 20;

    private final LockView locks;
    private final long after;
    private final NavigableMap<Long, Found> found = new TreeMap<>();
    private long bytes;
    /** The lowest fencing token that did not fit. */
    private long end = Long.MAX_VALUE;

    private record Found(LockState lock, boolean covers) {}

    public LockPage(LockView locks, long after) {
        this.locks = locks;
        this.after = after;
    }

    /** Of the locks below, callers see their own, and those that they could find by listing. */
    public Reply.Locks read(LookupResult place, Permissions permissions) {
        locks.covering(place).forEach(held -> add(held, true));
        Dentry dentry = Checks.requireDentry(place);
        Iterator<LockRow> below = dentry.isDirectory() && !locks.none()
                ? locks.below(dentry.inode(), after + 1)
                : Collections.emptyIterator();
        Map<Long, Boolean> listable = new HashMap<>();
        while (below.hasNext()) {
            LockRow held = below.next();
            if (held.fence() >= end) {
                break;
            }
            boolean visible = held.user().equals(permissions.user())
                    ? permissions.reaches(held.directory())
                    : listable.computeIfAbsent(
                            held.directory(), directory -> permissions.mayList(directory, dentry.inode()));
            if (visible && locks.isLive(held)) {
                add(held, false);
            }
        }
        return new Reply.Locks(states(true), states(false), end == Long.MAX_VALUE ? null : found.lastKey());
    }

    private void add(LockRow held, boolean covers) {
        if (held.fence() <= after || held.fence() >= end) {
            return;
        }
        LockState lock = held.state(locks.clockMillis());
        found.put(lock.fence(), new Found(lock, covers));
        bytes += lock.heapBytes();
        while (bytes > BYTES_MAX) {
            end = found.lastKey();
            bytes -= found.pollLastEntry().getValue().lock().heapBytes();
        }
    }

    private List<LockState> states(boolean covering) {
        return found.values().stream()
                .filter(one -> one.covers() == covering)
                .map(Found::lock)
                .toList();
    }
}
