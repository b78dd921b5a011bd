package io.metroon.replica.log;

import io.metroon.replica.disk.Checksum;
import io.metroon.replica.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The segment that is being written: records from the start, identifiers from the end. Both are buffered, and {@link #flush} writes
 * each in one write.
 *
 * <p>The first write into a block covers all of it, with the zeros that the rest has anyway. A segment was filled long before its use, and
 * may have left the page cache. For a part of a block, the kernel would then read from the disk while a vote waits.
 */
final class Segment {
    private static final byte[] TRAILER = {-1, -1, -1, -1, -1, -1, -1, -1};
    private static final int BUFFER_MAX = 4 << 20;
    private static final int END_RESERVE = 2 * RecordHeader.BYTES + Identifier.BYTES;

    private final long number;
    private final DiskFile file;
    private final int size;
    private final LogSettings settings;
    private final List<Identifier> identifiers = new ArrayList<>();
    private ByteBuffer records = ByteBuffer.allocate(64 << 10);
    private int flushed;
    private int ordinals;
    private long highestSlot;

    /** A segment whose records end at {@code end}. */
    Segment(long number, DiskFile file, int size, LogSettings settings, int end, int ordinals, long highestSlot) {
        this.number = number;
        this.file = file;
        this.size = size;
        this.settings = settings;
        this.flushed = end;
        this.ordinals = ordinals;
        this.highestSlot = highestSlot;
    }

    /** The offset of the first record after a segment's head. It is in another block, so that no torn write damages the head. */
    static int firstRecord(int configLength, int blockBytes) {
        int size = RecordHeader.sizeOnDisk(configLength);
        return (size + blockBytes - 1) / blockBytes * blockBytes;
    }

    /** The first offset from here on at which a header is within one sector. */
    static int headerPlace(int offset, int sectorBytes) {
        int left = sectorBytes - offset % sectorBytes;
        return left >= RecordHeader.BYTES ? offset : offset + left;
    }

    long number() {
        return number;
    }

    /** The highest slot of its records. */
    long highestSlot() {
        return highestSlot;
    }

    /** The offset after the last record written. */
    int end() {
        return flushed;
    }

    /** The bytes of all records written and of their identifiers. */
    int used() {
        return flushed + ordinals * Identifier.BYTES;
    }

    DiskFile file() {
        return file;
    }

    int size() {
        return size;
    }

    /** The same segment with another file handle. Everything must have been flushed and synced with the old one. */
    Segment reopened(DiskFile handle) {
        return new Segment(number, handle, size, settings, flushed, ordinals, highestSlot);
    }

    /** Whether a record with a payload of this size can be added, and the END record after it. */
    boolean fits(int payloadLength) {
        int place = headerPlace(position(), settings.sectorBytes());
        long end = (long) place + RecordHeader.sizeOnDisk(payloadLength);
        return end + END_RESERVE + settings.blockBytes() <= Identifier.place(size, ordinals + 1);
    }

    /** Adds the head of the segment. */
    void addHead(RecordHeader header, byte[] config) {
        put(header, config, 0);
        identify(header, 0);
        addZeros(firstRecord(config.length, settings.blockBytes()) - records.position());
    }

    /** Adds a record and returns its offset. */
    int add(RecordHeader header, byte[] payload) {
        int place = headerPlace(position(), settings.sectorBytes());
        reserve(place - position() + header.sizeOnDisk());
        while (position() < place) {
            records.put((byte) 0);
        }
        put(header, payload, place);
        boolean identified = header.kind() == RecordKind.END || (header.kind().isNumbered() && settings.identifiers());
        if (identified) {
            identify(header, place);
        }
        if (header.kind().isVote()) {
            highestSlot = Math.max(highestSlot, header.slot());
        } else if (header.kind() == RecordKind.FAULT) {
            highestSlot = Math.max(highestSlot, header.ballot().round());
        }
        return place;
    }

    private void put(RecordHeader header, byte[] payload, int place) {
        reserve(header.sizeOnDisk());
        header.put(records, number, place);
        if (payload.length > 0) {
            int at = records.position();
            records.put(payload);
            Whitening.apply(header, records.array(), records.arrayOffset() + at, payload.length);
            records.put(TRAILER, 0, header.sizeOnDisk() - RecordHeader.BYTES - payload.length);
        }
    }

    private void identify(RecordHeader header, int place) {
        identifiers.add(new Identifier(header, place));
        ordinals++;
    }

    /** Writes what was added; it is durable after a sync. */
    void flush() throws IOException {
        int lowestIdentifier = Identifier.place(size, ordinals - 1);
        if (!identifiers.isEmpty()) {
            flushIdentifiers(lowestIdentifier);
        }
        flushRecords(lowestIdentifier);
    }

    private void flushIdentifiers(int lowest) throws IOException {
        int end = lowest + identifiers.size() * Identifier.BYTES;
        int start = blockStart(lowest) < blockStart(end) ? Math.max(blockStart(lowest), position()) : lowest;
        ByteBuffer bytes = ByteBuffer.allocate(end - start);
        for (int i = 0; i < identifiers.size(); i++) {
            identifiers.get(i).put(bytes, bytes.capacity() - (i + 1) * Identifier.BYTES, number);
        }
        file.write(start, bytes);
        identifiers.clear();
    }

    private void flushRecords(int lowestIdentifier) throws IOException {
        int end = position();
        if (blockEnd(end) > blockEnd(flushed)) {
            addZeros(Math.min(blockEnd(end), lowestIdentifier) - end);
        }
        file.write(flushed, records.flip());
        flushed = end;
        records = records.capacity() > BUFFER_MAX ? ByteBuffer.allocate(BUFFER_MAX) : records.clear();
    }

    private int blockStart(int offset) {
        return offset - offset % settings.blockBytes();
    }

    private int blockEnd(int offset) {
        return blockStart(offset + settings.blockBytes() - 1);
    }

    private void addZeros(int count) {
        reserve(count);
        records.put(new byte[count]);
    }

    private int position() {
        return flushed + records.position();
    }

    private void reserve(int bytes) {
        if (records.remaining() < bytes) {
            int wanted = Math.max(records.capacity() * 2, records.position() + bytes);
            records = ByteBuffer.allocate(wanted).put(records.flip());
        }
    }

    static int crc(byte[] payload) {
        return payload.length == 0 ? 0 : Checksum.crc32c(payload);
    }
}
