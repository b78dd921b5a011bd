package io.metroon.node.archive;

import io.metroon.node.status.ArchiveStatus.Range;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * What an archive has, by the names of its objects. Gaps are not recorded anywhere: they follow from what is there, so a deleted
 * segment shows as one too. Not thread-safe.
 *
 * @param bases by revision
 * @param segments by first revision; those of different leaders may overlap
 */
record Catalog(List<Base> bases, List<Segment> segments) {
    /** The revisions that follow from a base through consecutive entries. */
    List<Range> ranges() {
        List<Range> ranges = new ArrayList<>();
        int next = 0;
        for (Base base : bases) {
            if (!ranges.isEmpty()
                    && base.revision() <= ranges.get(ranges.size() - 1).to()) {
                continue;
            }
            long to = base.revision();
            long toMillis = base.timeMillis();
            for (; next < segments.size() && segments.get(next).first() <= to + 1; next++) {
                to = Math.max(to, segments.get(next).last());
                toMillis = Math.max(toMillis, segments.get(next).timeMillis());
            }
            ranges.add(new Range(
                    base.revision(), to, Instant.ofEpochMilli(base.timeMillis()), Instant.ofEpochMilli(toMillis)));
        }
        return ranges;
    }

    boolean canRestore(long revision) {
        return ranges().stream().anyMatch(range -> range.from() <= revision && revision <= range.to());
    }

    /** Whether the newest revision can be restored. */
    boolean isWhole() {
        return canRestore(newest());
    }

    /** The revision after which the log is to be continued. */
    long logEnd() {
        return segments.stream()
                .mapToLong(Segment::last)
                .reduce(bases.isEmpty() ? 0 : bases.get(0).revision(), Math::max);
    }

    /** The newest revision of which there is anything. */
    long newest() {
        return bases.stream().mapToLong(Base::revision).reduce(logEnd(), Math::max);
    }

    /** The latest stamp in its log. */
    long lastMillis() {
        return segments.stream().mapToLong(Segment::timeMillis).reduce(0, Math::max);
    }

    /** When its oldest base was written; never, if it has none. */
    long firstBaseMillis() {
        return bases.stream().mapToLong(Base::timeMillis).reduce(Long.MAX_VALUE, Math::min);
    }

    /** The newest base at or before a revision that can be restored. */
    Base baseOf(long revision) {
        return bases.stream()
                .filter(base -> base.revision() <= revision)
                .reduce((older, newer) -> newer)
                .orElseThrow();
    }

    /** The size of the segments that have entries after a revision. */
    long logBytesAfter(long revision) {
        return segments.stream()
                .filter(segment -> segment.last() > revision)
                .mapToLong(Segment::bytes)
                .sum();
    }

    /** What can be restored, for messages. */
    String describe() {
        return bases.isEmpty()
                ? "it has no base yet"
                : ranges().stream().map(Range::toString).collect(Collectors.joining(", ", "it has the revisions ", ""));
    }
}
