package io.metroon.namespace.mapdb;

import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.run.Row;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;

/**
 * Sorted rows that are searched where they are, without decoding them. Immutable. Integers are big-endian.
 *
 * <pre>
 * block = height(4) rows(4) (keyStart(4) valueStart(4))* end(4) (key value)*
 * </pre>
 *
 * @param bytes of this block alone
 */
record Block(byte[] bytes) {
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final int HEADER_BYTES = 2 * Integer.BYTES;
    private static final int OFFSETS_BYTES = 2 * Integer.BYTES;

    /** The bytes that a row takes. */
    static int bytesOf(Row row) {
        return OFFSETS_BYTES + row.key().length + row.value().length;
    }

    static byte[] encode(int height, List<Row> rows) {
        int bytes = HEADER_BYTES
                + Integer.BYTES
                + rows.stream().mapToInt(Block::bytesOf).sum();
        ByteBuffer block = ByteBuffer.allocate(bytes).putInt(height).putInt(rows.size());
        int at = HEADER_BYTES + rows.size() * OFFSETS_BYTES + Integer.BYTES;
        for (Row row : rows) {
            block.putInt(at).put(at, row.key());
            at += row.key().length;
            block.putInt(at).put(at, row.value());
            at += row.value().length;
        }
        return block.putInt(at).array();
    }

    /** The levels of blocks below this one. */
    int height() {
        return (int) INT.get(bytes, 0);
    }

    int rows() {
        return (int) INT.get(bytes, Integer.BYTES);
    }

    byte[] key(int row) {
        return field(2 * row);
    }

    byte[] value(int row) {
        return field(2 * row + 1);
    }

    private byte[] field(int field) {
        return Arrays.copyOfRange(bytes, startOf(field), startOf(field + 1));
    }

    private int startOf(int field) {
        return (int) INT.get(bytes, HEADER_BYTES + field * Integer.BYTES);
    }

    /** The first row whose key is not below this one; {@link #rows} if there is none. */
    int ceiling(byte[] key) {
        int low = 0;
        int high = rows();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (compare(middle, key) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Compares the key of a row with another one, as unsigned bytes. */
    int compare(int row, byte[] key) {
        // For short keys this is faster than Arrays.compareUnsigned.
        int from = startOf(2 * row);
        int length = startOf(2 * row + 1) - from;
        int common = Math.min(length, key.length);
        int order = 0;
        int at = 0;
        for (; order == 0 && at + Long.BYTES <= common; at += Long.BYTES) {
            order = Long.compareUnsigned(ByteWriter.int64At(bytes, from + at), ByteWriter.int64At(key, at));
        }
        for (; order == 0 && at < common; at++) {
            order = Byte.compareUnsigned(bytes[from + at], key[at]);
        }
        return order == 0 ? length - key.length : order;
    }
}
