package io.metroon.localcluster;

import io.metroon.age.Identities;
import io.metroon.cli.console.Unfinished;
import io.metroon.consensus.Hash128;
import io.metroon.content.ChunkBytes;
import io.metroon.content.ChunkDirectory;
import io.metroon.content.ContentStoreException;
import io.metroon.content.SharedStore;
import io.metroon.content.Transfers;
import io.metroon.localcluster.BackupCheck.ChunkTotal;
import io.metroon.namespace.Feature;
import io.metroon.namespace.dump.DamagedSnapshotException;
import io.metroon.namespace.dump.RevisionJump;
import io.metroon.namespace.dump.SnapshotReader;
import io.metroon.namespace.extent.StoredKeys;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.DataKey;
import io.metroon.namespace.model.Keyring;
import io.metroon.namespace.usage.UpgradeHold;
import io.metroon.node.backup.ContentReader;
import io.metroon.node.config.ClusterBootstrap;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.config.PrivateFiles;
import io.metroon.node.config.SecretFile;
import io.metroon.node.disk.DiskRoom;
import io.metroon.node.disk.NodeDisks;
import io.metroon.replica.Replica;
import io.metroon.replica.disk.RealDisk;
import io.metroon.replica.snapshot.BackupFile;
import io.metroon.replica.snapshot.DamagedBackupException;
import io.metroon.replica.snapshot.SnapshotManifest;
import io.metroon.replica.snapshot.SnapshotStore;
import io.metroon.replica.transport.PeerSecret;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates a new cluster, with its own identity, from a backup. It has the digest of the backup, and its revisions go on after a
 * {@link RevisionJump}.
 *
 * @param backup a file, or a revision of an archive
 * @param withoutContent whether to restore files whose content is not in the backup
 * @param bucket where the new cluster has its chunks; absent for the bucket to which the backup refers, or else the disks
 * @param incomplete whether to restore a source that has lost some chunks
 * @param recipients for whom the new cluster encrypts; empty for those of the source
 */
