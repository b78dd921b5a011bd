package io.metroon.replica.log;

import io.metroon.replica.disk.Checksum;
import io.metroon.replica.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * Reads a segment through a buffer. Parts that the disk can't read, or that are missing because the file was truncated,
 * are read as bytes of 255. They count as damaged; zeros would mean that nothing was written.
 */
final class SegmentReader {
    private static final int WINDOW = 1 << 20;
    private static final int SECTOR = 4_096;

    private final DiskFile file;
    private final long segment;
    private final int size;
    private ByteBuffer window = ByteBuffer.allocate(0);
    private int windowAt;
    private byte[] scratch = {};

    SegmentReader(DiskFile file, long segment, int size) {
        this.file = file;
        this.segment = segment;
        this.size = size;
    }

    int size() {
        return size;
    }

    long segment() {
        return segment;
    }

    Optional<RecordHeader> header(int offset) throws IOException {
        if (offset + RecordHeader.BYTES > size) {
            return Optional.empty();
        }
        load(offset, RecordHeader.BYTES);
        return RecordHeader.get(window, offset - windowAt, segment, offset);
    }

    Optional<Identifier> identifier(int ordinal) {
        int offset = Identifier.place(size, ordinal);
        if (!isLoaded(offset, Identifier.BYTES)) {
            load(Math.max(0, offset + Identifier.BYTES - WINDOW), Identifier.BYTES); // they are read downwards
        }
        load(offset, Identifier.BYTES);
        return Identifier.get(window, offset - windowAt, segment);
    }

    /** The payload of the record at this offset; not checked. */
    byte[] payload(RecordHeader header, int offset) {
        return payload(header, offset, new byte[header.length()]);
    }

    private byte[] payload(RecordHeader header, int offset, byte[] into) {
        load(offset + RecordHeader.BYTES, header.length());
        window.get(offset + RecordHeader.BYTES - windowAt, into, 0, header.length());
        Whitening.apply(header, into, 0, header.length());
        return into;
    }

    /** Whether the payload of the record at this offset has the right checksum. */
    boolean isIntact(RecordHeader header, int offset) {
        if (scratch.length < header.length()) {
            scratch = new byte[header.length()];
        }
        return Checksum.crc32c(payload(header, offset, scratch), 0, header.length()) == header.payloadCrc();
    }

    boolean isZero(int offset, int length) {
        for (int at = offset; at < offset + length; at += WINDOW) {
            int part = Math.min(WINDOW, offset + length - at);
            load(at, part);
            if (!allZero(window.array(), at - windowAt, part)) {
                return false;
            }
        }
        return true;
    }

    private static boolean allZero(byte[] bytes, int from, int length) {
        int word = Math.min(length, Long.BYTES);
        // Compares the range with itself, shifted by a word: vectorized, and needs no second array of its size.
        return Arrays.equals(bytes, from, from + word, new byte[word], 0, word)
                && Arrays.equals(bytes, from, from + length - word, bytes, from + word, from + length);
    }

    /**
     * The first offset from here on, in steps of eight bytes, with a valid header; -1 if there is none before the end.
     */
    int nextHeader(int from, int end) throws IOException {
        int offset = from;
        while (offset + RecordHeader.BYTES <= end) {
            int stretch = Math.min(WINDOW, end - offset);
            if (isZero(offset, stretch)) {
                offset += Math.max(8, (stretch - RecordHeader.BYTES) & ~7);
                continue;
            }
            int stop = Math.min(end - RecordHeader.BYTES, offset + stretch - RecordHeader.BYTES);
            for (; offset <= stop; offset += 8) {
                if (header(offset).isPresent()) {
                    return offset;
                }
            }
        }
        return -1;
    }

    private boolean isLoaded(int offset, int length) {
        return offset >= windowAt && offset + length <= windowAt + window.limit();
    }

    /**
     * Fills the window with whole sectors. So which records an unreadable one damages doesn't depend on where a read
     * begins.
     */
    private void load(int offset, int length) {
        if (isLoaded(offset, length)) {
            return;
        }
        int from = offset / SECTOR * SECTOR;
        int end = (offset + Math.max(length, WINDOW) + SECTOR - 1) / SECTOR * SECTOR;
        int want = Math.min(size, end) - from;
        if (window.capacity() < want) {
            window = ByteBuffer.allocate(want);
        }
        if (!read(from, 0, want)) {
            for (int at = 0; at < want; at += SECTOR) {
                read(from + at, at, Math.min(SECTOR, want - at));
            }
        }
        window.clear().limit(want);
        windowAt = from;
    }

    /** Reads a part; an unreadable sector only damages the records in it, not the whole log. */
    private boolean read(int offset, int at, int length) {
        try {
            int there = file.read(offset, window.clear().position(at).limit(at + length));
            Arrays.fill(window.array(), at + Math.max(0, there), at + length, (byte) 0xff);
            return true;
        } catch (IOException e) {
            Arrays.fill(window.array(), at, at + length, (byte) 0xff);
            return false;
        }
    }
}
