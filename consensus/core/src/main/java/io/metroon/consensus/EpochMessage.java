package io.metroon.consensus;

import io.metroon.consensus.epoch.AdminOutcome;
import io.metroon.consensus.epoch.EpochConfig;
import java.util.List;

/** Messages about chosen entries and about epochs. They are valid whatever epoch the sender and the receiver are in. */
public sealed interface EpochMessage extends Message {
    /** Calls the handler's method for this message. */
    void dispatch(int from, Handler handler);

    @Override
    default void dispatch(int from, Message.Handler handler) {
        dispatch(from, (Handler) handler);
    }

    /** One method for each of these messages. */
    interface Handler {
        /** See {@link LearnRequest}. */
        void on(int from, LearnRequest message);

        /** See {@link LearnResponse}. */
        void on(int from, LearnResponse message);

        /** See {@link SnapshotOffer}. */
        void on(int from, SnapshotOffer message);

        /** See {@link Sealed}. */
        void on(int from, Sealed message);

        /** See {@link EpochQuery}. */
        void on(int from, EpochQuery message);

        /** See {@link AdminReply}. */
        void on(int from, AdminReply message);
    }

    /**
     * Asks any replica for chosen entries, and acknowledges those before them. It may get several answers, or none if they are
     * under way.
     *
     * @param fromSlot first slot wanted
     * @param toSlot last slot wanted
     * @param held values the sender has voted for in these slots; if one was chosen, it need not be sent
     */
    record LearnRequest(long fromSlot, long toSlot, List<ValueId> held) implements EpochMessage {
        @Override
        public void dispatch(int from, Handler handler) {
            handler.on(from, this);
        }
    }

    /**
     * Chosen entries from {@code fromSlot} on. {@code entries} and {@code confirmed} together have no gap.
     *
     * @param fromSlot first slot answered
     * @param entries chosen entries
     * @param confirmed slots in which the value that the receiver holds is the chosen one
     * @param chosenUpTo the sender's chosen prefix
     */
    record LearnResponse(long fromSlot, List<Entry> entries, List<ValueId> confirmed, long chosenUpTo)
            implements EpochMessage {
        @Override
        public void dispatch(int from, Handler handler) {
            handler.on(from, this);
        }
    }

    /**
     * The sender has compacted the slots asked for and offers a snapshot instead.
     *
     * @param slot of the snapshot
     */
    record SnapshotOffer(long slot) implements EpochMessage {
        @Override
        public void dispatch(int from, Handler handler) {
            handler.on(from, this);
        }
    }

    /**
     * All epochs before this one are over. Answers every message that belongs to one of them.
     *
     * @param config in force at the sender
     * @param chosenUpTo the sender's chosen prefix
     * @param hash the chain of entry hashes up to {@code chosenUpTo}, if that is the seal; otherwise zero
     */
    record Sealed(EpochConfig config, long chosenUpTo, Hash128 hash) implements EpochMessage {
        @Override
        public void dispatch(int from, Handler handler) {
            handler.on(from, this);
        }
    }

    /**
     * Asks for the current epoch. Sent by a node that is no member of the newest epoch it knows; {@link Sealed} answers it.
     *
     * @param epoch the newest the sender knows
     */
    record EpochQuery(long epoch) implements EpochMessage {
        @Override
        public void dispatch(int from, Handler handler) {
            handler.on(from, this);
        }
    }

    /**
     * Answers {@link CommonMessage.AdminRequest}. The epoch may have changed in between.
     *
     * @param ticket of the request
     * @param outcome of the request
     */
    record AdminReply(long ticket, AdminOutcome outcome) implements EpochMessage {
        @Override
        public void dispatch(int from, Handler handler) {
            handler.on(from, this);
        }
    }
}
