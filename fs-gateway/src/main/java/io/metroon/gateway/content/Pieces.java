package io.metroon.gateway.content;

import io.metroon.content.ContentStore;
import io.metroon.gateway.http.AsyncLoop;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.Piece;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Walks through the pieces of one content, which it asks the namespace for as it goes, and makes bytes of them. Offsets must not
 * decrease. Confined to one event loop.
 */
final class Pieces {
    /** Of the bytes that the namespace keeps itself, about this many are held at a time. */
    static final int INLINE_BYTES = 128 << 10;

    /** What a download may keep outside its budget, while it waits for its turn. */
    private static final int INLINE_BYTES_KEPT = 8 << 10;

    private Source source;
    private final ChunkReader chunks;
    private final long end;
    private List<Piece> known = List.of();
    private long knownEnd;
    private boolean muchInline;
    private long announcedEnd;

    /** Tells the pieces of a part of the content. */
    interface Source {
        Future<Reply.Extent> extent(long offset, long length);

        /** A source that tells where the same bytes are now. */
        default Source renewed() {
            return this;
        }
    }

    /** Reads a part of a chunk, up to {@link ContentStore#READ_BYTES_MAX}. */
    interface ChunkReader {
        Future<byte[]> read(Chunk chunk, int offset, int length);

        /** See {@link ContentStore#readAhead}. */
        void readAhead(List<Chunk> next);
    }

    /** A walk up to an offset. */
    Pieces(Source source, ChunkReader chunks, long end) {
        this.source = source;
        this.chunks = chunks;
        this.end = end;
    }

    /** Makes the pieces at an offset known, and drops those before it. */
    private Future<Void> advance(long offset) {
        if (offset < knownEnd) {
            known = from(offset, known);
            return Future.succeededFuture();
        }
        long length = muchInline ? Math.min(INLINE_BYTES, end - offset) : end - offset;
        return source.extent(offset, length).compose(extent -> {
            keep(extent);
            return advance(offset);
        });
    }

    /** Frees the bytes that the namespace keeps itself, unless they are few. The walk then asks for them again. */
    void dropInline() {
        if (known.stream()
                        .filter(Piece.Bytes.class::isInstance)
                        .mapToLong(Piece::length)
                        .sum()
                > INLINE_BYTES_KEPT) {
            known = List.of();
            knownEnd = 0;
        }
        // A view would keep the pieces that were passed.
        known = List.copyOf(known);
    }

    /** Sorted pieces without those that end before an offset. */
    static List<Piece> from(long offset, List<Piece> pieces) {
        int passed = 0;
        while (passed < pieces.size() && pieces.get(passed).end() <= offset) {
            passed++;
        }
        return passed == 0 ? pieces : pieces.subList(passed, pieces.size());
    }

    private void keep(Reply.Extent extent) {
        List<Piece> all = extent.pieces();
        int count = 0;
        long inline = 0;
        for (; count < all.size() && inline < INLINE_BYTES; count++) {
            inline += all.get(count) instanceof Piece.Bytes bytes ? bytes.length() : 0;
        }
        muchInline = inline >= INLINE_BYTES / 2;
        known = List.copyOf(all.subList(0, count));
        knownEnd = count < all.size() ? all.get(count).start() : extent.end();
    }

    /** The piece that begins at an offset or has it; absent in a hole. */
    Future<Optional<Piece>> at(long offset) {
        return advance(offset).map(there -> known.stream().findFirst().filter(piece -> piece.start() <= offset));
    }

    /** The bytes from an offset on, holes as zeros: at least one, and at most {@code lengthMax}. */
    Future<byte[]> read(long offset, int lengthMax) {
        return readKnown(offset, lengthMax).recover(failure -> readMoved(offset, lengthMax, failure));
    }

