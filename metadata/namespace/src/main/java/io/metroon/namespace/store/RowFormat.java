package io.metroon.namespace.store;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.bytes.UnknownFormatException;

/**
 * The header of every value in a replicated table: one byte of format, then the revision that wrote the row (8).
 */
public final class RowFormat {
    static final int FORMAT = 1;
    /** Bytes before the payload. */
    public static final int HEADER_BYTES = 9;

    private RowFormat() {}

    /** Starts a value with its header. */
    public static ByteWriter begin(long revision, int payloadBytes) {
        return new ByteWriter(HEADER_BYTES + payloadBytes).int8(FORMAT).int64(revision);
    }

    /** A value with no payload. */
    public static byte[] empty(long revision) {
        return begin(revision, 0).toBytes();
    }

    /** A value with an opaque payload. */
    public static byte[] of(long revision, byte[] payload) {
        return begin(revision, payload.length).raw(payload).toBytes();
    }

    /** The revision that wrote a value. */
    public static long revision(byte[] value) {
        return ByteWriter.int64At(value, 1);
    }

    /** A reader positioned at the payload. */
    public static ByteReader payload(byte[] value) {
        UnknownFormatException.requireFormat("row", value[0], FORMAT);
        return new ByteReader(value, HEADER_BYTES);
    }
}
