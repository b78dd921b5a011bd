package io.metroon.content;

import io.metroon.namespace.model.Chunk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Keeps whole chunks of a {@link SharedStore} on this node's disk, and drops the least recently used. It fills on reads and writes.
 *
 * <p>A chunk never changes and has checksums, so nothing is invalidated or synced, and a damaged or deleted copy is a miss. Room is made
 * before a file is written. Readers of one chunk share one request. Without room, each read fetches only its blocks. Thread-safe.
 */
public final class ChunkCache implements AutoCloseable {
    /** A chunk counts at least so much, which bounds the index to 1 MiB of heap for each GiB. */
    private static final int CHARGE_BYTES_MIN = 256 << 10;

    /** The first read of a chunk fetches only its blocks if it is this short, and not at the start. */
    private static final int LONE_READ_BYTES_MAX = 128 << 10;

    private static final int LONE_READS_KNOWN = 64;
    private static final int DISK_THREADS = 4;

    /** If a chunk takes longer, the link is full, and reading further ahead would only delay what is needed now. */
    private static final long SLOW_FETCH_NANOS = 2_000_000_000L;

    private final Supplier<SharedStore> store;
    private final ChunkDirectory directory;
    private final long bytesMax;
    private final LongSupplier spareBytes;
    private final ThreadPoolExecutor disk = new ThreadPoolExecutor(
            DISK_THREADS, DISK_THREADS, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), Transfers.threads("cache"));

    // Guarded by this.
    private final Set<Chunk> kept = new LinkedHashSet<>();
    private final Set<Chunk> writing = new HashSet<>();
    private final Set<Chunk> readOnce = new LinkedHashSet<>();
    private final Map<Chunk, CompletableFuture<byte[]>> fetching = new HashMap<>();
    private long bytes;
    private long limit;
    private int depth = 2;

    /**
     * Opens a cache with the chunks that are in its directory.
     *
     * @param spareBytes how much more of the disk it may take; negative if it must give some back
     */
    public ChunkCache(Supplier<SharedStore> store, Path root, long bytesMax, LongSupplier spareBytes)
            throws IOException {
        this.store = store;
        this.bytesMax = bytesMax;
        this.spareBytes = spareBytes;
        directory = ChunkDirectory.open(root);
        for (int firstByte = 0; firstByte < 256; firstByte++) {
            kept.addAll(directory.list(firstByte));
        }
        bytes = kept.stream().mapToLong(ChunkCache::charge).sum();
        disk.allowCoreThreadTimeOut(true);
        trim();
    }

    private static long charge(Chunk chunk) {
        return Math.max(CHARGE_BYTES_MIN, ChunkFormat.fileBytes(chunk.length()));
    }

    /** As {@link ContentStore#put}. */
    public CompletionStage<Void> put(Chunk chunk, byte[] content) {
        return store.get()
                .put(chunk, content)
                .thenRunAsync(
                        () -> keep(
                                chunk,
                                (file, buffer) -> ChunkFormat.write(chunk, ChunkBytes.of(content), buffer, file)),
                        disk);
    }

    /** As {@link ContentStore#read}. */
    public synchronized CompletionStage<byte[]> read(Chunk chunk, int offset, int length) {
        if (!kept.remove(chunk)) {
            return miss(chunk, offset, length);
        }
        kept.add(chunk);
        return CompletableFuture.completedFuture(chunk)
                .thenComposeAsync(
                        hit -> {
                            try {
                                return CompletableFuture.completedFuture(directory.read(chunk, offset, length));
                            } catch (IOException damagedOrDeleted) {
                                drop(chunk);
                                forgetDeleted();
                                return miss(chunk, offset, length);
                            }
                        },
                        disk);
    }

    /** If one file is gone, an operator may have emptied the directory. Chunks that count as kept would then not be read ahead. */
    private void forgetDeleted() {
        List<Chunk> listed;
        synchronized (this) {
            listed = List.copyOf(kept);
        }
        for (Chunk chunk : listed) {
            if (directory.has(chunk)) {
                return;
            }
            drop(chunk);
        }
    }

    private synchronized CompletionStage<byte[]> miss(Chunk chunk, int offset, int length) {
        if (!fetching.containsKey(chunk) && (limit < charge(chunk) || isLone(chunk, offset, length))) {
            return store.get().read(chunk, offset, length);
        }
        return fetch(chunk).thenApply(file -> {
            try {
                return ChunkFormat.decodeIn(chunk, offset, length, file);
            } catch (ContentStoreException e) {
                throw new CompletionException(e);
            }
        });
    }

    private boolean isLone(Chunk chunk, int offset, int length) {
        if (readOnce.size() > LONE_READS_KNOWN) {
            readOnce.remove(readOnce.iterator().next());
        }
        return offset > 0 && length <= LONE_READ_BYTES_MAX && chunk.length() > CHARGE_BYTES_MIN && readOnce.add(chunk);
    }

    private CompletableFuture<byte[]> fetch(Chunk chunk) {
        CompletableFuture<byte[]> done = new CompletableFuture<>();
        CompletableFuture<byte[]> running = fetching.putIfAbsent(chunk, done);
        if (running != null) {
            return running;
        }
        long began = System.nanoTime();
        // On the store's thread, so that a slow disk holds back the next download instead of filling the heap.
        CompletionStage<?> unused = store.get().fetch(chunk).whenComplete((file, failure) -> {
            if (file != null) {
                done.complete(file);
                keep(chunk, (channel, buffer) -> copy(file, buffer, channel));
            }
            fetched(chunk, file != null && System.nanoTime() - began < SLOW_FETCH_NANOS);
            if (failure != null) {
                done.completeExceptionally(failure);
            }
        });
        return done;
    }

    private static void copy(byte[] file, ByteBuffer buffer, FileChannel channel) throws IOException {
        for (int at = 0; at < file.length; ) {
            at += channel.write(buffer.clear()
                    .put(file, at, Math.min(buffer.capacity(), file.length - at))
                    .flip());
        }
    }

    private synchronized void fetched(Chunk chunk, boolean quickly) {
        fetching.remove(chunk);
        depth = quickly ? Math.min(ContentStore.AHEAD_MAX, 2 * depth) : Math.max(1, depth / 2);
    }

    /** As {@link ContentStore#readAhead}. Takes at most a quarter of the cache, so that it doesn't push out what is still to be read. */
    public synchronized void readAhead(List<Chunk> chunks) {
        for (Chunk chunk :
                chunks.subList(0, (int) Math.min(chunks.size(), Math.min(depth, limit / 4 / Chunk.BYTES_MAX)))) {
            if (!kept.contains(chunk) && fetching.size() < 2 * depth) {
                CompletableFuture<?> unused = fetch(chunk);
            }
        }
    }

    /** As {@link ContentStore#isCached}. */
    public synchronized boolean isCached(Chunk chunk) {
        return kept.contains(chunk) || fetching.containsKey(chunk);
    }

    private void keep(Chunk chunk, ChunkDirectory.Filling filling) {
        long spare = spareBytes.getAsLong();
        synchronized (this) {
            if (kept.contains(chunk) || !writing.add(chunk)) {
                return;
            }
            setLimit(spare);
            bytes += charge(chunk);
        }
        boolean written = false;
        try {
            if (evict()) {
                directory.writeUnsynced(chunk, filling);
                written = true;
            }
        } catch (IOException fullOrFailed) {
            delete(chunk);
        }
        synchronized (this) {
            writing.remove(chunk);
            if (written) {
                kept.add(chunk);
            } else {
                bytes -= charge(chunk);
            }
        }
    }

    /** Gives back the space that the rest of the node needs. Blocks. */
    public void trim() {
        setLimit(spareBytes.getAsLong());
        evict();
    }

    private synchronized void setLimit(long spare) {
        limit = Math.max(0, Math.min(bytesMax, bytes + spare));
    }

    /** Returns whether the cache is within its limit. */
    private boolean evict() {
        while (true) {
            Chunk oldest;
            synchronized (this) {
                if (bytes <= limit || kept.isEmpty()) {
                    return bytes <= limit;
                }
                oldest = kept.iterator().next();
            }
            drop(oldest);
        }
    }

    private void drop(Chunk chunk) {
        delete(chunk);
        synchronized (this) {
            bytes -= kept.remove(chunk) ? charge(chunk) : 0;
        }
    }

    private void delete(Chunk chunk) {
        try {
            directory.delete(chunk);
        } catch (IOException e) {
            // The next start finds the file again.
        }
    }

    /** The space that it takes at most. */
    public synchronized long bytes() {
        return bytes;
    }

    @Override
    public void close() {
        disk.shutdown();
    }
}
