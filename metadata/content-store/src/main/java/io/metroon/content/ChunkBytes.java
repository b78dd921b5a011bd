package io.metroon.content;

import io.metroon.namespace.model.Chunk;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The bytes of a chunk, in the arrays in which they arrived. One array for all would cost a copy. It would also be allocated in the old
 * generation, so that each upload makes the garbage collector mark the heap. Nobody may change the arrays. Thread-safe.
 */
public final class ChunkBytes {

    private volatile List<byte[]> parts;

    private ChunkBytes(List<byte[]> parts) {
        this.parts = List.copyOf(parts);
    }

    public static ChunkBytes of(byte[] bytes) {
        return new ChunkBytes(List.of(bytes));
    }

    public List<byte[]> parts() {
        return parts;
    }

    public int length() {
        return parts.stream().mapToInt(part -> part.length).sum();
    }

    /** All bytes in one array. That replaces the parts, since an upload has reserved the heap for its chunk only once. */
    public synchronized byte[] toArray() {
        if (parts.size() != 1) {
            ByteBuffer all = ByteBuffer.allocate(length());
            parts.forEach(all::put);
            parts = List.of(all.array());
        }
        return parts.get(0);
    }

    /** Collects the pieces of a chunk, of any size. It keeps at most a fiftieth more heap than a full chunk. Not thread-safe. */
    public static final class Builder {

        /** Each array has a header. */
        private static final int PART_BYTES_MIN = 4 << 10;

        /** A young collection copies the small arrays that are alive, so they lengthen its pause. This is enough for one fast upload. */
        private static final long YOUNG_BYTES_MAX = 4L * Chunk.BYTES_MAX;

        /** After so many bytes, a chunk of unknown length is expected to become full. */
        private static final int LONG_BYTES_MIN = 256 << 10;

        private final List<byte[]> parts = new ArrayList<>();

        private int expected;
        private boolean isOneOfMany;
        private ByteBuffer joined = ByteBuffer.allocate(0);
        private int length;

        /**
         * Tells how long the chunk will probably be; 0 if that is unknown. If many others are on the heap, its pieces are joined after all.
         *
         * @param reservedBytes for all chunks that are arriving, also this one
         */
        public Builder expect(int bytes, long reservedBytes) {
            expected = bytes;
            isOneOfMany = reservedBytes > YOUNG_BYTES_MAX;
            return this;
        }

        public int length() {
            return length;
        }

        /** Appends the remaining bytes of a buffer. If they are a whole array, that may be kept. */
        public void add(ByteBuffer piece) {
            int bytes = piece.remaining();
            if (bytes <= joined.remaining()) {
                joined.put(piece);
            } else {
                endJoined();
                if (bytes >= nextPartBytes()
                        && piece.hasArray()
                        && piece.arrayOffset() == 0
                        && piece.array().length == bytes) {
                    parts.add(piece.array());
                } else {
                    joined = ByteBuffer.allocate(Math.max(bytes, nextPartBytes()))
                            .put(piece);
                }
            }
            length += bytes;
        }

        /** Shorter pieces are joined into an array of this length. */
        private int nextPartBytes() {
            int end = length < Math.max(expected, LONG_BYTES_MIN) ? expected : Chunk.BYTES_MAX;
            return Math.max(PART_BYTES_MIN, isOneOfMany ? end - length : 0);
        }

        private void endJoined() {
            if (joined.position() > 0) {
                parts.add(joined.hasRemaining() ? Arrays.copyOf(joined.array(), joined.position()) : joined.array());
                joined = ByteBuffer.allocate(0);
            }
        }

        /** Takes out all bytes. */
        public ChunkBytes take() {
            endJoined();
            ChunkBytes taken = new ChunkBytes(parts);
            parts.clear();
            length = 0;
            return taken;
        }
    }
}
