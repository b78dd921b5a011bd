package io.metroon.replica;

import io.metroon.consensus.Input;
import io.metroon.consensus.epoch.Member;
import io.metroon.replica.snapshot.SnapshotFetch;
import io.metroon.replica.snapshot.SnapshotMessage;
import io.metroon.replica.snapshot.SnapshotStore;
import io.metroon.replica.snapshot.SnapshotStore.Snapshot;
import io.metroon.replica.transport.Envelope.Body;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Takes snapshots when they are due, removes the log that they replace, sends them to peers, and installs those fetched from a peer.
 */
final class Snapshots<R> {
    /** The newest snapshot, and the one before it in case the newest is damaged. The log starts at the older one. */
    private static final int KEPT = 2;
    /** Ticks for which all snapshots are kept after a peer requested one. */
    private static final int SERVED_TICKS = 1_000;

    private final ReplicaLoop<R> loop;
    private final SnapshotStore store;
    private final Applier<R> applier;
    private final Environment environment;
    private final Observer observer;
    private final LogWriter log;
    private final SnapshotFetch fetch;
    private final AtomicBoolean taking = new AtomicBoolean();
    private volatile long newestSlot;
    private volatile double fetched = -1;
    private volatile String failure = "";
    private final AtomicLong ticks = new AtomicLong();
    private volatile long servedAt = Long.MIN_VALUE / 2;

    Snapshots(
            ReplicaLoop<R> loop,
            SnapshotStore store,
            long newest,
            Applier<R> applier,
            LogWriter log,
            Environment environment,
            Observer observer) {
        this.loop = loop;
        this.store = store;
        this.applier = applier;
        this.log = log;
        this.environment = environment;
        this.observer = observer;
        this.newestSlot = Math.max(newest, store.newest().map(Snapshot::slot).orElse(0L));
        fetch = new SnapshotFetch(
                store,
                loop::post,
                environment.snapshotLane(),
                this::peers,
                (peer, message) -> loop.send(peer, new Body.Snapshot(message)),
                new SnapshotFetch.Listener() {
                    @Override
                    public void fetched(Snapshot snapshot) {
                        install(snapshot);
                    }

                    @Override
                    public void moved(long slot, int from, int to) {
                        observer.onFetchMoved(slot, from, to);
                    }

                    @Override
                    public void failed(long slot) {
                        loop.step(new Input.SnapshotFailed(slot));
                    }

                    @Override
                    public void broken(IOException e) {
                        // If this node took a newer snapshot meanwhile, the fetched chunks were
                        // deleted: that is no failure.
                        if (!(e instanceof NoSuchFileException)) {
                            notWritten(e);
                        }
                        loop.step(new Input.SnapshotFailed(0));
                    }
                });
    }

    private List<Integer> peers() {
        int self = loop.meta().identity().node();
        return loop.epoch().members().stream()
                .map(Member::node)
                .filter(node -> node != self)
                .toList();
    }

    long newestSlot() {
        return newestSlot;
    }

    /** Why the last snapshot could not be written; empty if it was. */
    String failure() {
        return failure;
    }

    double fetched() {
        return fetched;
    }

    void tick(int count) {
        ticks.addAndGet(count);
        fetch.tick();
        fetched = fetch.fetched();
    }

    // ---- taking ----

