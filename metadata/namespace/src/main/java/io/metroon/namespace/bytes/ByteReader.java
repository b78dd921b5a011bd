package io.metroon.namespace.bytes;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Reads what {@link ByteWriter} wrote. Throws {@link IndexOutOfBoundsException} at the end of the bytes. */
public final class ByteReader {
    private final byte[] bytes;
    private int position;

    public ByteReader(byte[] bytes, int position) {
        this.bytes = bytes;
        this.position = position;
    }

    public int int8() {
        return bytes[position++] & 0xFF;
    }

    public boolean bool() {
        return int8() != 0;
    }

    public int int16() {
        return (int8() << 8) | int8();
    }

    public int int32() {
        return (int16() << 16) | int16();
    }

    public long int64() {
        long value = ByteWriter.int64At(bytes, position);
        position += 8;
        return value;
    }

    public long varint() {
        long value = 0;
        int shift = 0;
        int next = int8();
        while (next > 0x7F) {
            value |= (next & 0x7FL) << shift;
            shift += 7;
            next = int8();
        }
        return value | ((long) next << shift);
    }

    public byte[] raw(int count) {
        if (count < 0 || count > bytes.length - position) {
            throw new IndexOutOfBoundsException(count + " bytes at " + position + " of " + bytes.length);
        }
        position += count;
        return Arrays.copyOfRange(bytes, position - count, position);
    }

    public byte[] bytes() {
        return raw(int32());
    }

    public byte @Nullable [] optionalBytes() {
        return bool() ? bytes() : null;
    }

    public String string() {
        int count = int16();
        String text = new String(bytes, position, count, StandardCharsets.UTF_8);
        position += count;
        return text;
    }

    /** A string that is probably this one; then no new one is made. */
    public String string(String likely) {
        int start = position;
        boolean same = int16() == likely.length();
        for (int i = 0; same && i < likely.length(); i++) {
            // A byte that is not ASCII is negative, and equals no character.
            same = bytes[position++] == likely.charAt(i);
        }
        if (same) {
            return likely;
        }
        position = start;
        return string();
    }

    public @Nullable String optionalString() {
        return bool() ? string() : null;
    }

    /** The remaining bytes. */
    public byte[] rest() {
        return raw(bytes.length - position);
    }

    public boolean atEnd() {
        return position == bytes.length;
    }
}
