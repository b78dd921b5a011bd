package io.metroon.namespace.mapdb;

import io.metroon.namespace.bytes.ByteWriter;

/** The two halves of a key's MurmurHash3 (Austin Appleby; x64, 128 bits, seed 0). */
record KeyHash(long first, long second) {
    private static final long C1 = 0x87c37b91114253d5L;
    private static final long C2 = 0x4cf5ad432745937fL;
    private static final int BLOCK_BYTES = 16;

    static KeyHash of(byte[] key) {
        long h1 = 0;
        long h2 = 0;
        for (int at = 0; at < key.length; at += BLOCK_BYTES) {
            long k1 = Long.rotateLeft(littleEndian(key, at) * C1, 31) * C2;
            long k2 = Long.rotateLeft(littleEndian(key, at + Long.BYTES) * C2, 33) * C1;
            if (at + BLOCK_BYTES <= key.length) {
                h1 = (Long.rotateLeft(h1 ^ k1, 27) + h2) * 5 + 0x52dce729;
                h2 = (Long.rotateLeft(h2 ^ k2, 31) + h1) * 5 + 0x38495ab5;
            } else {
                h1 ^= k1;
                h2 ^= k2;
            }
        }
        h2 ^= key.length;
        h1 = (h1 ^ key.length) + h2;
        h2 = mix(h2 + h1);
        h1 = mix(h1) + h2;
        return new KeyHash(h1, h2 + h1);
    }

    /** Eight bytes, with zeros beyond the end of the key. */
    private static long littleEndian(byte[] key, int from) {
        if (from + Long.BYTES <= key.length) {
            return Long.reverseBytes(ByteWriter.int64At(key, from));
        }
        long word = 0;
        for (int at = Math.min(key.length, from + Long.BYTES) - 1; at >= from; at--) {
            word = word << 8 | (key[at] & 0xff);
        }
        return word;
    }

    private static long mix(long hash) {
        long mixed = (hash ^ hash >>> 33) * 0xff51afd7ed558ccdL;
        mixed = (mixed ^ mixed >>> 33) * 0xc4ceb9fe1a85ec53L;
        return mixed ^ mixed >>> 33;
    }
}
