package io.metroon.fuse.delegation;

import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.OutcomeUnknownException;
import io.metroon.client.ReadMode;
import io.metroon.client.RefusedException;
import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.host.Age;
import io.metroon.fuse.host.Clock;
import io.metroon.fuse.host.Moment;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.Forwarding;
import io.metroon.fuse.kernel.SharedState;
import io.metroon.fuse.plain.ClusterFeatures;
import io.metroon.fuse.plain.ClusterFeatures.Feature;
import io.metroon.fuse.plain.FileSystem;
import io.metroon.fuse.plain.Gates;
import io.metroon.fuse.plain.Owners;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps and gives back the delegations that {@link Grants} takes, and keeps local changes in order with the requests that go to the cluster. Thread-safe.
 *
 * <p>Under a delegation nobody else changes anything, so what the {@link Cache} trusts there is the truth. {@link LocalChanges} answers
 * from it what it can, and puts the change into the {@link Journal}. All else goes to the cluster as without delegations, through
 * {@link #asking} or {@link #changing}, which first wait for the journal, or through {@link #reading}, which waits only if the journal
 * outdates its {@link Subject}. So the cache may forget anything at any time. A change outside of all delegations waits for the journal too,
 * or a crash could keep it and lose an earlier one.
 *
 * <p>The paths of such requests name the delegation. One that doesn't, or that concerns a directory above, recalls it as that of any client
 * does. Therefore giving one back never waits for a request.
 *
 * <p>A busy mount takes turns with other clients. It keeps a new delegation for a moment although it is recalled, then waits while the others
 * have their turn, and asks again. That is faster than sending each change, as long as {@link Demand} finds that its turns pay.
 */
public final class Delegations {

    /** The cluster recalls a delegation when a quota has room for only a few times as much. */
    private static final long JOURNAL_BYTES_MAX = 8 << 20;

    /** While it answers changes, the mount asks so often whether room has run short. Without pushed recalls it always does. */
    private static final long ASK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A change waits for that answer if the last one is older. */
    static final long ANSWER_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** For a little less than this, the cluster grants nothing where a recalled delegation has ended. */
    private static final long OTHERS_TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(120);

    /** In case the feed hangs. */
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long RENEW_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** How long an unmount waits for the end of leases whose changes are stored. */
    private static final Duration END_TIMEOUT = Duration.ofSeconds(10);

    private static final int LABEL_BYTES_MAX = 255;

    final Journal journal;
    final LocalFiles files;
    final Demand demand;
    final PendingGrant pending;
    final LostTrees lostTrees;
    final WriteGate writes;
    final ReadDelegations readOnly;

    private final DelegationRecords records;
    private final ClusterFeatures features;

    private final Semaphore checksWanted = new Semaphore(0);
    private final MetroonClient client;
    private final Cache cache;

    private final BiConsumer<String, Throwable> failures;
    private final Consumer<Loss> onLoss;

    /** By the inode of their directory. */
    private final Map<Long, Delegation> byInode = new ConcurrentHashMap<>();

    private final AtomicLong recalls = new AtomicLong();

    private volatile boolean on;

    /** When a recalled delegation last ended. */
    private volatile Moment yielded = Moment.NEVER;

    /** {@code bytesMax} bounds the journal, and again the content of local files. */
    public Delegations(
            MetroonClient client,
            ClusterFeatures features,
            Cache cache,
            Owners owners,
            String label,
            long bytesMax,
            SharedState state,
            Consumer<Loss> onLoss,
            BiConsumer<String, Throwable> failures) {
        this.client = client.reading(ReadMode.LINEARIZABLE);
        lostTrees = new LostTrees(cache, state);
        records = new DelegationRecords(state);
        this.cache = cache;
        this.onLoss = onLoss;
        demand = new Demand(cache, owners, cache.clock);
        pending = new PendingGrant(cache);
        readOnly = new ReadDelegations(
                batch -> send(this.client, batch), this::vacate, records, cache, owners, label, failures);
        this.features = features;
        this.failures = failures;
        journal = new Journal(
                cache.clock,
                new BatchSender(client, this::delayed),
                Math.min(JOURNAL_BYTES_MAX, bytesMax),
                client.timeout(),
                this::lost);
        files = new LocalFiles(journal, bytesMax, failures);
        writes = new WriteGate(journal, lostTrees, client.timeout());
    }

    /** Feature level 11 has only delegations of a narrower kind, which the mount does without. */
    boolean areOffered() {
        return features.has(Feature.WIDE_DELEGATIONS);
    }

    boolean batchChunks() {
        return features.has(Feature.BATCHED_CHUNKS);
    }

    boolean canBeReadOnly() {
        return on && features.has(Feature.READ_DELEGATIONS);
    }

    /** Takes four threads until they are interrupted. */
    public void start(Executor threads) {
        on = true;
        cache.enterWith(node -> {
            Delegation held = of(node);
            return held == null ? 0 : held.lease;
        });
        // A crash after a batch that has left nothing unstored loses nothing.
        threads.execute(() -> journal.run(this::recordIfStored));
        threads.execute(writes);
        threads.execute(readOnly);
        threads.execute(this::keep);
    }

    public int count() {
        return byInode.size() + readOnly.count();
    }

    public long recalls() {
        return recalls.get() + readOnly.recalls();
    }

    List<Delegation> all() {
        return List.copyOf(byInode.values());
    }

    /** The delegation at or above a node, as far as the links tell. */
    @Nullable Delegation of(Node node) {
        if (byInode.isEmpty() || !node.isLive()) {
            return null;
        }
        Set<Long> delegated = byInode.keySet();
        Node top = cache.firstOnWay(node, passed -> passed != node && delegated.contains(passed.inode));
        Delegation held = byInode.get(top == null ? node.inode : top.inode);
        // A wider one may have just taken its place.
        return held == null && top != null ? of(node) : held;
    }

    /** Whether an entry of this directory is delegated. */
    boolean areIn(Node directory) {
        if (byInode.isEmpty()) {
            return false;
        }
        MetroonPath path = cache.path(directory);
        return byInode.values().stream().anyMatch(held -> held.path.parent().equals(path));
    }

    /** Whether a read of this {@linkplain Subject subject} must wait for the journal. */
    boolean outdates(Node node, Octets name) {
        return journal.outdates(Subject.read(cache, node, name));
    }

    private void remove(Delegation held) {
        byInode.remove(held.inode, held);
        records.remove(held.lease);
    }

    private void recordIfStored() {
        files.atomically(Forwarding.returning(() -> {
            if (journal.isEmpty()) {
                records.allStored();
            }
        }));
    }

    /** The label by which the next process finds a delegation whose grant was not answered. The mounts of two machines can have the same one otherwise. */
    public static String label(String ofMount, SharedState state) {
        String marked = ofMount + mark(state);
        return state.isAttached() && marked.getBytes(StandardCharsets.UTF_8).length <= LABEL_BYTES_MAX
                ? marked
                : ofMount;
    }

    private static String mark(SharedState state) {
        return " mount " + Long.toHexString(state.id());
    }

    /** Ends those of earlier processes. */
    public static void endInherited(MetroonClient client, SharedState state) {
        Set<Long> leases =
                new HashSet<>(state.index(SharedState.Kind.DELEGATION).keySet());
        try {
            client.reading(ReadMode.LINEARIZABLE).blocking().leases().list().stream()
                    .filter(lease -> lease.label().endsWith(mark(state)))
                    .forEach(lease -> leases.add(lease.id()));
        } catch (RefusedException notListed) {
            // One that has no record lapses.
        }
        List<Operation> ends =
                leases.stream().<Operation>map(LeaseOperation.End::new).toList();
        if (!ends.isEmpty()) {
            List<Outcome> unused = client.blocking().batch(ends);
        }
    }

    /** Takes the losses of earlier processes, before the first request. */
    public void recover() {
        records.recover(lostTrees);
        if (!lostTrees.isEmpty()) {
            Loss loss = new Loss(
                    "an earlier process of the mount may have lost changes in " + lostTrees.paths(),
                    new OutcomeUnknownException("", "the process has ended"));
            journal.inherit(loss);
            onLoss.accept(loss);
        }
    }

    /** Whether a full quota or disk keeps changes from being stored, so that {@link #giveBackAll} would fail. */
    public boolean waitsForRoom() {
        return journal.waitsForClusterRoom();
    }

    /** Stores all changes, and makes all opens ordinary ones. No request may run. */
    public void giveBackAll() {
        pending.awaitEnd();
        readOnly.endAll();
        all().forEach(this::giveBack);
    }

    private void delayed(MetroonException failure) {
        if (failure instanceof RefusedException refused && BatchSender.lacksRoom(refused)) {
            journal.lacksRoom(Errno.valueOf(refused.code()));
        }
        failures.accept("an attempt to store changes", failure);
    }

    /** The end of the leases keeps a transaction with an unknown outcome from taking effect later. */
    private void lost(Journal.Failure failure) {
        // No local change may get behind the dropped ones.
        onLoss.accept(files.atomically(() -> {
            Set<Long> inodes = journal.changedInodes();
            Set<Long> leases = journal.leases(failure);
            held(held -> leases.contains(held.lease)).forEach(held -> lostTrees.add(held.path, held.inode));
            stopAnswering(node -> inodes.contains(node.inode));
            cache.nodes().forEach(node -> node.inKernel.doubtPages());
            cache.dropAll();
            return journal.drop(failure);
        }));
    }

    private void stopAnswering(Predicate<Node> lost) {
        all().forEach(Delegation::giveUp);
        files.lose(lost);
        checkSoon();
    }

    // Requests

    /** Whether the cache is the truth about a node. */
    boolean cover(Node node) {
        Delegation held = of(node);
        return held != null && isUsable(held) && isCertain(held, node);
    }

    /** Whether the cache is sure of a node and of each way to it, all ways lie in a delegation, and the kernel has the same rights. */
    boolean isCertain(Delegation held, Node node) {
        return held.rooted && cache.isCertainIn(node, held.inode);
    }

    /** The delegation of a node, if it can be used. Waits a moment for one that is about to be. */
    @Nullable Delegation usable(Node node) {
        pending.await(node);
        Delegation held = of(node);
        if (held != null && held.isKept() && !isUsable(held)) {
            long deadline = held.grantedNanos + PendingGrant.WAIT_NANOS;
            try {
                if (pending.awaitQuiet(held.directory, deadline)) {
                    cache.awaitFeed(held.since, deadline);
                }
            } catch (InterruptedException gaveUp) {
                throw Errno.EINTR.exception();
            }
        }
        return held != null && isUsable(held) ? held : null;
    }

    private boolean isUsable(Delegation held) {
        if (!held.settled && pending.isQuiet(held.directory)) {
            held.settled = true;
        }
        return on && held.isKept() && held.settled && cache.hasFollowedTo(held.since) && !held.hasExpired();
    }

    /** What a local call does. */
    enum Use {
        READS,
        CHANGES,
        CREATES
    }

    /**
     * Tries to answer a call about a node or in it, in one step for the local files and the cache.
     *
     * @return empty if it must go to the cluster
     */
    <T> Optional<T> locally(Node node, Use use, Function<Delegation, Optional<T>> call) {
        Delegation held = usable(node);
        // A change that is part of a request to the cluster would wait for that request's turn to end.
        if (held == null || held.turns.getReadHoldCount() > 0) {
            return Optional.empty();
        }
        return Gates.holding(held.turns.writeLock(), () -> {
            if (use != Use.READS) {
                lostTrees.requireNone();
                prepareChange(held, use);
            }
            held.usedNanos = cache.clock.nanos();
            return files.atomically(() -> held.ifKept(() ->
                    cache.changeLocally(() -> isUsable(held) && !(use == Use.CREATES && held.lacksNumbers())
                            ? answer(held, use, call)
                            : Optional.empty())));
        });
    }

    private <T> Optional<T> answer(Delegation held, Use use, Function<Delegation, Optional<T>> call) {
        Optional<T> answer = call.apply(held);
        if (use != Use.READS && answer.isPresent()) {
            records.changed(held);
        }
        return answer;
    }

    /** Precedes a read that restores the cache's trust in a local file. It may have lost that to other clients' changes, after an eviction. */
    void verify(Delegation held) {
        ask(List.of(held), false);
    }

    private void prepareChange(Delegation held, Use use) {
        long age = cache.clock.nanos() - held.askedNanos;
        if (use == Use.CREATES && held.lacksNumbers()) {
            journal.drain();
            ask(List.of(held), true);
        } else if (age > ANSWER_NANOS) {
            ask(List.of(held), false);
        } else if (age > ASK_NANOS && !held.recalled) {
            checkSoon();
        }
        journal.awaitRoom();
    }

    /** As {@link #reading}, for a page of a directory's names. */
    <T> T listing(Node directory, Supplier<T> request) {
        giveBack(directory, (held, path) -> held.parent().equals(path));
        return reading(directory, Subject.LISTING, request);
    }

    /** As {@link #asking}, for a request that reads only one {@linkplain Subject subject}. */
    <T> T reading(Node node, Octets name, Supplier<T> request) {
        return inTurn(node, request, held -> {
            if (outdates(node, name)) {
                journal.drain();
            }
            return request.get();
        });
    }

    /** Runs a request that reads a node, with what it does to the cache, after the changes that it must see. */
    <T> T asking(Node node, Supplier<T> request) {
        return inTurn(node, request, held -> {
            journal.drain();
            return request.get();
        });
    }

    /** Runs the open of a file in the cluster, after its unstored changes and with its local opens handed over. */
    <T> T opening(Node file, Supplier<T> request) {
        return reading(file, Subject.ITSELF, () -> {
            files.handOver(file);
            return request.get();
        });
    }

    /**
     * Runs a change of a node or of its entries in the cluster, after all changes that were answered before it.
     *
     * @param disturbs whether it may take the path or the rights of files in the same delegation
     */
    <T> T changing(Node node, boolean disturbs, Supplier<T> request) {
        readOnly.endAbove(node);
        drainBeforeChange();
        return inTurn(node, request, held -> {
            drainBeforeChange();
            held.usedNanos = cache.clock.nanos();
            files.handOver(node);
            if (disturbs) {
                files.handOver(held);
            }
            held.notePath(pathBytesIn(node));
            try {
                return request.get();
            } catch (ErrnoException failed) {
                // The change may still take effect, so the cache is no longer the truth.
                if (failed.errno() == Errno.EIO) {
                    held.giveUp();
                }
                checkSoon();
                throw failed;
            }
        });
    }

    private void drainBeforeChange() {
        journal.drain();
        lostTrees.requireNone();
    }

    private long pathBytesIn(Node directory) {
        return cache.path(directory).encoded().length() + 1L + FileSystem.NAME_BYTES_MAX;
    }

    /** Notes that the cluster moves what may be a directory into this one. Call it in the turn of that request. */
    void movingInto(Node directory) {
        Delegation held = of(directory);
        if (held != null) {
            held.lengthenPaths(pathBytesIn(directory));
        }
    }

    private <T> T inTurn(Node node, Supplier<T> without, Function<Delegation, T> within) {
        while (true) {
            Delegation held = of(node);
            // A delegation may be granted meanwhile, or a wider one may take the place of this one.
            Optional<T> result = held == null
                    ? pending.outside(node, () -> of(node) == null ? Optional.of(without.get()) : Optional.empty())
                    : Gates.holding(
                            held.turns.readLock(),
                            () -> of(node) == held ? Optional.of(within.apply(held)) : Optional.empty());
            if (result.isPresent()) {
                return result.get();
            }
        }
    }

    /** Precedes a change through an ordinary open. */
    void beforeWrite(Node file) {
        journal.drain();
        beforeBufferedWrite(file);
    }

    /** Precedes a write through an ordinary open whose bytes wait at the {@link WriteGate}. */
    void beforeBufferedWrite(Node file) {
        lostTrees.requireNone();
        Delegation held = of(file);
        if (held != null) {
            held.usedNanos = cache.clock.nanos();
        }
    }

    /** Waits for all changes so far: EIO if some were lost since the last call, or ever in the tree of this node. */
    void sync(Node node) {
        if (journal.sync().isPresent() || lostTrees.contain(node)) {
            throw Errno.EIO.exception();
        }
        recordIfStored();
    }

    // Grants

    /** Holds back the requests in a directory that the mount will ask for. False if it is asking for one already. */
    boolean expect(Node directory) {
        return on && pending.begin(directory);
    }

    /** Waits until the cluster would grant what this mount has just had to give back. */
    void awaitOwnTurn() throws InterruptedException {
        Moment last = yielded;
        if (last.happened()) {
            cache.clock.await(last.nanos() + OTHERS_TURN_NANOS, TimeUnit.NANOSECONDS::sleep);
        }
    }

    /** Adds a delegation in the place of those inside it, which have ended. False if the mount is closed. */
    boolean hold(Delegation held, List<Delegation> replaced) {
        for (Delegation inner : replaced) {
            held.countChanges(inner.work().changes());
            files.move(inner, held);
        }
        records.add(held);
        byInode.put(held.inode, held);
        replaced.forEach(Delegation::giveUp);
        replaced.forEach(this::remove);
        // Its recall may have overtaken the grant.
        checkSoon();
        return on;
    }

    /** The mount can do without each of these operations, so a failure is only an outcome. */
    private static List<Outcome> send(MetroonClient client, List<Operation> operations) {
        try {
            return client.blocking().batch(operations);
        } catch (MetroonException failure) {
            return Collections.nCopies(operations.size(), new Outcome.Failed(failure));
        }
    }

    // Keeping and giving back

    /** Wakes the thread that asks for recalls and gives delegations back. */
    void checkSoon() {
        checksWanted.release();
    }

    private void keep() {
        try {
            while (on) {
                awaitCheck();
                recordIfStored();
                try {
                    ask(held(one -> one.isKept() && one.renewed.nanos() > RENEW_NANOS), true);
                    ask(held(one -> one.isKept()), false);
                    held(one -> !one.isKept() || cache.clock.nanos() - one.usedNanos > IDLE_NANOS)
                            .forEach(this::giveBackIfRoom);
                } catch (ErrnoException clusterAway) {
                    // The next round gives them back.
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

    /** One whose open files wait for room must not keep the others. */
    private void giveBackIfRoom(Delegation delegation) {
        try {
            giveBack(delegation);
        } catch (ErrnoException failed) {
            if (!failed.errno().isLackOfRoom()) {
                throw failed;
            }
        }
    }

    private void awaitCheck() throws InterruptedException {
        Clock.Wait wanted = nanos -> {
            boolean unused = checksWanted.tryAcquire(nanos, TimeUnit.NANOSECONDS);
        };
        List<Delegation> recalled = held(one -> one.recalled);
        if (byInode.isEmpty()) {
            checksWanted.acquire();
        } else if (!recalled.isEmpty()) {
            // Another client waits for the end of this mount's turn.
            long now = cache.clock.nanos();
            long until = recalled.stream()
                    .filter(Delegation::isKept)
                    .map(one -> idleFrom(one.work()))
                    .filter(cache.clock::isBefore)
                    .min(Comparator.comparingLong(idle -> idle - now))
                    .orElse(now + ASK_NANOS);
            cache.clock.await(until, wanted);
        } else {
            wanted.atMost(cache.hasFollowedTo(0) ? CHECK_NANOS : ASK_NANOS);
        }
        checksWanted.drainPermits();
    }

    List<Delegation> held(Predicate<Delegation> wanted) {
        return all().stream().filter(wanted).toList();
    }

    /** Learns whether delegations are recalled. One that the cluster doesn't confirm is given back too. */
    private void ask(List<Delegation> some, boolean renews) {
        if (some.isEmpty()) {
            return;
        }
        Age sent = Age.fromNow(cache.clock);
        List<Outcome> answers = send(
                client,
                some.stream()
                        .<Operation>map(held ->
                                renews ? new LeaseOperation.Renew(held.lease) : new LeaseOperation.Get(held.lease))
                        .toList());
        for (int i = 0; i < some.size(); i++) {
            Delegation held = some.get(i);
            held.askedNanos = cache.clock.nanos();
            if (answers.get(i) instanceof Outcome.Done done
                    && !done.lease().delegation().orElseThrow().recalled()) {
                if (renews) {
                    held.renewed(done.lease(), sent);
                }
            } else if (answers.get(i) instanceof Outcome.Done) {
                recalled(held);
            } else if (held.giveUp()) {
                checkSoon();
            }
        }
    }

    private static long idleFrom(Demand.Work work) {
        return work.nanos() + ASK_NANOS;
    }

    private void recalled(Delegation held) {
        boolean takesTurns = features.has(Feature.SHORT_PAUSES);
        Demand.Work work = held.work();
        long now = cache.clock.nanos();
        held.recalled = true;
        if (takesTurns
                && work.changes() > 0
                && cache.clock.isBefore(idleFrom(work))
                && now - held.grantedNanos < ANSWER_NANOS) {
            // The recall may be for lack of room, which only the grant has confirmed.
            held.askedNanos = held.grantedNanos;
        } else if (held.giveUp()) {
            checkSoon();
            recalls.incrementAndGet();
            if (!(takesTurns && demand.resumes(work))) {
                demand.recalled(work, takesTurns);
            }
        }
    }

    /** Gives back those at and below an entry that is about to lose its name. Like the next two, it saves the time of a recall. */
    void giveBackAt(@Nullable Node entry) {
        Optional.ofNullable(entry).ifPresent(readOnly::endAround);
        giveBack(entry, MetroonPath::startsWith);
    }

    void giveBackBelow(Node directory) {
        readOnly.endAround(directory);
        giveBack(directory, (held, path) -> held.startsWith(path) && !held.equals(path));
    }

    /** For a rename or link between two nodes: no entry may cross the border of a delegation. */
    void giveBackBetween(Node one, Node other) {
        Delegation first = of(one);
        Delegation second = of(other);
        if (first != second) {
            held(held -> held == first || held == second).forEach(this::makeWay);
        }
    }

    private void giveBack(@Nullable Node directory, BiPredicate<MetroonPath, MetroonPath> concerned) {
        if (on && directory != null && directory.stat.isDirectory()) {
            MetroonPath path = cache.path(directory);
            held(held -> concerned.test(held.path, path)).forEach(this::makeWay);
        }
    }

    /**
     * Begins to give back those below a directory that a program walks, and returns whether any is still to end. A writer loses more than the walk
     * gains, so all stay if one has had a change since the walk began.
     */
    boolean vacate(Node top) {
        List<Delegation> inside = held(held -> held.directory != top && cache.isAtOrBelow(held.directory, top));
        if (inside.isEmpty()
                || inside.stream().anyMatch(held -> held.isKept() && held.work().nanos() - top.listedNanos > 0)) {
            return false;
        }
        inside.forEach(Delegation::giveUp);
        checkSoon();
        return true;
    }

    private void makeWay(Delegation held) {
        if (held.since != 0) {
            demand.returned(held.work());
        }
        giveBack(held);
    }

    void giveBack(Delegation held) {
        held.giveUp();
        Gates.holding(held.returning, () -> {
            if (all().contains(held)) {
                journal.drain();
                files.handOver(held);
                end(held.lease);
                if (held.recalled) {
                    yielded = cache.clock.now();
                }
                files.dropAll(held);
                remove(held);
                readOnly.checkSoon();
            }
            return held;
        });
    }

    /** If the cluster doesn't hear of it, the lease lapses. */
    void end(long lease) {
        List<Outcome> unused = send(client, List.of(new LeaseOperation.End(lease)));
    }

    /** Waits until the changes so far are stored, however long that takes. Returns the last loss, if there has been one. */
    public Optional<Loss> awaitStored() {
        try {
            return journal.awaitStored();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return Optional.of(new Loss("the wait for the last changes was interrupted", Errno.EINTR.exception()));
        }
    }

    /** As {@link #awaitStored}, and ends the delegations. */
    public Optional<Loss> close() {
        on = false;
        readOnly.endAll();
        stopAnswering(node -> true);
        Optional<Loss> loss = awaitStored();
        List<Delegation> all = all();
        if (!all.isEmpty()) {
            List<Outcome> unused = send(
                    client.within(END_TIMEOUT),
                    all.stream()
                            .<Operation>map(held -> new LeaseOperation.End(held.lease))
                            .toList());
            all.forEach(this::remove);
        }
        return loss;
    }
}
