package io.metroon.namespace.query;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.tree.Checks;
import java.util.Base64;

/**
 * Where the next page of a listing starts. Opaque to callers: text of {@code A-Z a-z 0-9 - _}.
 *
 * @param revision of the whole listing
 * @param directory inode of the listed directory
 * @param after the last name of the previous page
 */
record Cursor(long revision, long directory, byte[] after) {
    private static final int FORMAT = 1;
    private static final int BYTES_MIN = 18;

    String encode() {
        byte[] bytes = new ByteWriter(17 + after.length)
                .int8(FORMAT)
                .int64(revision)
                .int64(directory)
                .raw(after)
                .toBytes();
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /**
     * Parses a cursor.
     *
     * @throws RefusedException EINVAL for anything that {@link #encode} didn't write
     */
    static Cursor decode(String text) {
        byte[] bytes = bytes(text);
        if (bytes.length < BYTES_MIN || bytes[0] != FORMAT) {
            throw Checks.invalid("invalid cursor; list again without one");
        }
        ByteReader in = new ByteReader(bytes, 1);
        return new Cursor(in.int64(), in.int64(), in.rest());
    }

    private static byte[] bytes(String text) {
        try {
            return Base64.getUrlDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw Checks.invalid("invalid cursor; list again without one");
        }
    }
}
