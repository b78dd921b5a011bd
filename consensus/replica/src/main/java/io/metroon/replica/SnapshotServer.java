package io.metroon.replica;

import io.metroon.replica.snapshot.SnapshotManifest;
import io.metroon.replica.snapshot.SnapshotMessage;
import io.metroon.replica.snapshot.SnapshotStore;
import io.metroon.replica.snapshot.SnapshotStore.Snapshot;
import io.metroon.replica.snapshot.StreamedSnapshot;
import io.metroon.replica.transport.Envelope.Body;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Answers peers that fetch a snapshot. Unless the store has one, the chunks are made from a state as they are asked for. Their manifest
 * takes a pass over the state, which lasts minutes for a large one; meanwhile the peer is told to wait. On the loop; disk work runs on
 * the snapshot lane.
 *
 * <p>A state that this node alone vouches for after a failed command is withheld, since its copy would confirm it against a member that
 * applied the command. Only the manifest is withheld: the peer checks each chunk against one.
 */
final class SnapshotServer {
    /** Less than a fetch waits before it asks another node. */
    private static final int BUSY_TICKS = 40;

    /** A fetch asks each member again within this time. */
    private static final long ASKS_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** After an empty answer, the peer asks another node. */
    private static final byte[] NOTHING = {};

    private final ReplicaLoop<?> loop;
    private final Snapshots<?> snapshots;
    private final Applier<?> applier;
    private final SnapshotStore store;
    private final Environment environment;
    private final Observer observer;

    /** How many requests of each peer are not answered yet. */
    private final Map<Integer, Integer> open = new TreeMap<>();

    /** The state that each peer fetches; on the snapshot lane. */
    private final Map<Integer, Offer> offers = new TreeMap<>();

    /** When each peer was last refused because of a doubt, by the monotonic clock; on the snapshot lane. */
    private final Map<Integer, Long> refused = new TreeMap<>();

    private int ticksSinceAnswer;

    private final class Offer {
        final Applier.Content content;
        final StreamedSnapshot chunks;
        private byte[] manifest = NOTHING;

        Offer(Applier.Content content) {
            this.content = content;
            chunks = new StreamedSnapshot(content::open);
        }

        byte[] manifest() throws IOException {
            if (manifest.length == 0) {
                manifest = new SnapshotManifest(
                                loop.meta().identity().cluster(),
                                content.slot(),
                                content.runningHash(),
                                content.epoch(),
                                chunks.describe())
                        .encode();
            }
            return manifest;
        }

        void close() {
            environment.applyLane().execute(content.state()::close);
        }
    }

    private interface Read {
        byte[] bytes() throws IOException;
    }

