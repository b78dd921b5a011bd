package io.metroon.consensus.explore;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.EngineMessage;
import io.metroon.consensus.EpochMessage;
import io.metroon.consensus.Hash128;
import io.metroon.consensus.Message;
import io.metroon.consensus.PaxosMessage;
import io.metroon.consensus.RaftMessage;
import java.util.Optional;

/** Which messages a search delivers, and what their senders must remember. */
final class Talk {
    private final boolean announcements;

    Talk(boolean announcements) {
        this.announcements = announcements;
    }

    /**
     * The message to deliver, or nothing if it changes no vote: messages about time, reads and clients, rejections, and
     * heartbeats that announce nothing. The sender's applied slot is removed, because no rule uses it.
     */
    Optional<Message> heard(Message message) {
        if (message instanceof PaxosMessage.Heartbeat beat) {
            return announcements && beat.commitUpTo() > 0 ? Optional.of(message) : Optional.empty();
        } else if (message instanceof PaxosMessage.Accept accept) {
            return Optional.of(new PaxosMessage.Accept(
                    accept.ballot(),
                    accept.startSlot(),
                    accept.again(),
                    accept.entries(),
                    announced(accept.commitUpTo()),
                    0));
        } else if (message instanceof RaftMessage.AppendEntries append) {
            return heard(append);
        } else if (message instanceof PaxosMessage.Accepted accepted) {
            return Optional.of(new PaxosMessage.Accepted(accepted.ballot(), accepted.ackUpTo(), 0, 0));
        } else if (message instanceof RaftMessage.AppendReply reply) {
            return heard(reply);
        } else if (message instanceof RaftMessage.VoteReply reply) {
            return reply.granted() ? Optional.of(message) : Optional.empty();
        }
        boolean lost = message instanceof PaxosMessage.HeartbeatAck
                || message instanceof EngineMessage.Probe
                || message instanceof EngineMessage.ProbeReply
                || message instanceof PaxosMessage.Reject
                || message instanceof EpochMessage.LearnRequest;
        return lost ? Optional.empty() : Optional.of(message);
    }

    private Optional<Message> heard(RaftMessage.AppendEntries append) {
        long commitUpTo = announced(append.commitUpTo());
        return commitUpTo == 0 && append.entries().isEmpty()
                ? Optional.empty()
                : Optional.of(new RaftMessage.AppendEntries(
                        append.ballot(), append.prev(), append.entries(), commitUpTo, 0, true, 0, Hash128.ZERO));
    }

    private static Optional<Message> heard(RaftMessage.AppendReply reply) {
        boolean refused = reply.promised().round() > reply.ballot().round();
        return refused
                ? Optional.empty()
                : Optional.of(new RaftMessage.AppendReply(
                        reply.ballot(), reply.ballot(), reply.matched(), reply.ackUpTo(), reply.receivedUpTo(), 0, 0));
    }

    private long announced(long commitUpTo) {
        return announcements ? commitUpTo : 0;
    }

    /** The promise that the sender must remember from now on. */
    static Ballot binding(Message message) {
        return switch (message) {
            case PaxosMessage.Promise promise -> promise.ballot();
            case PaxosMessage.Accepted accepted -> accepted.ballot();
            case RaftMessage.VoteReply reply when reply.granted() -> reply.ballot();
            default -> Ballot.NONE;
        };
    }
}
