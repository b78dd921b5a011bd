package io.metroon.namespace.tree;

import io.metroon.namespace.Chunk;
import io.metroon.namespace.ErrorCode;
import io.metroon.namespace.RefusedException;
import io.metroon.namespace.UploadId;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.Counters;
import io.metroon.namespace.store.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chunked contents, and the reference count of each chunk. Invariants between commands:
 *
 * <ul>
 *   <li>the rows of {@link Table#EXTENT} of a content are contiguous from offset 0;
 *   <li>a content belongs to one row of {@link Table#UPLOAD}, to one of {@link Table#DOOMED}, or to inodes: the current one and those
 *       that snapshots show;
 *   <li>the count in {@link Table#CHUNK} is the number of references from all extents, and above 0.
 * </ul>
 *
 * So a chunk without a row is unused at this revision. Apply thread only.
 */
final class Extents {
    /** The most chunks of a command or an extent: about a millisecond of the apply thread and 11 KiB. */
    static final int CHUNKS_MAX = 256;

    private final Rows rows;
    private long clockMillis;
    private long stampMillis;

    Extents(Rows rows) {
        this.rows = rows;
    }

    /** Starts a log entry at a time of the log clock. The entry's stamp may be later. */
    void begin(long logClockMillis, long entryStampMillis) {
        clockMillis = logClockMillis;
        stampMillis = Math.max(logClockMillis, entryStampMillis);
    }

    /** Starts or continues an upload. Returns its new id, whose deadline is that of the newest chunk. */
    UploadId stage(@Nullable UploadId upload, List<Chunk> chunks) {
        long size = upload == null ? 0 : takeUpload(upload);
        long number = upload == null ? newNumber() : upload.number();
        long deadline = upload == null ? 0 : upload.deadlineMillis();
        for (Chunk chunk : chunks) {
            deadline = Math.max(deadline, chunk.deadlineMillis());
        }
        UploadId staged = new UploadId(deadline, number);
        long end = append(number, size, chunks);
        rows.put(
                Table.UPLOAD,
                staged.key(),
                RowFormat.begin(rows.revision(), 8).int64(end).toBytes());
        return staged;
    }

    /** Completes an upload with its last chunks, if any. */
    Whole complete(@Nullable UploadId upload, List<Chunk> chunks) {
        long size = upload == null ? 0 : takeUpload(upload);
        long number = upload == null ? newNumber() : upload.number();
        return new Whole(number, chunks.isEmpty() ? size : append(number, size, chunks));
    }

    /**
     * A complete content.
     *
     * @param number the key of its extents
     * @param size in bytes
     */
    record Whole(long number, long size) {}

    /** A new content with the same chunks. Copies only references. */
    Whole copy(long number) {
        long made = newNumber();
        long size = 0;
        for (Row extent = extentAt(rows, number, 0); extent != null; extent = extentAt(rows, number, size)) {
            size = append(made, size, chunks(extent.value()));
        }
        return new Whole(made, size);
    }

    private long takeUpload(UploadId upload) {
        byte[] value = rows.get(Table.UPLOAD, upload.key());
        if (value == null || upload.deadlineMillis() < clockMillis) {
            throw new RefusedException(ErrorCode.ESTALE, "the upload has expired; start again");
        }
        rows.remove(Table.UPLOAD, upload.key());
        return RowFormat.payload(value).int64();
    }

    private long newNumber() {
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
        rows.put(Table.EXTENT, key(number, end), extent.toBytes());
        return end;
    }

    private static byte[] key(long number, long end) {
        return new ByteWriter(16).int64(number).int64(end).toBytes();
    }

    private void take(Chunk chunk) {
        byte[] value = rows.get(Table.CHUNK, chunk.key());
        if (value == null) {
            requireInTime(chunk);
            count(chunk, 1);
            return;
        }
        ByteReader in = RowFormat.payload(value);
        long count = in.int64();
        if (in.int32() != chunk.length()) {
            throw Checks.invalid("chunk " + chunk + " has another length");
        }
        count(chunk, count + 1);
    }

    // After the deadline the content store may have deleted the chunk.
    private void requireInTime(Chunk chunk) {
        if (chunk.deadlineMillis() < clockMillis) {
            throw new RefusedException(ErrorCode.ESTALE, "the upload has expired at chunk " + chunk + "; start again");
        }
        if (chunk.deadlineMillis() > stampMillis + Chunk.LIFE_MILLIS_MAX) {
            throw Checks.invalid("a chunk is kept for at most " + Chunk.LIFE_MILLIS_MAX + " ms before it is in a file");
        }
    }

    private void count(Chunk chunk, long count) {
        if (count == 0) {
            rows.remove(Table.CHUNK, chunk.key());
        } else {
            ByteWriter value = RowFormat.begin(rows.revision(), 12).int64(count).int32(chunk.length());
            rows.put(Table.CHUNK, chunk.key(), value.toBytes());
        }
    }

    /** Gives a content one more inode. */
    void share(long number) {
        setSharers(number, sharers(rows, number) + 1);
    }

    /** How many inodes have a content, without the first. */
    static long sharers(View view, long number) {
        byte[] value = view.get(Table.SHARED, ByteWriter.key(number));
        return value == null ? 0 : RowFormat.payload(value).int64();
    }

    private void setSharers(long number, long count) {
        if (count == 0) {
            rows.remove(Table.SHARED, ByteWriter.key(number));
        } else {
            rows.put(Table.SHARED, ByteWriter.key(number), RowFormat.of(rows.revision(), ByteWriter.key(count)));
        }
    }

    /**
     * Takes a content from an inode, in constant time. If that was the last one, {@link #reclaim} frees the chunks after the
     * retention.
     */
    void doom(long number) {
        long others = sharers(rows, number);
        if (others == 0) {
            doom(number, clockMillis);
        } else {
            setSharers(number, others - 1);
        }
    }

    private void doom(long number, long sinceMillis) {
        byte[] key = new ByteWriter(16).int64(sinceMillis).int64(number).toBytes();
        rows.put(Table.DOOMED, key, RowFormat.empty(rows.revision()));
    }

    /**
     * Frees about {@code chunksMax} chunks of expired uploads and of deleted contents whose retention is over. Returns
     * how much of {@code chunksMax} is left.
     */
    int reclaim(int chunksMax, long retentionMillis) {
        int left = chunksMax;
        while (left > 0 && expireUpload()) {
            left--;
        }
        Row doomed = firstDoomed(rows, clockMillis - retentionMillis);
        while (left > 0 && doomed != null) {
            left -= release(doomed);
            doomed = firstDoomed(rows, clockMillis - retentionMillis);
        }
        return Math.max(0, left);
    }

    private boolean expireUpload() {
        Row first = firstExpired(rows, clockMillis);
        if (first == null) {
            return false;
        }
        rows.remove(Table.UPLOAD, first.key());
        // Its content was never visible, so it needs no retention.
        doom(UploadId.ofKey(first.key()).number(), 0);
        return true;
    }

    private int release(Row doomed) {
        long number = ByteWriter.int64At(doomed.key(), 8);
        Row extent = extentAt(rows, number, 0);
        if (extent == null) {
            rows.remove(Table.DOOMED, doomed.key());
            return 1;
        }
        List<Chunk> chunks = chunks(extent.value());
        for (Chunk chunk : chunks) {
            byte[] value = rows.get(Table.CHUNK, chunk.key());
            if (value == null) {
                throw new IllegalStateException("chunk " + chunk + " of content " + number + " is missing");
            }
            count(chunk, RowFormat.payload(value).int64() - 1);
        }
        rows.remove(Table.EXTENT, extent.key());
        return chunks.size();
    }

    /** Whether {@link #reclaim} has something to free at a time of the log clock. */
    static boolean hasReclaimable(View view, long clockMillis, long retentionMillis) {
        return firstExpired(view, clockMillis) != null || firstDoomed(view, clockMillis - retentionMillis) != null;
    }

    private static @Nullable Row firstExpired(View view, long clockMillis) {
        Row first = first(view.scan(Table.UPLOAD, new byte[0]));
        return first != null && ByteWriter.int64At(first.key(), 0) < clockMillis ? first : null;
    }

    private static @Nullable Row firstDoomed(View view, long untilMillis) {
        Row first = first(view.scan(Table.DOOMED, new byte[0]));
        return first != null && ByteWriter.int64At(first.key(), 0) <= Math.max(0, untilMillis) ? first : null;
    }

    private static @Nullable Row first(Iterator<Row> found) {
        return found.hasNext() ? found.next() : null;
    }

    /** The extent row that covers an offset of a content; null at its end or beyond. */
    static @Nullable Row extentAt(View view, long number, long offset) {
        // Extents are keyed by their end, so the first row after the offset covers it.
        return view.scan(Table.EXTENT, key(number, offset + 1), Long.BYTES).peek();
    }

    /** The start offset of an extent. */
    static long start(byte[] value) {
        return RowFormat.payload(value).int64();
    }

    /** The chunks of an extent, in order. */
    static List<Chunk> chunks(byte[] value) {
        ByteReader in = RowFormat.payload(value);
        in.int64();
        List<Chunk> chunks = new ArrayList<>();
        while (!in.atEnd()) {
            chunks.add(Chunk.read(in));
        }
        return chunks;
    }

    /** The chunks in use after a given one, in order of hash and deadline. */
    static List<Chunk> held(View view, Chunk after, int chunksMax) {
        byte[] key = after.key();
        Iterator<Row> found = view.scan(Table.CHUNK, Arrays.copyOf(key, key.length + 1));
        List<Chunk> held = new ArrayList<>();
        while (held.size() < chunksMax && found.hasNext()) {
            held.add(heldChunk(found.next()));
        }
        return held;
    }

    /** The chunk of a row of {@link Table#CHUNK}. */
    static Chunk heldChunk(Row row) {
        ByteReader in = RowFormat.payload(row.value());
        in.int64();
        return Chunk.ofKey(row.key(), in.int32());
    }
}
