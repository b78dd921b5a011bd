package io.metroon.node.content;

import io.metroon.content.ChunkBytes;
import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreException.Kind;
import io.metroon.content.Hashes;
import io.metroon.gateway.admission.HeapBudget;
import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.Facade;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.Buffers;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.disk.DiskRoom;
import io.metroon.node.peer.PeerGuard;
import io.vertx.core.Future;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.http.HttpMethod;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * {@code /peer/v1/chunks/NAME}: how the nodes of a cluster exchange chunks. GET returns one, PUT stores one durably.
 * Internal: it may change with any version, and is for nodes only.
 */
final class ChunkFacade implements Facade {
    static final String PATH = "/peer/v1/chunks";
    static final String LENGTH = "metroon-chunk-length";
    /** Spares the receiver the SHA-256, which takes most of its time on a processor without instructions for it. */
    static final String CHECKSUM = "metroon-chunk-checksum";

    /** Present if the chunk comes from packing. */
    static final String PACKED = "metroon-chunk-packed";

    /** In the answer to a PUT: the space for further chunks. */
    static final String BYTES_FREE = "metroon-bytes-free";

    /** The node has no intact copy. */
    static final int NOT_SOUND = 500;

    /** A disk doesn't answer, or something unexpected has failed. Unlike 503 this is not tried again at once, and unlike 500 it doesn't say that the chunk is absent. */
    private static final int DISK_FAILS = 409;

    private static final String MEDIA_TYPE = "application/octet-stream";

    private final OwnDisk disk;
    private final PeerGuard guard;
    private final HeapBudget budget;
    private final WorkerExecutor threads;

    /** {@code guard} lets in the other nodes. The threads are for the disk alone, which may hang. */
    ChunkFacade(OwnDisk disk, PeerGuard guard, HeapBudget budget, WorkerExecutor threads) {
        this.threads = threads;
        this.disk = disk;
        this.guard = guard;
        this.budget = budget;
    }

    @Override
    public List<Resource> resources() {
        return List.of(Resource.under(Access.PEER, PATH)
                .reads(HttpMethod.GET, MEDIA_TYPE, this::get)
                .changes(HttpMethod.PUT, MEDIA_TYPE, this::put));
    }

    private Chunk chunk(Exchange call) {
        guard.require(call);
        try {
            int length = Integer.parseInt(String.valueOf(call.headers().get(LENGTH)));
            Chunk chunk = Chunk.named(call.tail().substring(1), length);
            if (length >= 1 && length <= Chunk.BYTES_MAX) {
                return chunk;
            }
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            // Refused below.
        }
        throw HttpErrors.invalid("invalid name or length of a chunk");
    }

    private Future<Response> get(Exchange call) {
        Chunk chunk = chunk(call);
        reserve(chunk);
        return onDisk(() -> {
                    byte[] bytes = disk.read(chunk, 0, chunk.length());
                    return Response.whole(Response.OK, MEDIA_TYPE, Buffers.wrap(bytes))
                            .with(CHECKSUM, Hashes.checksum(chunk, ChunkBytes.of(bytes)));
                })
                .recover(ChunkFacade::ofDisk)
                .onComplete(read -> budget.release(chunk.length()));
    }

    private Future<Response> put(Exchange call) {
        Chunk chunk = chunk(call);
        reserve(chunk);
        String checksum = call.headers().get(CHECKSUM);
        DiskRoom.Purpose purpose = call.headers().contains(PACKED) ? DiskRoom.Purpose.PACKING : DiskRoom.Purpose.UPLOAD;
        return body(call, chunk)
                .compose(body -> onDisk(() -> {
                    disk.write(chunk, intact(chunk, body, checksum), purpose);
                    return Response.empty(Response.NO_CONTENT)
                            .with(BYTES_FREE, Long.toString(disk.disks().bytesFree()));
                }))
                .recover(ChunkFacade::ofDisk)
                .onComplete(done -> budget.release(chunk.length()));
    }

    private Future<Response> onDisk(Callable<Response> access) {
        return threads.executeBlocking(access, false);
    }

    private static Future<Response> ofDisk(Throwable failure) {
        boolean saysNothing = failure instanceof ContentStoreException known
                ? known.kind() == Kind.UNAVAILABLE
                : HttpErrors.of(failure).status() == NOT_SOUND;
        return saysNothing ? Future.succeededFuture(Response.empty(DISK_FAILS)) : Future.failedFuture(failure);
    }

    private Future<ChunkBytes> body(Exchange call, Chunk chunk) {
        try {
            return call.exactBody(chunk.length(), budget);
        } catch (RuntimeException refused) {
            return Future.failedFuture(refused);
        }
    }

    /** Checks bytes that another node has sent. */
    static ChunkBytes intact(Chunk chunk, ChunkBytes bytes, @Nullable String checksum) throws ContentStoreException {
        if (checksum == null
                ? !Hashes.match(chunk, bytes.toArray())
                : !checksum.equals(Hashes.checksum(chunk, bytes))) {
            throw new ContentStoreException(Kind.DAMAGED, "chunk " + chunk + " arrived damaged");
        }
        return bytes;
    }

    private void reserve(Chunk chunk) {
        if (!budget.tryReserve(chunk.length())) {
            throw HttpErrors.notReady("this node is transferring too many chunks already");
        }
    }
}
