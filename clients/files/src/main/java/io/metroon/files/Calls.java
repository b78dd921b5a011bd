package io.metroon.files;

import io.metroon.client.CallingThread;
import io.metroon.client.ErrorCode;
import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonException;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.RangeLock;
import io.metroon.client.RefusedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Starts requests, and handles their answers under the monitor. A handler may run before the method that got it returns. */
final class Calls {
    /** To be waited for where no request is needed. */
    static final CompletableFuture<Void> NOTHING = CompletableFuture.completedFuture(null);

    private static final int SHARED_IN_FLIGHT_MAX = 2;

    /** With 64 KiB in each, and in each answer. */
    private static final int SHARED_OPERATIONS_MAX = 32;

    final MetroonClient client;
    final Object monitor = new Object();
    final UnknownChanges unknown = new UnknownChanges();
    /** Whether the cluster has told the room of a file. It then has feature level 12, and can also put writes in order. */
    boolean tellsRoom;

    /** Whether the current lease has told that the cluster does. It then has feature level 14. */
    boolean checksLateWrites;

    private final LongSupplier nanoClock;
    private final Deque<Call> gathered = new ArrayDeque<>();
    private int sharedInFlight;
    private final AtomicInteger abandoned = new AtomicInteger();

    private record Call(List<Operation> operations, Consumer<List<Outcome>> handler) {}

    Calls(MetroonClient client, LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.client = client;
    }

