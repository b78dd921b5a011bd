package io.metroon.node.content;

import io.metroon.content.BucketSweep;
import io.metroon.content.ContentStore.Sweep;
import io.metroon.content.ContentStoreException;
import io.metroon.content.SharedStore;
import io.metroon.content.Transfers;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.namespace.Feature;
import io.metroon.namespace.model.ContentChange;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Keyring;
import io.metroon.namespace.model.RefusedException;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.content.BucketPeers.Step;
import io.metroon.node.encryption.KeyFiles;
import io.metroon.node.status.SpaceStatus;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Begins the use of a bucket, runs its maintenance, and takes the operator's commands. Thread-safe. */
final class BucketControl implements SpaceAdmin {
    private static final int COMMANDS_MAX = 64;
    private static final String PINNED = "its node.yaml names the present endpoint, and it would go on using that";

    /** An attempt to change the endpoint lists the whole bucket. */
    private static final long UPDATE_PAUSE_NANOS_MAX = TimeUnit.HOURS.toNanos(1);

    private final OwnReplica replica;
    private final NodeChunks chunks;
    private final ContentLog log;
    private final BucketPeers peers;
    private final NodeHoldings holdings;
    private final long sweepNanos;
    private final Supplier<CompletionStage<SpaceStatus>> counted;
    private final Mover mover;
    private final FormerEndpoint former;
    private final LockedContent locked;
    private final S3SecretCheck secrets;
    private final BucketSweep sweep;
    private final OwnEndpoint ownEndpoint;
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
    private volatile String parametersAlarm = "";
    private long nextRoundNanos = System.nanoTime();
    private long nextUpdateNanos = System.nanoTime();
    private long updatePauseNanos;

    BucketControl(
            OwnReplica replica,
            NodeChunks chunks,
            ContentLog log,
            BucketPeers peers,
            NodeHoldings holdings,
            Mover mover,
            FormerEndpoint former,
            LockedContent locked,
            S3SecretCheck secrets,
            long sweepMillis,
            NodeDirectory home,
            Supplier<CompletionStage<SpaceStatus>> counted) {
        this.replica = replica;
        this.chunks = chunks;
        this.log = log;
        this.peers = peers;
        this.holdings = holdings;
        this.mover = mover;
        this.former = former;
        this.locked = locked;
        this.secrets = secrets;
        this.counted = counted;
        sweepNanos = TimeUnit.MILLISECONDS.toNanos(sweepMillis);
        sweep = new BucketSweep(sweepMillis, System.currentTimeMillis());
        Consumer<String> warnings = LoggerFactory.getLogger(BucketControl.class)::warn;
        sweep.keepIn(home.missingInBucket(), warnings);
        sweep.encryptWith(chunks.keys(), home.missingInEncryptedBucket(), warnings);
        ownEndpoint = new OwnEndpoint(replica.node(), sweepMillis);
    }

    /** Moves chunks, and sends the requests that are due. For one thread. Blocks. */
    Optional<Sweep> round() throws IOException {
        if (!chunks.placement().logged().isEmpty()) {
            if (mover.isMoving() || System.nanoTime() - nextRoundNanos >= 0) {
                nextRoundNanos = System.nanoTime() + sweepNanos;
                mover.round();
            }
            endMove();
        }
        return Optional.of(sweep.round(chunks.requireBucket(), holdings, mover.isMoving(), System.currentTimeMillis()))
                .filter(found -> !found.equals(Sweep.NONE));
    }

    private void endMove() throws IOException {
        boolean moving = chunks.placement().kind() == Placement.Kind.MOVING;
        if (!log.has(Feature.AGREED_RETENTION)) {
            if (moving && mover.hasEnded()) {
                chunks.endMoveUnlogged();
            }
        } else if (replica.leads() && !chunks.isMoveLogged() && (!moving || mover.hasEnded())) {
            log.apply(new ContentChange.EndMove(replica.cluster()));
        }
        chunks.follow();
    }

