package io.metroon.namespace.tree;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongBinaryOperator;

/**
 * Whose snapshots need the rows of a directory: the inodes of directories at or above it, now or earlier, each with the revision of
 * its newest snapshot that does. Immutable.
 */
public record Holders(SortedMap<Long, Long> revisions) {
    /** No snapshot needs the rows. */
    public static final Holders NONE = new Holders(Collections.emptySortedMap());

    /** Collects holders. */
    public static final class Collector {
        private final SortedMap<Long, Long> found = new TreeMap<>();

        /** Adds a snapshot of a directory; 0 for none. */
        public void add(long directory, long revision) {
            if (revision > 0) {
                found.merge(directory, revision, Math::max);
            }
        }

        public Holders done() {
            return found.isEmpty() ? NONE : new Holders(Collections.unmodifiableSortedMap(found));
        }
    }

    public boolean isEmpty() {
        return revisions.isEmpty();
    }

    /** The revision of the newest snapshot; 0 if there is none. */
    public long newest() {
        long newest = 0;
        for (long revision : revisions.values()) {
            newest = Math.max(newest, revision);
        }
        return newest;
    }

    /** These and others. */
    public Holders and(Holders others) {
        Collector all = new Collector();
        revisions.forEach(all::add);
        others.revisions.forEach(all::add);
        return all.done();
    }

    /** These with other revisions, from directory and revision; without those where it is 0. */
    public Holders map(LongBinaryOperator revision) {
        Collector changed = new Collector();
        revisions.forEach((directory, before) -> changed.add(directory, revision.applyAsLong(directory, before)));
        return changed.done();
    }

    public void write(ByteWriter bytes) {
        bytes.varint(revisions.size());
        revisions.forEach((directory, revision) -> bytes.varint(directory).varint(revision));
    }

    public static Holders read(ByteReader in) {
        Collector read = new Collector();
        for (long count = in.varint(); count > 0; count--) {
            read.add(in.varint(), in.varint());
        }
        return read.done();
    }
}
