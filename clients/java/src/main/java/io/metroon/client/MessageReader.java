package io.metroon.client;

import com.google.protobuf.WireFormat;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Reads a message in the format of protobuf, field by field. For a page it takes half the time of the generated classes, which
 * make a string of each owner and group, although most are those of the entry before. It also spares a command that only reads the time
 * to load them: the callers use only their constants. Not thread-safe.
 *
 * <p>All methods throw an {@link UnavailableException} if the message is malformed.
 */
final class MessageReader {
    private static final VarHandle INT64 = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final byte[] bytes;
    private int at;
    private int end;
    private int type;

    MessageReader(byte[] message) {
        this(ByteBuffer.wrap(message));
    }

    /** Reads from the position of a buffer to its limit, and leaves both as they are. */
    MessageReader(ByteBuffer message) {
        bytes = message.array();
        at = message.arrayOffset() + message.position();
        end = at + message.remaining();
    }

    static UnavailableException malformed() {
        return new UnavailableException("the server sent a malformed reply");
    }

    /** The number of the next field, whose value must then be read or skipped; 0 at the end of the message. */
    int next() {
        if (at == end) {
            return 0;
        }
        int tag = (int) number();
        type = tag & 7;
        if (tag >>> 3 == 0) {
            throw malformed();
        }
        return tag >>> 3;
    }

    /** A number of variable length, or a boolean or an enum. */
    long number() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE && at < end; shift += 7) {
            byte next = bytes[at++];
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw malformed();
    }

    /** A number of eight bytes. */
    long int64() {
        return (long) INT64.get(bytes, pass(Long.BYTES));
    }

    /** Passes this many bytes and returns where they begin. */
    private int pass(long count) {
        if (count < 0 || count > end - at) {
            throw malformed();
        }
        at += (int) count;
        return at - (int) count;
    }

    /** A copy of some bytes. */
    byte[] bytes() {
        int start = pass(number());
        return Arrays.copyOfRange(bytes, start, at);
    }

    /** Some bytes, without a copy. */
    ByteBuffer slice() {
        int start = pass(number());
        return ByteBuffer.wrap(bytes, start, at - start).slice();
    }

    /** Text. Returns {@code recent} if that is the same. */
    String text(String recent) {
        int start = pass(number());
        return equals(recent, start) ? recent : new String(bytes, start, at - start, StandardCharsets.UTF_8);
    }

    /** Compares ASCII only. */
    private boolean equals(String text, int start) {
        if (text.length() != at - start) {
            return false;
        }
        for (int i = start; i < at; i++) {
            if (bytes[i] != text.charAt(i - start)) {
                return false;
            }
        }
        return true;
    }

    /** Begins to read a message within this one. Returns what {@link #leave} needs. */
    int enter() {
        int start = pass(number());
        int outer = end;
        end = at;
        at = start;
        return outer;
    }

    /** Continues after a message whose fields were all read. */
    void leave(int outer) {
        end = outer;
    }

    /** Skips the value of a field that this client doesn't know. */
    void skip() {
        switch (type) {
            case WireFormat.WIRETYPE_VARINT -> number();
            case WireFormat.WIRETYPE_FIXED64 -> pass(Long.BYTES);
            case WireFormat.WIRETYPE_LENGTH_DELIMITED -> pass(number());
            case WireFormat.WIRETYPE_FIXED32 -> pass(Integer.BYTES);
            default -> throw malformed();
        }
    }
}
