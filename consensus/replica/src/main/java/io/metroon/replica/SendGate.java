package io.metroon.replica;

import io.metroon.consensus.Effect;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Delays each message until the log is durable up to the LSN that the message names. On the loop. */
final class SendGate {
    /**
     * Messages to peers that may wait. A node whose disk hangs answers every heartbeat, and all answers wait for its promise. A disk that
     * works has far fewer waiting: a leader sends a window of 1,024 slots at most.
     */
    private static final int HELD_MAX = 8_192;

    private final TreeMap<Long, Deque<Effect.Send>> held = new TreeMap<>();
    private final int self;
    private final Consumer<Effect.Send> release;
    private long durableLsn;
    private int heldForPeers;

    SendGate(int self, long durableLsn, Consumer<Effect.Send> release) {
        this.self = self;
        this.durableLsn = durableLsn;
        this.release = release;
    }

    void accept(Effect.Send send) {
        if (send.afterLsn() <= durableLsn) {
            release.accept(send);
            return;
        }
        held.computeIfAbsent(send.afterLsn(), lsn -> new ArrayDeque<>()).add(send);
        if (send.to() != self && ++heldForPeers > HELD_MAX) {
            dropOldest();
        }
    }

    /** The network may lose any message to a peer. The node's own promises and votes are not sent again. */
    private void dropOldest() {
        for (Iterator<Deque<Effect.Send>> byLsn = held.values().iterator(); byLsn.hasNext(); ) {
            Deque<Effect.Send> sends = byLsn.next();
            for (Iterator<Effect.Send> each = sends.iterator(); each.hasNext(); ) {
                if (each.next().to() != self) {
                    each.remove();
                    heldForPeers--;
                    if (sends.isEmpty()) {
                        byLsn.remove();
                    }
                    return;
                }
            }
        }
    }

    void durable(long lsn) {
        durableLsn = Math.max(durableLsn, lsn);
        while (!held.isEmpty() && held.firstKey() <= durableLsn) {
            for (Effect.Send send : held.pollFirstEntry().getValue()) {
                if (send.to() != self) {
                    heldForPeers--;
                }
                release.accept(send);
            }
        }
    }
}
