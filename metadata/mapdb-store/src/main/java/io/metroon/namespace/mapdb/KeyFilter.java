package io.metroon.namespace.mapdb;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Tells for most absent keys of a run that they are absent, without reading the run: every new name is looked up in
 * every run first. One Bloom filter for each {@value #KEYS} keys in order, so that a run of unknown length can be
 * written in one pass. Takes 1.2 bytes a key.
 *
 * <p>Each filter has the bytes of Guava's {@code BloomFilter} for 1 % false positives. That class took 14 % of a
 * node's time for creates, because it allocates for each key and sets each bit atomically.
 */
final class KeyFilter {
    private static final int KEYS = 1 << 16;
    private static final int WORDS = 9_816;
    private static final int BITS_A_KEY = 7;
    /** Guava's strategy {@code MURMUR128_MITZ_64}, and the bits of a key. */
    private static final short FORMAT = 1 << 8 | BITS_A_KEY;

    private final List<Part> parts = new ArrayList<>();
    private long keys;

    private record Part(byte[] first, long[] words) {}

    /** Adds a key above all others. Not thread-safe. */
    void add(byte[] key) {
        if (keys++ % KEYS == 0) {
            parts.add(new Part(key, new long[WORDS]));
        }
        long[] words = parts.get(parts.size() - 1).words();
        KeyHash hash = KeyHash.of(key);
        for (int i = 0; i < BITS_A_KEY; i++) {
            int bit = bit(hash, i);
            words[bit >>> 6] |= 1L << bit;
        }
    }

    boolean mayContain(byte[] key, KeyHash hash) {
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

    byte[] encode() {
        int partBytes = Integer.BYTES + Short.BYTES + Integer.BYTES + WORDS * Long.BYTES;
        ByteBuffer out = ByteBuffer.allocate(Integer.BYTES
                + parts.stream()
                        .mapToInt(part -> partBytes + part.first().length)
                        .sum());
        out.putInt(parts.size());
        for (Part part : parts) {
            out.putInt(part.first().length).put(part.first()).putShort(FORMAT).putInt(WORDS);
            out.asLongBuffer().put(part.words());
            out.position(out.position() + WORDS * Long.BYTES);
        }
        return out.array();
    }

    /** A filter to ask, on any thread. */
    static KeyFilter decode(byte[] encoded) {
        ByteBuffer in = ByteBuffer.wrap(encoded);
        KeyFilter filter = new KeyFilter();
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
