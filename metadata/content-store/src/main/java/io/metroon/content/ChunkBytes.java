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

    /** Collects the pieces of a chunk, of any size. It takes at most a fiftieth more heap than a full chunk. Not thread-safe. */
    public static final class Builder {

        /** Each array has a header. */
        private static final int PART_BYTES_MIN = 4 << 10;

        /** A young collection copies the small arrays that are alive, so they lengthen its pause. This is enough for one fast upload. */
        private static final long YOUNG_BYTES_MAX = 4L * Chunk.BYTES_MAX;

        private final List<byte[]> parts = new ArrayList<>();

        /** Pieces below this length are joined into arrays of this length. */
        private int joinedBytes = PART_BYTES_MIN;

        private ByteBuffer joined = ByteBuffer.allocate(0);
        private int length;

        /**
         * Tells how long the chunk will probably be. If many others are on the heap, it gets one array after all.
         *
         * @param reservedBytes for all chunks that are arriving, also this one
         */
        public Builder expect(int bytes, long reservedBytes) {
            joinedBytes = reservedBytes > YOUNG_BYTES_MAX ? Math.max(PART_BYTES_MIN, bytes) : PART_BYTES_MIN;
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
                if (bytes >= joinedBytes && piece.hasArray() && piece.array().length == bytes) {
                    parts.add(piece.array());
                } else {
                    joined = ByteBuffer.allocate(Math.max(bytes, Math.min(joinedBytes, Chunk.BYTES_MAX - length)))
                            .put(piece);
                }
            }
            length += bytes;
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
