package io.metroon.namespace.bytes;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Encodes keys, rows and replies: integers are big-endian, strings are UTF-8 with their length in front. Equal values
 * give equal bytes. Not thread-safe.
 */
public final class ByteWriter {
    private static final VarHandle INT32 = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INT64 = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private byte[] buffer;
    private int length;

    public ByteWriter(int capacity) {
        buffer = new byte[capacity];
    }

    /** A key that consists of one number. */
    public static byte[] key(long number) {
        return new ByteWriter(8).int64(number).toBytes();
    }

    /** Reads an int64 at an offset. */
    public static long int64At(byte[] bytes, int offset) {
        return (long) INT64.get(bytes, offset);
    }

    public ByteWriter int8(int value) {
        room(1);
        buffer[length++] = (byte) value;
        return this;
    }

    public ByteWriter bool(boolean value) {
        return int8(value ? 1 : 0);
    }

    public ByteWriter int16(int value) {
        room(2);
        buffer[length++] = (byte) (value >> 8);
        buffer[length++] = (byte) value;
        return this;
    }

    public ByteWriter int32(int value) {
        room(4);
        INT32.set(buffer, length, value);
        length += 4;
        return this;
    }

    public ByteWriter int64(long value) {
        room(8);
        INT64.set(buffer, length, value);
        length += 8;
        return this;
    }

    /** Writes an unsigned number as 1 to 10 bytes of 7 bits each, the lowest first (LEB128). */
    public ByteWriter varint(long value) {
        room(10);
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            buffer[length++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        buffer[length++] = (byte) rest;
        return this;
    }

    /** Writes the bytes without their length. */
    public ByteWriter raw(byte[] bytes) {
        room(bytes.length);
        System.arraycopy(bytes, 0, buffer, length, bytes.length);
        length += bytes.length;
        return this;
    }

    /** Writes the length, then the bytes. */
    public ByteWriter bytes(byte[] bytes) {
        return int32(bytes.length).raw(bytes);
    }

    public ByteWriter optionalBytes(byte @Nullable [] bytes) {
        return bytes == null ? bool(false) : bool(true).bytes(bytes);
    }

    /** Writes the length, then the text in UTF-8, at most 65,535 bytes. */
    public ByteWriter string(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return int16(bytes.length).raw(bytes);
    }

    public ByteWriter optionalString(@Nullable String text) {
        return text == null ? bool(false) : bool(true).string(text);
    }

    public byte[] toBytes() {
        return length == buffer.length ? buffer : Arrays.copyOf(buffer, length);
    }

    private void room(int more) {
        if (buffer.length - length < more) {
            buffer = Arrays.copyOf(buffer, Math.max(buffer.length * 2, length + more));
        }
    }
}
