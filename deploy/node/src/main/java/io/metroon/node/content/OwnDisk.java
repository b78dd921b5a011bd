package io.metroon.node.content;

import io.metroon.content.ChunkBytes;
import io.metroon.content.ContentStoreException;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.disk.DiskRoom;
import io.metroon.node.disk.NodeDisks;
import java.util.function.Consumer;

/** The chunks on this node's disks. All writes and reads pass here, so that the backlog learns of them. Blocks. */
record OwnDisk(NodeDisks disks, Consumer<Chunk> onStored, Consumer<Chunk> onUnreadable) {
    /** As {@link NodeDisks#write}. */
    void write(Chunk chunk, ChunkBytes bytes, DiskRoom.Purpose purpose) throws ContentStoreException {
        disks.write(chunk, bytes, purpose);
        onStored.accept(chunk);
    }

    /** As {@link NodeDisks#read}. */
    byte[] read(Chunk chunk, int offset, int length) throws ContentStoreException {
        try {
            return disks.read(chunk, offset, length);
        } catch (ContentStoreException e) {
            onUnreadable.accept(chunk);
            throw e;
        }
    }

    /** As {@link NodeDisks#isSound}. */
    boolean isSound(Chunk chunk) {
        boolean sound = disks.isSound(chunk);
        if (!sound) {
            onUnreadable.accept(chunk);
        }
        return sound;
    }
}
