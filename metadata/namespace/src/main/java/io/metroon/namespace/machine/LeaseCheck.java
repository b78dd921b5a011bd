package io.metroon.namespace.machine;

import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.dump.SnapshotReader;
import io.metroon.namespace.lease.FileLocks;
import io.metroon.namespace.lease.LeaseKey;
import io.metroon.namespace.lease.LeaseRow;
import io.metroon.namespace.lease.Leases;
import io.metroon.namespace.lease.LockWaits;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.Counters;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.TreeCheck;
import java.util.HashSet;
import java.util.Set;

/** Checks that leases, handles and advisory locks match each other, and that exactly the open files can be found or lack a name. */
final class LeaseCheck implements SnapshotReader.RowCheck {
    private final TreeCheck tree;
    private final Set<Long> ended = new HashSet<>();
    private final Set<Long> holders = new HashSet<>();
    private final Set<Long> leases = new HashSet<>();
    private long count;
    private long unmatched;

    LeaseCheck(TreeCheck tree) {
        this.tree = tree;
    }

    @Override
    public void add(Table table, Row row) {
        if (table == Table.LEASE) {
            addLeaseRow(row);
        } else if (table == Table.NAME
                ? tree.linkedNames(row.keyNumber(0)) == 0
                : table == Table.INODE
                        && Inode.decode(row.keyNumber(0), row.value()).nlink() == 0) {
            unmatched += tree.hash(LeaseKey.OPENED, row.keyNumber(0));
        }
    }

    private void addLeaseRow(Row row) {
        switch ((char) row.key()[0]) {
            case LeaseKey.COUNT -> count = number(row);
            case LeaseKey.ENDED -> ended.add(row.keyNumber(1));
            case LeaseKey.HANDLE -> {
                long lease = row.keyNumber(1);
                unmatched +=
                        tree.hash(LeaseKey.HANDLE, number(row)) + tree.hash(new LeaseKey.OpenedBy(number(row), lease));
                unmatched += ended.contains(lease) ? 0 : tree.hash(LeaseKey.LEASE, lease);
                if (Leases.Opened.decode(row.value()).access() == LeaseChange.Access.SOLE_WRITE) {
                    unmatched += writing(number(row), lease, row.lastKeyNumber());
                }
            }
            case LeaseKey.LEASE -> {
                LeaseRow lease = LeaseRow.decode(row.keyNumber(1), row.value());
                count--;
                leases.add(lease.id());
                unmatched += tree.hash(lease.expiryKey()) - lease.handles() * tree.hash(LeaseKey.LEASE, lease.id());
            }
            case LeaseKey.OPENED -> {
                long inode = row.keyNumber(1);
                holders.add(tree.hash(Table.LEASE, row));
                unmatched -= number(row) * tree.hash(LeaseKey.HANDLE, inode);
                unmatched -= tree.linkedNames(inode) == 0 ? tree.hash(LeaseKey.OPENED, inode) : 0;
            }
            case LeaseKey.OPENED_BY -> {
                unmatched -= number(row) * tree.hash(Table.LEASE, row);
                holders.add(tree.hash(Table.LEASE, row));
            }
            case LeaseKey.LOCKS ->
                FileLocks.decode(row.value())
                        .all()
                        .forEach(held -> TreeCheck.require(
                                holders.contains(tree.hash(new LeaseKey.OpenedBy(row.keyNumber(1), held.lease()))),
                                "inode " + row.keyNumber(1) + " is locked without a handle"));
            case LeaseKey.CHANGED ->
                TreeCheck.require(
                        holders.contains(tree.hash(new LeaseKey.Opened(row.keyNumber(1)))),
                        "inode " + row.keyNumber(1) + " has a last change, but no handle");
            case LeaseKey.WAITS ->
                TreeCheck.require(
                        leases.contains(row.keyNumber(1))
                                && !LockWaits.decode(row.value()).all().isEmpty(),
                        "lease " + row.keyNumber(1) + " has ended or waits for nothing, but has a row of waits");
            case LeaseKey.WRITER -> {
                Anchor.Handle writer = Leases.decodeWriter(row.value());
                unmatched -= writing(row.keyNumber(1), writer.lease(), writer.id());
            }
            case LeaseKey.EXPIRY -> unmatched -= tree.hash(Table.LEASE, row);
            case LeaseKey.BELOW, LeaseKey.DELEGATION, LeaseKey.DELEGATIONS, LeaseKey.DELEGATED, LeaseKey.PAUSES -> {
                // DelegationCheck reads these.
            }
            default -> throw new IllegalArgumentException("unknown kind of lease row");
        }
    }

    private long writing(long inode, long lease, long id) {
        return tree.hash(LeaseKey.WRITER, inode + tree.hash(new LeaseKey.Handle(lease, id)));
    }

    private static long number(Row row) {
        return RowFormat.payload(row.value()).int64();
    }

    @Override
    public void requireSound(Counters counters) {
        TreeCheck.require(
                unmatched == 0 && count == 0, "the leases, their handles and the open files don't match each other");
    }
}
