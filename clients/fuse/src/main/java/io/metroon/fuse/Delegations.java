package io.metroon.fuse;

import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.PosixAcl;
import io.metroon.client.ReadMode;
import io.metroon.client.Stat;
import io.metroon.client.Transaction;
import io.metroon.fuse.Cache.Found;
import io.metroon.fuse.Node.Link;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.ErrnoException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes, keeps and gives back delegations, and keeps local changes in order with the requests that go to the cluster. Thread-safe.
 *
 * <p>Under a delegation nobody else changes anything, so what the {@link Cache} trusts there is the truth. {@link LocalChanges} answers
 * from it what it can, and puts the change into the {@link Journal}. All else goes to the cluster as without delegations, through
 * {@link #asking} or {@link #changing}, which first wait for the journal. So the cache may forget anything at any time. A change outside of
 * all delegations waits for the journal too, or a crash could keep it and lose an earlier one.
 *
 * <p>The paths of such requests name the delegation. One that doesn't, or that concerns a directory above, recalls it as that of any client
 * does. Therefore giving one back never waits for a request.
 */
final class Delegations implements Unsent {
    private static final int HELD_MAX = 64;
    /** The cluster recalls a delegation when a quota has room for only a few times as much. */
    private static final long JOURNAL_BYTES_MAX = 8 << 20;

    private static final long POLL_MILLIS = 50;
    private static final long RENEW_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** So many removals in a row, in directories that were just listed, are taken for {@code rm -r}. */
    private static final int REMOVALS_IN_A_ROW = 3;

    private static final long JUST_NOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    final Journal journal;
    final LocalFiles files;
    private final BlockingMetroonClient client;
    private final Cache cache;
    private final String label;
    private final BiConsumer<String, Throwable> failures;
    /** The requests under way that have taken no delegation's turn. */
    private final AtomicInteger outside = new AtomicInteger();

    /** By the inode of their directory. Guarded by the cache. */
    private final Map<Long, Delegation> byInode = new HashMap<>();

    final AtomicLong recalls = new AtomicLong();
    private volatile boolean on;
    private int removals;
    private long removedNanos;

    /** {@code bytesMax} bounds the journal, and again the content of local files. */
    Delegations(
            BlockingMetroonClient client,
            Cache cache,
            String label,
            long bytesMax,
            BiConsumer<String, Throwable> failures) {
        this.client = client.reading(ReadMode.LINEARIZABLE);
        this.cache = cache;
        this.label = label;
        this.failures = failures;
        journal = new Journal(cache, this::commit, Math.min(JOURNAL_BYTES_MAX, bytesMax), this::lost);
        files = new LocalFiles(cache, journal, bytesMax);
    }

    /** Takes two threads until they are interrupted. */
    void start(Executor threads) {
        on = true;
        cache.enterWith(node -> {
            Delegation held = of(node);
            return held == null ? 0 : held.lease;
        });
        threads.execute(journal);
        threads.execute(this::keep);
    }

    List<Delegation> all() {
        synchronized (cache) {
            return List.copyOf(byInode.values());
        }
    }

    /** The delegation at or above a node, as far as the links tell. */
    private @Nullable Delegation of(Node node) {
        synchronized (cache) {
            if (byInode.isEmpty() || !node.isLive()) {
                return null;
            }
            for (Link link : cache.above(node)) {
                Delegation held = byInode.get(link.directory.inode);
                if (held != null) {
                    return held;
                }
            }
            return byInode.get(node.inode);
        }
    }

    private void remove(Delegation held) {
        synchronized (cache) {
            byInode.remove(held.inode, held);
        }
    }

    private void awaitAny() throws InterruptedException {
        synchronized (cache) {
            while (byInode.isEmpty()) {
                cache.wait();
            }
        }
    }

    private long commit(List<Operation> operations) {
        Transaction transaction = client.transaction();
        operations.forEach(transaction::add);
        return transaction.commit().get(0).revision();
    }

    /** The end of the leases keeps a transaction with an unknown outcome from taking effect later. */
    private void lost(LostChangesException loss) {
        stopAnswering();
        cache.dropAll();
        failures.accept("storing changes", loss);
    }

    private void stopAnswering() {
        all().forEach(held -> held.kept = false);
        files.loseAll();
    }

    // Requests

    @Override
    public boolean isOwn(long revision) throws InterruptedException {
        return journal.isOwn(revision);
    }

    @Override
    public boolean cover(Node node) {
        synchronized (cache) {
            Delegation held = of(node);
            return held != null && isUsable(held);
        }
    }

    private boolean isUsable(Delegation held) {
        held.settled |= outside.get() == 0;
        return on
                && held.kept
                && held.settled
                && cache.hasFollowedTo(held.since)
                && held.expiryNanos - System.nanoTime() > 0;
    }

    /**
     * Tries a local change of a node or in it, with the cache's lock.
     *
     * @param creates whether it needs an inode number
     * @return empty if the change must go to the cluster
     */
    <T> Optional<T> locally(Node node, boolean creates, Function<Delegation, Optional<T>> change) {
        Delegation held = on ? of(node) : null;
        // A change that is part of a request to the cluster would wait for that request's turn to end.
        if (held == null || held.turns.getReadHoldCount() > 0) {
            return Optional.empty();
        }
        return Gates.holding(held.turns.writeLock(), () -> {
            if (creates && lacksNumbers(held)) {
                journal.drain();
                ask(List.of(held), true);
            }
            synchronized (cache) {
                journal.awaitRoom();
                held.usedNanos = System.nanoTime();
                return isUsable(held) && !(creates && lacksNumbers(held)) ? change.apply(held) : Optional.empty();
            }
        });
    }

    private boolean lacksNumbers(Delegation held) {
        synchronized (cache) {
            return held.kept && held.nextInode == held.endInode;
        }
    }

    @Override
    public <T> T listing(Node directory, Supplier<T> request) {
        giveBack(directory, (held, path) -> held.parent().equals(path));
        return asking(directory, request);
    }

    @Override
    public <T> T asking(Node node, Supplier<T> request) {
        return inTurn(node, request, held -> request.get());
    }

    /** The same for an open of a file. */
    <T> T opening(Node file, Supplier<T> request) {
        return inTurn(file, request, held -> {
            files.handOver(file);
            return request.get();
        });
    }

    /**
     * The same for a change of a node or of its entries.
     *
     * @param disturbs whether it may take the path or the rights of files in the same delegation
     */
    <T> T changing(Node node, boolean disturbs, Supplier<T> request) {
        journal.drain();
        return inTurn(node, request, held -> {
            held.usedNanos = System.nanoTime();
            files.handOver(node);
            if (disturbs) {
                files.handOver(held);
            }
            try {
                return request.get();
            } catch (ErrnoException failed) {
                // The change may still take effect, so the cache is no longer the truth.
                synchronized (cache) {
                    held.kept &= failed.errno() != Errno.EIO;
                }
                throw failed;
            }
        });
    }

    private <T> T inTurn(Node node, Supplier<T> without, Function<Delegation, T> within) {
        Delegation held;
        outside.incrementAndGet();
        try {
            held = of(node);
            if (held == null) {
                return without.get();
            }
        } finally {
            outside.decrementAndGet();
        }
        return Gates.holding(held.turns.readLock(), () -> {
            journal.drain();
            return within.apply(held);
        });
    }

    /** Precedes a change through an ordinary open. */
    void beforeWrite(Node file) {
        journal.drain();
        Delegation held = of(file);
        if (held != null) {
            held.usedNanos = System.nanoTime();
        }
    }

    /** Waits for all changes so far: EIO if some were lost since the last call. */
    void sync() {
        if (journal.sync().isPresent()) {
            throw Errno.EIO.exception();
        }
    }

    // Grants

    /** Whether to ask for a new directory in this one. Makes room for it. */
    boolean wantIn(Node parent) {
        // Only the cluster works out what entries inherit from a default list.
        if (!on || of(parent) != null || parent.stat.xattrs().containsKey(PosixAcl.Use.DEFAULT.inNamespace)) {
            return false;
        }
        List<Delegation> all = all();
        if (all.size() >= HELD_MAX) {
            long now = System.nanoTime();
            giveBack(Collections.min(all, Comparator.comparingLong(held -> held.usedNanos - now)));
        }
        return true;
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
            end(granted.lease().id());
            return created.apply(both.get(0).entry());
        }
        synchronized (cache) {
            Found found = cache.trustNew(created.apply(made.entry()));
            hold(found.node(), create.path(), granted, sent, 0);
            return found;
        }
    }

    /** Precedes a removal that goes to the cluster. If a tree seems to be removed, asks for the delegation of that. */
    void beforeRemoval(Node directory) {
        long now = System.nanoTime();
        Node top;
        synchronized (cache) {
            if (!on || of(directory) != null || all().size() >= HELD_MAX) {
                return;
            }
            removals = now - removedNanos < JUST_NOW_NANOS ? Math.min(removals + 1, REMOVALS_IN_A_ROW) : 1;
            removedNanos = now;
            top = removals == REMOVALS_IN_A_ROW ? cache.takeListedTop(directory, now - JUST_NOW_NANOS) : null;
        }
        if (top != null) {
            MetroonPath path = cache.path(top);
            if (send(List.of(new LeaseOperation.Delegate(path, label))).get(0) instanceof Outcome.Done granted) {
                hold(top, path, granted, now, granted.revision());
            }
        }
    }

    private void hold(Node directory, MetroonPath path, Outcome.Done granted, long sentNanos, long since) {
        Delegation held = new Delegation(granted.lease().id(), directory.inode, path.anchored(null), since);
        held.renewed(granted.lease(), sentNanos);
        synchronized (cache) {
            byInode.put(held.inode, held);
            cache.notifyAll();
        }
    }

    /** The mount can do without each of these operations, so a failure is only an outcome. */
    private List<Outcome> send(List<Operation> operations) {
        try {
            return client.batch(operations);
        } catch (MetroonException failure) {
            return Collections.nCopies(operations.size(), new Outcome.Failed(failure));
        }
    }

    // Keeping and giving back

    private void keep() {
        try {
            while (on) {
                awaitAny();
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
                try {
                    ask(held(one -> one.kept && System.nanoTime() - one.renewedNanos > RENEW_NANOS), true);
                    ask(held(one -> one.kept), false);
                    held(one -> !one.kept || System.nanoTime() - one.usedNanos > IDLE_NANOS)
                            .forEach(this::giveBack);
                } catch (RuntimeException unexpected) {
                    if (on) {
                        failures.accept("keeping delegations", unexpected);
                    }
                }
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private List<Delegation> held(Predicate<Delegation> wanted) {
        synchronized (cache) {
            return all().stream().filter(wanted).toList();
        }
    }

    /** Learns whether delegations are recalled. One that the cluster doesn't confirm is given back too. */
    private void ask(List<Delegation> some, boolean renews) {
        if (some.isEmpty()) {
            return;
        }
        long sent = System.nanoTime();
        List<Outcome> answers = send(some.stream()
                .<Operation>map(
                        held -> renews ? new LeaseOperation.Renew(held.lease) : new LeaseOperation.Get(held.lease))
                .toList());
        synchronized (cache) {
            for (int i = 0; i < some.size(); i++) {
                if (!(answers.get(i) instanceof Outcome.Done done)
                        || done.lease().delegation().orElseThrow().recalled()) {
                    some.get(i).kept = false;
                    recalls.addAndGet(answers.get(i) instanceof Outcome.Done ? 1 : 0);
                } else if (renews) {
                    some.get(i).renewed(done.lease(), sent);
                }
            }
        }
    }

    /** Gives back those at and below an entry that is about to lose its name. Like the next two, it saves the time of a recall. */
    void giveBackAt(@Nullable Node entry) {
        giveBack(entry, MetroonPath::startsWith);
    }

    void giveBackBelow(Node directory) {
        giveBack(directory, (held, path) -> held.startsWith(path) && !held.equals(path));
    }

    /** For a rename or link between two nodes: no entry may cross the border of a delegation. */
    void giveBackBetween(Node one, Node other) {
        Delegation first = of(one);
        Delegation second = of(other);
        if (first != second) {
            held(held -> held == first || held == second).forEach(this::giveBack);
        }
    }

    private void giveBack(@Nullable Node directory, BiPredicate<MetroonPath, MetroonPath> concerned) {
        if (on && directory != null && directory.stat.isDirectory()) {
            MetroonPath path = cache.path(directory);
            held(held -> concerned.test(held.path, path)).forEach(this::giveBack);
        }
    }

    private void giveBack(Delegation held) {
        synchronized (cache) {
            held.kept = false;
        }
        Gates.holding(held.returning, () -> {
            if (all().contains(held)) {
                journal.settle();
                files.handOver(held);
                end(held.lease);
                synchronized (cache) {
                    files.dropAll(held);
                    remove(held);
                }
            }
            return held;
        });
    }

    /** If the cluster doesn't hear of it, the lease expires. */
    private void end(long lease) {
        List<Outcome> unused = send(List.of(new LeaseOperation.End(lease)));
    }

    /** Stores all changes and ends the delegations. Returns a loss that no fsync has reported. */
    Optional<LostChangesException> close() {
        synchronized (cache) {
            on = false;
            stopAnswering();
        }
        Optional<LostChangesException> loss = journal.sync();
        List<Delegation> all = all();
        if (!all.isEmpty()) {
            List<Outcome> unused = send(all.stream()
                    .<Operation>map(held -> new LeaseOperation.End(held.lease))
                    .toList());
            all.forEach(this::remove);
        }
        return loss;
    }
}
