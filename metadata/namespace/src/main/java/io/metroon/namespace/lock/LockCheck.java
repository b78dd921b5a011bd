package io.metroon.namespace.lock;

import io.metroon.namespace.dump.SnapshotReader;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.Counters;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.tree.TreeCheck;
import io.metroon.namespace.tree.TreeView;
import java.util.HashMap;
import java.util.Map;

/** Checks that the rows of locks match each other and the tree. */
public final class LockCheck implements SnapshotReader.RowCheck {
    private final TreeCheck tree;
    private final Map<Long, LockRow> locks = new HashMap<>();
    private long count;
    private long unmatched;

    public LockCheck(TreeCheck tree) {
        this.tree = tree;
    }

    @Override
    public void add(Table table, Row row) {
        if (table != Table.LOCK) {
            return;
        }
        switch ((char) row.key()[0]) {
            case LockKey.COUNT -> count = RowFormat.payload(row.value()).int64();
            case LockKey.EXPIRY -> unmatched -= tree.hash(table, row);
            case LockKey.HELD -> {
                LockRow held = LockRow.decode(row);
                unmatched += tree.hash(held.expiryKey());
                TreeCheck.require(
                        locks.put(held.fence(), held) == null, "two locks were taken at revision " + held.fence());
            }
            case LockKey.BELOW ->
                unmatched -= tree.hash(
                        row.keyNumber(1),
                        row.lastKeyNumber(),
                        RowFormat.payload(row.value()).int64());
            default -> throw new IllegalArgumentException("unknown kind of lock row");
        }
    }

    @Override
    public void requireSound(Counters counters) {
        for (LockRow held : locks.values()) {
            for (long at = held.directory(); at != 0; at = at == TreeView.ROOT ? 0 : tree.parent(at)) {
                unmatched += tree.hash(at, held.fence(), held.inode());
            }
        }
        TreeCheck.require(unmatched == 0 && count == locks.size(), "the lock rows don't match each other");
    }
}
