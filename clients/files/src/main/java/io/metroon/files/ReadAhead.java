package io.metroon.files;

/**
 * Decides how far one open reads ahead: twice as far as it has read in sequence, up to its share of the cache. A jump ends the sequence, so random
 * reads fetch only their own bytes. A kernel sends the reads of a sequence from several threads, so they may come a little out of
 * order.
 */
final class ReadAhead {
    private static final int WINDOW_BYTES_MAX = 8 << 20;
    private static final int BLOCK_BYTES_MAX = 2 << 20;
    private static final int BLOCK_BYTES_MIN = 128 << 10;
    private static final int READS_OUT_OF_ORDER = 4;

    private final ReadCache cache;
    private ReadCache.Sequence identity = new ReadCache.Sequence();
    private int window;
    private long next;
    /** The bytes of the sequence, without its first read. */
    private long sequence;

    ReadAhead(ReadCache cache) {
        this.cache = cache;
    }

    void saw(long offset, int length) {
        long slack = sequence == 0 ? 0 : Math.min(sequence, (long) READS_OUT_OF_ORDER * length);
        if (Math.abs(offset - next) <= slack) {
            sequence += length;
            next = Math.max(next, offset + length);
            identity.passed = next - (long) READS_OUT_OF_ORDER * length;
        } else {
            restart();
            next = offset + length;
        }
        window = sequence < WriteQueue.SMALL_BYTES_MAX / 2
                ? 0
                : (int) Math.min(Math.min(WINDOW_BYTES_MAX, 2 * sequence), cache.advance(identity, length));
    }

    /** Ends the sequence. What was fetched for it may then be evicted. */
    void restart() {
        cache.end(identity);
        identity = new ReadCache.Sequence();
        sequence = 0;
    }

    ReadCache.Sequence identity() {
        return identity;
    }

    /** Where the window starts. */
    long next() {
        return next;
    }

    /** The length of the window; 0 for none. */
    int window() {
        return window;
    }

    /**
     * How much to fetch with one request from an offset on. Two blocks fit the window, so one travels while the other is read. They end at
     * multiples of a power of two, as do chunks, their checksums and the kernel's reads, so few of these are split between requests.
     */
    int blockBytes(long offset) {
        int whole = Math.max(BLOCK_BYTES_MIN, Math.min(BLOCK_BYTES_MAX, Integer.highestOneBit(window / 2)));
        return whole - (int) (offset % whole);
    }
}
