package io.metroon.node.content;

import io.metroon.content.BucketSweep;
import io.metroon.content.ContentStore;
import io.metroon.content.ContentStore.Sweep;
import io.metroon.content.ContentStoreException;
import io.metroon.content.SharedStore;
import io.metroon.content.Transfers;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.namespace.Feature;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ContentChange;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.content.BucketPeers.Step;
import io.metroon.node.status.SpaceStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Begins the use of a bucket, runs its maintenance, and takes the operator's commands. Thread-safe. */
final class BucketControl implements SpaceAdmin {
    private static final int COMMANDS_MAX = 64;

    private final NodeConfig config;
    private final String cluster;
    private final NodeChunks chunks;
    private final ContentLog log;
    private final BucketPeers peers;
    private final ContentStore.Holdings holdings;
    private final Supplier<CompletionStage<SpaceStatus>> counted;
    private final Mover mover;
    private final BucketSweep sweep;
    private final ExecutorService commands = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(COMMANDS_MAX),
            Transfers.threads("space"),
            (task, full) -> {
                throw HttpErrors.notReady("too many commands about space are waiting");
            });
    private volatile String alarm = "";

    BucketControl(
            NodeConfig config,
            String cluster,
            NodeChunks chunks,
            ContentLog log,
            BucketPeers peers,
            ContentStore.Holdings holdings,
            Mover mover,
            Supplier<CompletionStage<SpaceStatus>> counted) {
        this.config = config;
        this.cluster = cluster;
        this.chunks = chunks;
        this.log = log;
        this.peers = peers;
        this.holdings = holdings;
        this.mover = mover;
        this.counted = counted;
        sweep = new BucketSweep(config.content().sweepMillis(), System.currentTimeMillis());
    }

    /** Whether the chunks are in a bucket, so that {@link #round} takes the place of a sweep. */
    boolean isActive() {
        return chunks.isInBucket();
    }

    boolean isMoving() {
        return mover.mostLeft() != 0;
    }

    /** While chunks move, every node counts as lacking them: no disk may be taken away. */
    Sweep round() throws IOException {
        if (!chunks.logged().isEmpty()) {
            mover.round();
        }
        Sweep part = Sweep.NONE;
        try {
            part = sweep.round(chunks.requireBucket(), holdings, isMoving(), System.currentTimeMillis());
        } catch (ContentStoreException e) {
            // The store shows an alarm. No disk matters for it, so members may still be replaced.
        }
        return new Sweep(
                0, part.deleted(), 0, 0, Math.abs(mover.mostLeft()), sweep.missing(), part.nextDeadlineMillis());
    }

    /** Lets the log name the bucket of this node's settings. Blocks. */
    void announce() throws IOException {
        chunks.follow();
        String own = chunks.bucket()
                .filter(bucket -> !bucket.isFailing())
                .map(SharedStore::location)
                .orElse("");
        boolean first = chunks.logged().isEmpty();
        if (log.isOpen()
                && !own.isEmpty()
                && !own.equals(chunks.logged())
                && (first || (chunks.isConfigured() && holdings.leads()))) {
            try {
                if (!chunks.isInBucket()) {
                    peers.require(Step.TRY, own);
                }
            } catch (ContentStoreException e) {
                alarm = "the content stays on the disks until every member can use the bucket: " + e.getMessage();
                throw e;
            }
            log.apply(new ContentChange.UseBucket(cluster, own, !first));
            chunks.follow();
        }
        alarm = "";
    }

    /** Takes a step for this node or for another. Blocks. */
    void take(Step step, String location) throws IOException {
        switch (step) {
            case TRY -> requireUsable(location);
            case FOLLOW -> {
                Transfers.await(
                        log.service().query(new Query.GetUsage(), new ReadMode.Linearizable(), Duration.ofSeconds(5)));
                chunks.follow();
            }
            case RESUME -> {
                Files.deleteIfExists(new NodeDirectory(config.data()).keepChunks());
                if (chunks.isInBucket()) {
                    chunks.requireBucket().check();
                }
            }
        }
    }

    private void requireUsable(String location) throws IOException {
        String own = chunks.bucket()
                .map(SharedStore::location)
                .orElse(chunks.isConfigured() ? "the store " + config.content().store() : chunks.logged());
        if (!own.isEmpty() && !SharedStore.place(own).equals(SharedStore.place(location))) {
            throw new IOException("the content is in " + SharedStore.place(own) + ", and can't move from there");
        }
        if (chunks.isConfigured()) {
            chunks.requireBucket().check();
        } else {
            try (SharedStore tried = SharedStore.open(location, cluster, !own.isEmpty())) {
                tried.check();
            }
        }
    }

    @Override
    public CompletionStage<Void> move(String location) {
        return command(() -> {
            take(Step.FOLLOW, "");
            if (!log.isOpen()) {
                throw HttpErrors.invalid(
                        "a move needs feature level " + Feature.DEAD_CHUNKS.level() + ": upgrade all nodes");
            }
            boolean replaces = !chunks.logged().isEmpty();
            try {
                take(Step.TRY, location);
                peers.require(Step.TRY, location);
            } catch (IOException e) {
                throw HttpErrors.invalid("nothing was moved: " + e.getMessage());
            }
            log.apply(new ContentChange.UseBucket(cluster, location, replaces));
            chunks.follow();
            try {
                peers.require(Step.FOLLOW, "");
            } catch (ContentStoreException late) {
                // It follows when it has applied the entry.
            }
            return null;
        });
    }

    @Override
    public CompletionStage<Void> takeOver() {
        return command(() -> {
            if (chunks.isInBucket()) {
                chunks.requireBucket().takeOver();
            }
            take(Step.RESUME, "");
            try {
                peers.require(Step.RESUME, "");
            } catch (ContentStoreException e) {
                throw HttpErrors.busy("done, except on " + e.getMessage() + ". Repeat it when that node runs");
            }
            return null;
        });
    }

    @Override
    public CompletionStage<Sweep> sweep(int part) {
        return command(() -> {
            if (isMoving()) {
                throw HttpErrors.busy("chunks are still moving to the bucket");
            }
            if (part == 0 && log.isOpen()) {
                // Deadlines pass only with log entries.
                log.apply(new ContentChange.Collect(List.of()));
            }
            return isActive()
                    ? sweep.compare(chunks.requireBucket(), part, new AsLeader(holdings))
                    : chunks.sweep(part, new AsLeader(holdings));
        });
    }

    /** Garbage stays garbage, so any node may delete it. */
    private record AsLeader(ContentStore.Holdings node) implements ContentStore.Holdings {
        @Override
        public boolean holds(Chunk chunk) {
            return node.holds(chunk);
        }

        @Override
        public List<Chunk> held(Chunk after, int chunksMax) {
            return node.held(after, chunksMax);
        }

        @Override
        public boolean isGarbage(Chunk chunk) {
            return node.isGarbage(chunk);
        }

        @Override
        public boolean leads() {
            return true;
        }
    }

    private <T> CompletionStage<T> command(Callable<T> work) {
        CompletableFuture<T> done = new CompletableFuture<>();
        commands.execute(() -> {
            try {
                done.complete(work.call());
            } catch (Exception e) {
                done.completeExceptionally(e);
            }
        });
        return done;
    }

    @Override
    public CompletionStage<SpaceStatus> status() {
        if (chunks.logged().isEmpty()) {
            return counted.get();
        }
        return counted.get().thenCombine(peers.left(), (status, all) -> {
            all.put(config.node(), mover.left());
            SortedMap<Integer, Long> bytes = new TreeMap<>();
            all.forEach((node, left) -> bytes.put(node, left.chunks() < 0 ? -1 : left.bytes()));
            return status.with(bytes);
        });
    }

    List<String> alarms() {
        return alarm.isEmpty() ? mover.alarms() : List.of(alarm);
    }

    void close() {
        commands.shutdownNow();
    }
}
