package io.metroon.replica.snapshot;

import io.metroon.consensus.Hash128;
import io.metroon.consensus.epoch.ClusterId;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.replica.disk.Disk;
import io.metroon.replica.disk.SmallFile;
import io.metroon.replica.log.RecoveryFinding;
import io.metroon.replica.log.StoreRefusedException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of one node. Each is a directory, named by slot, with chunks and a manifest, which is written last. A directory
 * without a whole manifest is no valid snapshot, so a crash at any step doesn't affect the existing ones. The manifest of a damaged
 * snapshot is renamed. Its directory stays until there is a valid snapshot at its slot or later, so that a fetch can use its whole
 * chunks. Thread-safe; writes run on the snapshot lane.
 */
public final class SnapshotStore {
    /** Bytes of every chunk but the last. */
    public static final int CHUNK_BYTES = 1 << 20;

    private static final String MANIFEST = "manifest";
    private static final String SET_ASIDE = "manifest.damaged";
    private static final int MANIFEST_BYTES_MAX = 64 << 20;

    private final Disk disk;
    private final String directory;
    private final ClusterId cluster;
    private final TreeMap<Long, Snapshot> snapshots = new TreeMap<>();
    private final Map<Long, Integer> pins = new HashMap<>();
    private final List<RecoveryFinding> findings = new ArrayList<>();
    private long stateSlot;

    /** Chunks of unfinished fetches that this process wrote and synced. */
    private final Set<String> written = new HashSet<>();

    /** Writes the bytes of a snapshot. */
    @FunctionalInterface
    public interface Content {
        /** Writes all bytes; they are the same on every replica. */
        void writeTo(OutputStream out) throws IOException;
    }

    private SnapshotStore(Disk disk, String directory, ClusterId cluster) {
        this.disk = disk;
        this.directory = directory;
        this.cluster = cluster;
    }

    /**
     * Finds the existing snapshots, and sets those with a damaged manifest aside.
     *
     * @param cluster that this node belongs to; snapshots of other clusters are refused
     */
    public static SnapshotStore open(Disk disk, String directory, ClusterId cluster) throws IOException {
        SnapshotStore store = new SnapshotStore(disk, directory, cluster);
        disk.createDirectories(directory);
        // The log is cut when a snapshot exists, so the name of this directory must be durable, too.
        disk.syncDirectory("");
        for (String name : disk.list(directory)) {
            SnapshotNames.repair(disk, directory, name)
                    .ifPresent(renamed -> store.findings.add(new RecoveryFinding(
                            RecoveryFinding.Severity.NOTE,
                            directory + "/" + name,
                            "was named in the digits of a locale: renamed to " + renamed)));
        }
        for (String name : disk.list(directory)) {
            if (SnapshotNames.isSnapshot(name)) {
                store.find(name);
            }
        }
        disk.syncDirectory(directory);
        return store;
    }

    private void find(String name) throws IOException {
        String path = directory + "/" + name;
        if (disk.exists(path + "/" + SET_ASIDE)) {
            stateSlot = Math.max(stateSlot, Long.parseLong(name));
        }
        if (!disk.exists(path + "/" + MANIFEST)) {
            return; // A fetch may continue with the chunks in this directory.
        }
        stateSlot = Math.max(stateSlot, Long.parseLong(name));
        SnapshotManifest manifest;
        try {
            manifest = SnapshotManifest.decode(SmallFile.read(disk, path + "/" + MANIFEST, MANIFEST_BYTES_MAX));
        } catch (StoreRefusedException e) {
            throw e; // written by a newer release: not damaged
        } catch (IOException e) {
            setAside(path, e.getMessage());
            return;
        }
        if (!manifest.cluster().equals(cluster)) {
            throw new IOException("the snapshot in " + path + " belongs to cluster " + manifest.cluster()
                    + ", this store to cluster " + cluster);
        }
        if (manifest.slot() != Long.parseLong(name)) {
            setAside(path, "its manifest is that of the snapshot at slot " + manifest.slot());
            return;
        }
        // An earlier process may have been killed before it synced these names.
        disk.syncDirectory(path);
        snapshots.put(manifest.slot(), new Snapshot(manifest));
    }

    private void setAside(String path, @Nullable String why) throws IOException {
        disk.rename(path + "/" + MANIFEST, path + "/" + SET_ASIDE);
        disk.syncDirectory(path);
        findings.add(new RecoveryFinding(
                RecoveryFinding.Severity.WARNING, path, why + ": set aside, its manifest is now called " + SET_ASIDE));
    }

