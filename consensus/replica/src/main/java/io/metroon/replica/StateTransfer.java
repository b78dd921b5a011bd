package io.metroon.replica;

import io.metroon.consensus.CoreView;
import io.metroon.consensus.Input;
import io.metroon.consensus.epoch.Member;
import io.metroon.replica.snapshot.FetchedState;
import io.metroon.replica.snapshot.SnapshotFetch;
import io.metroon.replica.snapshot.SnapshotMessage;
import io.metroon.replica.snapshot.SnapshotStore;
import io.metroon.replica.snapshot.StoredFetch;
import io.metroon.replica.snapshot.StreamedFetch;
import io.metroon.replica.transport.Envelope.Body;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;

/**
 * Brings the state of a peer to this node, because the log that it lacks was cut or because its own state is damaged: fetches a
 * snapshot, loads it, and catches up from the log behind it. Through all three steps the peers are told to keep that log. On the
 * loop, unless a method says otherwise.
 */
final class StateTransfer<R> implements SnapshotFetch.Listener {
    /** Ticks between two reports of progress, and between two attempts to replace a damaged state. */
    private static final int INTERVAL_TICKS = 500;

    /** The slots that a node which has caught up may still lack. */
    private static final int CAUGHT_UP_SLOTS = 64;

    private final ReplicaLoop<R> loop;
    private final Snapshots<R> snapshots;
    private final Applier<R> applier;
    private final SnapshotFetch.Target target;
    private final LogWriter log;
    private final Environment environment;
    private final Observer observer;
    private final SnapshotFetch fetch;

    private enum Step {
        NONE,
        FETCHING,
        LOADING,
        CATCHING_UP
    }

    private Step step = Step.NONE;
    private Step reported = Step.NONE;
    private long loadedSlot;
    private long ticks;
    private long reportAt;
    private long repairAt;
    private volatile double fetched = -1;
    private volatile String progress = "";

    StateTransfer(
            ReplicaLoop<R> loop,
            Snapshots<R> snapshots,
            SnapshotStore store,
            Applier<R> applier,
            LogWriter log,
            Environment environment,
            Observer observer) {
        this.loop = loop;
        this.snapshots = snapshots;
        this.applier = applier;
        this.log = log;
        this.environment = environment;
        this.observer = observer;
        target = applier.receives() ? new StreamedFetch(applier::receive) : new StoredFetch(store, applier::stored);
        fetch = new SnapshotFetch(
                target,
                loop::post,
                environment.snapshotLane(),
                this::peers,
                (peer, message) -> loop.send(peer, new Body.Snapshot(message)),
                this);
    }

    /** The node stops; on any thread. */
    void close() {
        target.close();
    }

    private List<Integer> peers() {
        int self = loop.meta().identity().node();
        return loop.epoch().members().stream()
                .map(Member::node)
                .filter(node -> node != self)
                .toList();
    }

    /** See {@link ReplicaStatus#fetch}; on any thread. */
    double fetchedPart() {
        return fetched;
    }

    /** A sentence for the operator; empty if there is no transfer. On any thread. */
    String progress() {
        return progress;
    }

    /** The slot after which this node needs the log of its peers; 0 if there is no transfer, or it pauses. */
    long needsLogAfter() {
        return switch (step) {
            case NONE -> 0;
            case FETCHING -> fetch.isPaused() ? 0 : fetch.slot();
            case LOADING, CATCHING_UP -> Math.max(loadedSlot, loop.applied());
        };
    }

    /** Fetches a snapshot at this slot or later. If one is on its way, the core hears of its end, and may ask again. */
    void begin(int offeredBy, long slot) {
        if (step != Step.LOADING) {
            step = Step.FETCHING;
            fetch.start(loop.health().supplier(offeredBy), slot);
        }
    }

    void receive(int from, SnapshotMessage message) {
        if (message instanceof SnapshotMessage.ManifestReply reply) {
            fetch.onManifest(reply, loop.meta().identity().cluster());
        } else if (message instanceof SnapshotMessage.ChunkReply reply) {
            fetch.onChunk(from, reply);
        } else if (message instanceof SnapshotMessage.Busy) {
            fetch.onBusy(from);
        }
    }

    /** A long frame of a peer is still arriving. */
    void receiving(int from) {
        fetch.onReceiving(from);
    }

    void tick(int count, CoreView view) {
        ticks += count;
        StateRebuilder<R> rebuilder = loop.health().rebuilder();
        if (rebuilder.awaitsPeer() && ticks >= repairAt && !peers().isEmpty()) {
            repairAt = ticks + INTERVAL_TICKS;
            begin(peers().get(0), Math.max(snapshots.logBeginsAfter(), rebuilder.wantedSlot()));
        }
        fetch.tick();
        fetched = fetch.fetched();
        long lacking = view.knownChosenUpTo() - loop.applied();
        if (step == Step.CATCHING_UP && lacking <= CAUGHT_UP_SLOTS) {
            step = Step.NONE;
        }
        report(lacking);
    }

    private void report(long lacking) {
        progress = switch (step) {
            case NONE -> "";
            case FETCHING -> "state transfer: this node " + fetch.progress();
            case LOADING -> "state transfer: this node loads the state at revision " + loadedSlot;
            case CATCHING_UP ->
                "state transfer: this node catches up from the log, and lacks " + lacking + " revisions";
        };
        if (step != reported || (step != Step.NONE && ticks >= reportAt)) {
            reported = step;
            reportAt = ticks + INTERVAL_TICKS;
            observer.onTransfer(progress);
        }
    }

    @Override
    public void moved(long slot, int from, int to) {
        observer.onFetchMoved(slot, from, to);
    }

    @Override
    public void failed(long slot) {
        step = Step.NONE;
        loop.step(new Input.SnapshotFailed(slot));
    }

    @Override
    public void broken(IOException e) {
        // If this node took a newer snapshot meanwhile, the fetched chunks were deleted: that is no failure.
        if (!(e instanceof NoSuchFileException)) {
            snapshots.notReceived(e);
        }
        failed(0);
    }

    @Override
    public void fetched(FetchedState state) {
        step = Step.LOADING;
        loadedSlot = state.manifest().slot();
        environment.applyLane().execute(() -> {
            try {
                load(state);
            } catch (IOException | RuntimeException e) {
                loop.fail("a fetched snapshot can't be loaded", e);
            }
        });
    }

    /** On the apply lane. */
    private void load(FetchedState state) throws IOException {
        var manifest = state.manifest();
        long slot = manifest.slot();
        StateRebuilder<R> rebuilder = loop.health().rebuilder();
        boolean rebuilds = rebuilder.needs(slot);
        boolean isAhead = slot > applier.slot();
        if (rebuilds) {
            isAhead = rebuilder.replace(state);
        } else if (isAhead) {
            state.installer().install(false);
        } else {
            state.discard().run();
        }
        boolean isNews = isAhead || !rebuilds;
        if (isAhead) {
            log.jump(slot);
        }
        if (isAhead || rebuilds) {
            snapshots.loaded(slot, isAhead);
        }
        loop.post(() -> {
            step = Step.CATCHING_UP;
            if (isNews) {
                loop.installed(slot, new Input.SnapshotInstalled(slot, manifest.runningHash(), manifest.epoch()));
            } else {
                // The core may be waiting for a later one.
                loop.step(new Input.SnapshotFailed(slot));
            }
        });
        if (rebuilds) {
            rebuilder.next();
        }
    }
}
