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
import io.metroon.namespace.model.Piece;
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
        private Reply.Extent known = new Reply.Extent(List.of(), 0);
        private int index;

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
            if (at >= known.end()) {
                return extent().map(true);
            }
            long data = index == known.pieces().size()
                    ? known.end()
                    : known.pieces().get(index).start();
            if (at < data) {
                int zeros = (int) Math.min(PIECE_BYTES, data - at);
                at += zeros;
                return bytes(Buffer.buffer(new byte[zeros])).map(true);
            }
            Piece piece = known.pieces().get(index++);
            at = piece.end();
            if (!(piece instanceof Piece.Slice slice)) {
                return bytes(Buffer.buffer(((Piece.Bytes) piece).bytes())).map(true);
            }
            Chunk chunk = slice.chunk();
            boolean goesOn = streamFollows && at == to && slice.length() < Chunk.BYTES_MAX;
            boolean whole = slice.length() == chunk.length() && !goesOn;
            return (whole
                            ? upload.appendChunk(chunk)
                            : read(chunk, slice.chunkOffset(), slice.chunkOffset() + slice.length()))
                    .map(true);
        }

        private Future<Void> extent() {
            Query query = new Query.GetExtent(content.number(), at, to - at, content.revision());
            ReadMode freshness = new ReadMode.AtLeast(content.revision());
            return Future.fromCompletionStage(service.query(query, freshness, TIMEOUT), context)
                    .map(answer -> {
                        known = extent(answer);
                        index = 0;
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
