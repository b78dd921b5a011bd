package io.metroon.node.backup;

import io.metroon.content.Hashes;
import io.metroon.namespace.model.Chunk;
import io.metroon.replica.snapshot.BackupFile;
import io.metroon.replica.snapshot.DamagedBackupException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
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
    }

    /**
     * The content section of a backup.
     *
     * @param carried whether the backup contains the content, rather than only referring to it
     * @param chunks how many it contains
     * @param bytes that they have together
     * @param keptUntil until when the cluster keeps content that is not carried; 1970 for no promise
     */
    public record Contents(boolean carried, long chunks, long bytes, Instant keptUntil) {}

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
        while (magic == ContentSection.RECORD_MAGIC && carried) {
            bytes += record(chunks + 1, sink);
            chunks++;
            progress.at(position, total);
            magic = magic();
        }
        trailer(magic, chunks, bytes);
        if (in.read() >= 0) {
            throw damaged("there is more data after the end");
        }
        progress.at(position, total);
        return new Contents(carried, chunks, bytes, Instant.ofEpochSecond(carried ? 0 : 60L * kept));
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

    private int record(long number, Sink sink) throws IOException {
        String name = "chunk " + number + " of the content";
        byte[] rest = take(ContentSection.RECORD_HEAD_BYTES - 4, name);
        byte[] head = ByteBuffer.allocate(ContentSection.RECORD_HEAD_BYTES)
                .putInt(ContentSection.RECORD_MAGIC)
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
        Chunk chunk = new Chunk(hash, length, deadlineMillis);
        byte[] bytes = take(length, name);
        if (!Hashes.match(chunk, bytes)) {
            throw damaged(name + ", " + chunk + ": the hash doesn't match");
        }
        sink.accept(chunk, bytes);
        return length;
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
