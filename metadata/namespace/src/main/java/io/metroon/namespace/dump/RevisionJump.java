package io.metroon.namespace.dump;

import io.metroon.namespace.store.Counters;
import io.metroon.namespace.store.StateHeader;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.zip.CRC32C;

/**
 * Where the revisions go on when a cluster begins again with an earlier state. Clients remember revisions of the history that was given up,
 * and versions, fencing tokens and cursors that are made of them. Nobody knows how far that history got, so the new one begins at a number
 * that comes from the clock: a million for each second, which is more than any cluster writes. That stays below 2^53 for 280 years.
 */
public final class RevisionJump {
    /** No cluster gets here by counting. */
    private static final long LOWEST = 1L << 40;

    private static final Instant ZERO = Instant.parse("2026-01-01T00:00:00Z");
    /** If the clock is behind a revision that came from a clock. */
    private static final long BLIND_STEP = 1L << 32;

    private RevisionJump() {}

    /** The revision with which a state of this revision begins again at this time. */
    public static long after(long revision, Instant time) {
        long byClock = LOWEST + Math.max(0, ChronoUnit.MILLIS.between(ZERO, time)) * 1_000;
        return byClock > revision ? byClock : revision + BLIND_STEP;
    }

    /**
     * The next number for an inode or an item of the trash. The counter is part of the digest, which a restore keeps. So it makes its
     * jump when it is first used, and by less: a thousand for each second, since large restores reserve as many numbers as it shows. This
     * needs no feature level, because no release wrote such revisions.
     */
    public static long nextNumber(Counters counters, long revision) {
        return revision < LOWEST ? counters.nextInode() : Math.max(counters.nextInode(), revision / 1_000);
    }

    /**
     * Reads the header of a snapshot, and returns it with another revision. The rest of the snapshot and its digest stay as they are.
     *
     * @throws EOFException if the stream ends within the header
     */
    public static byte[] header(InputStream snapshot, long revision) throws IOException {
        DataInputStream in = new DataInputStream(snapshot);
        byte[] magic = new byte[SnapshotWriter.MAGIC.length];
        in.readFully(magic);
        int format = in.readUnsignedShort();
        byte[] old = new byte[StateHeader.bytes("snapshot", format)];
        in.readFully(old);
        if (in.readInt() != crc(magic, format, old)) {
            throw new DamagedSnapshotException("header", "the checksum is wrong");
        }
        StateHeader head = StateHeader.decode(old);
        byte[] moved = new StateHeader(revision, head.logClockMillis(), head.counters(), head.rows()).encode();
        return ByteBuffer.allocate(magic.length + Short.BYTES + moved.length + Integer.BYTES)
                .put(magic)
                .putShort((short) format)
                .put(moved)
                .putInt(crc(magic, format, moved))
                .array();
    }

    private static int crc(byte[] magic, int format, byte[] head) {
        CRC32C crc = new CRC32C();
        crc.update(magic);
        crc.update(format >> Byte.SIZE);
        crc.update(format);
        crc.update(head);
        return (int) crc.getValue();
    }
}
