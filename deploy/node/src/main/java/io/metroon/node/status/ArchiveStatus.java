package io.metroon.node.status;

import java.time.Instant;
import java.util.List;

/**
 * The archive as a node knows it. Only the leader looks at it; other nodes report {@link #UNKNOWN}.
 *
 * @param ranges the revisions that can be restored, oldest first, with a gap between each two
 * @param bytes its size
 */
public record ArchiveStatus(List<Range> ranges, long bytes) {
    /** Of a node that has an archive and has not read it. */
    public static final ArchiveStatus UNKNOWN = new ArchiveStatus(List.of(), 0);

    /** Consecutive revisions, both ends included, with their times. */
    public record Range(long from, long to, Instant fromTime, Instant toTime) {
        @Override
        public String toString() {
            return from + " to " + to + " (" + fromTime + " to " + toTime + ")";
        }
    }
}