public record Restore(
        RestoreSource backup,
        boolean withoutContent,
        @Nullable String bucket,
        boolean incomplete,
        List<String> recipients) {
    private static final String SNAPSHOTS = "snapshots";

    /** With the recipients of the source. */
    public Restore(RestoreSource backup, boolean withoutContent, @Nullable String bucket, boolean incomplete) {
        this(backup, withoutContent, bucket, incomplete, List.of());
    }

    /** A restore of a source that has lost nothing. */
    public Restore(RestoreSource backup, boolean withoutContent, @Nullable String bucket) {
        this(backup, withoutContent, bucket, false);
    }

    /** A restore of a backup file, with the progress of reading it. */
    public Restore(Path file, boolean withoutContent, BackupFile.Progress progress) {
        this(new BackupInput(file, Identities.NONE), withoutContent, false, progress);
    }

    /** The same for a backup that may be incomplete or encrypted. */
    public Restore(BackupInput file, boolean withoutContent, boolean incomplete, BackupFile.Progress progress) {
        this(new FileSource(file, incomplete || withoutContent, progress), withoutContent, null, incomplete);
    }

    /** The same with a bucket. */
    public Restore into(@Nullable String location) {
        return new Restore(backup, withoutContent, location, incomplete, recipients);
    }

    /** The same with other recipients. */
    public Restore encryptedFor(List<String> others) {
        return new Restore(backup, withoutContent, bucket, incomplete, others);
    }

    /**
     * The result of a restore.
     *
     * @param revision of the backup
     * @param kept chunks of content that every node got
     * @param lacking chunks that no node got, since the backup has lost them or only refers to them
     * @param bucket has the chunks, instead of the nodes
     * @param recipients for whom the new cluster encrypts
     */
    public record Restored(
            long revision, ChunkTotal kept, ChunkTotal lacking, Optional<String> bucket, List<String> recipients) {}

    /**
     * Creates a cluster on this machine. It is built next to its directory and renamed when complete: if anything fails, the directory is
     * not created.
     *
     * @throws LocalClusterException naming the damaged part, or when content is missing or the directory is not empty
     */
    public Restored create(ClusterDirectory target, int nodes) throws IOException, LocalClusterException {
        return create(target, nodes, SecretFile.draw());
    }

    /** The same with a given shared secret. With that of the old cluster, its keys for S3 stay valid. */
    public Restored create(ClusterDirectory target, int nodes, String secret)
            throws IOException, LocalClusterException {
        ClusterFile plan = ClusterFile.plan(new UpRequest(nodes, null, null).checked());
        requireVacant(target);
        Path place = Files.exists(target.path()) ? replaceable(target.path()) : target.path();
        RestoreSource.State state = backup.verify();
        Files.createDirectories(Objects.requireNonNull(place.getParent()));
        try (Unfinished building = Unfinished.nextTo(place)) {
            Path directory = building.createDirectory();
            ClusterBootstrap founding = new ClusterBootstrap(plan.addresses()).withSecret(secret);
            Map<Integer, NodeDirectory> homes = new TreeMap<>();
            plan.nodes().forEach(node -> homes.put(node.id(), NodeDirectory.of(directory, node.id())));
            List<ContentReader.Sink> contents = new ArrayList<>();
            for (NodeDirectory home : homes.values()) {
                Files.createDirectories(home.root());
                contents.add(ChunkDirectory.open(home.content())::write);
            }
            Restored restored = format(founding, state, homes, contents, () -> 0);
            plan.identified(founding.cluster().toString()).completed().write(directory);
            PrivateFiles.tighten(building.path(), 1);
            requireVacant(target);
            // The rename then replaces the directory only if it is still empty.
            target.deleteLock();
            building.finish();
            return restored;
        }
    }

    /** Where an empty directory is. A link to it chooses the disk. */
    private static Path replaceable(Path directory) throws IOException, LocalClusterException {
        Path real = directory.toRealPath();
        Path parent = Objects.requireNonNull(real.getParent());
        if (!Files.isWritable(parent)
                || !Files.getAttribute(real, "unix:dev").equals(Files.getAttribute(parent, "unix:dev"))) {
            throw LocalClusterException.refused(
                    "EINVAL",
                    real + " is a mount point, or its parent can't be written: name a new directory inside it");
        }
        return real;
    }

    private static void requireVacant(ClusterDirectory target) throws IOException, LocalClusterException {
        if (!target.isVacant()) {
            throw LocalClusterException.refused(
                    "ENOTEMPTY", target.path() + " is not empty; restore creates a new cluster");
        }
    }

    /** Formats the directory of one node, which accepts only members that begin with the same state. */
    Restored format(ClusterBootstrap founding, NodeConfig node) throws IOException, LocalClusterException {
        RestoreSource.State state = backup.verify();
        Files.createDirectories(node.data());
        NodeDisks disks = new NodeDisks(node, founding.cluster().toString(), () -> {});
        try (disks) {
            if (!disks.areAllThere()) {
                throw LocalClusterException.refused("EIO", String.join("; ", disks.alarms()));
            }
            return format(
                    founding.beginningWith(first(founding, state).hash()),
                    state,
                    Map.of(node.node(), new NodeDirectory(node.data())),
                    List.of((chunk, bytes) -> disks.write(chunk, ChunkBytes.of(bytes), DiskRoom.Purpose.PACKING)),
                    () -> chunksAtMost(disks));
        } catch (IOException | LocalClusterException | RuntimeException e) {
            // In a container, the next attempt founds another cluster.
            disks.abandon();
            throw e;
        }
    }

    /** A folder that can't be listed may have any number. */
    private static long chunksAtMost(NodeDisks disks) {
        long count = 0;
        for (int firstByte = 0; firstByte < 1 << Byte.SIZE; firstByte++) {
            count += disks.list(firstByte).size();
            if (!disks.listsAll()) {
                return Long.MAX_VALUE;
            }
        }
        return count;
    }

    /** The state as the new cluster has it. The same on all its machines, which share the time of its founding. */
    private static RestoreSource.State first(ClusterBootstrap founding, RestoreSource.State state) {
        long revision = RevisionJump.after(state.revision(), founding.founded());
        return new RestoreSource.State(revision, state.hash().then(new Hash128(revision, 0)));
    }

    /** {@code onDisks} counts the chunks on disks that may have served before. */
    private Restored format(
            ClusterBootstrap founding,
            RestoreSource.State state,
            Map<Integer, NodeDirectory> homes,
            List<ContentReader.Sink> contents,
            LongSupplier onDisks)
            throws IOException, LocalClusterException {
        SnapshotStore.@Nullable Snapshot snapshot = null;
        for (NodeDirectory home : homes.values()) {
            snapshot = fill(home, founding, first(founding, state));
        }
        requireSound(Objects.requireNonNull(snapshot));
        ChunkTotal held = held(snapshot);
        Optional<String> location = location(snapshot);
        RestoredKeys keys = keys(snapshot, location, founding);
        ChunkTotal lacking;
        if (location.isPresent()) {
            lacking = fill(location.get(), founding, snapshot, keys);
        } else {
            LongSummaryStatistics written = new LongSummaryStatistics();
            boolean carried = fill(contents, snapshot, written);
            lacking = new ChunkTotal(held.chunks() - written.getCount(), held.bytes() - written.getSum());
            if (!carried && lacking.chunks() > 0 && !withoutContent) {
                throw lacksContent(held);
            }
        }
        // The old disks, or the directory of an old node that the operator brings, may have the last copies of later
        // chunks.
        boolean keepsChunks = location.isPresent()
                ? onDisks.getAsLong() > 0
                : lacking.chunks() > 0 || onDisks.getAsLong() > held.chunks();
        for (NodeDirectory home : homes.values()) {
            if (keys.keys().isPresent()) {
                Keyring found = keys.keys().get();
                Unfinished.file(
                        home.firstKeys(),
                        true,
                        out -> out.write(found.withPlainChunks(found.plainChunks() && location.isPresent())
                                .encode()));
            }
            if (location.isPresent()) {
                Unfinished.file(
                        home.firstBucket(),
                        true,
                        out -> out.write(location.get().getBytes(StandardCharsets.UTF_8)));
            }
            if (keepsChunks) {
                Unfinished.file(home.keepChunks(), true, out -> {});
            }
        }
        // Last, so that no node can start with a part of the backup.
        for (Map.Entry<Integer, NodeDirectory> home : homes.entrySet()) {
            founding.format(home.getKey(), home.getValue().root(), snapshot.slot());
        }
        return new Restored(
                state.revision(),
                new ChunkTotal(held.chunks() - lacking.chunks(), held.bytes() - lacking.bytes()),
                lacking,
                location,
                keys.keys().map(Keyring::recipients).orElse(List.of()));
    }

    /** A hold promises the way back to a release that would find no encrypted chunk. */
    private static void requireNoHoldAgainstEncryption(SnapshotStore.Snapshot snapshot)
            throws IOException, LocalClusterException {
        try (InputStream head = snapshot.openStream();
                InputStream rows = snapshot.openStream()) {
            int level = new SnapshotReader(Replica.stateIn(head))
                    .header()
                    .counters()
                    .level();
            if (!Feature.ENCRYPTION.isIn(level) && UpgradeHold.isIn(Replica.stateIn(rows))) {
                throw LocalClusterException.refused(
                        "EINVAL",
                        "this cluster's upgrade is held at feature level " + level
                                + ", which has no encryption. Restore it without recipients, and add them after \"metroon upgrade finalize\"."
                                + " To upload nothing in plain, restore it to disks, and move it to the bucket last");
            }
        }
    }

    private RestoredKeys keys(SnapshotStore.Snapshot snapshot, Optional<String> location, ClusterBootstrap founding)
            throws IOException, LocalClusterException {
        RestoredKeys keys;
        try (InputStream in = snapshot.openStream()) {
            keys = RestoredKeys.of(StoredKeys.in(Replica.stateIn(in)), backup.laterKeys());
        }
        if (location.isPresent()) {
            try (SharedStore store = SharedStore.open(location.get(), "", false);
                    InputStream state = snapshot.openStream();
                    InputStream chunks = snapshot.openStream()) {
                keys = backup.bucket(Replica.stateIn(state)).isPresent()
                        ? keys.withThoseNeeded(store, backup.identities(), Namespace.heldIn(Replica.stateIn(chunks)))
                        : keys.withThoseOf(store, backup.identities());
            }
        }
        if (location.isPresent() && !recipients.isEmpty() && keys.keys().isEmpty()) {
            requireNoHoldAgainstEncryption(snapshot);
        }
        // Each machine restores by itself, and all must arrive at the same first key.
        String derived = PeerSecret.of(founding.secret().getBytes(StandardCharsets.UTF_8))
                .sign("first key " + founding.cluster());
        return keys.withRecipients(recipients, new DataKey(HexFormat.of().parseHex(derived)));
    }

    /** Without content, only a bucket that was asked for: the one of the backup may be gone. */
    private Optional<String> location(SnapshotStore.Snapshot snapshot) throws IOException {
        try (InputStream in = snapshot.openStream()) {
            return bucket != null || withoutContent ? Optional.ofNullable(bucket) : backup.bucket(Replica.stateIn(in));
        }
    }

    /** Joins the bucket first, so that its cluster deletes none of the chunks that were found. Returns those that it lacks. */
    private ChunkTotal fill(
            String location, ClusterBootstrap founding, SnapshotStore.Snapshot snapshot, RestoredKeys keys)
            throws IOException, LocalClusterException {
        try (SharedStore store = SharedStore.open(location, founding.cluster().toString(), false);
                InputStream in = snapshot.openStream()) {
            boolean joined = store.join();
            try {
                store.encryptWith(store.isShared() ? keys.forSharedBucket() : keys);
                ChunkTotal lacking = backup.fill(store, Namespace.heldIn(Replica.stateIn(in)));
                if (lacking.chunks() > 0 && !withoutContent && !incomplete) {
                    throw LocalClusterException.refused(
                            "ENODATA",
                            backup + " refers to " + lacking.chunks() + " chunks, " + lacking.bytes()
                                    + " bytes, that are not in the bucket. To restore everything else, add --without-content --bucket '"
                                    + location + "'");
                }
                return lacking;
            } catch (IOException | LocalClusterException | RuntimeException e) {
                if (joined) {
                    leave(store, e);
                }
                throw e;
            }
        }
    }

    /** Keeps the failure of the restore as the one that is reported. */
    private static void leave(SharedStore store, Exception failure) {
        try {
            store.leave();
        } catch (ContentStoreException e) {
            failure.addSuppressed(new IOException(
                    "the bucket may still name the unfinished cluster, and then no other deletes chunks there until"
                            + " \"metroon space take-over\": " + e.getMessage(),
                    e));
        }
    }

    private void requireSound(SnapshotStore.Snapshot snapshot) throws IOException, LocalClusterException {
        try (InputStream in = snapshot.openStream()) {
            Namespace.checkSnapshot(Replica.stateIn(in));
        } catch (DamagedSnapshotException e) {
            throw LocalClusterException.refused("EIO", backup + ": " + e.getMessage());
        }
    }

    private static ChunkTotal held(SnapshotStore.Snapshot snapshot) throws IOException {
        try (InputStream in = snapshot.openStream()) {
            return ChunkTotal.of(Namespace.heldIn(Replica.stateIn(in)));
        }
    }

    private LocalClusterException lacksContent(ChunkTotal held) {
        return LocalClusterException.refused(
                "ENODATA",
                backup + " was taken without content: it only refers to " + held.chunks() + " chunks,"
                        + " " + held.bytes() + " bytes, and those files could not be read. To restore everything"
                        + " else, add --without-content");
    }

    /** Every node gets every chunk, so that a new cluster doesn't depend on one disk. Returns whether the backup has them. */
    private boolean fill(
            List<ContentReader.Sink> contents, SnapshotStore.Snapshot snapshot, LongSummaryStatistics written)
            throws IOException, LocalClusterException {
        try (InputStream in = snapshot.openStream()) {
            return backup.readContent(Namespace.heldIn(Replica.stateIn(in)), (chunk, bytes) -> {
                written.accept(chunk.length());
                for (ContentReader.Sink content : contents) {
                    content.accept(chunk, bytes);
                }
            });
        } catch (DamagedBackupException e) {
            throw LocalClusterException.refused("EIO", backup + ": " + e.getMessage());
        }
    }

    private SnapshotStore.Snapshot fill(NodeDirectory home, ClusterBootstrap founding, RestoreSource.State first)
            throws IOException {
        SnapshotStore snapshots = SnapshotStore.open(new RealDisk(home.root()), SNAPSHOTS, founding.cluster());
        return snapshots.write(
                first.revision(),
                first.hash(),
                founding.epoch(),
                out -> backup.writeState(new RenumberedState(out, first.revision())));
    }

    private static final class FileSource implements RestoreSource {
        private final BackupInput file;
        private final boolean incomplete;
        private final BackupFile.Progress progress;
        private BackupCheck.@Nullable Verified verified;

        FileSource(BackupInput file, boolean incomplete, BackupFile.Progress progress) {
            this.incomplete = incomplete;
            this.file = file;
            this.progress = progress;
        }

        @Override
        public Identities identities() {
            return file.identities();
        }

        @Override
        public Optional<String> bucket(InputStream state) throws IOException {
            BackupCheck.Verified backup = Objects.requireNonNull(verified);
            return backup.contents().carried() ? Optional.empty() : BackupCheck.bucket(backup.manifest(), state);
        }

        /** Also replaces the objects that are there: they may be the reason for the restore. Sound ones of another cluster keep their key. */
        @Override
        public ChunkTotal fill(SharedStore bucket, Iterator<Chunk> held) throws IOException {
            if (!Objects.requireNonNull(verified).contents().carried()) {
                return ChunkTotal.lackingIn(bucket, held);
            }
            LongSummaryStatistics lacking = new LongSummaryStatistics();
            boolean shared = bucket.isShared();
            try (Transfers puts = Transfers.ofChunks()) {
                readContent(held, new ContentReader.Sink() {
                    @Override
                    public void accept(Chunk chunk, byte[] bytes) throws IOException {
                        puts.start(() -> {
                            if (!shared || !bucket.isSound(chunk, null)) {
                                Transfers.await(bucket.put(chunk, bytes));
                            }
                        });
                    }

                    @Override
                    public void lost(Chunk chunk) throws IOException {
                        if (!bucket.isSound(chunk, null)) {
                            lacking.accept(chunk.length());
                        }
                    }
                });
                puts.finish();
            }
            return ChunkTotal.of(lacking);
        }

        @Override
        public State verify() throws IOException, LocalClusterException {
            verified = BackupCheck.verify(file, progress);
            if (!incomplete) {
                BackupCheck.requireComplete(file, verified.contents());
            }
            SnapshotManifest manifest = verified.manifest();
            return new State(manifest.slot(), manifest.runningHash());
        }

        @Override
        public void writeState(OutputStream out) throws IOException {
            BackupFile.extract(file::open, out, BackupFile.Progress.NONE);
        }

        @Override
        public boolean readContent(Iterator<Chunk> held, ContentReader.Sink sink) throws IOException {
            return BackupCheck.content(file, held, sink, BackupFile.Progress.NONE)
                    .carried();
        }

        @Override
        public String toString() {
            return file.toString();
        }
    }
}
