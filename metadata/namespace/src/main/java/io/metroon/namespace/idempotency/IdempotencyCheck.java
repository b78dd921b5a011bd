package io.metroon.namespace.idempotency;

import io.metroon.namespace.dump.SnapshotReader;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.Counters;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.tree.TreeCheck;

/** Checks that the stored replies, their expiries and their counts match. */
public final class IdempotencyCheck implements SnapshotReader.RowCheck {
    private final TreeCheck tree;
    private long keys;
    private long unmatched;

    public IdempotencyCheck(TreeCheck tree) {
        this.tree = tree;
    }

    @Override
    public void add(Table table, Row row) {
        if (table == Table.EXPIRY) {
            byte[] client = IdempotencyTable.client(row);
            unmatched += (client.length == 0 ? 0 : tree.hash(new ReplyKey.Share(client))) - tree.hash(table, row);
        } else if (table == Table.KEY && ReplyKey.kind(row.key()) == ReplyKey.SHARE) {
            unmatched -= tree.hash(table, row) * RowFormat.payload(row.value()).int64();
        } else if (table == Table.KEY && ReplyKey.kind(row.key()) != ReplyKey.LOST) {
            keys++;
            unmatched +=
                    tree.hash(new ReplyKey.Expiry(RowFormat.payload(row.value()).int64(), row.key()));
        }
    }

    @Override
    public void requireSound(Counters counters) {
        TreeCheck.require(
                unmatched == 0 && keys == counters.keys(),
                "the idempotency keys don't match their expiries or their counts");
    }
}
