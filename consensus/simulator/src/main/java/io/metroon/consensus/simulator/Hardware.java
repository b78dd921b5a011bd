package io.metroon.consensus.simulator;

/**
 * What makes a machine slow all the time, unlike a fault.
 *
 * @param diskBytesPerSecond at which the log is written; 0 for no limit
 * @param syncNanos that each sync of the log takes besides its bytes
 * @param applyNanos that the processor takes for each command
 * @param turnNanos that it takes for each task of the loop
 */
record Hardware(long diskBytesPerSecond, long syncNanos, long applyNanos, long turnNanos) {
    static final Hardware FAST = new Hardware(0, 0, 0, 0);

    /** The time of this work of the disk. */
    long diskNanos(long bytes, long syncs) {
        return syncs * syncNanos + (diskBytesPerSecond == 0 ? 0 : (long) (bytes * 1e9 / diskBytesPerSecond));
    }
}
