package io.metroon.fuse;

import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.Operations.Lock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Refuses the wait for a record lock that would close a circle of this mount's programs, as Linux does on a local disk. The kernel scrambles
 * owners with a key of each mount, so a holder on another machine is never taken for a waiter here. Thread-safe.
 */
final class Deadlocks extends Forwarding.OfFiles {
    /** Linux follows as many. */
    private static final int STEPS_MAX = 10;

    private final Map<Long, Wait> byOwner = new ConcurrentHashMap<>();

    private record Wait(long handle, Lock lock) {}

    Deadlocks(Operations.Files next) {
        super(next);
    }

    @Override
    public void awaitUnlock(long handle, Lock lock) {
        if (lock.flock()) {
            super.awaitUnlock(handle, lock);
            return;
        }
        Wait wait = new Wait(handle, lock);
        byOwner.put(lock.owner(), wait);
        try {
            List<Wait> circle = circleFrom(wait);
            if (!circle.isEmpty() && leave(circle)) {
                throw Errno.EDEADLK.exception();
            }
            super.awaitUnlock(handle, lock);
        } finally {
            byOwner.remove(lock.owner(), wait);
        }
    }

    /** Empty if the holders don't lead back. Only waits that began before the search count: their owners release nothing meanwhile. */
    private List<Wait> circleFrom(Wait first) {
        Map<Long, Wait> before = new HashMap<>(byOwner);
        List<Wait> way = new ArrayList<>();
        for (Wait wait = first; wait != null && before.size() > 1 && way.size() < STEPS_MAX; ) {
            way.add(wait);
            wait = holder(wait).map(before::get).orElse(null);
            if (first.equals(wait)) {
                return way;
            }
        }
        return List.of();
    }

    private Optional<Long> holder(Wait wait) {
        try {
            return conflict(wait.handle, wait.lock).map(Lock::owner);
        } catch (ErrnoException closedOrFenced) {
            // That wait ends by itself.
            return Optional.empty();
        }
    }

    /** Ends the first wait, unless another has ended since. So only one program is told. */
    @SuppressWarnings("ReferenceEquality") // an equal wait may be a later one
    private synchronized boolean leave(List<Wait> circle) {
        Wait first = circle.get(0);
        return circle.stream().allMatch(wait -> byOwner.get(wait.lock.owner()) == wait)
                && byOwner.remove(first.lock.owner(), first);
    }
}
