package io.metroon.replica;

import io.metroon.consensus.Input;
import io.metroon.replica.snapshot.SnapshotMessage;
import io.metroon.replica.snapshot.SnapshotStore;
import io.metroon.replica.snapshot.SnapshotStore.Snapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Takes snapshots when they are due, and removes the log and the snapshots that they replace. {@link SnapshotServer} sends them to
 * peers, and {@link StateTransfer} fetches one.
 */
final class Snapshots<R> {
    /** The newest snapshot, and the one before it in case the newest is damaged. The log starts at the older one. */
    private static final int KEPT = 2;
    /** Ticks for which all snapshots are kept after a peer requested one. */
    private static final int SERVED_TICKS = 1_000;

    /** The same while that peer may go on. Perhaps no other node has that state, but holding it takes disk space. */
    private static final int STALLED_TICKS = 60_000;

    private final ReplicaLoop<R> loop;
    private final SnapshotStore store;
    private final Applier<R> applier;
    private final Environment environment;
    private final Observer observer;
    private final LogWriter log;
    private final ReplicaSettings settings;
    private final SnapshotServer server;
    private final LogRetention retention = new LogRetention();

    /** The slots of which peers have requested chunks, since the states were last withdrawn. */
    private final Set<Long> fetchedSlots = new HashSet<>();

    private final AtomicBoolean taking = new AtomicBoolean();
    private volatile long newestSlot;
    /** The log has all entries after this slot. */
    private final AtomicLong logBeginsAfter;

    /** The newest snapshot that came from a peer. Once its state is kept, no snapshot up to it is needed. */
    private final AtomicLong transferred = new AtomicLong();

    /** The slot of the last {@link #checkpoint}, and of the one before. No older state is kept. */
    private volatile long checkpointed;

    private volatile long keptFrom;
    private volatile boolean served;
    private volatile String failure = "";
    private final AtomicLong ticks = new AtomicLong();
    private volatile long servedAt = Long.MIN_VALUE / 2;

    Snapshots(
            ReplicaLoop<R> loop,
            SnapshotStore store,
            long newest,
            Applier<R> applier,
            LogWriter log,
            ReplicaSettings settings,
            Environment environment,
            Observer observer) {
        this.loop = loop;
        this.store = store;
        this.applier = applier;
        this.log = log;
        this.environment = environment;
        this.observer = observer;
        this.newestSlot = Math.max(newest, store.newest().map(Snapshot::slot).orElse(0L));
        this.settings = settings;
        logBeginsAfter = new AtomicLong(newest);
        server = new SnapshotServer(loop, this, applier, store, environment, observer);
    }

    long newestSlot() {
        return newestSlot;
    }

    /** Why the last snapshot could not be written; empty if it was. */
    String failure() {
        return failure;
    }

    /** The log has all entries after this slot; on any lane. */
    long logBeginsAfter() {
        return logBeginsAfter.get();
    }

    void tick(int count) {
        long now = ticks.addAndGet(count);
        server.tick(count);
        if (server.isBusy()) {
            servedAt = now;
        } else if (served && now - servedAt >= SERVED_TICKS && !hasStalledFetch(now)) {
            served = false;
            fetchedSlots.clear();
            server.withdraw();
            environment.snapshotLane().execute(this::tidy);
        }
    }

    private boolean hasStalledFetch(long now) {
        return now - servedAt < STALLED_TICKS && retention.isAnyNeeded(fetchedSlots, now);
    }

    // ---- taking ----

    /** Takes a snapshot that is due at the slot just applied, unless one is still being written; on the apply lane. */
    void take() {
        // A wrong state must not be saved.
        if (!isUnfit() && !keep() && taking.compareAndSet(false, true)) {
            write(applier.freeze(), snapshot -> taking.set(false), failure -> taking.set(false));
        }
    }