    /** Takes a snapshot that is due at the slot just applied, unless one is still being written; on the apply lane. */
    void take() {
        // A wrong state must not be saved.
        if (!loop.isQuarantined() && !keep() && taking.compareAndSet(false, true)) {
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
        try {
            compact();
        } catch (IOException e) {
            notWritten(e);
        }
    }

    /** Takes a snapshot at the last applied slot; the result is pinned. */
    CompletableFuture<Snapshot> takeNow() {
        CompletableFuture<Snapshot> taken = new CompletableFuture<>();
        environment.applyLane().execute(() -> {
            if (loop.isQuarantined()) {
                taken.completeExceptionally(new ReplicaException(
                        ReplicaException.Kind.UNAVAILABLE, "the state of this node is wrong and is being rebuilt"));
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
                Snapshot snapshot =
                        store.write(content.slot(), content.runningHash(), content.epoch(), content::writeTo);
                failure = "";
                observer.onSnapshot(snapshot.slot());
                written.accept(snapshot);
                compact();
            } catch (IOException e) {
                notWritten(e);
                failed.accept(e);
            } finally {
                environment.applyLane().execute(content.state()::close);
            }
        });
    }

    /** Removes old snapshots, and the log up to the older of the remaining ones; on the snapshot lane. */
    private void compact() throws IOException {
        TreeSet<Long> slots = new TreeSet<>(Comparator.reverseOrder());
        applier.kept().forEach(kept -> slots.add(kept.slot()));
        // Once the state machine keeps enough states, those written for peers and backups aren't needed.
        long keptUpTo = slots.size() < KEPT ? 0 : slots.first();
        if (ticks.get() - servedAt >= SERVED_TICKS) {
            store.retain(KEPT, keptUpTo);
        }
        if (keptUpTo == 0) {
            store.newestFirst().forEach(snapshot -> slots.add(snapshot.slot()));
        }
        newestSlot = slots.first();
        if (slots.size() >= KEPT) {
            long oldest = slots.stream().skip(KEPT - 1).findFirst().orElseThrow();
            applier.retain(slot -> slot >= oldest);
            log.release(oldest);
            loop.post(() -> loop.step(new Input.Compacted(oldest)));
        }
    }

    /** A failed snapshot doesn't stop the node: the log is kept until a later one is written. */
    private void notWritten(IOException e) {
        failure = "the last snapshot could not be written, so the log grows until the next one is: " + e.getMessage();
        observer.onSnapshotFailed(e);
    }

    // ---- moving ----

    void fetch(int from, long slot) {
        fetch.start(from, slot);
    }

    void receive(int from, SnapshotMessage message) {
        if (message instanceof SnapshotMessage.ManifestReply reply) {
            fetch.onManifest(reply, loop.meta().identity().cluster());
        } else if (message instanceof SnapshotMessage.ChunkReply reply) {
            fetch.onChunk(from, reply);
        } else if (message instanceof SnapshotMessage.ManifestRequest request) {
            serve(from, () -> manifestFor(request));
        } else if (message instanceof SnapshotMessage.ChunkRequest request) {
            serve(from, () -> chunkFor(request));
        }
    }

    private interface Answer {
        SnapshotMessage read();
    }

    private void serve(int peer, Answer answer) {
        servedAt = ticks.get();
        environment.snapshotLane().execute(() -> {
            SnapshotMessage message = answer.read();
            loop.post(() -> loop.send(peer, new Body.Snapshot(message)));
        });
    }

    private SnapshotMessage manifestFor(SnapshotMessage.ManifestRequest request) {
        byte[] encoded = store.newest()
                .filter(snapshot -> snapshot.slot() >= request.slot())
                .or(() -> written(request.slot(), Long.MAX_VALUE))
                .map(snapshot -> snapshot.manifest().encode())
                .orElse(new byte[0]);
        return new SnapshotMessage.ManifestReply(request.slot(), encoded);
    }

    /** Writes the newest state between two slots that the state machine keeps. Meanwhile the peer may ask another node. */
    private Optional<Snapshot> written(long from, long to) {
        try {
            for (Applier.Content kept : applier.kept()) {
                if (from <= kept.slot() && kept.slot() <= to) {
                    return Optional.of(store.write(kept.slot(), kept.runningHash(), kept.epoch(), kept::writeTo));
                }
            }
        } catch (IOException e) {
            notWritten(e);
        }
        return Optional.empty();
    }

    private SnapshotMessage chunkFor(SnapshotMessage.ChunkRequest request) {
        byte[] bytes = new byte[0];
        try {
            var snapshot = store.at(request.slot()).or(() -> written(request.slot(), request.slot()));
            if (snapshot.isPresent()
                    && request.chunk() >= 0
                    && request.chunk() < snapshot.get().manifest().chunks().size()) {
                bytes = snapshot.get().chunk(request.chunk());
            }
        } catch (IOException e) {
            // Damaged: after an empty answer, the peer asks another node.
            observer.onDamagedChunk(request.slot(), request.chunk());
        }
        return new SnapshotMessage.ChunkReply(request.slot(), request.chunk(), bytes);
    }

    // ---- installing ----

    private void install(Snapshot snapshot) {
        newestSlot = Math.max(newestSlot, snapshot.slot());
        environment.applyLane().execute(() -> {
            var manifest = snapshot.manifest();
            try (InputStream content = snapshot.openStream()) {
                if (snapshot.slot() > applier.slot()) {
                    applier.load(manifest, content);
                    log.jump(snapshot.slot());
                }
                loop.post(() -> loop.installed(
                        snapshot.slot(),
                        new Input.SnapshotInstalled(snapshot.slot(), manifest.runningHash(), manifest.epoch())));
            } catch (IOException | RuntimeException e) {
                loop.fail("a fetched snapshot can't be loaded", e);
            }
        });
    }
}
