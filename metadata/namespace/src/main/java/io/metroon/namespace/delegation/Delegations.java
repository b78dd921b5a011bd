package io.metroon.namespace.delegation;

import io.metroon.namespace.Feature;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.lease.LeaseKey;
import io.metroon.namespace.lease.Leases;
import io.metroon.namespace.model.Lease;
import io.metroon.namespace.model.Usage;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.View;
import io.metroon.namespace.tree.TreeView;
import io.metroon.namespace.usage.Standings;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The delegations at one revision. As thread-safe as its view. */
public record Delegations(View view) {
    /** What every quota must have left: several times what a mount answers ahead of the log. */
    static final Usage QUOTA_MARGIN = new Usage(10_000, 0, 0, 64 << 20);

    @Nullable DelegationRow of(long lease) {
        byte[] value = view.get(new LeaseKey.Delegation(lease));
        return value == null ? null : DelegationRow.decode(lease, value);
    }

    /** Whether a lease has a read delegation. */
    public boolean isReadOnly(long lease) {
        DelegationRow held = of(lease);
        return held != null && held.isReadOnly();
    }

    /** The leases of the delegations from so many names below a directory on, as far as a recall reaches. */
    Stream<Long> leases(LeaseChange.Recall recall, int fromDepth) {
        return view.scan(new LeaseKey.Below(recall.directory(), fromDepth, 0), LeaseKey.PREFIX_BYTES).stream()
                .takeWhile(row -> row.keyNumber(LeaseKey.PREFIX_BYTES) <= recall.depth())
                .map(Row::lastKeyNumber);
    }

    /** The same delegations themselves. */
    Stream<DelegationRow> within(LeaseChange.Recall recall, int fromDepth) {
        return leases(recall, fromDepth).map(lease -> Objects.requireNonNull(of(lease)));
    }

    /** Whether a recall has anything to wait for. It waits for a silent holder only if it names that holder's directory. */
    public boolean holdUp(LeaseChange.Recall recall) {
        return within(recall, 0)
                .anyMatch(
                        held -> !yields(held.lease()) && (!held.isSilent() || held.directory() == recall.directory()));
    }

    /** Whether requests go on without the holder, whose lease has lapsed. */
    boolean yields(long lease) {
        return new Leases(view).yields(lease) && new TreeView(view).has(Feature.LASTING_DELEGATIONS);
    }

    /** A lease with its delegation, if it has one. */
    public Lease shown(Lease lease) {
        DelegationRow held = of(lease.id());
        return held == null
                ? lease
                : lease.with(new Lease.Delegation(held.recalled(), held.nextInode(), held.endInode()));
    }

    /** The same for its holder, whom the tree serves. Near a quota it counts as recalled, so that no answered change is refused. */
    public Lease shownToHolder(Lease lease, TreeView tree) {
        DelegationRow held = of(lease.id());
        return held == null || held.isReadOnly() || new Standings(tree).hasRoom(held.directories(), QUOTA_MARGIN)
                ? shown(lease)
                : lease.with(new Lease.Delegation(true, held.nextInode(), held.endInode()));
    }
}
