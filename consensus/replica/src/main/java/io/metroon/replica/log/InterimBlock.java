package io.metroon.replica.log;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The block after the one in which a small batch begins, or the batch after a small one. It starts with interim identifiers: those of the records in the block before it.
 *
 * <p>A record and its identifier must be in different blocks. Two adjacent blocks are one request to the disk, while both ends of a
 * segment are two. So a batch that stays in its block writes only interim identifiers. The first batch that leaves the block writes
 * all of them to the end of the segment too. Its records go on behind the interim identifiers and never overwrite them: a power
 * failure may damage the block before while that write is incomplete.
 *
 * <p>Zeros of an identifier's size follow the last one, also if there is none. So recovery can tell a damaged identifier from one that
 * was never written. It looks here only behind an identifier that is {@linkplain Identifier#open open}. A mark closes the last one, so
 * the end of an idle log may be damaged in any number of adjacent blocks.
 */
final class InterimBlock {
    /**
     * What recovery finds at the start of a block.
     *
     * @param byOffset the valid identifiers, by the offset of their record
     * @param damaged whether there is an invalid one before the zeros
     */
    record Content(Map<Integer, Identifier> byOffset, boolean damaged) {
        static final Content NONE = new Content(Map.of(), false);
    }

    private final long segment;
    private final byte[] bytes;
    private final int start;
    private int used;

    /** The block after the one with this offset. */
    InterimBlock(long segment, int offset, int blockBytes) {
        this.segment = segment;
        this.bytes = new byte[blockBytes];
        this.start = startAfter(offset, blockBytes);
    }

    static int startAfter(int offset, int blockBytes) {
        return (offset / blockBytes + 1) * blockBytes;
    }

    /** The offset of the block. */
    int start() {
        return start;
    }

    /** The offset at which records go on. */
    int end() {
        return start + used + Identifier.BYTES;
    }

    /** The whole block. */
    byte[] bytes() {
        return bytes;
    }

    /** There is always room: an identifier is smaller than a record, and the records leave room for a header. */
    void add(Identifier identifier) {
        identifier.put(ByteBuffer.wrap(bytes), used, salt(segment));
        used += Identifier.BYTES;
    }

    /** Reads the block that starts at this offset. */
    static Content read(SegmentReader reader, int start, int blockBytes) {
        Map<Integer, Identifier> found = new HashMap<>();
        boolean damaged = false;
        int end = Math.min(reader.size(), start + blockBytes);
        for (int at = start;
                at + Identifier.BYTES <= end && !reader.isZero(at, Identifier.BYTES);
                at += Identifier.BYTES) {
            Optional<Identifier> identifier = reader.identifierAt(at, salt(reader.segment()));
            identifier.ifPresent(valid -> found.put(valid.offset(), valid));
            damaged |= identifier.isEmpty();
        }
        return new Content(found, damaged);
    }

    /** In a full segment, the search for the identifiers at its end runs on into the records. It must not take these. */
    private static long salt(long segment) {
        return ~segment;
    }
}
