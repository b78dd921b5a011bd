package io.metroon.client;

import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets concurrent calls share requests. While fewer than {@code requestsMax} requests are in flight, a call is sent at
 * once, with those that were made before a thread got to send it. Further calls wait and are sent together. So a
 * single call is never delayed, and batches grow with the load.
 * Reads share a request only with reads of the same mode; the modes take turns. Reads and changes use separate batchers,
 * so that reads do not wait for disks. Thread-safe.
 *
 * <p>No call fails for the others in its request. One operation can have a whole request refused, by being malformed or by needing room on a low
 * disk: its halves are then sent again. So are calls for whose results the reply had no room.
 *
 * <p>A call that waited for its batch may exceed its timeout by the time it waited.
 *
 * <p>The heap may be full: each change of the queues allocates first, and a thread that has to take or end a batch waits for memory. The task that
 * sends can still be lost before it begins. A later call then starts another.
 */
@SuppressWarnings("JdkObsolete") // an ArrayDeque that fails to grow loses all its elements
final class RequestBatcher {
    /** Half of the server's limit for a batch, so that no batch takes long to decode. */
    private static final int ITEMS_MAX = 500;
    /** Half of the server's limit for the body of a metadata request, in bytes. */
    private static final long WEIGHT_MAX = 4L << 20;

    static final int CONTENT_MAX = 64 << 10;
    private static final int WAITING_MAX = 100_000;
    private static final long FULL_HEAP_PAUSE_NANOS = 10_000_000;
    private static final long PUMP_LOST_NANOS = 1_000_000_000;

    private final Requests sender;
    private final int requestsMax;
    private final LongSupplier nanoClock;
    private final Executor transport;
    private final AtomicBoolean pumping = new AtomicBoolean();
    private volatile long pumpingSinceNanos;
    private final Map<ReadMode, ModeQueue> waiting = new HashMap<>();

    /** The queues that have calls form a ring, so that passing the turn allocates nothing. It is the turn of the one after this. */
    private @Nullable ModeQueue last;

    /** Batches that were not executed. They go before all that waits. */
    private final Deque<List<Waiting>> again = new LinkedList<>();

    private int calls;
    private int requests;

    /** The waiting calls of one mode. */
    private static final class ModeQueue {
        final Deque<Waiting> calls = new LinkedList<>();
        ModeQueue next = this;
    }

    /** A waiting call. */
    private record Waiting(
            KeyedOperation keyed, ReadMode mode, long deadlineNanos, CompletableFuture<OperationReply> answer) {
        /** The approximate size in JSON, in bytes. */
        long weight() {
            // However little a read asks for, a batch may have only 100 of them.
            return keyed.operation() instanceof Operation.Read
                    ? CONTENT_MAX
                    : 400 + contentBytes(keyed.operation()) * 4L / 3;
        }
    }

    private static int contentBytes(Operation operation) {
        if (operation instanceof Operation.PutContent put) {
            return put.content().length();
        } else if (operation instanceof Operation.Write write) {
            return write.content().remaining();
        }
        return operation instanceof Operation.Read read ? read.length() : 0;
    }

    /** Whether an operation may share a request: the server limits the content and the pages of a batch. */
    static boolean fits(Operation operation) {
        return contentBytes(operation) <= CONTENT_MAX
                && !(operation instanceof Operation.GetPage || operation instanceof Operation.GetRanges);
    }

    /**
     * A batcher with no calls yet.
     *
     * @param transport {@link Transport#execute}
     */
    RequestBatcher(Requests sender, Executor transport, int requestsMax, LongSupplier nanoClock) {
        this.sender = sender;
        this.transport = transport;
        this.requestsMax = requestsMax;
        this.nanoClock = nanoClock;
    }

    /** A batcher with the same settings, and no calls yet. */
    RequestBatcher another() {
        return new RequestBatcher(sender, transport, requestsMax, nanoClock);
    }

