package io.metroon.node.content;

import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreException.Kind;
import io.metroon.gateway.admission.HeapBudget;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.peer.Peer;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Fetches chunks from other members, asking one after the other until one has an intact copy. Concurrent requests for
 * the same chunk share one fetch. Limits the bytes in flight. Thread-safe.
 */
final class ChunkFetches {
    // Per fetch: the body of the response, and the chunk copied from it.
    private static final long HEAP_BYTES = 2L * Chunk.BYTES_MAX;

    private final Vertx vertx;
    private final PeerChunks peerChunks;
    private final HeapBudget budget;
    private final Map<String, Future<byte[]>> underWay = new ConcurrentHashMap<>();

    ChunkFetches(Vertx vertx, PeerChunks peerChunks, long heapBytes) {
        this.vertx = vertx;
        this.peerChunks = peerChunks;
        budget = new HeapBudget(Math.max(HEAP_BYTES, heapBytes));
    }

    /**
     * Fetches a chunk. Fails as MISSING only when every member said that it has no intact copy, and as UNAVAILABLE when
     * one that may have it did not answer.
     *
     * @param kept stores the bytes before the fetch completes, and returns them
     */
    Future<byte[]> fetch(Chunk chunk, List<Peer> from, Function<byte[], Future<byte[]>> kept) {
        Promise<byte[]> promise = Promise.promise();
        Future<byte[]> running = underWay.putIfAbsent(chunk.name(), promise.future());
        if (running != null) {
            return running;
        }
        budgeted(() -> from(new ArrayList<>(from), chunk, 0).compose(kept))
                .onComplete(done -> underWay.remove(chunk.name()))
                .onComplete(promise);
        return promise.future();
    }

    private Future<byte[]> budgeted(Supplier<Future<byte[]>> fetch) {
        return budget.reserve(HEAP_BYTES, vertx.getOrCreateContext())
                .recover(full -> Future.failedFuture(
                        new ContentStoreException(Kind.UNAVAILABLE, "too many chunks are being fetched already", full)))
                .compose(granted -> fetch.get().onComplete(done -> budget.release(HEAP_BYTES)));
    }

    private Future<byte[]> from(List<Peer> peers, Chunk chunk, int silent) {
        if (peers.isEmpty()) {
            return Future.failedFuture(
                    silent == 0
                            ? new ContentStoreException(
                                    Kind.MISSING, "chunk " + chunk + " has no intact copy on any node")
                            : new ContentStoreException(
                                    Kind.UNAVAILABLE,
                                    "chunk " + chunk + " is not on this node, and " + silent + " of the nodes that"
                                            + " may have it did not answer"));
        }
        Peer peer = peers.remove(0);
        return peerChunks.get(peer, chunk).recover(failure -> from(peers, chunk, silent + (hasNone(failure) ? 0 : 1)));
    }

    private static boolean hasNone(Throwable failure) {
        return failure instanceof ContentStoreException said
                && (said.kind() == Kind.MISSING || said.kind() == Kind.DAMAGED);
    }
}