    /** The chunks in use that sweeps have not found in the bucket. */
    long missing() {
        return sweep.missing();
    }

    /**
     * Lets the log name the bucket of this node, if the cluster was founded with it or a majority of the voters has it in its settings. For
     * one thread. Blocks.
     */
    void adopt() throws IOException {
        Placement now = chunks.follow();
        if (!log.has(Feature.DEAD_CHUNKS) || now.location().equals(now.logged())) {
            parametersAlarm = "";
            return;
        }
        if (now.logged().isEmpty()) {
            try {
                adoptFirst(now);
            } finally {
                chunks.adoptionTried();
            }
        } else {
            adoptParameters(now.location());
        }
    }

    private void adoptFirst(Placement now) throws IOException {
        String place = SharedStore.place(now.location());
        if (now.isOnDisks()) {
            // An earlier release can't be asked, and lets any node's settings count.
            if (log.has(Feature.AGREED_RETENTION) && !peers.agreeOn(now.location())) {
                alarm = "node.yaml names the bucket " + place
                        + ". The content stays on the disks until a majority of the voters names it, or \"metroon space move\" does";
                return;
            }
            try {
                requireUsableByAll(now.location());
            } catch (IOException e) {
                alarm = "the content stays on the disks until every member can use the bucket: " + e.getMessage();
                throw Transfers.failure(e);
            }
        }
        if (chunks.follow().logged().isEmpty()) {
            log.apply(new ContentChange.UseBucket(replica.cluster(), now.location(), false));
        }
        chunks.follow();
    }

    /** Later members and restores reach the bucket by the URL in the log. On any node, since the leader may have no settings. */
    private void adoptParameters(String location) throws IOException {
        if (log.has(Feature.AGREED_RETENTION) && System.nanoTime() - nextUpdateNanos >= 0) {
            nextUpdateNanos = System.nanoTime() + sweepNanos;
            if (!peers.agreeOn(location)) {
                parametersAlarm = "";
                ownEndpoint.compare(chunks.placement());
            } else {
                try {
                    requireUsableByAll(location);
                } catch (IOException e) {
                    parametersAlarm =
                            "this node uses the bucket's parameters of node.yaml, but the log can't take them up: "
                                    + e.getMessage();
                    updatePauseNanos = Math.min(Math.max(2 * updatePauseNanos, sweepNanos), UPDATE_PAUSE_NANOS_MAX);
                    nextUpdateNanos = System.nanoTime() + updatePauseNanos;
                    throw Transfers.failure(e);
                }
                updatePauseNanos = 0;
                log.apply(new ContentChange.UseBucket(replica.cluster(), location, true));
            }
        }
    }

    /** Takes a step for this node or for another. Blocks. */
    void take(Step step, String location) throws IOException {
        switch (step) {
            case AGREE -> {
                boolean first = chunks.placement().logged().isEmpty();
                if (first
                        ? !Placement.isSamePlace(chunks.configured(), location)
                        : !chunks.configured().equals(location)) {
                    throw new IOException("its settings differ");
                }
            }
            case AGREE_ON_RECIPIENTS -> {
                if (!KeyDuties.fingerprint(chunks.keys().configured()).equals(location)) {
                    throw new IOException("its recipients differ");
                }
            }
            case AGREE_ON_S3_SECRET -> secrets.requireSame(location);
            case TRY -> requireUsable(location);
            case LEAVE_ENDPOINT -> {
                if (pinsEndpointOf(location)) {
                    throw new IOException(PINNED);
                }
            }
            case END_COPY -> former.requireEnded();
            case FOLLOW -> {
                if (!replica.catchUp()) {
                    throw new ContentStoreException(
                            ContentStoreException.Kind.UNAVAILABLE, "this node can't reach a majority");
                }
                chunks.follow();
            }
            case RESUME -> {
                holdings.deleteRestoreMark();
                if (chunks.placement().isInBucket()) {
                    chunks.requireBucket().check();
                }
            }
        }
    }

