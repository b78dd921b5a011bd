package io.metroon.files;

import io.metroon.client.Bytes;
import io.metroon.client.ReplyArrays;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The bytes that were fetched before anybody read them, for all files under one bound. A block leaves when it has been read, since
 * the caller has a cache of its own, and otherwise when its room is needed, the oldest first. A block in flight keeps its room
 * until it has arrived.
 *
 * <p>The opens that read in sequence divide the room, and none evicts what another is about to read. A sequence ends with a jump or a close,
 * or when the others have read the size of the cache several times since its last read.
 */
final class ReadCache {
    private static final int BLOCK_OVERHEAD = 256;

    private static final int TURNOVERS_UNTIL_IDLE = 4;

    private final Object monitor;
    private final long limit;
    private final Set<Block> byAge = new LinkedHashSet<>();

    /** The running sequences with {@link #bytesRead} at their last read, the oldest first. */
    private final Map<Sequence, Long> sequences = new LinkedHashMap<>();

    private long bytesRead;
    private long reserved;
    private long used;

    /** A series of reads that are adjacent, or nearly so. */
    static final class Sequence {
        /** Blocks that end before this offset may be evicted. Those with skipped bytes would otherwise stay as long as the sequence. */
        long passed;
    }

    /** Room for an answer that is no block. */
    final class Reservation implements AutoCloseable {
        private final int bytes;

        private Reservation(int bytes) {
            this.bytes = bytes;
        }

        int bytes() {
            return bytes;
        }

        @Override
        public void close() {
            synchronized (monitor) {
                reserved -= bytes;
                used -= bytes;
            }
        }
    }

    /** A part of a file that has been asked for. */
    static final class Block {
        final long start;
        final int length;
        final CompletableFuture<Bytes> fetched = new CompletableFuture<>();
        /** For which it was read ahead. */
        @Nullable Sequence sequence;

        /** Whether its bytes were fetched for it alone. Those that came with an open are also kept elsewhere. */
        boolean ownsBytes;

        private @Nullable OfFile file;
        private long read;

        /** The reads that have chosen it, and not yet copied from it. */
        private int readers;

        Block(long start, int length) {
            this.start = start;
            this.length = length;
        }

        long end() {
            return start + length;
        }

        void retain() {
            readers++;
        }

        /** No further read can find a block that is not in the cache, so the last one gives its array up. */
        void release() {
            if (--readers == 0
                    && ownsBytes
                    && file == null
                    && fetched.isDone()
                    && !fetched.isCompletedExceptionally()) {
                ReplyArrays.recycle(fetched.join().buffer());
            }
        }
    }

    ReadCache(long limit, Object monitor) {
        this.monitor = monitor;
        this.limit = limit;
    }

    long limit() {
        return limit;
    }

    long used() {
        return used;
    }

    /** Reserves so many bytes or none. It never waits, since the holders of the room may be waiting for a recall. Takes the monitor. */
    Reservation reserve(int bytes) {
        synchronized (monitor) {
            int granted = reserved + bytes <= limit / 2 && makeRoom(bytes) ? bytes : 0;
            reserved += granted;
            used += granted;
            return new Reservation(granted);
        }
    }

    /** Notes a read of a sequence, and returns how far it may read ahead. The rest of its share is for the blocks at both ends. */
    long advance(Sequence sequence, int bytes) {
        bytesRead += bytes;
        sequences.remove(sequence);
        sequences.put(sequence, bytesRead);
        for (Iterator<Long> oldest = sequences.values().iterator();
                bytesRead - oldest.next() > TURNOVERS_UNTIL_IDLE * limit; ) {
            oldest.remove();
        }
        return limit / 2 / sequences.size();
    }

    void end(Sequence sequence) {
        sequences.remove(sequence);
    }

    private boolean makeRoom(long bytes) {
        List<Block> evicted = new ArrayList<>();
        long after = used + bytes;
        for (Block block : byAge) {
            if (after <= limit) {
                break;
            } else if (block.fetched.isDone() && !isAboutToBeRead(block)) {
                evicted.add(block);
                after -= block.length + BLOCK_OVERHEAD;
            }
        }
        evicted.forEach(this::remove);
        return after <= limit;
    }

    private boolean isAboutToBeRead(Block block) {
        return block.sequence != null && block.end() > block.sequence.passed && sequences.containsKey(block.sequence);
    }

    /** Takes a block out, if it is in. Its future completes under the monitor. */
    void remove(Block block) {
        if (block.file != null) {
            block.file.blocks.remove(block.start);
            block.file = null;
            byAge.remove(block);
            CompletableFuture<?> unused =
                    block.fetched.whenComplete((fetched, failure) -> used -= block.length + BLOCK_OVERHEAD);
        }
    }

    /** The blocks of one file. They don't overlap. */
    final class OfFile {
        private final TreeMap<Long, Block> blocks = new TreeMap<>();

        /** Adds a block in a gap. Returns false if there is no room. */
        boolean add(Block block) {
            if (!makeRoom(block.length + BLOCK_OVERHEAD)) {
                return false;
            }
            used += block.length + BLOCK_OVERHEAD;
            block.file = this;
            blocks.put(block.start, block);
            byAge.add(block);
            return true;
        }

        @Nullable Block at(long offset) {
            Map.Entry<Long, Block> before = blocks.floorEntry(offset);
            return before != null && offset < before.getValue().end() ? before.getValue() : null;
        }

        /** Where the gap at this offset ends. */
        long gapEnd(long offset) {
            Long next = blocks.higherKey(offset);
            return next == null ? Long.MAX_VALUE : next;
        }

        /** Counts bytes that were read from a block. A small file stays whole: programs read those again. */
        void read(Block block, long bytes) {
            block.read += bytes;
            if (block.read >= block.length && block.length > WriteQueue.SMALL_BYTES_MAX) {
                remove(block);
            }
        }

        void clear() {
            List.copyOf(blocks.values()).forEach(ReadCache.this::remove);
        }
    }
}
