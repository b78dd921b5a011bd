package io.metroon.content;

import io.metroon.content.ContentStore.Holdings;
import io.metroon.namespace.model.Chunk;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the chunks in use whose hashes start with a given byte, in order of hash and deadline. Fetches them in
 * pages. Not thread-safe.
 */
public final class HeldChunks {
    private static final int AT_ONCE = 1_024;

    private final int firstByte;
    private final Holdings holdings;
    private List<Chunk> held = List.of();
    private Chunk last;
    private int index;
    private boolean ended;

    /** Starts before the first chunk. */
    public HeldChunks(int firstByte, Holdings holdings) {
        this.firstByte = firstByte;
        this.holdings = holdings;
        byte[] hash = new byte[32];
        hash[0] = (byte) firstByte;
        last = new Chunk(hash, 1, 0);
    }

    /** Returns the next chunk without moving on; null at the end. */
    public @Nullable Chunk peek() {
        if (index == held.size() && !ended) {
            held = holdings.held(last, AT_ONCE);
            index = 0;
        }
        ended |= held.isEmpty() || (held.get(index).hash()[0] & 0xFF) != firstByte;
        return ended ? null : held.get(index);
    }

    /** Returns the next chunk and moves on; null at the end. */
    public @Nullable Chunk next() {
        Chunk next = peek();
        if (next != null) {
            last = next;
            index++;
        }
        return next;
    }
}
