package io.metroon.namespace.mapdb;

import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.mapdb.Serializer;
import org.mapdb.Store;

/**
 * A Bloom filter that stays in its file. All bits of a key are in one small block, a MapDB record with a checksum of its own, so a lookup
 * copies and checks only that, and a flipped bit can't hide a row. Takes 1.4 bytes a key, for about 1 % false positives.
 *
 * <pre>
 * block = bits(124) check(4)      check: CRC32C of the bits, plus the number of the block
 * </pre>
 *
 * @param firstRecord the blocks are in consecutive records
 */
record BlockedKeyFilter(Store store, long firstRecord, int blocks) implements KeyFilter {
    private static final int BITS_BYTES = 124;
    private static final int KEYS_A_BLOCK = 96;
    private static final int BITS_A_KEY = 6;

    /** Writes the filter of keys with these {@linkplain KeyHash#first hashes}. */
    static BlockedKeyFilter write(Store store, LongStream hashes, int keys) {
        byte[][] blocks = new byte[keys / KEYS_A_BLOCK + 1][BITS_BYTES + Integer.BYTES];
        hashes.forEach(hash -> {
            byte[] block = blocks[scale(hash, blocks.length)];
            long bits = hash;
            for (int i = 0; i < BITS_A_KEY; i++) {
                bits = next(bits);
                int bit = scale(bits, BITS_BYTES * Byte.SIZE);
                block[bit >>> 3] |= (byte) (1 << (bit & 7));
            }
        });
        long first = 0;
        for (int number = 0; number < blocks.length; number++) {
            ByteBuffer.wrap(blocks[number]).putInt(BITS_BYTES, check(blocks[number], number));
            long record = store.put(blocks[number], Serializer.BYTE_ARRAY_NOSIZE);
            first = number == 0 ? record : first;
            if (record != first + number) {
                throw new IllegalStateException("MapDB doesn't number new records consecutively");
            }
        }
        return new BlockedKeyFilter(store, first, blocks.length);
    }

    @Override
    public boolean mayContain(byte[] key, KeyHash hash) {
        int number = scale(hash.first(), blocks);
        byte[] block = Objects.requireNonNull(store.get(firstRecord + number, BlockTree.WHOLE_RECORD));
        if (ByteBuffer.wrap(block).getInt(BITS_BYTES) != check(block, number)) {
            throw new IllegalStateException("block " + number + " of the key filter has a wrong checksum");
        }
        long bits = hash.first();
        for (int i = 0; i < BITS_A_KEY; i++) {
            bits = next(bits);
            int bit = scale(bits, BITS_BYTES * Byte.SIZE);
            if ((block[bit >>> 3] & 1 << (bit & 7)) == 0) {
                return false;
            }
        }
        return true;
    }

    private static long next(long hash) {
        return hash * 0x9E3779B97F4A7C15L;
    }

    /** A number below a bound, from the upper half of a hash. */
    private static int scale(long hash, int bound) {
        return (int) (((hash >>> 32) * bound) >>> 32);
    }

    private static int check(byte[] block, int number) {
        CRC32C crc = new CRC32C();
        crc.update(block, 0, BITS_BYTES);
        return (int) crc.getValue() + number;
    }
}
