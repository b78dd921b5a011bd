package io.metroon.content;

import com.sun.management.UnixOperatingSystemMXBean;
import io.metroon.namespace.model.Chunk;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;

/**
 * Lets a thread that must not wait for a disk, such as an event loop, read blocks of chunks from the page cache. Waking another thread costs
 * more than such a read. Only for a mapped file can Java ask whether its pages are in memory.
 *
 * <p>A file is mapped after a small read, and all are unmapped once a second: none pins a deleted file or a disk for longer. The files of a
 * second share one arena, since closing an arena interrupts every thread of the process for a moment. Readers hold the read lock while they
 * copy, so none meets a closed arena. No system call is made with the write lock. Thread-safe.
 */
final class MappedChunks {
    /** Windows can't delete or replace a mapped file. */
    private static final boolean MAY_MAP =
            ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean;

    /** One for all disks, since the process has one limit of mappings. Avoids the common pool, which an embedding application may block. */
    static final MappedChunks OF_PROCESS = new MappedChunks(
            1_024,
            CompletableFuture.delayedExecutor(
                    1,
                    TimeUnit.SECONDS,
                    task -> Thread.ofPlatform().name("metroon-unmap").daemon().start(task)));

    private final int filesMax;
    private final Executor later;
    private final ReadWriteLock lock = new ReentrantReadWriteLock();
    private Map<Key, MemorySegment> files = new HashMap<>();
    /** Null while nothing is mapped. */
    private @Nullable Arena arena;
    /** In the arena, with those of removed chunks and those that are being made. */
    private int mappings;

    private record Key(Path root, Chunk chunk) {}

    /** {@code later} runs a task when the files are to be unmapped. */
    MappedChunks(int filesMax, Executor later) {
        this.filesMax = MAY_MAP ? filesMax : 0;
        this.later = later;
    }

    /** Copies a part of a file to the start of a buffer, if that needs no disk. The bytes are not verified. */
    boolean copy(Path root, Chunk chunk, ChunkFormat.Span span, ByteBuffer into) {
        if (!lock.readLock().tryLock()) {
            return false;
        }
        try {
            MemorySegment file = files.get(new Key(root, chunk));
            MemorySegment part = file == null ? null : file.asSlice(span.position(), span.bytes());
            if (part == null || !part.isLoaded()) {
                return false;
            }
            into.put(0, part.asByteBuffer(), 0, span.bytes());
            // After a SIGBUS, compiled code goes on and throws only at a later call into the VM, such as this.
            byte[][][] _ = new byte[span.block() & 1][0][0];
            return true;
        } catch (InternalError goneSinceTheCheck) {
            return false;
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Maps the whole file of a chunk, if there is room. Blocks. */
    void add(Path root, Chunk chunk, FileChannel channel) {
        Key key = new Key(root, chunk);
        Arena owner = isWanted(key) ? reserve(key) : null;
        if (owner == null) {
            return;
        }
        try {
            put(
                    key,
                    channel.map(FileChannel.MapMode.READ_ONLY, 0, ChunkFormat.fileBytes(chunk.length()), owner),
                    owner);
        } catch (IOException unsupported) {
            // Each read then opens the file.
        } catch (IllegalStateException closedMeanwhile) {
            // The next read maps it.
        }
    }

    private boolean isWanted(Key key) {
        lock.readLock().lock();
        try {
            return mappings < filesMax && !files.containsKey(key);
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Counts a mapping before it is made, since it can't be undone alone. Null if it isn't wanted. */
    @SuppressWarnings("MustBeClosedChecker") // The timer closes the arena.
    private @Nullable Arena reserve(Key key) {
        lock.writeLock().lock();
        try {
            if (!isWanted(key)) {
                return null;
            }
            if (arena == null) {
                Arena opened = Arena.ofShared();
                later.execute(() -> unmapAll(opened));
                arena = opened;
            }
            mappings++;
            return arena;
        } finally {
            lock.writeLock().unlock();
        }
    }

    private void put(Key key, MemorySegment file, Arena owner) {
        lock.writeLock().lock();
        try {
            if (owner.equals(arena)) {
                files.put(key, file);
            }
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Ends the reads of a chunk. Its file is unmapped with the others. */
    void remove(Path root, Chunk chunk) {
        lock.writeLock().lock();
        try {
            files.remove(new Key(root, chunk));
        } finally {
            lock.writeLock().unlock();
        }
    }

    private void unmapAll(Arena owner) {
        lock.writeLock().lock();
        try {
            files = new HashMap<>();
            arena = null;
            mappings = 0;
        } finally {
            lock.writeLock().unlock();
        }
        owner.close();
    }
}
