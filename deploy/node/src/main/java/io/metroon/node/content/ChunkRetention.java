package io.metroon.node.content;

import io.metroon.namespace.extent.DeadChunks;
import io.metroon.namespace.model.Chunk;
import org.jspecify.annotations.Nullable;

/**
 * The rule by which chunks are deleted, as a function of the facts at one moment. The leader <em>collects</em> a dead chunk with a log entry,
 * and from then on any node may <em>delete</em> it. A bucket that is shared with another cluster refuses deletions by itself.
 *
 * @param suspended whether this node deletes nothing: it sends a backup, writes a base, awaits a take-over after a restore, or distrusts its state
 * @param listsDead whether the feature level keeps the list of dead chunks
 * @param keepMillis how long dead chunks stay for backups, by the safest setting of all members
 * @param nowMillis the log clock
 * @param archive absent if no member has one
 * @param disksLow whether low disks stop writes
 */
record ChunkRetention(
        boolean suspended,
        boolean inBucket,
        boolean listsDead,
        long keepMillis,
        long nowMillis,
        @Nullable ArchiveProgress archive,
        boolean disksLow) {
    /** An archive that lags by more gets a gap, if the disks are low. */
    private static final long ARCHIVE_LAG_MILLIS_MAX = 90_000;

    boolean mayCollect(DeadChunks.Waiting dead) {
        return !suspended && dead.sinceMillis() <= nowMillis - keepMillis && !archiveNeeds(dead);
    }

    /** Whether chunks stay for an archive that lags by this time, or for a base that has taken it so far. */
    static boolean waitsForArchive(long millis, boolean disksLow) {
        return !disksLow || millis <= ARCHIVE_LAG_MILLIS_MAX;
    }

    /** Whether the archive still has to copy a chunk, or refers to it. */
    private boolean archiveNeeds(DeadChunks.Waiting dead) {
        if (archive == null || !waitsForArchive(archive.lagMillis(), disksLow && !inBucket)) {
            return false;
        }
        return dead.revision() > (inBucket ? archive.oldestRevision() : archive.copiedRevision());
    }

    /**
     * Whether a chunk may be deleted that is garbage to the namespace.
     *
     * @param collected whether the namespace lists it as collected. Any other object of a bucket may belong to a history that was given up,
     *     which the archive may still offer, or, without that list, have died just now
     */
    boolean mayDelete(Chunk garbage, boolean collected) {
        boolean expired = keepMillis == 0 || (listsDead && garbage.deadlineMillis() + keepMillis < nowMillis);
        return !suspended && (!inBucket || collected || (expired && !archiveMayNeedAny()));
    }

    /** Without the list of dead chunks, an archive copies what it needs. */
    private boolean archiveMayNeedAny() {
        return listsDead && archive != null && archive.oldestRevision() == 0;
    }
}
