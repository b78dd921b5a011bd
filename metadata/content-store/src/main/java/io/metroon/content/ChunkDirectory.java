package io.metroon.content;

import io.metroon.content.ContentStoreException.Kind;
import io.metroon.namespace.model.Chunk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Stores chunks as files {@code ab/NAME} in a directory, where {@code ab} is the start of the name. A file with its
 * final name is complete and durable: it is written to a temporary file, synced and renamed, and the directory is
 * synced. Temporary files left by a crash are deleted at the next start. Thread-safe. Every method blocks on the disk.
 */
public final class ChunkDirectory {
    private static final String UNFINISHED = "unfinished";

    /** Eight blocks. A channel would copy each array through such a buffer anyway. */
    private static final ThreadLocal<ByteBuffer> BUFFER = ThreadLocal.withInitial(
            () -> ByteBuffer.allocateDirect((int) ChunkFormat.fileBytes(8 * ChunkFormat.BLOCK_BYTES)));

    /** About 2 MiB of heap. A disk with more damage has raised its alarm already. */
    private static final int DAMAGED_MAX = 16_384;

    private final Path root;
    private final Set<Chunk> damaged = ConcurrentHashMap.newKeySet();
    private final AtomicLong writes = new AtomicLong();

    private ChunkDirectory(Path root) {
        this.root = root;
    }

    /** Opens a directory, which is created if it doesn't exist; its parent must exist. */
    public static ChunkDirectory open(Path root) throws IOException {
        createFolders(root);
        try (DirectoryStream<Path> left = Files.newDirectoryStream(root.resolve(UNFINISHED))) {
            for (Path file : left) {
                Files.delete(file);
            }
        }
        return new ChunkDirectory(root);
    }

    private static void createFolders(Path root) throws IOException {
        if (!Files.isDirectory(root)) {
            Files.createDirectory(root);
        }
        Files.createDirectories(root.resolve(UNFINISHED));
        for (int firstByte = 0; firstByte < 256; firstByte++) {
            Files.createDirectories(root.resolve(folder(firstByte)));
        }
        sync(root);
        sync(root.resolve("..").toAbsolutePath());
    }

    private static String folder(int firstByte) {
        return HexFormat.of().toHexDigits((byte) firstByte);
    }

    private Path path(Chunk chunk) {
        String name = chunk.name();
        return root.resolve(name.substring(0, 2)).resolve(name);
    }

    /** Whether a read has found the file of a chunk damaged, and nothing has repaired it since. */
    public boolean isKnownDamaged(Chunk chunk) {
        return damaged.contains(chunk);
    }

    /** Whether a chunk has a file of the right length, without known damage. Doesn't read it. */
    public boolean has(Chunk chunk) {
        // Unlike Files.size, this makes no exception for an absent file, of which a new node has millions.
        return path(chunk).toFile().length() == ChunkFormat.fileBytes(chunk.length()) && !isKnownDamaged(chunk);
    }

    /** Whether the file of a chunk was written within a time. */
    public boolean isFresh(Chunk chunk, long millis) {
        return Math.abs(System.currentTimeMillis() - path(chunk).toFile().lastModified()) < millis;
    }

    /** How many durable writes have begun. */
    public long writes() {
        return writes.get();
    }

    /** Stores a chunk durably, unless there is a sound copy already. */
    public void write(Chunk chunk, byte[] bytes) throws IOException {
        Path folder = root.resolve(folder(chunk.hash()[0] & 0xFF));
        if (has(chunk) && isSound(chunk)) {
            // Another thread may have renamed the file and not synced the directory yet, or a crash came in between.
            sync(folder);
            return;
        }
        Path temporary = root.resolve(UNFINISHED).resolve(chunk.name() + '.' + writes.incrementAndGet());
        try {
            writeSynced(temporary, chunk, bytes);
            Path path = path(chunk);
            Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            sync(folder);
            damaged.remove(chunk);
        } catch (IOException e) {
            Files.deleteIfExists(temporary);
            throw e;
        }
    }

    /** Writes a file into a channel. */
    interface Filling {
        void into(FileChannel file, ByteBuffer buffer) throws IOException;
    }

    /** Stores a copy that a crash may lose or damage, for a cache. Nobody may read it before this returns. */
    void writeUnsynced(Chunk chunk, Filling filling) throws IOException {
        Files.createDirectories(root.resolve(folder(chunk.hash()[0] & 0xFF)));
        try (FileChannel channel = FileChannel.open(
                path(chunk),
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE)) {
            filling.into(channel, BUFFER.get());
        }
    }

