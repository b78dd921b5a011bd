package io.metroon.fuse.delegation;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.metroon.client.Anchor;
import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.RefusedException;
import io.metroon.fuse.host.Clock;
import io.metroon.fuse.kernel.Errno;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The changes that the mount has answered and the cluster doesn't have yet, of all delegations, and the thread that sends them.
 *
 * <p>They go in order, as transactions, one at a time. So the cluster always has a beginning of them. If a transaction fails, all that
 * wait behind it are dropped, and the next {@link #sync} says so. A caller waits only so long for the next
 * transaction, and then gets an error while the changes stay. Thread-safe.
 */
final class Journal {
    /** A pause of the changes, after which they are sent. */
    private static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Between two batches that are not full, and for which nobody waits. Also the longest wait for a pause. */
    private static final long APART_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** A change has at most three operations with its stamp, a large write a few more, and a transaction 1,000. */
    private static final int BATCH_CHANGES_MAX = 330;

    private static final int BATCH_BYTES_MAX = 1 << 20;
    /** The objects of a change. */
    private static final int CHANGE_BYTES = 1_024;

    private static final int REVISIONS_MAX = 4_096;
    /** How long the feed waits for the answer to a transaction. */
    private static final long ANSWER_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Clock clock;
    private final ToLongFunction<List<Operation>> cluster;
    private final long bytesMax;
    private final Duration timeout;
    private final Consumer<Failure> onFailure;

    @GuardedBy("this") private final Deque<Step> waiting = new ArrayDeque<>();
    /** The number of the last unstored change of each. */
    @GuardedBy("this") private final Map<Subject, Long> outdated = new HashMap<>();

    /** Of the transactions that the feed has not brought yet, each with the number of changes before it. */
    @GuardedBy("this") private final NavigableMap<Long, Long> revisions = new TreeMap<>();
    /** The last revision that the cache has taken from the feed. */
    @GuardedBy("this") private long appliedRevision;
    /** So many changes must reach the cache through the feed, since the event of an earlier one may have undone them there. */
    @GuardedBy("this") private long undone;

    /** With those in flight. */
    @GuardedBy("this") private long bytes;
    /** How many changes were added, how many are stored or dropped, and how many somebody waits for. */
    @GuardedBy("this") private long added;

    @GuardedBy("this") private long finished;

    @GuardedBy("this") private long awaited;
    /** When the oldest and the newest of the waiting changes were added. */
    @GuardedBy("this") private long oldestNanos;

    @GuardedBy("this") private long newestNanos;

    @GuardedBy("this") private long sentNanos;

    @GuardedBy("this") private long losses;

    @GuardedBy("this") private long reported;

    @GuardedBy("this") private @Nullable Loss lastLoss;
    /** Why the cluster has put off the transaction in flight; null if it has not. */
    @GuardedBy("this") private @Nullable Errno noRoom;

    private volatile boolean empty = true;

    /**
     * One change.
     *
     * @param moreBytes of its content, target or second path
     * @param operations they are made only when they are sent, since most steps are replaced before
     */
    record Step(LeaseOperation.Stamp stamp, MetroonPath path, int moreBytes, Supplier<List<Operation>> operations) {
        int bytes() {
            return CHANGE_BYTES + path.encoded().length() + moreBytes;
        }
    }

    /** The changes of a transaction that has failed. */
    record Failure(List<Step> batch, RuntimeException cause) {}

    /**
     * An empty journal.
     *
     * @param cluster executes a transaction, or a large write alone, and returns its revision
     * @param onFailure must call {@link #drop}
     */
    Journal(
            Clock clock,
            ToLongFunction<List<Operation>> cluster,
            long bytesMax,
            Duration timeout,
            Consumer<Failure> onFailure) {
        this.clock = clock;
        sentNanos = clock.nanos() - APART_NANOS;
        this.cluster = cluster;
        this.bytesMax = bytesMax;
        this.timeout = timeout;
        this.onFailure = onFailure;
    }

    synchronized void add(Step step, List<Subject> subjects) {
        newestNanos = clock.nanos();
        if (waiting.isEmpty()) {
            oldestNanos = newestNanos;
        }

        waiting.add(step);
        bytes += step.bytes();
        added++;
        empty = false;
        for (Subject subject : subjects) {
            outdated.put(subject, added);
        }
        if (waiting.size() == 1 || fillsBatch()) {
            notifyAll();
        }
    }

    /** The last change doesn't count, since it may still grow. */
    @GuardedBy("this") private boolean fillsBatch() {
        return waiting.size() > BATCH_CHANGES_MAX || bytes - waiting.getLast().bytes() >= BATCH_BYTES_MAX;
    }

    synchronized boolean outdates(List<Subject> subjects) {
        return !Collections.disjoint(outdated.keySet(), subjects);
    }

    /** The delegations that lose changes by a failure. */
    synchronized Set<Long> leases(Failure failed) {
        return Stream.concat(failed.batch().stream(), waiting.stream())
                .map(step -> step.stamp().lease())
                .collect(Collectors.toSet());
    }

    synchronized Set<Long> changedInodes() {
        return outdated.keySet().stream()
                .filter(subject -> subject.name().equals(Subject.ITSELF))
                .map(Subject::inode)
                .collect(Collectors.toSet());
    }

    /** The newest change, unless it is being sent. */
    synchronized @Nullable Step last() {
        return waiting.peekLast();
    }

    /** Replaces the newest change. False if it has been sent meanwhile: {@code joined} is then not called. */
    @SuppressWarnings("ReferenceEquality")
    synchronized boolean replaceLast(Step last, Supplier<Step> joined) {
        if (waiting.peekLast() != last) {
            return false;
        }
        Step step = joined.get();
        bytes += step.bytes() - waiting.removeLast().bytes();
        waiting.add(step);
        return true;
    }

    private synchronized boolean hasRoom() {
        return bytes < bytesMax;
    }

    private synchronized boolean hasFinished(long count) {
        return finished >= count;
    }

    /** Whether all changes are stored or lost. Takes no lock. */
    boolean isEmpty() {
        return empty;
    }

    synchronized boolean waitsForClusterRoom() {
        return noRoom != null;
    }

    /** Fails while the cluster has no room for the transaction in flight. */
    synchronized void requireClusterRoom() {
        if (noRoom != null) {
            throw noRoom.exception();
        }
    }

    /** Waits until another change fits. */
    synchronized void awaitRoom() {
        if (bytes >= bytesMax) {
            hurry(this::hasRoom);
        }
    }

    /** Waits until the changes so far are stored or lost. */
    synchronized void drain() {
        long count = added;
        if (finished < count) {
            hurry(() -> hasFinished(count));
        }
    }

    @GuardedBy("this") private void hurry(BooleanSupplier done) {
        awaited = added;
        notifyAll();
        try {
            // In slices, so that a pause of this process counts as one.
            long waitedNanos = 0;
            while (!done.getAsBoolean()) {
                requireClusterRoom();
                if (waitedNanos >= timeout.toNanos()) {
                    throw Errno.EIO.exception();
                }
                long before = finished;
                long began = clock.nanos();
                clock.awaitNotified(this, began + APART_NANOS);
                long slice = clock.isBefore(began + APART_NANOS) ? clock.nanos() - began : APART_NANOS;
                waitedNanos = finished > before ? 0 : waitedNanos + slice;
            }
        } catch (InterruptedException gaveUp) {
            throw Errno.EINTR.exception();
        }
    }

    /** Lets callers fail at once until the transaction in flight is stored. */
    synchronized void lacksRoom(Errno errno) {
        noRoom = errno;
        notifyAll();
    }

    /** As {@link #drain}, however long it takes. Returns the last loss since the mount began. */
    synchronized Optional<Loss> awaitStored() throws InterruptedException {
        long count = added;
        awaited = count;
        notifyAll();
        while (finished < count) {
            wait();
        }
        return Optional.ofNullable(lastLoss);
    }

    /** As {@link #drain}, and returns a loss that no earlier call has returned. All calls that wait when it happens get it. */
    synchronized Optional<Loss> sync() {
        long before = reported;
        drain();
        reported = losses;
        return losses == before ? Optional.empty() : Optional.ofNullable(lastLoss);
    }

    /** Whether a revision of the feed is one of these transactions, and the cache has its changes. If in doubt it says no. {@link #applied} must follow a no. */
    synchronized boolean isOwn(long revision) throws InterruptedException {
        long sent = added - waiting.size();
        long deadline = sentNanos + ANSWER_NANOS;
        while (finished < sent && revisions.ceilingKey(revision) == null && clock.isBefore(deadline)) {
            clock.awaitNotified(this, deadline);
        }
        Long before = revisions.get(revision);
        return before != null && before >= undone && revisions.remove(revision, before);
    }

    /** Notes that the cache has taken a revision for another client's. Only if that has {@code moved} a node can it have undone later changes. */
    synchronized void applied(long revision, boolean moved) {
        appliedRevision = revision;
        if (revisions.remove(revision) != null && moved) {
            undone = added;
        }
    }

    /** Sends until the thread is interrupted. {@code afterBatch} runs without a lock. */
    void run(Runnable afterBatch) {
        try {
            while (true) {
                send(nextBatch());
                afterBatch.run();
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized List<Step> nextBatch() throws InterruptedException {
        while (waiting.isEmpty()) {
            wait();
        }
        while (awaited <= finished && !fillsBatch() && nanosLeft() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, nanosLeft());
        }
        List<Step> batch = new ArrayList<>();
        for (long size = 0; !waiting.isEmpty() && batch.size() < BATCH_CHANGES_MAX && size < BATCH_BYTES_MAX; ) {
            size += waiting.element().bytes();
            batch.add(waiting.remove());
        }
        sentNanos = clock.nanos();

        return batch;
    }

    @GuardedBy("this") private long nanosLeft() {
        long now = clock.nanos();
        long gathering = Math.min(newestNanos + GATHER_NANOS - now, oldestNanos + APART_NANOS - now);
        return Math.max(gathering, sentNanos + APART_NANOS - now);
    }

    private void send(List<Step> batch) {
        int done = 0;
        try {
            List<Operation> operations = new ArrayList<>();
            for (int i = 0; i < batch.size(); i++) {
                LeaseOperation.Stamp stamp = batch.get(i).stamp();
                operations.add(stamp);
                for (Operation operation : batch.get(i).operations().get()) {
                    if (operation instanceof Operation.Write write
                            && write.path().anchor() instanceof Anchor.Opened) {
                        stored(batch.subList(done, i), cluster.applyAsLong(operations));
                        done = i;
                        stored(List.of(), cluster.applyAsLong(List.of(write)));
                        operations = new ArrayList<>(List.of(new LeaseOperation.Stamp(stamp.lease(), 0, stamp.time())));
                    } else {
                        operations.add(operation);
                    }
                }
            }
            stored(batch.subList(done, batch.size()), cluster.applyAsLong(operations));
        } catch (RuntimeException failure) {
            onFailure.accept(new Failure(batch.subList(done, batch.size()), failure));
        }
    }

    private synchronized void stored(List<Step> batch, long revision) {
        noRoom = null;
        if (revision <= appliedRevision) {
            undone = added;
        } else {
            revisions.putIfAbsent(revision, finished);
        }
        if (revisions.size() > REVISIONS_MAX) {
            revisions.pollFirstEntry();
        }
        bytes -= batch.stream().mapToLong(Step::bytes).sum();
        finished += batch.size();
        empty = finished == added;
        sentNanos = clock.nanos();
        outdated.values().removeIf(this::hasFinished);
        notifyAll();
    }

    /** Drops a failed transaction and all changes behind it. */
    synchronized Loss drop(Failure failed) {
        List<Step> batch = failed.batch();
        RuntimeException failure = failed.cause();
        String fate = failure instanceof RefusedException
                ? (added - finished) + " changes are lost"
                : "the outcome of " + batch.size() + " changes is unknown, and " + waiting.size()
                        + " later ones are lost";
        lastLoss = new Loss("from " + batch.get(0).path() + " on, " + fate + ": " + failure.getMessage(), failure);
        losses++;
        noRoom = null;
        waiting.clear();
        bytes = 0;
        finished = added;
        empty = true;
        notifyAll();
        outdated.clear();
        return lastLoss;
    }

    /** Takes a loss of an earlier process. Whether an fsync has reported it there is not known, so the next one does. */
    synchronized void inherit(Loss loss) {
        lastLoss = loss;
        losses++;
    }
}
