package io.metroon.fuse;

import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.PosixAcl;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import io.metroon.client.Transaction;
import io.metroon.fuse.Cache.Found;
import io.metroon.fuse.kernel.ErrnoException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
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
record Grants(
        BlockingMetroonClient client,
        Cache cache,
        Delegations delegations,
        String label,
        LongSupplier filesLease,
        Executor threads) {
    private static final int HELD_MAX = 64;

    /** The cluster grants no wide delegation with longer paths. */
    private static final int PATH_BYTES_GRANTED = 1_024;

    /** Whether to ask for a new directory in this one. Makes room for it. */
    boolean wantIn(Node parent) {
        synchronized (cache) {
            // Only the cluster works out what entries inherit from a default list.
            if (delegations.of(parent) != null
                    || delegations.demand.isShared(parent)
                    || parent.stat.xattrs().containsKey(PosixAcl.Use.DEFAULT.inNamespace)) {
                return false;
            }
        }
        makeRoom();
        return true;
    }

    private void makeRoom() {
        List<Delegation> all = delegations.all();
        if (all.size() >= HELD_MAX) {
            long now = System.nanoTime();
            delegations.giveBack(Collections.min(all, Comparator.comparingLong(held -> held.usedNanos - now)));
        }
    }

    /** Makes a directory, and takes its delegation in the same request if the cluster grants it. */
    Found makeDirectory(Operation.Create create, Function<Stat, Found> created) {
        long sent = System.nanoTime();
        List<Outcome> both = client.batch(List.of(create, new LeaseOperation.Delegate(create.path(), label)));
        if (!(both.get(1) instanceof Outcome.Done granted)) {
            return created.apply(both.get(0).entry());
        }
        // The directory may be another client's, or have been used between two parts of the batch.
        if (!(both.get(0) instanceof Outcome.Done made) || made.entry().version() != granted.revision()) {
            delegations.end(granted.lease().id());
            return created.apply(both.get(0).entry());
        }
        Found found;
        synchronized (cache) {
            found = cache.trustNew(created.apply(made.entry()));
            Delegation held = new Delegation(
                    granted.lease().id(), found.node(), create.path().anchored(null), 0, delegations.areWide());
            held.renewed(granted.lease(), sent);
            if (delegations.hold(held, List.of())) {
                return found;
            }
        }
        delegations.end(granted.lease().id());
        return found;
    }

    /** Precedes a change in a directory, or a change or an open of a file. Doesn't wait. */
    void note(Node node, boolean changes) {
        synchronized (cache) {
            List<Node> way = cache.way(node);
            Node directory = node.stat.isDirectory() || way.size() == 1 ? node : way.get(1);
            if (!node.isLive() || delegations.of(node) != null) {
                return;
            }
            Node top = delegations.demand.note(
                    directory,
                    changes,
                    delegations.held(held -> held.kept).stream()
                            .map(Delegation::work)
                            .toList());
            if (top != null && delegations.expect(top)) {
                threads.execute(() -> take(top));
            }
        }
    }

    void noteOpen(Node directory) {
        synchronized (cache) {
            if (directory.isLive() && delegations.of(directory) == null) {
                delegations.demand.opened(directory);
            }
        }
    }

    void noteRemoval(Node directory, Node parent) {
        synchronized (cache) {
            delegations.demand.removing(directory, parent);
        }
    }

    private void take(Node top) {
        List<Lock> locked = new ArrayList<>();
        try {
            makeRoom();
            boolean ready = delegations.awaitQuiet(top);
            MetroonPath path = cache.path(top);
            List<Delegation> inside = delegations.held(held -> held.path.startsWith(path));
            for (Delegation held : inside) {
                ready = ready && tryLock(held.turns.writeLock(), locked) && tryLock(held.returning, locked);
            }
            boolean granted = ready
                    && replace(
                            inside.stream().filter(delegations.all()::contains).toList(), top, path);
            synchronized (cache) {
                if (granted) {
                    delegations.demand.granted();
                } else {
                    delegations.demand.refused(top);
                }
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } catch (ErrnoException movedOrLost) {
            // The mount does without. The journal reports its losses itself.
        } finally {
            locked.forEach(Lock::unlock);
            delegations.expectNone();
        }
    }

    private static boolean tryLock(Lock lock, List<Lock> locked) throws InterruptedException {
        return lock.tryLock(Delegations.GRANT_NANOS, TimeUnit.NANOSECONDS) && locked.add(lock);
    }

    /** In one transaction: no other client gets at the local opens in between, and a refusal ends nothing. */
    private boolean replace(List<Delegation> inside, Node top, MetroonPath path) {
        if (!inside.isEmpty()) {
            delegations.journal.drain();
        }
        boolean wide = delegations.areWide();
        Transaction all = client.transaction();
        inside.forEach(held -> all.add(new LeaseOperation.End(held.lease)));
        all.add(new LeaseOperation.Delegate(path, label, wide, wide ? filesLease.getAsLong() : 0));
        long sent = System.nanoTime();
        Outcome.Done granted;
        try {
            granted = all.commit().get(inside.size());
        } catch (MetroonException failure) {
            synchronized (cache) {
                inside.forEach(held -> held.kept &= failure instanceof RefusedException);
            }
            return false;
        }
        Delegation held = new Delegation(granted.lease().id(), top, path.anchored(null), granted.revision(), wide);
        held.renewed(granted.lease(), sent);
        held.changes = inside.isEmpty() ? Demand.CHANGES_MIN : 0;
        held.pathBytes = wide ? PATH_BYTES_GRANTED : Integer.MAX_VALUE;
        if (!delegations.hold(held, inside)) {
            delegations.end(held.lease);
        }
        return !granted.lease().delegation().orElseThrow().recalled();
    }
}
