package io.metroon.namespace.run;

import io.metroon.namespace.bytes.ByteWriter;

/**
 * One row of a table. The arrays are shared: don't change them. Don't compare rows with {@code equals}.
 *
 * @param key 1 byte or more
 * @param value any bytes
 */
public record Row(byte[] key, byte[] value) {
    /** The number at an offset of the key. */
    public long keyNumber(int offset) {
        return ByteWriter.int64At(key, offset);
    }

    /** The number with which the key ends. */
    public long lastKeyNumber() {
        return keyNumber(key.length - Long.BYTES);
    }
}
