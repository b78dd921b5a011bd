package io.metroon.node.archive;

import io.metroon.content.Deletions;
import io.metroon.content.ObjectStore;
import io.metroon.namespace.dump.SnapshotReader;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.content.AgreedRetention;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Deletes the history that is too old or too large. The newest base and the log after it always stay. History is old only if the wall clock
 * and the log clock both say so, since one node's wall clock may be wrong. For one run. Blocks.
 */
final class Retention {
    private static final Pattern CHUNK_NAME = Pattern.compile("[0-9a-f]{2}/([0-9a-f]{64}-[0-9a-f]{16})");

    /** Each takes a part on the heap while chunks are deleted. */
    private static final int SKIPPED_BASES_MAX = 3;

    private final Archive archive;
    private final Deletions deletions;
    private final ObjectStore store;
    private final AgreedRetention settings;

    /**
     * What is left.
     *
     * @param bytes of the whole archive
     * @param lostChunks that revisions need, and of which the cluster had no copy to archive
     * @param skipped an alarm about objects that could not be deleted
     */
    record Totals(long bytes, long lostChunks, Optional<String> skipped) {}

    Retention(Archive archive, AgreedRetention settings) {
        this.archive = archive;
        this.store = archive.store();
        this.settings = settings;
        deletions = new Deletions(store::delete);
    }

    Totals run(long nowMillis, long logClockMillis) throws IOException {
        List<Base> bases = archive.bases();
        if (bases.isEmpty()) {
            return count();
        }
        int oldest = bases.size() - 1;
        while (oldest > 0 && !isOld(bases.get(oldest), nowMillis, logClockMillis)) {
            oldest--;
        }
        Totals left;
        do {
            deleteBefore(bases.get(oldest++));
            left = count();
        } while (left.bytes() > settings.archiveBytesMax() && oldest < bases.size());
        return left;
    }

    private boolean isOld(Base base, long nowMillis, long logClockMillis) throws IOException {
        long keepMillis = settings.archiveKeepMillis();
        return base.timeMillis() <= nowMillis - keepMillis
                && new SnapshotReader(archive.snapshot(base)).header().logClockMillis() <= logClockMillis - keepMillis;
    }

    private void deleteBefore(Base oldest) throws IOException {
        if (partsBefore(oldest, List.of()).isEmpty()) {
            return;
        }
        // Nothing is given up for a base that is damaged.
        long clockMillis = Namespace.checkSnapshot(archive.snapshot(oldest)).logClockMillis();
        // First, so that the archive never offers a revision of which something is gone.
        List<Base> skipped = new ArrayList<>();
        for (Base base : archive.bases()) {
            if (base.revision() < oldest.revision() && !deletions.delete(Archive.name(base))) {
                skipped.add(base);
            }
        }
        archive.list(Archive.LOG, (first, last, time, bytes) -> {
            if (last <= oldest.revision()) {
                deletions.delete(Archive.name(Archive.LOG, first, last, time));
            }
        });
        if (skipped.isEmpty() || (skipped.size() <= SKIPPED_BASES_MAX && !hasLogAfter(skipped))) {
            List<Base> kept = Stream.concat(skipped.stream(), Stream.of(oldest)).toList();
            deleteGarbage(Archive.CHUNKS, kept, clockMillis);
            deleteGarbage(Archive.LOST, kept, clockMillis);
        }
        // Last, so that an interrupted run is repeated. For the same reason one part stays while objects are skipped.
        for (String part : partsBefore(oldest, skipped).stream()
                .skip(deletions.alarm().isPresent() ? 1 : 0)
                .toList()) {
            deletions.delete(part);
        }
    }

    /** Whether one of these bases still leads to later revisions, which may need any chunk. */
    private boolean hasLogAfter(List<Base> bases) throws IOException {
        return new Catalog(bases, archive.catalog().segments())
                .ranges().stream().anyMatch(range -> range.to() > range.from());
    }

    private List<String> partsBefore(Base oldest, List<Base> except) throws IOException {
        List<String> parts = new ArrayList<>();
        archive.list(Archive.PARTS, (revision, time, number, bytes) -> {
            if (revision < oldest.revision() && except.stream().noneMatch(base -> base.revision() == revision)) {
                parts.add(Archive.name(Archive.PARTS, revision, time, number));
            }
        });
        return parts;
    }

    private static boolean isInAny(List<SortedChunks> bases, String name) throws IOException {
        for (SortedChunks base : bases) {
            if (base.has(name)) {
                return true;
            }
        }
        return false;
    }

    /** A chunk that is garbage at one revision is so at all later ones; see {@link Namespace#isGarbage}. */
    private void deleteGarbage(String directory, List<Base> kept, long clockMillis) throws IOException {
        List<SortedChunks> held = new ArrayList<>();
        for (Base base : kept) {
            held.add(new SortedChunks(Namespace.heldIn(archive.snapshot(base))));
        }
        store.list(directory, (name, bytes) -> {
            Matcher chunk = CHUNK_NAME.matcher(name);
            if (chunk.matches()
                    && !isInAny(held, chunk.group(1))
                    && Chunk.named(chunk.group(1), 1).deadlineMillis() < clockMillis) {
                deletions.delete(directory + '/' + name);
            }
        });
    }

    /** Looks up ascending names in ascending chunks. */
    private static final class SortedChunks {
        private final Iterator<Chunk> chunks;
        private String current = "";
        private String asked = "";

        SortedChunks(Iterator<Chunk> chunks) {
            this.chunks = chunks;
        }

        boolean has(String name) throws IOException {
            if (name.compareTo(asked) < 0) {
                throw new IOException("the store doesn't list objects in the order of their names");
            }
            asked = name;
            while (current.compareTo(name) < 0 && chunks.hasNext()) {
                current = chunks.next().name();
            }
            return current.equals(name);
        }
    }

    private Totals count() throws IOException {
        AtomicLong total = new AtomicLong();
        for (String directory : List.of(Archive.PARTS, Archive.LOG, Archive.CHUNKS)) {
            store.list(directory, (name, bytes) -> total.addAndGet(bytes));
        }
        AtomicLong lost = new AtomicLong();
        store.list(Archive.LOST, (name, bytes) -> lost.addAndGet(store.has(Archive.CHUNKS + '/' + name) ? 0 : 1));
        return new Totals(total.get(), lost.get(), deletions.alarm());
    }
}
