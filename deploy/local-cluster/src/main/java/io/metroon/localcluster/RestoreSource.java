package io.metroon.localcluster;

import io.metroon.consensus.Hash128;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.namespace.Chunk;
import io.metroon.node.backup.ContentReader;
import io.metroon.replica.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.Iterator;

/** What a new cluster begins with: a backup file, or a revision of an archive. Every method blocks. */
public interface RestoreSource {
    /**
     * Checks the source; called first.
     *
     * @return what tells its state from every other
     */
    Hash128 verify() throws IOException, LocalClusterException;

    /** Writes the state as the first snapshot of a node. */
    SnapshotStore.Snapshot writeState(SnapshotStore into, EpochConfig epoch) throws IOException;

    /**
     * Reads and checks the chunks of the state.
     *
     * @return false if the source only refers to them
     */
    boolean readContent(Iterator<Chunk> held, ContentReader.Sink sink) throws IOException;
}
