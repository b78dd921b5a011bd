package io.metroon.namespace.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Ranges of keys known to have no row. Rows removed from a file stay there until it is merged, and without this a scan
 * from the same place would pass all of them again: the first of a queue, or of a directory that is being deleted.
 * Immutable.
 *
 * @param ranges in no order, disjoint or not
 * @param tables a bit for each first byte, modulo 64, that a key in a range can have. Each written row is looked up here, and most are in
 *     tables without a range
 */
record EmptyRanges(List<Range> ranges, long tables) {
    static final EmptyRanges NONE = new EmptyRanges(List.of());

    /** Scans from more places than this at the same time are not remembered. */
    private static final int RANGES_MAX = 16;

    /**
     * From {@code from}, inclusive, to {@code to}, exclusive.
     *
     * @param rest whether it is what was left behind a new row. Rows that are written in order shorten it, and don't split it again
     */
    private record Range(byte[] from, byte[] to, boolean rest) {
        boolean contains(byte[] key) {
            return Arrays.compareUnsigned(from, key) <= 0 && Arrays.compareUnsigned(key, to) < 0;
        }
    }

    private EmptyRanges(List<Range> ranges) {
        this(ranges, tablesOf(ranges));
    }

    private static long tablesOf(List<Range> ranges) {
        long tables = 0;
        for (Range range : ranges) {
            for (int table = tableOf(range.from()); table <= tableOf(range.to()); table++) {
                tables |= 1L << table;
            }
        }
        return tables;
    }

    private static int tableOf(byte[] key) {
        return key.length == 0 ? 0 : Byte.toUnsignedInt(key[0]);
    }

    /** The first key from this one on that may have a row. */
    byte[] skip(byte[] key) {
        for (Range range : ranges) {
            if (range.contains(key)) {
                return range.to();
            }
        }
        return key;
    }

    /** Also from {@code from} to {@code to} there is no row. */
    EmptyRanges with(byte[] from, byte[] to) {
        byte[] start = from;
        List<Range> more = new ArrayList<>(ranges);
        for (Range range : ranges) {
            if (Arrays.equals(range.to(), from)) {
                start = range.from();
                more.remove(range);
            }
        }
        if (more.size() == RANGES_MAX) {
            more.remove(0);
        }
        more.add(new Range(start, to, false));
        return new EmptyRanges(List.copyOf(more));
    }

    /** A row was written under this key. */
    EmptyRanges without(byte[] key) {
        if ((tables & 1L << tableOf(key)) == 0) {
            return this;
        }
        for (Range range : ranges) {
            if (range.contains(key)) {
                List<Range> less = new ArrayList<>(ranges);
                less.remove(range);
                if (!range.rest() && !Arrays.equals(range.from(), key)) {
                    less.add(new Range(range.from(), key, false));
                }
                if (less.size() < RANGES_MAX) {
                    less.add(new Range(Arrays.copyOf(key, key.length + 1), range.to(), true));
                }
                return new EmptyRanges(List.copyOf(less)).without(key);
            }
        }
        return this;
    }
}
