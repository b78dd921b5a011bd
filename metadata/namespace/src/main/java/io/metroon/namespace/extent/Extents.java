package io.metroon.namespace.extent;

import io.metroon.namespace.Feature;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ContentChange;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Piece;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.UploadId;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.Counters;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Stages, completes, changes, shares and frees content that is not inline. Apply thread only, apart from the static methods. */
public final class Extents {
    /** The most chunks of a command or an extent: about a millisecond of the apply thread and 11 KiB. */
    public static final int CHUNKS_MAX = 256;

    private final Rows rows;
    private long clockMillis;
    private long stampMillis;
    private ChunkListener listener = ChunkListener.NONE;

    public Extents(Rows rows) {
        this.rows = rows;
    }

    public void listen(ChunkListener next) {
        listener = next;
    }

    /** Starts a log entry at a time of the log clock. The entry's stamp may be later. */
    public void begin(long logClockMillis, long entryStampMillis) {
        clockMillis = logClockMillis;
        stampMillis = Math.max(logClockMillis, entryStampMillis);
    }

    /** Starts or continues an upload. Returns its new id, whose deadline is that of the newest chunk. */
    public UploadId stage(@Nullable UploadId upload, List<Chunk> chunks) {
        long size = upload == null ? 0 : takeUpload(upload);
        long number = upload == null ? newNumber() : upload.number();
        long deadline = upload == null ? 0 : upload.deadlineMillis();
        for (Chunk chunk : chunks) {
            deadline = Math.max(deadline, chunk.deadlineMillis());
        }
        UploadId staged = new UploadId(deadline, number);
        long end = append(number, size, chunks);
        rows.putNumber(new ExtentKey.Upload(staged), end);
        return staged;
    }

    /** Completes an upload with its last chunks, if any. */
    public Whole complete(@Nullable UploadId upload, List<Chunk> chunks) {
        long size = upload == null ? 0 : takeUpload(upload);
        long number = upload == null ? newNumber() : upload.number();
        return new Whole(number, chunks.isEmpty() ? size : append(number, size, chunks), 0);
    }

    /**
     * A complete content.
     *
     * @param number the key of its extents, or of the root of its {@link PieceTree}
     * @param size in bytes
     * @param holeBytes how many of these no piece covers
     */
    public record Whole(long number, long size, long holeBytes) {}

    /** Completes an upload as pieces from an offset on, for {@link #write}. */
    public List<Piece> pieces(@Nullable UploadId upload, List<Chunk> chunks, long offset) {
        if (upload != null) {
            return dissolve(complete(upload, chunks).number(), offset, Long.MAX_VALUE);
        }
        chunks.forEach(this::take);
        return slices(offset, chunks);
    }

    /** The chunks of a content in extents as pieces from an offset on, up to a length. They take the place of the caller's share in it. */
    private List<Piece> dissolve(long number, long offset, long length) {
        List<Piece> pieces = new ArrayList<>();
        Iterator<Row> extents = rows.scan(new ExtentKey.Extent(number, 0), Long.BYTES);
        for (long at = 0; at < length && extents.hasNext(); ) {
            Row extent = extents.next();
            List<Chunk> chunks = chunks(extent.value());
            chunks.forEach(this::take);
            pieces.addAll(slices(offset + at, chunks));
            at = extent.lastKeyNumber();
        }
        release(number);
        return pieces;
    }

    /** Consecutive chunks as pieces. */
    static List<Piece> slices(long start, List<Chunk> chunks) {
        List<Piece> pieces = new ArrayList<>();
        long at = start;
        for (Chunk chunk : chunks) {
            pieces.add(new Piece.Slice(at, chunk));
            at += chunk.length();
        }
        return pieces;
    }

    /** A new content with these bytes, for {@link #write}. */
    public Whole editable(byte[] bytes) {
        List<Piece> pieces = bytes.length == 0 ? List.of() : List.of(new Piece.Bytes(0, bytes));
        return new Whole(
                new PieceTree(rows, this, 0, bytes.length).replace(0, pieces).number(), bytes.length, 0);
    }

