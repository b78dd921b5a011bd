package io.metroon.files;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Who in this client may hold locks on one file. The cluster has the ranges. Programs unlock at each close, and this saves the
 * request when there is nothing to unlock.
 */
final class FileLocks {
    /** The open through which each owner last asked for a lock. */
    private final Map<Owner, OpenFile> owners = new HashMap<>();

    private final Set<Owner> granted = new HashSet<>();
    private CompletableFuture<Void> changed = new CompletableFuture<>();

    /** The owners of the two kinds of locks are separate. */
    record Owner(long id, boolean flock) {}

    /** Returns the open through which the owner had asked before; null if none. */
    @Nullable OpenFile asks(Owner owner, OpenFile through) {
        return owners.put(owner, through);
    }

    @Nullable OpenFile openOf(Owner owner) {
        return owners.get(owner);
    }

    void granted(Owner owner) {
        granted.add(owner);
    }

    boolean wasGranted(Owner owner) {
        return granted.contains(owner);
    }

    void forget(Owner owner) {
        granted.remove(owner);
        owners.remove(owner);
    }

    List<Owner> ownersThrough(OpenFile open) {
        List<Owner> through = new ArrayList<>();
        owners.forEach((owner, its) -> {
            if (open.equals(its)) {
                through.add(owner);
            }
        });
        return through;
    }

    /** Completes when this client next changes its locks on the file. */
    CompletableFuture<Void> nextChange() {
        return changed;
    }

    void wakeWaiters() {
        CompletableFuture<Void> waited = changed;
        changed = new CompletableFuture<>();
        waited.complete(null);
    }

    boolean anyGranted() {
        return !granted.isEmpty();
    }
}