    /** A slow reader may know chunks that were packed into others, and deleted since. */
    private Future<byte[]> readMoved(long offset, int lengthMax, Throwable failure) {
        Set<Chunk> tried = chunksOf(known.stream().takeWhile(piece -> piece.start() < offset + lengthMax))
                .collect(Collectors.toSet());
        source = source.renewed();
        knownEnd = 0;
        return advance(offset)
                .transform(renewed -> renewed.failed()
                                || chunksOf(known.stream())
                                        .collect(Collectors.toSet())
                                        .containsAll(tried)
                        ? Future.failedFuture(failure)
                        : readKnown(offset, lengthMax));
    }

    static Stream<Chunk> chunksOf(Stream<Piece> pieces) {
        return pieces.filter(Piece.Slice.class::isInstance)
                .map(piece -> ((Piece.Slice) piece).chunk())
                .distinct();
    }

    /** Has the store fetch the chunks from an offset on. */
    Future<Void> readAhead(long offset) {
        return advance(offset).andThen(there -> {
            if (offset >= announcedEnd && !known.isEmpty()) {
                announcedEnd = known.get(0).end();
                chunks.readAhead(
                        chunksOf(known.stream()).limit(ContentStore.AHEAD_MAX).toList());
            }
        });
    }

    private Future<byte[]> readKnown(long offset, int lengthMax) {
        return advance(offset).compose(there -> {
            long to = Math.min(offset + Math.min(lengthMax, ContentStore.READ_BYTES_MAX), Math.min(knownEnd, end));
            List<Piece> parts = new ArrayList<>();
            for (int i = 0; i < known.size() && known.get(i).start() < to; i++) {
                parts.add(known.get(i).within(offset, to));
            }
            return assemble(parts, offset, (int) (to - offset));
        });
    }

    private Future<byte[]> assemble(List<Piece> parts, long offset, int length) {
        if (parts.size() == 1 && parts.get(0) instanceof Piece.Slice all && all.length() == length) {
            return chunks.read(all.chunk(), all.chunkOffset(), length);
        }
        byte[] bytes = new byte[length];
        Map<Chunk, List<Piece.Slice>> slices = new LinkedHashMap<>();
        for (Piece part : parts) {
            if (part instanceof Piece.Slice slice) {
                slices.computeIfAbsent(slice.chunk(), first -> new ArrayList<>())
                        .add(slice);
            } else {
                System.arraycopy(((Piece.Bytes) part).bytes(), 0, bytes, (int) (part.start() - offset), part.length());
            }
        }
        Iterator<List<Piece.Slice>> rest = slices.values().stream()
                .flatMap(ofChunk -> byRead(ofChunk, length).stream())
                .iterator();
        return AsyncLoop.whileTrue(() ->
                        rest.hasNext() ? copy(rest.next(), bytes, offset).map(true) : Future.succeededFuture(false))
                .map(bytes);
    }

    /** Groups the slices of a chunk that one read can serve. Small writes cut a chunk into many, and packing puts scattered ones side by side. */
    private static List<List<Piece.Slice>> byRead(List<Piece.Slice> slices, int spanMax) {
        slices.sort(Comparator.comparingInt(Piece.Slice::chunkOffset));
        List<List<Piece.Slice>> reads = new ArrayList<>();
        int first = 0;
        for (int next = 1; next <= slices.size(); next++) {
            if (next == slices.size()
                    || endInChunk(slices.get(next)) - slices.get(first).chunkOffset() > spanMax) {
                reads.add(slices.subList(first, next));
                first = next;
            }
        }
        return reads;
    }

    private static int endInChunk(Piece.Slice slice) {
        return slice.chunkOffset() + slice.length();
    }

    private Future<Void> copy(List<Piece.Slice> slices, byte[] into, long offset) {
        Piece.Slice first = slices.get(0);
        int span = slices.stream().mapToInt(Pieces::endInChunk).max().orElseThrow() - first.chunkOffset();
        return chunks.read(first.chunk(), first.chunkOffset(), span).map(read -> {
            for (Piece.Slice slice : slices) {
                System.arraycopy(
                        read,
                        slice.chunkOffset() - first.chunkOffset(),
                        into,
                        (int) (slice.start() - offset),
                        slice.length());
            }
            return null;
        });
    }
}
