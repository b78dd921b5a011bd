package io.metroon.gateway.http;

import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;

/** Buffers over existing arrays. {@link Buffer#buffer(byte[])} copies, which large content can't afford at every step. */
public final class Buffers {
    private Buffers() {}

    /** A buffer of these bytes, which must not change afterwards. */
    public static Buffer wrap(byte[] bytes) {
        return BufferInternal.buffer(Unpooled.wrappedBuffer(bytes));
    }
}
