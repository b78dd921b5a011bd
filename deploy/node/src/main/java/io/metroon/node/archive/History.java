package io.metroon.node.archive;

import io.metroon.namespace.store.DamagedSnapshotException;
import io.metroon.namespace.tree.Namespace;
import io.metroon.node.status.ArchiveStatus;
import java.io.IOException;
import java.time.Instant;
import java.util.List;

/** Rebuilds past states from an archive, as it was when this object was created. Blocks; not thread-safe. */
public final class History {
    private final Archive archive;
    private final Catalog catalog;

    /** Lists the archive. */
    public History(Archive archive) throws IOException {
        this.archive = archive;
        catalog = archive.catalog();
    }

    /** The revisions that can be restored, with a gap between each two ranges. */
    public List<ArchiveStatus.Range> ranges() {
        return catalog.ranges();
    }

    /** The newest archived revision. It can't be restored if a gap lies between it and the newest base. */
    public long newest() {
        return catalog.newest();
    }

    /**
     * The revision of a moment: the one before the first entry with a later stamp.
     *
     * @throws IOException if the archive doesn't show which one that is
     */
    public long revisionAt(Instant time) throws IOException {
        long previous = -1;
        for (Segment segment : catalog.segments()) {
            if (isAfter(segment.timeMillis(), time)) {
                long revision = segment.first()
                        - 1
                        + archive.entries(segment).stream()
                                .takeWhile(entry -> !isAfter(entry.stampMillis(), time))
                                .count();
                // An entry that is missing may have had a later stamp too.
                boolean known = revision >= segment.first()
                        || revision <= previous
                        || catalog.bases().stream()
                                .anyMatch(base -> base.revision() == revision && !isAfter(base.timeMillis(), time));
                if (!known || !catalog.canRestore(revision)) {
                    throw lacks("the moment " + time);
                }
                return revision;
            }
            previous = Math.max(previous, segment.last());
        }
        throw new IOException("the archive has no entry after " + time + ", so it may lack some before; "
                + catalog.describe() + ". Give a revision, or none for the newest");
    }

    private static boolean isAfter(long stampMillis, Instant time) {
        return Instant.ofEpochMilli(stampMillis).isAfter(time);
    }

    private IOException lacks(String what) {
        return new IOException("the archive lacks " + what + "; " + catalog.describe());
    }

    /**
     * Replaces the state of a namespace by that of a revision. After each entry the digest must be the one that the cluster had.
     *
     * @throws IOException naming what is missing or damaged; the namespace is then unusable
     */
    public void replay(long revision, Namespace into) throws IOException {
        if (!catalog.canRestore(revision)) {
            throw lacks("revision " + revision);
        }
        load(catalog.baseOf(revision), into);
        for (Segment segment : catalog.segments()) {
            if (into.revision() < revision && segment.last() > into.revision()) {
                for (ArchivedEntry entry : archive.entries(segment)) {
                    if (entry.revision() > into.revision() && entry.revision() <= revision) {
                        apply(entry, into);
                    }
                }
            }
        }
    }

    private void load(Base base, Namespace into) throws IOException {
        try {
            into.loadSnapshot(archive.snapshot(base));
            if (into.revision() != base.revision()) {
                throw new DamagedSnapshotException("header", "it has revision " + into.revision());
            }
        } catch (DamagedSnapshotException e) {
            throw new IOException(
                    "the archive's " + Archive.name(base) + " is damaged: " + e.getMessage()
                            + ". Without that object, the base before it is used",
                    e);
        }
    }

    private static void apply(ArchivedEntry entry, Namespace into) throws IOException {
        if (entry.command().length == 0) {
            into.advance(entry.revision(), entry.stampMillis());
        } else {
            into.apply(entry.revision(), entry.stampMillis(), entry.command());
        }
        if (ArchivedEntry.digestOf(into) != entry.digest()) {
            throw new IOException(
                    "revision " + entry.revision() + " has another digest than it had in the cluster: use the release"
                            + " that the cluster ran, or restore an earlier revision");
        }
    }
}
