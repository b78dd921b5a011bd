package io.metroon.files;

import io.metroon.client.ErrorCode;
import io.metroon.client.Handle;
import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.OutcomeUnknownException;
import io.metroon.client.Precondition;
import io.metroon.client.RefusedException;
import io.metroon.client.UnavailableException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The lease of this client, and the opening and closing of its handles. The first open takes a lease. It is renewed while it
 * has handles, and ended soon after the last, so that an idle client causes no log entries. When the cluster says that it has
 * ended, its handles are useless, and the next open takes another.
 *
 * <p>Nobody waits for a close without data or locks. It joins the request of the next open, or goes out at a tick soon after.
 */
final class LeaseKeeper {
    static final long RENEW_NANOS = TimeUnit.SECONDS.toNanos(5);
    static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(3);
    /** How long a close waits for an open to go with. */
    private static final long CLOSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Twice as long as a node may hold a request, as it does for a recall. */
    static final long LATE_OPEN_NANOS = TimeUnit.MINUTES.toNanos(2);

    private static final int CLOSES_MAX = 200;

    final DueReleases due = new DueReleases();

    private final Calls calls;
    private final String label;
    private final LongSupplier nanoClock;
    private final Runnable activated;
    private @Nullable Held current;
    private boolean hasLostOne;

    /** Until then, ticks send no unlocks and closes. A refused login may never work again, and must not be tried at each tick. */
    private long pauseEndNanos;

    /** When this client last created a file in some directories, by their hash. Nobody gets the delegation of one while that file is open. */
    private final @Nullable Created[] created = new Created[64];

    private record Created(String directory, long nanos) {}

    private record Opening(Operation operation, Consumer<Outcome> handler) {}

    /** The handle of an open that got no answer. Its close may overtake it, and so is sent once more. */
    private record Unanswered(OpenHandle handle, long nanos) {}

    /** One lease, from the request for it to its end. */
    static final class Held {
        private final CompletableFuture<Long> id = new CompletableFuture<>();
        private final List<OpenHandle> unclosed = new ArrayList<>();
        private final Deque<Unanswered> unanswered = new ArrayDeque<>();
        /** Counts each from the start of its open until the cluster has closed it. */
        private int handles;

        private long lastHandle;
        private long renewedNanos;
        private long usedNanos;
        private long unclosedSinceNanos;
        private boolean renewing;
        private @Nullable MetroonException fenced;

        /** Why the lease has ended; null while it may be alive. */
        @Nullable MetroonException fenced() {
            return fenced;
        }

        /** Takes note of the answer to a request under this lease. */
        void saw(@Nullable MetroonException failure) {
            if (Waits.isRefusal(failure, ErrorCode.EFENCED)) {
                fenced = failure;
            }
        }
    }

    /** A new handle, and the answer to its open. */
    record Opened(OpenHandle handle, Outcome.Done answer) {}

    /** {@code activated} runs when {@link #tick} is needed again. */
    LeaseKeeper(Calls calls, String label, LongSupplier nanoClock, Runnable activated) {
        this.activated = activated;
        this.calls = calls;
        this.label = label;
        this.nanoClock = nanoClock;
        pauseEndNanos = nanoClock.getAsLong();
    }

    /** Opens a handle. The future completes under the monitor. */
    CompletableFuture<Opened> open(MetroonPath path, OpenOptions options) {
        return unfenced(attempt(path, options), path, options);
    }

    /** Opens handles for reading, in few requests. */
    List<CompletableFuture<Opened>> openAll(List<MetroonPath> paths) {
        Held lease = live();
        lease.handles += paths.size();
        List<CompletableFuture<Opened>> all =
                paths.stream().map(path -> new CompletableFuture<Opened>()).toList();
        calls.start(() -> lease.id, (id, failure) -> {
            if (id == null) {
                all.forEach(opened -> opened.completeExceptionally(failure));
                return;
            }
            for (int first = 0; first < paths.size(); first += CLOSES_MAX) {
                sendCloses(
                        lease,
                        IntStream.range(first, Math.min(paths.size(), first + CLOSES_MAX))
                                .mapToObj(i -> opening(lease, id, paths.get(i), OpenOptions.READ, all.get(i)))
                                .toList());
            }
        });
        return IntStream.range(0, paths.size())
                .mapToObj(i -> unfenced(all.get(i), paths.get(i), OpenOptions.READ))
                .toList();
    }

    /** Whether a lease has ended with its handles since the last call. */
    boolean takeLoss() {
        boolean lost = hasLostOne;
        hasLostOne = false;
        return lost;
    }

    private Held live() {
        hasLostOne |= current != null && current.fenced != null;
        return current == null || current.fenced != null ? acquire() : current;
    }

