package io.metroon.replica.snapshot;

/** Messages that transfer a snapshot, which the receiver requests chunk by chunk. They may be lost, like every message. */
public sealed interface SnapshotMessage {

    /**
     * Requests the manifest of a snapshot.
     *
     * @param slot of the snapshot; the reply may be about a newer one
     */
    record ManifestRequest(long slot) implements SnapshotMessage {}

    /**
     * The reply with the manifest.
     *
     * @param slot of the request
     * @param encoded the content of the manifest file; empty if the sender has no snapshot at the slot or later
     */
    record ManifestReply(long slot, byte[] encoded) implements SnapshotMessage {}

    /** The sender is still working on a request, mostly because it writes the snapshot. To an earlier release it is an empty reply. */
    record Busy() implements SnapshotMessage {}

    /**
     * Requests a chunk.
     *
     * @param slot of the snapshot
     * @param chunk its number, from 0
     */
    record ChunkRequest(long slot, int chunk) implements SnapshotMessage {}

    /**
     * A chunk.
     *
     * @param slot of the snapshot
     * @param chunk its number
     * @param bytes of the chunk; empty if it is missing or damaged at the sender
     */
    record ChunkReply(long slot, int chunk, byte[] bytes) implements SnapshotMessage {}
}
