package io.metroon.namespace.idempotency;

import io.metroon.namespace.dump.SnapshotReader;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.Counters;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.tree.TreeCheck;
import java.util.Arrays;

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
        } else if (table == Table.KEY) {
            addKey(row);
        }
    }

    private void addKey(Row row) {
        switch (ReplyKey.kind(row.key())) {
            case ReplyKey.SHARE, ReplyKey.ALL_BYTES -> unmatched -= tree.hash(Table.KEY, row) * number(row);
            case ReplyKey.LARGE -> {
                byte[] client = ReplyKey.Large.decode(row.key()).client();
                unmatched +=
                        (tree.hash(new ReplyKey.HeldBytes(client)) + tree.hash(new ReplyKey.AllBytes())) * number(row);
            }
            case ReplyKey.HELD_BYTES -> {
                byte[] client = Arrays.copyOfRange(row.key(), Short.BYTES, row.key().length);
                unmatched +=
                        tree.hash(new ReplyKey.Rank(number(row), client)) - tree.hash(Table.KEY, row) * number(row);
            }
            case ReplyKey.RANK -> unmatched -= tree.hash(Table.KEY, row);
            case ReplyKey.LOST -> {}
            default -> {
                keys++;
                unmatched += tree.hash(new ReplyKey.Expiry(number(row), row.key()));
            }
        }
    }

    private static long number(Row row) {
        return RowFormat.payload(row.value()).int64();
    }

    @Override
    public void requireSound(Counters counters) {
        TreeCheck.require(
                unmatched == 0 && keys == counters.keys(),
                "the idempotency keys don't match their expiries or their counts");
    }
}
