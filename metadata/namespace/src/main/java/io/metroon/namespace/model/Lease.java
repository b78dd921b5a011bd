package io.metroon.namespace.model;

import org.jspecify.annotations.Nullable;

/**
 * What a running client holds its open files and advisory locks by.
 *
 * @param id never reused
 * @param user who took it; empty while the cluster has no users
 * @param label how the client describes itself to operators
 * @param handles how many files it has open
 * @param remainingMillis until it must be renewed, by the log clock; 0 if it is overdue
 * @param delegation absent unless the lease is that of a delegation
 */
public record Lease(
        long id,
        String user,
        String label,
        long handles,
        long remainingMillis,
        @Nullable Delegation delegation) {
    /** How long it lasts after a renewal. */
    public static final long LIFE_MILLIS = 20_000;

    /** How long it can still be renewed after housekeeping has found it overdue. So it outlasts an outage of the cluster. */
    public static final long GRACE_MILLIS = 10_000;

    /** The life of one with a read delegation. It is short, since changes wait for a dead holder, which has nothing to lose. */
    public static final long READER_LIFE_MILLIS = 2_000;

    /** Its grace, after which it ends. The log clock of a renewal can be behind by the time between two health reports. */
    public static final long READER_GRACE_MILLIS = 3_000;

    /** How long it lasts after the grace, unless another client needs what it holds. */
    public static final long LAPSED_MILLIS = 3_600_000;

    public static final int LABEL_BYTES_MAX = 255;

    /**
     * What the holder of a delegation must know.
     *
     * @param recalled whether it is to send its changes and end the lease
     * @param nextInode the first of the numbers that it may give to new entries
     * @param endInode the end of these, exclusive
     */
    public record Delegation(boolean recalled, long nextInode, long endInode) {}

    /** A lease without a delegation. */
    public Lease(long id, String user, String label, long handles, long remainingMillis) {
        this(id, user, label, handles, remainingMillis, null);
    }

    public Lease with(@Nullable Delegation held) {
        return new Lease(id, user, label, handles, remainingMillis, held);
    }
}
