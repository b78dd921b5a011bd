package io.metroon.gateway.http;

import com.google.protobuf.WireFormat;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Writes a protobuf message into one growing array. Unlike with the library's streams, an embedded message needs neither its length in
 * advance nor an array of its own. Not thread-safe.
 */
public final class ProtobufWriter {
    private static final VarHandle INT64 = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int TYPE_BITS = 3;
    /** A tag and a number. */
    private static final int FIELD_BYTES_MAX = 15;
    /** Up to here the array grows eightfold, so that a page of a listing is hardly copied. */
    private static final int SMALL_BYTES = 16 << 10;

    private byte[] bytes = new byte[192];
    private int length;

    /** An unsigned number or an enum. Zero is the default, and is left out. */
    public void number(int field, long value) {
        if (value != 0) {
            tag(field, WireFormat.WIRETYPE_VARINT);
            length = varint(length, value);
        }
    }

    /** False is left out. */
    public void bool(int field, boolean value) {
        number(field, value ? 1 : 0);
    }

    public void fixed64(int field, long value) {
        tag(field, WireFormat.WIRETYPE_FIXED64);
        INT64.set(bytes, length, value);
        length += Long.BYTES;
    }

    /** ASCII, which nearly all names of users are, is written without an array in between. */
    public void string(int field, String value) {
        int start = begin(field);
        room(value.length());
        int all = 0;
        for (int i = 0; i < value.length(); i++) {
            all |= value.charAt(i);
            bytes[start + i] = (byte) value.charAt(i);
        }
        if (all <= Byte.MAX_VALUE) {
            length += value.length();
        } else {
            raw(value.getBytes(StandardCharsets.UTF_8));
        }
        end(start);
    }

    public void bytes(int field, byte[] value) {
        announce(field, value.length);
        raw(value);
    }

    /** Begins a field of this many bytes, which must follow. */
    public void announce(int field, int count) {
        tag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        length = varint(length, count);
    }

    private void raw(byte[] value) {
        room(value.length);
        System.arraycopy(value, 0, bytes, length, value.length);
        length += value.length;
    }

    /** Begins an embedded message. Returns its start, for {@link #end}. */
    public int begin(int field) {
        tag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        return ++length;
    }

    /** Ends an embedded message. It is moved if its length takes more than the one byte that was left for it. */
    public void end(int start) {
        int size = length - start;
        if (size > Byte.MAX_VALUE) {
            int more = (Integer.SIZE - 1 - Integer.numberOfLeadingZeros(size)) / 7;
            room(more);
            System.arraycopy(bytes, start, bytes, start + more, size);
            length += more;
        }
        varint(start - 1, size);
    }

    public int length() {
        return length;
    }

    public byte[] toBytes() {
        return Arrays.copyOf(bytes, length);
    }

    /** Writes a tag, and makes room for a number after it. */
    private void tag(int field, int type) {
        room(FIELD_BYTES_MAX);
        length = varint(length, field << TYPE_BITS | type);
    }

    /** Returns the position after the number. */
    private int varint(int position, long value) {
        bytes[position] = (byte) value;
        return (value & ~0x7FL) == 0 ? position + 1 : longVarint(position, value);
    }

    /** A method of its own, so that the usual case is small enough to be inlined. */
    private int longVarint(int position, long value) {
        int at = position;
        long rest = value;
        for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
            bytes[at++] = (byte) (rest | 0x80);
        }
        bytes[at] = (byte) rest;
        return at + 1;
    }

    private void room(int more) {
        if (more > bytes.length - length) {
            grow(more);
        }
    }

    private void grow(int more) {
        bytes = Arrays.copyOf(bytes, Math.max(length + more, bytes.length * (bytes.length < SMALL_BYTES ? 8 : 2)));
    }
}
