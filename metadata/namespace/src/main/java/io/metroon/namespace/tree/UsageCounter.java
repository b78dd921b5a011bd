package io.metroon.namespace.tree;

import io.metroon.namespace.Feature;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.store.Rows;
import org.jspecify.annotations.Nullable;

/** Counts the entries and their bytes in {@code Usage}, a file for each name. A deleted directory and its entries count until they are freed. */
public record UsageCounter(Rows rows) implements TreeObserver {
    /** Refuses a sum of sizes above 63 bits with ENOSPC, except for a restore that has taken effect already. Shares replace this rule. */
    public static void requireCountable(Tree tree, long growth) {
        long bytes = tree.rows().counters().usage().bytes();
        boolean granted = tree.cause() == Tree.Cause.BACKGROUND && tree.has(Feature.BOUNDED_RESTORES);
        if (growth > 0 && bytes + growth < bytes && !granted && !tree.has(Feature.SHARES)) {
            throw new RefusedException(ErrorCode.ENOSPC, "the sizes of all files together would pass 2^63 bytes");
        }
    }

    @Override
    public void link(LookupResult to, @Nullable Inode before, Inode.Draft after) {
        if (before == null) {
            add(after.type, 1, after.size);
        }
    }

    @Override
    public void unlink(@Nullable LookupResult from, Inode before, Tree.Fate fate) {
        if (fate == Tree.Fate.FREED || !before.isDirectory()) {
            add(before.type(), -1, -before.size());
        }
    }

    @Override
    public void update(LookupResult place, Inode before, Inode.Draft after) {
        if (after.size != before.size()) {
            add(after.type, 0, after.size - before.size());
        }
    }

    private void add(EntryType type, int inodes, long bytes) {
        rows.count(rows.counters()
                .withUsage(rows.counters().usage().plus(type, inodes).plusBytes(bytes)));
    }
}
