package io.metroon.replica;

import io.metroon.replica.snapshot.SnapshotMessage;
import io.metroon.replica.snapshot.SnapshotStore;
import io.metroon.replica.snapshot.SnapshotStore.Snapshot;
import io.metroon.replica.transport.Envelope.Body;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Answers peers that fetch a snapshot. It may have to be written first, which takes minutes for a large state; meanwhile the peer is
 * told to wait. On the loop; disk work runs on the snapshot lane.
 */
final class SnapshotServer {
    /** Less than a fetch waits before it asks another node. */
    private static final int BUSY_TICKS = 40;

    private final ReplicaLoop<?> loop;
    private final Snapshots<?> snapshots;
    private final SnapshotStore store;
    private final Environment environment;
    private final Observer observer;

    /** How many requests of each peer are not answered yet. */
    private final Map<Integer, Integer> open = new TreeMap<>();

    private int ticksSinceAnswer;

    SnapshotServer(
            ReplicaLoop<?> loop,
            Snapshots<?> snapshots,
            SnapshotStore store,
            Environment environment,
            Observer observer) {
        this.loop = loop;
        this.snapshots = snapshots;
        this.store = store;
        this.environment = environment;
        this.observer = observer;
    }

    boolean isBusy() {
        return !open.isEmpty();
    }

    void tick(int count) {
        ticksSinceAnswer = isBusy() ? ticksSinceAnswer + count : 0;
        if (ticksSinceAnswer >= BUSY_TICKS) {
            ticksSinceAnswer = 0;
            open.keySet().forEach(peer -> loop.send(peer, new Body.Snapshot(new SnapshotMessage.Busy())));
        }
    }

    private void answer(int peer, SnapshotMessage message) {
        loop.post(() -> {
            ticksSinceAnswer = 0;
            open.computeIfPresent(peer, (node, count) -> count == 1 ? null : count - 1);
            loop.send(peer, new Body.Snapshot(message));
        });
    }

    void on(int peer, SnapshotMessage.ManifestRequest request) {
        open.merge(peer, 1, Integer::sum);
        long slot = request.slot();
        environment.snapshotLane().execute(() -> {
            Optional<Snapshot> found = store.newest()
                    .filter(snapshot -> snapshot.slot() >= slot)
                    .or(() -> snapshots.writeKept(slot, Long.MAX_VALUE));
            if (found.isPresent() || loop.applied() < Math.max(1, slot)) {
                answer(peer, manifest(slot, found));
                return;
            }
            // A peer with a damaged state asks for one whether or not a snapshot was ever due.
            CompletableFuture<?> unused = snapshots.takeForPeer().whenComplete((taken, failure) -> {
                Optional<Snapshot> made = Optional.ofNullable(taken);
                answer(peer, manifest(slot, made));
                made.ifPresent(Snapshot::unpin);
            });
        });
    }

    private static SnapshotMessage manifest(long slot, Optional<Snapshot> of) {
        return new SnapshotMessage.ManifestReply(
                slot, of.map(snapshot -> snapshot.manifest().encode()).orElse(new byte[0]));
    }

    void on(int peer, SnapshotMessage.ChunkRequest request) {
        open.merge(peer, 1, Integer::sum);
        environment
                .snapshotLane()
                .execute(() ->
                        answer(peer, new SnapshotMessage.ChunkReply(request.slot(), request.chunk(), chunk(request))));
    }

    private byte[] chunk(SnapshotMessage.ChunkRequest request) {
        try {
            var snapshot = store.at(request.slot()).or(() -> snapshots.writeKept(request.slot(), request.slot()));
            if (snapshot.isPresent()
                    && request.chunk() >= 0
                    && request.chunk() < snapshot.get().manifest().chunks().size()) {
                return snapshot.get().chunk(request.chunk());
            }
        } catch (IOException e) {
            // Damaged: after an empty answer, the peer asks another node.
            observer.onDamagedChunk(request.slot(), request.chunk());
        }
        return new byte[0];
    }
}
