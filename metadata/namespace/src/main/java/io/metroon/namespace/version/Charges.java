package io.metroon.namespace.version;

import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.Usage;
import io.metroon.namespace.model.version.VersionTotals;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.usage.SumKeeper;

/** Counts old versions in the sums of directories and owners, and so against their quotas. Apply thread only. */
record Charges(Tree tree, SumKeeper sums) {
    /**
     * Counts a new version.
     *
     * @param fate of its entry if that was deleted, else {@code UNDECIDED}. No quota refuses a delete, so only as much counts as growth as that frees
     */
    void add(OldVersion version, Tree.Fate fate) {
        boolean requested = tree.cause() != Tree.Cause.BACKGROUND;
        Usage excused = Usage.NONE.plusBytes(
                fate == Tree.Fate.UNDECIDED ? 0 : version.storage().extraBytes());
        Usage usage = version.totals().usage().minus(excused);
        charge(version.storage().charged(), version.top(), usage, requested);
        if (fate == Tree.Fate.ORPHANED) {
            sums.hidden().versioned(version.inode());
        }
        sums.addKept(version.inode(), usage, requested && fate != Tree.Fate.LINKED && fate != Tree.Fate.ORPHANED);
        if (excused.bytes() > 0) {
            charge(version.storage().charged(), version.top(), excused, false);
            sums.addKept(version.inode(), excused, false);
        }
        addTotals(version.top(), version.totals());
    }

    void remove(OldVersion version) {
        VersionTotals less = version.totals().negated();
        long charged = version.storage().charged();
        charge(tree.find(charged) == null ? version.top() : charged, version.top(), less.usage(), true);
        sums.addKept(version.inode(), less.usage(), true);
        addTotals(version.top(), less);
    }

    /** To be called before a directory is freed. What was charged to it counts for the tops from then on. */
    void release(long directory) {
        for (Row row : tree.rows().scan(new VersionKey.Charge(directory, 0), VersionKey.PREFIX_BYTES).stream()
                .toList()) {
            long top = row.lastKeyNumber();
            Usage usage = Usage.read(RowFormat.payload(row.value()));
            charge(directory, top, Usage.NONE.minus(usage), false);
            if (top != directory) {
                charge(top, top, usage, false);
            }
        }
    }

    private void charge(long directory, long top, Usage more, boolean refusable) {
        // The last versions of a deleted top count for no directory.
        if (tree.find(directory) != null) {
            RowKey key = new VersionKey.Charge(directory, top);
            byte[] before = tree.rows().get(key);
            Usage after = before == null ? more : more.plus(Usage.read(RowFormat.payload(before)));
            save(key, after, after.write(new ByteWriter(16)).toBytes());
            sums.addKept(directory, more, refusable);
        }
    }

    void addTotals(long top, VersionTotals more) {
        VersionTotals after = new Versions(tree).totals(top).plus(more);
        save(new VersionKey.Totals(top), after.usage(), after.encode());
    }

    private void save(RowKey key, Usage usage, byte[] payload) {
        if (usage.entries() == 0) {
            tree.rows().remove(key);
        } else {
            tree.rows().putPayload(key, payload);
        }
    }
}
