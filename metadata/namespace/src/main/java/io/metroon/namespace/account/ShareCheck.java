package io.metroon.namespace.account;

import io.metroon.namespace.dump.SnapshotReader;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.Counters;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.tree.TreeCheck;

/** Checks that the sums of {@link Shares} are those of the claims. */
public final class ShareCheck implements SnapshotReader.RowCheck {
    private final TreeCheck tree;
    private long unmatched;

    public ShareCheck(TreeCheck tree) {
        this.tree = tree;
    }

    @Override
    public void add(Table table, Row row) {
        if (table != Table.COUNTER) {
            return;
        }
        switch ((char) row.key()[0]) {
            case ShareKey.CLAIM -> {
                char pool = (char) row.key()[1];
                unmatched += amount(row)
                        * (tree.hash(new ShareKey.Used(pool))
                                + tree.hash(new ShareKey.Held(pool, Shares.holder(row.value()))));
            }
            case ShareKey.HELD, ShareKey.USED -> unmatched -= amount(row) * tree.hash(table, row);
            default -> {}
        }
    }

    private static long amount(Row row) {
        return RowFormat.payload(row.value()).int64();
    }

    @Override
    public void requireSound(Counters counters) {
        TreeCheck.require(unmatched == 0, "the shares of users don't match their claims");
    }
}
