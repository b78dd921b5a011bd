package io.metroon.node.content;

import io.metroon.content.ChunkBytes;
import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreException.Kind;
import io.metroon.content.Hashes;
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
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

/**
 * Sends chunks to other nodes and gets chunks from them, over the routes of {@link ChunkFacade}. Failures are
 * {@link ContentStoreException}: MISSING or DAMAGED only when the peer said so, otherwise UNAVAILABLE. Thread-safe.
 */
final class PeerChunks {
    /** The pauses grow, to 30 s in all: a busy peer has a slow disk, and each attempt sends the whole chunk. */
    private static final int RETRIES = 24;

    private static final long RETRY_MILLIS = 100;
    private static final long ROOM_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long UNTOLD_BYTES = 16L * Chunk.BYTES_MAX;
    private static final int OK = 200;
    private static final int NO_CONTENT = 204;
    private static final int BUSY = 503;
    private static final int FULL = 507;

    private final Vertx vertx;
    private final PeerClient client;
    private final LongSupplier nanoTime;
    private final Map<Integer, Room> rooms = new ConcurrentHashMap<>();

    /** What a node has said of its space, and when. */
    private record Room(long bytesFree, long nanos) {}

    PeerChunks(Vertx vertx, PeerClient client, LongSupplier nanoTime) {
        this.vertx = vertx;
        this.client = client;
        this.nanoTime = nanoTime;
    }

    /**
     * The space for chunks that a majority of the voters has, and at least this node's {@code own}. A voter that has not told its space
     * lately counts as having as much as this node, and enough for the first puts, by which it tells.
     */
    long bytesFreeOfMajority(Members members, long own) {
        long now = nanoTime.getAsLong();
        LongStream others = members.voters().stream()
                .mapToLong(peer -> Optional.ofNullable(rooms.get(peer.node()))
                        .filter(room -> now - room.nanos < ROOM_NANOS)
                        .map(Room::bytesFree)
                        .orElse(Math.max(own, UNTOLD_BYTES)));
        long[] ascending = LongStream.concat(others, members.votes() ? LongStream.of(own) : LongStream.empty())
                .sorted()
                .toArray();
        return ascending.length == 0 ? own : Math.max(own, ascending[ascending.length - members.needed()]);
    }

    /** Nodes of earlier releases don't tell. */
    private void noteRoom(Peer peer, PeerClient.Reply answer) {
        String told = answer.headers().get(ChunkFacade.BYTES_FREE);
        if (told != null) {
            rooms.put(peer.node(), new Room(Long.parseLong(told), nanoTime.getAsLong()));
        }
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
            if (response.statusCode() != NO_CONTENT) {
                return Future.failedFuture(refusal(peer, chunk, response));
            }
            noteRoom(peer, response);
            return Future.succeededFuture();
        });
    }

    /** Gets a chunk from a peer and checks it. {@code needsHash} is asked on a worker thread whether the peer's checksum is not enough. */
    Future<byte[]> get(Peer peer, Chunk chunk, BooleanSupplier needsHash) {
        return get(peer, chunk, needsHash, RETRIES);
    }

    private Future<byte[]> get(Peer peer, Chunk chunk, BooleanSupplier needsHash, int retries) {
        return exchange(HttpMethod.GET, peer, chunk, length(chunk), Buffer.buffer(0))
                .compose(response -> {
                    if (response.statusCode() == BUSY && retries > 0) {
                        return pause(retries).compose(later -> get(peer, chunk, needsHash, retries - 1));
                    }
                    return response.statusCode() == OK
                            ? vertx.executeBlocking(() -> intact(chunk, response, needsHash.getAsBoolean()), false)
                            : Future.failedFuture(refusal(peer, chunk, response));
                });
    }

    private static byte[] intact(Chunk chunk, PeerClient.Reply response, boolean needsHash)
            throws ContentStoreException {
        ChunkBytes bytes = ChunkBytes.of(response.body().getBytes());
        String checksum = response.headers().get(ChunkFacade.CHECKSUM);
        try {
            ChunkFacade.intact(chunk, bytes, checksum);
        } catch (ContentStoreException damaged) {
            // The checksum is of bytes that the peer had verified, so its copy may be sound.
            throw checksum == null
                    ? damaged
                    : new ContentStoreException(
                            Kind.UNAVAILABLE, "chunk " + chunk + " was damaged on its way", damaged);
        }
        if (needsHash && !Hashes.match(chunk, bytes.toArray())) {
            throw new ContentStoreException(Kind.DAMAGED, "another copy of chunk " + chunk + " has the wrong hash");
        }
        return bytes.toArray();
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
