package io.metroon.namespace.store;

import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.model.Usage;

/**
 * Replicated counters that are kept outside the tables.
 *
 * @param nextInode the number of the next new inode or content
 * @param keys stored idempotency keys
 * @param usage of the whole tree
 * @param level the {@link FeatureLevel} in force
 */
public record Counters(long nextInode, long keys, Usage usage, int level) {
    /** The root's inode number. */
    public static final long ROOT_INODE = 1;

    /** The counters of a tree with only a root. */
    static final Counters INITIAL = new Counters(ROOT_INODE + 1, 0, Usage.ROOT_ONLY, FeatureLevel.FIRST);

    public Counters withNextInode(long number) {
        return new Counters(number, keys, usage, level);
    }

    public Counters withKeys(long count) {
        return new Counters(nextInode, count, usage, level);
    }

    public Counters withUsage(Usage counts) {
        return new Counters(nextInode, keys, counts, level);
    }

    public Counters withLevel(int raised) {
        return new Counters(nextInode, keys, usage, raised);
    }
}
