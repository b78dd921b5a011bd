package io.metroon.fuse.delegation;

import io.metroon.client.MetroonPath;
import io.metroon.fuse.kernel.SharedState;
import io.metroon.fuse.kernel.SharedState.Kind;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Records the delegations, so that after a crash the next process can end them, and knows which trees may have lost changes. Thread-safe.
 *
 * <pre>
 * delegation = lease(8) unstored(8) inode(8) path
 * </pre>
 */
final class DelegationRecords {
    private final SharedState state;

    /** By lease. */
    private final Map<Long, Integer> slots = new HashMap<>();

    DelegationRecords(SharedState state) {
        this.state = state;
    }

    synchronized void add(Delegation held) {
        slots.put(
                held.lease,
                state.add(Kind.DELEGATION, SharedState.record(held.path.encoded(), held.lease, 0, held.inode)));
    }

    /** For a read delegation, which has nothing to lose. */
    synchronized void addReadOnly(long lease) {
        slots.put(lease, state.add(Kind.DELEGATION, SharedState.record("", lease, 0)));
    }

    synchronized void remove(long lease) {
        Optional.ofNullable(slots.remove(lease)).ifPresent(state::remove);
    }

    /** Precedes the answer to a local change. */
    synchronized void changed(Delegation held) {
        state.set(slots.getOrDefault(held.lease, 0), 1, 1);
    }

    synchronized void allStored() {
        slots.values().forEach(slot -> state.set(slot, 1, 0));
    }

    /** Takes the delegations of earlier processes, whose leases have been ended. */
    void recover(LostTrees lostTrees) {
        for (int slot : state.slots(Kind.DELEGATION)) {
            ByteBuffer record = state.get(slot).position(Long.BYTES);
            if (record.getLong() != 0) {
                long inode = record.getLong();
                lostTrees.add(MetroonPath.ofEncoded(SharedState.text(record)), inode);
            }
            state.remove(slot);
        }
    }
}
