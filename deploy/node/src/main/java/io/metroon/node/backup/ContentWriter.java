package io.metroon.node.backup;

import io.metroon.content.ContentStore;
import io.metroon.content.ContentStoreException;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.node.damage.LossReport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Collections;
import java.util.Iterator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the content section of a backup piece by piece, with one chunk in memory at a time: it must know that all
 * of a chunk can be read before it begins the record. For one caller at a time.
 */
public final class ContentWriter {
    private static final byte[] END = {};
    private static final int PIECE_BYTES = 1 << 20;

    private final boolean carried;
    private final Instant keptUntil;
    private final Iterator<Chunk> held;
    private final ContentStore store;
    private @Nullable Supplier<NamespaceState> names;
    private @Nullable LossReport losses;

    /** Of the chunk whose record is being written. */
    private ByteBuffer rest = ByteBuffer.wrap(END);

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

    /** Lets it leave out lost chunks, and name their files by the newest state. */
    public ContentWriter skippingLost(Supplier<NamespaceState> newest) {
        names = newest;
        return this;
    }

    /**
     * The next bytes, at most 1 MiB; none at the end. Blocks.
     *
     * @throws IOException when the list of chunks can't be read, or a chunk that isn't skipped
     */
    public byte[] next() throws IOException {
        if (rest.hasRemaining()) {
            byte[] piece = new byte[Math.min(PIECE_BYTES, rest.remaining())];
            rest.get(piece);
            return piece;
        }
        if (!begun) {
            begun = true;
            return ContentSection.head(carried, keptUntil);
        }
        if (!held.hasNext()) {
            return ended ? END : end();
        }
        return read(held.next());
    }

    /** Returns the head of the chunk's record, or a gap. A single record with the wrong hash would make the whole backup unreadable. */
    private byte[] read(Chunk chunk) throws IOException {
        rest = ByteBuffer.wrap(END);
        try {
            rest = ByteBuffer.wrap(store.readWhole(chunk));
        } catch (ContentStoreException e) {
            if (names == null || !e.isLoss()) {
                throw e;
            }
            losses = losses == null ? new LossReport(names.get()) : losses;
            losses.add(chunk);
            return ContentSection.gap(chunk);
        }
        chunks++;
        bytes += chunk.length();
        return ContentSection.recordHead(chunk);
    }

    private byte[] end() {
        if (losses != null && losses.search()) {
            // The search may take longer than a client waits for a byte.
            return ContentSection.filler();
        }
        ended = true;
        return losses == null
                ? ContentSection.trailer(chunks, bytes)
                : ContentSection.incompleteEnd(losses.encode(), chunks, bytes);
    }
}