    SnapshotServer(
            ReplicaLoop<?> loop,
            Snapshots<?> snapshots,
            Applier<?> applier,
            SnapshotStore store,
            Environment environment,
            Observer observer) {
        this.loop = loop;
        this.snapshots = snapshots;
        this.applier = applier;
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
            byte[] manifest = manifest(peer, slot);
            if (manifest.length > 0 || loop.applied() < Math.max(1, slot)) {
                answer(peer, new SnapshotMessage.ManifestReply(slot, manifest));
                return;
            }
            // A peer with a damaged state asks for one whether or not a snapshot was ever due.
            environment.applyLane().execute(() -> {
                Optional<Applier.Content> now =
                        snapshots.isUnfit() || !applier.hasState() ? Optional.empty() : Optional.of(applier.freeze());
                environment.snapshotLane().execute(() -> {
                    boolean withheld =
                            now.filter(content -> !mayGive(content.slot())).isPresent();
                    now.ifPresent(content -> offerUnlessOffered(peer, slot, content));
                    answer(peer, new SnapshotMessage.ManifestReply(slot, manifest(peer, slot)));
                    if (withheld) {
                        refused.put(peer, environment.clock().monotonicNanos());
                    }
                });
            });
        });
    }

    /** A repeated request must not replace the state whose manifest the peer already has. */
    private void offerUnlessOffered(int peer, long from, Applier.Content content) {
        Offer offer = new Offer(content);
        Offer known = offers.get(peer);
        if (!mayGive(content.slot())
                || (known != null && known.content.slot() >= from && mayGive(known.content.slot()))) {
            offer.close();
        } else {
            replace(peer, offer);
        }
    }

    /** A member that had another state may have applied the failed command. Its copy would confirm the loss of that change. */
    private boolean mayGive(long slot) {
        NodeHealth<?> health = loop.health();
        return !health.isAloneInDoubt(slot) || (!health.isContradicted() && isLastState());
    }

    /** Whether all other members ask for a state in vain. None can then contradict this node, and the doubt can't end without them. */
    private boolean isLastState() {
        int self = loop.meta().identity().node();
        long now = environment.clock().monotonicNanos();
        refused.values().removeIf(nanos -> now - nanos > ASKS_AGAIN_NANOS);
        return loop.epoch().members().stream()
                .allMatch(member -> member.node() == self || refused.containsKey(member.node()));
    }

    private Offer replace(int peer, Offer offer) {
        Optional.ofNullable(offers.put(peer, offer)).ifPresent(Offer::close);
        return offer;
    }

    private byte[] manifest(int peer, long slot) {
        LongPredicate fits = at -> at >= slot && mayGive(at);
        return store.newestFirst().stream()
                .filter(snapshot -> fits.test(snapshot.slot()))
                .findFirst()
                .map(snapshot -> snapshot.manifest().encode())
                .orElseGet(() -> ofState(() -> {
                    Offer offer = offer(peer, fits);
                    return offer == null ? NOTHING : offer.manifest();
                }));
    }

    void on(int peer, SnapshotMessage.ChunkRequest request) {
        open.merge(peer, 1, Integer::sum);
        environment
                .snapshotLane()
                .execute(() -> answer(
                        peer,
                        new SnapshotMessage.ChunkReply(
                                request.slot(), request.chunk(), chunk(peer, request.slot(), request.chunk()))));
    }

    private byte[] chunk(int peer, long slot, int number) {
        Optional<Snapshot> stored = store.at(slot);
        if (stored.isEmpty()) {
            return ofState(() -> {
                Offer offer = offer(peer, at -> at == slot);
                return offer == null ? NOTHING : offer.chunks.chunk(number);
            });
        }
        try {
            return number >= 0 && number < stored.get().manifest().chunks().size()
                    ? stored.get().chunk(number)
                    : NOTHING;
        } catch (IOException e) {
            observer.onDamagedChunk(slot, number);
            return NOTHING;
        }
    }

    /** The state at one of these slots that the peer already fetches, or else the newest kept one. */
    private @Nullable Offer offer(int peer, LongPredicate slots) throws IOException {
        Offer known = offers.get(peer);
        if (known != null && slots.test(known.content.slot())) {
            return known;
        }
        return applier.kept().stream()
                .filter(kept -> slots.test(kept.slot()))
                .findFirst()
                .map(kept -> replace(peer, new Offer(kept)))
                .orElse(null);
    }

    private byte[] ofState(Read read) {
        try {
            return snapshots.isUnfit() ? NOTHING : read.bytes();
        } catch (UncheckedIOException unreadable) {
            loop.health().damaged(String.valueOf(unreadable.getMessage()));
        } catch (IOException e) {
            observer.onSnapshotFailed(e);
        }
        return NOTHING;
    }

    /** Lets go of the offered states, because nobody asks for them or they may be wrong; on any lane. */
    void withdraw() {
        // Through the apply lane, so that a state that is being frozen goes too.
        environment
                .applyLane()
                .execute(() -> environment.snapshotLane().execute(() -> {
                    offers.values().forEach(Offer::close);
                    offers.clear();
                }));
    }
}
