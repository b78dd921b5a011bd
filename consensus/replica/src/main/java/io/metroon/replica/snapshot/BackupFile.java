package io.metroon.replica.snapshot;

import io.metroon.replica.disk.Checksum;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/**
 * A snapshot in one file: head, manifest, chunks, trailer. Each part has a checksum, which locates damage, and the trailer has the
 * SHA-256 of the whole file. Format: {@code docs/formats/backup.md}.
 */
public final class BackupFile {
    /** The version that this release writes, and the only one that it reads. */
    public static final int FORMAT = 1;

    static final long MAGIC = 0x4d52_6261_636b_7570L; // "MRbackup"
    static final int CHUNK_MAGIC = 0x4d52_636b; // "MRck"
    static final int TRAILER_MAGIC = 0x4d52_656e; // "MRen"
    static final int HEAD_BYTES = 20;
    static final int CHUNK_HEAD_BYTES = 12;
    static final int TRAILER_BYTES = 44;

    private BackupFile() {}

    /** Receives the progress of a long read. */
    @FunctionalInterface
    public interface Progress {
        /** Ignores it. */
        Progress NONE = (done, total) -> {};

        /**
         * Reports the progress.
         *
         * @param done bytes read so far
         * @param total bytes of the file
         */
        void at(long done, long total);
    }

    /** A backup that can be read more than once. */
    @FunctionalInterface
    public interface Source {
        /** Opens it at the start. */
        InputStream open() throws IOException;
    }

    /** The size of this snapshot's file in bytes. */
    public static long length(SnapshotManifest manifest) {
        return HEAD_BYTES
                + manifest.encode().length
                + manifest.chunks().size() * (long) CHUNK_HEAD_BYTES
                + manifest.length()
                + TRAILER_BYTES;
    }

    /**
     * Creates the file of a snapshot while it is read, with one chunk in memory at a time. Pin the snapshot until the stream is closed.
     *
     * @return a stream whose reads throw an {@link IOException} if a chunk is damaged
     */
    public static InputStream openStream(SnapshotStore.Snapshot snapshot) {
        SnapshotManifest manifest = snapshot.manifest();
        int chunks = manifest.chunks().size();
        MessageDigest digest = Sha256.digest();
        return new ChunkStream(chunks + 2, part -> {
            if (part == chunks + 1) {
                return trailer(length(manifest), digest);
            }
            byte[] bytes = part == 0 ? head(manifest) : framed(part - 1, snapshot.chunk(part - 1));
            digest.update(bytes);
            return bytes;
        });
    }

    /** Writes the file of a snapshot. */
    public static void write(SnapshotStore.Snapshot snapshot, OutputStream out) throws IOException {
        try (InputStream in = openStream(snapshot)) {
            in.transferTo(out);
        }
    }

    /**
     * Reads a whole file and checks every byte of it.
     *
     * @return its manifest
     * @throws DamagedBackupException naming the damaged part
     */
    public static SnapshotManifest verify(InputStream in, Progress progress) throws IOException {
        BackupReader reader = new BackupReader(in, progress);
        SnapshotManifest manifest = reader.read(chunk -> {});
        reader.requireEnd();
        return manifest;
    }

    /**
     * Reads and checks the snapshot at the start of a file that has more content after it. Afterwards the stream is at the end of the
     * snapshot's trailer.
     *
     * @return its manifest
     * @throws DamagedBackupException naming the damaged part
     */
    public static SnapshotManifest verifyBeginning(InputStream in, Progress progress) throws IOException {
        return new BackupReader(in, progress).read(chunk -> {});
    }

    /**
     * Writes the state in a file to a stream. The snapshot is checked completely before, and again while it is written. Content after the
     * snapshot is ignored.
     *
     * @throws DamagedBackupException naming the damaged part; nothing was written
     */
    public static SnapshotManifest extract(Source source, OutputStream to, Progress progress) throws IOException {
        try (InputStream in = source.open()) {
            verifyBeginning(in, progress);
        }
        try (InputStream in = source.open()) {
            return new BackupReader(in, Progress.NONE).read(to::write);
        }
    }

    private static byte[] head(SnapshotManifest manifest) {
        byte[] encoded = manifest.encode();
        return ByteBuffer.allocate(HEAD_BYTES + encoded.length)
                .putLong(MAGIC)
                .putInt(FORMAT)
                .putInt(encoded.length)
                .putInt(crcOfHead(FORMAT, encoded.length))
                .put(encoded)
                .array();
    }

    static int crcOfHead(int format, int manifestBytes) {
        return Checksum.crc32c(ByteBuffer.allocate(16)
                .putLong(MAGIC)
                .putInt(format)
                .putInt(manifestBytes)
                .array());
    }

    private static byte[] framed(int number, byte[] chunk) {
        return ByteBuffer.allocate(CHUNK_HEAD_BYTES + chunk.length)
                .putInt(CHUNK_MAGIC)
                .putInt(number)
                .putInt(chunk.length)
                .put(chunk)
                .array();
    }

    private static byte[] trailer(long length, MessageDigest digest) {
        return ByteBuffer.allocate(TRAILER_BYTES)
                .putInt(TRAILER_MAGIC)
                .putLong(length)
                .put(digest.digest())
                .array();
    }
}
