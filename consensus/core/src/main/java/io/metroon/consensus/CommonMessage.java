package io.metroon.consensus;

import io.metroon.consensus.epoch.Admin;

/** Messages between members of one epoch that are handled alike under both engines: reads, leases, forwarded requests. */
public sealed interface CommonMessage extends Message {
    /** Calls the handler's method for this message. */
    void dispatch(int from, Handler handler);

    @Override
    default void dispatch(int from, Message.Handler handler) {
        dispatch(from, (Handler) handler);
    }

    /** One method for each of these messages. */
    interface Handler {
        /** See {@link ReadIndexRequest}. */
        void on(int from, ReadIndexRequest message);

        /** See {@link ReadIndexResponse}. */
        void on(int from, ReadIndexResponse message);

        /** See {@link QuorumReadRequest}. */
        void on(int from, QuorumReadRequest message);

        /** See {@link QuorumReadResponse}. */
        void on(int from, QuorumReadResponse message);

        /** See {@link Pulse}. */
        void on(int from, Pulse message);

        /** See {@link PulseAck}. */
        void on(int from, PulseAck message);

        /** See {@link Wake}. */
        void on(int from, Wake message);

        /** See {@link LogHash}. */
        void on(int from, LogHash message);

        /** See {@link Forward}. */
        void on(int from, Forward message);

        /** See {@link ForwardRefused}. */
        void on(int from, ForwardRefused message);

        /** See {@link AdminRequest}. */
        void on(int from, AdminRequest message);
    }

    /**
     * Asks the leader for the slot that must be applied before a read.
     *
     * @param token of the sender, new for every attempt
     */
    record ReadIndexRequest(long token) implements CommonMessage {
        @Override
        public void dispatch(int from, Handler handler) {
            handler.on(from, this);
        }
    }

    /**
     * The slot to apply before the read.
     *
     * @param token of the request
     * @param index the slot; -1 if the sender is not a leader that can tell
     */
    record ReadIndexResponse(long token, long index) implements CommonMessage {
        @Override
        public void dispatch(int from, Handler handler) {
            handler.on(from, this);
        }
    }

    /**
     * Asks for the highest slot in which the receiver has an entry, voted for or chosen.
     *
     * @param token of the sender, new for every attempt
     */
    record QuorumReadRequest(long token) implements CommonMessage {
        @Override
        public void dispatch(int from, Handler handler) {
            handler.on(from, this);
        }
    }

    /**
     * Answers {@link QuorumReadRequest}.
     *
     * @param token of the request
     * @param highest the slot; -1 if damage keeps the sender from knowing it
     */
    record QuorumReadResponse(long token, long highest) implements CommonMessage {
        @Override
        public void dispatch(int from, Handler handler) {
            handler.on(from, this);
        }
    }

    /**
     * Asks whether the receiver still follows the sender. Sent with every heartbeat, for leases and for reads of bounded
     * staleness.
     *
     * @param ballot of the leader
     * @param round number of this question, ascending under one ballot
     * @param commitUpTo all slots up to here are chosen
     * @param echo a timestamp from the receiver: every write acknowledged before it is at or below {@code commitUpTo}; 0 for
     *     none
     * @param leaseFree the leader has no lease, and no answer to an earlier round will ever give it one
     * @param rests the leader has no work: once all members have answered this, its heartbeats are rare
     */
    record Pulse(Ballot ballot, long round, long commitUpTo, long echo, boolean leaseFree, boolean rests)
            implements CommonMessage {
        @Override
        public void dispatch(int from, Handler handler) {
            handler.on(from, this);
        }
    }

    /**
     * The sender follows that leader.
     *
     * @param ballot of the leader
     * @param round of the pulse
     * @param stamp the sender's clocks when it answered; meaningful to the sender only
     * @param leaseNanos how long, from its receipt of the pulse, the sender helps to elect no other leader
     * @param mayRest the sender has nothing against a rest; it rests if the pulse said so
     */
    record PulseAck(Ballot ballot, long round, long stamp, long leaseNanos, boolean mayRest) implements CommonMessage {
        @Override
        public void dispatch(int from, Handler handler) {
            handler.on(from, this);
        }
    }

    /** Ends a rest: the sender needs a leader, or doubts that there is one. A follower also sends it while a long message
     * of its leader arrives, to show that it is alive. */
    record Wake() implements CommonMessage {
        @Override
        public void dispatch(int from, Handler handler) {
            handler.on(from, this);
        }
    }

    /**
     * The running hash of the sender's log at a slot. A node that has seen a different hash sends its own to all members, so
     * that they can find out whose log is wrong.
     *
     * @param slot the slot
     * @param runningHash the chain of entry hashes up to {@code slot}
     * @param asked whether the receiver should send its own
     */
    record LogHash(long slot, Hash128 runningHash, boolean asked) implements CommonMessage {
        @Override
        public void dispatch(int from, Handler handler) {
            handler.on(from, this);
        }
    }

    /**
     * Asks the leader to propose a command.
     *
     * @param ticket of the sender
     * @param payload the command
     */
    record Forward(long ticket, byte[] payload) implements CommonMessage {
        @Override
        public void dispatch(int from, Handler handler) {
            handler.on(from, this);
        }
    }

    /**
     * The sender has not proposed a forwarded command and never will.
     *
     * @param ticket of the command
     * @param overloaded whether the reason is load; otherwise the sender does not lead
     */
    record ForwardRefused(long ticket, boolean overloaded) implements CommonMessage {
        @Override
        public void dispatch(int from, Handler handler) {
            handler.on(from, this);
        }
    }

    /**
     * Asks the leader to do something for an operator.
     *
     * @param ticket of the sender
     * @param request what to do
     */
    record AdminRequest(long ticket, Admin request) implements CommonMessage {
        @Override
        public void dispatch(int from, Handler handler) {
            handler.on(from, this);
        }
    }
}
