package io.metroon.namespace.usage;

import io.metroon.namespace.Feature;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.Usage;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.tree.Tree;

/**
 * Bounds the sums of sizes, which sparse files can take past 63 bits at no cost. A bound on the total would let one user keep all others
 * from writing a byte. So each owner has an amount that is always there, and the total may overflow: it wraps, and is shown capped.
 */
record SizeRules(Tree tree) {
    /** 64 PiB. The largest transaction adds less than 2^63 minus this, so it can't wrap a sum past its quota. */
    private static final long OWNED_BYTES_MAX = 1L << 56;

    /** What the further names of a file can always add to the sums of directories. */
    private static final long LINKED_BYTES = 1L << 40;

    /** The total up to which they may add more. */
    private static final long LINKED_TOTAL_MAX = 1L << 62;

    /** Requires that a sum may grow to a usage: ENOSPC. Operators may go on while the total fits. */
    void requireOwnable(RowKey key, Usage usage) {
        if (usage.capped().bytes() > OWNED_BYTES_MAX
                && tree.has(Feature.SHARES)
                && key instanceof UsageKey.OfOwner owner
                && !owner.group()
                && (total() == Long.MAX_VALUE || !tree.permissions().isOperator())) {
            throw new RefusedException(
                    ErrorCode.ENOSPC, "the sizes of the files of " + owner.name() + " together would pass 2^56 bytes");
        }
    }

    /** Requires that the further names of a file may count with more bytes than before: ENOSPC. */
    void requireLinkable(long before, long after) {
        if (after > Math.max(before, LINKED_BYTES) && after - before > LINKED_TOTAL_MAX - total()) {
            throw new RefusedException(
                    ErrorCode.ENOSPC, "the sizes of all files under all their names would pass 2^62 bytes");
        }
    }

    private long total() {
        return tree.rows().counters().usage().capped().bytes();
    }
}
