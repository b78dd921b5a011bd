package io.metroon.namespace.mapdb;

import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Sorted rows that are searched where they are, without decoding them. Immutable. Integers are big-endian.
 *
 * <pre>
 * block = height(4) rows(4) (keyStart(4) valueStart(4))* end(4) (key value)*
 * </pre>
 *
 * @param bytes mostly a part of a mapped file; its position is not used
 * @param start of the block in them
 */
record Block(ByteBuffer bytes, int start) {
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
        return bytes.getInt(start);
    }

    int rows() {
        return bytes.getInt(start + Integer.BYTES);
    }

    byte[] key(int row) {
        return field(2 * row);
    }

    byte[] value(int row) {
        return field(2 * row + 1);
    }

    /** All rows. One copy out of the mapped file takes much less time than one for each key and value. */
    List<Row> decode() {
        int count = rows();
        byte[] copy = new byte[startOf(2 * count) - start];
        bytes.get(start, copy);
        List<Row> rows = new ArrayList<>(count);
        int key = startOf(0) - start;
        for (int row = 0; row < count; row++) {
            int value = startOf(2 * row + 1) - start;
            int end = startOf(2 * row + 2) - start;
            rows.add(new Row(Arrays.copyOfRange(copy, key, value), Arrays.copyOfRange(copy, value, end)));
            key = end;
        }
        return rows;
    }

    /** A value of eight bytes. */
    long number(int row) {
        return bytes.getLong(startOf(2 * row + 1));
    }

    private byte[] field(int field) {
        int from = startOf(field);
        byte[] copy = new byte[startOf(field + 1) - from];
        bytes.get(from, copy);
        return copy;
    }

    private int startOf(int field) {
        return start + bytes.getInt(start + HEADER_BYTES + field * Integer.BYTES);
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
        int from = startOf(2 * row);
        int length = startOf(2 * row + 1) - from;
        int common = Math.min(length, key.length);
        int order = 0;
        int at = 0;
        for (; order == 0 && at + Long.BYTES <= common; at += Long.BYTES) {
            order = Long.compareUnsigned(bytes.getLong(from + at), ByteWriter.int64At(key, at));
        }
        for (; order == 0 && at < common; at++) {
            order = Byte.compareUnsigned(bytes.get(from + at), key[at]);
        }
        return order == 0 ? length - key.length : order;
    }
}
