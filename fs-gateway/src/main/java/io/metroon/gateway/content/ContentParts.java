package io.metroon.gateway.content;

import io.metroon.gateway.content.ContentWrite.Part;
import io.metroon.gateway.http.AsyncLoop;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.Piece;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Appends parts of existing files to an upload. Whole chunks are reused by name. Other parts are read and appended as
 * bytes: inline content, cut chunks, holes, and a short last chunk that the body continues. At most one chunk is in memory.
 * Confined to one event loop.
 */
final class ContentParts {
    private static final int PIECE_BYTES = 1 << 20;

    private final ChunkUpload upload;
    private final Iterator<Part> parts;
    private final boolean continued;

    /** Parts for an upload; {@code continued} if the request's body follows them. */
    ContentParts(ChunkUpload upload, List<Part> parts, boolean continued) {
        this.upload = upload;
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
                        ? new InPieces(chunked, part, continued && !parts.hasNext()).take()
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

    /** A part of a file in pieces. */
    private final class InPieces {
        private final Pieces pieces;
        private final long to;
        private final boolean streamFollows;
        private long at;

        InPieces(ChunkedRead content, Part part, boolean streamFollows) {
            this.streamFollows = streamFollows;
            pieces = content.pieces(part.to());
            at = part.from();
            to = part.to();
        }

        Future<Void> take() {
            return AsyncLoop.whileTrue(() -> at == to || upload.isDone()
                    ? Future.succeededFuture(false)
                    : pieces.at(at).compose(this::take).map(true));
        }

        private Future<Void> take(Optional<Piece> next) {
            if (next.orElse(null) instanceof Piece.Slice slice
                    && slice.start() == at
                    && slice.length() == slice.chunk().length()) {
                boolean goesOn = streamFollows && slice.end() == to && slice.length() < Chunk.BYTES_MAX;
                if (!goesOn) {
                    at = slice.end();
                    return upload.appendChunk(slice.chunk());
                }
            }
            // Only up to the end of a slice: a whole chunk may follow.
            long length = next.orElse(null) instanceof Piece.Slice slice ? slice.end() - at : PIECE_BYTES;
            return pieces.read(at, (int) Math.min(PIECE_BYTES, length)).compose(read -> {
                at += read.length;
                return bytes(Buffer.buffer(read));
            });
        }
    }
}
