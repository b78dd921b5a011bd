package io.metroon.replica;

import io.metroon.consensus.CoreView;
import io.metroon.consensus.Effect;
import io.metroon.consensus.Entry;
import io.metroon.consensus.Input;
import io.metroon.replica.health.DiskSpace;
import io.metroon.replica.transport.BadFrameException;
import java.io.IOException;
import java.util.List;

/** Receives the events of a replica, for metrics and for the simulator's checker. Must be quick and must not throw. */
public interface Observer {
    /** Ignores all events. */
    Observer NONE = new Observer() {};

    /** The core took a step. The view is current only if {@link #wantsViews}; otherwise it may be a turn old. On the loop. */
    default void onStep(Input input, List<Effect> effects, CoreView view) {}

    /** Whether {@link #onStep} needs a current view, which costs a little to create. */
    default boolean wantsViews() {
        return false;
    }

    /** A message is sent; everything that it depends on is durable. On the loop. */
    default void onSent(Effect.Send send) {}

    /** An invalid frame from a peer was dropped. On the loop. */
    default void onBadFrame(BadFrameException reason) {}

    /** The log was synced up to this LSN; {@code records} were written in {@code nanos}. On the log lane. */
    default void onSynced(long lsn, int records, long nanos) {}

    /** An entry was applied, or skipped as repeated. On the apply lane. */
    default void onApplied(Entry entry, boolean executed) {}

    /** A peer requested a chunk of a snapshot that is damaged here. On the snapshot lane. */
    default void onDamagedChunk(long slot, int chunk) {}

    /** The disk has no space to write this epoch to the meta file. The log has it, so nothing is lost. On the log lane. */
    default void onMetaDelayed(long epoch) {}

    /**
     * The free space of the disk went above or below a limit. On the loop.
     *
     * @param freeBytes of the disk
     * @param headroomBytes that should be free
     */
    default void onDiskRoom(DiskSpace room, long freeBytes, long headroomBytes) {}

    /** Replicas have different states at the same slot. On the loop. */
    default void onStateDifference(StateDifference difference) {}

    /**
     * This replica answers no more requests: its state is wrong, or could not be rebuilt, or its directory was replaced by an older
     * copy. On the loop.
     */
    default void onQuarantine(String reason) {}

    /** This replica has learned who leads, after it knew another leader or none. On the loop. */
    default void onLeader(int node) {}

    /** Why this replica has had no leader for some seconds; empty when it has one again. On the loop. */
    default void onWaiting(String reason) {}

    /** This replica's state was rebuilt up to this slot, and it answers requests again. On the loop. */
    default void onRebuilt(long slot) {}

    /** A snapshot at this slot is durable and was read back. On the snapshot lane. */
    default void onSnapshot(long slot) {}

    /** A snapshot could not be written; the log is kept until a later one is. On the snapshot lane, or while opening. */
    default void onSnapshotFailed(IOException reason) {}

    /** The fetch of a snapshot continues from another peer. On the loop. */
    default void onFetchMoved(long slot, int from, int to) {}

    /** What a state transfer to this node does, at each step and every few seconds; empty when it has ended. On the loop. */
    default void onTransfer(String progress) {}
}
