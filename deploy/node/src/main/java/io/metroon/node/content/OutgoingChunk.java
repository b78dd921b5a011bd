package io.metroon.node.content;

import io.metroon.content.ChunkBytes;
import io.metroon.content.Hashes;
import io.metroon.namespace.model.Chunk;

/** A chunk on its way to the members. Thread-safe. */
final class OutgoingChunk {
    private final Chunk chunk;
    private final ChunkBytes bytes;
    private String checksum = "";

    OutgoingChunk(Chunk chunk, ChunkBytes bytes) {
        this.chunk = chunk;
        this.bytes = bytes;
    }

    Chunk chunk() {
        return chunk;
    }

    ChunkBytes bytes() {
        return bytes;
    }

    /** What other members check. It is computed for the first of them, so this node's own copy doesn't wait for it. */
    synchronized String checksum() {
        if (checksum.isEmpty()) {
            checksum = Hashes.checksum(chunk, bytes);
        }
        return checksum;
    }
}
