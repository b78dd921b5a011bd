package io.metroon.replica;

import io.metroon.consensus.ConsensusSettings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Bounds the bytes of commands that this node has proposed and that have not taken effect, by what disks, links and the state machine
 * really take. Other commands wait at this node, where a small one can pass them, and where one that times out has cost nothing.
 *
 * <p>Each command measures the cluster: the bytes in flight when it was proposed have passed when it takes effect. The window is what
 * passes at that rate within the <em>target</em>: an election timeout, plus the syncs that no smaller window would avoid. It begins
 * with one message, also after an idle time, and at most doubles in a round trip.
 *
 * <p>Small commands, such as the renewal of a lease, have a window of the same size to themselves. On the loop.
 */
final class ProposalWindow {
    private static final int SMALL_BYTES_MAX = 1 << 10;

    /** The sync in progress and the one with the entry, each with a slice of the log's next segment. */
    private static final int SYNCS_OF_COMMAND = 4;

    private static final int LOSS_DOUBLINGS_MAX = 2;
    private static final int LOSS_MESSAGES_MAX = 32;

    private final Environment.Clock clock;
    private final LongSupplier syncNanos;
    private final int smallest;
    private final int largest;
    private final int electionTicks;
    private final long queueNanos;
    private final Map<Long, Flight> inFlight = new LinkedHashMap<>();
    private long allowance;
    private long smallBytes;
    private long largeBytes;
    private long settledNanos;
    private int quietTicks;
    private int losses;

    /** A command, and all bytes that were in flight with it when it was proposed. */
    private record Flight(int bytes, long windowBytes, long proposedNanos) {}

    /** {@code syncNanos} is the time of a sync of few bytes. */
    ProposalWindow(ConsensusSettings settings, Environment.Clock clock, LongSupplier syncNanos) {
        this.clock = clock;
        this.syncNanos = syncNanos;
        largest = settings.windowBytes();
        smallest = Math.min(settings.messageBytes(), largest);
        electionTicks = settings.electionTimeoutTicks();
        queueNanos =
                TimeUnit.MILLISECONDS.toNanos((long) settings.electionTimeoutTicks() * Environment.Clock.TICK_MILLIS);
        allowance = smallest;
    }

    static boolean isSmall(int commandBytes) {
        return commandBytes <= SMALL_BYTES_MAX;
    }

    /** Whether a command of this size may be proposed. The last one may exceed the window, so that one of any size gets its turn. */
    boolean hasRoomFor(int commandBytes) {
        return (isSmall(commandBytes) ? smallBytes : largeBytes) < allowance;
    }

    /** Whether a command is proposed to the current leader, and not known to be lost. */
    boolean contains(long sequence) {
        return inFlight.containsKey(sequence);
    }

    /** A command was proposed, perhaps again. */
    void proposed(long sequence, int commandBytes) {
        long now = clock.monotonicNanos();
        if (inFlight.isEmpty() && now - settledNanos > targetNanos()) {
            allowance = smallest;
        }
        if (!inFlight.containsKey(sequence)) {
            count(commandBytes, 1);
            inFlight.put(sequence, new Flight(commandBytes, smallBytes + largeBytes, now));
        }
    }

    private void count(int commandBytes, long sign) {
        if (isSmall(commandBytes)) {
            smallBytes += sign * commandBytes;
        } else {
            largeBytes += sign * commandBytes;
        }
    }

    /** A command took effect. Returns those that were proposed before it, and are still open. */
    List<Long> applied(long sequence) {
        Flight flight = inFlight.get(sequence);
        if (flight == null) {
            return List.of();
        }
        // Links and the leader keep the order, so earlier proposals were lost. Small commands would keep the timeout
        // from finding that out.
        List<Long> lost = new ArrayList<>(0);
        for (long first = oldest(); first != sequence; first = oldest()) {
            lost.add(first);
            remove(first);
        }
        remove(sequence);
        losses = 0;
        double speed = (double) targetNanos() / Math.max(1, settledNanos - flight.proposedNanos());
        long fitting = (long) (flight.windowBytes() * Math.min(speed, 2));
        // A quick command in an empty window says nothing against a large one.
        long next = speed < 1 ? Math.min(allowance, fitting) : Math.max(allowance, fitting);
        allowance = Math.max(smallest, Math.min(largest, next));
        return lost;
    }

    private long oldest() {
        return inFlight.keySet().iterator().next();
    }

    private long targetNanos() {
        return queueNanos + SYNCS_OF_COMMAND * syncNanos.getAsLong();
    }

    /** The leader refused a command. */
    void refused(long sequence) {
        remove(sequence);
    }

    private void remove(long sequence) {
        Flight flight = inFlight.remove(sequence);
        if (flight != null) {
            count(flight.bytes(), -1);
            quietTicks = 0;
            settledNanos = clock.monotonicNanos();
        }
    }

    /** Commands took longer than their timeout, or the leader has too many. */
    void shrink() {
        allowance = Math.max(smallest, allowance / 2);
    }

    /** Proposals to an earlier leader don't count any more. The next one has them to finish, so the window begins again. */
    void clear() {
        inFlight.clear();
        smallBytes = 0;
        largeBytes = 0;
        quietTicks = 0;
        allowance = smallest;
    }

    /**
     * Handles a tick in which the log could have taken a command. If none takes effect for two election timeouts, and one more for
     * each message that they fill, the proposals were lost on the way. They may only be slow, so the next ones get twice the time.
     *
     * @return the small ones among them, whose copies would hardly slow the log further
     */
    List<Long> tick() {
        long timeouts = 2 + Math.min(largeBytes / smallest, LOSS_MESSAGES_MAX);
        if (!inFlight.isEmpty() && ++quietTicks > (timeouts * electionTicks) << losses) {
            losses = Math.min(losses + 1, LOSS_DOUBLINGS_MAX);
            List<Long> small = inFlight.entrySet().stream()
                    .filter(flight -> isSmall(flight.getValue().bytes()))
                    .map(Map.Entry::getKey)
                    .toList();
            clear();
            return small;
        }
        return List.of();
    }
}
