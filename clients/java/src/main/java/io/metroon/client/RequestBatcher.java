package io.metroon.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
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
 */
final class RequestBatcher {
    /** Half of the server's limit for a batch, so that no batch takes long to decode. */
    private static final int ITEMS_MAX = 500;
    /** Half of the server's limit for the body of a metadata request, in bytes. */
    private static final long WEIGHT_MAX = 4L << 20;

    static final int CONTENT_MAX = 64 << 10;
    private static final int WAITING_MAX = 100_000;

    private final Requests sender;
    private final int requestsMax;
    private final LongSupplier nanoClock;
    private final Executor transport;
    private final AtomicBoolean pumping = new AtomicBoolean();
    /** The waiting calls of each mode, none empty; the mode whose turn it is comes first. */
    private final Map<ReadMode, Deque<Waiting>> waiting = new LinkedHashMap<>();

    /** Batches that were not executed. They go before all that waits. */
    private final Deque<List<Waiting>> again = new ArrayDeque<>();

    private int calls;
    private int requests;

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
        waiting.computeIfAbsent(call.mode, mode -> new ArrayDeque<>()).add(call);
        calls++;
        return true;
    }

    /** Otherwise the end of a request sends the calls that wait. */
    private synchronized boolean hasRoom() {
        return requests < requestsMax;
    }

    private void pumpSoon() {
        if (pumping.compareAndSet(false, true)) {
            try {
                transport.execute(this::pump);
            } catch (RuntimeException | Error noTask) {
                pump(); // or no call would ever be sent again
            }
        }
    }

    private void pump() {
        pumping.set(false);
        try {
            for (List<Waiting> batch = take(); !batch.isEmpty(); batch = take()) {
                send(batch);
            }
        } catch (OutOfMemoryError full) {
            pumpSoon();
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
        Map.Entry<ReadMode, Deque<Waiting>> turn = waiting.entrySet().iterator().next();
        Deque<Waiting> queue = turn.getValue();
        List<Waiting> batch = first(queue);
        requests++;
        calls -= batch.size();
        if (queue.isEmpty()) {
            waiting.remove(turn.getKey());
        } else if (waiting.size() > 1) {
            waiting.remove(turn.getKey());
            waiting.put(turn.getKey(), queue);
        }
        return batch;
    }

    private static List<Waiting> first(Deque<Waiting> queue) {
        List<Waiting> batch = new ArrayList<>(Math.min(queue.size(), ITEMS_MAX));
        long weight = 0;
        while (!queue.isEmpty() && batch.size() < ITEMS_MAX) {
            weight += queue.element().weight();
            if (!batch.isEmpty() && weight > WEIGHT_MAX) {
                break;
            }
            batch.add(queue.remove());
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
            if (failure != null) {
                batch.forEach(call -> abandon(call, Pending.cause(failure)));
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
        if (whole != null && due.size() > 1 && !whole.is(ErrorCode.EAUTH)) {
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
                calls += batch.size();
                again.add(batch);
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
