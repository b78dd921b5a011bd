package io.metroon.replica.health;

import java.util.List;

/**
 * The health of a node, which it sends to the other members once a second. Reports may be lost; the protocol's safety
 * doesn't depend on them.
 *
 * @param room free space of its disk
 * @param quarantined whether its state was found to be wrong, or can't be written: it votes, but should neither lead nor supply a state
 * @param marks checksums of its state, newest last: those that it has not sent yet, and always the newest
 * @param machine the report of its state machine
 * @param durableLsn up to which its log is durable; negative from a release that doesn't report it
 * @param needsLogAfter during a state transfer, the slot after which it needs the log of its peers; else 0
 */
public record HealthReport(
        DiskSpace room,
        boolean quarantined,
        List<StateChecksum> marks,
        MachineReport machine,
        long durableLsn,
        long needsLogAfter) {
    /** Most checksums in one report. */
    public static final int MARKS_MAX = 128;

    /** Copies the list. */
    public HealthReport {
        marks = List.copyOf(marks);
    }
}
