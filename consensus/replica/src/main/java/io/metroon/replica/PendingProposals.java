package io.metroon.replica;

import io.metroon.consensus.Effect.Refused.Reason;
import io.metroon.replica.ReplicaException.Kind;
import io.metroon.replica.transport.PeerNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Commands proposed at this node that have not taken effect yet. They are proposed again when the leader changes, and once
 * if they are lost on their way to it; the session table makes each take effect once. On the loop, except {@link #answer}.
 *
 * @param <R> a reply
 */
final class PendingProposals<R> {
    /** A proposed command is waited for until the log has applied nothing for so many of its timeouts and syncs. */
    private static final int STALL_TIMEOUTS = 5;

    private static final int STALL_SYNCS = 10;

    /** The longest wait, in timeouts, since the log may advance without the command. */
    private static final int TIMEOUTS_MAX = 30;

    private final Environment.Clock clock;
    private final ReplicaSettings settings;
    private final LongSupplier syncNanos;
    private final BiConsumer<Long, byte[]> propose;
    private final TreeMap<Long, Pending<R>> pending = new TreeMap<>();
    /** Commands that are not proposed now, in a queue for each of the two windows. */
    private final TreeMap<Long, Pending<R>> waitingSmall = new TreeMap<>();

    private final TreeMap<Long, Pending<R>> waitingLarge = new TreeMap<>();

    /** The futures of all pending commands. */
    private final ConcurrentMap<Long, CompletableFuture<Committed<R>>> answers = new ConcurrentHashMap<>();

    private final Map<Long, Pending<R>> attempts = new HashMap<>();
    private final ProposalWindow window;
    private long nonce;
    private volatile long session;
    private long sequence;
    private long ticket;
    private long openingTicket;
    /** Whether the last proposal was refused. Then none is made until the next retry. */
    private boolean paused;

    private int ticksToRetry;
    private long pendingBytes;
    private long appliedSlot;
    private long advancedNanos;
    private long receivedNanos;

    private static final class Pending<R> {
        final long sequence;
        final byte[] command;
        final long addedNanos;
        final long timeoutNanos;
        final CompletableFuture<Committed<R>> future;

        /** Proposals of this command with an unknown outcome. */
        int unsettled;

        long lastTicket;
        boolean wasLost;

        Pending(
                long sequence,
                byte[] command,
                long nowNanos,
                long timeoutNanos,
                CompletableFuture<Committed<R>> future) {
            this.sequence = sequence;
            this.command = command;
            this.addedNanos = nowNanos;
            this.timeoutNanos = timeoutNanos;
            this.future = future;
        }
    }

    /** {@code nonce} identifies this process's session; {@code propose} takes a ticket and a payload. */
    PendingProposals(
            Environment.Clock clock,
            ReplicaSettings settings,
            LongSupplier syncNanos,
            long nonce,
            BiConsumer<Long, byte[]> propose) {
        this.clock = clock;
        this.settings = settings;
        this.syncNanos = syncNanos;
        this.advancedNanos = clock.monotonicNanos();
        this.receivedNanos = advancedNanos;
        this.nonce = nonce;
        // Random tickets: a refusal meant for an earlier process of this node must not match one.
        this.ticket = nonce >>> 2;
        this.propose = propose;
        this.window = new ProposalWindow(settings.consensus(), clock, syncNanos);
    }

    int size() {
        return pending.size();
    }

    void add(byte[] command, Duration timeout, CompletableFuture<Committed<R>> future) {
        if (pending.size() >= settings.pendingMax()) {
            future.completeExceptionally(new ReplicaException(
                    Kind.OVERLOADED, settings.pendingMax() + " commands are waiting at this node already"));
            return;
        }
        boolean isFull = pendingBytes + command.length > settings.consensus().queueBytes() && !pending.isEmpty();
        // Small commands are bounded by their number.
        if (isFull && !ProposalWindow.isSmall(command.length)) {
            future.completeExceptionally(new ReplicaException(
                    Kind.OVERLOADED, "commands of " + pendingBytes + " bytes are waiting at this node already"));
            return;
        }
        Pending<R> added = new Pending<>(++sequence, command, clock.monotonicNanos(), timeout.toNanos(), future);
        pending.put(added.sequence, added);
        answers.put(added.sequence, future);
        enqueue(added);
        pendingBytes += command.length;
        if (session != 0) {
            attemptWaiting();
        } else {
            openSession();
        }
    }

    private void enqueue(Pending<R> command) {
        (ProposalWindow.isSmall(command.command.length) ? waitingSmall : waitingLarge).put(command.sequence, command);
    }

    private void attemptWaiting() {
        attemptWaiting(waitingSmall);
        attemptWaiting(waitingLarge);
    }

    /**
     * Proposes waiting commands while the window has room: the oldest first, but the newest if the oldest has waited
     * for half its timeout. Under overload the oldest would be too late in any case, and so would every command after
     * it.
     */
    private void attemptWaiting(NavigableMap<Long, Pending<R>> waiting) {
        while (!paused && !waiting.isEmpty()) {
            Pending<R> oldest = waiting.firstEntry().getValue();
            boolean isLate = clock.monotonicNanos() - oldest.addedNanos > oldest.timeoutNanos / 2;
            Pending<R> next = isLate ? waiting.lastEntry().getValue() : oldest;
            if (!window.hasRoomFor(next.command.length)) {
                return;
            }
            waiting.remove(next.sequence);
            attempt(next);
        }
    }

    private void attempt(Pending<R> command) {
        window.proposed(command.sequence, command.command.length);
        command.unsettled++;
        command.lastTicket = ++ticket;
        attempts.put(ticket, command);
        SessionCall call = new SessionCall(session, command.sequence, pending.firstKey(), command.command);
        propose.accept(ticket, call.encode());
    }

    private void openSession() {
        if (openingTicket == 0) {
            openingTicket = ++ticket;
            propose.accept(openingTicket, SessionCall.opening(nonce).encode());
        }
    }

    /** A session was opened, perhaps by this node. */
    void sessionOpened(long openedNonce, long id) {
        if (openedNonce == nonce && session == 0) {
            session = id;
            openingTicket = 0;
            attemptAll();
        }
    }

    /**
     * A session was removed from the table. If it is this node's, no pending command took effect or can do so any more.
     */
    void sessionGone(long id) {
        if (id == session) {
            session = 0;
            nonce++;
            openingTicket = 0;
            openSession();
        }
    }

    void leaderKnown() {
        paused = false;
        openingTicket = 0;
        attemptAll();
    }

    private void attemptAll() {
        if (pending.isEmpty()) {
            return;
        }
        if (session == 0) {
            openSession();
        } else {
            window.clear();
            pending.values().forEach(this::enqueue);
            attemptWaiting();
        }
    }

    void refused(long refusedTicket, Reason reason) {
        if (refusedTicket == openingTicket) {
            openingTicket = 0;
            return;
        }
        Pending<R> command = attempts.remove(refusedTicket);
        if (command == null) {
            return;
        }
        command.unsettled--;
        if (command.lastTicket == refusedTicket) {
            lastAttemptRefused(command, reason);
        }
    }

    private void lastAttemptRefused(Pending<R> command, Reason reason) {
        window.refused(command.sequence);
        paused = true;
        if (reason == Reason.OVERLOADED) {
            window.shrink();
        }
        if (!pending.containsKey(command.sequence)) {
            return;
        }
        enqueue(command);
        if (reason == Reason.OVERLOADED && command.unsettled == 0) {
            remove(command.sequence);
            command.future.completeExceptionally(
                    new ReplicaException(Kind.OVERLOADED, "too many commands are waiting at the leader"));
        }
    }

    /**
     * Answers a command that took effect, if it is one of this node, before the loop hears of it: the caller need not wait for the
     * loop. On any thread. {@link #applied} must follow.
     */
    void answer(Applier.Result<R> result) {
        R reply = result.reply();
        if (reply != null && result.call().session() == session) {
            CompletableFuture<Committed<R>> future = answers.get(result.call().sequence());
            if (future != null) {
                future.complete(new Committed<>(result.slot(), reply));
            }
        }
    }

    /** A command took effect at a slot, perhaps one of this node. */
    void applied(long appliedSession, long appliedSequence, long slot, @Nullable R reply) {
        if (appliedSession != session) {
            return;
        }
        List<Long> passed = window.applied(appliedSequence);
        Pending<R> command = remove(appliedSequence);
        // Of several copies an earlier one may have taken effect, which has passed nothing.
        if (command != null && command.unsettled == 1) {
            repeat(passed);
        }
        attemptWaiting();
        if (command == null) {
            return;
        }
        if (reply == null) {
            // It took effect within a snapshot that this node loaded, so this node never had the reply.
            command.future.completeExceptionally(unknown());
        } else {
            command.future.complete(new Committed<>(slot, reply));
        }
    }

    /** Only once: behind a link that loses all, a command must time out, so that its caller tries another node. */
    private void repeat(List<Long> lost) {
        for (long lostSequence : lost) {
            Pending<R> command = pending.get(lostSequence);
            if (command != null && !command.wasLost) {
                command.wasLost = true;
                enqueue(command);
            }
        }
    }

    private @Nullable Pending<R> remove(long removedSequence) {
        Pending<R> removed = pending.remove(removedSequence);
        answers.remove(removedSequence);
        waitingSmall.remove(removedSequence);
        waitingLarge.remove(removedSequence);
        pendingBytes -= removed == null ? 0 : removed.command.length;
        return removed;
    }

    private static ReplicaException unknown() {
        return new ReplicaException(
                Kind.OUTCOME_UNKNOWN,
                "no answer within the timeout; the command may have taken effect, or may still do so");
    }

    /** A long frame is still arriving. News of the commands may wait behind it. */
    void receiving() {
        receivedNanos = clock.monotonicNanos();
        advancedNanos = receivedNanos;
    }

    /**
     * Fails commands after their timeout, and retries those that found no leader.
     *
     * @param lastSlot the end of the log
     * @param applied the last slot that has taken effect
     */
    void tick(boolean hasLeader, long lastSlot, long applied) {
        boolean isIdle = applied >= lastSlot
                && clock.monotonicNanos() - receivedNanos > 2 * PeerNetwork.Receiver.SLOW_FRAME_NANOS;
        if (isIdle || applied > appliedSlot) {
            repeat(window.tick());
        }
        if (applied > appliedSlot) {
            appliedSlot = applied;
            advancedNanos = clock.monotonicNanos();
        }

        if (++ticksToRetry < settings.retryTicks()) {
            return;
        }
        ticksToRetry = 0;
        paused = false;
        attempts.values().removeIf(command -> !pending.containsKey(command.sequence));
        expire(hasLeader);
        if (session == 0 && !pending.isEmpty()) {
            openingTicket = 0;
            openSession();
        } else {
            attemptWaiting();
        }
    }

    private void expire(boolean hasLeader) {
        long now = clock.monotonicNanos();
        List<Pending<R>> overdue = pending.values().stream()
                .filter(command -> isOverdue(command, hasLeader, now))
                .toList();
        if (overdue.stream().anyMatch(command -> command.unsettled > 0)) {
            window.shrink();
        }
        overdue.forEach(
                command -> fail(command, "no leader accepted the command within the timeout; nothing happened"));
    }

    /** A caller who is told that the outcome is unknown sends the command again. If the log is only slow, that copy would be too late as well. */
    private boolean isOverdue(Pending<R> command, boolean hasLeader, long nowNanos) {
        long waited = nowNanos - command.addedNanos;
        if (!hasLeader || !window.contains(command.sequence)) {
            return waited > command.timeoutNanos;
        }
        long stalled = Math.min(waited, nowNanos - advancedNanos) - STALL_SYNCS * syncNanos.getAsLong();
        return Math.max(stalled / STALL_TIMEOUTS, waited / TIMEOUTS_MAX) > command.timeoutNanos;
    }

    private void fail(Pending<R> command, String ifNothingHappened) {
        remove(command.sequence);
        command.future.completeExceptionally(
                command.unsettled > 0 ? unknown() : new ReplicaException(Kind.UNAVAILABLE, ifNothingHappened));
    }

    void close() {
        new ArrayList<>(pending.values()).forEach(command -> fail(command, "the node is closing; nothing happened"));
    }
}
