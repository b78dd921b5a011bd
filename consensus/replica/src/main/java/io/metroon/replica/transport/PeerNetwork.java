package io.metroon.replica.transport;

import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.StoreId;
import java.util.Collection;
import java.util.List;

/**
 * Sends and receives frames. A frame may be lost, repeated, delayed or reordered. Queues are bounded; a full queue drops frames.
 */
public interface PeerNetwork {
    /** Sends a frame, at the next {@link #flush} at the latest. Never blocks. Called on the loop lane. */
    void send(int node, byte[] frame);

    /** Ends a turn of the loop, whose frames can now share a write. Never blocks. Called on the loop lane. */
    void flush();

    /**
     * Connects to the members of this epoch, and to these others: former members that don't know it yet, or future ones. Called on
     * the loop lane.
     */
    default void reach(EpochConfig epoch, Collection<Member> others) {}

    /** Why a node can't be reached at the moment, for the operator; empty if it can, or if unknown. On any thread. */
    default String trouble(int node) {
        return "";
    }

    /** A member reported up to which LSN its log is durable. If it reports less later, its directory was replaced by an older copy. */
    default void heard(StoreId store, long durableLsn) {}

    /** Starts delivering to the receiver. */
    void listen(Receiver receiver);

    /** Receives frames and events, on any thread. */
    interface Receiver {
        /** The least time before and between the calls of {@link #onSlowFrame}. */
        long SLOW_FRAME_NANOS = 50_000_000;

        /**
         * Frames arrived from the node that identified itself as {@code from} when the connection began. The caller holds no lock, so the
         * receiver may run a turn of the loop on its thread.
         */
        void onFrames(int from, List<byte[]> frames);

        /** A frame of this peer has been arriving for so long, and is not complete. Repeated while further bytes arrive. */
        default void onSlowFrame(int from, long nanos) {}

        /** The connection to or from this peer broke. */
        void onPeerDown(int node);

        /** Up to which LSN this node's log is durable; never less than in any frame sent before. On any thread. */
        default long durableLsn() {
            return PeerPositions.UNKNOWN;
        }

        /** A peer knows of later records than this node's log has, so the node must not vote again. On any thread. */
        default void onSetBack(String why) {}
    }
}
