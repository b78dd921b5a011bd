package io.metroon.gateway.http;

import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;
import java.nio.ByteBuffer;

/** Buffers over existing arrays. {@link Buffer#buffer(byte[])} copies, which large content can't afford at every step. */
public final class Buffers {
    private Buffers() {}

    /** A buffer of these bytes, which must not change afterwards. */
    public static Buffer wrap(byte[] bytes) {
        return BufferInternal.buffer(Unpooled.wrappedBuffer(bytes));
    }

    /** The same for a part of the bytes. */
    public static Buffer wrap(byte[] bytes, int from, int length) {
        return BufferInternal.buffer(Unpooled.wrappedBuffer(bytes, from, length));
    }

    /** The same for several arrays, one after the other. */
    public static Buffer join(byte[]... parts) {
        return BufferInternal.buffer(Unpooled.wrappedBuffer(parts));
    }

    /** The bytes of a buffer, without a copy. Don't change them. */
    public static ByteBuffer view(Buffer bytes) {
        return ((BufferInternal) bytes).getByteBuf().nioBuffer();
    }
}
