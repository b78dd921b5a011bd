package io.metroon.namespace.mapdb;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The filter in files of the second release, which is read onto the heap: for each 65,536 keys in order, the bytes of Guava's
 * {@code BloomFilter} for 1 % false positives. Takes 1.2 bytes a key.
 */
final class HeapKeyFilter implements KeyFilter {
    private static final int WORDS = 9_816;
    private static final int BITS_A_KEY = 7;
    /** Guava's strategy {@code MURMUR128_MITZ_64}, and the bits of a key. */
    private static final short FORMAT = 1 << 8 | BITS_A_KEY;

    private final List<Part> parts = new ArrayList<>();

    private record Part(byte[] first, long[] words) {}

    @Override
    public boolean mayContain(byte[] key, KeyHash hash) {
        int part = floor(key);
        if (part < 0) {
            return false;
        }
        long[] words = parts.get(part).words();
        for (int i = 0; i < BITS_A_KEY; i++) {
            int bit = bit(hash, i);
            if ((words[bit >>> 6] & 1L << bit) == 0) {
                return false;
            }
        }
        return true;
    }

    private static int bit(KeyHash hash, int number) {
        return (int) (((hash.first() + number * hash.second()) & Long.MAX_VALUE) % ((long) WORDS * Long.SIZE));
    }

    /** The last part that does not begin above the key; -1 if there is none. */
    private int floor(byte[] key) {
        int low = 0;
        int high = parts.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (Arrays.compareUnsigned(parts.get(middle).first(), key) <= 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }

    /** A filter to ask, on any thread. */
    static HeapKeyFilter decode(byte[] encoded) {
        ByteBuffer in = ByteBuffer.wrap(encoded);
        HeapKeyFilter filter = new HeapKeyFilter();
        for (int left = in.getInt(); left > 0; left--) {
            Part part = new Part(new byte[in.getInt()], new long[WORDS]);
            if (in.get(part.first()).getShort() != FORMAT || in.getInt() != WORDS) {
                throw new IllegalStateException("the key filter of a run has an unknown format");
            }
            in.asLongBuffer().get(part.words());
            in.position(in.position() + WORDS * Long.BYTES);
            filter.parts.add(part);
        }
        return filter;
    }
}
