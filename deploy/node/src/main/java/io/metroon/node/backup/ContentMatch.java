package io.metroon.node.backup;

import io.metroon.namespace.model.Chunk;
import io.metroon.replica.snapshot.DamagedBackupException;
import java.io.IOException;
import java.util.Iterator;

/**
 * Compares the chunks in a backup with those that its state refers to, both in order of their names. If one were
 * missing, a file could not be read.
 */
public final class ContentMatch implements ContentReader.Sink {
    private final Iterator<Chunk> held;
    private final ContentReader.Sink next;

    /**
     * A comparison.
     *
     * @param held the chunks of the state
     * @param next receives each chunk that matched
     */
    public ContentMatch(Iterator<Chunk> held, ContentReader.Sink next) {
        this.held = held;
        this.next = next;
    }

    @Override
    public void accept(Chunk chunk, byte[] bytes) throws IOException {
        requireNext(chunk);
        next.accept(chunk, bytes);
    }

    @Override
    public void lost(Chunk chunk) throws IOException {
        requireNext(chunk);
        next.lost(chunk);
    }

    private void requireNext(Chunk chunk) throws IOException {
        Chunk expected = held.hasNext() ? held.next() : null;
        if (expected == null || expected.name().compareTo(chunk.name()) > 0) {
            throw new DamagedBackupException("the backup is damaged: none of its files has chunk " + chunk);
        }
        if (!expected.equals(chunk)) {
            throw lacks(expected);
        }
    }

    /** To be called at the end: requires that no chunk of the state is missing. */
    public void requireAll() throws IOException {
        if (held.hasNext()) {
            throw lacks(held.next());
        }
    }

    private static DamagedBackupException lacks(Chunk chunk) {
        return new DamagedBackupException("the backup is damaged: chunk " + chunk + " of a file is missing");
    }
}
