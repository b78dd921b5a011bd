package io.metroon.client;

import java.util.List;

/**
 * Where a file has data; see {@link Operation.GetRanges}.
 *
 * @param stat the file at the same revision
 * @param ranges in order, none touching the next. What lies between them is holes
 * @param end the answer covers the file up to this offset. If it is less than the size, ask again from here
 */
public record DataRanges(Stat stat, List<Range> ranges, long end) implements Result {
    /** Bytes that are stored. */
    public record Range(long offset, long length) {}
}
