package io.metroon.node.backup;

import io.metroon.namespace.model.Chunk;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.zip.CRC32C;

/**
 * The section after the snapshot in a backup file. It is always there, so that a file truncated at its start is detected.
 *
 * <pre>
 * section = head record* trailer
 * head    = magic(8)="MRconten" format(4)=1 carried(4) crc(4)             carried: 1; else 0, or the minute until which it is kept
 * record  = magic(4)="MRrc" hash(32) deadline(8) length(4) crc(4) bytes  in order of hash and deadline
 * trailer = magic(4)="MRce" chunks(8) bytes(8) crc(4)                    of all records together
 * crc     = CRC-32C of everything before it in the part
 * </pre>
 *
 * Integers are big-endian. The bytes of a record have its hash. A backup that lacks chunks has further parts, and another
 * trailer, which no earlier release accepts: see {@code docs/formats/backup.md}.
 */
final class ContentSection {
    static final int FORMAT = 1;
    static final long HEAD_MAGIC = 0x4d52_636f_6e74_656eL;
    static final int RECORD_MAGIC = 0x4d52_7263;
    static final int TRAILER_MAGIC = 0x4d52_6365;
    static final int GAP_MAGIC = 0x4d52_7267;
    static final int FILLER_MAGIC = 0x4d52_7266;
    static final int REPORT_MAGIC = 0x4d52_7272;
    static final int INCOMPLETE_MAGIC = 0x4d52_6369;
    static final int REPORT_BYTES_MAX = 1 << 20;
    static final int HEAD_BYTES = 20;
    static final int RECORD_HEAD_BYTES = 52;
    static final int TRAILER_BYTES = 24;
    static final int HASH_BYTES = 32;

    private ContentSection() {}

    /** Readers of earlier releases take any value but 1 for "not carried". */
    static byte[] head(boolean carried, Instant keptUntil) {
        byte[] part = new byte[HEAD_BYTES];
        ByteBuffer.wrap(part)
                .putLong(HEAD_MAGIC)
                .putInt(FORMAT)
                .putInt(carried ? 1 : (int) (keptUntil.getEpochSecond() / 60));
        return sealed(part);
    }

    static byte[] recordHead(Chunk chunk) {
        return chunkPart(RECORD_MAGIC, chunk);
    }

    static byte[] gap(Chunk chunk) {
        return chunkPart(GAP_MAGIC, chunk);
    }

    static byte[] filler() {
        return ByteBuffer.allocate(Integer.BYTES).putInt(FILLER_MAGIC).array();
    }

    /** The length of the report is on both its sides, so that a client finds it from the end of the stream. */
    static byte[] incompleteEnd(byte[] report, long chunks, long bytes) {
        return sealed(ByteBuffer.allocate(3 * Integer.BYTES + report.length + TRAILER_BYTES)
                .putInt(REPORT_MAGIC)
                .putInt(report.length)
                .put(report)
                .putInt(report.length)
                .putInt(INCOMPLETE_MAGIC)
                .putLong(chunks)
                .putLong(bytes)
                .array());
    }

    private static byte[] chunkPart(int magic, Chunk chunk) {
        byte[] part = new byte[RECORD_HEAD_BYTES];
        ByteBuffer.wrap(part)
                .putInt(magic)
                .put(chunk.hash())
                .putLong(chunk.deadlineMillis())
                .putInt(chunk.length());
        return sealed(part);
    }

    static byte[] trailer(long chunks, long bytes) {
        byte[] part = new byte[TRAILER_BYTES];
        ByteBuffer.wrap(part).putInt(TRAILER_MAGIC).putLong(chunks).putLong(bytes);
        return sealed(part);
    }

    private static byte[] sealed(byte[] part) {
        ByteBuffer.wrap(part).putInt(part.length - 4, crc(part));
        return part;
    }

    /** Whether a part ends with the right checksum. */
    static boolean isSealed(byte[] part) {
        return ByteBuffer.wrap(part).getInt(part.length - 4) == crc(part);
    }

    private static int crc(byte[] part) {
        CRC32C crc = new CRC32C();
        crc.update(part, 0, part.length - 4);
        return (int) crc.getValue();
    }
}
