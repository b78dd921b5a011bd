package io.metroon.namespace.model;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import java.util.Arrays;

/** Consecutive bytes of a file. What no piece covers is a hole, and reads as zeros. */
public sealed interface Piece {
    /** Its offset in the file. */
    long start();

    /** In bytes, at least 1. */
    int length();

    /** The offset after its last byte. */
    default long end() {
        return start() + length();
    }

    /** The part of it between two offsets of the file, which must overlap it. */
    default Piece within(long from, long to) {
        long first = Math.max(from, start());
        int skipped = (int) (first - start());
        int length = (int) (Math.min(to, end()) - first);
        if (length == length()) {
            return this;
        }
        return this instanceof Slice slice
                ? new Slice(first, length, slice.chunk(), slice.chunkOffset() + skipped)
                : new Bytes(first, Arrays.copyOfRange(((Bytes) this).bytes(), skipped, skipped + length));
    }

    /** Writes it into a row. */
    default void write(ByteWriter out) {
        out.bool(this instanceof Slice).varint(start()).varint(length());
        if (this instanceof Slice slice) {
            slice.chunk().write(out);
            out.varint(slice.chunkOffset());
        } else {
            out.raw(((Bytes) this).bytes());
        }
    }

    static Piece read(ByteReader in) {
        boolean slice = in.bool();
        long start = in.varint();
        int length = (int) in.varint();
        return slice ? new Slice(start, length, Chunk.read(in), (int) in.varint()) : new Bytes(start, in.raw(length));
    }

    /** Bytes that the namespace keeps itself. Don't change the array. */
    record Bytes(long start, byte[] bytes) implements Piece {
        @Override
        public int length() {
            return bytes.length;
        }
    }

    /** A part of a chunk, from {@code chunkOffset} on. */
    record Slice(long start, int length, Chunk chunk, int chunkOffset) implements Piece {
        /** A whole chunk. */
        public Slice(long start, Chunk chunk) {
            this(start, chunk.length(), chunk, 0);
        }
    }
}
