package io.metroon.gateway.content;

import io.metroon.gateway.http.BodyOutput;
import io.metroon.namespace.model.Stat;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;

/**
 * The content of a file at one revision. It can be read several times, in whole or in part, on the event loop that
 * requested it. There is nothing to close.
 */
public interface ContentRead {
    /** Attributes of the file at the same revision. */
    Stat stat();

    /** The revision that was read. */
    long revision();

    /**
     * Writes a range of bytes, as fast as the client takes them and with little in memory, without ending the response.
     * If the future fails, fewer bytes were written, and the response must be aborted.
     *
     * @param first offset of the first byte, 0 to the size
     * @param length number of bytes, within the size
     */
    Future<Void> writeTo(BodyOutput out, long first, long length);

    /** A range of bytes within the size, in memory that the caller has charged. */
    Future<Buffer> bytes(long first, int length);
}
