package io.metroon.consensus.engine;

import io.metroon.consensus.CommonMessage;
import io.metroon.consensus.Effect;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntConsumer;

/**
 * Linearizable reads on the leader. A new read gets a position above all confirmed ones and the current commit point.
 * It may be evaluated at that commit point once enough voters have returned the position in the leader's ballot.
 * Accepts and heartbeats carry the positions, which are never reused, so an old answer can't confirm a new read.
 *
 * <p>A round needs only some voters, so it goes first to those that were the quickest in the last one. The others are asked if it is
 * still open at the next tick. Regular heartbeats go to all, and so find the quickest again. Safety doesn't depend on who is asked.
 */
final class Reads {
    private final CoreContext context;
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    /** The newest position that each voter has returned. */
    private final Map<Integer, Long> echoed = new TreeMap<>();

    /** The peers that the last confirmed round did without. */
    private final Set<Integer> spare = new TreeSet<>();
    /** The peers that have not been asked for the newest position, while that is unconfirmed. */
    private final Set<Integer> unasked = new TreeSet<>();

    private long sent;
    private long confirmed;
    private long sentAt;

    /** A read that waits for {@code position}; {@code requester} is this node or a follower. */
    private record Waiting(long position, int requester, long token, long index) {}

    /** For one term of leadership. */
    Reads(CoreContext context) {
        this.context = context;
        context.voterPeers().forEach(voter -> echoed.put(voter, 0L));
    }

    /** Begins a read; {@code requester} is this node or a follower, {@code index} the slot to apply before it. */
    void add(int requester, long token, long index) {
        waiting.add(new Waiting(context.readRules().positionFor(sent, confirmed), requester, token, index));
    }

    /** The newest position sent. */
    long position() {
        return sent;
    }

    /** Whether reads wait for a position that was not sent yet. */
    boolean hasUnsent() {
        return !waiting.isEmpty() && waiting.peekLast().position() > sent;
    }

    /** Whether no round is in progress, or the current one seems lost. */
    boolean mayStartRound() {
        return sent == confirmed || context.now() - sentAt >= context.settings().heartbeatTicks();
    }

    /** Begins a round: the next messages carry its position. */
    void startRound() {
        sent++;
        sentAt = context.now();
        unasked.clear();
        confirm();
    }

    /** Has a peer asked for the newest position, unless the round can probably do without it. */
    void askIfNeeded(int node, IntConsumer ask) {
        if (!spare.contains(node)) {
            ask.accept(node);
        } else if (confirmed < sent) {
            unasked.add(node);
        }
    }

    /** Whether the next tick has peers to ask. */
    boolean hasUnasked() {
        return !unasked.isEmpty();
    }

    /** Has the peers asked that an open round has left out. */
    void askRest(IntConsumer ask) {
        unasked.forEach(ask::accept);
        unasked.clear();
    }

    /** A node has returned a position; only voters count. */
    void echoed(int node, long position) {
        if (echoed.containsKey(node) && position > echoed.getOrDefault(node, 0L)) {
            echoed.put(node, position);
            confirm();
        }
    }

    private void confirm() {
        confirmIfEchoed(sent);
        echoed.values().forEach(this::confirmIfEchoed);
    }

    private void confirmIfEchoed(long position) {
        if (position <= confirmed && waiting.isEmpty()) {
            return;
        }
        long echoes = 0;
        for (long echo : echoed.values()) {
            echoes += echo >= position ? 1 : 0;
        }
        if (context.readRules().confirmsRead(echoes + 1, context.epoch())) {
            confirm(position);
        }
    }

    private void confirm(long position) {
        if (position > confirmed) {
            confirmed = position;
            spare.clear();
            for (int node : context.peers()) {
                if (echoed.getOrDefault(node, 0L) < position) {
                    spare.add(node);
                }
            }
        }
        if (confirmed >= sent) {
            unasked.clear();
        }
        while (!waiting.isEmpty() && waiting.peekFirst().position() <= confirmed) {
            Waiting read = waiting.removeFirst();
            answer(read, read.index());
        }
    }

    /** This node no longer leads: all reads fail. */
    void failAll() {
        while (!waiting.isEmpty()) {
            answer(waiting.removeFirst(), -1);
        }
    }

    private void answer(Waiting read, long index) {
        if (read.requester() != context.self()) {
            context.send(read.requester(), new CommonMessage.ReadIndexResponse(read.token(), index));
        } else if (index < 0) {
            context.emit(new Effect.ReadFailed(read.token()));
        } else {
            context.emit(new Effect.ReadReady(read.token(), index));
        }
    }
}
