package io.metroon.consensus.paxos;

import io.metroon.consensus.EngineMessage;
import io.metroon.consensus.Entry;
import io.metroon.consensus.Hash128;
import io.metroon.consensus.Vote;
import io.metroon.consensus.engine.CoreContext;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The values of votes that promises contain only as hashes. Each value is asked for once, from the node that reported
 * it. If nothing has arrived for a while, all members are asked, because that node may have lost the value. Values
 * received remain for this node's next ballot.
 */
final class MissingValues {
    private final CoreContext context;
    private final Map<Key, Entry> found = new HashMap<>();
    private final Map<Key, Long> askedAt = new HashMap<>();
    private long foundAt;

    private record Key(long slot, Hash128 hash) {}

    MissingValues(CoreContext context) {
        this.context = context;
    }

    /** A value has arrived from any node. Returns whether it was asked for and not known yet. */
    boolean found(Entry entry) {
        Key key = new Key(entry.slot(), entry.hash());
        if (askedAt.remove(key) == null) {
            return false;
        }
        foundAt = context.now();
        found.put(key, entry);
        return true;
    }

    /** The value of a vote, if it has arrived. */
    @Nullable Entry valueOf(Vote vote) {
        return found.get(new Key(vote.slot(), vote.hash()));
    }

    /** Whether to check the votes again: all values asked for have arrived, or it may be time to ask other nodes. */
    boolean isSettled() {
        return askedAt.isEmpty() || context.now() % timeoutTicks() == 0;
    }

    /** Asks for the value of a vote that a node reported, unless the answer may still arrive. */
    void ask(int reporter, Vote vote) {
        Key key = new Key(vote.slot(), vote.hash());
        EngineMessage.ValueRequest request = new EngineMessage.ValueRequest(vote.slot(), vote.ballot(), vote.hash());
        Long before = askedAt.get(key);
        if (before == null && reporter != context.self()) {
            context.send(reporter, request);
            askedAt.put(key, context.now());
        } else if (before == null
                || context.now() - Math.max(before, foundAt)
                        >= timeoutTicks() + context.timeouts().linkTicks()) {
            context.peers().forEach(peer -> context.send(peer, request));
            askedAt.put(key, context.now());
        }
    }

    private int timeoutTicks() {
        return Math.max(2, context.settings().electionTimeoutTicks() / 4);
    }

    /** There is a leader, so the values are no longer needed. */
    void clear() {
        found.clear();
        askedAt.clear();
    }
}
