package io.metroon.node.backup;

import io.metroon.content.ContentStore;
import io.metroon.content.ContentStoreException;
import io.metroon.content.Transfers;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.node.damage.LossReport;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the content section of a backup piece by piece, with one chunk in memory at a time: it must know that all
 * of a chunk can be read before it begins the record. For one caller at a time.
 */
public final class ContentWriter {
    private static final byte[] END = {};

    private final boolean carried;
    private final Instant keptUntil;
    private final Iterator<Chunk> held;
    private final ContentStore store;
    private final Deque<byte[]> pieces = new ArrayDeque<>();
    private @Nullable Supplier<NamespaceState> names;
    private @Nullable LossReport losses;

    /** Noted by the next call, since a thread of the store must not read the namespace. */
    private @Nullable Chunk skipped;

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
     * The next bytes, at most 1 MiB; none at the end. Fails when a chunk can't be read and isn't skipped.
     *
     * @throws IOException when the list of chunks can't be read
     */
    public CompletionStage<byte[]> next() throws IOException {
        if (skipped != null) {
            losses = losses == null
                    ? new LossReport(Objects.requireNonNull(names).get())
                    : losses;
            losses.add(skipped);
            skipped = null;
        }
        if (!pieces.isEmpty()) {
            return CompletableFuture.completedFuture(pieces.remove());
        }
        if (!begun) {
            begun = true;
            return CompletableFuture.completedFuture(ContentSection.head(carried, keptUntil));
        }
        if (!held.hasNext()) {
            return CompletableFuture.completedFuture(ended ? END : end());
        }
        Chunk chunk = held.next();
        return read(chunk, 0).exceptionallyCompose(failure -> skip(chunk, Transfers.failure(failure)));
    }

    /** Reads the rest of a chunk, and returns the head of its record. */
    private CompletionStage<byte[]> read(Chunk chunk, int offset) {
        if (offset == chunk.length()) {
            chunks++;
            bytes += chunk.length();
            return CompletableFuture.completedFuture(ContentSection.recordHead(chunk));
        }
        return store.read(chunk, offset, Math.min(ContentStore.READ_BYTES_MAX, chunk.length() - offset))
                .thenCompose(piece -> {
                    pieces.add(piece);
                    return read(chunk, offset + piece.length);
                });
    }

    private CompletionStage<byte[]> skip(Chunk chunk, ContentStoreException failure) {
        pieces.clear();
        if (names == null || !failure.isLoss()) {
            return CompletableFuture.failedFuture(failure);
        }
        skipped = chunk;
        return CompletableFuture.completedFuture(ContentSection.gap(chunk));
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
