package io.metroon.node.backup;

import io.metroon.content.Hashes;
import io.metroon.namespace.model.Chunk;
import io.metroon.replica.snapshot.BackupFile;
import io.metroon.replica.snapshot.DamagedBackupException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Locale;

/** Reads the content section of a backup, up to the end of the file, and checks every chunk against its hash. */
public final class ContentReader {
    private final InputStream in;
    private final BackupFile.Progress progress;
    private final long total;
    private long position;

    /** Receives each chunk that was checked. */
    @FunctionalInterface
    public interface Sink {
        /** Receives the next chunk. */
        void accept(Chunk chunk, byte[] bytes) throws IOException;

        /** Receives, in its place, a chunk that was lost when the backup was taken. */
        default void lost(Chunk chunk) throws IOException {}
    }

    /**
     * The content section of a backup.
     *
     * @param carried whether the backup contains the content, rather than only referring to it
     * @param chunks how many it contains
     * @param bytes that they have together
     * @param keptUntil until when the cluster keeps content that is not carried; 1970 for no promise
     * @param lossReport JSON that names what an incomplete backup lacks; empty for any other
     */
    public record Contents(boolean carried, long chunks, long bytes, Instant keptUntil, String lossReport) {
        /** Of a backup that lacks nothing. */
        public Contents(boolean carried, long chunks, long bytes, Instant keptUntil) {
            this(carried, chunks, bytes, keptUntil, "");
        }
    }

    /**
     * A reader.
     *
     * @param in positioned after the snapshot
     * @param position that position in the file, bytes
     * @param total length of the file, bytes
     */
    public ContentReader(InputStream in, long position, long total, BackupFile.Progress progress) {
        this.in = in;
        this.position = position;
        this.total = total;
        this.progress = progress;
    }

    /**
     * Reads everything.
     *
     * @throws DamagedBackupException naming the damaged part
     */
    public Contents read(Sink sink) throws IOException {
        int kept = head();
        boolean carried = kept == 1;
        long chunks = 0;
        long bytes = 0;
        int magic = magic();
        long gaps = 0;
        while (carried && (magic == ContentSection.RECORD_MAGIC || magic == ContentSection.GAP_MAGIC)) {
            String name = "chunk " + (chunks + gaps + 1) + " of the content";
            Chunk chunk = chunk(magic, name);
            if (magic == ContentSection.GAP_MAGIC) {
                sink.lost(chunk);
                gaps++;
            } else {
                sink.accept(chunk, bytes(chunk, name));
                bytes += chunk.length();
                chunks++;
            }
            progress.at(position, total);
            magic = magic();
        }
        String report = "";
        if (gaps == 0) {
            trailer(magic, chunks, bytes);
        } else {
            report = incompleteEnd(magic, chunks, bytes);
        }
        if (in.read() >= 0) {
            throw damaged("there is more data after the end");
        }
        progress.at(position, total);
        return new Contents(carried, chunks, bytes, Instant.ofEpochSecond(carried ? 0 : 60L * kept), report);
    }

    private int head() throws IOException {
        byte[] bytes = take(ContentSection.HEAD_BYTES, "the head of the content");
        ByteBuffer head = ByteBuffer.wrap(bytes);
        if (head.getLong() != ContentSection.HEAD_MAGIC || !ContentSection.isSealed(bytes)) {
            throw damaged("the head of the content is wrong");
        }
        int format = head.getInt();
        if (format != ContentSection.FORMAT) {
            throw new IOException("the content of the backup has format " + format + ", but this version knows"
                    + " format " + ContentSection.FORMAT + ": use the version that wrote it, or a newer one");
        }
        return head.getInt();
    }

    private int magic() throws IOException {
        return ByteBuffer.wrap(take(4, "the content")).getInt();
    }

    private Chunk chunk(int magic, String name) throws IOException {
        byte[] rest = take(ContentSection.RECORD_HEAD_BYTES - 4, name);
        byte[] head = ByteBuffer.allocate(ContentSection.RECORD_HEAD_BYTES)
                .putInt(magic)
                .put(rest)
                .array();
        ByteBuffer fields = ByteBuffer.wrap(rest);
        byte[] hash = new byte[ContentSection.HASH_BYTES];
        fields.get(hash);
        long deadlineMillis = fields.getLong();
        int length = fields.getInt();
        if (!ContentSection.isSealed(head) || length < 1 || length > Chunk.BYTES_MAX) {
            throw damaged(name + ": its head is wrong");
        }
        return new Chunk(hash, length, deadlineMillis);
    }

    private byte[] bytes(Chunk chunk, String name) throws IOException {
        byte[] bytes = take(chunk.length(), name);
        if (!Hashes.match(chunk, bytes)) {
            throw damaged(name + ", " + chunk + ": the hash doesn't match");
        }
        return bytes;
    }

    private String incompleteEnd(int firstMagic, long chunks, long bytes) throws IOException {
        String part = "the report of lost chunks";
        int magic = firstMagic;
        while (magic == ContentSection.FILLER_MAGIC) {
            magic = magic();
        }
        int length = ByteBuffer.wrap(take(Integer.BYTES, part)).getInt();
        if (magic != ContentSection.REPORT_MAGIC || length < 1 || length > ContentSection.REPORT_BYTES_MAX) {
            throw damaged("a chunk or " + part + " is wrong");
        }
        byte[] report = take(length, part);
        byte[] rest = take(Integer.BYTES + ContentSection.TRAILER_BYTES, part);
        byte[] expected = ContentSection.incompleteEnd(report, chunks, bytes);
        if (!Arrays.equals(rest, 0, rest.length, expected, expected.length - rest.length, expected.length)) {
            throw damaged(part + " is wrong, or chunks are missing");
        }
        return new String(report, StandardCharsets.UTF_8);
    }

    private void trailer(int magic, long chunks, long bytes) throws IOException {
        byte[] rest = take(ContentSection.TRAILER_BYTES - 4, "the trailer of the content");
        byte[] trailer = ByteBuffer.allocate(ContentSection.TRAILER_BYTES)
                .putInt(magic)
                .put(rest)
                .array();
        if (!Arrays.equals(trailer, ContentSection.trailer(chunks, bytes))) {
            throw damaged("a chunk or the trailer of the content is wrong, or chunks are missing");
        }
    }

    private byte[] take(int length, String part) throws IOException {
        byte[] bytes = in.readNBytes(length);
        position += bytes.length;
        if (bytes.length < length) {
            throw damaged(part + ": the file is truncated there");
        }
        return bytes;
    }

    private DamagedBackupException damaged(String what) {
        return new DamagedBackupException(
                String.format(Locale.ROOT, "the backup is damaged: %s, before byte %,d", what, position));
    }
}