    /** Keeps the state at the slot just applied, if the state machine can; on the apply lane. */
    private boolean keep() {
        long slot = applier.slot();
        Optional<CompletableFuture<Void>> kept = applier.keep();
        kept.ifPresent(durable -> {
            CompletableFuture<?> unused =
                    durable.thenRun(() -> environment.snapshotLane().execute(() -> kept(slot)));
        });
        return kept.isPresent();
    }

    private void kept(long slot) {
        failure = "";
        observer.onSnapshot(slot);
        tidy();
    }

    private void tidy() {
        try {
            compact();
        } catch (IOException e) {
            notWritten(e);
        } catch (UncheckedIOException e) {
            notWritten(new IOException(e.getMessage(), e));
        }
    }

    /** See {@link Replica#checkpoint}. */
    CompletableFuture<Void> checkpoint() {
        // Not on the apply lane, which may be waiting for the space that this frees.
        keptFrom = Math.max(keptFrom, checkpointed == 0 ? newestSlot : checkpointed);
        environment.snapshotLane().execute(this::tidy);
        CompletableFuture<Void> done = new CompletableFuture<>();
        environment.applyLane().execute(() -> {
            long slot = applier.slot();
            Optional<CompletableFuture<Void>> kept =
                    isUnfit() || slot == 0 || !applier.hasState() ? Optional.empty() : applier.keep();
            CompletableFuture<?> unused = kept.orElse(CompletableFuture.failedFuture(
                            new ReplicaException(ReplicaException.Kind.UNAVAILABLE, "this node has no state to keep")))
                    .whenComplete((durable, failed) -> {
                        if (failed == null) {
                            checkpointed = slot;
                            done.complete(null);
                        } else {
                            done.completeExceptionally(failed);
                        }
                    });
        });
        return done;
    }

    /** Whether the state must not be saved or sent; on any lane. */
    boolean isUnfit() {
        return loop.isQuarantined() || loop.hasFailed() || loop.health().isDamaged();
    }

    /** The state machine has loaded the snapshot of a peer; on the apply lane. */
    void loaded(long slot, boolean behindGap) {
        transferred.accumulateAndGet(slot, Math::max);
        newestSlot = Math.max(newestSlot, slot);
        if (behindGap) {
            logBeginsAfter.accumulateAndGet(slot, Math::max);
            // No log leads on from them.
            applier.retain(kept -> kept >= slot);
        }
        keep();
    }

    /** Takes a snapshot at the last applied slot; the result is pinned. */
    CompletableFuture<Snapshot> takeNow() {
        CompletableFuture<Snapshot> taken = new CompletableFuture<>();
        environment.applyLane().execute(() -> {
            if (isUnfit()) {
                taken.completeExceptionally(new ReplicaException(
                        ReplicaException.Kind.UNAVAILABLE, "the state of this node is wrong and is being rebuilt"));
            } else if (applier.doubtedFrom() <= applier.slot()) {
                taken.completeExceptionally(new ReplicaException(
                        ReplicaException.Kind.UNAVAILABLE,
                        "the state of this node is in doubt after a failed command; ask another node"));
            } else if (applier.epoch().startsAfter() > applier.slot()) {
                taken.completeExceptionally(new ReplicaException(
                        ReplicaException.Kind.UNAVAILABLE, "this node has not caught up with the cluster yet"));
            } else {
                // Else the next start would have to read the snapshot, since no state would be as new.
                keep();
                write(applier.freeze(), snapshot -> taken.complete(snapshot.pin()), taken::completeExceptionally);
            }
        });
        return taken;
    }

    private void write(Applier.Content content, Consumer<Snapshot> written, Consumer<IOException> failed) {
        environment.snapshotLane().execute(() -> {
            try {
                Snapshot snapshot = write(content);
                failure = "";
                observer.onSnapshot(snapshot.slot());
                written.accept(snapshot);
                tidy();
            } catch (IOException e) {
                notWritten(e);
                failed.accept(e);
            } finally {
                environment.applyLane().execute(content.state()::close);
            }
        });
    }

