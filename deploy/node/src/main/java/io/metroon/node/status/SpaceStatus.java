package io.metroon.node.status;

import io.metroon.namespace.model.version.VersionTotals;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Where the bytes are: the document at {@code /v1/space}.
 *
 * @param bucket without its parameters; absent if there is none
 * @param keepHours how long unused chunks stay for backups
 * @param liveBytes the sizes of all files outside the trash
 * @param snapshotBytes the sizes of the versions that snapshots keep, shared or not
 * @param trashBytes the sizes of the files in the trash
 * @param lockedSnapshotBytes what locks hold of {@code snapshotBytes}; negative until the node has counted that
 * @param waitingBytes chunks of deleted and overwritten content that are not deleted yet
 * @param chunkBytes one copy of all chunks, also of those that wait; negative until the node has counted them
 * @param bytesToMove by member, what is still on its disk although there is a bucket; negative if it doesn't tell
 * @param encryption absent if the cluster has no keys
 */
public record SpaceStatus(
        @Nullable String bucket,
        long keepHours,
        long liveBytes,
        long snapshotBytes,
        long trashBytes,
        VersionTotals versions,
        long lockedSnapshots,
        long lockedSnapshotBytes,
        long waitingBytes,
        long chunkBytes,
        SortedMap<Integer, Long> bytesToMove,
        @Nullable EncryptionStatus encryption) {
    public SpaceStatus with(SortedMap<Integer, Long> left) {
        return new SpaceStatus(
                bucket,
                keepHours,
                liveBytes,
                snapshotBytes,
                trashBytes,
                versions,
                lockedSnapshots,
                lockedSnapshotBytes,
                waitingBytes,
                chunkBytes,
                left,
                encryption);
    }
}
