package io.metroon.consensus.raft;

import io.metroon.consensus.RaftMessage;

/**
 * What one member is sent, as its leader knows it. Until the leader knows where the logs differ, it sends one message
 * at a time to find the place; after a match it streams entries. After the progress states of etcd's Raft.
 */
final class RaftFollower {
    /** The next slot to send. */
    long next;

    private boolean searching = true;
    private boolean asked;
    private long askedUpTo;
    private boolean answered;

    RaftFollower(long next) {
        this.next = next;
    }

    /** Whether entries may be sent now. */
    boolean maySend() {
        return !searching || !asked;
    }

    /** Entries up to a slot were sent. */
    void sent(long upTo) {
        asked = true;
        answered = false;
        askedUpTo = upTo;
        if (!searching) {
            next = upTo + 1;
        }
    }

    /** Allows another message, as the last one may have been lost. A member that has said nothing since may only be slow. */
    void askAgain() {
        asked &= !answered;
    }

    /** Handles an answer. Returns whether everything from the next slot on must be sent again. */
    boolean heard(RaftMessage.AppendReply reply, long floor) {
        answered = true;
        if (reply.matched()) {
            return matched(reply.receivedUpTo());
        }
        long from = Math.max(reply.receivedUpTo(), floor) + 1;
        boolean news = from < next;
        if (news) {
            next = from;
            searching = true;
            asked = false;
        }
        return news;
    }

    private boolean matched(long upTo) {
        if (!searching || upTo < next - 1) {
            return false;
        }
        searching = false;
        // Entries sent after the matching position will match, too, unless a later heartbeat was answered without them.
        next = Math.max(upTo, asked ? askedUpTo : 0) + 1;
        return next <= askedUpTo;
    }
}
