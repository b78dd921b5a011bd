package io.metroon.namespace.mapdb;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.mapdb.volume.ByteBufferVol;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A memory-mapped file whose blocks are allocated before they are mapped. MapDB's own volume maps sparse files: on a
 * full disk a write to the mapping fails in the middle of an update, which kills the process or corrupts the map. This
 * volume extends the file with ordinary writes, which fail cleanly and can be retried. While the disk is full, the writer waits.
 */
final class ReservedVolume extends ByteBufferVol {
    private static final int SLICE_SHIFT = 20;
    private static final int SLICE_BYTES = 1 << SLICE_SHIFT;
    private static final ByteBuffer ZEROS = ByteBuffer.allocate(SLICE_BYTES);

    /** Gigabytes that are synced at once would keep the log's syncs waiting for seconds, and cost a leader its place. */
    private static final int SLICES_A_SYNC = 8;

    private static final long RETRY_NANOS = 100_000_000;
    private static final Logger LOG = LoggerFactory.getLogger(ReservedVolume.class);

    private final Path path;
    private final Growth growth;
    private final Predicate<IOException> isFull;
    private final FileChannel channel;

    /** How to extend a file. Tests replace it. */
    @FunctionalInterface
    interface Growth {
        /** Ordinary writes. */
        Growth WRITE = FileChannel::write;

        /** Writes some or all of the bytes at the end of the file. Returns how many. */
        int write(FileChannel channel, ByteBuffer zeros, long position) throws IOException;
    }

    /**
     * Maps a whole file, which is created if it doesn't exist.
     *
     * @param isFull whether a write failed because the disk is full
     */
    ReservedVolume(Path path, Growth growth, Predicate<IOException> isFull) {
        super(false, SLICE_SHIFT, false);
        this.path = path;
        this.growth = growth;
        this.isFull = isFull;
        try {
            channel = FileChannel.open(
                    path, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
            ensureAvailable(channel.size());
        } catch (IOException e) {
            throw new UncheckedIOException("can't open " + path, e);
        }
    }

    @Override
    public void ensureAvailable(long offset) {
        int wanted = Math.toIntExact((offset + SLICE_BYTES - 1) >>> SLICE_SHIFT);
        if (wanted <= slices.length) {
            return;
        }
        growLock.lock();
        try {
            int mapped = slices.length;
            if (wanted > mapped) {
                if (wanted / SLICES_A_SYNC > mapped / SLICES_A_SYNC) {
                    channel.force(false);
                }
                reserve((long) wanted << SLICE_SHIFT);
                slices = mapped(mapped, wanted);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("can't extend " + path, e);
        } finally {
            growLock.unlock();
        }
    }

    private ByteBuffer[] mapped(int from, int to) throws IOException {
        ByteBuffer[] all = Arrays.copyOf(slices, to);
        for (int slice = from; slice < to; slice++) {
            all[slice] = channel.map(FileChannel.MapMode.READ_WRITE, (long) slice << SLICE_SHIFT, SLICE_BYTES);
        }
        return all;
    }

    private void reserve(long size) throws IOException {
        boolean told = false;
        for (long at = channel.size(); at < size; at = channel.size()) {
            try {
                growth.write(channel, ZEROS.duplicate().limit((int) Math.min(SLICE_BYTES, size - at)), at);
            } catch (IOException e) {
                if (!isFull.test(e)) {
                    throw e;
                }
                if (!told) {
                    LOG.error("no disk space left for {}; writes wait until there is some", path);
                    told = true;
                }
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    @Override
    public void truncate(long size) {
        // Does nothing: the file never shrinks while it is open.
    }

    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        growLock.lock();
        try {
            slices = new ByteBuffer[0];
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException("can't close " + path, e);
        } finally {
            growLock.unlock();
        }
    }

    @Override
    public void sync() {
        for (ByteBuffer slice : slices) {
            ((MappedByteBuffer) slice).force();
        }
    }

    @Override
    public long length() {
        return (long) slices.length << SLICE_SHIFT;
    }

    @Override
    public boolean isReadOnly() {
        return false;
    }

    @Override
    public File getFile() {
        return path.toFile();
    }

    /** Not needed: {@link DirectoryLock} locks the directory. */
    @Override
    public boolean getFileLocked() {
        return false;
    }
}