    /**
     * Makes a damaged snapshot invalid. It stays on the disk until there is a valid one at its slot or later.
     *
     * @param why for the operator
     */
    public void setAside(Snapshot damaged, String why) throws IOException {
        synchronized (this) {
            snapshots.remove(damaged.slot());
        }
        setAside(path(damaged.slot()), why);
    }

    /** The slot of the newest snapshot when this store was opened, damaged ones included. */
    public long stateSlot() {
        return stateSlot;
    }

    /** The snapshots set aside since this store was opened, and why. */
    public List<RecoveryFinding> findings() {
        return List.copyOf(findings);
    }

    /** A snapshot with a whole manifest; its chunks are checked when they are read. */
    public final class Snapshot {
        private final SnapshotManifest manifest;

        private Snapshot(SnapshotManifest manifest) {
            this.manifest = manifest;
        }

        /** The list of its chunks. */
        public SnapshotManifest manifest() {
            return manifest;
        }

        /** The last slot in it. */
        public long slot() {
            return manifest.slot();
        }

        /**
         * Opens its content. Each chunk is checked before the stream returns any byte of it.
         *
         * @return a stream whose reads throw an {@link IOException} that names the damaged chunk
         */
        public InputStream openStream() {
            return new ChunkStream(manifest.chunks().size(), this::chunk);
        }

        /**
         * Reads and checks one chunk.
         *
         * @throws IOException naming the chunk if it is damaged or missing
         */
        public byte[] chunk(int number) throws IOException {
            byte[] bytes = SmallFile.read(disk, chunkName(slot(), number), CHUNK_BYTES);
            if (!manifest.chunks().get(number).isOf(bytes)) {
                throw new IOException("chunk " + number + " of "
                        + manifest.chunks().size() + " of the snapshot at slot " + slot() + " is damaged");
            }
            return bytes;
        }

        private boolean isWhole() {
            try (InputStream content = openStream()) {
                content.transferTo(OutputStream.nullOutputStream());
                return true;
            } catch (IOException e) {
                return false;
            }
        }

        /** Keeps it from being removed until {@link #unpin}. */
        public Snapshot pin() {
            synchronized (SnapshotStore.this) {
                pins.merge(slot(), 1, Integer::sum);
            }
            return this;
        }

        /** Ends one {@link #pin}. */
        public void unpin() {
            synchronized (SnapshotStore.this) {
                pins.computeIfPresent(slot(), (slot, count) -> count == 1 ? null : count - 1);
            }
        }
    }

    private String path(long slot) {
        return directory + "/" + SnapshotNames.snapshot(slot);
    }

    private String chunkName(long slot, int number) {
        return path(slot) + "/" + SnapshotNames.chunk(number);
    }

    /** Bytes that may still be written to the disk. */
    public long freeBytes() throws IOException {
        return disk.freeBytes();
    }

    /** The snapshots, newest first. */
    public synchronized List<Snapshot> newestFirst() {
        return new ArrayList<>(snapshots.descendingMap().values());
    }

    /** The newest snapshot. */
    public synchronized Optional<Snapshot> newest() {
        return snapshots.isEmpty()
                ? Optional.empty()
                : Optional.of(snapshots.lastEntry().getValue());
    }

    /** The newest snapshot all chunks of which can be read. */
    public Optional<Snapshot> newestWhole() {
        return newestFirst().stream().filter(Snapshot::isWhole).findFirst();
    }

    /** The snapshot at this slot. */
    public synchronized Optional<Snapshot> at(long slot) {
        return Optional.ofNullable(snapshots.get(slot));
    }

    /**
     * Writes a snapshot, reads it back, and makes it valid. An existing one at this slot is returned unchanged.
     *
     * @throws IOException if the disk fails or is full, or if the snapshot reads back differently; what was written is then removed
     */
    public Snapshot write(long slot, Hash128 runningHash, EpochConfig epoch, Content content) throws IOException {
        Optional<Snapshot> present = at(slot);
        if (present.isPresent()) {
            return present.get();
        }
        try {
            return writeNew(slot, runningHash, epoch, content);
        } catch (IOException | UncheckedIOException e) {
            try {
                remove(path(slot));
            } catch (IOException left) {
                e.addSuppressed(left);
            }
            throw e;
        }
    }

