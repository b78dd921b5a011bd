package io.metroon.localcluster;

import io.metroon.age.Identities;
import io.metroon.consensus.Hash128;
import io.metroon.content.LackingChunks;
import io.metroon.content.SharedStore;
import io.metroon.content.Transfers;
import io.metroon.namespace.dump.DamagedSnapshotException;
import io.metroon.namespace.extent.ChunkSpace;
import io.metroon.namespace.extent.StoredKeys;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ContentChange;
import io.metroon.namespace.model.Keyring;
import io.metroon.namespace.query.StateReader;
import io.metroon.namespace.store.Digest;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.namespace.store.StateHeader;
import io.metroon.node.archive.Archive;
import io.metroon.node.archive.History;
import io.metroon.node.backup.ContentReader;
import io.metroon.node.encryption.KeyFile;
import io.metroon.replica.Replica;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state of one revision, rebuilt from an archive in the temporary directory, which needs room for the namespace without its
 * chunks. Not thread-safe.
 */
public final class ArchivedState implements AutoCloseable {
    private static final int CHUNKS_AT_ONCE = 1_000;

    private final Archive archive;
    private final Identities identities;
    private final ScratchNamespace scratch;
    private final Namespace namespace;
    private Optional<String> location;
    private @Nullable SharedStore bucket;

    private ArchivedState(Archive archive, Identities identities) throws IOException {
        this.identities = identities;
        this.archive = archive;
        location = archive.bucket();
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
        return of(history, revision, Identities.NONE);
    }

