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
 */
public record Lease(
        long id, String user, String label, int handles, Duration remaining, Optional<Delegation> delegation)
        implements Result {
    /**
     * What the holder of a delegation must know.
     *
     * @param recalled whether it is to send its changes and end the lease
     * @param nextInode the first of the numbers that it may give to new entries. When they are used up, a renewal brings more
     * @param endInode the end of these, exclusive
     */
    public record Delegation(boolean recalled, long nextInode, long endInode) {}
}
