package io.metroon.client;

import java.nio.ByteBuffer;

/**
 * A part of a file; see {@link Operation.Read}.
 *
 * @param stat the file at the revision of these bytes
 * @param buffer has them from its position to its limit, holes as zeros. It has an array, and belongs to the caller
 */
public record Bytes(Stat stat, ByteBuffer buffer) implements Result {
    /** A copy of the bytes. */
    public byte[] toArray() {
        byte[] copy = new byte[buffer.remaining()];
        buffer.get(buffer.position(), copy);
        return copy;
    }
}
