package io.metroon.content;

import com.sun.management.UnixOperatingSystemMXBean;
import io.metroon.namespace.model.Chunk;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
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
 * <p>A file is mapped after a small read, and all are unmapped once a second: none pins a deleted file or a disk for longer. Readers hold the
 * read lock while they copy, since touching an unmapped file would crash the JVM. No system call is made with the write lock. Thread-safe.
 */
final class MappedChunks {
    private static final @Nullable Unmapper UNMAPPER = Unmapper.find();

    /** One for all disks, since the process has one limit of mappings. */
    static final MappedChunks OF_PROCESS =
            new MappedChunks(1_024, CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS));

    private final int filesMax;
    private final Executor later;
    private final ReadWriteLock lock = new ReentrantReadWriteLock();
    private Map<Key, MappedByteBuffer> files = new HashMap<>();
    private boolean unmapsLater;

    private record Key(Path root, Chunk chunk) {}

    /** Java 17 has no public way to unmap a file before the garbage collector does. */
    private record Unmapper(Object unsafe, Method invokeCleaner) {
        /** Null where no file is to be mapped. Windows can't delete or replace a mapped one. */
        static @Nullable Unmapper find() {
            try {
                Class<?> type = Class.forName("sun.misc.Unsafe");
                Field instance = type.getDeclaredField("theUnsafe");
                instance.setAccessible(true);
                Unmapper found = new Unmapper(instance.get(null), type.getMethod("invokeCleaner", ByteBuffer.class));
                found.invokeCleaner.invoke(found.unsafe, ByteBuffer.allocateDirect(1));
                return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean ? found : null;
            } catch (ReflectiveOperationException | RuntimeException denied) {
                return null;
            }
        }
    }

    /** {@code later} runs a task when the files are to be unmapped. */
    MappedChunks(int filesMax, Executor later) {
        this.filesMax = UNMAPPER == null ? 0 : filesMax;
        this.later = later;
    }

    /** Copies a part of a file to the start of a buffer, if that needs no disk. The bytes are not verified. */
    boolean copy(Path root, Chunk chunk, ChunkFormat.Span span, ByteBuffer into) {
        if (!lock.readLock().tryLock()) {
            return false;
        }
        try {
            MappedByteBuffer file = files.get(new Key(root, chunk));
            MappedByteBuffer part = file == null ? null : file.slice((int) span.position(), span.bytes());
            if (part == null || !part.isLoaded()) {
                return false;
            }
            into.put(0, part, 0, span.bytes());
            // After a SIGBUS, Java 17 throws only at a later call into the VM, such as this.
            byte[][][] unused = new byte[span.block() & 1][0][0];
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
        try {
            if (isWanted(key)) {
                MappedByteBuffer file =
                        channel.map(FileChannel.MapMode.READ_ONLY, 0, ChunkFormat.fileBytes(chunk.length()));
                unmap(put(key, file) ? null : file);
            }
        } catch (IOException unsupported) {
            // Each read then opens the file.
        }
    }

    private boolean isWanted(Key key) {
        lock.readLock().lock();
        try {
            return files.size() < filesMax && !files.containsKey(key);
        } finally {
            lock.readLock().unlock();
        }
    }

    private boolean put(Key key, MappedByteBuffer file) {
        lock.writeLock().lock();
        try {
            if (!isWanted(key)) {
                return false;
            }
            files.put(key, file);
            if (!unmapsLater) {
                unmapsLater = true;
                later.execute(this::removeAll);
            }
            return true;
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Blocks. */
    void remove(Path root, Chunk chunk) {
        MappedByteBuffer file;
        lock.writeLock().lock();
        try {
            file = files.remove(new Key(root, chunk));
        } finally {
            lock.writeLock().unlock();
        }
        unmap(file);
    }

    private void removeAll() {
        Map<Key, MappedByteBuffer> all;
        lock.writeLock().lock();
        try {
            all = files;
            files = new HashMap<>();
            unmapsLater = false;
        } finally {
            lock.writeLock().unlock();
        }
        all.values().forEach(MappedChunks::unmap);
    }

    private static void unmap(@Nullable MappedByteBuffer file) {
        try {
            if (file != null && UNMAPPER != null) {
                UNMAPPER.invokeCleaner.invoke(UNMAPPER.unsafe, file);
            }
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("a chunk can't be unmapped", e);
        }
    }
}
