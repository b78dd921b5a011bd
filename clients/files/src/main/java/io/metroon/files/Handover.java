package io.metroon.files;

import java.util.List;
import java.util.Set;

/**
 * What another process needs to go on with open files: see {@link OpenFiles#suspend}. Their locks stay in the cluster meanwhile.
 *
 * @param lease 0 if there is none
 * @param lastHandle the highest id that the lease has used
 * @param losses the inodes that have lost writes which no flush has reported
 */
public record Handover(long lease, long lastHandle, List<Open> opens, Set<Long> losses) {
    /**
     * One open, under the caller's key. The path is encoded, and only for messages. One that neither reads nor writes has no key: it is closed,
     * and its unlocks are still due.
     */
    public record Open(
            long key,
            long handle,
            String path,
            boolean reads,
            boolean writes,
            boolean lasting,
            List<LockOwner> owners) {
        boolean onlyUnlocks() {
            return !reads && !writes;
        }
    }

    /** An owner that has last asked for a lock through an open. */
    public record LockOwner(long id, boolean flock, boolean granted) {}

    /** After a crash, nothing is left but to report these losses. */
    public static Handover ofLosses(Set<Long> inodes) {
        return new Handover(0, 0, List.of(), inodes);
    }
}
