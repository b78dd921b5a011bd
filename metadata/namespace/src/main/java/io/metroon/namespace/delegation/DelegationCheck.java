package io.metroon.namespace.delegation;

import io.metroon.namespace.dump.SnapshotReader;
import io.metroon.namespace.lease.LeaseKey;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.Counters;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.tree.TreeCheck;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks that the rows of delegations match each other, the leases and the tree. */
public final class DelegationCheck implements SnapshotReader.RowCheck {
    private final TreeCheck tree;
    private final List<DelegationRow> all = new ArrayList<>();
    private final Set<Long> leases = new HashSet<>();
    private final Map<Long, Long> leaseOfDirectory = new HashMap<>();
    private long count;
    private long unmatched;

    public DelegationCheck(TreeCheck tree) {
        this.tree = tree;
    }

    @Override
    public void add(Table table, Row row) {
        if (table != Table.LEASE) {
            return;
        }
        switch ((char) row.key()[0]) {
            case LeaseKey.BELOW -> unmatched -= tree.hash(table, row);
            case LeaseKey.DELEGATION -> all.add(DelegationRow.decode(row.keyNumber(1), row.value()));
            case LeaseKey.DELEGATIONS -> count = RowFormat.payload(row.value()).int64();
            case LeaseKey.DELEGATED ->
                leaseOfDirectory.put(
                        row.keyNumber(1), RowFormat.payload(row.value()).int64());
            case LeaseKey.LEASE -> leases.add(row.keyNumber(1));
            case LeaseKey.PAUSES ->
                TreeCheck.require(!Pauses.decode(row.value()).isEmpty(), "the row of recalls is empty");
            default -> {}
        }
    }

    @Override
    public void requireSound(Counters counters) {
        for (DelegationRow held : all) {
            boolean sound = leases.contains(held.lease())
                    && leaseOfDirectory.getOrDefault(held.directory(), 0L) == held.lease()
                    && held.nextInode() <= held.endInode()
                    && held.endInode() <= counters.nextInode();
            List<Long> directories = held.directories();
            for (int i = 1; i < directories.size(); i++) {
                sound &= tree.parent(directories.get(i - 1)) == directories.get(i)
                        && !leaseOfDirectory.containsKey(directories.get(i));
            }
            TreeCheck.require(
                    sound, "the delegation of lease " + held.lease() + " doesn't match its lease or the tree");
            held.marks().forEach(mark -> unmatched += tree.hash(mark));
        }
        TreeCheck.require(
                unmatched == 0 && count == all.size() && count == leaseOfDirectory.size(),
                "the rows of delegations don't match each other");
    }
}
