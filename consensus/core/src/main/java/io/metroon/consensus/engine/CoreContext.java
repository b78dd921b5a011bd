package io.metroon.consensus.engine;

import io.metroon.consensus.ClockReading;
import io.metroon.consensus.ConsensusSettings;
import io.metroon.consensus.Effect;
import io.metroon.consensus.LogRecord;
import io.metroon.consensus.Message;
import io.metroon.consensus.TraceEvent;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.StoreId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * What the parts of a core share: the node's identity, its epoch, the time, and the output. Records are collected until
 * another effect is emitted, so that each step appends as few times as possible, and always before it sends.
 *
 * <p>Invariant: a node sends nothing in an epoch before the record that it entered the epoch is durable.
 */
public final class CoreContext {
    private final int self;
    private final StoreId store;
    private final ConsensusSettings settings;
    private final EpochRules rules;
    private final ReadRules readRules;
    private final RandomGenerator random;
    private final List<LogRecord> gathered = new ArrayList<>();
    private EpochConfig epoch;
    private List<Integer> peers;
    private List<Integer> voterPeers;
    private long enteredLsn;
    private final LeaseGrant leaseGrant;
    private final EchoedTimestamps timestamps;
    private final Timeouts timeouts = new Timeouts(this);
    private long now;
    private long wallClockMillis;
    private ClockReading clocks = new ClockReading(0, 0);
    private boolean clocksDisagree;
    private long lastLsn;
    private long durableLsn;
    private long unsyncedSince;
    private final ByteCount unsynced = new ByteCount();
    private Consumer<Effect> out = effect -> {};

    /** For a node whose log ends in this epoch. */
    public CoreContext(
            int self,
            StoreId store,
            EpochConfig epoch,
            ConsensusSettings settings,
            EpochRules rules,
            ReadRules readRules,
            RandomGenerator random,
            long lastLsn) {
        this.self = self;
        this.store = store;
        this.settings = settings;
        this.rules = rules;
        this.readRules = readRules;
        this.random = random;
        this.lastLsn = lastLsn;
        this.durableLsn = lastLsn;
        this.epoch = epoch;
        this.peers = peersIn(epoch);
        this.voterPeers = peers.stream().filter(epoch::isVoter).toList();
        this.leaseGrant = new LeaseGrant(settings.reads());
        this.timestamps = new EchoedTimestamps(this);
        if (lastLsn > 0 && readRules.waitsAfterRestart()) {
            leaseGrant.restart();
        }
    }

    private List<Integer> peersIn(EpochConfig config) {
        return config.members().stream()
                .map(Member::node)
                .filter(node -> node != self)
                .toList();
    }

    /**
     * Enters another epoch. Later messages wait until the record of this is durable.
     *
     * @param chosenUpTo everything up to here is chosen, and its value is in the log; 0 if unknown
     */
    void enter(EpochConfig next, long chosenUpTo) {
        epoch = next;
        peers = peersIn(next);
        voterPeers = peers.stream().filter(next::isVoter).toList();
        leaseGrant.end();
        enteredLsn = append(new LogRecord.EpochStarted(next, chosenUpTo));
    }

    void emitTo(Consumer<Effect> sink) {
        out = sink;
    }

    /** This node. */
    public int self() {
        return self;
    }

    /** This node's data directory. */
    public StoreId store() {
        return store;
    }

    /** The configuration in force. */
    public EpochConfig epoch() {
        return epoch;
    }

    /** All other members. */
    public List<Integer> peers() {
        return peers;
    }

    /** The other members that vote. */
    public List<Integer> voterPeers() {
        return voterPeers;
    }

    /** Limits and times. */
    public ConsensusSettings settings() {
        return settings;
    }

    /** The times of the settings, adapted to a slow cluster. */
    public Timeouts timeouts() {
        return timeouts;
    }

    /** The rules of epochs. */
    EpochRules rules() {
        return rules;
    }

    /** The rules of reads. */
    ReadRules readRules() {
        return readRules;
    }

