package io.metroon.node.content;

import io.metroon.content.Hashes;
import io.metroon.namespace.model.Chunk;

/** A chunk on its way to the members, with the {@linkplain Hashes#checksum checksum} that each of them checks. */
record OutgoingChunk(Chunk chunk, byte[] bytes, String checksum) {
    OutgoingChunk(Chunk chunk, byte[] bytes) {
        this(chunk, bytes, Hashes.checksum(chunk, bytes));
    }
}
