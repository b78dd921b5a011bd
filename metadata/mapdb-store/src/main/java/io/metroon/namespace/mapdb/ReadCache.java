package io.metroon.namespace.mapdb;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Inner blocks that were read last, for all files of a store: most paths lead through the same directories. Each has one place,
 * by its hash, so there are no locks. Takes at most 9 MiB, and doesn't keep deleted files mapped. Thread-safe.
 */
final class ReadCache {
    private static final int BLOCKS = 2_048;
    private static final long SPREAD = 0x9E3779B97F4A7C15L;

    private final AtomicReferenceArray<@Nullable CachedBlock> blocks = new AtomicReferenceArray<>(BLOCKS);
    private final AtomicLong files = new AtomicLong();

    private record CachedBlock(long file, long record, Block block) {}

    /** The share of one more file. */
    OfFile ofNewFile() {
        return new OfFile();
    }

    /** The cache as one file sees it. */
    final class OfFile {
        private final long file = files.incrementAndGet() * SPREAD;

        private int place(long hash) {
            return (int) (((file + hash) * SPREAD) >>> 40) & (BLOCKS - 1);
        }

        @Nullable Block block(long record) {
            CachedBlock cached = blocks.get(place(record));
            return cached != null && cached.file() == file && cached.record() == record ? cached.block() : null;
        }

        /** Adds a block of about 4 KiB or less. */
        void put(long record, Block block) {
            blocks.lazySet(place(record), new CachedBlock(file, record, block));
        }
    }
}
