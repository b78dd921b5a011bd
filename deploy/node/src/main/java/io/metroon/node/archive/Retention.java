package io.metroon.node.archive;

import io.metroon.content.ObjectStore;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.content.AgreedRetention;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Deletes the history that is too old or too large. The newest base and the log after it always stay. Blocks. */
final class Retention {
    private static final Pattern CHUNK_NAME = Pattern.compile("[0-9a-f]{2}/([0-9a-f]{64}-[0-9a-f]{16})");

    private final Archive archive;
    private final ObjectStore store;
    private final AgreedRetention settings;

    /**
     * What is left.
     *
     * @param bytes of the whole archive
     * @param lostChunks that revisions need, and of which the cluster had no copy to archive
     */
    record Totals(long bytes, long lostChunks) {}

    Retention(Archive archive, AgreedRetention settings) {
        this.archive = archive;
        this.store = archive.store();
        this.settings = settings;
    }

    Totals run(long nowMillis) throws IOException {
        List<Base> bases = archive.bases();
        if (bases.isEmpty()) {
            return count();
        }
        long horizonMillis = nowMillis - settings.archiveKeepMillis();
        int oldest = 0;
        while (oldest + 1 < bases.size() && bases.get(oldest + 1).timeMillis() <= horizonMillis) {
            oldest++;
        }
        Totals left;
        do {
            deleteBefore(bases.get(oldest++));
            left = count();
        } while (left.bytes() > settings.archiveBytesMax() && oldest < bases.size());
        return left;
    }

    private void deleteBefore(Base oldest) throws IOException {
        List<String> parts = new ArrayList<>();
        archive.list(Archive.PARTS, (revision, time, number, bytes) -> {
            if (revision < oldest.revision()) {
                parts.add(Archive.name(Archive.PARTS, revision, time, number));
            }
        });
        if (parts.isEmpty()) {
            return;
        }
        // Nothing is given up for a base that is damaged.
        long clockMillis = Namespace.checkSnapshot(archive.snapshot(oldest)).logClockMillis();
        // First, so that the archive never offers a revision of which something is gone.
        for (Base base : archive.bases()) {
            if (base.revision() < oldest.revision()) {
                store.delete(Archive.name(base));
            }
        }
        archive.list(Archive.LOG, (first, last, time, bytes) -> {
            if (last <= oldest.revision()) {
                store.delete(Archive.name(Archive.LOG, first, last, time));
            }
        });
        deleteGarbage(Archive.CHUNKS, oldest, clockMillis);
        deleteGarbage(Archive.LOST, oldest, clockMillis);
        // Last, so that an interrupted run is repeated.
        for (String part : parts) {
            store.delete(part);
        }
    }

    /** A chunk that is garbage at one revision is so at all later ones; see {@link Namespace#isGarbage}. */
    private void deleteGarbage(String directory, Base oldest, long clockMillis) throws IOException {
        SortedChunks held = new SortedChunks(Namespace.heldIn(archive.snapshot(oldest)));
        store.list(directory, (name, bytes) -> {
            Matcher chunk = CHUNK_NAME.matcher(name);
            if (chunk.matches()
                    && !held.has(chunk.group(1))
                    && Chunk.named(chunk.group(1), 1).deadlineMillis() < clockMillis) {
                store.delete(directory + '/' + name);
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
        return new Totals(total.get(), lost.get());
    }
}
