package io.metroon.namespace.mapdb;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A new file that is written through a few pages on the heap. MapDB's own volumes either map sparse files, where a full disk kills the
 * process, or make a system call for each number. Here the disk gets ordinary writes, mostly one for each page; they fail cleanly, and
 * while the disk is full the writer waits. Not thread-safe.
 */
final class BufferedVolume extends CopyingVolume {
    private static final int PAGE_BYTES = 64 << 10;

    /** MapDB fills a slice of records and one of their index at a time. */
    private static final int PAGES_MAX = 48;

    /** Much data that is synced at once keeps the log's syncs waiting, which can cost a leader its place. */
    private static final int PAGES_A_SYNC = 128;

    private static final long RETRY_NANOS = 100_000_000;
    private static final Logger LOG = LoggerFactory.getLogger(BufferedVolume.class);

    private final FileChannel channel;
    private final Writes writes;
    private final Predicate<IOException> isFull;

    /** By number, the least recently used first. */
    private final Map<Long, byte[]> pages = new LinkedHashMap<>(2 * PAGES_MAX, 0.75f, true);

    private long length;
    private long writtenPages;

    /** How to write to a file. Tests replace it. */
    @FunctionalInterface
    interface Writes {
        /** Those of the channel. */
        Writes ORDINARY = FileChannel::write;

        /** Writes some or all of the bytes. Returns how many. */
        int write(FileChannel channel, ByteBuffer bytes, long position) throws IOException;
    }

    /**
     * A volume in an empty file, whose channel the caller closes.
     *
     * @param isFull whether a write failed because the disk is full
     */
    BufferedVolume(Path path, FileChannel channel, Writes writes, Predicate<IOException> isFull) {
        super(path);
        this.channel = channel;
        this.writes = writes;
        this.isFull = isFull;
    }

    /** Writes the pages in memory, and syncs the file. */
    void finish() throws IOException {
        for (Map.Entry<Long, byte[]> page : new TreeMap<>(pages).entrySet()) {
            write(page.getKey(), page.getValue());
        }
        channel.force(true);
    }

    private byte[] page(long offset) {
        long number = offset / PAGE_BYTES;
        byte[] page = pages.get(number);
        if (page == null) {
            try {
                page = pages.size() < PAGES_MAX ? new byte[PAGE_BYTES] : evict();
                for (ByteBuffer rest = ByteBuffer.wrap(page); offset < length && rest.hasRemaining(); ) {
                    if (channel.read(rest, number * PAGE_BYTES + rest.position()) < 0) {
                        throw new EOFException("the file is shorter than what was written");
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException("can't write " + path, e);
            }
            pages.put(number, page);
        }
        return page;
    }

    /** Writes the least recently used page, and returns its memory, cleared. */
    private byte[] evict() throws IOException {
        Map.Entry<Long, byte[]> oldest = pages.entrySet().iterator().next();
        byte[] page = oldest.getValue();
        write(oldest.getKey(), page);
        pages.remove(oldest.getKey());
        Arrays.fill(page, (byte) 0);
        return page;
    }

    private void write(long number, byte[] page) throws IOException {
        boolean told = false;
        for (ByteBuffer rest = ByteBuffer.wrap(page); rest.hasRemaining(); ) {
            try {
                writes.write(channel, rest, number * PAGE_BYTES + rest.position());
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
        if (++writtenPages % PAGES_A_SYNC == 0) {
            channel.force(false);
        }
    }

    /** Every page is written, also an unused one: reading a hole through a mapping can need space. */
    @Override
    public void ensureAvailable(long offset) {
        for (; length < offset || length % SLICE_BYTES != 0; length += PAGE_BYTES) {
            page(length);
        }
    }

    @Override
    public void putData(long offset, byte[] bytes, int from, int size) {
        for (int done = 0; done < size; ) {
            int place = (int) ((offset + done) % PAGE_BYTES);
            int count = Math.min(size - done, PAGE_BYTES - place);
            System.arraycopy(bytes, from + done, page(offset + done), place, count);
            done += count;
        }
    }

    @Override
    public void getData(long offset, byte[] bytes, int from, int size) {
        for (int done = 0; done < size; ) {
            int place = (int) ((offset + done) % PAGE_BYTES);
            int count = Math.min(size - done, PAGE_BYTES - place);
            System.arraycopy(page(offset + done), place, bytes, from + done, count);
            done += count;
        }
    }

    private void put(long offset, byte[] bytes) {
        putData(offset, bytes, 0, bytes.length);
    }

    @Override
    public void putLong(long offset, long value) {
        put(offset, ByteBuffer.allocate(Long.BYTES).putLong(value).array());
    }

    @Override
    public void putInt(long offset, int value) {
        put(offset, ByteBuffer.allocate(Integer.BYTES).putInt(value).array());
    }

    @Override
    public void putByte(long offset, byte value) {
        put(offset, new byte[] {value});
    }

    @Override
    public void putData(long offset, ByteBuffer bytes) {
        byte[] copy = new byte[bytes.remaining()];
        bytes.get(copy);
        put(offset, copy);
    }

    @Override
    public void clear(long from, long to) {
        for (long at = from; at < to; at += PAGE_BYTES - at % PAGE_BYTES) {
            int place = (int) (at % PAGE_BYTES);
            Arrays.fill(page(at), place, (int) Math.min(PAGE_BYTES, place + to - at), (byte) 0);
        }
    }

    @Override
    public void truncate(long size) {
        // Does nothing: the file never shrinks while it is open.
    }

    @Override
    public long length() {
        return length;
    }

    @Override
    public boolean isReadOnly() {
        return false;
    }
}
