package io.metroon.content;

import io.metroon.content.ContentStoreException.Kind;
import io.metroon.namespace.model.Chunk;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Stores chunks as files {@code ab/NAME} in a directory, where {@code ab} is the start of the name. A file with its
 * final name is complete and durable: it is written to a temporary file, synced and renamed, and the directory is
 * synced. Temporary files left by a crash are deleted at the next start.
 *
 * <p>A damaged file stays, since its other blocks may be the last copy. A file {@code damaged/NAME} records the damage until a read
 * of the whole chunk succeeds. It is empty unless the hash was wrong despite right checksums: then no block is read. Thread-safe. Every method but {@link #readFromMemory} blocks on the disk.
 */
public final class ChunkDirectory {
    private static final String UNFINISHED = "unfinished";
    private static final String DAMAGED = "damaged";

    private static final int BUFFERED_BYTES = 8 * ChunkFormat.BLOCK_BYTES;

    /** A channel would copy each array through such a buffer anyway. */
    private static final ThreadLocal<ByteBuffer> BUFFER =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect((int) ChunkFormat.fileBytes(BUFFERED_BYTES)));

    /** About 2 MiB of heap. With more damage, each look asks the disk. */
    private static final int DAMAGED_MAX = 16_384;

    private final Path root;
    private final Disk disk;
    /** By name, whether the hash was wrong. */
    private final Map<String, Boolean> damaged = new ConcurrentHashMap<>();

    private final AtomicLong writes = new AtomicLong();
    private volatile boolean hasMoreDamage;

    /** The disk under a directory. */
    public interface Disk {
        /** Fails if the directory may be only the place where its disk belongs. Nothing is created there then. */
        default void requireMounted() throws IOException {}

        /** An access has failed, which costs one chunk. */
        default void failed(IOException error) {}
    }

    private ChunkDirectory(Path root, Disk disk) {
        this.root = root;
        this.disk = disk;
    }

    /** Opens a directory, which is created if it doesn't exist; its parent must exist. */
    public static ChunkDirectory open(Path root) throws IOException {
        return open(root, new Disk() {});
    }

    /** The same on a disk that hears of errors. */
    public static ChunkDirectory open(Path root, Disk disk) throws IOException {
        ChunkDirectory directory = at(root, disk);
        directory.prepare();
        sync(root.resolve("..").toAbsolutePath());
        return directory;
    }

    /** A directory as it is. Writes nothing. */
    public static ChunkDirectory at(Path root, Disk disk) {
        ChunkDirectory directory = new ChunkDirectory(root, disk);
        try (DirectoryStream<Path> marks = Files.newDirectoryStream(root.resolve(DAMAGED))) {
            marks.forEach(mark -> directory.remember(
                    String.valueOf(mark.getFileName()), mark.toFile().length() > 0));
        } catch (NoSuchFileException none) {
            // Nothing was ever damaged.
        } catch (IOException | DirectoryIteratorException e) {
            directory.hasMoreDamage = true;
        }
        return directory;
    }

    /** Creates the folders, and deletes temporary files. */
    public void prepare() throws IOException {
        createFolders();
        try (DirectoryStream<Path> left = Files.newDirectoryStream(root.resolve(UNFINISHED))) {
            left.forEach(file -> attempt(() -> Files.deleteIfExists(file)));
        } catch (DirectoryIteratorException e) {
            disk.failed(Objects.requireNonNull(e.getCause()));
        }
    }

    private void createFolders() throws IOException {
        disk.requireMounted();
        if (!Files.isDirectory(root)) {
            Files.createDirectory(root);
        }
        Files.createDirectories(root.resolve(UNFINISHED));
        for (int firstByte = 0; firstByte < 256; firstByte++) {
            Path folder = root.resolve(folder(firstByte));
            attempt(() -> Files.createDirectories(folder));
        }
        sync(root);
    }

    /** For a step whose failure must not end the others. */
    private void attempt(Transfers.Transfer step) {
        try {
            step.run();
        } catch (IOException e) {
            disk.failed(e);
        }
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
        return (!damaged.isEmpty() && damaged.containsKey(chunk.name()))
                || (hasMoreDamage && Files.exists(mark(chunk)));
    }

    private boolean hasWrongHash(Chunk chunk) {
        return (!damaged.isEmpty() && damaged.getOrDefault(chunk.name(), false))
                || (hasMoreDamage && mark(chunk).toFile().length() > 0);
    }

    private Path mark(Chunk chunk) {
        return root.resolve(DAMAGED).resolve(chunk.name());
    }

    private void remember(String name, boolean wrongHash) {
        if (damaged.size() < DAMAGED_MAX || damaged.containsKey(name)) {
            damaged.put(name, wrongHash);
        } else {
            hasMoreDamage = true;
        }
    }

    private void markDamaged(Chunk chunk, boolean wrongHash) {
        if (wrongHash ? !hasWrongHash(chunk) : !isKnownDamaged(chunk)) {
            remember(chunk.name(), wrongHash);
            attempt(() -> {
                disk.requireMounted();
                Files.createDirectories(root.resolve(DAMAGED));
                Files.writeString(
                        mark(chunk),
                        wrongHash ? "wrong hash\n" : "",
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.SYNC);
                sync(root.resolve(DAMAGED));
                sync(root);
            });
        }
    }

    /** Not synced: a mark that reappears costs one read. */
    private void unmark(Chunk chunk) {
        if (isKnownDamaged(chunk)) {
            // It may be of the file that was replaced.
            MappedChunks.OF_PROCESS.remove(root, chunk);
            attempt(() -> Files.deleteIfExists(mark(chunk)));
            damaged.remove(chunk.name());
        }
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
        write(chunk, ChunkBytes.of(bytes));
    }

    public void write(Chunk chunk, ChunkBytes bytes) throws IOException {
        Path folder = root.resolve(folder(chunk.hash()[0] & 0xFF));
        if (has(chunk) && isSound(chunk)) {
            // Another thread may have renamed the file and not synced the directory yet, or a crash came in between.
            sync(folder);
            return;
        }
        try {
            replace(chunk, bytes, folder);
        } catch (NoSuchFileException deletedFolder) {
            createFolders();
            replace(chunk, bytes, folder);
        }
    }

    private void replace(Chunk chunk, ChunkBytes bytes, Path folder) throws IOException {
        Path temporary = root.resolve(UNFINISHED).resolve(chunk.name() + '.' + writes.incrementAndGet());
        try {
            writeSynced(temporary, chunk, bytes);
            Path path = path(chunk);
            Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            sync(folder);
            unmark(chunk);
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

    private static void writeSynced(Path file, Chunk chunk, ChunkBytes bytes) throws IOException {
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
        try (FileChannel channel = FileChannel.open(path(chunk), StandardOpenOption.READ)) {
            ChunkFormat.verify(chunk, channel.size(), Channels.newInputStream(channel));
            unmark(chunk);
            return true;
        } catch (IOException e) {
            ContentStoreException unused = unreadable(chunk, e); // marks damage, and tells the disk
            return false;
        }
    }

    /**
     * Reads and verifies a whole chunk.
     *
     * @throws ContentStoreException MISSING or DAMAGED; UNAVAILABLE for an error that says nothing about the file
     */
    public byte[] readWhole(Chunk chunk) throws IOException {
        try (FileChannel channel = FileChannel.open(path(chunk), StandardOpenOption.READ)) {
            long bytes = Math.min(channel.size(), ChunkFormat.fileBytes(Chunk.BYTES_MAX) + 1);
            byte[] whole = ChunkFormat.decodeWhole(
                    chunk, read(channel, 0, ByteBuffer.allocate((int) bytes)).array());
            unmark(chunk);
            return whole;
        } catch (IOException e) {
            throw unreadable(chunk, e);
        }
    }

    /**
     * Reads bytes of a chunk and verifies their blocks.
     *
     * @throws ContentStoreException as {@link #readWhole}
     */
    public byte[] read(Chunk chunk, int offset, int length) throws IOException {
        byte[] bytes = readFromMemory(chunk, offset, length);
        if (bytes != null) {
            return bytes;
        }
        try (FileChannel channel = FileChannel.open(path(chunk), StandardOpenOption.READ)) {
            if (channel.size() != ChunkFormat.fileBytes(chunk.length())) {
                throw new ContentStoreException(Kind.DAMAGED, "chunk " + chunk + ": the file has the wrong length");
            } else if (hasWrongHash(chunk)) {
                throw new ContentStoreException(Kind.DAMAGED, "chunk " + chunk + ": the bytes have the wrong hash");
            }
            bytes = read(chunk, offset, length, channel);
            if (isSmall(chunk, length)) {
                MappedChunks.OF_PROCESS.add(root, chunk, channel);
            }
            return bytes;
        } catch (IOException e) {
            throw unreadable(chunk, e);
        }
    }

    /** As {@link #read}, without waiting for the disk. Null unless the read is small, follows another in its chunk, and finds sound blocks. */
    public byte @Nullable [] readFromMemory(Chunk chunk, int offset, int length) {
        try {
            return isSmall(chunk, length)
                            && !hasMoreDamage
                            && !hasWrongHash(chunk)
                            && MappedChunks.OF_PROCESS.copy(
                                    root,
                                    chunk,
                                    ChunkFormat.span(chunk, offset, length),
                                    BUFFER.get().clear())
                    ? ChunkFormat.decode(chunk, offset, length, BUFFER.get())
                    : null;
        } catch (ContentStoreException maybeReplaced) {
            // Only the file that has the name now can be called damaged.
            return null;
        }
    }

    private static boolean isSmall(Chunk chunk, int length) {
        return length > 0 && length <= ChunkFormat.BLOCK_BYTES && length <= chunk.length() / 16;
    }

    private static byte[] read(Chunk chunk, int offset, int length, FileChannel channel) throws IOException {
        byte[] bytes = new byte[length];
        for (int from = offset; from < offset + length; ) {
            int count = Math.min(offset + length - from, BUFFERED_BYTES - from % ChunkFormat.BLOCK_BYTES);
            ChunkFormat.Span span = ChunkFormat.span(chunk, from, count);
            ByteBuffer blocks = BUFFER.get().clear().limit(span.bytes());
            if (read(channel, span.position(), blocks).hasRemaining()) {
                throw new ContentStoreException(Kind.DAMAGED, "chunk " + chunk + ": the file was cut");
            }
            ChunkFormat.decode(chunk, from, count, blocks, bytes, from - offset);
            from += count;
        }
        return bytes;
    }

    private ContentStoreException unreadable(Chunk chunk, IOException failure) {
        if (failure instanceof NoSuchFileException) {
            return new ContentStoreException(Kind.MISSING, "chunk " + chunk + " is missing on this node");
        } else if (failure instanceof ContentStoreException wrongBytes) {
            markDamaged(chunk, ChunkFormat.isWrongHash(wrongBytes));
            return wrongBytes;
        }
        disk.failed(failure);
        boolean isDamage = !(failure instanceof ClosedChannelException) && staysUnreadable(path(chunk));
        if (isDamage) {
            markDamaged(chunk, false);
        }
        return new ContentStoreException(
                isDamage ? Kind.DAMAGED : Kind.UNAVAILABLE,
                "chunk " + chunk + " can't be read on this node: " + failure,
                failure);
    }

    /**
     * Whether a file's inode or blocks fail a second time. Java drops the number of an error, and its text depends on the locale. But neither
     * a {@code stat} nor a read of an open file needs a descriptor or a right, so their errors are those of the medium.
     */
    private static boolean staysUnreadable(Path file) {
        try {
            Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        } catch (NoSuchFileException | AccessDeniedException e) {
            return false;
        } catch (IOException e) {
            // Otherwise the whole disk may be away.
            return Files.isDirectory(file.resolveSibling("."));
        }
        try (InputStream in = Files.newInputStream(file)) {
            in.transferTo(OutputStream.nullOutputStream());
            return false;
        } catch (FileSystemException | ClosedChannelException notOpen) {
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    private static ByteBuffer read(FileChannel channel, long position, ByteBuffer into) throws IOException {
        while (into.hasRemaining() && channel.read(into, position + into.position()) >= 0) {
            // Reads may be short. The file ends early only if another process truncates it.
        }
        return into;
    }

    /** Deletes a chunk, if it exists. Not synced: a chunk that reappears after a crash is swept again. */
    public boolean delete(Chunk chunk) throws IOException {
        MappedChunks.OF_PROCESS.remove(root, chunk);
        boolean deleted = Files.deleteIfExists(path(chunk));
        unmark(chunk);
        return deleted;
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
            createFolders();
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return chunks;
    }

    /** Also a file of the wrong or an unknown length is listed, so that it can be repaired or deleted. */
    private void addChunk(Path file, List<Chunk> chunks) {
        try {
            chunks.add(Chunk.named(file.getFileName().toString(), Math.max(1, lengthIn(file))));
        } catch (NoSuchFileException | IllegalArgumentException e) {
            // Deleted meanwhile, or not a chunk.
        }
    }

    private int lengthIn(Path file) throws NoSuchFileException {
        try {
            return ChunkFormat.lengthIn(Files.size(file));
        } catch (NoSuchFileException deleted) {
            throw deleted;
        } catch (IOException e) {
            disk.failed(e);
            return -1;
        }
    }
}
