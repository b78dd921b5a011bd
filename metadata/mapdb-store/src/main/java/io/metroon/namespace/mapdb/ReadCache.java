package io.metroon.namespace.mapdb;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Rows and inner blocks that were read last, for all files of a store: most paths lead through the same directories. Each has one place,
 * by its hash, so there are no locks. Takes at most 15 MiB, and doesn't keep deleted files mapped. Thread-safe.
 */
final class ReadCache {
    private static final int ROWS = 16_384;
    private static final int ROW_BYTES_MAX = 256;
    private static final int BLOCKS = 2_048;
    private static final long SPREAD = 0x9E3779B97F4A7C15L;

    private final AtomicReferenceArray<@Nullable CachedRow> rows = new AtomicReferenceArray<>(ROWS);
    private final AtomicReferenceArray<@Nullable CachedBlock> blocks = new AtomicReferenceArray<>(BLOCKS);
    private final AtomicLong files = new AtomicLong();

    private record CachedRow(long file, byte[] key, byte[] value) {}

    private record CachedBlock(long file, long record, Block block) {}

    /** The share of one more file. */
    OfFile ofNewFile() {
        return new OfFile();
    }

    /** The cache as one file sees it. */
    final class OfFile {
        private final long file = files.incrementAndGet() * SPREAD;

        private int place(long hash, int places) {
            return (int) (((file + hash) * SPREAD) >>> 40) & (places - 1);
        }

        byte @Nullable [] value(byte[] key, KeyHash hash) {
            CachedRow cached = rows.get(place(hash.second(), ROWS));
            return cached != null && cached.file() == file && Arrays.equals(cached.key(), key) ? cached.value() : null;
        }

        void put(byte[] key, KeyHash hash, byte[] value) {
            if (key.length + value.length <= ROW_BYTES_MAX) {
                rows.lazySet(place(hash.second(), ROWS), new CachedRow(file, key, value));
            }
        }

        @Nullable Block block(long record) {
            CachedBlock cached = blocks.get(place(record, BLOCKS));
            return cached != null && cached.file() == file && cached.record() == record ? cached.block() : null;
        }

        /** Adds a block of about 4 KiB or less. */
        void put(long record, Block block) {
            blocks.lazySet(place(record, BLOCKS), new CachedBlock(file, record, block));
        }
    }
}
