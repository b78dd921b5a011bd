package io.metroon.consensus.engine;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.ClockReading;
import io.metroon.consensus.CommonMessage;
import io.metroon.consensus.Effect;
import io.metroon.consensus.Lease;
import io.metroon.consensus.ReadSettings;
import io.metroon.consensus.TraceEvent;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Asks the followers in every heartbeat interval whether they still follow this leader. If n - q1 + 1 voters answer a
 * round, no other leader had been elected before the round was sent. If they also granted a lease, it counts from then.
 * Timestamps from their answers are returned once a later round is confirmed.
 *
 * <p>Invariants: a lease counts from when its round was sent, never from the answers; no answer to a round up to {@code
 * leaseFreeThrough} counts for a lease; there is no lease during a leadership transfer or in a term that began with a
 * seal in the log; once the epoch is sealed there is neither a lease nor a returned timestamp.
 */
final class FollowersChecker {
    private static final int ROUNDS_KEPT = 256;
    private static final int ECHOES_KEPT = 16;

    private final CoreContext context;
    private final ReadSettings settings;
    private final Ballot ballot;
    /** The slot to apply before a read; followers may be told how fresh they are only from there on. */
    private final LongSupplier readableFrom;

    private final LeaderRest rest;
    private final TreeMap<Long, ClockReading> sent = new TreeMap<>();
    private final Map<Integer, Long> answered = new TreeMap<>();
    private final Map<Integer, Long> granted = new TreeMap<>();
    private final Map<Integer, Deque<Echo>> echoes = new TreeMap<>();
    private long round;
    private long confirmed;
    private long leaseFreeThrough;
    private boolean leaseFree;
    private boolean stopped;
    private Lease lease = Lease.NONE;

    /** A member's timestamp, to be returned once a round after {@code afterRound} is confirmed. */
    private record Echo(long stamp, long afterRound) {}

    FollowersChecker(CoreContext context, Ballot ballot, LongSupplier readableFrom, LeaderRest rest) {
        this.context = context;
        this.settings = context.settings().reads();
        this.ballot = ballot;
        this.readableFrom = readableFrom;
        this.rest = rest;
    }

    // ---- questions ----

    /** Sends a new round to all members. */
    void ask(long commitUpTo) {
        boolean timeIsKnown = context.now() > 0;
        if (stopped || !settings.pulses() || !timeIsKnown) {
            return;
        }
        sent.put(++round, context.clocks());
        if (sent.size() > ROUNDS_KEPT) {
            sent.pollFirstEntry();
        }
        boolean fresh = commitUpTo >= readableFrom.getAsLong();
        boolean rests = rest.announces(round);
        context.peers().forEach(node -> {
            long echo = fresh ? echoFor(node) : 0;
            context.send(node, new CommonMessage.Pulse(ballot, round, commitUpTo, echo, leaseFree, rests));
        });
        count();
    }

    private long echoFor(int node) {
        long echo = 0;
        Deque<Echo> waiting = echoes.getOrDefault(node, new ArrayDeque<>());
        while (!waiting.isEmpty()
                && context.readRules().mayEcho(waiting.peekFirst().afterRound(), confirmed)) {
            echo = waiting.removeFirst().stamp();
        }
        return echo;
    }

    // ---- answers ----

    void answered(int node, CommonMessage.PulseAck ack) {
        if (stopped || ack.round() > round) {
            return;
        }
        rest.answered(node, ack);
        answered.merge(node, ack.round(), Math::max);
        if (ack.leaseNanos() >= settings.leaseNanos() && ack.round() > leaseFreeThrough) {
            granted.merge(node, ack.round(), Math::max);
        }
        Deque<Echo> waiting = echoes.computeIfAbsent(node, member -> new ArrayDeque<>());
        if (waiting.size() < ECHOES_KEPT) {
            waiting.add(new Echo(ack.stamp(), round));
        }
        count();
    }

    private void count() {
        long before = confirmed;
        confirmed = Math.max(confirmed, newestOfBlock(answered));
        ClockReading asked = sent.get(confirmed);
        if (confirmed > before && asked != null) {
            context.timestamps().confirmed(asked, readableFrom.getAsLong());
        }
        if (settings.leases() && !leaseFree) {
            extend(newestOfBlock(granted));
        }
    }

    /** The newest round that enough voters have answered, this node included. */
    private long newestOfBlock(Map<Integer, Long> answers) {
        if (isBlock(0)) {
            return round;
        }
        long newest = 0;
        for (long candidate : answers.values()) {
            long others = 0;
            for (Map.Entry<Integer, Long> answer : answers.entrySet()) {
                others += answer.getValue() >= candidate && context.epoch().isVoter(answer.getKey()) ? 1 : 0;
            }
            newest = isBlock(others) ? Math.max(newest, candidate) : newest;
        }
        return newest;
    }

    private boolean isBlock(long others) {
        return context.readRules().confirmsRead(others + 1, context.epoch());
    }

    private void extend(long grantedRound) {
        ClockReading asked = sent.get(grantedRound);
        if (asked == null || grantedRound <= leaseFreeThrough) {
            return;
        }
        ClockReading since = context.readRules().leaseSince(asked, context.clocks());
        long until = since.monotonicNanos() + settings.usableLeaseNanos();
        if (lease.equals(Lease.NONE) || until - lease.untilNanos() > 0) {
            if (lease.equals(Lease.NONE)) {
                context.trace(TraceEvent.LEASE_BEGUN, grantedRound);
            }
            change(new Lease(since, until, context.toleranceNanos()));
        }
    }

    private void change(Lease to) {
        lease = to;
        context.emit(new Effect.LeaseChanged(to));
    }

    // ---- giving up the lease ----

    /**
     * Handles a tick. If the machine may have been suspended, earlier rounds no longer show how much time has passed.
     */
    void tick() {
        if (context.clocksDisagree()) {
            drop();
        }
    }

    /** Ends the lease; no round sent so far can give another one. */
    private void drop() {
        leaseFreeThrough = round;
        granted.clear();
        if (!lease.equals(Lease.NONE)) {
            context.trace(TraceEvent.LEASE_DROPPED, round);
            change(Lease.NONE);
        }
    }

    /** Gives up the lease and tells the members, so that they can elect another leader. */
    void release(long commitUpTo) {
        forgoLease();
        ask(commitUpTo);
    }

    /** Gives up the lease; no later round can give one. */
    void forgoLease() {
        drop();
        leaseFree = true;
    }

    /** Leads on after a transfer that failed; later rounds can give a lease again. */
    void resume() {
        leaseFreeThrough = round;
        leaseFree = false;
    }

    /** Stops permanently. */
    void stop() {
        drop();
        stopped = true;
    }
}