    /**
     * Replaces the bytes from one offset up to another by pieces and holes. The result takes the place of the caller's share in the
     * content. One in extents becomes a {@link PieceTree} first.
     *
     * @param size of the result
     */
    public Whole write(Whole content, long from, long to, List<Piece> pieces, long size) {
        long root = rows.contains(new ExtentKey.Node(content.number())) ? content.number() : asTree(content, size);
        Unpacked before = rows.has(Feature.PACKING) ? Unpacked.find(rows, root) : null;
        boolean othersHaveIt = before != null && isShared(root);
        PieceTree tree = new PieceTree(rows, this, from, to);
        PieceNode.Child written = tree.replace(root, pieces);
        Unpacked after = before == null ? null : new Unpacked(written.number(), before.from(), before.to());
        if (tree.leftDeadBytes()
                || (written.dataBytes() > PackPlan.INLINE_BYTES_MAX
                        && pieces.stream().anyMatch(Piece.Bytes.class::isInstance))) {
            after = Unpacked.covering(written.number(), from, Math.min(to, size), before);
        }
        if (rows.has(Feature.PACKING) && after != null && !after.equals(before)) {
            if (!othersHaveIt) {
                rows.remove(new ExtentKey.Unpacked(root));
            }
            after.store(rows);
        }
        return new Whole(written.number(), size, size - written.dataBytes());
    }

    /** See {@link Packing}. */
    public void pack(ContentChange.Pack pack) {
        new Packing(rows, this, pack).apply();
    }

    /** Makes garbage of those chunks that wait. */
    public void collect(List<Chunk> chunks) {
        DeadChunks.collect(rows, chunks, clockMillis);
        chunks.forEach(chunk -> listener.collected(rows.revision(), chunk));
    }

    /** Ends an upload, if it still exists. Those of the chunks that nothing uses are dead. */
    public void abandon(@Nullable UploadId upload, List<Chunk> chunks) {
        if (upload != null && rows.remove(new ExtentKey.Upload(upload)) != null) {
            rows.mark(new ExtentKey.Deleted(0, upload.number()));
        }
        for (Chunk chunk : chunks) {
            if (!DeadChunks.isKnown(rows, chunk)) {
                DeadChunks.add(rows, new DeadChunks.Waiting(chunk, 0, 0));
            }
        }
    }

    /** The root of a tree with at least the first bytes of a content in extents. */
    private long asTree(Whole content, long length) {
        PieceTree tree = new PieceTree(rows, this, 0, length);
        Span all = new Span(content.number(), 0, content.size());
        boolean large = rows.has(Feature.SPANS) && all.extentAt(rows, 0).lastKeyNumber() < content.size();
        return (large ? tree.expand(0, all) : tree.replace(0, dissolve(content.number(), 0, length))).number();
    }

    /** The span with the number of a node; null if there is none. */
    @Nullable Span span(long number) {
        return rows.has(Feature.SPANS) ? Span.find(rows, number) : null;
    }

    /** A content with the same bytes. Copies only references. */
    public Whole copy(Whole source) {
        long number = source.number();
        if (rows.has(Feature.POSIX)) {
            share(number);
            return source;
        }
        long made = newNumber();
        long size = 0;
        for (Row extent = extentAt(rows, number, 0); extent != null; extent = extentAt(rows, number, size)) {
            size = append(made, size, chunks(extent.value()));
        }
        return new Whole(made, size, 0);
    }

    private long takeUpload(UploadId upload) {
        byte[] value = rows.remove(new ExtentKey.Upload(upload));
        if (value == null || upload.deadlineMillis() < clockMillis) {
            throw new RefusedException(ErrorCode.ESTALE, "the upload has expired; start again");
        }
        return RowFormat.payload(value).int64();
    }

    long newNumber() {
        Counters counters = rows.counters();
        rows.count(counters.withNextInode(counters.nextInode() + 1));
        return counters.nextInode();
    }

    private long append(long number, long size, List<Chunk> chunks) {
        ByteWriter extent = RowFormat.begin(rows.revision(), 8 + Chunk.entryBytes(chunks.size()))
                .int64(size);
        long end = size;
        for (Chunk chunk : chunks) {
            take(chunk);
            chunk.write(extent);
            end += chunk.length();
        }
        rows.put(new ExtentKey.Extent(number, end), extent.toBytes());
        return end;
    }

    /** Counts one more reference to a chunk. */
    void take(Chunk chunk) {
        take(chunk, 1);
    }

