package io.metroon.node.content;

import io.metroon.content.ChunkDirectory;
import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreException.Kind;
import io.metroon.namespace.model.Chunk;
import io.metroon.replica.disk.NoSpaceException;
import java.io.IOException;
import java.util.function.Consumer;

/** The chunks on this node's disk. All writes and reads pass here, so that they keep the headroom and the backlog learns of them. Blocks. */
final class OwnDisk {
    private final ChunkDirectory directory;
    private final DiskRoom room;
    private final Consumer<Chunk> onStored;
    private final Consumer<Chunk> onUnreadable;

    OwnDisk(ChunkDirectory directory, DiskRoom room, Consumer<Chunk> onStored, Consumer<Chunk> onUnreadable) {
        this.directory = directory;
        this.room = room;
        this.onStored = onStored;
        this.onUnreadable = onUnreadable;
    }

    ChunkDirectory directory() {
        return directory;
    }

    DiskRoom room() {
        return room;
    }

    /** Stores a chunk durably. The failure tells a full disk from a broken one. */
    void write(Chunk chunk, byte[] bytes, DiskRoom.Purpose purpose) throws ContentStoreException {
        try {
            if (directory.has(chunk) || directory.isKnownDamaged(chunk)) {
                // It takes the place of a file.
                directory.write(chunk, bytes);
            } else {
                room.write(chunk, purpose, () -> directory.write(chunk, bytes));
            }
        } catch (ContentStoreException e) {
            throw e;
        } catch (IOException e) {
            Kind kind = NoSpaceException.isCauseOf(e) ? Kind.NO_SPACE : Kind.UNAVAILABLE;
            throw new ContentStoreException(kind, "the disk of this node failed: " + e.getMessage(), e);
        }
        onStored.accept(chunk);
    }

    /** As {@link ChunkDirectory#read}. */
    byte[] read(Chunk chunk, int offset, int length) throws IOException {
        try {
            return directory.read(chunk, offset, length);
        } catch (ContentStoreException e) {
            onUnreadable.accept(chunk);
            throw e;
        }
    }

    /** As {@link ChunkDirectory#isSound}. */
    boolean isSound(Chunk chunk) throws IOException {
        boolean sound = directory.isSound(chunk);
        if (!sound) {
            onUnreadable.accept(chunk);
        }
        return sound;
    }
}
