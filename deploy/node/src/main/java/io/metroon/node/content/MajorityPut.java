package io.metroon.node.content;

import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreException.Kind;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends one chunk to all members, and completes when a majority of the voters has it or can no longer get it. A lagging
 * voter gets it only if the majority needs it, so that a voter that hangs can't fill the heap. It fetches what it
 * missed when the log names the chunk. Thread-safe.
 */
final class MajorityPut {
    private final OutgoingChunk chunk;
    private final int needed;
    private final List<Holder> spare = new ArrayList<>();
    private final Promise<Void> majority = Promise.promise();
    private int copies;
    private int open;
    private @Nullable Throwable cause;

    private MajorityPut(OutgoingChunk chunk, int needed) {
        this.chunk = chunk;
        this.needed = needed;
    }

    /**
     * Starts; completes at the majority.
     *
     * @param voters members that count towards the majority
     * @param needed how many of them make a majority
     * @param learners other members, which get the chunk as well unless they lag
     */
    static Future<Void> start(OutgoingChunk chunk, List<Holder> voters, int needed, List<Holder> learners) {
        MajorityPut put = new MajorityPut(chunk, needed);
        put.begin(voters);
        learners.stream()
                .filter(learner -> !learner.lags())
                .forEach(learner -> learner.put(chunk, put.majority.future()));
        return put.majority.future();
    }

    private void begin(List<Holder> voters) {
        List<Holder> first = new ArrayList<>();
        voters.forEach(voter -> (voter.lags() ? spare : first).add(voter));
        if (first.size() < needed) {
            first.addAll(spare);
            spare.clear();
        }
        open = first.size();
        first.forEach(this::ask);
    }

    private void ask(Holder voter) {
        voter.put(chunk, majority.future()).onComplete(this::done);
    }

    private void done(AsyncResult<Void> result) {
        List<Holder> more = new ArrayList<>();
        boolean kept;
        Throwable failure;
        synchronized (this) {
            open--;
            copies += result.succeeded() ? 1 : 0;
            cause = result.failed() ? result.cause() : cause;
            if (copies + open < needed) {
                more.addAll(spare);
                spare.clear();
                open += more.size();
            }
            kept = copies >= needed;
            failure = copies + open < needed ? tooFew() : null;
        }
        more.forEach(this::ask);
        if (kept) {
            majority.tryComplete();
        } else if (failure != null) {
            majority.tryFail(failure);
        }
    }

    private Throwable tooFew() {
        boolean full = cause instanceof ContentStoreException failure && failure.kind() == Kind.NO_SPACE;
        return new ContentStoreException(
                full ? Kind.NO_SPACE : Kind.UNAVAILABLE,
                "only " + copies + " of the " + needed + " nodes that must store chunk " + chunk.chunk() + " did: "
                        + (cause == null ? "there are no other nodes" : cause.getMessage()));
    }
}