    private Snapshot write(Applier.Content content) throws IOException {
        try {
            return store.write(content.slot(), content.runningHash(), content.epoch(), content::writeTo);
        } catch (UncheckedIOException unreadable) {
            loop.health().damaged(String.valueOf(unreadable.getMessage()));
            throw unreadable.getCause();
        }
    }

    /** Removes old snapshots, and the log up to the older of the remaining ones; on the snapshot lane. */
    private void compact() throws IOException {
        if (loop.health().rebuilder().awaitsPeer()) {
            return; // the kept states can't replace anything
        }
        TreeSet<Long> slots = new TreeSet<>(Comparator.reverseOrder());
        applier.kept().forEach(kept -> slots.add(kept.slot()));
        long newestKept = slots.isEmpty() ? 0 : slots.first();
        // Once the state machine keeps enough states, those written for backups aren't needed.
        boolean enough = slots.size() >= KEPT || (keptFrom > 0 && newestKept >= keptFrom);
        long keptUpTo = enough ? newestKept : Math.min(newestKept, transferred.get());
        if (!served) {
            store.retain(KEPT, keptUpTo);
        }
        if (!enough) {
            store.newestFirst().stream()
                    .map(Snapshot::slot)
                    .filter(slot -> slot > keptUpTo)
                    .forEach(slots::add);
        }
        if (slots.isEmpty()) {
            return;
        }
        newestSlot = slots.first();
        long oldest =
                Math.max(slots.stream().skip(KEPT - 1).findFirst().orElse(0L), newestKept >= keptFrom ? keptFrom : 0);
        if (oldest > 0) {
            long cut = Math.min(oldest, neededAfter());
            logBeginsAfter.accumulateAndGet(cut, Math::max);
            log.release(cut);
            loop.post(() -> loop.step(new Input.Compacted(cut)));
            // Last, since it needs a little space, which on a full disk only the log can give.
            applier.retain(slot -> slot >= oldest);
        }
    }

    private long neededAfter() throws IOException {
        long needed = retention.neededAfter(ticks.get());
        long logBytes = (long) log.segments() * settings.log().segmentBytes();
        return needed == Long.MAX_VALUE || LogRetention.mayGrow(logBytes, store.freeBytes(), settings.headroomBytes())
                ? needed
                : Long.MAX_VALUE;
    }

    /** A failed snapshot doesn't stop the node: the log is kept until a later one is written. */
    void notWritten(IOException e) {
        failure = "the last snapshot could not be written, so the log grows until the next one is: " + e.getMessage();
        observer.onSnapshotFailed(e);
    }

    void notReceived(IOException e) {
        failure = "the state of another node could not be stored, which needs room beside this node's own: "
                + e.getMessage();
        observer.onSnapshotFailed(e);
    }

    // ---- for peers ----

    /** A peer reports after which slot it needs the log; 0 if it needs none. */
    void heard(int peer, long needsLogAfter) {
        // Earlier releases report 0 also while they fetch.
        if (needsLogAfter > 0 || ticks.get() - servedAt >= SERVED_TICKS) {
            retention.needed(peer, needsLogAfter, ticks.get());
        }
    }

    /** Answers a peer that fetches a snapshot; ignores other messages. */
    void serve(int peer, SnapshotMessage message) {
        if (message instanceof SnapshotMessage.ManifestRequest request) {
            serving(peer, request.slot());
            server.on(peer, request);
        } else if (message instanceof SnapshotMessage.ChunkRequest request) {
            serving(peer, request.slot());
            fetchedSlots.add(request.slot());
            server.on(peer, request);
        }
    }

    private void serving(int peer, long slot) {
        served = true;
        servedAt = ticks.get();
        if (loop.epoch().member(peer).isPresent()) {
            retention.needed(peer, slot, servedAt);
        }
    }

    /** The states that peers are fetching may be wrong or damaged. */
    void withdraw() {
        server.withdraw();
    }
}
