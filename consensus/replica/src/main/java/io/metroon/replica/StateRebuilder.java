package io.metroon.replica;

import io.metroon.consensus.Effect;
import io.metroon.consensus.Entry;
import io.metroon.replica.snapshot.FetchedState;
import io.metroon.replica.snapshot.SnapshotStore;
import io.metroon.replica.snapshot.SnapshotStore.Snapshot;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Rebuilds a state from a snapshot and the log after it: a wrong one from a snapshot of this node, taken while it was still right; a
 * damaged one from that of a peer, since all states of a node share their files. The node continues to vote meanwhile. On the apply
 * lane, unless a method says otherwise.
 */
final class StateRebuilder<R> {
    private static final int READ_BYTES = 1 << 20;

    private final SnapshotStore store;
    private final Applier<R> applier;
    private final LogWriter log;
    private final Environment environment;
    private final Listener listener;
    private boolean active;
    private long committed;
    private volatile long trusted;

    /** Whether the state is damaged, and no snapshot of a peer has replaced it yet. */
    private final AtomicBoolean damaged = new AtomicBoolean();

    private volatile long wantedSlot;

    /** Counts the snapshots of peers. Each ends the steps that were under way. */
    private int round;

    private boolean fromPeer;

    /** Receives the result, on the apply lane. */
    interface Listener {
        /** The state was rebuilt up to the last chosen entry. */
        void rebuilt();

        /** The state could not be rebuilt, and can't be used. */
        void impossible(String why);
    }

    StateRebuilder(SnapshotStore store, Applier<R> applier, LogWriter log, Environment environment, Listener listener) {
        this.store = store;
        this.applier = applier;
        this.log = log;
        this.environment = environment;
        this.listener = listener;
    }

    /** Whether a rebuild is running; it then also applies the entries up to this slot, which were just chosen. */
    boolean takes(long upTo) {
        if (!active && damaged.get()) {
            active = true;
            committed = applier.slot();
        }
        if (active) {
            committed = Math.max(committed, upTo);
        }
        return active;
    }

    /** The state can't be read, so nothing more is applied to it; on any lane. Returns whether that is news. */
    boolean damaged() {
        return damaged.compareAndSet(false, true);
    }

    /** Whether it needs the snapshot of a peer; on any lane. */
    boolean awaitsPeer() {
        return damaged.get();
    }

    /** The least slot of that snapshot, since the log is damaged before it; on any lane. */
    long wantedSlot() {
        return wantedSlot;
    }

    /** Whether the snapshot of a peer at this slot is for {@link #replace}. */
    boolean needs(long slot) {
        return takes(0) && (damaged.get() || slot > applier.slot());
    }

    /**
     * Loads the snapshot of a peer; {@link #next} must follow. It is durable here, so the states of this node may go.
     *
     * @return whether it is ahead of all entries that were chosen here
     */
    boolean replace(FetchedState fetched) throws IOException {
        round++;
        fromPeer = true;
        fetched.installer().install(true);
        damaged.set(false);
        return fetched.manifest().slot() > committed;
    }

    /** Runs a step on the apply lane, unless the rebuild has begun anew by then or is about to. */
    private void step(int ofRound, Runnable step) {
        environment.applyLane().execute(() -> {
            try {
                if (ofRound == round && !damaged.get()) {
                    step.run();
                }
            } catch (RuntimeException | InternalError e) {
                if (!damaged.get()) {
                    throw e;
                }
            }
        });
    }

    /**
     * Begins a rebuild of a wrong state; on any lane. Snapshots above the slot are set aside, since they may have the wrong state.
     *
     * @param trustedSlot the newest at which the state was known to be right
     */
    void begin(long trustedSlot) {
        // Through the apply lane, so that a snapshot that was due before is written first, and then set aside.
        trusted = trustedSlot;
        environment.applyLane().execute(() -> {
            active = true;
            fromPeer = false;
            committed = Math.max(committed, applier.slot());
            int mine = round;
            environment.snapshotLane().execute(() -> distrust(mine, trustedSlot));
        });
    }

    private void distrust(int ofRound, long trustedSlot) {
        try {
            for (Snapshot snapshot : store.newestFirst()) {
                if (snapshot.slot() > trustedSlot) {
                    store.setAside(snapshot, "written after slot " + trustedSlot + ", when the state was last right");
                }
            }
            applier.retain(slot -> slot <= trustedSlot);
            Optional<Snapshot> base = store.newest();
            step(ofRound, () -> load(base));
        } catch (IOException e) {
            step(ofRound, () -> giveUp("snapshots can't be set aside: " + e.getMessage()));
        }
    }

    private void load(Optional<Snapshot> base) {
        long slot = base.map(Snapshot::slot).orElse(1L);
        try {
            if (!applier.returnTo(slot, trusted)) {
                if (base.isEmpty()) {
                    giveUp("this node has no snapshot from the time when the state was right");
                    return;
                }
                try (InputStream content = base.get().openStream()) {
                    applier.reload(base.get().manifest(), content);
                }
            }
            // One that was being written when the state was found to be wrong.
            applier.retain(kept -> kept <= trusted);
            next();
        } catch (IOException e) {
            giveUp("the snapshot at slot " + slot + " can't be loaded: " + e.getMessage());
        }
    }

    /** Applies the log up to the last chosen entry. */
    void next() {
        if (applier.slot() >= committed) {
            active = false;
            listener.rebuilt();
            applier.rebuilt();
            return;
        }
        int mine = round;
        log.load(
                new Effect.LoadLog(0, applier.slot() + 1, committed, READ_BYTES),
                entries -> step(mine, () -> feed(entries)));
    }

    private void feed(List<Entry> entries) {
        if (entries.isEmpty() && fromPeer) {
            wantedSlot = committed;
            damaged.set(true);
            return;
        }
        if (entries.isEmpty()) {
            giveUp("the log has no entry for slot " + (applier.slot() + 1));
            return;
        }
        applier.apply(entries, () -> {});
        next();
    }

    private void giveUp(String why) {
        // Entries chosen from now on are not applied: the state can't be used until the node starts again.

        listener.impossible(why);
    }
}