    /** Tells the time since now. The monotonic clock stands still while the machine is suspended, so the wall clock counts too. */
    LongSupplier stopwatch() {
        long nanos = nanoClock.getAsLong();
        long millis = System.currentTimeMillis();
        return () -> Math.max(
                nanoClock.getAsLong() - nanos, TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis() - millis));
    }

    /** The revision for the {@linkplain io.metroon.client.Anchor.Opened#seen anchor} of a change that is made now; 0 if the cluster can't check it. */
    long seen() {
        return checksLateWrites ? client.revisionSeen() : 0;
    }

    /** Notes a change that goes on after its caller was interrupted. */
    void abandon(CompletableFuture<?> change) {
        abandoned.incrementAndGet();
        var unused = change.whenComplete((result, failure) -> abandoned.decrementAndGet());
    }

    /** Whether such a change of any file has not ended. */
    boolean hasAbandoned() {
        return abandoned.get() > 0;
    }

    /** Starts, under the monitor, what this thread is going to wait for, and {@linkplain CallingThread works for it}. Call it without the monitor. */
    <F extends CompletableFuture<?>> F awaited(Supplier<F> start) {
        return CallingThread.run(() -> {
            synchronized (monitor) {
                return start.get();
            }
        });
    }

    /** Sends operations, perhaps in one request with those of other calls. One that may wait for a recall must not share: it would hold these up. */
    void send(boolean shares, List<Operation> operations, Consumer<List<Outcome>> handler) {
        if (shares && operations.size() <= SHARED_OPERATIONS_MAX) {
            gathered.add(new Call(operations, handler));
            sendGathered();
        } else {
            send(operations, handler);
        }
    }

    private void sendGathered() {
        while (!gathered.isEmpty()
                && (sharedInFlight < SHARED_IN_FLIGHT_MAX || gathered.size() >= SHARED_OPERATIONS_MAX)) {
            List<Call> together = new ArrayList<>();
            List<Operation> all = new ArrayList<>();
            while (!gathered.isEmpty()
                    && all.size() + gathered.element().operations.size() <= SHARED_OPERATIONS_MAX) {
                all.addAll(gathered.element().operations);
                together.add(gathered.remove());
            }
            sharedInFlight++;
            execute(client, all, outcomes -> {
                sharedInFlight--;
                distribute(together, outcomes);
                sendGathered();
            });
        }
    }

    private void distribute(List<Call> together, List<Outcome> outcomes) {
        if (!isRefusedAsAWhole(outcomes)) {
            int first = 0;
            for (Call call : together) {
                call.handler.accept(outcomes.subList(first, first + call.operations.size()));
                first += call.operations.size();
            }
        } else if (together.size() == 1) {
            sendInnocent(client, together.get(0), outcomes);
        } else {
            together.forEach(call -> send(call.operations, call.handler));
        }
    }

    /**
     * One operation that is malformed, or needs room on a low disk, has its whole request refused. Only then is it certain that nothing was
     * executed: the refusal of a single operation may withhold the result of an earlier attempt.
     */
    private static boolean isRefusedAsAWhole(List<Outcome> outcomes) {
        return outcomes.size() > 1
                && failure(outcomes.get(0)) instanceof RefusedException
                && outcomes.get(0).equals(outcomes.get(1));
    }

    /** Sends operations in order, as a rule in one request. The handler gets an outcome for each. Unlocks and closes don't fail for the others. */
    void send(List<Operation> operations, Consumer<List<Outcome>> handler) {
        send(client, operations, handler);
    }

    void send(MetroonClient through, List<Operation> operations, Consumer<List<Outcome>> handler) {
        execute(through, operations, outcomes -> {
            if (isRefusedAsAWhole(outcomes)) {
                sendInnocent(through, new Call(operations, handler), outcomes);
            } else {
                handler.accept(outcomes);
            }
        });
    }

    /** Sends the unlocks and closes of a refused call without its other operations. Its writes go with them if another may be malformed. */
    private void sendInnocent(MetroonClient through, Call call, List<Outcome> refusals) {
        Predicate<Operation> writesOrReleases = one -> one instanceof Operation.Write || releases(one);
        Predicate<Operation> innocent = Waits.isRefusal(failure(refusals.get(0)), ErrorCode.EINVAL)
                        && !call.operations.stream().allMatch(writesOrReleases)
                ? writesOrReleases
                : Calls::releases;
        List<Operation> again = call.operations.stream().filter(innocent).toList();
        if (again.isEmpty() || again.size() == call.operations.size()) {
            call.handler.accept(refusals);
            return;
        }
        send(through, again, answered -> {
            Iterator<Outcome> next = answered.iterator();
            List<Outcome> outcomes = new ArrayList<>();
            call.operations.forEach(one -> outcomes.add(innocent.test(one) ? next.next() : refusals.get(0)));
            call.handler.accept(outcomes);
        });
    }

    private static boolean releases(Operation operation) {
        return operation instanceof LeaseOperation.Close
                || (operation instanceof LeaseOperation.Lock set && set.lock().type() == RangeLock.Type.NONE);
    }

    /** Sends one request, and then the operations for whose results its reply had no room: each has all extended attributes of its file. */
    private void execute(MetroonClient through, List<Operation> operations, Consumer<List<Outcome>> handler) {
        request(through, operations, outcomes -> {
            int executed = executed(outcomes);
            if (executed == outcomes.size()) {
                handler.accept(outcomes);
                return;
            }
            send(
                    through,
                    operations.subList(executed, operations.size()),
                    rest -> handler.accept(Stream.concat(outcomes.stream().limit(executed), rest.stream())
                            .toList()));
        });
    }

    /** The refusal of those that were left out looks like that of any work that is too large, but never begins with the first operation. */
    private static int executed(List<Outcome> outcomes) {
        int end = outcomes.size();
        while (end > 0
                && failure(outcomes.get(end - 1)) instanceof RefusedException refused
                && refused.is(ErrorCode.E2BIG)
                && refused.path() == null) {
            end--;
        }
        return end == 0 ? outcomes.size() : end;
    }

    private void request(MetroonClient through, List<Operation> operations, Consumer<List<Outcome>> handler) {
        // A single one may be too large for a batch, and can share a request with those of other files.
        this.<List<Outcome>>start(
                () -> unknown.before(
                        through,
                        operations,
                        () -> operations.size() == 1
                                ? through.execute(operations.get(0)).thenApply(List::<Outcome>of)
                                : through.batch(operations)),
                (answered, failure) -> {
                    List<Outcome> outcomes = answered != null
                            ? answered
                            : Collections.nCopies(operations.size(), new Outcome.Failed(Waits.cause(failure)));
                    for (int i = 0; i < outcomes.size(); i++) {
                        unknown.note(operations.get(i), failure(outcomes.get(i)));
                    }
                    handler.accept(outcomes);
                });
    }

    /** Starts a request. The handler gets either its result or its failure. */
    <T> void start(
            Supplier<CompletableFuture<T>> request, BiConsumer<@Nullable T, @Nullable MetroonException> handler) {
        CompletableFuture<T> answer;
        try {
            answer = request.get();
        } catch (RuntimeException unsent) {
            answer = CompletableFuture.failedFuture(unsent);
        }
        CompletableFuture<T> unused = answer.whenComplete((result, failure) -> {
            synchronized (monitor) {
                handler.accept(result, failure == null ? null : Waits.cause(failure));
            }
        });
    }

    static @Nullable MetroonException failure(Outcome outcome) {
        return outcome instanceof Outcome.Failed failed ? failed.cause() : null;
    }
}
