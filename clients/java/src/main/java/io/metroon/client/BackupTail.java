package io.metroon.client;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.zip.CRC32C;

/** Passes a backup on and keeps its end, which says whether it is complete: see {@code docs/formats/backup.md}. Not thread-safe. */
final class BackupTail extends OutputStream {
    private static final int COMPLETE_MAGIC = 0x4d52_6365;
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

    /** To be called after the last byte. Fails without a trailer: a proxy can take a node's crash for the end of the body. */
    Optional<BackupLosses> losses() {
        int reportEnd = end - TRAILER_BYTES - Integer.BYTES;
        ByteBuffer fields = ByteBuffer.wrap(tail);
        int magic = end < TRAILER_BYTES ? 0 : fields.getInt(end - TRAILER_BYTES);
        if (magic == COMPLETE_MAGIC && isSealed()) {
            return Optional.empty();
        } else if (magic != INCOMPLETE_MAGIC || reportEnd < 0) {
            throw new UnavailableException("the backup lacks its end, so its transfer broke off");
        }
        int length = fields.getInt(reportEnd);
        try {
            return Optional.of(
                    BackupLosses.parse(new String(tail, reportEnd - length, length, StandardCharsets.UTF_8)));
        } catch (IOException | IndexOutOfBoundsException e) {
            throw new UnavailableException("the backup is incomplete, and its report is damaged: " + e.getMessage());
        }
    }

    private boolean isSealed() {
        CRC32C crc = new CRC32C();
        crc.update(tail, end - TRAILER_BYTES, TRAILER_BYTES - Integer.BYTES);
        return ByteBuffer.wrap(tail).getInt(end - Integer.BYTES) == (int) crc.getValue();
    }
}
