package io.metroon.node.backup;

import io.metroon.content.ContentStore;
import io.metroon.namespace.model.Chunk;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Writes the content section of a backup piece by piece, with one piece in memory at a time. For one caller at a time.
 */
public final class ContentWriter {
    private static final byte[] END = {};

    private final boolean carried;
    private final Instant keptUntil;
    private final Iterator<Chunk> held;
    private final ContentStore store;
    private @Nullable Chunk chunk;
    private int offset;
    private long chunks;
    private long bytes;
    private boolean begun;
    private boolean ended;

    private ContentWriter(boolean carried, Instant keptUntil, Iterator<Chunk> held, ContentStore store) {
        this.carried = carried;
        this.keptUntil = keptUntil;
        this.held = held;
        this.store = store;
    }

    /** A section with these chunks, in order of hash and deadline. */
    public static ContentWriter carrying(Iterator<Chunk> held, ContentStore store) {
        return new ContentWriter(true, Instant.EPOCH, held, store);
    }

    /** A section without chunks, for a backup that only refers to them. The cluster keeps them until a time; 1970 for no promise. */
    public static ContentWriter referring(ContentStore store, Instant keptUntil) {
        return new ContentWriter(false, keptUntil, Collections.emptyIterator(), store);
    }

    /**
     * The next bytes, at most 1 MiB; none at the end. Fails when a chunk has no intact copy.
     *
     * @throws IOException when the list of chunks can't be read
     */
    public CompletionStage<byte[]> next() throws IOException {
        Chunk current = chunk;
        if (current != null) {
            return nextOf(current);
        }
        return CompletableFuture.completedFuture(nextPart());
    }

    private byte[] nextPart() {
        if (!begun) {
            begun = true;
            return ContentSection.head(carried, keptUntil);
        }
        if (held.hasNext()) {
            Chunk next = held.next();
            chunk = next;
            offset = 0;
            return ContentSection.recordHead(next);
        }
        byte[] last = ended ? END : ContentSection.trailer(chunks, bytes);
        ended = true;
        return last;
    }

    private CompletionStage<byte[]> nextOf(Chunk current) {
        int length = Math.min(ContentStore.READ_BYTES_MAX, current.length() - offset);
        CompletionStage<byte[]> piece = store.read(current, offset, length);
        offset += length;
        if (offset == current.length()) {
            chunk = null;
            chunks++;
            bytes += current.length();
        }
        return piece;
    }
}
