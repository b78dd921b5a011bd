package io.metroon.namespace.restore;

import io.metroon.namespace.dump.SnapshotReader;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.snapshot.SnapshotCheck;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.tree.TreeCheck;
import java.util.HashSet;
import java.util.Set;

/** Checks that pending restores have their snapshots, and that no other ones have left rows. */
public final class RestoreCheck implements SnapshotReader.RowCheck {
    private final TreeCheck tree;
    private final SnapshotCheck snapshots;
    private final Set<Integer> slots = new HashSet<>();

    public RestoreCheck(TreeCheck tree, SnapshotCheck snapshots) {
        this.tree = tree;
        this.snapshots = snapshots;
    }

    @Override
    public void add(Table table, Row row) {
        if (table == Table.RESTORE && row.keyNumber(0) == 0) {
            for (PendingRestore pending : Restores.decode(row.value())) {
                TreeCheck.require(slots.add(pending.slot()), "two restores have the same slot");
                TreeCheck.require(snapshots.has(pending.revision()), "a restore reads a snapshot that doesn't exist");
            }
        } else if (table == Table.RESTORE || table == Table.RESTORE_MARK) {
            int slot = Math.max(row.key()[0], ~row.key()[0]);
            TreeCheck.require(slots.contains(slot), "a restore that has ended has left rows");
            if (table == Table.RESTORE) {
                tree.requireDirectory(RestoreKey.directory(row));
            }
        }
    }
}
