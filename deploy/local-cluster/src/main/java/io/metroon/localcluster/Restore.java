package io.metroon.localcluster;

import io.metroon.cli.console.Unfinished;
import io.metroon.consensus.Hash128;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.content.ChunkDirectory;
import io.metroon.localcluster.BackupCheck.ChunkTotal;
import io.metroon.namespace.Chunk;
import io.metroon.namespace.store.DamagedSnapshotException;
import io.metroon.namespace.tree.Namespace;
import io.metroon.node.backup.ContentReader;
import io.metroon.node.config.ClusterBootstrap;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.config.PrivateFiles;
import io.metroon.replica.Replica;
import io.metroon.replica.disk.RealDisk;
import io.metroon.replica.snapshot.BackupFile;
import io.metroon.replica.snapshot.DamagedBackupException;
import io.metroon.replica.snapshot.SnapshotStore;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Creates a new cluster, with its own identity, from a backup.
 *
 * @param backup a file, or a revision of an archive
 * @param withoutContent whether to restore files whose content is not in the backup
 */
public record Restore(RestoreSource backup, boolean withoutContent) {
    private static final String SNAPSHOTS = "snapshots";

    /** A restore of a backup file, with the progress of reading it. */
    public Restore(Path file, boolean withoutContent, BackupFile.Progress progress) {
        this(new FileSource(file, progress), withoutContent);
    }

    /**
     * The result of a restore.
     *
     * @param revision at which the cluster starts
     * @param kept chunks of content that every node got
     * @param lacking chunks that no node got, since the backup only refers to them
     */
    public record Restored(long revision, ChunkTotal kept, ChunkTotal lacking) {}

    /**
     * Creates a cluster on this machine. It is built next to its directory and renamed when complete: if anything fails, the directory is
     * not created.
     *
     * @throws LocalClusterException naming the damaged part, or when content is missing or the directory is not empty
     */
    public Restored create(ClusterDirectory target, int nodes) throws IOException, LocalClusterException {
        ClusterFile plan = ClusterFile.plan(new UpRequest(nodes, null, null).checked());
        if (!target.isVacant()) {
            throw LocalClusterException.refused(
                    "ENOTEMPTY", target.path() + " is not empty; restore creates a new cluster");
        }
        backup.verify();
        Files.createDirectories(Objects.requireNonNull(target.path().getParent()));
        try (Unfinished building = Unfinished.nextTo(target.path())) {
            Path directory = building.createDirectory();
            ClusterBootstrap founding = new ClusterBootstrap(plan.addresses());
            Map<Integer, NodeDirectory> homes = new TreeMap<>();
            plan.nodes().forEach(node -> homes.put(node.id(), NodeDirectory.of(directory, node.id())));
            Restored restored = format(founding, homes);
            plan.identified(founding.cluster().toString()).completed().write(directory);
            PrivateFiles.tighten(building.path(), 1);
            if (Files.exists(target.path())) {
                target.delete();
            }
            building.finish();
            return restored;
        }
    }

    /** Formats the directory of one node, which accepts only members that begin with the same state. */
    Restored format(ClusterBootstrap founding, int node, NodeDirectory home) throws IOException, LocalClusterException {
        return format(founding.beginningWith(backup.verify()), Map.of(node, home));
    }

    private Restored format(ClusterBootstrap founding, Map<Integer, NodeDirectory> homes)
            throws IOException, LocalClusterException {
        List<ChunkDirectory> contents = new ArrayList<>();
        SnapshotStore.@Nullable Snapshot snapshot = null;
        for (NodeDirectory home : homes.values()) {
            snapshot = fill(home, founding);
            contents.add(ChunkDirectory.open(home.content()));
        }
        requireSound(Objects.requireNonNull(snapshot));
        ChunkTotal held = held(snapshot);
        boolean carried = fill(contents, snapshot);
        if (!carried && held.chunks() > 0 && !withoutContent) {
            throw lacksContent(held);
        }
        // Last, so that no node can start with a part of the backup.
        for (Map.Entry<Integer, NodeDirectory> home : homes.entrySet()) {
            founding.format(home.getKey(), home.getValue().root(), snapshot.slot());
        }
        ChunkTotal nothing = new ChunkTotal(0, 0);
        return new Restored(snapshot.slot(), carried ? held : nothing, carried ? nothing : held);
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
    private boolean fill(List<ChunkDirectory> contents, SnapshotStore.Snapshot snapshot)
            throws IOException, LocalClusterException {
        try (InputStream in = snapshot.openStream()) {
            return backup.readContent(Namespace.heldIn(Replica.stateIn(in)), (chunk, bytes) -> {
                for (ChunkDirectory content : contents) {
                    content.write(chunk, bytes);
                }
            });
        } catch (DamagedBackupException e) {
            throw LocalClusterException.refused("EIO", backup + ": " + e.getMessage());
        }
    }

    private SnapshotStore.Snapshot fill(NodeDirectory home, ClusterBootstrap founding) throws IOException {
        SnapshotStore snapshots = SnapshotStore.open(new RealDisk(home.root()), SNAPSHOTS, founding.cluster());
        return backup.writeState(snapshots, founding.epoch());
    }

    private record FileSource(Path file, BackupFile.Progress progress) implements RestoreSource {
        @Override
        public Hash128 verify() throws IOException, LocalClusterException {
            return BackupCheck.verify(file, progress).runningHash();
        }

        @Override
        public SnapshotStore.Snapshot writeState(SnapshotStore into, EpochConfig epoch) throws IOException {
            return BackupFile.restoreInto(
                    () -> new BufferedInputStream(Files.newInputStream(file)), into, epoch, BackupFile.Progress.NONE);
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