    void take(Chunk chunk, int references) {
        byte[] value = rows.get(new ExtentKey.References(chunk));
        if (value == null) {
            requireInTime(chunk);
            count(chunk, references);
            listener.named(rows.revision(), chunk);
            if (rows.has(Feature.DEAD_CHUNKS)) {
                rows.add(new ExtentKey.HeldGrowth(), chunk.length());
            }
            return;
        }
        ByteReader in = RowFormat.payload(value);
        long count = in.int64();
        if (in.int32() != chunk.length()) {
            throw new RefusedException(ErrorCode.EINVAL, "chunk " + chunk + " has another length");
        }
        count(chunk, count + references);
    }

    // After the deadline the content store may have deleted the chunk.
    private void requireInTime(Chunk chunk) {
        if (chunk.deadlineMillis() < clockMillis
                || (rows.has(Feature.DEAD_CHUNKS) && rows.contains(new ExtentKey.Dead(chunk)))) {
            throw new RefusedException(ErrorCode.ESTALE, "the upload has expired at chunk " + chunk + "; start again");
        }
        if (chunk.deadlineMillis() > stampMillis + Chunk.LIFE_MILLIS_MAX) {
            throw new RefusedException(
                    ErrorCode.EINVAL,
                    "a chunk is kept for at most " + Chunk.LIFE_MILLIS_MAX + " ms before it is in a file");
        }
    }

    private void count(Chunk chunk, long count) {
        if (count == 0) {
            rows.remove(new ExtentKey.References(chunk));
            if (rows.has(Feature.DEAD_CHUNKS)) {
                rows.add(new ExtentKey.HeldGrowth(), -chunk.length());
                DeadChunks.add(rows, new DeadChunks.Waiting(chunk, rows.revision(), clockMillis));
            }
        } else {
            ByteWriter value = RowFormat.begin(rows.revision(), 12).int64(count).int32(chunk.length());
            rows.put(new ExtentKey.References(chunk), value.toBytes());
        }
    }

    /** Gives a content one more inode. */
    public void share(long number) {
        rows.add(new ExtentKey.Sharers(number), 1);
    }

    boolean isShared(long number) {
        return rows.contains(new ExtentKey.Sharers(number));
    }

    /**
     * Takes a content from an inode, in constant time. If that was the last one, {@link #reclaim} frees the chunks after the
     * retention.
     */
    public void release(long number) {
        release(number, clockMillis);
    }

    private void release(long number, long sinceMillis) {
        long others = rows.number(new ExtentKey.Sharers(number));
        if (others == 0) {
            rows.mark(new ExtentKey.Deleted(sinceMillis, number));
            if (rows.has(Feature.PACKING)) {
                rows.remove(new ExtentKey.Unpacked(number));
            }
        } else {
            rows.putNumber(new ExtentKey.Sharers(number), others - 1);
        }
    }

    /**
     * Frees about {@code chunksMax} chunks of expired uploads and of deleted contents whose retention is over. Returns
     * how much of {@code chunksMax} is left.
     */
    public int reclaim(int chunksMax, long retentionMillis) {
        int left = chunksMax;
        while (left > 0 && expireUpload()) {
            left--;
        }
        Row deleted = firstDeleted(rows, clockMillis - retentionMillis);
        while (left > 0 && deleted != null && !rows.isSpent()) {
            left -= free(deleted);
            deleted = firstDeleted(rows, clockMillis - retentionMillis);
        }
        // The chunks that writes have dropped are freed only after the last span of their content.
        while (left > 0 && rows.has(Feature.SPANS) && !rows.isSpent() && expandSpan()) {
            left -= CHUNKS_MAX;
        }
        return Math.max(0, left);
    }

    private boolean expandSpan() {
        Row first = firstSpan(rows);
        if (first != null) {
            new PieceTree(rows, this, 0, 0).expand(first.keyNumber(0), Span.decode(first.value()));
        }
        return first != null;
    }

    private static @Nullable Row firstSpan(View view) {
        return view.scan(Table.SPAN.keyOf(), 0).peek();
    }

    private boolean expireUpload() {
        Row first = firstExpired(rows, clockMillis);
        if (first == null) {
            return false;
        }
        rows.remove(Table.UPLOAD, first.key());
        // Its content was never visible, so it needs no retention.
        rows.mark(new ExtentKey.Deleted(0, first.lastKeyNumber()));
        return true;
    }

