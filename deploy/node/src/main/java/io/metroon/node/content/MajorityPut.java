package io.metroon.node.content;

import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreException.Kind;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sends one chunk to all members, and completes when a majority of the voters has it or can no longer get it. A lagging
 * voter gets it only if another one fails or is slow, so that a voter that hangs can't fill the heap. It fetches what it
 * missed when the log names the chunk. Thread-safe.
 */
final class MajorityPut {
    private final OutgoingChunk chunk;
    private final int needed;
    /** How many voters a majority can do without. */
    private final int dispensable;

    private final List<Holder> spare = new ArrayList<>();
    private final Promise<Void> majority = Promise.promise();
    private final List<Throwable> causes = new ArrayList<>();
    private int copies;
    private int open;

    /** How long a put waits before it also asks the voters that lag. */
    @FunctionalInterface
    interface Timeout {
        /** Runs the task if the result takes longer than it does from sound nodes. Doesn't keep the task, and its chunk, after the result. */
        void ifSlow(Future<?> result, Runnable task);
    }

    private MajorityPut(OutgoingChunk chunk, int voters, int needed) {
        this.chunk = chunk;
        this.needed = needed;
        dispensable = voters - needed;
    }

    /**
     * Starts; completes at the majority.
     *
     * @param voters members that count towards the majority
     * @param needed how many of them make a majority
     * @param learners other members, which get the chunk as well unless they lag
     */
    static Future<Void> start(
            OutgoingChunk chunk, List<Holder> voters, int needed, List<Holder> learners, Timeout timeout) {
        MajorityPut put = new MajorityPut(chunk, voters.size(), needed);
        put.begin(voters, timeout);
        learners.stream()
                .filter(learner -> !learner.lags())
                .forEach(learner -> learner.put(chunk, put.majority.future()));
        return put.majority.future();
    }

    private void begin(List<Holder> voters, Timeout timeout) {
        List<Holder> first = new ArrayList<>();
        voters.forEach(voter -> (voter.lags() ? spare : first).add(voter));
        if (first.size() < needed) {
            first.addAll(spare);
            spare.clear();
        }
        open = first.size();
        if (!spare.isEmpty()) {
            timeout.ifSlow(majority.future(), () -> takeSpare().forEach(this::ask));
        }
        first.forEach(this::ask);
    }

    /** The caller must ask these. */
    private synchronized List<Holder> takeSpare() {
        List<Holder> taken = majority.future().isComplete() ? List.of() : List.copyOf(spare);
        spare.clear();
        open += taken.size();
        return taken;
    }

    private void ask(Holder voter) {
        voter.put(chunk, majority.future()).onComplete(this::done);
    }

    private void done(AsyncResult<Void> result) {
        List<Holder> more;
        boolean kept;
        Throwable failure;
        synchronized (this) {
            open--;
            if (result.succeeded()) {
                copies++;
            } else {
                causes.add(result.cause());
            }
            more = copies + open < needed ? takeSpare() : List.of();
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

    /**
     * Clients don't repeat a write after NO_SPACE, so that is only for full voters that prevent a majority by themselves. Null while that
     * depends on further answers.
     */
    private @Nullable Throwable tooFew() {
        long full = causes.stream()
                .filter(cause -> cause instanceof ContentStoreException refusal && refusal.kind() == Kind.NO_SPACE)
                .count();
        if (full > 0 && full <= dispensable && full + open > dispensable) {
            return null;
        }
        String why = causes.stream().map(Throwable::getMessage).distinct().collect(Collectors.joining("; "));
        return new ContentStoreException(
                full > 0 && full > dispensable ? Kind.NO_SPACE : Kind.UNAVAILABLE,
                "only " + copies + " of the " + needed + " nodes that must store chunk " + chunk.chunk() + " did: "
                        + (causes.isEmpty() ? "there are no other nodes" : why));
    }
}
