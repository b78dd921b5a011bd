package io.metroon.consensus.engine;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.EngineMessage;
import io.metroon.consensus.Entry;
import io.metroon.consensus.EpochMessage;
import io.metroon.consensus.Message;
import io.metroon.consensus.PaxosMessage;
import io.metroon.consensus.RaftMessage;
import io.metroon.consensus.Vote;
import java.util.List;

/**
 * Protects the range of rounds (terms under Raft). Every election uses the round above the highest known, so that one
 * message with a round near 2^63 would make all further elections impossible. Therefore a message is ignored if its
 * round is more than 2^32 above all that were known a second ago. To exceed this limit by accident a node would have to
 * miss 13 years of elections, at ten a second; to use up all rounds on purpose takes 68 years.
 */
final class BallotLimit {
    private static final long STEP_MAX = 1L << 32;
    /** One second, with ticks of 10 ms. */
    private static final int INTERVAL_TICKS = 100;

    private final CoreContext context;
    private long highest;
    private long highestBefore;
    private long raisedAt;

    /** Starts with the ballot that this node has promised. */
    BallotLimit(CoreContext context, Ballot promised) {
        this.context = context;
        highest = Math.max(0, promised.round());
        highestBefore = highest;
        raisedAt = context.now();
    }

    /** Whether the ballots of a message are within the limit. */
    boolean admits(Message message) {
        long round = highestRoundIn(message);
        if (context.now() - raisedAt >= INTERVAL_TICKS) {
            highestBefore = highest;
            raisedAt = context.now();
        }
        // The difference of two numbers that are not negative can't overflow.
        boolean near = round - highestBefore <= STEP_MAX;
        if (near) {
            highest = Math.max(highest, round);
        }
        return near;
    }

    private static long highestRoundIn(Message message) {
        return switch (message) {
            case PaxosMessage.Accept accept -> with(accept.ballot(), accept.entries());
            case RaftMessage.AppendEntries append -> with(append.ballot(), append.entries());
            case EpochMessage.LearnResponse response -> with(Ballot.NONE, response.entries());
            case EngineMessage.ValueResponse response ->
                response.entry().ballot().round();
            case PaxosMessage.Promise promise ->
                promise.votes().stream()
                        .map(Vote::ballot)
                        .mapToLong(Ballot::round)
                        .reduce(promise.ballot().round(), Math::max);
            case EngineMessage.ProbeReply reply -> reply.promised().round();
            case PaxosMessage.Reject reject ->
                Math.max(reject.ballot().round(), reject.promised().round());
            case RaftMessage.VoteReply reply ->
                Math.max(reply.ballot().round(), reply.promised().round());
            case RaftMessage.AppendReply reply ->
                Math.max(reply.ballot().round(), reply.promised().round());
            case PaxosMessage paxos -> paxos.ballot().round();
            case RaftMessage raft -> raft.ballot().round();
            default -> 0;
        };
    }

    private static long with(Ballot ballot, List<Entry> entries) {
        long round = ballot.round();
        for (Entry entry : entries) {
            round = Math.max(round, entry.ballot().round());
        }
        return round;
    }
}
