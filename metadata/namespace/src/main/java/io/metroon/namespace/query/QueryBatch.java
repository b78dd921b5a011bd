package io.metroon.namespace.query;

import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.codec.ReplyCodec;
import io.metroon.namespace.model.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Answers several queries from one state. It gives its thread to others every few milliseconds, since each query may read 100,000 rows.
 * Once the replies take an eighth of the heap, the remaining queries are refused with E2BIG.
 */
public final class QueryBatch implements Runnable {
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long BYTES_MAX =
            Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 8);

    private final List<Query> queries;
    private final Function<Query, Reply> answer;
    private final long revision;
    private final Executor executor;
    private final List<Reply.Result> results;
    private final CompletableFuture<RevisionedReply> done = new CompletableFuture<>();
    private long bytes;

    public QueryBatch(List<Query> queries, Function<Query, Reply> answer, long revision, Executor executor) {
        this.queries = queries;
        this.answer = answer;
        this.revision = revision;
        this.executor = executor;
        results = new ArrayList<>(queries.size());
    }

    /** Completes when all are answered. */
    public CompletableFuture<RevisionedReply> done() {
        return done;
    }

    @Override
    public void run() {
        try {
            long turn = System.nanoTime();
            while (results.size() < queries.size()) {
                if (System.nanoTime() - turn > TURN_NANOS) {
                    if (queuedAgain()) {
                        return;
                    }
                    turn = System.nanoTime();
                }
                Reply reply = bytes < BYTES_MAX ? answer.apply(queries.get(results.size())) : tooManyBytes();
                bytes += ReplyCodec.bytes(reply);
                results.add(new Reply.Result(reply, false));
            }
            done.complete(new RevisionedReply(revision, new Reply.Results(results), false));
        } catch (RuntimeException | Error e) {
            done.completeExceptionally(e);
        }
    }

    private boolean queuedAgain() {
        try {
            executor.execute(this);
            return true;
        } catch (RejectedExecutionException full) {
            return false;
        }
    }

    private static Refusal tooManyBytes() {
        return new Refusal(ErrorCode.E2BIG, "the replies of one batch pass " + BYTES_MAX + " bytes", null);
    }
}