    private CompletableFuture<Opened> unfenced(CompletableFuture<Opened> first, MetroonPath path, OpenOptions options) {
        return first.exceptionallyCompose(failure -> Waits.isRefusal(Waits.cause(failure), ErrorCode.EFENCED)
                ? attempt(path, options)
                : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Opened> attempt(MetroonPath path, OpenOptions options) {
        return openUnder(live(), path, options);
    }

    /** Opens a handle of this lease, and of no later one. */
    CompletableFuture<Opened> openUnder(Held lease, MetroonPath path, OpenOptions options) {
        lease.handles++;
        CompletableFuture<Opened> opened = new CompletableFuture<>();
        calls.start(() -> lease.id, (id, failure) -> {
            if (id == null) {
                opened.completeExceptionally(failure);
            } else {
                send(lease, opening(lease, id, path, options, opened), options.replaced());
            }
        });
        return opened;
    }

    private Held acquire() {
        Held lease = new Held();
        lease.renewedNanos = nanoClock.getAsLong();
        current = lease;
        due.clear();
        activated.run();
        calls.start(() -> calls.client.execute(new LeaseOperation.Acquire(label)), (granted, failure) -> {
            if (granted != null) {
                // The cluster may have been restored at a lower level.
                calls.checksLateWrites = granted.lease().checksLateWrites();
                lease.id.complete(granted.lease().id());
                return;
            }
            current = lease.equals(current) ? null : current;
            // A lease that nobody knows expires, and no file was touched.
            lease.id.completeExceptionally(
                    failure instanceof OutcomeUnknownException
                            ? new UnavailableException("no lease: " + failure.getMessage())
                            : failure);
        });
        return lease;
    }

    private Opening opening(
            Held lease, long id, MetroonPath path, OpenOptions options, CompletableFuture<Opened> opened) {
        Handle number = new Handle(id, ++lease.lastHandle);
        OpenHandle handle = new OpenHandle(lease, number, path.through(number));
        Operation open = new LeaseOperation.Open(
                number, path, options.access(), options.initial(), options.mustBeNew(), options.truncates());
        return new Opening(open, outcome -> {
            MetroonException failure = Calls.failure(outcome);
            lease.saw(failure);
            if (failure == null) {
                if (options.mustBeNew()) {
                    created[slot(path)] = new Created(path.parent().encoded(), nanoClock.getAsLong());
                }
                opened.complete(new Opened(handle, outcome.done()));
                return;
            }
            if (failure instanceof OutcomeUnknownException) {
                closeSoon(handle);
                due.closes(handle);
                lease.unanswered.add(new Unanswered(handle, nanoClock.getAsLong()));
            } else {
                released(lease);
            }
            opened.completeExceptionally(failure);
        });
    }

    private void send(Held lease, Opening open, long replaced) {
        if (replaced == 0) {
            sendCloses(lease, List.of(open));
        } else {
            Operation delete = new Operation.Delete(open.operation.path().ofInode(replaced), false, Precondition.NONE);
            calls.start(
                    () -> calls.client.transaction(List.of(delete, open.operation)),
                    (both, failure) ->
                            open.handler.accept(both != null ? both.get(1) : new Outcome.Failed(Waits.cause(failure))));
        }
    }

    /** Sends the closes that wait, and opens behind them. */
    private void sendCloses(Held lease, List<Opening> behind) {
        List<OpenHandle> first = lease.unclosed.subList(0, Math.min(CLOSES_MAX, lease.unclosed.size()));
        List<OpenHandle> closing = List.copyOf(first);
        first.clear();
        List<Operation> operations = new ArrayList<>();
        closing.forEach(handle -> operations.add(handle.close()));
        behind.forEach(open -> operations.add(open.operation));
        calls.send(!behind.isEmpty() && createsAnother(behind.get(0).operation), operations, outcomes -> {
            for (int i = 0; i < closing.size(); i++) {
                closed(closing.get(i), outcomes.get(i));
            }
            for (int i = 0; i < behind.size(); i++) {
                behind.get(i).handler.accept(outcomes.get(closing.size() + i));
            }
        });
    }

    private int slot(MetroonPath file) {
        return Math.floorMod(file.parent().encoded().hashCode(), created.length);
    }

    /** Whether an operation creates a file beside one of a moment ago, and so meets no dead client's delegation on its way. */
    private boolean createsAnother(Operation operation) {
        Created last = operation instanceof LeaseOperation.Open open
                        && open.exclusive()
                        && !open.path().isRoot()
                ? created[slot(open.path())]
                : null;
        return last != null
                && last.directory.equals(operation.path().parent().encoded())
                && nanoClock.getAsLong() - last.nanos < 2 * CLOSE_NANOS;
    }

    void closeSoon(OpenHandle handle) {
        Held lease = handle.lease();
        if (lease.unclosed.isEmpty()) {
            lease.unclosedSinceNanos = nanoClock.getAsLong();
        }
        lease.unclosed.add(handle);
    }

    /**
     * Takes the answer to an unlock or a close, and returns whether it must be sent again: it may not have arrived, the disk was too full even for
     * that, or a login or a proxy refused it. With a new token the lease goes on, and would keep the handle and its locks.
     */
    boolean mustRepeat(Outcome outcome) {
        MetroonException failure = Calls.failure(outcome);
        if (Waits.wasTurnedAway(failure)) {
            pauseEndNanos = nanoClock.getAsLong() + RENEW_NANOS;
            return true;
        }
        return failure instanceof RefusedException refused ? refused.is(ErrorCode.ENOSPC) : failure != null;
    }

    boolean pausesReleases() {
        return nanoClock.getAsLong() - pauseEndNanos < 0;
    }

    /** Takes the answer to a close, and sends it again if it is still due. */
    void closed(OpenHandle handle, Outcome outcome) {
        handle.lease().saw(Calls.failure(outcome));
        if (mustRepeat(outcome)) {
            closeSoon(handle);
            return;
        }
        released(handle.lease());
        if (!needsSecondClose(handle)) {
            due.closed(handle);
        }
    }

    private static boolean needsSecondClose(OpenHandle handle) {
        for (Unanswered open : handle.lease().unanswered) {
            if (open.handle.id().equals(handle.id())) {
                return true;
            }
        }
        return false;
    }

    private void released(Held lease) {
        lease.handles--;
        lease.usedNanos = nanoClock.getAsLong();
    }

    long id() {
        return current == null || current.fenced != null ? 0 : current.id.getNow(0L);
    }

    long lastHandle() {
        return current == null ? 0 : current.lastHandle;
    }

    /** Goes on with the lease of another process. */
    Held inherit(long id, long lastHandle, int handles) {
        Held lease = new Held();
        lease.id.complete(id);
        lease.lastHandle = lastHandle;
        lease.handles = handles;
        lease.usedNanos = nanoClock.getAsLong();
        lease.renewedNanos = lease.usedNanos - RENEW_NANOS;
        current = lease;
        activated.run();
        return lease;
    }

    /** Closes handles that an earlier process has left of this lease. Those of other leases end with them. */
    void closeInherited(Collection<Handle> left) {
        Held lease = current;
        for (Handle handle : left) {
            if (lease != null && handle.lease() == id()) {
                lease.handles++;
                closeSoon(new OpenHandle(lease, handle, MetroonPath.ROOT.through(handle)));
            }
        }
        closeDownTo(0);
    }

    /** Lets the handles be closed once more whose opens were given up at least so long ago. */
    void closeUnanswered(long ageNanos) {
        Held lease = current;
        while (lease != null
                && !lease.unanswered.isEmpty()
                && nanoClock.getAsLong() - lease.unanswered.element().nanos >= ageNanos) {
            lease.handles++;
            closeSoon(lease.unanswered.remove().handle);
        }
    }

    /** Sends the closes that wait, and returns whether the cluster has at most so many handles. */
    boolean closeDownTo(int handles) {
        Held lease = current;
        if (lease == null) {
            return true;
        }
        lease.unclosed.forEach(due::closes);
        for (int left = lease.unclosed.size(); left > 0; left -= CLOSES_MAX) {
            sendCloses(lease, List.of());
        }
        return lease.handles <= handles;
    }

    /** Leaves the lease to another process. */
    void abandon() {
        due.abandon();
        current = null;
    }

    /** Whether {@link #tick} has anything to look after. */
    boolean isActive() {
        return current != null;
    }

    /** Closes, renews and ends what is due. */
    void tick() {
        Held lease = current;
        if (lease == null || !lease.id.isDone()) {
            return;
        }
        long now = nanoClock.getAsLong();
        closeUnanswered(LATE_OPEN_NANOS);
        lease.unclosed.forEach(due::closes);
        int left = now - lease.unclosedSinceNanos >= CLOSE_NANOS && !pausesReleases() ? lease.unclosed.size() : 0;
        for (; left > 0; left -= CLOSES_MAX) {
            sendCloses(lease, List.of());
        }
        if (lease.fenced != null) {
            current = null;
            hasLostOne = true;
        } else if (lease.handles == 0 && now - lease.usedNanos >= IDLE_NANOS) {
            CompletableFuture<?> unused = end();
        } else if (!lease.renewing && now - lease.renewedNanos >= RENEW_NANOS) {
            renew(lease, now);
        }
    }

    private void renew(Held lease, long now) {
        lease.renewing = true;
        // In a request of its own: a shared one could wait for a dead mount's delegation until this lease ends.
        List<Operation> renewal = List.of(new LeaseOperation.Renew(lease.id.join()));
        calls.start(
                () -> calls.client.batch(renewal).thenApply(all -> all.get(0).done()), (renewed, failure) -> {
                    lease.renewing = false;
                    if (renewed != null) {
                        // The level also falls: a restored backup has the leases of its time.
                        calls.checksLateWrites = renewed.lease().checksLateWrites();
                    }
                    lease.saw(failure);
                    if (failure == null || failure instanceof RefusedException) {
                        lease.renewedNanos = now;
                    }
                });
    }

    /** Ends the lease with all its handles. If the cluster doesn't hear of it, the lease expires. */
    CompletableFuture<?> end() {
        Held lease = current;
        current = null;
        return lease == null || lease.fenced != null
                ? CompletableFuture.completedFuture(null)
                : lease.id.thenCompose(id -> calls.client.execute(new LeaseOperation.End(id)));
    }
}