    private void requireUsable(String location) throws IOException {
        Placement now = chunks.follow();
        if (!now.isOnDisks() && !Placement.isSamePlace(now.location(), location)) {
            String place = now.isInBucket() ? SharedStore.place(now.location()) : "the store of content.store";
            throw new IOException("the content is in " + place + ", and can't move from there"
                    + (now.isInBucket() && chunks.keys().encrypts() ? ". It is encrypted in that place" : ""));
        }
        former.requireEndedBefore(location);
        String own = Placement.isSamePlace(chunks.configured(), location) ? chunks.configured() : location;
        try (SharedStore tried =
                SharedStore.open(own, replica.cluster(), !now.logged().isEmpty())) {
            tried.check();
        }
    }

    private void requireUsableByAll(String location) throws IOException {
        requireUsable(location);
        peers.require(Step.TRY, location);
        String logged = chunks.placement().logged();
        // Another endpoint may have a part of a copy.
        if (Placement.changesEndpoint(logged, location)) {
            if (mover.isMoving()) {
                throw new IOException("the endpoint can't change while chunks move");
            }
            try (SharedStore other = SharedStore.open(location, replica.cluster(), true, chunks.keys())) {
                long lacking = holdings.lackingIn(other);
                if (lacking > 0) {
                    throw new IOException("the bucket at that endpoint lacks " + lacking + " chunks of files");
                }
            }
        }
    }

    /** Whether the log has this URL, as it is or as settings spell it. */
    private boolean isLogged(String location) {
        String logged = chunks.placement().logged();
        try (SharedStore named = SharedStore.open(location, "", true)) {
            return logged.equals(location) || logged.equals(named.location());
        } catch (IOException invalid) {
            return false;
        }
    }

    private boolean pinsEndpointOf(String location) {
        return Placement.isSamePlace(chunks.configured(), location)
                && !Placement.changesEndpoint(chunks.configured(), location);
    }

    /** A member whose settings name the endpoint would go on writing there. */
    private void requireFreeToLeave(String logged) throws IOException {
        List<String> pinned = new ArrayList<>(peers.refusals(Step.LEAVE_ENDPOINT, logged));
        if (pinsEndpointOf(logged)) {
            pinned.add(0, "node " + replica.node() + ": " + PINNED);
        }
        if (!pinned.isEmpty()) {
            throw new IOException(
                    String.join("; ", pinned) + ". Remove content.store and content.settings there first");
        }
    }

    @Override
    public CompletionStage<Void> move(String location) {
        return command(() -> {
            take(Step.FOLLOW, "");
            if (!log.has(Feature.DEAD_CHUNKS)) {
                throw HttpErrors.invalid(
                        "a move needs feature level " + Feature.DEAD_CHUNKS.level() + ": upgrade all nodes");
            }
            if (locked.isGuarded()) {
                if (isLogged(location)) {
                    // The caller only waits.
                    former.endPause();
                    return null;
                }
                throw locked.refusal("a move hands their content to whoever controls that bucket");
            }

            String logged = chunks.placement().logged();
            boolean leaves = Placement.changesEndpoint(logged, location) && Placement.isSamePlace(logged, location);
            try {
                if (leaves) {
                    requireFreeToLeave(logged);
                }
                requireUsableByAll(location);
                if (leaves) {
                    // That listing left out dead chunks, and files that were written meanwhile.
                    former.remember(logged);
                }
            } catch (IOException e) {
                throw HttpErrors.invalid("nothing was moved: " + e.getMessage());
            }
            log.apply(new ContentChange.UseBucket(replica.cluster(), location, !logged.isEmpty()));
            chunks.follow();
            try {
                peers.require(Step.FOLLOW, "");
            } catch (ContentStoreException late) {
                // It follows when it has applied the entry.
            }
            former.endPause();
            return null;
        });
    }

    /**
     * Unknown while chunks may be only at a former endpoint, so that a command at another node doesn't report the end. A node that has not
     * caught up moves nothing, so the others must not wait for it.
     */
    BucketPeers.Left left() {
        return former.isOpen() || !replica.hasCaughtUp() ? new BucketPeers.Left(-1, 0, true) : mover.left();
    }

