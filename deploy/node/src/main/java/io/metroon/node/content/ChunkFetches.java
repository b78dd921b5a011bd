package io.metroon.node.content;

import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreException.Kind;
import io.metroon.gateway.admission.HeapBudget;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.peer.Peer;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Fetches chunks from other members, within a bound of bytes. Concurrent requests for the same chunk share one fetch.
 *
 * <p>A fetch first asks the member that last sent a chunk, but a voter asks learners last: they may be far away.
 * It asks the next one when that one has no intact copy, or has answered no request
 * at all for a while. So a member that hangs costs that time once, and a slow link doesn't carry each chunk twice.
 *
 * <p>A chunk that this node can't store can still be read. A download asks for it once for each window, so the last few stay on the heap for a
 * moment. Thread-safe.
 */
final class ChunkFetches {
    private static final int UNSTORED_MAX = 4;
    private static final long UNSTORED_MILLIS = 2_000;

    private final Vertx vertx;
    private final BiFunction<Peer, Chunk, Future<byte[]>> get;
    private final HeapBudget budget;
    private final Mode mode;
    private final Map<Chunk, Future<byte[]>> underWay = new ConcurrentHashMap<>();
    private final int unstoredMax;
    /** The oldest first. It is its own lock. */
    private final Map<Chunk, byte[]> unstored = new LinkedHashMap<>();

    private final Map<Peer, Source> sources = new ConcurrentHashMap<>();
    private volatile @Nullable Peer lastSender;

    /** Who waits for the fetches. */
    enum Mode {
        /** A client: every member gets its whole timeout. */
        READ(1_000),
        /** The repair, which comes back later: a member whose last request went unanswered gets one at a time, and is not waited for long. */
        REPAIR(5_000);

        private final long silenceMillis;

        Mode(long silenceMillis) {
            this.silenceMillis = silenceMillis;
        }
    }

    /** The cause of a fetch that no member has served. All have denied having the chunk, except the silent ones. */
    static final class NotSent extends Exception {
        private static final long serialVersionUID = 1;

        private final transient Set<Peer> silent;

        private NotSent(Set<Peer> silent) {
            super("silent members: " + silent, null, false, false);
            this.silent = silent;
        }

        Set<Peer> silent() {
            return silent;
        }
    }

    /** What is known of a member. */
    private static final class Source {
        final AtomicInteger requests = new AtomicInteger();
        final AtomicLong answers = new AtomicLong();
        volatile boolean isDown;
    }

    ChunkFetches(Vertx vertx, BiFunction<Peer, Chunk, Future<byte[]>> get, long heapBytes, Mode mode) {
        this.vertx = vertx;
        this.get = get;
        this.mode = mode;
        budget = new HeapBudget(Math.max(2L * Chunk.BYTES_MAX, heapBytes));
        unstoredMax = (int) Math.max(1, Math.min(UNSTORED_MAX, heapBytes / Chunk.BYTES_MAX));
    }

    /**
     * Fetches a chunk. Fails as MISSING only when every member said that it has no intact copy, and as UNAVAILABLE when
     * one that may have it did not answer.
     *
     * @param store stores the bytes, and returns them. Only a repair waits for it, and fails with it
     */
    Future<byte[]> fetch(Chunk chunk, Members from, Function<byte[], Future<byte[]>> store) {
        synchronized (unstored) {
            byte[] recent = unstored.get(chunk);
            if (recent != null) {
                return Future.succeededFuture(recent);
            }
        }
        Promise<byte[]> promise = Promise.promise();
        Future<byte[]> running = underWay.putIfAbsent(chunk, promise.future());
        if (running != null) {
            return running;
        }
        // The body of the response, and the chunk copied from it.
        long heapBytes = 2L * chunk.length();
        budget.reserve(heapBytes, vertx.getOrCreateContext())
                .recover(full -> Future.failedFuture(
                        new ContentStoreException(Kind.UNAVAILABLE, "too many chunks are being fetched already", full)))
                .compose(granted -> new Fetch(chunk, from)
                        .start()
                        .compose(bytes ->
                                mode == Mode.REPAIR ? store.apply(bytes) : serveAndStore(chunk, bytes, promise, store))
                        .onComplete(done -> budget.release(heapBytes)))
                .onComplete(done -> underWay.remove(chunk))
                .onComplete(promise::tryComplete, promise::tryFail);
        return promise.future();
    }

