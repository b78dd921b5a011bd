package io.metroon.node.content;

import io.metroon.content.ChunkBytes;
import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreException.Kind;
import io.metroon.gateway.http.Buffers;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.disk.DiskRoom;
import io.metroon.node.peer.Peer;
import io.metroon.node.peer.PeerClient;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Sends chunks to other nodes and gets chunks from them, over the routes of {@link ChunkFacade}. Failures are
 * {@link ContentStoreException}: MISSING or DAMAGED only when the peer said so, otherwise UNAVAILABLE. Thread-safe.
 */
final class PeerChunks {
    /** The pauses grow, to 30 s in all: a busy peer has a slow disk, and each attempt sends the whole chunk. */
    private static final int RETRIES = 24;

    private static final long RETRY_MILLIS = 100;
    private static final int OK = 200;
    private static final int NO_CONTENT = 204;
    private static final int BUSY = 503;
    private static final int FULL = 507;

    private final Vertx vertx;
    private final PeerClient client;

    PeerChunks(Vertx vertx, PeerClient client) {
        this.vertx = vertx;
        this.client = client;
    }

    /** Stores a chunk at a peer; completes when it is durable there. Retries while the peer is busy. */
    Future<Void> put(Peer peer, OutgoingChunk sent, DiskRoom.Purpose purpose) {
        Map<String, String> headers = new HashMap<>(length(sent.chunk()));
        headers.put(ChunkFacade.CHECKSUM, sent.checksum());
        if (purpose == DiskRoom.Purpose.PACKING) {
            headers.put(ChunkFacade.PACKED, "true");
        }
        return put(peer, sent.chunk(), headers, sent.bytes(), RETRIES);
    }

    private Future<Void> put(Peer peer, Chunk chunk, Map<String, String> headers, ChunkBytes bytes, int retries) {
        Buffer body = Buffers.join(bytes.parts().toArray(byte[][]::new));
        return exchange(HttpMethod.PUT, peer, chunk, headers, body).compose(response -> {
            if (response.statusCode() == BUSY && retries > 0) {
                return pause(retries).compose(later -> put(peer, chunk, headers, bytes, retries - 1));
            }
            return response.statusCode() == NO_CONTENT
                    ? Future.succeededFuture()
                    : Future.failedFuture(refusal(peer, chunk, response));
        });
    }

    /** Gets a chunk from a peer and checks it. */
    Future<byte[]> get(Peer peer, Chunk chunk) {
        return get(peer, chunk, RETRIES);
    }

    private Future<byte[]> get(Peer peer, Chunk chunk, int retries) {
        return exchange(HttpMethod.GET, peer, chunk, length(chunk), Buffer.buffer(0))
                .compose(response -> {
                    if (response.statusCode() == BUSY && retries > 0) {
                        return pause(retries).compose(later -> get(peer, chunk, retries - 1));
                    }
                    return response.statusCode() == OK
                            ? vertx.executeBlocking(() -> intact(chunk, response), false)
                            : Future.failedFuture(refusal(peer, chunk, response));
                });
    }

    private static byte[] intact(Chunk chunk, PeerClient.Reply response) throws ContentStoreException {
        ChunkBytes bytes = ChunkBytes.of(response.body().getBytes());
        String checksum = response.headers().get(ChunkFacade.CHECKSUM);
        try {
            return ChunkFacade.intact(chunk, bytes, checksum).toArray();
        } catch (ContentStoreException damaged) {
            // The checksum is of bytes that the peer had verified, so its copy may be sound.
            throw checksum == null
                    ? damaged
                    : new ContentStoreException(
                            Kind.UNAVAILABLE, "chunk " + chunk + " was damaged on its way", damaged);
        }
    }

    private Future<Void> pause(int retriesLeft) {
        return vertx.timer(RETRY_MILLIS * (1 + RETRIES - retriesLeft), TimeUnit.MILLISECONDS);
    }

    private static Map<String, String> length(Chunk chunk) {
        return Map.of(ChunkFacade.LENGTH, Integer.toString(chunk.length()));
    }

    private Future<PeerClient.Reply> exchange(
            HttpMethod method, Peer peer, Chunk chunk, Map<String, String> headers, Buffer body) {
        return client.send(peer, method, ChunkFacade.PATH + '/' + chunk.name(), headers, body)
                .recover(failure -> Future.failedFuture(new ContentStoreException(
                        Kind.UNAVAILABLE, "no answer from " + peer + " about chunk " + chunk, failure)));
    }

    private static ContentStoreException refusal(Peer peer, Chunk chunk, PeerClient.Reply answer) {
        Kind kind = switch (answer.statusCode()) {
            case ChunkFacade.NOT_SOUND -> Kind.MISSING;
            case FULL -> Kind.NO_SPACE;
            default -> Kind.UNAVAILABLE;
        };
        return new ContentStoreException(kind, peer + " answered " + answer.statusCode() + " for chunk " + chunk);
    }
}
