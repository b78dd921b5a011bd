package io.metroon.consensus.epoch;

import java.util.Map;
import java.util.Set;

/**
 * The progress of all members, as their leader knows it.
 *
 * @param lastSlot the last slot it proposed in
 * @param held for each member, the last slot up to which it has the log, durable or applied
 * @param live members, itself included, that this leader heard from within an election timeout
 * @param isSettled whether everything that the leader recovered is chosen and applied
 */
public record ClusterProgress(long lastSlot, Map<Integer, Long> held, Set<Integer> live, boolean isSettled) {
    /** Whether the leader hears from a member that lags by at most {@code slots}. */
    public boolean keepsUp(int node, int slots) {
        return live.contains(node) && held.getOrDefault(node, 0L) >= lastSlot - slots;
    }
}
