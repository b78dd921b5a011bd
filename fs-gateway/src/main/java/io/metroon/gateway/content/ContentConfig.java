package io.metroon.gateway.content;

import io.metroon.content.ContentStore;
import io.metroon.namespace.model.Chunk;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Where and how large content is stored.
 *
 * @param store stores the chunks
 * @param clockMillis the clock of the log
 * @param fileBytesMax largest file, in bytes
 * @param chunkLifeMillis how long a chunk is kept at least, by the log's clock, before a file or staged upload must
 *     name it; it may be kept twice as long
 * @param heapBytes memory for content, in bytes, once each for small uploads, large uploads and downloads
 * @param known whether the namespace has a chunk of this name, in use or dead. Blocks
 * @param bytesFree the room in the store. Blocks
 */
public record ContentConfig(
        ContentStore store,
        LongSupplier clockMillis,
        long fileBytesMax,
        long chunkLifeMillis,
        long heapBytes,
        Predicate<Chunk> known,
        LongSupplier bytesFree) {
    /** For a store that deletes nothing, and gives users no shares. */
    public ContentConfig(
            ContentStore store, LongSupplier clockMillis, long fileBytesMax, long chunkLifeMillis, long heapBytes) {
        this(store, clockMillis, fileBytesMax, chunkLifeMillis, heapBytes, chunk -> false, () -> Long.MAX_VALUE);
    }

    /** Default size of the largest file: 1 TiB. */
    public static final long FILE_BYTES_MAX = 1L << 40;

    /** Default life of an unused chunk: one hour. */
    public static final long CHUNK_LIFE_MILLIS = 3_600_000;

    /** Default memory: an eighth of the heap, at least two chunks. */
    public static long heapBytesByDefault() {
        return Math.max(2 * Chunk.BYTES_MAX, Runtime.getRuntime().maxMemory() / 8);
    }

    /**
     * The name of a chunk that is stored now. Blocks.
     *
     * @param salt a random number of the upload. Equal bytes of one upload make one chunk, and those of two uploads make two: one upload may be
     *     given up, or its file deleted, while the other is running
     */
    public Chunk name(byte[] hash, int length, long salt) {
        long earliest = clockMillis.getAsLong() + chunkLifeMillis;
        Chunk chunk = new Chunk(hash, length, earliest + Math.floorMod(salt - earliest, chunkLifeMillis));
        while (known.test(chunk)) {
            chunk = new Chunk(hash, length, chunk.deadlineMillis() + 1);
        }
        return chunk;
    }
}
