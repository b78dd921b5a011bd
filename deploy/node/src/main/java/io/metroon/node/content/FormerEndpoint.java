package io.metroon.node.content;

import io.metroon.content.ContentStoreException;
import io.metroon.content.SharedStore;
import io.metroon.content.Transfers;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.config.PrivateFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Copies to the bucket what only its former endpoint has: chunks in use, and those that backups may need.
 *
 * <p>A file has the URL that a command of this node has left. The copy is open while that file names another endpoint than the log, so
 * neither a restart nor an entry that takes effect late loses it. Thread-safe; one thread runs the rounds.
 */
final class FormerEndpoint {
    /** New chunks go to the new endpoint, so the second pass mostly finds nothing. */
    private static final int PASSES_MAX = 5;

    /** Each attempt lists the whole bucket. */
    private static final long PAUSE_NANOS_MAX = TimeUnit.HOURS.toNanos(1);

    private static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

    private final Path file;
    private final OwnReplica replica;
    private final NodeChunks chunks;
    private final BucketPeers peers;
    private final NodeHoldings holdings;

    /** What the file has; empty without one. */
    private volatile String location = "";

    private volatile String failure = "";

    // Guarded by this.
    private long pauseNanos;
    private long failedNanos;

    FormerEndpoint(Path file, OwnReplica replica, NodeChunks chunks, BucketPeers peers, NodeHoldings holdings)
            throws IOException {
        this.file = file;
        this.replica = replica;
        this.chunks = chunks;
        this.peers = peers;
        this.holdings = holdings;
        readFile();
    }

    /** An operator gives the copy up by deleting the file. Blocks. */
    synchronized void readFile() throws IOException {
        try {
            location = Files.readString(file).strip();
        } catch (NoSuchFileException none) {
            location = "";
        }
    }

    /** Call it before the entry that changes the endpoint, which may take effect although it times out. Blocks. */
    synchronized void remember(String logged) throws IOException {
        PrivateFiles.replace(file, (logged + '\n').getBytes(StandardCharsets.UTF_8));
        location = logged;
        failure = "";
        endPause();
    }

    /** Lets the next round try again. */
    synchronized void endPause() {
        pauseNanos = 0;
    }

    /** Whether chunks may be only at the former endpoint. Does no I/O. */
    boolean isOpen() {
        return Placement.changesEndpoint(location, chunks.placement().logged());
    }

    /** Fails if a URL would leave the present endpoint before it has all chunks. Blocks. */
    void requireEndedBefore(String next) throws IOException {
        readFile();
        if (!location.isEmpty()) {
            follow();
            if (Placement.changesEndpoint(chunks.placement().logged(), next)) {
                requireEnded();
            }
        }
    }

    void requireEnded() throws ContentStoreException {
        if (isOpen()) {
            throw new ContentStoreException(
                    ContentStoreException.Kind.UNAVAILABLE, "the copy from the former endpoint has not ended");
        }
    }

    private void follow() throws ContentStoreException {
        if (!replica.catchUp()) {
            throw new ContentStoreException(ContentStoreException.Kind.UNAVAILABLE, "this node can't reach a majority");
        }
        chunks.follow();
    }

    /** Copies, if that is due. Blocks. */
    void round() throws ContentStoreException {
        String from = location;
        if (!Placement.changesEndpoint(from, chunks.placement().logged()) || !replica.hasCaughtUp() || pauses()) {
            return;
        }
        try {
            copyAll(from);
            forget(from);
        } catch (IOException e) {
            failure = String.valueOf(e.getMessage());
            pauseLonger();
            throw Transfers.failure(e);
        }
    }

    private synchronized boolean pauses() {
        return pauseNanos > 0 && System.nanoTime() - failedNanos < pauseNanos;
    }

    private synchronized void pauseLonger() {
        failedNanos = System.nanoTime();
        pauseNanos = Math.min(Math.max(2 * pauseNanos, PAUSE_NANOS_MIN), PAUSE_NANOS_MAX);
    }

    private synchronized void forget(String copied) throws IOException {
        if (location.equals(copied)) {
            Files.deleteIfExists(file);
            location = "";
        }
    }

    /** Copies until a listing finds nothing to copy. The former endpoint gets no request if nothing is lacking. */
    private void copyAll(String from) throws IOException {
        try {
            peers.require(BucketPeers.Step.FOLLOW, "");
        } catch (ContentStoreException late) {
            // It follows when it has applied the entry.
        }
        try (SharedStore former = SharedStore.open(from, "", true, chunks.keys())) {
            for (int passes = 0; passes < PASSES_MAX; passes++) {
                follow();
                if (!Placement.changesEndpoint(from, chunks.placement().location())) {
                    throw new IOException("this node's node.yaml names the former one");
                }
                if (new Pass(from, former, chunks.requireBucket()).run() == 0) {
                    return;
                }
            }
        }
        throw new IOException("each listing finds more chunks that are only at the former one");
    }

    List<String> alarms() {
        String why = failure;
        return isOpen()
                ? List.of("the endpoint has changed, and the copy from the former one has not ended. Keep that store"
                        + (why.isEmpty() ? "" : ". The last attempt failed: " + why))
                : List.of();
    }

    /** One listing, with the copies of what it lacks. */
    private final class Pass {
        private final String from;
        private final SharedStore former;
        private final SharedStore bucket;
        private final AtomicLong copied = new AtomicLong();
        private final AtomicLong leftOfFiles = new AtomicLong();
        private final AtomicLong leftOfBackups = new AtomicLong();
        private volatile String reason = "";

        /** After an endpoint has failed as a whole, the rest is only counted. */
        private volatile boolean givenUp;

        Pass(String from, SharedStore former, SharedStore bucket) {
            this.from = from;
            this.former = former;
            this.bucket = bucket;
        }

        /** Returns how many it has copied. A failure says what is left. */
        long run() throws IOException {
            try (Transfers copies = Transfers.ofChunks()) {
                holdings.findNeededAndLacking(bucket, chunk -> copies.start(() -> copy(chunk)));
                copies.finish();
            } catch (ContentStoreException e) {
                throw new IOException("it is unknown what the new one lacks: " + e.getMessage(), e);
            }
            if (leftOfFiles.get() + leftOfBackups.get() > 0) {
                throw new IOException("the new one lacks " + leftOfFiles + " chunks of files and " + leftOfBackups
                        + " of backups: " + reason);
            }
            return copied.get();
        }

        private void copy(Chunk chunk) {
            try {
                if (!givenUp && from.equals(location)) {
                    Transfers.await(bucket.put(chunk, former.readWhole(chunk)));
                    copied.incrementAndGet();
                    return;
                }
            } catch (ContentStoreException e) {
                if (e.isLoss() && !holdings.holds(chunk)) {
                    // The leader may have deleted it, or a restore never had it.
                    return;
                }
                reason = String.valueOf(e.getMessage());
                if (former.isFailing() || bucket.isFailing()) {
                    givenUp = true;
                }
            }
            (holdings.holds(chunk) ? leftOfFiles : leftOfBackups).incrementAndGet();
        }
    }
}
