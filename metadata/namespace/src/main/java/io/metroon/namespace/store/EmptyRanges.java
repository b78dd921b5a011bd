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
 */
record EmptyRanges(List<Range> ranges) {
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