    private Snapshot writeNew(long slot, Hash128 runningHash, EpochConfig epoch, Content content) throws IOException {
        disk.delete(path(slot));
        disk.createDirectories(path(slot));
        List<SnapshotManifest.Chunk> chunks = new ArrayList<>();
        try (ChunkedOutput out = new ChunkedOutput(CHUNK_BYTES, bytes -> {
            SmallFile.write(disk, chunkName(slot, chunks.size()), bytes);
            chunks.add(SnapshotManifest.Chunk.of(bytes));
        })) {
            content.writeTo(out);
        }
        return complete(new SnapshotManifest(cluster, slot, runningHash, epoch, chunks));
    }

    /**
     * Begins or continues the fetch of a snapshot.
     *
     * @return the numbers of the missing chunks
     */
    public List<Integer> stage(SnapshotManifest manifest) throws IOException {
        disk.createDirectories(path(manifest.slot()));
        Snapshot partial = new Snapshot(manifest);
        List<Integer> missing = new ArrayList<>();
        for (int number = 0; number < manifest.chunks().size(); number++) {
            if (!isWhole(partial, number)) {
                missing.add(number);
            }
        }
        return missing;
    }

    private boolean isWhole(Snapshot partial, int number) throws IOException {
        if (!disk.exists(chunkName(partial.slot(), number))) {
            return false;
        }
        try {
            String name = chunkName(partial.slot(), number);
            byte[] bytes = partial.chunk(number);
            if (!written.contains(name)) {
                // A chunk of an earlier process may be in the page cache and not on the disk, for example after a
                // failed sync. Writing it again makes sure.
                put(partial.manifest(), number, bytes);
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Writes a fetched chunk, which the caller has checked. */
    public void put(SnapshotManifest manifest, int number, byte[] bytes) throws IOException {
        SmallFile.write(disk, chunkName(manifest.slot(), number), bytes);
        written.add(chunkName(manifest.slot(), number));
    }

    /** Makes a snapshot valid that has all its chunks; they are read back first. */
    public Snapshot complete(SnapshotManifest manifest) throws IOException {
        // If a sync fails below, it is unknown which chunks are on the disk: the next attempt writes each again.
        written.clear();
        long slot = manifest.slot();
        Snapshot snapshot = new Snapshot(manifest);
        disk.syncDirectory(path(slot));
        for (int number = 0; number < manifest.chunks().size(); number++) {
            snapshot.chunk(number);
        }
        SmallFile.replace(disk, path(slot), MANIFEST, manifest.encode());
        disk.delete(path(slot) + "/" + SET_ASIDE);
        disk.syncDirectory(directory);
        synchronized (this) {
            snapshots.put(slot, snapshot);
        }
        return snapshot;
    }

    /**
     * Removes all but the newest snapshots, and the remains of failed fetches.
     *
     * @param count how many to keep, in addition to the pinned ones
     */
    public void retain(int count) throws IOException {
        retain(count, 0);
    }

    /**
     * The same for a state machine that keeps its states itself.
     *
     * @param keptUpTo no snapshot up to this slot is needed, unless it is pinned
     */
    public void retain(int count, long keptUpTo) throws IOException {
        List<Long> kept = new ArrayList<>();
        synchronized (this) {
            newestFirst().stream()
                    .map(Snapshot::slot)
                    .filter(slot -> slot > keptUpTo)
                    .limit(count)
                    .forEach(kept::add);
            kept.addAll(pins.keySet());
            snapshots.keySet().retainAll(kept);
        }
        long oldest = kept.isEmpty() ? 0 : Collections.min(kept);
        for (String name : disk.list(directory)) {
            if (SnapshotNames.isSnapshot(name)
                    && !kept.contains(Long.parseLong(name))
                    && Long.parseLong(name) <= Math.max(keptUpTo, Math.max(oldest, newestSlot()))) {
                remove(directory + "/" + name);
            }
        }
        disk.syncDirectory(directory);
    }

    /** Deletes the manifest first: a directory without one is no valid snapshot. */
    private void remove(String path) throws IOException {
        disk.delete(path + "/" + MANIFEST);
        disk.syncDirectory(path);
        disk.delete(path);
    }

    private synchronized long newestSlot() {
        return snapshots.isEmpty() ? 0 : snapshots.lastKey();
    }
}