    /** Sends a call, alone or with others. Fails with an {@link UnavailableException} if too many are waiting. */
    CompletableFuture<OperationReply> submit(KeyedOperation keyed, ReadMode mode, long deadlineNanos) {
        Waiting call = new Waiting(keyed, mode, deadlineNanos, new CompletableFuture<>());
        if (!enqueue(call)) {
            call.answer.completeExceptionally(
                    new UnavailableException("too many calls: " + WAITING_MAX + " are already waiting"));
        }
        if (hasRoom()) {
            pumpSoon();
        }
        return call.answer;
    }

    private synchronized boolean enqueue(Waiting call) {
        if (calls >= WAITING_MAX) {
            return false;
        }
        ModeQueue queue = waiting.computeIfAbsent(call.mode, mode -> new ModeQueue());
        queue.calls.add(call);
        calls++;
        if (queue.calls.size() == 1) {
            if (last != null) {
                queue.next = last.next;
                last.next = queue;
            }
            last = queue;
        }
        return true;
    }

    /** Otherwise the end of a request sends the calls that wait. */
    private synchronized boolean hasRoom() {
        return requests < requestsMax;
    }

    private void pumpSoon() {
        try {
            long now = nanoClock.getAsLong();
            if (pumping.compareAndSet(false, true) || now - pumpingSinceNanos > PUMP_LOST_NANOS) {
                pumpingSinceNanos = now;
                transport.execute(this::pump);
            }
        } catch (RuntimeException | Error noTask) {
            // Or no call would ever be sent again.
            // First with the flag set, so that a batch that ends at once doesn't lead back here.
            try {
                sendAll();
            } finally {
                pump();
            }
        }
    }

    private void pump() {
        pumping.set(false);
        sendAll();
    }

    private void sendAll() {
        while (true) {
            try {
                for (List<Waiting> batch = take(); !batch.isEmpty(); batch = take()) {
                    send(batch);
                }
                return;
            } catch (OutOfMemoryError full) {
                awaitMemory();
            }
        }
    }

    /** Leaving the work to another thread would need memory, too. */
    private static void awaitMemory() {
        try {
            LockSupport.parkNanos(FULL_HEAP_PAUSE_NANOS);
        } catch (OutOfMemoryError unlinked) {
            // The first use of a class allocates.
        }
    }

    /** Allocates the batch before it changes anything, since the heap may be full. */
    private synchronized List<Waiting> take() {
        if (requests >= requestsMax || calls == 0) {
            return List.of();
        }
        if (!again.isEmpty()) {
            requests++;
            calls -= again.element().size();
            return again.remove();
        }
        ModeQueue before = Objects.requireNonNull(last);
        ModeQueue turn = before.next;
        List<Waiting> batch = first(turn.calls);
        if (batch.size() == turn.calls.size()) {
            waiting.remove(batch.get(0).mode); // first, since the JVM allocates when it links a record's equals
            before.next = turn.next;
            last = turn == before ? null : before;
        } else {
            for (int i = 0; i < batch.size(); i++) {
                turn.calls.remove();
            }
            last = turn;
        }
        requests++;
        calls -= batch.size();
        return batch;
    }

    /** A copy of the first calls, as many as fit into a request. */
    private static List<Waiting> first(Deque<Waiting> queue) {
        List<Waiting> batch = new ArrayList<>(Math.min(queue.size(), ITEMS_MAX));
        long weight = 0;
        for (Waiting call : queue) {
            weight += call.weight();
            if (batch.size() == ITEMS_MAX || (!batch.isEmpty() && weight > WEIGHT_MAX)) {
                break;
            }
            batch.add(call);
        }
        return batch;
    }

    private void send(List<Waiting> batch) {
        try {
            Pending.whenDone(sendDue(batch), (done, failure) -> end(batch, failure));
        } catch (RuntimeException | Error unexpected) {
            end(batch, unexpected);
        }
    }

