package io.metroon.gateway.admission;

import io.metroon.gateway.http.Bounds;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.ProblemException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * The heap that one request holds. Thread-safe.
 *
 * <p>The size of an answer is known only when it is made. So it is charged at once, on the thread that made it, and what nobody has charged is
 * one answer for each such thread, and the few that a node keeps while it waits for their permits. If there is no room, the answer to a read is
 * dropped, and the read is repeated when its size is free. The answer to a change can't be made again, so it may overdraw the budget a little.
 * Batches of reads are answered in turns, and changes are applied many at a time, so these reserve the most that they can take before they
 * begin. A limited number of small changes skips that, which keeps creates cheap and lets them pass when the node is full.
 *
 * <p>Bodies and answers have separate budgets, so that requests with a body don't wait for each other's memory. Every wait has a timeout,
 * and ends with 503. The answers of one request replace each other, unless it {@link #keep keeps} them.
 */
public final class RequestMemory {
    /** Up to this much is not charged. The number of requests limits it, and a full node still answers small ones. */
    static final long FREE_BYTES = 4 << 10;

    /** So many changes with an answer of at most {@link HeapSize#SMALL_CHANGE_BYTES} need no reservation at a time. */
    static final int UNRESERVED_CHANGES_MAX = 256;

    /** A body is in memory once as it came, and once as a command. */
    public static final int BODY_COPIES = 2;

    private static final int BODY_TO_PARSING = 8;
    private static final int LARGE_PART = 16;

    private final Budgets budgets;
    private volatile String client;
    private long body;
    private long answer;
    private long kept;
    /** Calls of the service that have not completed: they go on when the client is gone. */
    private int pending;

    private boolean ended;

    /**
     * What all requests share.
     *
     * @param bodies for heads and bodies, and the commands that are made of them
     * @param parsing for what a parser needs while it runs
     * @param answers for replies, and the responses that are made of them
     * @param unreserved for small changes without a reservation
     */
    public record Budgets(HeapBudget bodies, HeapBudget parsing, HeapBudget answers, Semaphore unreserved) {
        Budgets(HeapBudget bodies, HeapBudget parsing, HeapBudget answers) {
            this(bodies, parsing, answers, new Semaphore(UNRESERVED_CHANGES_MAX));
        }

        /** An eighth of the heap for bodies, but room for the largest; an eighth for parsing; a quarter for answers. */
        public static Budgets of(long heapBytes, Bounds bounds) {
            int waitingMax = bounds.requestsInFlightMax();
            return new Budgets(
                    new HeapBudget(Math.max(heapBytes / 8, (long) BODY_COPIES * bounds.metadataBytesMax()), waitingMax),
                    new HeapBudget(heapBytes / 8, waitingMax),
                    new HeapBudget(heapBytes / 4, waitingMax));
        }
    }

    RequestMemory(Budgets budgets, String client) {
        this.budgets = budgets;
        this.client = client;
    }

    /**
     * Charges another client from now on. Call it while only the head is charged.
     *
     * @throws ProblemException if that client has too little
     */
    synchronized void passTo(String other) {
        long head = body;
        shrinkBody(0);
        client = other;
        holdBody(head);
    }

    /**
     * Charges the head of the request, before anything else.
     *
     * @throws ProblemException if there is too little
     */
    public void holdHead(HttpServerRequest request) {
        holdMore(HeapSize.ofHead(request));
    }

    /**
     * Makes sure that a finished response to a read is charged, also if it is not made of a reply of the service.
     *
     * @throws ProblemException if there is too little
     */
    public void holdResponse(long bytes) {
        if (bytes > FREE_BYTES && !tryHoldAnswer(bytes, overdraft())) {
            throw full();
        }
    }

    private long overdraft() {
        return budgets.answers().capacity() / 4;
    }

    /**
     * Makes sure that so much is charged for the request itself.
     *
     * @throws ProblemException if there is too little
     */
    public synchronized void holdBody(long bytes) {
        long more = Math.min(bytes, budgets.bodies().capacity()) - body;
        if (bytes > FREE_BYTES && more > 0 && !ended) {
            if (!budgets.bodies().tryTake(more, client, 0)) {
                throw full();
            }
            body += more;
        }
    }

    /** The same for further bytes. */
    public synchronized void holdMore(long bytes) {
        if (bytes > FREE_BYTES) {
            holdBody(body + bytes);
        }
    }

    /** Waits until a body of a known length has room. Otherwise many would each get a part, and all be refused. */
    public synchronized Future<Void> awaitBody(long bytes, Context context, Duration wait) {
        long more = Math.min(bytes, budgets.bodies().capacity()) - body;
        return reserve(budgets.bodies(), more, context, wait).onSuccess(granted -> settle(more, 0));
    }

    /** Gives back what was reserved for a body beyond this. */
    public synchronized void shrinkBody(long bytes) {
        if (body > bytes) {
            budgets.bodies().release(body - bytes, client);
            body = bytes;
        }
    }

    /** Runs a parser when there is room for what it builds and drops. */
    public <T> Future<T> parse(int bodyBytes, Context context, Duration wait, Supplier<Future<T>> parser) {
        long bytes =
                Math.min((long) BODY_TO_PARSING * bodyBytes, budgets.parsing().capacity());
        String name = client;
        return reserve(budgets.parsing(), bytes, context, wait)
                .compose(granted ->
                        parser.get().onComplete(done -> budgets.parsing().release(bytes, name)));
    }

    /**
     * Reads, and charges the answer. Completes on the context.
     *
     * @param first what to reserve before the read, or 0
     */
    public <T> Future<T> read(
            long first, Supplier<CompletionStage<T>> read, ToLongFunction<T> size, Context context, Duration wait) {
        if (first > FREE_BYTES) {
            return awaitAnswer(first, context, wait).compose(reserved -> readReserved(read, size, context));
        }
        return Future.fromCompletionStage(charged(read.get(), size, 0), context)
                .recover(failure -> failure instanceof NoRoom dropped
                        ? read(dropped.bytes, read, size, context, wait)
                        : Future.failedFuture(failure));
    }

    private <T> Future<T> readReserved(Supplier<CompletionStage<T>> read, ToLongFunction<T> size, Context context) {
        return Future.fromCompletionStage(charged(read.get(), size, 0), context)
                .onSuccess(found -> shrinkAnswer(size.applyAsLong(found)))
                .recover(failure -> Future.failedFuture(failure instanceof NoRoom ? full() : failure));
    }

    /**
     * Makes a change, and charges its answer. Completes on the context; with 503 only if the change has not begun.
     *
     * @param first what to reserve before the change, or 0
     */
    public <T> Future<T> change(
            long first, Supplier<CompletionStage<T>> change, ToLongFunction<T> size, Context context, Duration wait) {
        if (first <= FREE_BYTES) {
            return change(change, size, context);
        }
        if (first <= HeapSize.SMALL_CHANGE_BYTES && budgets.unreserved().tryAcquire()) {
            try {
                return change(change, size, context)
                        .onComplete(done -> budgets.unreserved().release());
            } catch (RuntimeException refused) {
                budgets.unreserved().release();
                throw refused;
            }
        }
        return awaitAnswer(first, context, wait).compose(reserved -> change(change, size, context));
    }

    private <T> Future<T> change(Supplier<CompletionStage<T>> change, ToLongFunction<T> size, Context context) {
        long overdraft = overdraft();
        if (budgets.answers().isOverdrawn(client, overdraft / 2)) {
            return Future.failedFuture(full());
        }
        return Future.fromCompletionStage(charged(change.get(), size, overdraft), context)
                .onSuccess(found -> shrinkAnswer(size.applyAsLong(found)))
                .recover(failure -> Future.failedFuture(
                        failure instanceof NoRoom
                                ? HttpErrors.outcomeUnknown(
                                        "the request was executed, but this node has no memory for its answer")
                                : failure));
    }

    /** Keeps the request's memory charged until work on its body has ended, also if the client leaves. */
    public <T> Future<T> during(Future<T> work) {
        synchronized (this) {
            pending++;
        }
        return work.onComplete(done -> completed(0, 0));
    }

    private <T> CompletionStage<T> charged(CompletionStage<T> stage, ToLongFunction<T> size, long overdraft) {
        synchronized (this) {
            pending++;
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        stage.whenComplete((value, failure) -> {
            long bytes = failure == null ? size.applyAsLong(value) : 0;
            if (!completed(bytes, overdraft)) {
                result.completeExceptionally(new NoRoom(bytes));
            } else if (failure == null) {
                result.complete(value);
            } else {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    private synchronized boolean completed(long bytes, long overdraft) {
        pending--;
        if (ended) {
            end();
        }
        return tryHoldAnswer(bytes, overdraft);
    }

    private synchronized boolean tryHoldAnswer(long bytes, long overdraft) {
        long more = Math.min(bytes, budgets.answers().capacity()) - answer;
        if (ended || bytes <= FREE_BYTES || more <= 0) {
            return true;
        }
        boolean taken = budgets.answers().tryTake(more, client, overdraft);
        answer += taken ? more : 0;
        return taken;
    }

    private synchronized Future<Void> awaitAnswer(long bytes, Context context, Duration wait) {
        long all = Math.min(bytes, budgets.answers().capacity());
        // Requests that wait with memory could wait for each other.
        shrinkAnswer(0);
        // Small ones pass those that wait for much, which slow clients may hold for long.
        if (all <= budgets.answers().capacity() / LARGE_PART
                && budgets.answers().tryTake(all, client, 0)) {
            settle(0, all);
            return Future.succeededFuture();
        }
        return reserve(budgets.answers(), all, context, wait).onSuccess(granted -> settle(0, all));
    }

    private Future<Void> reserve(HeapBudget budget, long bytes, Context context, Duration wait) {
        return budget.reserve(bytes, client, context, wait, this::full);
    }

    private synchronized void settle(long bodyBytes, long answerBytes) {
        body += bodyBytes;
        answer += answerBytes;
        if (ended) {
            end();
        }
    }

    private synchronized void shrinkAnswer(long bytes) {
        if (answer > bytes) {
            budgets.answers().release(answer - bytes, client);
            answer = bytes;
        }
    }

    /**
     * Charges what the request keeps of its last answer while it asks for others; negative bytes end that.
     *
     * @throws ProblemException if there is too little
     */
    public synchronized void keep(long bytes) {
        if (ended) {
            return;
        }
        if (bytes > answer) {
            if (!budgets.answers().tryTake(bytes - answer, client, 0)) {
                throw full();
            }
            answer = bytes;
        }
        if (bytes < 0) {
            budgets.answers().release(-bytes, client);
        } else {
            answer -= bytes;
        }
        kept += bytes;
    }

    /** Frees everything, as soon as the service has completed. May be called twice. */
    synchronized void end() {
        ended = true;
        if (pending == 0) {
            answer += kept;
            kept = 0;
            shrinkAnswer(0);
            shrinkBody(0);
        }
    }

    private ProblemException full() {
        return HttpErrors.unavailable("the requests in flight take too much memory, those of " + client
                + " perhaps: send and ask for less at a time");
    }

    /** An answer was dropped. */
    private static final class NoRoom extends RuntimeException {
        private final long bytes;

        NoRoom(long bytes) {
            super(null, null, false, false);
            this.bytes = bytes;
        }
    }
}
