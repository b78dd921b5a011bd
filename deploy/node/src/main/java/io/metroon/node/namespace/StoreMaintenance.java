package io.metroon.node.namespace;

import io.metroon.namespace.dump.SnapshotWriter;
import io.metroon.namespace.mapdb.MapDbRunFiles;
import io.metroon.namespace.store.DamagedStoreException;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.SavedState;
import io.metroon.namespace.store.StateHeader;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.config.PrivateFiles;
import io.metroon.replica.Replica;
import io.metroon.replica.health.DiskSpace;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks after the files of the namespace, on a thread of its own.
 *
 * <ul>
 *   <li>While the disk is nearly full, nothing is written, so no merge or snapshot would ever be due. It then frees the space of
 *       removed rows and of the log.
 *   <li>It deletes files that were set aside, once the node is known to have everything without them.
 *   <li>It has the garbage collector end the mappings of deleted runs, when these take much space.
 *   <li>It scrubs: compares all files with their checksums, and the digest that replicas compare with one computed from the rows.
 * </ul>
 */
public final class StoreMaintenance implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreMaintenance.class);
    private static final Duration ROUND = Duration.ofSeconds(4);
    private static final Duration SCRUB_PAUSE_MIN = Duration.ofMinutes(1);
    private static final Duration SCRUB_PAUSE_MAX = Duration.ofDays(1);
    private static final long SCRUB_BYTES_PER_SECOND = 32 << 20;

    /** The pause after a scrub, as a multiple of the time that it took. */
    private static final int SCRUB_PAUSES = 20;

    /** Rounds after the last change: the first keeps the state, the second drops what is older, the third merges in that space. */
    private static final int RECLAIM_ROUNDS = 3;

    /** Rounds after which runs are freed that a slow reader held. */
    private static final int COLLECTION_ROUNDS = 8;

    /** What a merge may take also on a full disk. */
    private static final long ROOM_BYTES_MIN = 2 << 20;

    /** Of deleted runs that are still mapped. */
    private static final long DELETED_BYTES_MAX = 384 << 20;

    private final Path directory;
    private final Path record;
    private final MapDbRunFiles files;
    private final NamespaceStore store;
    private final Replica<?> replica;
    private final Thread thread;
    private final CountDownLatch closing = new CountDownLatch(1);
    private long reclaimedSlot = -1;
    private int roundsLeft;
    private long deletedRuns;
    private int collectionsLeft;
    private int roundsWithoutCollection;
    private volatile String damage = "";
    private volatile String failure = "";

    /** Does nothing before {@link #start}. */
    public StoreMaintenance(Path directory, MapDbRunFiles files, NamespaceStore store, Replica<?> replica) {
        this.directory = directory;
        this.files = files;
        this.store = store;
        this.replica = replica;
        thread = new Thread(this::run, "metroon-" + replica.meta().identity().node() + "-store");
        thread.setDaemon(true);
        record = new NodeDirectory(directory).storeDamage();
    }

    /** Starts the thread. */
    public void start() throws IOException {
        if (Files.exists(record)) {
            damage = Files.readString(record);
        }
        thread.start();
    }

    private void run() {
        long scrubAt = System.nanoTime() + SCRUB_PAUSE_MIN.toNanos();
        long pause = ROUND.toNanos();
        while (sleeps(pause)) {
            long began = System.nanoTime();
            pause = ROUND.toNanos();
            try {
                if (replica.isQuarantined()) {
                    continue;
                }
                deleteLeftovers();
                freeDeletedRuns();
                if (isShortOfSpace()) {
                    reclaim();
                    pause = Math.max(pause, System.nanoTime() - began);
                } else if (began - scrubAt >= 0) {
                    scrubAt = began + SCRUB_PAUSE_MIN.toNanos();
                    scrub(this::pace);
                    long rest = Math.min(SCRUB_PAUSE_MAX.toNanos(), SCRUB_PAUSES * (System.nanoTime() - began));
                    scrubAt = System.nanoTime() + Math.max(SCRUB_PAUSE_MIN.toNanos(), rest);
                }
            } catch (ExecutionException | TimeoutException | CancellationException e) {
                LOG.debug("the maintenance of the store has to wait", e);
            } catch (IOException | RuntimeException e) {
                LOG.warn("the maintenance of the store failed and will be repeated: {}", e.toString());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Returns false if the node is closing. */
    private boolean sleeps(long nanos) {
        try {
            return !closing.await(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private boolean isShortOfSpace() {
        return replica.status().room() != DiskSpace.AMPLE;
    }

    private void deleteLeftovers() throws IOException {
        if (files.hasLeftovers() && hasEverything()) {
            files.deleteLeftovers();
        }
    }

    private void freeDeletedRuns() {
        if (files.deletedMappings().takeIfOver(DELETED_BYTES_MAX)) {
            System.gc();
        }
    }

    private boolean hasEverything() {
        return replica.readIndex(Duration.ofSeconds(1))
                        .handle((slot, failure) -> failure == null)
                        .join()
                && !replica.isDamaged();
    }

    private void reclaim() throws ExecutionException, TimeoutException, InterruptedException {
        long slot = replica.applied();
        long deleted = files.deleted();
        if (slot != reclaimedSlot || deleted != deletedRuns) {
            roundsLeft = RECLAIM_ROUNDS;
        }
        if (deleted != deletedRuns) {
            collectionsLeft = 2; // the published state lets go of a merged run only at the next checkpoint
        }
        reclaimedSlot = slot;
        deletedRuns = deleted;
        if (collectionsLeft > 0 || ++roundsWithoutCollection >= COLLECTION_ROUNDS) {
            collectionsLeft--;
            roundsWithoutCollection = 0;
            // A deleted file takes its space until its mapping ends, and only the garbage collector knows that nobody
            // reads it.
            System.gc();
        }
        if (roundsLeft > 0) {
            replica.checkpoint().get(ROUND.toNanos(), TimeUnit.NANOSECONDS);
            if (store.compact(Math.max(ROOM_BYTES_MIN, directory.toFile().getUsableSpace()))) {
                roundsLeft--;
            }
        }
    }

    /**
     * The damage of the store that is known. With {@code read} it scrubs first, at full speed and on the caller's thread.
     */
    public Optional<String> damage(boolean read) throws IOException {
        return read ? scrub(bytes -> requireOpen(0)) : Optional.of(damage).filter(known -> !known.isEmpty());
    }

    /** Scrubs once, and reports damage to the replica. */
    private Optional<String> scrub(LongConsumer pace) throws IOException {
        Optional<String> found;
        try {
            found = files.scrub(() -> pace.accept(1 << 20)).or(() -> wrongDigest(pace));
            failure = "";
        } catch (IOException e) {
            failure = "the store can't be scrubbed: " + e;
            throw e;
        }
        if (replica.epoch().members().size() > 1) {
            found.ifPresent(replica::damaged);
            note("");
        } else {
            // Stopping would repair nothing, and cost the operator all that can still be read.
            note(found.map(what -> what + "; no other node has a copy: restore a backup")
                    .orElse(""));
        }
        return found;
    }

    /** Known damage outlasts a restart. */
    private synchronized void note(String found) {
        try {
            if (!found.equals(damage)) {
                damage = found;
                if (found.isEmpty()) {
                    Files.deleteIfExists(record);
                } else {
                    LOG.error("{}", found);
                    PrivateFiles.replace(record, found.getBytes(StandardCharsets.UTF_8));
                }
            }
        } catch (IOException e) {
            LOG.warn("{} can't be written: {}", record, e.toString());
        }
    }

    private Optional<String> wrongDigest(LongConsumer pace) {
        SavedState saved = store.saved();
        if (saved.head().equals(StateHeader.EMPTY)) {
            return Optional.empty();
        }
        OutputStream paced = new OutputStream() {
            private int bytes;

            @Override
            public void write(int one) {
                bytes++;
            }

            @Override
            public void write(byte[] many, int from, int length) {
                bytes += length;
                if (bytes >= 1 << 20) {
                    pace.accept(bytes);
                    bytes = 0;
                }
            }
        };
        try {
            new SnapshotWriter(saved.state(), paced).write();
            return Optional.empty();
        } catch (DamagedStoreException | IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** A scrub holds files that were merged since, so it gives way when their space is needed. */
    private void pace(long bytes) {
        requireOpen(TimeUnit.SECONDS.toNanos(bytes) / SCRUB_BYTES_PER_SECOND);
        freeDeletedRuns();
        if (isShortOfSpace() || replica.isDamaged()) {
            throw new CancellationException("the scrub gives way");
        }
    }

    private void requireOpen(long afterNanos) {
        if (!sleeps(afterNanos)) {
            throw new CancellationException("the node is closing");
        }
    }

    /** Alarms for the operator, a sentence each. */
    public List<String> alarms() {
        String shortage = store.shortage();
        String waiting =
                shortage.isEmpty() ? "" : "the store can't write a file, and writes will wait for it: " + shortage;
        return Stream.of(damage, failure, waiting)
                .filter(alarm -> !alarm.isEmpty())
                .toList();
    }

    /** Ends the thread. It is not interrupted, which would close the file that it writes. */
    @Override
    public void close() {
        closing.countDown();
        try {
            thread.join(ROUND.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
