package io.metroon.localcluster;

import io.metroon.consensus.Hash128;
import io.metroon.namespace.dump.DamagedSnapshotException;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.query.StateReader;
import io.metroon.namespace.store.Digest;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.namespace.store.StateHeader;
import io.metroon.node.archive.Archive;
import io.metroon.node.archive.History;
import io.metroon.node.backup.ContentReader;
import io.metroon.replica.Replica;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;

/**
 * The state of one revision, rebuilt from an archive in the temporary directory, which needs room for the namespace without its
 * chunks. Not thread-safe.
 */
public final class ArchivedState implements AutoCloseable {
    private final Archive archive;
    private final ScratchNamespace scratch;
    private final Namespace namespace;

    private ArchivedState(Archive archive) throws IOException {
        this.archive = archive;
        scratch = new ScratchNamespace(
                Path.of(System.getProperty("java.io.tmpdir"), "metroon-replay-" + System.getProperty("user.name")));
        namespace = scratch.namespace();
    }

    /**
     * Rebuilds a revision. A process can have one such state at a time.
     *
     * @throws IOException naming what is missing or damaged
     */
    public static ArchivedState of(History history, long revision) throws IOException {
        ArchivedState state = new ArchivedState(history.archive());
        try {
            history.replay(revision, state.namespace);
            return state;
        } catch (IOException | RuntimeException e) {
            state.close();
            throw e;
        }
    }

    /** Its revision, counts and digest. */
    public StateHeader header() {
        return namespace.state().head();
    }

    StateReader reader() {
        return new StateReader(namespace.state());
    }

    Archive archive() {
        return archive;
    }

    /**
     * Checks what a restore checks: that the rows form a tree and have the digest, that counts and link counts are right, and that
     * every chunk is there and has its hash. Needs room for the namespace once more.
     *
     * @throws IOException naming what is wrong
     */
    public BackupCheck.ChunkTotal check() throws IOException {
        Path snapshot = scratch.directory().resolve("snapshot");
        try (OutputStream out = Files.newOutputStream(snapshot)) {
            Namespace.writeSnapshot(namespace.state(), out);
        }
        try (InputStream rows = Files.newInputStream(snapshot);
                InputStream chunks = Files.newInputStream(snapshot)) {
            Namespace.checkSnapshot(rows);
            long count = 0;
            long bytes = 0;
            for (Iterator<Chunk> held = Namespace.heldIn(chunks); held.hasNext(); count++) {
                bytes += archive.chunk(held.next()).length;
            }
            return new BackupCheck.ChunkTotal(count, bytes);
        } catch (DamagedSnapshotException e) {
            throw new IOException("revision " + namespace.revision() + " is inconsistent: " + e.getMessage(), e);
        }
    }

    /** Makes a new cluster of it; {@code withoutContent} leaves all chunks in the archive. */
    public Restore restore(boolean withoutContent) {
        return new Restore(new AsBackup(archive, namespace.state(), withoutContent), withoutContent);
    }

    private record AsBackup(Archive archive, NamespaceState state, boolean withoutContent) implements RestoreSource {
        @Override
        public State verify() {
            Digest digest = state.digest().digest();
            return new State(
                    state.revision(),
                    new Hash128(digest.high(), digest.low())
                            .then(new Hash128(state.revision(), state.head().logClockMillis())));
        }

        @Override
        public void writeState(OutputStream out) throws IOException {
            Namespace.writeSnapshot(state, Replica.beginSnapshot(state.revision(), out));
        }

        @Override
        public boolean readContent(Iterator<Chunk> held, ContentReader.Sink sink) throws IOException {
            while (!withoutContent && held.hasNext()) {
                Chunk chunk = held.next();
                sink.accept(chunk, archive.chunk(chunk));
            }
            return !withoutContent;
        }

        @Override
        public String toString() {
            return "revision " + state.revision() + " of the archive";
        }
    }

    @Override
    public void close() throws IOException {
        scratch.close();
    }
}
