package io.metroon.node.archive;

import io.metroon.namespace.dump.DamagedSnapshotException;
import io.metroon.namespace.machine.Namespace;
import io.metroon.node.status.ArchiveStatus;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Rebuilds past states from one history of an archive, as it was when this object was created. Blocks; not thread-safe. */
public final class History {
    private final Archive archive;
    private final Catalog catalog;

    private final String others;

    private History(Archive archive, Catalog catalog, String others) {
        this.archive = archive;
        this.catalog = catalog;
        this.others = others;
    }

    /**
     * Lists one history of an archive.
     *
     * @param number absent for the one that began last
     * @throws IOException if there is no such history; or if no number is given, and an earlier history went on after the last one began
     */
    public static History of(Archive archive, @Nullable Integer number) throws IOException {
        int count = archive.histories();
        // An older version of the object "owner" is authentic too.
        while (archive.isEncrypted() && archive.history(count + 1).catalog().newest() > 0) {
            count++;
        }
        NavigableMap<Integer, Catalog> all = new TreeMap<>();
        for (int each = 1; each <= count; each++) {
            Catalog catalog = archive.history(each).catalog();
            // An operator may have deleted it.
            if (catalog.newest() > 0 || each == count) {
                all.put(each, catalog);
            }
        }
        String listed = all.entrySet().stream()
                .map(one -> "history " + one.getKey() + ": " + one.getValue().describe())
                .collect(Collectors.joining("; "));
        int chosen = number == null ? count : number;
        Catalog catalog = all.get(chosen);
        if (catalog == null) {
            throw new IOException("the archive has no history " + chosen + "; " + listed);
        }
        if (number == null
                && all.headMap(count, false).values().stream()
                        .anyMatch(earlier -> earlier.lastMillis() > catalog.firstBaseMillis())) {
            throw new IOException(
                    "several clusters have written to the archive at the same time: choose with --history; " + listed);
        }
        return new History(archive.history(chosen), catalog, all.size() == 1 ? "" : listed);
    }

    /** The objects of this history. */
    public Archive archive() {
        return archive;
    }

    /** If the archive has several histories, a sentence that says which one this is. */
    public Optional<String> choice() {
        return others.isEmpty()
                ? Optional.empty()
                : Optional.of("This is history " + archive.history()
                        + " of the archive, and --history chooses another; " + others);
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
     * The same, unless the end of the history is missing.
     *
     * @throws IOException if its writer has signed for more
     */
    public long requireNewest() throws IOException {
        long signed;
        try {
            signed = archive.signedRevision();
        } catch (Archive.DamagedException e) {
            throw new IOException(e.getMessage() + "; " + describe() + ". Choose one with restore --at", e);
        }
        // A writer may have gone on since the first listing.
        if (signed > newest() && signed > archive.catalog().newest()) {
            throw new IOException("the archive is damaged: it had revision " + signed
                    + ", and its last segments are missing; " + describe() + ". Choose one with restore --at");
        }
        return newest();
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
        throw new IOException("the archive has no entry after " + time + ", so it may lack some before; " + describe()
                + ". Give a revision, or none for the newest");
    }

    private static boolean isAfter(long stampMillis, Instant time) {
        return Instant.ofEpochMilli(stampMillis).isAfter(time);
    }

    private IOException lacks(String what) throws IOException {
        return new IOException("the archive lacks " + what + "; " + describe()
                + (archive.followsPlain() ? ". --plain reads those from before the encryption" : ""));
    }

    private String describe() {
        return choice().orElseGet(catalog::describe);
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
                    archive.describe(Archive.name(base)) + " is damaged: " + e.getMessage()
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
                            + " that the cluster ran, or restore another revision if a copy of the cluster has written here");
        }
    }
}
