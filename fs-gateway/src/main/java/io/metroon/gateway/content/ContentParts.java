package io.metroon.gateway.content;

import io.metroon.gateway.content.ContentWrite.Part;
import io.metroon.gateway.http.AsyncLoop;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.Chunk;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;

/**
 * Appends parts of existing files to an upload. Whole chunks are reused by name. Other parts are read and appended as
 * bytes: inline content, cut chunks, and a short last chunk that the body continues. At most one chunk is in memory.
 * Confined to one event loop.
 */
final class ContentParts {
    private static final int PIECE_BYTES = 1 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final ChunkUpload upload;
    private final NamespaceService service;
    private final ContentConfig config;
    private final Context context;
    private final Iterator<Part> parts;
    private final boolean continued;

    /** Parts for an upload; {@code continued} if the request's body follows them. */
    ContentParts(
            ChunkUpload upload,
            NamespaceService service,
            ContentConfig config,
            Context context,
            List<Part> parts,
            boolean continued) {
        this.upload = upload;
        this.service = service;
        this.config = config;
        this.context = context;
        this.parts = parts.iterator();
        this.continued = continued;
    }

    /** Appends all parts. */
    Future<Void> take() {
        return upload.reserveForParts().compose(granted -> AsyncLoop.whileTrue(this::takePart));
    }

    private Future<Boolean> takePart() {
        if (!parts.hasNext() || upload.isDone()) {
            return Future.succeededFuture(false);
        }
        Part part = parts.next();
        return part.content()
                .get()
                .compose(content -> content instanceof ChunkedRead chunked
                        ? new Chunks(chunked, part, continued && !parts.hasNext()).take()
                        : bytes(((InlineRead) content).bytes().slice((int) part.from(), (int) part.to())))
                .map(true);
    }

    private Future<Void> bytes(Buffer bytes) {
        if (bytes.length() == 0) {
            return Future.succeededFuture();
        }
        int taken = Math.min(bytes.length(), upload.roomLeft());
        return upload.append(bytes.slice(0, taken)).compose(put -> bytes(bytes.slice(taken, bytes.length())));
    }

    /** A part of a file in chunks. */
    private final class Chunks {
        private final ChunkedRead content;
        private final long to;
        private final boolean streamFollows;
        private long at;
        private Iterator<Chunk> known = List.<Chunk>of().iterator();
        /** Bytes of the next chunk before the part; only the first extent has them. */
        private long before;

        Chunks(ChunkedRead content, Part part, boolean streamFollows) {
            this.content = content;
            this.streamFollows = streamFollows;
            at = part.from();
            to = part.to();
        }

        Future<Void> take() {
            return AsyncLoop.whileTrue(this::step);
        }

        private Future<Boolean> step() {
            if (at == to || upload.isDone()) {
                return Future.succeededFuture(false);
            }
            if (!known.hasNext()) {
                return extent().map(true);
            }
            Chunk chunk = known.next();
            if (before >= chunk.length()) {
                before -= chunk.length();
                return Future.succeededFuture(true);
            }
            int from = (int) before;
            int end = (int) Math.min(chunk.length(), from + to - at);
            before = 0;
            at += end - from;
            boolean goesOn = streamFollows && at == to && end < Chunk.BYTES_MAX;
            boolean whole = from == 0 && end == chunk.length() && !goesOn;
            return (whole ? upload.appendChunk(chunk) : read(chunk, from, end)).map(true);
        }

        /**
         * Requests the next chunks. Extents and the bytes taken so far both end with a chunk, so the next extent begins
         * there.
         */
        private Future<Void> extent() {
            Query query = new Query.GetExtent(content.number(), at);
            ReadMode freshness = new ReadMode.AtLeast(content.revision());
            return Future.fromCompletionStage(service.query(query, freshness, TIMEOUT), context)
                    .map(answer -> {
                        Reply.Extent extent = extent(answer);
                        known = extent.chunks().iterator();
                        before = at - extent.start();
                        return null;
                    });
        }

        private Reply.Extent extent(RevisionedReply answer) {
            if (answer.reply() instanceof Refusal refusal) {
                throw HttpErrors.refused(refusal, answer.revision(), List.of());
            }
            return (Reply.Extent) answer.reply();
        }

        private Future<Void> read(Chunk chunk, int offset, int end) {
            if (offset == end) {
                return Future.succeededFuture();
            }
            int piece = Math.min(PIECE_BYTES, end - offset);
            return Future.fromCompletionStage(config.store().read(chunk, offset, piece), context)
                    .compose(bytesRead -> bytes(Buffer.buffer(bytesRead)))
                    .compose(taken -> read(chunk, offset + piece, end));
        }
    }
}
