package io.metroon.files;

import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The bytes of one file that were written and not yet queued, as ranges that don't overlap. */
final class WriteBuffer {
    /** What a range costs beside its bytes. */
    private static final int RANGE_OVERHEAD = 128;

    private final TreeMap<Long, Range> ranges = new TreeMap<>();
    private final Budget budget;
    /** Where the last full range ended. A range that starts there will probably be filled too. */
    private long runEnd = -1;

    private long bytes;

    /** The memory of all files' ranges, from their first write until the cluster has answered. */
    static final class Budget {
        private static final int RUN_BYTES_MAX = 4 << 20;
        /** The longest write that the kernel gives a mount. */
        private static final int PIECE_BYTES_MAX = 1 << 20;
        /** Those of one file in flight, the one being filled, and room for the next. */
        private static final int RUNS_MIN = WriteQueue.IN_FLIGHT_MAX + 2;

        /** The length of a full range. */
        final int runBytes;
        /** The most that is buffered after one look at the room. */
        final int pieceBytes;

        final long limit;
        /**
         * Arrays of full ranges that are stored. New ones would live just long enough to be promoted, and then need a full collection. They are
         * weakly reachable, so they don't count as used. An array is made only when there is none, so they are never more than fit at once.
         */
        private final Deque<WeakReference<byte[]>> spare = new ArrayDeque<>();

        private long used;

        Budget(long limit) {
            this.limit = limit;
            // Each run costs a log entry and syncs on every node, so it is a whole chunk if enough of them fit.
            runBytes = limit > (long) RUNS_MIN * RUN_BYTES_MAX + PIECE_BYTES_MAX ? RUN_BYTES_MAX : (int) (limit / 8);
            pieceBytes = Math.min(runBytes, PIECE_BYTES_MAX);
        }

        /** Whether a piece fits. It may fill up the ranges before its last one, and that may grow to a whole run. */
        boolean hasRoom() {
            return used + pieceBytes + runBytes + 2L * RANGE_OVERHEAD <= limit;
        }

        void release(Range range) {
            used -= range.bytes.length + RANGE_OVERHEAD;
        }

        /** Offers the array of a range for another. No attempt to send it may count any more, as when the cluster has stored it. */
        void reuse(Range range) {
            if (range.bytes.length == runBytes) {
                spare.push(new WeakReference<>(range.bytes));
            }
        }

        /** Cuts the array of a range that is still to be sent. The client sends a whole array as it is, and of a part it keeps a copy. */
        void trim(Range range) {
            if (range.length < range.bytes.length) {
                reuse(range);
                resize(range, range.length);
            }
        }

        private void resize(Range range, int capacity) {
            byte[] other = capacity == runBytes ? takeRun() : new byte[capacity];
            System.arraycopy(range.bytes, 0, other, 0, range.length);
            used += capacity - range.bytes.length;
            range.bytes = other;
        }

        private byte[] takeRun() {
            while (!spare.isEmpty()) {
                byte[] array = spare.pop().get();
                if (array != null) {
                    return array;
                }
            }
            return new byte[runBytes];
        }

        long used() {
            return used;
        }
    }

    /** Adjacent bytes. They don't change after they have left the buffer. */
    static final class Range {
        final long start;
        byte[] bytes;
        int length;

        Range(long start, byte[] bytes, int length) {
            this.start = start;
            this.bytes = bytes;
            this.length = length;
        }

        long end() {
            return start + length;
        }

        boolean overlaps(long from, long to) {
            return start < to && from < end();
        }

        /** A copy of the part that overlaps. */
        Range cut(long from, long to) {
            long first = Math.max(from, start);
            byte[] part = Arrays.copyOfRange(bytes, (int) (first - start), (int) (Math.min(to, end()) - start));
            return new Range(first, part, part.length);
        }
    }

    WriteBuffer(Budget budget) {
        this.budget = budget;
    }

    /** Takes {@code length} bytes. Returns the ranges that became full, which have left the buffer. */
    List<Range> put(long offset, ByteBuffer from, int length) {
        List<Range> full = new ArrayList<>(0);
        long end = offset + length;
        for (long at = offset; at < end; ) {
            Range range = rangeFor(at);
            Long next = ranges.higherKey(at);
            int room = (int) Math.min(budget.runBytes, next == null ? Long.MAX_VALUE : next - range.start);
            int first = (int) (at - range.start);
            int last = (int) Math.min(room, end - range.start);
            reserve(range, last, room);
            from.get(range.bytes, first, last - first);
            bytes += Math.max(0, last - range.length);
            range.length = Math.max(range.length, last);
            at = range.start + last;
            if (range.length == budget.runBytes) {
                ranges.remove(range.start);
                bytes -= range.length;
                runEnd = range.end();
                full.add(range);
            }
        }
        return full;
    }

    private Range rangeFor(long offset) {
        Map.Entry<Long, Range> before = ranges.floorEntry(offset);
        if (before != null && offset <= before.getValue().end()) {
            return before.getValue();
        }
        Range range = new Range(offset, new byte[0], 0);
        budget.used += RANGE_OVERHEAD;
        ranges.put(offset, range);
        return range;
    }

    private void reserve(Range range, int needed, int room) {
        if (needed > range.bytes.length) {
            int capacity = range.start == runEnd ? room : Math.min(room, Math.max(needed, 2 * range.bytes.length));
            budget.resize(range, capacity);
        }
    }

    /** Empties the buffer. The ranges stay in the budget until they are released. */
    List<Range> take() {
        List<Range> all = new ArrayList<>(ranges.values());
        ranges.clear();
        bytes = 0;
        return all;
    }

    /** The ranges in the order of their offsets. */
    Collection<Range> ranges() {
        return ranges.values();
    }

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    long bytes() {
        return bytes;
    }

    /** The end of the last range; 0 if there is none. */
    long end() {
        return ranges.isEmpty() ? 0 : ranges.lastEntry().getValue().end();
    }
}
