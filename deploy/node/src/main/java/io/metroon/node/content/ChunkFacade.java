package io.metroon.node.content;

import io.metroon.content.ChunkDirectory;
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
import io.metroon.node.peer.PeerGuard;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.util.List;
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

    private static final String MEDIA_TYPE = "application/octet-stream";

    private final ChunkDirectory directory;
    private final PeerGuard guard;
    private final HeapBudget budget;

    /** {@code guard} lets in the other nodes. */
    ChunkFacade(ChunkDirectory directory, PeerGuard guard, HeapBudget budget) {
        this.directory = directory;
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
        return call.onWorker(() -> directory.readWhole(chunk))
                .onComplete(read -> budget.release(chunk.length()))
                .map(bytes -> Response.whole(Response.OK, MEDIA_TYPE, Buffers.wrap(bytes)));
    }

    private Future<Response> put(Exchange call) {
        Chunk chunk = chunk(call);
        reserve(chunk);
        String checksum = call.headers().get(CHECKSUM);
        return body(call, chunk)
                .compose(body -> call.onWorker(() -> {
                    keep(chunk, body, checksum);
                    return Response.empty(Response.NO_CONTENT);
                }))
                .onComplete(done -> budget.release(chunk.length()));
    }

    private static Future<byte[]> body(Exchange call, Chunk chunk) {
        try {
            return call.exactBody(chunk.length());
        } catch (RuntimeException refused) {
            return Future.failedFuture(refused);
        }
    }

    private void keep(Chunk chunk, byte[] bytes, @Nullable String checksum) throws IOException {
        if (checksum == null ? !Hashes.match(chunk, bytes) : !checksum.equals(Hashes.checksum(chunk, bytes))) {
            throw new ContentStoreException(Kind.DAMAGED, "chunk " + chunk + " arrived damaged");
        }
        try {
            directory.write(chunk, bytes);
        } catch (IOException e) {
            throw EmbeddedContentStore.diskFailure(e);
        }
    }

    private void reserve(Chunk chunk) {
        if (!budget.tryReserve(chunk.length())) {
            throw HttpErrors.notReady("this node is transferring too many chunks already");
        }
    }
}
