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
 * Integers are big-endian. The bytes of a record have its hash.
 */
final class ContentSection {
    static final int FORMAT = 1;
    static final long HEAD_MAGIC = 0x4d52_636f_6e74_656eL;
    static final int RECORD_MAGIC = 0x4d52_7263;
    static final int TRAILER_MAGIC = 0x4d52_6365;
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
        byte[] part = new byte[RECORD_HEAD_BYTES];
        ByteBuffer.wrap(part)
                .putInt(RECORD_MAGIC)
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
