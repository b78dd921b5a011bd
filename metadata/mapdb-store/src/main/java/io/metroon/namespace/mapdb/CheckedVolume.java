package io.metroon.namespace.mapdb;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.SoftReference;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A memory-mapped file that is only read. Bytes are copied out of the mapping before anybody checks or uses them: the file may change
 * under a mapping, and a checksum over an unreadable page would kill the process.
 *
 * <p>The manifest has a checksum for each slice. The first read from a slice compares it, and notes a checksum for each page of the
 * slice. Each page is compared when it is copied, until the reader {@linkplain #leaveChecksToReader has its own}. A read that finds
 * damage throws an {@link IllegalStateException}.
 */
final class CheckedVolume extends CopyingVolume {
    private static final int PAGE_BYTES = 4_096;

    /** One mapping holds at most 2 GiB. */
    private static final int MAPPING_SHIFT = 30;

    private final int[] checksums;
    private final List<MappedByteBuffer> mapped = new ArrayList<>();
    private final PageLoader loader;

    /** By slice. They take a thousandth of the file's size, and are computed again if memory was short. */
    private volatile @Nullable AtomicReferenceArray<@Nullable SoftReference<int[]>> pageChecksums;

    /** MapDB opens a file by reading each of the 4,000 numbers of its header alone. */
    private volatile @Nullable Page lastPage;

    /** A copy that was checked, and never changes. */
    private record Page(long start, byte[] bytes) {}

    /**
     * Maps a file, until the garbage collector finds that no reader uses it.
     *
     * @param checksums CRC32C of each slice
     */
    CheckedVolume(Path path, int[] checksums) throws IOException {
        super(path);
        this.checksums = checksums;
        pageChecksums = new AtomicReferenceArray<>(checksums.length);
        long bytes = (long) checksums.length << SLICE_SHIFT;
        loader = new PageLoader(bytes, this::load, System::nanoTime);
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            for (long from = 0; from < bytes; from += 1 << MAPPING_SHIFT) {
                mapped.add(
                        channel.map(FileChannel.MapMode.READ_ONLY, from, Math.min(1 << MAPPING_SHIFT, bytes - from)));
            }
        }
    }

    /** The checksums of a file's whole slices. */
    static int[] checksums(Path path) throws IOException {
        try (InputStream in = Files.newInputStream(path)) {
            int[] checksums = new int[Math.toIntExact(Files.size(path) >> SLICE_SHIFT)];
            for (int number = 0; number < checksums.length; number++) {
                checksums[number] = checksumOfSlice(in);
            }
            return checksums;
        }
    }

    /** Reads the next slice, or what there is of it. */
    static int checksumOfSlice(InputStream in) throws IOException {
        CRC32C crc = new CRC32C();
        byte[] part = new byte[SLICE_BYTES / 16];
        for (int at = 0; at < SLICE_BYTES; at += part.length) {
            crc.update(part, 0, in.readNBytes(part, 0, part.length));
        }
        return (int) crc.getValue();
    }

    static int crc(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, bytes.length);
        return (int) crc.getValue();
    }

    /** From now on the reader compares all that it reads with checksums of its own. */
    void leaveChecksToReader() {
        pageChecksums = null;
        lastPage = null;
    }

    private void load(long offset, int bytes) {
        mapping(offset).slice(place(offset), bytes).load();
        throwIfUnreadable();
    }

    /**
     * After an unreadable page, code that C2 has compiled goes on with wrong bytes, and throws an {@link InternalError} at a later call into
     * the virtual machine. An array of arrays is always made by such a call.
     */
    void throwIfUnreadable() {
        byte[][][] unused = new byte[mapped.size()][0][0];
    }

    private MappedByteBuffer mapping(long offset) {
        return mapped.get((int) (offset >>> MAPPING_SHIFT));
    }

    private static int place(long offset) {
        return (int) (offset & ((1 << MAPPING_SHIFT) - 1));
    }

    private int[] checksumsOfPages(AtomicReferenceArray<@Nullable SoftReference<int[]>> known, int slice) {
        SoftReference<int[]> noted = known.get(slice);
        int[] pages = noted == null ? null : noted.get();
        if (pages != null) {
            return pages;
        }
        pages = new int[SLICE_BYTES / PAGE_BYTES];
        long start = (long) slice << SLICE_SHIFT;
        byte[] page = new byte[PAGE_BYTES];
        CRC32C whole = new CRC32C();
        for (int number = 0; number < pages.length; number++) {
            mapping(start).get(place(start) + number * PAGE_BYTES, page);
            whole.update(page);
            pages[number] = crc(page);
        }
        if ((int) whole.getValue() != checksums[slice]) {
            throw new IllegalStateException("MiB " + slice + " has a wrong checksum");
        }
        known.set(slice, new SoftReference<>(pages));
        return pages;
    }

    private byte[] checkedPage(AtomicReferenceArray<@Nullable SoftReference<int[]>> known, long start) {
        Page last = lastPage;
        if (last != null && last.start() == start) {
            return last.bytes();
        }
        int[] pages = checksumsOfPages(known, (int) (start >>> SLICE_SHIFT));
        byte[] page = new byte[PAGE_BYTES];
        mapping(start).get(place(start), page);
        if (crc(page) != pages[(int) (start % SLICE_BYTES) / PAGE_BYTES]) {
            throw new IllegalStateException("the page at byte " + start + " has a wrong checksum");
        }
        lastPage = new Page(start, page);
        return page;
    }

    @Override
    public void getData(long offset, byte[] bytes, int from, int size) {
        AtomicReferenceArray<@Nullable SoftReference<int[]>> known = pageChecksums;
        if (known == null) {
            loader.prepare(offset, size);
            mapping(offset).get(place(offset), bytes, from, size);
            return;
        }
        for (long start = offset - offset % PAGE_BYTES; start < offset + size; start += PAGE_BYTES) {
            byte[] page = checkedPage(known, start);
            long first = Math.max(start, offset);
            long end = Math.min(start + PAGE_BYTES, offset + size);
            System.arraycopy(page, (int) (first - start), bytes, from + (int) (first - offset), (int) (end - first));
        }
    }

    @Override
    public long getLong(long offset) {
        if (pageChecksums != null) {
            return super.getLong(offset);
        }
        loader.prepare(offset, Long.BYTES);
        return mapping(offset).getLong(place(offset));
    }

    @Override
    public long length() {
        return (long) checksums.length << SLICE_SHIFT;
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }

    @Override
    public void ensureAvailable(long offset) {
        if (offset > length()) {
            throw readOnly();
        }
    }

    @Override
    public void truncate(long size) {
        throw readOnly();
    }

    @Override
    public void putLong(long offset, long value) {
        throw readOnly();
    }

    @Override
    public void putInt(long offset, int value) {
        throw readOnly();
    }

    @Override
    public void putByte(long offset, byte value) {
        throw readOnly();
    }

    @Override
    public void putData(long offset, byte[] bytes, int from, int size) {
        throw readOnly();
    }

    @Override
    public void putData(long offset, ByteBuffer bytes) {
        throw readOnly();
    }

    @Override
    public void clear(long from, long to) {
        throw readOnly();
    }

    private UnsupportedOperationException readOnly() {
        return new UnsupportedOperationException(path + " is only read");
    }
}
