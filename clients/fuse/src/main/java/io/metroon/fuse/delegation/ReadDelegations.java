package io.metroon.fuse.delegation;

import io.metroon.client.Lease;
import io.metroon.client.LeaseOperation;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.host.Age;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.plain.Owners;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Takes a read delegation of each tree that a program walks, as git, find and rsync do. No name in the tree changes while it lasts, so the cache
 * answers opens of directories and lookups of missing names, which would each take a round trip. Thread-safe.
 *
 * <p>The cache has all earlier changes once the feed has reached the grant. It is trusted until the lease would end by this machine's clocks, counted
 * from the request. So nothing depends on hearing of a recall: that only lets the other client go on sooner.
 *
 * <p>One thread sends all requests, one batch a round, and no read waits for it. A change of this mount would recall the delegation as that of any
 * client does, and the cluster would then grant none for a moment. So it ends the delegation first. Delegations don't nest, so those that the mount has
 * for changes inside the tree must end before the grant.
 */
final class ReadDelegations implements Runnable {
    private final Function<List<Operation>, List<Outcome>> cluster;
    private final Predicate<Node> vacate;
    private final DelegationRecords records;
    private final Cache cache;
    private final String label;
    private final BiConsumer<String, Throwable> failures;

    /** Its work is the opens of directories. Its setbacks don't keep the mount from asking for other delegations. */
    private final Demand demand;

    private final List<Tree> trees = new CopyOnWriteArrayList<>();
    private final Semaphore roundsWanted = new Semaphore(0);
    private final AtomicLong recalls = new AtomicLong();

    private static final class Tree {
        final Node top;
        final AtomicLong opens = new AtomicLong();
        final CountDownLatch ended = new CountDownLatch(1);
        volatile boolean kept = true;

        /** Null until it is granted. */
        volatile @Nullable Grant grant;

        Tree(Node top) {
            this.top = top;
        }
    }

    /**
     * The lease as its grant or last renewal has shown it.
     *
     * @param since the revision of the grant
     * @param opens of the tree until then
     */
    private record Grant(Lease lease, long since, Age age, long opens) {
        long lifeNanos() {
            return lease.remaining().toNanos();
        }
    }

    /** {@code cluster} executes a batch, and returns its failures as outcomes. {@code vacate} is {@link Delegations#vacate}. */
    ReadDelegations(
            Function<List<Operation>, List<Outcome>> cluster,
            Predicate<Node> vacate,
            DelegationRecords records,
            Cache cache,
            Owners owners,
            String label,
            BiConsumer<String, Throwable> failures) {
        this.failures = failures;
        this.cluster = cluster;
        this.vacate = vacate;
        this.records = records;
        this.cache = cache;
        this.label = label;
        demand = new Demand(cache, owners, cache.clock, Demand.CHANGES_THAT_PAY, Cache.WALK_NANOS);
    }

    int count() {
        return trees.size();
    }

    long recalls() {
        return recalls.get();
    }

    /** Whether the path of a directory, and what the cache trusts about the names in it, are right now. */
    boolean cover(Node directory) {
        for (Tree tree : trees) {
            Grant grant = tree.grant;
            if (grant != null
                    && grant.age.nanos() < grant.lifeNanos()
                    && tree.kept
                    && directory.stat.isDirectory()
                    && cache.hasFollowedTo(grant.since)
                    && cache.isPlacedIn(directory, tree.top)) {
                return true;
            }
        }
        return false;
    }

    /** Notes the open of a directory that is in no other delegation. */
    synchronized void noteOpen(Node directory) {
        for (Tree tree : trees) {
            if (cache.isAtOrBelow(directory, tree.top)) {
                tree.opens.addAndGet(cover(directory) ? 1 : 0);
                return;
            }
        }
        if (trees.size() >= Grants.HELD_MAX || !cache.isInTreeWalk(directory) || !cache.tellsOfEntries(directory)) {
            return;
        }
        Node top = demand.count(
                directory,
                trees.stream().filter(tree -> tree.kept).map(this::work).toList());
        if (top != null) {
            trees.stream().filter(inner -> cache.isAtOrBelow(inner.top, top)).forEach(inner -> inner.kept = false);
            trees.add(new Tree(top));
            checkSoon();
        }
    }

    private Demand.Work work(Tree tree) {
        return new Demand.Work(tree.top, tree.opens.get(), cache.clock.nanos());
    }