    private static void writeSynced(Path file, Chunk chunk, byte[] bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            ChunkFormat.write(chunk, bytes, BUFFER.get(), channel);
            channel.force(true);
        }
    }

    private static void sync(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Whether there is a complete and undamaged copy. Reads all of it. */
    public boolean isSound(Chunk chunk) throws IOException {
        try {
            readWhole(chunk);
            return true;
        } catch (ContentStoreException e) {
            return false;
        }
    }

    /**
     * Reads and verifies a whole chunk.
     *
     * @throws ContentStoreException MISSING or DAMAGED
     */
    public byte[] readWhole(Chunk chunk) throws IOException {
        try (FileChannel channel = FileChannel.open(path(chunk), StandardOpenOption.READ)) {
            long bytes = Math.min(channel.size(), ChunkFormat.fileBytes(Chunk.BYTES_MAX) + 1);
            byte[] whole = ChunkFormat.decodeWhole(
                    chunk, read(channel, 0, ByteBuffer.allocate((int) bytes)).array());
            damaged.remove(chunk);
            return whole;
        } catch (IOException e) {
            throw unreadable(chunk, e);
        }
    }

    /**
     * Reads bytes of a chunk and verifies their blocks.
     *
     * @throws ContentStoreException MISSING or DAMAGED
     */
    public byte[] read(Chunk chunk, int offset, int length) throws IOException {
        ChunkFormat.Span span = ChunkFormat.span(chunk, offset, length);
        try (FileChannel channel = FileChannel.open(path(chunk), StandardOpenOption.READ)) {
            if (channel.size() != ChunkFormat.fileBytes(chunk.length())) {
                throw new ContentStoreException(Kind.DAMAGED, "chunk " + chunk + ": the file has the wrong length");
            }
            ByteBuffer blocks = span.bytes() <= BUFFER.get().capacity()
                    ? BUFFER.get().clear().limit(span.bytes())
                    : ByteBuffer.allocate(span.bytes());
            return ChunkFormat.decode(chunk, offset, length, read(channel, span.position(), blocks));
        } catch (IOException e) {
            throw unreadable(chunk, e);
        }
    }

    // A read error counts as damage, since another copy may be sound.
    private ContentStoreException unreadable(Chunk chunk, IOException failure) {
        if (!(failure instanceof NoSuchFileException) && damaged.size() < DAMAGED_MAX) {
            damaged.add(chunk);
        }
        if (failure instanceof ContentStoreException known) {
            return known;
        }
        return failure instanceof NoSuchFileException
                ? new ContentStoreException(Kind.MISSING, "chunk " + chunk + " is missing on this node")
                : new ContentStoreException(
                        Kind.DAMAGED, "chunk " + chunk + " can't be read on this node: " + failure, failure);
    }

    private static ByteBuffer read(FileChannel channel, long position, ByteBuffer into) throws IOException {
        while (into.hasRemaining() && channel.read(into, position + into.position()) >= 0) {
            // Reads may be short. The file ends early only if another process truncates it.
        }
        return into;
    }

    /** Deletes a chunk, if it exists. Not synced: a chunk that reappears after a crash is swept again. */
    public boolean delete(Chunk chunk) throws IOException {
        damaged.remove(chunk);
        return Files.deleteIfExists(path(chunk));
    }

    /** The chunks whose hashes start with a byte, in any order. Ignores other files. */
    public List<Chunk> list(int firstByte) throws IOException {
        List<Chunk> chunks = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(root.resolve(folder(firstByte)))) {
            for (Path file : files) {
                addChunk(file, chunks);
            }
        } catch (NoSuchFileException deleted) {
            // Somebody has deleted the folder. Its chunks count as absent, and need a place again.
            createFolders(root);
        }
        return chunks;
    }

    private static void addChunk(Path file, List<Chunk> chunks) throws IOException {
        try {
            // Also list files of the wrong length, so that they can be repaired or deleted.
            chunks.add(Chunk.named(file.getFileName().toString(), Math.max(1, ChunkFormat.lengthIn(Files.size(file)))));
        } catch (NoSuchFileException | IllegalArgumentException e) {
            // Deleted meanwhile, or not a chunk.
        }
    }

    /** The free disk space, in bytes. */
    public long bytesFree() throws IOException {
        FileStore store = Files.getFileStore(root);
        return store.getUsableSpace();
    }
}
