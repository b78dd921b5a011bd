package io.metroon.namespace.mapdb;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Loads the pages of a mapped file before they are read. A page fault makes Linux read the device's whole read-ahead around the
 * page, 128 KiB to several MiB, and only a native call could say {@code MADV_RANDOM}. Loading reads only the pages that it names.
 *
 * <p>Loading costs a system call, so one bit for each page says that it was read lately. These bits also show a sequence: the longer
 * it is, the further this loads ahead, and a long one is left to the kernel's read-ahead. Thread-safe: a lost bit costs one more call.
 */
final class PageLoader {
    private static final int PAGE_SHIFT = 12;
    private static final int SEQUENCE_PAGES = 32;
    private static final int GROWTH = 4;
    /** After this time the kernel may have dropped a page. */
    private static final long LATELY_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Pages file;
    private final LongSupplier nanoClock;
    private volatile Lately lately;

    /** The file. */
    interface Pages {
        /** Reads a range within one slice into the page cache. */
        void load(long offset, int bytes);
    }

    private record Lately(long[] bits, long sinceNanos) {
        boolean has(long page) {
            return (bits[(int) (page >>> 6)] & 1L << page) != 0;
        }

        void add(long page) {
            bits[(int) (page >>> 6)] |= 1L << page;
        }
    }

    /** A loader for a file of whole slices. */
    PageLoader(long fileBytes, Pages file, LongSupplier nanoClock) {
        this.file = file;
        this.nanoClock = nanoClock;
        lately = new Lately(new long[Math.toIntExact((fileBytes >>> PAGE_SHIFT) / Long.SIZE)], nanoClock.getAsLong());
    }

    /** Call it before reading a range within one slice. */
    void prepare(long offset, int bytes) {
        Lately known = lately;
        long now = nanoClock.getAsLong();
        if (now - known.sinceNanos() > LATELY_NANOS) {
            known = new Lately(new long[known.bits().length], now);
            lately = known;
        }
        long last = (offset + bytes - 1) >> PAGE_SHIFT;
        for (long page = offset >> PAGE_SHIFT; page <= last; page++) {
            if (!known.has(page)) {
                load(known, page, last);
            }
        }
    }

    private void load(Lately known, long first, long last) {
        int sequence = 0;
        while (sequence < Math.min(first, SEQUENCE_PAGES) && known.has(first - sequence - 1)) {
            sequence++;
        }
        long sliceEnd = (first | ((CopyingVolume.SLICE_BYTES >> PAGE_SHIFT) - 1)) + 1;
        long end = Math.min(sliceEnd, Math.max(last + 1, first + Math.min(GROWTH * sequence, SEQUENCE_PAGES)));
        if (sequence < SEQUENCE_PAGES) {
            file.load(first << PAGE_SHIFT, (int) (end - first) << PAGE_SHIFT);
        }
        for (long page = first; page < end; page++) {
            known.add(page);
        }
    }
}