    @Override
    public CompletionStage<Void> takeOver(boolean force) {
        return command(() -> {
            if (chunks.placement().isInBucket()) {
                take(Step.FOLLOW, "");
                if (locked.isGuarded()) {
                    throw locked.refusal("a take-over deletes what only another cluster in this bucket has");
                }
                requireKeysOf(chunks.requireBucket());
                takeOver(chunks.requireBucket(), force);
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
    public CompletionStage<Void> rotateKey() {
        return command(() -> {
            chunks.keys().rotate();
            return null;
        });
    }

    /** A restored cluster that has taken over encrypts the plain chunks with its own key. */
    private void requireKeysOf(SharedStore bucket) throws IOException {
        Keyring own = chunks.keys().keys().orElse(null);
        List<Long> ids = KeyFiles.of(bucket).ids();
        if (!ids.isEmpty()
                && (own == null
                        ? holdings.lackingIn(bucket) > 0
                        : own.plainChunks()
                                && ids.stream().allMatch(id -> own.find(id).isEmpty()))) {
            throw HttpErrors.invalid(
                    "another cluster has encrypted chunks of this one, with a key that this one lacks. Take a backup --without-content, and restore it with --identity");
        }
    }

    /** A cluster that was put out first joins again, which harms nobody and stops the other's deletions. */
    private static void takeOver(SharedStore bucket, boolean force) throws ContentStoreException {
        boolean wasOut = bucket.join();
        Map<String, Instant> alive = force ? Map.of() : bucket.othersAlive();
        if (!alive.isEmpty()) {
            throw new RefusedException(
                    ErrorCode.EBUSY,
                    (wasOut ? "this cluster shares the bucket again, but " : "") + "cluster "
                            + String.join(" and ", alive.keySet())
                            + " shows signs of life, and would lose its large files. Stop it first. If it has crashed, wait until "
                            + Collections.max(alive.values()).truncatedTo(ChronoUnit.SECONDS) + " or add --force");
        }
        bucket.takeOver();
    }

    @Override
    public CompletionStage<Sweep> sweep(int part) {
        return command(() -> {
            if (mover.isMoving()) {
                throw HttpErrors.busy("chunks are still moving to the bucket");
            }
            if (chunks.keys().hasPlainChunks()) {
                throw HttpErrors.busy("plain chunks are still moving to encrypted objects");
            }
            if (part == 0 && log.has(Feature.DEAD_CHUNKS)) {
                // Deadlines pass only with log entries.
                log.apply(new ContentChange.Collect(List.of()));
            }
            return chunks.placement().isInBucket()
                    ? sweep.compare(chunks.requireBucket(), part, holdings)
                    : chunks.sweep(part, BucketSweep.asLeader(holdings));
        });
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
        if (chunks.placement().logged().isEmpty()) {
            return counted.get();
        }
        return counted.get().thenCombine(peers.left(), (status, all) -> {
            all.put(replica.node(), left());
            // Empty disks are not the end yet.
            boolean encrypting =
                    status.encryption() != null && status.encryption().plainChunks();
            if ((mover.isMoving() || encrypting) && all.values().stream().allMatch(left -> left.chunks() == 0)) {
                all.put(replica.node(), BucketPeers.Left.UNKNOWN);
            }
            SortedMap<Integer, Long> bytes = new TreeMap<>();
            all.forEach((node, left) -> bytes.put(node, left.chunks() < 0 ? -1 : left.bytes()));
            return status.with(bytes);
        });
    }

    List<String> alarms() {
        Placement now = chunks.placement();
        return Stream.of(
                        List.of(now.isOnDisks() ? alarm : now.disagreement(), parametersAlarm),
                        ownEndpoint.alarms(now),
                        former.alarms(),
                        mover.alarms())
                .flatMap(List::stream)
                .filter(sentence -> !sentence.isEmpty())
                .toList();
    }

    void close() {
        commands.shutdownNow();
    }
}