    /** Until the chunk is stored, it keeps its budget and its place in {@link #underWay}, from where it serves further reads. */
    private Future<byte[]> serveAndStore(
            Chunk chunk, byte[] bytes, Promise<byte[]> readers, Function<byte[], Future<byte[]>> store) {
        Future<byte[]> stored = store.apply(bytes).otherwise(refusal -> keepOnHeap(chunk, bytes));
        readers.complete(bytes);
        return stored;
    }

    private byte[] keepOnHeap(Chunk chunk, byte[] bytes) {
        synchronized (unstored) {
            unstored.put(chunk, bytes);
            if (unstored.size() > unstoredMax) {
                unstored.remove(unstored.keySet().iterator().next());
            }
        }
        vertx.setTimer(UNSTORED_MILLIS, id -> {
            synchronized (unstored) {
                unstored.remove(chunk);
            }
        });
        return bytes;
    }

    private final class Fetch {
        private final Chunk chunk;
        private final Deque<Peer> unasked;
        private final AtomicInteger undecided;
        private final Set<Peer> silent = ConcurrentHashMap.newKeySet();
        private final Promise<byte[]> result = Promise.promise();

        Fetch(Chunk chunk, Members from) {
            this.chunk = chunk;
            unasked = new ConcurrentLinkedDeque<>(from.others());
            undecided = new AtomicInteger(unasked.size());
            Peer first = lastSender;
            if (first != null && (!from.votes() || from.voters().contains(first)) && unasked.remove(first)) {
                unasked.addFirst(first);
            }
        }

        Future<byte[]> start() {
            askNext();
            return result.future();
        }

        private void askNext() {
            Peer peer = unasked.poll();
            if (peer != null && !result.future().isComplete()) {
                ask(peer).onSuccess(result::tryComplete).onFailure(failure -> {
                    if (!hasNone(failure)) {
                        silent.add(peer);
                    }
                    undecided.decrementAndGet();
                    askNext();
                });
            } else if (undecided.get() == 0) {
                result.tryFail(failure());
            }
        }

        private Future<byte[]> ask(Peer peer) {
            Source source = sources.computeIfAbsent(peer, first -> new Source());
            boolean isProbe = mode == Mode.REPAIR && source.isDown;
            if (isProbe && source.requests.get() > 0) {
                return Future.failedFuture(peer + " is down");
            }
            source.requests.incrementAndGet();
            Future<byte[]> answer = get.apply(peer, chunk).andThen(done -> note(peer, source, done));
            if (isProbe) {
                return answer.timeout(mode.silenceMillis, TimeUnit.MILLISECONDS);
            }
            AtomicLong seen = new AtomicLong(source.answers.get());
            long timer = vertx.setPeriodic(mode.silenceMillis, id -> {
                if (seen.getAndSet(source.answers.get()) == seen.get()) {
                    vertx.cancelTimer(id);
                    askNext();
                }
            });
            return answer.onComplete(done -> vertx.cancelTimer(timer));
        }

        private ContentStoreException failure() {
            return silent.isEmpty()
                    ? new ContentStoreException(
                            Kind.MISSING, "chunk " + chunk + " has no intact copy on any node", new NotSent(silent))
                    : new ContentStoreException(
                            Kind.UNAVAILABLE,
                            "chunk " + chunk + " is not on this node, and " + silent.size()
                                    + " of the nodes that may have it did not answer",
                            new NotSent(silent));
        }
    }

    private void note(Peer peer, Source source, AsyncResult<byte[]> answer) {
        boolean answered = answer.succeeded() || hasNone(answer.cause());
        source.isDown = !answered;
        source.answers.addAndGet(answered ? 1 : 0);
        source.requests.decrementAndGet();
        if (answer.succeeded()) {
            lastSender = peer;
        }
    }

    private static boolean hasNone(Throwable failure) {
        return failure instanceof ContentStoreException said && said.isLoss();
    }
}
