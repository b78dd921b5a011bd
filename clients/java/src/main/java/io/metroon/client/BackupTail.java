package io.metroon.client;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Passes a backup on and keeps its end, which says whether it is complete: see {@code docs/formats/backup.md}. Not thread-safe. */
final class BackupTail extends OutputStream {
    private static final int INCOMPLETE_MAGIC = 0x4d52_6369;
    private static final int TRAILER_BYTES = 24;
    private static final int KEPT_BYTES = (1 << 20) + Integer.BYTES + TRAILER_BYTES;

    private final OutputStream out;
    private final byte[] tail = new byte[2 * KEPT_BYTES];
    private int end;

    BackupTail(OutputStream out) {
        this.out = out;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value});
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        out.write(bytes, offset, length);
        int kept = Math.min(length, KEPT_BYTES);
        if (end + kept > tail.length) {
            System.arraycopy(tail, end - KEPT_BYTES, tail, 0, KEPT_BYTES);
            end = KEPT_BYTES;
        }
        System.arraycopy(bytes, offset + length - kept, tail, end, kept);
        end += kept;
    }

    /** To be called after the last byte. */
    Optional<BackupLosses> losses() {
        int reportEnd = end - TRAILER_BYTES - Integer.BYTES;
        ByteBuffer fields = ByteBuffer.wrap(tail);
        if (reportEnd < 0 || fields.getInt(end - TRAILER_BYTES) != INCOMPLETE_MAGIC) {
            return Optional.empty();
        }
        int length = fields.getInt(reportEnd);
        try {
            return Optional.of(
                    BackupLosses.parse(new String(tail, reportEnd - length, length, StandardCharsets.UTF_8)));
        } catch (IOException | IndexOutOfBoundsException e) {
            throw new UnavailableException("the backup is incomplete, and its report is damaged: " + e.getMessage());
        }
    }
}