    /** The same with identities for the bucket to which the archive may refer. */
    public static ArchivedState of(History history, long revision, Identities identities) throws IOException {
        ArchivedState state = new ArchivedState(history.archive(), identities);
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

    /** The keys and recipients of this revision. */
    public Optional<Keyring> keys() {
        return StoredKeys.in(namespace.state().view()).map(ContentChange.SetKeys::keys);
    }

    /** The secret for S3 in the files of keys that follow this revision; empty unless they agree on one. */
    public Optional<byte[]> secret() {
        List<byte[]> secrets = archive.openedKeys().stream()
                .filter(file -> keys().filter(file::follows).isPresent())
                .map(KeyFile::secret)
                .toList();
        return secrets.stream()
                .findFirst()
                .filter(one -> one.length > 0 && secrets.stream().allMatch(other -> Arrays.equals(one, other)));
    }

    StateReader reader() {
        return new StateReader(namespace.state());
    }

    /** Reaches the bucket to which the archive refers by another URL, if there is one. */
    public ArchivedState reaching(@Nullable String other) {
        location = location.map(named -> other == null ? named : other);
        return this;
    }

    private synchronized SharedStore bucket() throws IOException {
        if (bucket == null) {
            RestoredKeys keys = RestoredKeys.of(keys(), archive.openedKeys());
            SharedStore opened = SharedStore.open(location.orElseThrow(), "", true);
            try {
                opened.encryptWith(keys.withThoseNeeded(
                        opened,
                        identities,
                        new ChunkSpace(namespace.state().view()).held().iterator()));
            } catch (IOException e) {
                opened.close();
                throw e;
            }
            bucket = opened;
        }
        return bucket;
    }

    /** The bytes of a chunk, from the archive or from the bucket to which it refers. */
    byte[] chunk(Chunk chunk) throws IOException {
        try {
            return archive.chunk(chunk);
        } catch (Archive.DamagedException absent) {
            if (location.isEmpty()) {
                throw absent;
            }
            return bucket().readWhole(chunk);
        }
    }

    /**
     * Checks what a restore checks: that the rows form a tree and have the digest, that counts and link counts are right, and that
     * every chunk is there and has its hash. Needs room for the namespace once more.
     *
     * @param readBucket whether to download the chunks in a bucket to which the archive refers. Otherwise it is only listed
     * @throws IOException naming what is wrong
     */
    public BackupCheck.ChunkTotal check(boolean readBucket) throws IOException {
        Path snapshot = scratch.directory().resolve("snapshot");
        try (OutputStream out = Files.newOutputStream(snapshot)) {
            Namespace.writeSnapshot(namespace.state(), out);
        }
        try (InputStream rows = Files.newInputStream(snapshot);
                InputStream chunks = Files.newInputStream(snapshot)) {
            Namespace.checkSnapshot(rows);
            try (Transfers checks = Transfers.ofChunks()) {
                LackingChunks.Receiver check = chunk -> checks.start(() -> chunk(chunk));
                if (refersToBucket()) {
                    findLacking(bucket(), Namespace.heldIn(chunks), readBucket, check);
                } else {
                    for (Iterator<Chunk> held = Namespace.heldIn(chunks); held.hasNext(); ) {
                        check.accept(held.next());
                    }
                }
                checks.finish();
            }
            return BackupCheck.ChunkTotal.of(
                    new ChunkSpace(namespace.state().view()).held().iterator());
        } catch (DamagedSnapshotException e) {
            throw new IOException("revision " + namespace.revision() + " is inconsistent: " + e.getMessage(), e);
        }
    }

    /** Whether some chunks may be only in the cluster's bucket. */
    public boolean refersToBucket() {
        return location.isPresent();
    }

    /** With {@code read}, an object must have the right bytes and not only their length. */
    private static void findLacking(
            SharedStore bucket, Iterator<Chunk> held, boolean read, LackingChunks.Receiver lacking) throws IOException {
        if (!read) {
            bucket.findLacking(held, lacking);
            return;
        }
        while (held.hasNext()) {
            List<Chunk> some = new ArrayList<>();
            while (held.hasNext() && some.size() < CHUNKS_AT_ONCE) {
                some.add(held.next());
            }
            for (Chunk chunk : bucket.lacking(some, true)) {
                lacking.accept(chunk);
            }
        }
    }

    /** Makes a new cluster of it; {@code withoutContent} leaves all chunks in the archive. */
    public Restore restore(boolean withoutContent) {
        return restore(withoutContent, false);
    }

    /** The same; {@code incomplete} leaves out the chunks that are missing or damaged in the archive. */
    public Restore restore(boolean withoutContent, boolean incomplete) {
        return new Restore(
                new AsBackup(archive, identities, namespace.state(), withoutContent, incomplete),
                withoutContent,
                null,
                incomplete);
    }

    private record AsBackup(
            Archive archive, Identities identities, NamespaceState state, boolean withoutContent, boolean incomplete)
            implements RestoreSource {
        /** Returns false if the chunk is left out. */
        private boolean copy(Chunk chunk, ContentReader.Sink sink) throws IOException {
            try {
                sink.accept(chunk, archive.chunk(chunk));
                return true;
            } catch (Archive.DamagedException e) {
                if (!incomplete) {
                    throw new IOException(e.getMessage() + ". To restore everything else, add --incomplete", e);
                }
                return false;
            }
        }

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
                copy(held.next(), sink);
            }
            return !withoutContent;
        }

        @Override
        public Optional<String> bucket(InputStream rows) throws IOException {
            return archive.bucket();
        }

        @Override
        public List<KeyFile> laterKeys() {
            return archive.openedKeys();
        }

        /** An archive with all chunks also replaces damaged objects: they may be the reason for the restore. */
        @Override
        public BackupCheck.ChunkTotal fill(SharedStore bucket, Iterator<Chunk> held) throws IOException {
            if (withoutContent) {
                return BackupCheck.ChunkTotal.lackingIn(bucket, held);
            }
            LongSummaryStatistics lacking = new LongSummaryStatistics();
            ContentReader.Sink put = (chunk, bytes) -> Transfers.await(bucket.put(chunk, bytes));
            try (Transfers copies = Transfers.ofChunks()) {
                findLacking(
                        bucket,
                        held,
                        archive.bucket().isEmpty(),
                        chunk -> copies.start(() -> {
                            if (!copy(chunk, put)) {
                                synchronized (lacking) {
                                    lacking.accept(chunk.length());
                                }
                            }
                        }));
                copies.finish();
            }
            return BackupCheck.ChunkTotal.of(lacking);
        }

        @Override
        public String toString() {
            return "revision " + state.revision() + " of the archive";
        }
    }

    @Override
    public void close() throws IOException {
        if (bucket != null) {
            bucket.close();
        }
        scratch.close();
    }
}
