package io.metroon.files;

import io.metroon.client.Bytes;
import io.metroon.client.Stat;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Copies of whole files on a local disk. An open that finds the copy of its version needs no content from the cluster. It needs no handle
 * at first either, since the copy stays readable if another client deletes the file. The caller's page cache can't promise that. Thread-safe.
 *
 * <p>All copies are in one file without a name, so nothing outlives the process. The file is a ring of segments: copies are appended to one,
 * and the next is emptied as a whole, unless a copy in it is pinned. A disk that is full or returns other bytes only causes misses.
 */
public final class DiskCache implements Closeable {
    /** Keeps nothing. */
    public static final DiskCache NONE = new DiskCache(null, 0, 0);

    /** A larger file takes longer to fetch than its handle takes to open. */
    private static final int FILE_BYTES_MAX = 4 << 20;

    /** The unit of checksums. */
    private static final int BLOCK_BYTES = WriteQueue.SMALL_BYTES_MAX;

    private static final int SEGMENTS = 16;
    private static final int COPY_HEAP_BYTES = 150;

    /** No channel, which an interrupt of one reader would close for all. */
    private final @Nullable RandomAccessFile disk;

    private final long segmentBytes;
    private final long segmentCopies;

    /** The oldest first. The last is being filled. */
    private final Deque<Segment> segments = new ArrayDeque<>();

    private final Map<Long, Copy> byInode = new HashMap<>();

    private static final class Segment {
        final long start;
        final List<Copy> copies = new ArrayList<>();
        long used;
        int pins;

        Segment(long start) {
            this.start = start;
        }
    }

    DiskCache(@Nullable RandomAccessFile disk, long bytesMax, long heapBytes) {
        this.disk = disk;
        segmentBytes = bytesMax / SEGMENTS;
        segmentCopies = heapBytes / COPY_HEAP_BYTES / SEGMENTS;
        for (int i = 1; i <= SEGMENTS; i++) {
            segments.add(new Segment(i % SEGMENTS * segmentBytes));
        }
    }

    /** An empty cache that grows to {@code bytesMax} in a directory, with an index of at most {@code heapBytes}. */
    public static DiskCache in(Path directory, long bytesMax, long heapBytes) throws IOException {
        Path file = Files.createTempFile(directory, "metroon-cache", "");
        try {
            return new DiskCache(new RandomAccessFile(file.toFile(), "rw"), bytesMax, heapBytes);
        } finally {
            Files.delete(file);
        }
    }

    /** Whether a file is small enough for a copy. */
    public boolean takes(Stat file) {
        return disk != null && file.size() <= Math.min(FILE_BYTES_MAX, segmentBytes);
    }

    /** Whether it has the content that goes with these attributes. */
    public synchronized boolean has(Stat file) {
        Copy copy = byInode.get(file.inode());
        return copy != null && copy.isOf(file);
    }

    /** The bytes of all copies, also of outdated ones. */
    public synchronized long bytes() {
        return segments.stream().mapToLong(segment -> segment.used).sum();
    }

    /** The copy of this version, pinned; null if there is none. */
    synchronized @Nullable Copy pin(Stat file) {
        Copy copy = byInode.get(file.inode());
        return copy != null && copy.isOf(file) ? copy.pin() : null;
    }

    /** Keeps bytes if they are a whole file and there is room. Waits for the disk. */
    void offer(Bytes whole) {
        Stat file = whole.stat();
        Copy copy = takes(file) && whole.buffer().remaining() == file.size() ? allocate(file) : null;
        if (copy == null) {
            return;
        }
        try {
            copy.write(whole.buffer());
            synchronized (this) {
                byInode.put(copy.inode, copy);
            }
        } catch (IOException full) {
            // The file is read from the cluster.
        } finally {
            copy.release();
        }
    }

    private synchronized @Nullable Copy allocate(Stat file) {
        if (has(file)) {
            return null;
        }
        Segment segment = segments.getLast();
        if (segment.used + file.size() > segmentBytes || segment.copies.size() >= segmentCopies) {
            segment = segments.stream().filter(old -> old.pins == 0).findFirst().orElse(null);
            if (segment == null) {
                return null;
            }
            segment.copies.forEach(this::forget);
            segment.copies.clear();
            segment.used = 0;
            segments.remove(segment);
            segments.add(segment);
        }
        Copy copy = new Copy(file, segment);
        segment.copies.add(copy);
        segment.used += file.size();
        return copy.pin();
    }

    private synchronized void forget(Copy copy) {
        byInode.remove(copy.inode, copy);
    }

    private static int checksum(byte[] bytes, int offset, int length) {
        CRC32C sum = new CRC32C();
        sum.update(bytes, offset, length);
        return (int) sum.getValue();
    }

    @Override
    public void close() throws IOException {
        if (disk != null) {
            synchronized (disk) {
                disk.close();
            }
        }
    }

    /** One version of a file. It can be read while it is pinned. */
    final class Copy {
        final long contentVersion;

        private final long inode;
        private final long ctimeMillis;
        private final int size;
        private final Segment segment;
        private final long position;
        private final int[] checksums;

        private Copy(Stat file, Segment segment) {
            this.segment = segment;
            inode = file.inode();
            contentVersion = file.contentVersion();
            ctimeMillis = file.ctime().toEpochMilli();
            size = (int) file.size();
            position = segment.start + segment.used;
            checksums = new int[(size + BLOCK_BYTES - 1) / BLOCK_BYTES];
        }

        /** The version alone is not enough: a restored cluster uses revisions again, and changes under a delegation keep the last one. */
        boolean isOf(Stat file) {
            return file.inode() == inode
                    && file.contentVersion() == contentVersion
                    && file.size() == size
                    && file.ctime().toEpochMilli() == ctimeMillis;
        }

        Copy pin() {
            synchronized (DiskCache.this) {
                segment.pins++;
            }
            return this;
        }

        void release() {
            synchronized (DiskCache.this) {
                segment.pins--;
            }
        }

        private void write(ByteBuffer content) throws IOException {
            RandomAccessFile file = Objects.requireNonNull(disk);
            for (int start = 0; start < size; start += BLOCK_BYTES) {
                int from = content.arrayOffset() + content.position() + start;
                int length = Math.min(BLOCK_BYTES, size - start);
                checksums[start / BLOCK_BYTES] = checksum(content.array(), from, length);
                synchronized (file) {
                    file.seek(position + start);
                    file.write(content.array(), from, length);
                }
            }
        }

        /** Fills the buffer up to the end of the file. If the copy is damaged, drops it, leaves the buffer's position and returns false. */
        boolean read(long offset, ByteBuffer into) {
            int before = into.position();
            byte[] block = new byte[Math.min(BLOCK_BYTES, size)];
            for (int at = (int) Math.min(offset, size); at < size && into.hasRemaining(); ) {
                int start = at - at % BLOCK_BYTES;
                int length = Math.min(BLOCK_BYTES, size - start);
                if (!readBlock(start, block, length)) {
                    forget(this);
                    into.position(before);
                    return false;
                }
                int taken = Math.min(into.remaining(), start + length - at);
                into.put(block, at - start, taken);
                at += taken;
            }
            return true;
        }

        private boolean readBlock(int start, byte[] block, int length) {
            RandomAccessFile file = Objects.requireNonNull(disk);
            synchronized (file) {
                try {
                    file.seek(position + start);
                    file.readFully(block, 0, length);
                } catch (IOException unreadable) {
                    return false;
                }
            }
            return checksum(block, 0, length) == checksums[start / BLOCK_BYTES];
        }
    }
}
