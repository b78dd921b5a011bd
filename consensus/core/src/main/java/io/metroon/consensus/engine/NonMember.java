package io.metroon.consensus.engine;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.CommonMessage;
import io.metroon.consensus.CoreView;
import io.metroon.consensus.Entry;
import io.metroon.consensus.EpochMessage;
import io.metroon.consensus.Hash128;
import io.metroon.consensus.Message;
import io.metroon.consensus.epoch.ClusterProgress;
import io.metroon.consensus.epoch.EpochConfig;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The engine of a node that is not a member of its epoch. It neither votes nor learns, but regularly asks for the
 * current epoch.
 */
final class NonMember implements Engine {
    /** Ticks between two requests. */
    private static final int ASK_TICKS = 30;

    private final CoreContext context;
    private long ticks;

    NonMember(CoreContext context) {
        this.context = context;
    }

    @Override
    public void received(int from, Message message) {
        // A node that is no member doesn't take part.
    }

    @Override
    public void tick() {
        if (ticks++ % ASK_TICKS == 0) {
            long epoch = context.epoch().epoch();
            context.peers().forEach(peer -> context.send(peer, new EpochMessage.EpochQuery(epoch)));
        }
    }

    @Override
    public void durable(long lsn) {
        // Nothing depends on this node's log.
    }

    @Override
    public void flush() {
        // No messages are collected.
    }

    @Override
    public void peerDown(int node) {
        // The next request goes to another node.
    }

    @Override
    public void advance() {
        // There are no votes.
    }

    @Override
    public int leader() {
        return 0;
    }

    @Override
    public boolean leads() {
        return false;
    }

    @Override
    public void propose(int from, long ticket, byte[] payload) {
        throw new IllegalStateException("a node that is no member can't lead");
    }

    @Override
    public void read(int requester, long token) {
        throw new IllegalStateException("a node that is no member can't lead");
    }

    @Override
    public ClusterProgress progress() {
        return new ClusterProgress(0, Map.of(), Set.of(), false);
    }

    @Override
    public void seal(EpochConfig next) {
        throw new IllegalStateException("a node that is no member can't lead");
    }

    @Override
    public void transfer(int node, long token) {
        throw new IllegalStateException("a node that is no member can't lead");
    }

    @Override
    public void abandonTransfer() {
        // There is no transfer.
    }

    @Override
    public List<Proposal> end() {
        return List.of();
    }

    @Override
    public Entry learning(Entry entry) {
        return entry;
    }

    @Override
    public void installing(long slot, Hash128 runningHash) {
        // There are no votes.
    }

    @Override
    public void pulseAnswered(int from, CommonMessage.PulseAck ack) {
        // This node doesn't lead.
    }

    @Override
    public Status status() {
        return new Status(CoreView.Role.FOLLOWER, Ballot.NONE, 0, false, Map.of(), false);
    }
}
