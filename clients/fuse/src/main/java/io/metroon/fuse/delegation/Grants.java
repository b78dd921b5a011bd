package io.metroon.fuse.delegation;

import io.metroon.client.Interrupts;
import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.OutcomeUnknownException;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import io.metroon.client.Transaction;
import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Cache.Found;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.host.Age;
import io.metroon.fuse.kernel.ErrnoException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Asks the cluster for delegations: of each new directory, and of the existing ones that {@link Demand} proposes. Thread-safe.
 *
 * @param filesLease that of the mount's open files
 * @param threads ask for existing directories. A program that is killed meanwhile would leave a lease that nobody knows
 */
public record Grants(
        MetroonClient client,
        Cache cache,
        Delegations delegations,
        String label,
        LongSupplier filesLease,
        Executor threads) {
    static final int HELD_MAX = 64;

    /** The cluster grants no wide delegation with longer paths. */
    private static final int PATH_BYTES_GRANTED = 1_024;

    /** Whether to ask for a new directory in this one. Makes room for it. */
    boolean wantIn(Node parent) {

        if (!delegations.areOffered()
                || delegations.of(parent) != null
                || delegations.demand.isShared(parent)
                || !cache.tellsOfEntries(parent)) {
            return false;
        }
        makeRoom();
        return true;
    }

    private void makeRoom() {
        List<Delegation> all = delegations.all();
        if (all.size() >= HELD_MAX) {
            long now = cache.clock.nanos();
            delegations.giveBack(Collections.min(all, Comparator.comparingLong(held -> held.usedNanos - now)));
        }
    }

    /** Makes a directory, and takes its delegation in the same request if the cluster grants it. */
    Found makeDirectory(Operation.Create create, Function<Stat, Found> created) {
        Age sent = Age.fromNow(cache.clock);
        List<Outcome> both =
                awaitGrant(client.batch(List.of(create, new LeaseOperation.Delegate(create.path(), label))));
        if (!(both.get(1) instanceof Outcome.Done granted)) {
            return created.apply(both.get(0).entry());
        }
        // The directory may be another client's, or have been used between two parts of the batch.
        if (!(both.get(0) instanceof Outcome.Done made) || made.entry().version() != granted.revision()) {
            delegations.end(granted.lease().id());
            return created.apply(both.get(0).entry());
        }
        Found found = cache.trustNew(created.apply(made.entry()));
        Delegation held = new Delegation(
                granted.lease().id(),
                found.node(),
                create.path().anchored(null),
                0,
                delegations.batchChunks(),
                cache.clock);
        held.renewed(granted.lease(), sent);
        if (!delegations.hold(held, List.of())) {
            delegations.end(held.lease);
        }
        return found;
    }

    /** The request of a killed program goes on. Other clients would wait for a delegation that nobody holds, so it is ended. */
    private List<Outcome> awaitGrant(CompletableFuture<List<Outcome>> request) {
        try {
            return Interrupts.get(request);
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof MetroonException known
                    ? known.copy()
                    : new CompletionException(failed.getCause());
        } catch (InterruptedException killed) {
            var unused = request.thenAcceptAsync(
                    both -> {
                        if (both.get(1) instanceof Outcome.Done granted) {
                            delegations.end(granted.lease().id());
                        }
                    },
                    threads);
            Thread.currentThread().interrupt();
            throw new OutcomeUnknownException("", "interrupted while waiting for the reply", request);
        }
    }

    /** Precedes a change in a directory, or a change or an open of a file. A change waits for the end of a recalled delegation. */
    void note(Node node, boolean changes) {
        if (changes) {
            delegations.readOnly.endAbove(node);
        }
        Delegation held = delegations.of(node);
        if (changes && held != null && held.recalled && !held.isKept()) {
            delegations.giveBack(held);
        }
        List<Node> way = cache.way(node);
        Node directory = node.stat.isDirectory() || way.size() == 1 ? node : way.get(1);
        if (!delegations.areOffered() || !node.isLive() || delegations.of(node) != null) {
            return;
        }
        List<Demand.Work> delegated = delegations.held(Delegation::isKept).stream()
                .map(Delegation::work)
                .toList();
        Node top = changes
                ? delegations.demand.count(directory, delegated)
                : delegations.demand.countRead(directory, delegated);
        // The mount can answer only from what the cache trusts.
        if (top != null && cache.tellsOfEntries(top) && delegations.expect(top)) {
            threads.execute(() -> take(top));
        }
    }

    void noteOpen(Node directory) {
        if (directory.isLive() && delegations.of(directory) == null) {
            delegations.demand.opened(directory);
            if (delegations.canBeReadOnly()) {
                delegations.readOnly.noteOpen(directory);
            }
        }
    }

    void noteRemoval(Node directory, Node parent) {
        delegations.demand.removing(directory, parent);
    }

    private void take(Node top) {
        List<Lock> locked = new ArrayList<>();
        try {
            delegations.awaitOwnTurn();
            delegations.readOnly.endAround(top);
            makeRoom();
            boolean ready = delegations.pending.awaitQuiet(top, cache.clock.nanos() + PendingGrant.WAIT_NANOS);
            MetroonPath path = cache.path(top);
            List<Delegation> inside = delegations.held(held -> held.path.startsWith(path));
            for (Delegation held : inside) {
                ready = ready && tryLock(held.turns.writeLock(), locked) && tryLock(held.returning, locked);
            }
            boolean granted = ready
                    && replace(
                            inside.stream().filter(delegations.all()::contains).toList(), top, path);
            if (granted) {
                delegations.demand.granted();
            } else {
                delegations.demand.refused(top);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } catch (ErrnoException movedOrLost) {
            // The mount does without. The journal reports its losses itself.
        } finally {
            locked.forEach(Lock::unlock);
            delegations.pending.end();
        }
    }

    private static boolean tryLock(Lock lock, List<Lock> locked) throws InterruptedException {
        return lock.tryLock(PendingGrant.WAIT_NANOS, TimeUnit.NANOSECONDS) && locked.add(lock);
    }

    /** In one transaction: no other client gets at the local opens in between, and a refusal ends nothing. */
    private boolean replace(List<Delegation> inside, Node top, MetroonPath path) {
        if (!inside.isEmpty()) {
            delegations.journal.drain();
        }
        Transaction all = client.blocking().transaction();
        inside.forEach(held -> all.add(new LeaseOperation.End(held.lease)));
        all.add(new LeaseOperation.Delegate(path, label, true, filesLease.getAsLong()));
        Age sent = Age.fromNow(cache.clock);
        Outcome.Done granted;
        try {
            granted = all.commit().get(inside.size());
        } catch (MetroonException failure) {
            if (!(failure instanceof RefusedException)) {
                inside.forEach(Delegation::giveUp);
            }
            return false;
        }
        Delegation held = new Delegation(
                granted.lease().id(),
                top,
                path.anchored(null),
                granted.revision(),
                delegations.batchChunks(),
                cache.clock);
        held.renewed(granted.lease(), sent);
        held.countChanges(inside.isEmpty() ? Demand.CHANGES_MIN : 0);
        held.notePath(PATH_BYTES_GRANTED);
        if (!delegations.hold(held, inside)) {
            delegations.end(held.lease);
        }
        return !granted.lease().delegation().orElseThrow().recalled();
    }
}
