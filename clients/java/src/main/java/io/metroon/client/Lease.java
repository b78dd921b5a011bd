package io.metroon.client;

import java.time.Duration;
import java.util.Optional;

/**
 * The lease of a running client, to which its open files and their locks belong. They end with it.
 *
 * @param user who has acquired it; empty in a cluster without users
 * @param label tells operators which client it is
 * @param handles how many files are open
 * @param remaining how long it lasts at least without a renewal, from when the call began
 * @param delegation present if a directory is {@linkplain LeaseOperation.Delegate delegated} to it
 * @param checksLateWrites whether anchors may have {@link Anchor.Opened#seen}. Only the result of an operation tells it
 */
public record Lease(
        long id,
        String user,
        String label,
        int handles,
        Duration remaining,
        Optional<Delegation> delegation,
        boolean checksLateWrites)
        implements Result {
    /** A lease in a cluster that is not known to check late writes. */
    public Lease(long id, String user, String label, int handles, Duration remaining, Optional<Delegation> delegation) {
        this(id, user, label, handles, remaining, delegation, false);
    }

    /**
     * What the holder of a delegation must know.
     *
     * @param recalled whether it is to send its changes and end the lease
     * @param nextInode the first of the numbers that it may give to new entries. When they are used up, a renewal brings more
     * @param endInode the end of these, exclusive
     */
    public record Delegation(boolean recalled, long nextInode, long endInode) {}
}