    /** Ends the one at or above a node that is about to change. */
    void endAbove(Node node) {
        end(top -> cache.isAtOrBelow(node, top));
    }

    /** Ends those at, above and below a node that is about to change. */
    void endAround(Node node) {
        end(top -> cache.isAtOrBelow(node, top) || cache.isAtOrBelow(top, node));
    }

    void endAll() {
        end(top -> true);
    }

    /** Waits only for a moment. The cluster recalls what is left. */
    private void end(Predicate<Node> concerned) {
        Tree last = null;
        for (Tree tree : trees) {
            if (tree.kept && concerned.test(tree.top)) {
                giveUp(tree);
                last = tree;
            }
        }
        if (last != null) {
            checkSoon();
            try {
                boolean unused = last.ended.await(PendingGrant.WAIT_NANOS, TimeUnit.NANOSECONDS);
            } catch (InterruptedException gaveUp) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void giveUp(Tree tree) {
        tree.kept = false;
        demand.returned(work(tree));
    }

    /** Asks the cluster for recalls, and for the trees that wait for a grant. */
    void checkSoon() {
        roundsWanted.release();
    }

    /** Runs until the thread is interrupted. */
    @Override
    public void run() {
        try {
            while (true) {
                boolean unused = roundsWanted.tryAcquire(
                        trees.isEmpty() ? Long.MAX_VALUE : Delegations.ANSWER_NANOS, TimeUnit.NANOSECONDS);
                roundsWanted.drainPermits();
                try {
                    round();
                } catch (RuntimeException unexpected) {
                    trees.forEach(this::remove);
                    failures.accept("keeping read delegations", unexpected);
                }
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private void round() {
        Map<Tree, Operation> requests = new LinkedHashMap<>();
        for (Tree tree : trees) {
            if (tree.kept && tree.grant == null && vacate.test(tree.top)) {
                continue;
            }
            next(tree).ifPresentOrElse(request -> requests.put(tree, request), () -> remove(tree));
        }
        if (!requests.isEmpty()) {
            Age sent = Age.fromNow(cache.clock);
            Iterator<Outcome> answers =
                    cluster.apply(List.copyOf(requests.values())).iterator();
            requests.forEach((tree, request) -> take(tree, request, answers.next(), sent));
        }
    }

    /** Empty for a tree that is no longer wanted before its grant. */
    private Optional<Operation> next(Tree tree) {
        Grant grant = tree.grant;
        if (grant == null) {
            try {
                return tree.kept
                        ? Optional.of(new LeaseOperation.Delegate(cache.path(tree.top), label, false, 0, true))
                        : Optional.empty();
            } catch (ErrnoException moved) {
                return Optional.empty();
            }
        }
        boolean due = grant.age.nanos() > grant.lifeNanos() / 2;
        if (due && tree.kept && tree.opens.get() - grant.opens < Demand.CHANGES_MIN) {
            giveUp(tree);
        }
        long lease = grant.lease.id();
        if (!tree.kept) {
            return Optional.of(new LeaseOperation.End(lease));
        }
        return Optional.of(due ? new LeaseOperation.Renew(lease) : new LeaseOperation.Get(lease));
    }

    /** A lease whose grant or end has an unknown outcome ends by itself. */
    private void take(Tree tree, Operation request, Outcome answer, Age sent) {
        Grant grant = tree.grant;
        if (request instanceof LeaseOperation.End) {
            remove(tree);
        } else if (answer instanceof Outcome.Done done) {
            if (done.lease().delegation().orElseThrow().recalled()) {
                recalls.incrementAndGet();
                yieldToOthers(tree);
            }
            if (grant == null) {
                records.addReadOnly(done.lease().id());
            }
            if (!(request instanceof LeaseOperation.Get)) {
                demand.granted();
                tree.grant =
                        new Grant(done.lease(), grant == null ? done.revision() : grant.since, sent, tree.opens.get());
            }
        } else if (grant == null) {
            demand.refused(tree.top);
            remove(tree);
        } else {
            yieldToOthers(tree);
        }
    }

    /** A reader takes no turns with a writer: it leaves the tree alone for seconds. */
    private void yieldToOthers(Tree tree) {
        tree.kept = false;
        demand.recalled(work(tree), false);
        checkSoon();
    }

    private void remove(Tree tree) {
        trees.remove(tree);
        Optional.ofNullable(tree.grant).ifPresent(grant -> records.remove(grant.lease.id()));
        tree.ended.countDown();
    }
}