    /** Whether this node's data directory is a member of the epoch. */
    public boolean isMember() {
        return rules.mayAct(epoch, self, store);
    }

    /** Ticks since start. */
    public long now() {
        return now;
    }

    /** Milliseconds since 1970; only for timestamps. */
    public long wallClockMillis() {
        return wallClockMillis;
    }

    void tick(long wallClock, long monotonicNanos, int count) {
        ClockReading then = clocks;
        clocks = ClockReading.of(monotonicNanos, wallClock);
        clocksDisagree = now > 0 && clocks.disagreementNanos(then) > toleranceNanos();
        if (clocksDisagree) {
            trace(TraceEvent.CLOCKS_DISAGREED, 0);
        }
        now += count;
        wallClockMillis = wallClock;
        leaseGrant.tick(monotonicNanos);
    }

    /** Both clocks at the last tick. */
    ClockReading clocks() {
        return clocks;
    }

    /** Whether the machine seems to have been suspended between the last two ticks. */
    boolean clocksDisagree() {
        return clocksDisagree;
    }

    /** How far the clocks may disagree about a period before it is ignored. */
    long toleranceNanos() {
        return readRules.toleranceNanos(settings.reads());
    }

    /** The lease that this voter has granted, if any. */
    LeaseGrant leaseGrant() {
        return leaseGrant;
    }

    /** Whether this node must not help to elect the candidate, because it granted a lease to another leader. */
    public boolean leaseForbids(int candidate) {
        boolean forbidden = leaseGrant.forbids(candidate);
        if (forbidden) {
            trace(TraceEvent.LEASE_RESPECTED, 0);
        }
        return forbidden;
    }

    /** The timestamps given to leaders. */
    EchoedTimestamps timestamps() {
        return timestamps;
    }

    /** A random first number for tokens, which no earlier process of this node used. */
    long randomToken() {
        return random.nextLong() >>> 2;
    }

    /** Appends a record to the log and returns its LSN. */
    public long append(LogRecord record) {
        if (lastLsn == durableLsn) {
            unsyncedSince = now;
        }
        gathered.add(record);
        unsynced.add(++lastLsn, record.weight());
        return lastLsn;
    }

    /** LSN of the last record appended, durable or not. */
    public long lastLsn() {
        return lastLsn;
    }

    /** LSN of the last record known to be durable. */
    public long durableLsn() {
        return durableLsn;
    }

    void durable(long lsn) {
        if (lsn > durableLsn) {
            timeouts.synced(now - unsyncedSince);
            durableLsn = lsn;
            unsyncedSince = now;
            unsynced.settle(lsn);
        }
    }

    /** Bytes of records that the disk has not synced yet. */
    long unsyncedBytes() {
        return unsynced.bytes();
    }

    /**
     * How many ticks ago the oldest unsynced record was appended, or the disk last synced; 0 if nothing is unsynced.
     */
    public long syncPendingTicks() {
        return lastLsn == durableLsn ? 0 : now - unsyncedSince;
    }

    /** Emits an effect, after the records collected before it. */
    public void emit(Effect effect) {
        flushRecords();
        out.accept(effect);
    }

    void flushRecords() {
        if (!gathered.isEmpty()) {
            out.accept(new Effect.Append(List.copyOf(gathered), lastLsn));
            gathered.clear();
        }
    }

    /** Sends a message that depends on no unsynced record. */
    public void send(int to, Message message) {
        sendAfter(0, to, message);
    }

    /** Sends a message once the log is durable up to {@code lsn}, as a peer may act on it as soon as it arrives. */
    public void sendAfter(long lsn, int to, Message message) {
        emit(new Effect.Send(to, epoch.epoch(), message, rules.gate(lsn, enteredLsn)));
    }

    /** Reports an event. */
    public void trace(TraceEvent event, long slot) {
        emit(new Effect.Trace(event, slot));
    }

    /** A random number of ticks between {@code least} and {@code most}, both included. */
    public int randomTicks(int least, int most) {
        return most <= least ? least : random.nextInt(least, most + 1);
    }
}
