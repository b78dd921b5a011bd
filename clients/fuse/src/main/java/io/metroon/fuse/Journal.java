package io.metroon.fuse;

import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.RefusedException;
import io.metroon.client.UnavailableException;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.ErrnoException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The changes that the mount has answered and the cluster doesn't have yet, of all delegations, and the thread that sends them.
 *
 * <p>They go in order, as transactions, one at a time. So the cluster always has a beginning of them. If a transaction fails, all that
 * wait behind it are dropped, and the next {@link #sync} says so.
 */
final class Journal implements Runnable {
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

    private final Object monitor;
    private final ToLongFunction<List<Operation>> cluster;
    private final long bytesMax;
    private final Consumer<LostChangesException> onLoss;
    private final Deque<Step> waiting = new ArrayDeque<>();
    /** The number of the last unstored change of each. */
    private final Map<Subject, Long> outdated = new HashMap<>();

    /** Of the transactions that the feed has not brought yet. */
    private final NavigableSet<Long> revisions = new TreeSet<>();

    /** With those in flight. */
    private long bytes;
    /** How many changes were added, how many are stored or dropped, and how many somebody waits for. */
    private long added;

    private long finished;
    private long awaited;
    /** When the oldest and the newest of the waiting changes were added. */
    private long oldestNanos;

    private long newestNanos;

    private long sentNanos = System.nanoTime() - APART_NANOS;
    private long losses;
    private long reported;
    private @Nullable LostChangesException lastLoss;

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

    /**
     * An empty journal.
     *
     * @param monitor guards it. {@link #add}, {@link #last} and {@link #replaceLast} need it held, and {@code onLoss} gets it held
     * @param cluster executes a transaction, or a large write alone, and returns its revision
     */
    Journal(
            Object monitor,
            ToLongFunction<List<Operation>> cluster,
            long bytesMax,
            Consumer<LostChangesException> onLoss) {
        this.monitor = monitor;
        this.cluster = cluster;
        this.bytesMax = bytesMax;
        this.onLoss = onLoss;
    }

    void add(Step step, List<Subject> subjects) {
        newestNanos = System.nanoTime();
        if (waiting.isEmpty()) {
            oldestNanos = newestNanos;
        }

        waiting.add(step);
        bytes += step.bytes();
        added++;
        subjects.forEach(subject -> outdated.put(subject, added));
        if (waiting.size() == 1 || fillsBatch()) {
            monitor.notifyAll();
        }
    }

    /** The last change doesn't count, since it may still grow. */
    private boolean fillsBatch() {
        return waiting.size() > BATCH_CHANGES_MAX || bytes - waiting.getLast().bytes() >= BATCH_BYTES_MAX;
    }

    boolean outdates(List<Subject> subjects) {
        synchronized (monitor) {
            return subjects.stream().anyMatch(outdated::containsKey);
        }
    }

    /** The files and directories with unstored changes. During {@code onLoss}, those with lost ones. */
    Set<Long> changedInodes() {
        return outdated.keySet().stream()
                .filter(subject -> subject.name().equals(Subject.ITSELF))
                .map(Subject::inode)
                .collect(Collectors.toSet());
    }

    /** The newest change, unless it is being sent. */
    @Nullable Step last() {
        return waiting.peekLast();
    }

    void replaceLast(Step step) {

        bytes += step.bytes() - waiting.removeLast().bytes();
        waiting.add(step);
    }

    /** Waits until another change fits. */
    void awaitRoom() {
        synchronized (monitor) {
            if (bytes >= bytesMax) {
                hurry(() -> bytes < bytesMax);
            }
        }
    }

    /** Waits until the changes so far are stored: EIO if they are lost meanwhile. */
    void drain() {
        synchronized (monitor) {
            long count = added;
            if (finished < count) {
                hurry(() -> finished >= count);
            }
        }
    }

    private void hurry(BooleanSupplier done) {
        long before = losses;
        awaited = added;
        monitor.notifyAll();
        try {
            while (!done.getAsBoolean()) {
                monitor.wait();
            }
        } catch (InterruptedException gaveUp) {
            throw Errno.EINTR.exception();
        }
        if (losses != before) {
            throw Errno.EIO.exception();
        }
    }

    /** Waits until the changes so far are stored or lost. */
    void settle() {
        try {
            drain();
        } catch (ErrnoException failed) {
            if (failed.errno() != Errno.EIO) {
                throw failed;
            }
        }
    }

    /** The same, and returns a loss that no earlier call has returned. All calls that wait when it happens get it. */
    Optional<LostChangesException> sync() {
        synchronized (monitor) {
            long before = reported;
            settle();
            reported = losses;
            return losses == before ? Optional.empty() : Optional.ofNullable(lastLoss);
        }
    }

    /** Whether a revision of the feed is one of these transactions. If in doubt it says no, which only costs the cache its trust. */
    boolean isOwn(long revision) throws InterruptedException {
        synchronized (monitor) {
            long sent = added - waiting.size();
            long deadline = sentNanos + ANSWER_NANOS;
            while (finished < sent && revisions.ceiling(revision) == null && deadline - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(monitor, deadline - System.nanoTime());
            }
            return revisions.remove(revision);
        }
    }

    /** Sends until the thread is interrupted. */
    @Override
    public void run() {
        try {
            while (true) {
                send(nextBatch());
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private List<Step> nextBatch() throws InterruptedException {
        synchronized (monitor) {
            while (waiting.isEmpty()) {
                monitor.wait();
            }
            while (awaited <= finished && !fillsBatch() && nanosLeft() > 0) {
                TimeUnit.NANOSECONDS.timedWait(monitor, nanosLeft());
            }
            List<Step> batch = new ArrayList<>();
            for (long size = 0; !waiting.isEmpty() && batch.size() < BATCH_CHANGES_MAX && size < BATCH_BYTES_MAX; ) {
                size += waiting.element().bytes();
                batch.add(waiting.remove());
            }
            sentNanos = System.nanoTime();

            return batch;
        }
    }

    private long nanosLeft() {
        long now = System.nanoTime();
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
                            && write.content().remaining() > LocalFiles.CONTENT_BYTES_MAX) {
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
            lost(batch.subList(done, batch.size()), failure);
        }
    }

    private void stored(List<Step> batch, long revision) {
        synchronized (monitor) {
            revisions.add(revision);
            if (revisions.size() > REVISIONS_MAX) {
                revisions.pollFirst();
            }
            batch.forEach(step -> bytes -= step.bytes());
            finished += batch.size();
            sentNanos = System.nanoTime();
            outdated.values().removeIf(change -> change <= finished);
            monitor.notifyAll();
        }
    }

    private void lost(List<Step> batch, RuntimeException failure) {
        synchronized (monitor) {
            String fate = failure instanceof RefusedException || failure instanceof UnavailableException
                    ? (added - finished) + " changes are lost"
                    : "the outcome of " + batch.size() + " changes is unknown, and " + waiting.size()
                            + " later ones are lost";
            lastLoss = new LostChangesException(
                    "from " + batch.get(0).path() + " on, " + fate + ": " + failure.getMessage(), failure);
            losses++;
            waiting.clear();
            bytes = 0;
            finished = added;
            monitor.notifyAll();
            onLoss.accept(lastLoss);
            outdated.clear();
        }
    }
}
