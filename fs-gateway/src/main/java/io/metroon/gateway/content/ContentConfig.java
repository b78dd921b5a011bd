package io.metroon.gateway.content;

import io.metroon.content.ContentStore;
import java.util.function.LongSupplier;

/**
 * Where and how large content is stored.
 *
 * @param store stores the chunks
 * @param clockMillis the clock of the log
 * @param fileBytesMax largest file, in bytes
 * @param chunkLifeMillis how long a chunk is kept at least, by the log's clock, before a file or staged upload must
 *     name it; it may be kept twice as long
 * @param heapBytes memory for content, in bytes, once for uploads and once for downloads
 * @param deadlineFloor the earliest deadline that the namespace accepts
 */
public record ContentConfig(
        ContentStore store,
        LongSupplier clockMillis,
        long fileBytesMax,
        long chunkLifeMillis,
        long heapBytes,
        LongSupplier deadlineFloor) {
    /** For a namespace that never frees chunks early. */
    public ContentConfig(
            ContentStore store, LongSupplier clockMillis, long fileBytesMax, long chunkLifeMillis, long heapBytes) {
        this(store, clockMillis, fileBytesMax, chunkLifeMillis, heapBytes, () -> 0);
    }

    /** Default size of the largest file: 1 TiB. */
    public static final long FILE_BYTES_MAX = 1L << 40;

    /** Default life of an unused chunk: one hour. */
    public static final long CHUNK_LIFE_MILLIS = 3_600_000;

    /** Default memory: an eighth of the heap, at least two chunks. */
    public static long heapBytesByDefault() {
        return Math.max(
                2 * io.metroon.namespace.model.Chunk.BYTES_MAX,
                Runtime.getRuntime().maxMemory() / 8);
    }

    /**
     * The deadline of a chunk stored now. It is the same for a whole span of time, so that equal bytes make one chunk.
     */
    long deadlineMillis() {
        return Math.max(deadlineFloor.getAsLong(), (clockMillis.getAsLong() / chunkLifeMillis + 2) * chunkLifeMillis);
    }
}
