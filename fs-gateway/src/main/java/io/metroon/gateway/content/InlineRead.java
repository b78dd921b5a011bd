package io.metroon.gateway.content;

import io.metroon.gateway.http.BodyOutput;
import io.metroon.namespace.model.Stat;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;

/**
 * Content that came with the service's reply.
 *
 * @param bytes the content
 */
record InlineRead(Stat stat, long revision, Buffer bytes) implements ContentRead {
    @Override
    public Future<Void> writeTo(BodyOutput out, long first, long length) {
        return out.write(bytes.slice((int) first, (int) (first + length)));
    }

    @Override
    public Future<Buffer> bytes(long first, int length) {
        return Future.succeededFuture(bytes.slice((int) first, (int) first + length));
    }
}
