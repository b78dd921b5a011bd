package io.metroon.consensus.engine;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.CommonMessage;
import io.metroon.consensus.CoreView;
import io.metroon.consensus.Entry;
import io.metroon.consensus.Hash128;
import io.metroon.consensus.Message;
import io.metroon.consensus.epoch.ClusterProgress;
import io.metroon.consensus.epoch.EpochConfig;
import java.util.List;
import java.util.Map;

/**
 * The protocol of one epoch, whose members are fixed. Elects a leader, gets values chosen, and decides which votes are
 * chosen. Uses the {@link CoreContext} for identity and output, keeps votes in the {@link VoteTable}, and tells the
 * {@link Learner} what is chosen. {@link ReconfigurableCore} does everything that outlives an epoch. Like a core, an
 * engine uses no clock and no threads.
 *
 * <p>A leader that has proposed a seal, or found one when it began, proposes nothing after it.
 */
public interface Engine {
    /** Handles a message of this epoch from one of its members. */
    void received(int from, Message message);

    /** Handles a tick. */
    void tick();

    /** See {@link CoreView#quietTicks}. */
    default int quietTicks() {
        return 0;
    }

    /** See {@link CoreView#rests}. */
    default boolean rests() {
        return false;
    }

    /** A leader is needed, or may have failed: ends a rest, and puts off the next. */
    default void wake() {}

    /** The log is durable up to here. */
    void durable(long lsn);

    /** No other input is waiting: sends the messages collected so far. */
    void flush();

    /** The connection to a peer broke. */
    void peerDown(int node);

    /** A long message of a peer is still arriving. */
    default void receiving(int node) {}

    /** A member needs a leader, or says that it still follows this one. */
    default void wokenBy(int node) {
        wake();
    }

    /** More is chosen, or the state machine has caught up. Checks what else can be committed. */
    void advance();

    /** Called before a chosen value from a peer replaces what this node has in its slot. Returns what to record. */
    Entry learning(Entry entry);

    /** Called before this node's own vote is committed because a peer has confirmed its hash. */
    default void confirming(Entry entry) {}

    /** Called before a snapshot of this epoch replaces everything up to its slot. */
    void installing(long slot, Hash128 runningHash);

    /** The leader, as far as this node knows; 0 for none. */
    int leader();

    /** Whether this node leads. */
    boolean leads();

    /**
     * Proposes a command now, or when there is room. Only on a leader.
     *
     * @param from this node, or the one that forwarded the command; it is told of a refusal
     */
    void propose(int from, long ticket, byte[] payload);

    /**
     * Finds the slot for a linearizable read. Only on a leader.
     *
     * @param requester this node, or the one that asked; it gets the answer
     */
    void read(int requester, long token);

    /** The progress of the members. Only on a leader. */
    ClusterProgress progress();

    /** Proposes the end of this epoch; nothing is proposed after it. Only on a leader. */
    void seal(EpochConfig next);

    /**
     * Transfers leadership to a voter as soon as it has everything. Only on a leader.
     *
     * @param token of this transfer, never reused
     */
    void transfer(int node, long token);

    /** Gives up the transfer and leads on. */
    void abandonTransfer();

    /**
     * The seal is chosen. Fails waiting reads first, then tells the others, and ends this engine.
     *
     * @return commands that were not proposed
     */
    List<Proposal> end();

    /**
     * A command that waits to be proposed.
     *
     * @param from this node, or the one that forwarded the command; it is told of a refusal
     * @param ticket of the command on that node
     * @param payload the command
     */
    record Proposal(int from, long ticket, byte[] payload) {}

    /** Answers a pulse, if this node follows its sender in the highest ballot, or term, that it has promised. */
    default void pulsed(int from, CommonMessage.Pulse pulse) {}

    /** A member answered a pulse. Ignored unless this node leads. */
    void pulseAnswered(int from, CommonMessage.PulseAck ack);

    /** The current status. */
    Status status();

    /**
     * The status of an engine.
     *
     * @param role of this node
     * @param promised the highest ballot, or term, promised
     * @param lastSlot last slot voted in or proposed
     * @param canServe whether it leads and has applied everything it recovered
     * @param held for a leader, the last slot up to which each member has the log, durable or applied
     * @param sealing whether it leads and has proposed the end of the epoch
     */
    record Status(
            CoreView.Role role,
            Ballot promised,
            long lastSlot,
            boolean canServe,
            Map<Integer, Long> held,
            boolean sealing) {}

    /** Creates engines. */
    @FunctionalInterface
    interface Factory {
        /** Creates an engine for {@link CoreContext#epoch}. */
        Engine create(CoreContext context, VoteTable votes, Learner learner, Origin origin);
    }

    /**
     * How a node comes to be in an epoch.
     *
     * @param promised the highest promise of this epoch in its log, or the epoch's first ballot
     * @param mayLeadAtOnce whether this node may use the epoch's first ballot: it is the first leader, and was never in
     *     this epoch before
     * @param isNew whether the epoch has just begun on this node, so that its first leader may be about to lead
     */
    record Origin(Ballot promised, boolean mayLeadAtOnce, boolean isNew) {}
}
