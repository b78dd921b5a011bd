package io.metroon.node.archive;

import io.metroon.replica.disk.Checksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * An object with consecutive entries.
 *
 * @param first revision of the first one
 * @param last that of the last one
 * @param timeMillis the latest of their stamps
 * @param bytes length of the object
 */
record Segment(long first, long last, long timeMillis, long bytes) {
    /** More than the largest log entry together with a full segment before it. */
    static final int BYTES_MAX = 128 << 20;

    private static final int MAGIC = 0x4d52_616c; // "MRal"
    private static final int HEAD_BYTES = 12;
    private static final int ENTRY_HEAD_BYTES = 21;

    /** Describes one or more entries. */
    static Segment of(List<ArchivedEntry> entries) {
        return new Segment(
                entries.get(0).revision(),
                entries.get(entries.size() - 1).revision(),
                entries.stream().mapToLong(ArchivedEntry::stampMillis).reduce(0, Math::max),
                HEAD_BYTES
                        + entries.stream()
                                .mapToLong(entry -> (long) ENTRY_HEAD_BYTES + entry.command().length)
                                .sum()
                        + Integer.BYTES);
    }

    static byte[] encode(List<ArchivedEntry> entries) {
        Segment segment = of(entries);
        byte[] bytes = new byte[Math.toIntExact(segment.bytes)];
        ByteBuffer out = ByteBuffer.wrap(bytes).putInt(MAGIC).putLong(segment.first);
        for (ArchivedEntry entry : entries) {
            out.putLong(entry.stampMillis()).putLong(entry.digest()).put((byte) (entry.executed() ? 1 : 0));
            out.putInt(entry.command().length).put(entry.command());
        }
        out.putInt(Checksum.crc32c(bytes, 0, out.position()));
        return bytes;
    }

    /**
     * The entries in an object, one or more.
     *
     * @throws IOException if it is damaged
     */
    static List<ArchivedEntry> decode(byte[] bytes) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        int end = bytes.length - Integer.BYTES;
        if (end <= HEAD_BYTES || in.getInt() != MAGIC || in.getInt(end) != Checksum.crc32c(bytes, 0, end)) {
            throw new IOException("its checksum differs");
        }
        in.limit(end);
        List<ArchivedEntry> entries = new ArrayList<>();
        for (long revision = in.getLong(); in.hasRemaining(); revision++) {
            requireBytes(in, ENTRY_HEAD_BYTES);
            long stampMillis = in.getLong();
            long digest = in.getLong();
            boolean executed = in.get() == 1;
            int length = in.getInt();
            requireBytes(in, length);
            byte[] command = new byte[length];
            in.get(command);
            entries.add(new ArchivedEntry(revision, stampMillis, digest, executed, command));
        }
        return entries;
    }

    private static void requireBytes(ByteBuffer in, int bytes) throws IOException {
        if (bytes < 0 || bytes > in.remaining()) {
            throw new IOException("an entry is cut off at byte " + in.position());
        }
    }
}
