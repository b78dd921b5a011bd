package io.metroon.node.content;

import io.metroon.content.Transfers;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.peer.Peer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Frees the disk of a node that is too full to follow the log. Such a node never reads the entries that would let it delete chunks, so it
 * asks the other members which of its chunks are garbage. Garbage stays garbage, so the answer holds whatever this node has applied. For one
 * thread.
 */
final class FullDiskRelief {
    static final long PAUSE_MILLIS = 5_000;

    private final OwnDisk disk;
    private final ChunkSurvey survey;
    private final OwnReplica replica;
    private final NodeHoldings holdings;
    private final ContentCounts counts;
    private int part;

    FullDiskRelief(OwnDisk disk, ChunkSurvey survey, OwnReplica replica, NodeHoldings holdings, ContentCounts counts) {
        this.disk = disk;
        this.survey = survey;
        this.replica = replica;
        this.holdings = holdings;
        this.counts = counts;
    }

    /** Asks about the next parts of the disk, if it is nearly full. Blocks. */
    void round() throws IOException {
        if (!disk.disks().logRoom().isNearlyFull() || holdings.keepsAll()) {
            return;
        }
        List<Chunk> files = new ArrayList<>();
        for (int listed = 0; listed < Backlog.PARTS && files.size() < ChunkSurvey.CHUNKS_MAX; listed++) {
            files.addAll(disk.disks().list(part));
            part = (part + 1) % Backlog.PARTS;
        }
        for (Peer peer : replica.members().others()) {
            boolean answers = true;
            for (int from = 0; from < files.size() && answers; from += ChunkSurvey.CHUNKS_MAX) {
                answers =
                        deleteGarbage(peer, files.subList(from, Math.min(files.size(), from + ChunkSurvey.CHUNKS_MAX)));
            }
        }
    }

    private boolean deleteGarbage(Peer peer, List<Chunk> chunks) throws IOException {
        List<ChunkSurvey.State> states = Transfers.await(
                survey.askInOwnHistory(peer, chunks).otherwise(List.of()).toCompletionStage());
        for (int index = 0; index < states.size() && !holdings.keepsAll(); index++) {
            if (states.get(index) == ChunkSurvey.State.GARBAGE && disk.disks().delete(chunks.get(index))) {
                counts.deleted(1);
            }
        }
        return !states.isEmpty();
    }
}
