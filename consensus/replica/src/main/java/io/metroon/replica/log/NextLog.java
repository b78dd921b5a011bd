package io.metroon.replica.log;

import io.metroon.replica.disk.Disk;
import java.io.IOException;

/**
 * An empty log that replaces the one in use, after a slot that is too far for that one. It is formatted beside it, and takes its place
 * once a snapshot of that slot exists. So the snapshot decides: after a crash, opening the log finishes what is left.
 */
public final class NextLog {
    private static final String AFTER = ".after-";

    private NextLog() {}

    /** Formats the log that follows the snapshot of this slot, and deletes those of earlier attempts. */
    public static void prepare(Disk disk, String directory, LogSettings settings, Meta meta, long slot)
            throws IOException {
        for (String name : disk.list("")) {
            if (name.startsWith(directory + AFTER)) {
                disk.delete(name);
            }
        }
        WriteAheadLog.format(disk, directory + AFTER + slot, settings, meta, slot);
    }

    /** Replaces the log if another was prepared for this snapshot, which must be whole. */
    public static void adopt(Disk disk, String directory, long snapshotSlot) throws IOException {
        String next = directory + AFTER + snapshotSlot;
        if (disk.exists(next)) {
            disk.delete(directory);
            disk.rename(next, directory);
            disk.syncDirectory("");
        }
    }
}