    private int free(Row deleted) {
        long number = deleted.lastKeyNumber();
        PieceNode node = PieceNode.find(rows, number);
        if (node != null) {
            drop(number, node.chunks());
            // Their retention has passed with that of their parent.
            node.children().forEach(child -> release(child.number(), 0));
            rows.remove(new ExtentKey.Node(number));
            rows.remove(Table.DOOMED, deleted.key());
            return 1 + node.chunks().size() + node.children().size();
        }
        Span span = span(number);
        if (span != null) {
            rows.remove(new ExtentKey.Pending(number));
            release(span.content());
        }
        Row extent = extentAt(rows, number, 0);
        if (extent == null) {
            rows.remove(Table.DOOMED, deleted.key());
            return 1;
        }
        List<Chunk> chunks = chunks(extent.value());
        drop(number, chunks);
        rows.remove(Table.EXTENT, extent.key());
        return chunks.size();
    }

    private void drop(long number, List<Chunk> chunks) {
        for (Chunk chunk : chunks) {
            byte[] value = rows.get(new ExtentKey.References(chunk));
            if (value == null) {
                throw new IllegalStateException("chunk " + chunk + " of content " + number + " is missing");
            }
            count(chunk, RowFormat.payload(value).int64() - 1);
        }
    }

    /** Whether {@link #reclaim} has something to free at a time of the log clock. */
    public static boolean hasReclaimable(View view, long clockMillis, long retentionMillis) {
        return firstSpan(view) != null
                || firstExpired(view, clockMillis) != null
                || firstDeleted(view, clockMillis - retentionMillis) != null;
    }

    private static @Nullable Row firstExpired(View view, long clockMillis) {
        Row first = view.scan(Table.UPLOAD.keyOf(), 0).peek();
        return first != null && first.keyNumber(0) < clockMillis ? first : null;
    }

    private static @Nullable Row firstDeleted(View view, long untilMillis) {
        Row first = view.scan(Table.DOOMED.keyOf(), 0).peek();
        return first != null && first.keyNumber(0) <= Math.max(0, untilMillis) ? first : null;
    }

    /** The extent row that covers an offset of a content; null at its end or beyond. */
    public static @Nullable Row extentAt(View view, long number, long offset) {
        return view.scan(new ExtentKey.Extent(number, offset + 1), Long.BYTES).peek();
    }

    /** The start offset of an extent. */
    public static long start(byte[] value) {
        return RowFormat.payload(value).int64();
    }

    /** The chunks of an extent, in order. */
    public static List<Chunk> chunks(byte[] value) {
        ByteReader in = RowFormat.payload(value);
        in.int64();
        List<Chunk> chunks = new ArrayList<>();
        while (!in.atEnd()) {
            chunks.add(Chunk.read(in));
        }
        return chunks;
    }

    /** The chunks in use after a given one, in order of hash and deadline. */
    public static List<Chunk> held(View view, Chunk after, int chunksMax) {
        byte[] key = after.key();
        return view.scan(Table.CHUNK, Arrays.copyOf(key, key.length + 1), 0).stream()
                .limit(chunksMax)
                .map(Extents::heldChunk)
                .toList();
    }

    /**
     * The chunks in use with the same bytes as this one, which the entry at a revision has named. A row tells only its last change, so these
     * are the ones that changed first from that revision on. They may be of a later upload, if the entry's own have changed again or are gone.
     */
    public static List<Chunk> namedAlike(View view, Chunk chunk, long revision) {
        List<Chunk> first = new ArrayList<>();
        long firstChanged = Long.MAX_VALUE;
        for (Iterator<Row> rows = view.scan(Table.CHUNK, chunk.hash(), Chunk.HASH_BYTES); rows.hasNext(); ) {
            Row row = rows.next();
            long changed = RowFormat.revision(row.value());
            if (revision <= changed && changed <= firstChanged) {
                if (changed < firstChanged) {
                    first.clear();
                    firstChanged = changed;
                }
                first.add(heldChunk(row));
            }
        }
        return first;
    }

    /** The chunk of a row of {@link Table#CHUNK}. */
    public static Chunk heldChunk(Row row) {
        ByteReader in = RowFormat.payload(row.value());
        in.int64();
        return Chunk.ofKey(row.key(), in.int32());
    }
}