    private CompletableFuture<?> sendDue(List<Waiting> batch) {
        List<Waiting> due = new ArrayList<>(batch.size());
        for (Waiting call : batch) {
            if (late(call)) {
                call.answer.completeExceptionally(new UnavailableException("timed out before it could be sent"));
            } else if (!call.answer.isDone()) {
                due.add(call);
            }
        }
        if (due.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return due.size() > 1 || goesInBatch(due.get(0)) ? sendTogether(due) : sendAlone(due.get(0));
    }

    private void end(List<Waiting> batch, @Nullable Throwable failure) {
        try {
            for (int i = 0; failure != null && i < batch.size(); ) {
                try {
                    abandon(batch.get(i), Pending.cause(failure));
                    i++;
                } catch (OutOfMemoryError full) {
                    awaitMemory();
                }
            }
        } finally {
            finished();
        }
    }

    /** The error reaches only the thread that sends for all, so the others would wait for ever. */
    private static void abandon(Waiting call, Throwable unexpected) {
        String message = "the request has failed in this process: " + unexpected;
        String key = call.keyed.key();
        call.answer.completeExceptionally(
                key.isEmpty() ? new UnavailableException(message) : new OutcomeUnknownException(key, message));
    }

    private boolean late(Waiting call) {
        return call.deadlineNanos - nanoClock.getAsLong() <= 0;
    }

    /** A single change is sent as a batch, too: after any load, the JVMs on both sides have optimized that path. */
    private boolean goesInBatch(Waiting only) {
        Operation operation = only.keyed.operation();
        return operation.changes() && !(operation instanceof Operation.PutContent) && sender.knowsProtobuf();
    }

    private CompletableFuture<?> sendAlone(Waiting call) {
        return sender.alone(call.keyed, call.mode, call.deadlineNanos)
                .handle((reply, failure) -> failure == null
                        ? call.answer.complete(reply)
                        : call.answer.completeExceptionally(Pending.cause(failure)));
    }

    private CompletableFuture<?> sendTogether(List<Waiting> due) {
        List<KeyedOperation> operations = new ArrayList<>(due.size());
        for (Waiting call : due) {
            operations.add(call.keyed);
        }
        return sender.together(operations, due.get(0).mode, due.get(due.size() - 1).deadlineNanos)
                .thenCompose(batch -> answered(batch, due));
    }

    private CompletableFuture<?> answered(BatchReply batch, List<Waiting> due) {
        RefusedException whole = batch.failure() instanceof RefusedException refused ? refused : null;
        if (whole != null && due.size() == 1 && (whole.status() == 400 || whole.status() == 413)) {
            return sendAlone(due.get(0)); // its own route words the refusal without a place in a batch
        }
        if (whole != null
                && due.size() > 1
                && !whole.is(ErrorCode.EAUTH)
                && whole.status() != HttpReply.PROXY_LOGIN_REQUIRED) {
            sendAgain(due.subList(0, due.size() / 2));
            sendAgain(due.subList(due.size() / 2, due.size()));
        } else {
            int executed = batch.executed();
            sendAgain(due.subList(executed, due.size()));
            distribute(batch, due.subList(0, executed));
        }
        return CompletableFuture.completedFuture(null);
    }

    private void sendAgain(List<Waiting> batch) {
        if (!batch.isEmpty()) {
            synchronized (this) {
                again.add(batch);
                calls += batch.size();
            }
        }
    }

    private static void distribute(BatchReply batch, List<Waiting> due) {
        for (int i = 0; i < due.size(); i++) {
            Waiting call = due.get(i);
            try {
                call.answer.complete(batch.get(i));
            } catch (MetroonException unanswered) {
                call.answer.completeExceptionally(unanswered);
            }
        }
    }

    private void finished() {
        synchronized (this) {
            requests--;
            if (calls == 0) {
                return;
            }
        }
        pumpSoon();
    }
}
