package io.metroon.node.archive;

import io.metroon.namespace.bytes.UnknownFormatException;
import io.metroon.namespace.dump.DamagedSnapshotException;
import io.metroon.namespace.dump.SnapshotReader;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.store.StateHeader;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a history of the archive is the past of this cluster. Its identity doesn't: a copy of the cluster has the same, and so has
 * the cluster after its disks were set back. Both then give revisions other entries than the archive has.
 *
 * <p>So the end of the history is compared with what this node has applied. It is another history if it has a revision that the cluster has
 * not reached, if its last digest differs, or if two of its segments disagree, because two clusters wrote at once. Blocks.
 */
final class Lineage {
    /** Writers notice each other after a segment or two. */
    private static final int SEGMENTS_COMPARED = 16;

    private final Namespace namespace;
    private final Tail tail;

    /** What a history is to this node. */
    enum Relation {
        /** It ends with a state that this node had. */
        PAST,
        /** It ends before all that this node remembers, or its end can't be read. */
        UNKNOWN,
        /** It ends after what this node has applied. The node may only be behind its cluster. */
        AHEAD,
        /** It has a state that this node never had. */
        OTHER
    }

    Lineage(Namespace namespace, Tail tail) {
        this.namespace = namespace;
        this.tail = tail;
    }

    Relation of(Archive history, Catalog catalog) throws IOException {
        StateHeader now = namespace.state().head();
        if (catalog.newest() > now.revision()) {
            return Relation.AHEAD;
        }
        long end = catalog.logEnd();
        List<Segment> all = catalog.segments();
        List<Segment> last = all.subList(Math.max(0, all.size() - SEGMENTS_COMPARED), all.size());
        Map<Long, Long> digests = new HashMap<>();
        for (Segment segment : last) {
            if (segment.last() == end || overlaps(segment, last)) {
                Optional<List<ArchivedEntry>> entries = readable(history, segment);
                if (entries.isEmpty()) {
                    return Relation.OTHER;
                }
                for (ArchivedEntry entry : entries.get()) {
                    Long other = digests.put(entry.revision(), entry.digest());
                    if (other != null && other != entry.digest()) {
                        return Relation.OTHER;
                    }
                }
            }
        }
        Long archived = digests.get(end);
        if (archived == null && end == catalog.newest()) {
            archived = digestOfBase(history, catalog, end);
        }
        OptionalLong own = end == now.revision() ? OptionalLong.of(now.rows().low()) : tail.digestAt(end);
        if (archived == null || own.isEmpty()) {
            return Relation.UNKNOWN;
        }
        return own.getAsLong() == archived ? Relation.PAST : Relation.OTHER;
    }

    /** A history may have no log: it has just begun, or was idle until its segments expired. */
    private static @Nullable Long digestOfBase(Archive history, Catalog catalog, long revision) throws IOException {
        for (Base base : catalog.bases()) {
            if (base.revision() == revision) {
                try {
                    return new SnapshotReader(history.snapshot(base))
                            .header()
                            .rows()
                            .low();
                } catch (Archive.DamagedException | DamagedSnapshotException | UnknownFormatException unreadable) {
                    return null;
                }
            }
        }
        return null;
    }

    private static boolean overlaps(Segment segment, List<Segment> all) {
        return all.stream()
                .anyMatch(other ->
                        !other.equals(segment) && other.first() <= segment.last() && segment.first() <= other.last());
    }

    /** A damaged segment must not end the archiving. Absent if it has a key that this cluster never had. */
    private static Optional<List<ArchivedEntry>> readable(Archive history, Segment segment) throws IOException {
        try {
            return Optional.of(history.entries(segment));
        } catch (Archive.DamagedException e) {
            return e.isOfUnknownKey() ? Optional.empty() : Optional.of(List.of());
        }
    }
}
