package io.metroon.embedded;

import io.metroon.content.ContentStore;
import io.metroon.content.ContentStoreException;
import io.metroon.namespace.model.Chunk;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Chunks on the heap, up to a number of bytes. It keeps them all, so maintenance has nothing to do. Thread-safe. */
final class MemoryContentStore implements ContentStore {
    private final Map<String, byte[]> chunks = new HashMap<>();
    private long freeBytes;

    MemoryContentStore(long bytesMax) {
        freeBytes = bytesMax;
    }

    /** Equal bytes are kept once. */
    private static String key(Chunk chunk) {
        return HexFormat.of().formatHex(chunk.hash());
    }

    synchronized long freeBytes() {
        return freeBytes;
    }

    @Override
    public synchronized CompletionStage<Void> put(Chunk chunk, byte[] bytes) {
        if (!chunks.containsKey(key(chunk))) {
            if (bytes.length > freeBytes) {
                return CompletableFuture.failedFuture(new ContentStoreException(
                        ContentStoreException.Kind.NO_SPACE,
                        "the in-memory node is full: start a new one, or raise -Xmx"));
            }
            chunks.put(key(chunk), bytes);
            freeBytes -= bytes.length;
        }
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public synchronized CompletionStage<byte[]> read(Chunk chunk, int offset, int length) {
        byte[] bytes = chunks.get(key(chunk));
        return bytes == null
                ? CompletableFuture.failedFuture(new ContentStoreException(
                        ContentStoreException.Kind.MISSING, "there is no chunk " + chunk.name()))
                : CompletableFuture.completedFuture(Arrays.copyOfRange(bytes, offset, offset + length));
    }

    @Override
    public Sweep sweep(int firstByte, Holdings holdings) {
        return Sweep.NONE;
    }

    @Override
    public Scrub scrub(int firstByte, Holdings holdings, Pace pace) {
        return Scrub.NONE;
    }

    @Override
    public synchronized void close() {
        chunks.clear();
    }
}
