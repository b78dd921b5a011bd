package io.metroon.gateway.rest;

import io.metroon.gateway.http.AsyncLoop;
import io.metroon.gateway.http.BodyOutput;
import io.metroon.gateway.http.Buffers;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Reply;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;

/**
 * The body of a page. Long ones are sent in pieces: the namespace may keep their entries for many responses, and a slow client has
 * only one piece for itself.
 */
final class PageBody implements Response.Source {
    private static final int PIECE_BYTES = 128 << 10;

    private final Buffer head;
    private final byte[] entries;
    private final Buffer end;
    private int sent;

    private PageBody(Buffer head, byte[] entries, Buffer end) {
        this.head = head;
        this.entries = entries;
        this.end = end;
    }

    /** A response with a page. */
    static Response response(Format format, Reply.EncodedPage page) {
        PageBody body = new PageBody(format.head(page), page.entries(), format.end(page));
        long length = (long) body.head.length() + body.entries.length + body.end.length();
        return length <= PIECE_BYTES
                ? Response.whole(Response.OK, format.mediaType(), body.whole())
                : Response.measured(Response.OK, format.mediaType(), length, body);
    }

    private Buffer whole() {
        return Buffers.join(head.getBytes(), entries, end.getBytes());
    }

    @Override
    public Future<Void> writeTo(BodyOutput out) {
        return out.write(head)
                .compose(written -> AsyncLoop.whileTrue(() -> writePiece(out)))
                .compose(written -> out.write(end));
    }

    /** Writes the next piece; false after the last. */
    private Future<Boolean> writePiece(BodyOutput out) {
        int length = Math.min(PIECE_BYTES, entries.length - sent);
        Buffer piece = Buffers.wrap(entries, sent, length);
        sent += length;
        return out.write(piece).map(written -> sent < entries.length);
    }
}
