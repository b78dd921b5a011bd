package io.metroon.files;

import io.metroon.client.RangeLock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Who in this client may hold locks on one file. The cluster has the ranges. Programs unlock at each close, and this saves the
 * request when there is nothing to unlock.
 */
final class FileLocks {
    /** The last request of each owner for a lock. */
    private final Map<Owner, Asked> owners = new HashMap<>();

    private final Set<Owner> granted = new HashSet<>();
    /** On how many files of this client each owner was granted a lock. All files share it. */
    private final Map<Owner, Integer> lockedFiles;

    /** By the lock that is waited for. */
    private final Map<RangeLock, CompletableFuture<Void>> waiters = new HashMap<>();

    /** The owners of the two kinds of locks are separate. */
    record Owner(long id, boolean flock) {}

    /** Compared by identity. */
    private static final class Asked {
        private final OpenFile through;

        Asked(OpenFile through) {
            this.through = through;
        }
    }

    FileLocks(Map<Owner, Integer> lockedFiles) {
        this.lockedFiles = lockedFiles;
    }

    /** Returns what to run when the cluster has refused the lock: an owner that has asked for no other then needs no unlock. */
    Runnable asks(Owner owner, OpenFile through) {
        Asked asked = new Asked(through);
        return owners.put(owner, asked) == null ? () -> owners.remove(owner, asked) : () -> {};
    }

    /** Returns whether an owner is noted. It then stays so despite a refusal, since it may have locks from before a close. */
    boolean keepNoted(Owner owner) {
        return owners.computeIfPresent(owner, (same, last) -> new Asked(last.through)) != null;
    }

    @Nullable OpenFile openOf(Owner owner) {
        Asked last = owners.get(owner);
        return last == null ? null : last.through;
    }

    void granted(Owner owner) {
        // Another thread may have closed the open meanwhile.
        if (owners.containsKey(owner) && granted.add(owner)) {
            lockedFiles.merge(owner, 1, Integer::sum);
        }
    }

    boolean wasGranted(Owner owner) {
        return granted.contains(owner);
    }

    /** Returns what to run when the cluster has confirmed this. Until then a close must unlock again. */
    Runnable releasesAll(Owner owner) {
        ungrant(owner);
        Asked last = owners.get(owner);
        return () -> {
            if (owners.remove(owner, last)) {
                ungrant(owner);
            }
        };
    }

    /** Tells later whether an owner that is noted has neither asked again nor been forgotten. */
    BooleanSupplier staysAsItIs(Owner owner) {
        Asked last = owners.get(owner);
        return () -> last != null && last.equals(owners.get(owner));
    }

    void forget(Owner owner) {
        ungrant(owner);
        owners.remove(owner);
    }

    private void ungrant(Owner owner) {
        if (granted.remove(owner)) {
            lockedFiles.computeIfPresent(owner, (same, count) -> count == 1 ? null : count - 1);
        }
    }

    List<Owner> ownersThrough(OpenFile open) {
        List<Owner> through = new ArrayList<>();
        owners.forEach((owner, its) -> {
            if (open.equals(its.through)) {
                through.add(owner);
            }
        });
        return through;
    }

    /** Completes when this client next releases or weakens a lock that may be in the way of this one. */
    CompletableFuture<Void> nextRelease(RangeLock wanted) {
        return waiters.computeIfAbsent(wanted, first -> new CompletableFuture<>());
    }

    /** Also wakes other threads that wait for the same lock, which then register again. */
    void endWait(RangeLock wanted) {
        CompletableFuture<Void> woken = waiters.remove(wanted);
        if (woken != null) {
            woken.complete(null);
        }
    }

    /** Each waiter that wakes asks the cluster. */
    void wakeWaiters(RangeLock set) {
        if (set.type() != RangeLock.Type.EXCLUSIVE) {
            for (RangeLock wanted : List.copyOf(waiters.keySet())) {
                if (wanted.start() <= set.end() && set.start() <= wanted.end()) {
                    endWait(wanted);
                }
            }
        }
    }

    boolean anyGranted() {
        return !granted.isEmpty();
    }
}
