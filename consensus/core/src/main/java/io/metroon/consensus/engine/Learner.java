package io.metroon.consensus.engine;

import io.metroon.consensus.ConsensusSettings;
import io.metroon.consensus.Effect;
import io.metroon.consensus.Entry;
import io.metroon.consensus.EntryKind;
import io.metroon.consensus.EpochMessage;
import io.metroon.consensus.Hash128;
import io.metroon.consensus.LogRecord;
import io.metroon.consensus.Message;
import io.metroon.consensus.RecoveredState;
import io.metroon.consensus.TraceEvent;
import io.metroon.consensus.Vote;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.EpochConfigCodec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Follows the chosen entries, commits them in slot order, and fetches missing ones from any peer that has them. Every
 * replica can {@linkplain EntrySender send} chosen entries, so a node that can't reach the leader catches up through
 * another one.
 *
 * <p>Invariants: {@code chosenUpTo <= knownChosenUpTo}; neither ever decreases; every slot up to {@code chosenUpTo} was
 * committed exactly once, in order; nothing after a seal is chosen before the next epoch is entered.
 */
public final class Learner {
    /** Ticks to wait before asking a peer for a missing entry, which may only be late. */
    private static final int GAP_TIMEOUT_TICKS = 2;
    /** If the leader's last entries came within this many heartbeats, missing ones are assumed to be on their way. */
    private static final int UNDER_WAY_HEARTBEATS = 4;
    /** Ticks before another peer is asked. Grows with each attempt, because the answer may only be slow. */
    static final int LEARN_TIMEOUT_TICKS = 30;

    private static final int LEARN_TIMEOUT_DOUBLINGS = 2;
    /** Maximum number of slots in a request. */
    private static final int LEARN_SLOTS = 4_096;

    /** More than a follower that keeps up ever lacks. */
    private static final int FAR_SLOTS = 2_048;

    private final CoreContext context;
    private final VoteTable votes;
    private final LoggedSlots logged;
    private final UnaryOperator<Entry> learning;
    private final Consumer<Entry> confirming;
    private long chosenUpTo;
    private long knownChosenUpTo;
    private long applied;
    private long compactedThrough;
    private Hash128 runningHash;
    private @Nullable EpochConfig sealedBy;
    private int toldOfSeal;
    private long sealedSlot;
    private Hash128 sealedHash = Hash128.ZERO;
    private final LogComparison comparison;
    /** Committed entries that are not applied yet. */
    private final ByteCount unapplied = new ByteCount();

    private final List<Entry> committed = new ArrayList<>();

    /** The last slot that each node, a member of this epoch or not, is known to have chosen. */
    private final Map<Integer, Long> sources = new TreeMap<>();

    private int sourceTurn;
    /** The peer that supplied the last entries; 0 for none. */
    private int supplier;

    /** Consecutive requests without a result. */
    private int fruitless;

    private long gapSince = -1;
    private long askedAt = -1;
    /** The first slot of the last request to a peer. */
    private long askedFrom;

    private long arrivedAt = Long.MIN_VALUE / 2;
    private long arrivingFrom;
    private boolean fetchingSnapshot;

    /** Starts with what the disk gave back. The functions are {@link Engine#learning} and {@link Engine#confirming}. */
    Learner(
            CoreContext context,
            VoteTable votes,
            RecoveredState recovered,
            UnaryOperator<Entry> learning,
            Consumer<Entry> confirming) {
        this.context = context;
        this.votes = votes;
        this.logged = new LoggedSlots(recovered);
        this.learning = learning;
        this.confirming = confirming;
        this.comparison = new LogComparison(context);
        this.chosenUpTo = recovered.appliedSlot();
        this.applied = recovered.appliedSlot();
        this.compactedThrough = recovered.snapshotSlot();
        this.runningHash = recovered.appliedHash();
        this.knownChosenUpTo = Math.max(recovered.appliedSlot(), recovered.chosenMark());
    }

    /** Commits what the log already shows to be chosen. */
    void start() {
        chooseLogged();
        knownChosenUpTo = Math.max(knownChosenUpTo, context.epoch().startsAfter());
    }

    private void chooseLogged() {
        while (sealedBy == null) {
            Vote vote = votes.get(chosenUpTo + 1);
            Entry entry = vote == null ? null : vote.entry();
            boolean chosen = vote != null && (vote.state() == Vote.State.CHOSEN || logged.contains(vote.slot()));
            if (!chosen || entry == null) {
                break;
            }
            choose(entry);
        }
    }

    /** End of the chosen prefix whose values this node has. */
    public long chosenUpTo() {
        return chosenUpTo;
    }

    /** End of the prefix known to be chosen; values of slots before the epoch may be missing here. */
    public long decidedUpTo() {
        return Math.max(chosenUpTo, context.epoch().startsAfter());
    }

    /** End of the prefix known to be chosen on any node. */
    public long knownChosenUpTo() {
        return knownChosenUpTo;
    }

    /** The log may be cut up to here. */
    long compactedThrough() {
        return compactedThrough;
    }

    /** The last slot that the state machine has applied. */
    public long applied() {
        return applied;
    }

    void applied(long slot) {
        applied = Math.max(applied, slot);
        unapplied.settle(applied);
        votes.evict(Math.min(applied, chosenUpTo), context.settings().cacheBytes());
    }

    void compacted(long slot) {
        compactedThrough = Math.max(compactedThrough, slot);
        votes.dropThrough(Math.min(compactedThrough, applied));
    }

    /**
     * Commits votes of this epoch in slot order, as long as the engine says that they are chosen. They are already in
     * memory, so there is always room for them.
     *
     * @param upTo the last slot that may be chosen
     * @param isChosen whether the vote of this node is the chosen value
     */
    public void chooseVotes(long upTo, Predicate<Vote> isChosen) {
        // Ballots of an earlier epoch may look like those of this one.
        while (chosenUpTo >= context.epoch().startsAfter() && chosenUpTo < upTo && sealedBy == null) {
            Vote vote = votes.get(chosenUpTo + 1);
            Entry entry = vote == null ? null : vote.entry();
            if (vote == null || entry == null || !isChosen.test(vote)) {
                return;
            }
            choose(entry);
        }
    }

    /**
     * Whether the state machine and the disk keep up. While they don't, a leader refuses proposals and a follower
     * ignores entries, which are sent again later.
     */
    public boolean hasRoom() {
        int most = context.settings().backlogBytes();
        return unapplied.bytes() < most && context.unsyncedBytes() < most;
    }

    /**
     * Whether this node may hold entries in slots after the last that it holds. A node that misses a chosen entry can't apply
     * the ones above it and keeps them in memory, as a leader too.
     */
    public boolean hasRoomAbove() {
        ConsensusSettings settings = context.settings();
        long most = (long) settings.cacheBytes() + settings.backlogBytes() + settings.windowBytes();
        return hasRoom() && !votes.isHeavierThan(most);
    }

    /** Whether there is room for all that a request allows its receiver to send. What doesn't fit would be dropped. */
    private boolean hasRoomForAnswers() {
        int most = context.settings().backlogBytes() - context.settings().catchUpBytes();
        return unapplied.bytes() < most && context.unsyncedBytes() < most;
    }

    // ---- epochs ----

    /** The configuration in the seal of this epoch, if the seal is chosen and committed here. */
    public @Nullable EpochConfig sealedBy() {
        return sealedBy;
    }

    /** The next epoch was entered. Resumes learning. */
    void entered() {
        sealedBy = null;
        knownChosenUpTo = Math.max(knownChosenUpTo, context.epoch().startsAfter());
        askedAt = -1;
        if (chosenUpTo < knownChosenUpTo) {
            ask();
        }
    }

    /** The chain of entry hashes up to the end of the chosen prefix. */
    public Hash128 runningHash() {
        return runningHash;
    }

    /** A peer reports the slot at which an epoch was sealed, and the running hash there. */
    void heardOfSeal(int peer, long slot, Hash128 hash) {
        toldOfSeal = peer;
        sealedSlot = slot;
        sealedHash = hash;
        heardOf(peer, slot);
        if (chosenUpTo == slot) {
            checkSealed();
        }
    }

    private void checkSealed() {
        if (!sealedHash.equals(Hash128.ZERO)) {
            comparison.compare(toldOfSeal, sealedSlot, sealedHash);
        }
    }

    /** A peer is in a newer epoch. Asks it how this one ended, unless a request is in progress. */
    void catchUpWith(int peer) {
        // Every node in a newer epoch has, or had, this epoch's seal. The nodes asked so
        // far may have failed permanently.
        sources.merge(peer, chosenUpTo + 1, Math::max);
        if (isUnanswered() && !fetchingSnapshot && hasRoomForAnswers()) {
            request(peer, chosenUpTo + LEARN_SLOTS);
        }
    }

    /** A peer is known to have everything up to a slot chosen. */
    public void heardOf(int peer, long upTo) {
        if (peer != context.self()) {
            sources.merge(peer, upTo, Math::max);
        }
        knownChosenUpTo = Math.max(knownChosenUpTo, upTo);
    }

    private void choose(Entry entry) {
        chosenUpTo = entry.slot();
        knownChosenUpTo = Math.max(knownChosenUpTo, chosenUpTo);
        runningHash = runningHash.then(entry.hash());
        comparison.chosen(entry, runningHash);
        unapplied.add(chosenUpTo, entry.weight());
        committed.add(entry);
        if (chosenUpTo == sealedSlot) {
            checkSealed();
        }
        if (entry.kind() == EntryKind.SEAL) {
            EpochConfig next = EpochConfigCodec.decode(entry.payload());
            // After a restart the log contains seals of epochs that ended long ago.
            sealedBy = context.rules().endsEpoch(context.epoch(), next) ? next : null;
        }
    }

    /** Commits what has been chosen since the last call. */
    void flush() {
        if (!committed.isEmpty()) {
            context.emit(new Effect.Commit(List.copyOf(committed)));
            committed.clear();
        }
    }

    /** Compares the running hash of this node's log with those of other members. */
    public LogComparison comparison() {
        return comparison;
    }

    // ---- fetching chosen entries ----

    /** Whether a snapshot is being fetched. */
    public boolean isFetching() {
        return fetchingSnapshot;
    }

    /** Whether a peer with this chosen prefix needs a snapshot from this node, or a long time to catch up. */
    public boolean isFarAheadOf(long peerChosenUpTo) {
        return peerChosenUpTo < compactedThrough || chosenUpTo - peerChosenUpTo > FAR_SLOTS;
    }

    /** Whether this node needs a long time to get to a slot that is chosen. */
    public boolean isFarBehind(long slot) {
        return slot - chosenUpTo > (fetchingSnapshot ? 0 : FAR_SLOTS);
    }

    void tick() {
        chooseLogged();
        if (chosenUpTo >= knownChosenUpTo || fetchingSnapshot || !hasRoomForAnswers()) {
            gapSince = -1;
            return;
        }
        if (gapSince < 0) {
            gapSince = context.now();
        }
        boolean waited = context.now() - gapSince >= GAP_TIMEOUT_TICKS;
        if (waited && isUnanswered() && !isUnderWay()) {
            sourceTurn++;
            ask();
        }
    }

    private boolean isUnanswered() {
        int doublings = Math.min(Math.max(0, fruitless - 1), LEARN_TIMEOUT_DOUBLINGS);
        long timeout =
                ((long) LEARN_TIMEOUT_TICKS << doublings) + context.timeouts().linkTicks();
        return askedAt < 0 || context.now() - askedAt >= timeout;
    }

    /** Entries of the leader are arriving. It sends nothing below {@code firstSlot}, even if this node lacks it. */
    public void entriesArrived(long firstSlot) {
        arrivedAt = context.now();
        arrivingFrom = firstSlot;
    }

    /** Whether the leader is sending what is missing. Connections keep the order, so only a gap shows a loss. */
    private boolean isUnderWay() {
        boolean gap = votes.entry(chosenUpTo + 1) == null && votes.lastSlot(0) > chosenUpTo;
        return !gap
                && arrivingFrom <= chosenUpTo + 1
                && context.now() - arrivedAt
                        < (long) UNDER_WAY_HEARTBEATS * context.settings().heartbeatTicks()
                                + context.timeouts().linkTicks();
    }

    /** Reads missing entries from this node's own log, or requests them from a peer. */
    private void ask() {
        if (logged.mayLoad(chosenUpTo + 1)) {
            askedAt = context.now();
            context.emit(logged.load(chosenUpTo + 1, context.settings().messageBytes()));
            return;
        }
        List<Integer> able = sources.entrySet().stream()
                .filter(source -> source.getValue() > chosenUpTo)
                .map(Map.Entry::getKey)
                .toList();
        // The known sources may be unable to read the entries from their disks. Other nodes may have them without this
        // node knowing it.
        boolean anybody = able.isEmpty() || fruitless % 2 == 1;
        if (anybody) {
            able = context.peers();
        }
        if (able.isEmpty()) {
            return;
        }
        // Others may be down, which only a timeout tells.
        int source = fruitless == 0 && able.contains(supplier) ? supplier : able.get(sourceTurn / 2 % able.size());
        fruitless++;
        request(source, Math.min(knownChosenUpTo, chosenUpTo + LEARN_SLOTS));
    }

    private void request(int peer, long to) {
        askedAt = context.now();
        askedFrom = chosenUpTo + 1;
        context.send(peer, new EpochMessage.LearnRequest(askedFrom, to, held(askedFrom, to)));
    }

    private List<Message.ValueId> held(long from, long to) {
        List<Message.ValueId> held = new ArrayList<>();
        for (Vote vote = votes.nextAbove(from - 1);
                vote != null && vote.slot() <= to;
                vote = votes.nextAbove(vote.slot())) {
            if (vote.hasValue()) {
                held.add(new Message.ValueId(vote.slot(), vote.hash()));
            }
        }
        return held;
    }

    void onLearnResponse(int from, EpochMessage.LearnResponse response) {
        heardOf(from, response.chosenUpTo());
        long before = chosenUpTo;
        Map<Long, Hash128> confirmed = new HashMap<>();
        response.confirmed().forEach(held -> confirmed.put(held.slot(), held.hash()));
        Map<Long, Entry> entries = new HashMap<>();
        response.entries().forEach(entry -> entries.put(entry.slot(), entry));
        boolean more = true;
        while (more && hasRoom() && sealedBy == null) {
            long slot = chosenUpTo + 1;
            more = learn(entries.get(slot)) || confirm(slot, confirmed.get(slot));
        }
        if (chosenUpTo > before) {
            context.trace(TraceEvent.CAUGHT_UP_BY_LOG, chosenUpTo);
        }
        // This node's own votes may have taken it past all answers under way. No other comes unless it asks.
        boolean passed = askedAt >= 0 && chosenUpTo >= askedFrom;
        boolean dropped = !hasRoom() && (entries.containsKey(chosenUpTo + 1) || confirmed.containsKey(chosenUpTo + 1));
        if (dropped) {
            // Asks for no slot. The next request begins at the same one, which makes the peer go back.
            request(from, chosenUpTo);
        }
        if (chosenUpTo > before || passed || dropped) {
            askedAt = -1;
            fruitless = 0;
            supplier = from;
            if (chosenUpTo < knownChosenUpTo && hasRoomForAnswers() && sealedBy == null) {
                ask();
            }
        }
    }

    private boolean learn(@Nullable Entry entry) {
        if (entry == null) {
            return false;
        }
        Entry recorded = learning.apply(entry);
        votes.put(Vote.chosen(recorded));
        context.append(new LogRecord.Chosen(context.epoch().epoch(), recorded));
        choose(recorded);
        return true;
    }

    /** Takes entries that were read from this node's own log. */
    void onLogLoaded(List<Entry> entries) {
        askedAt = -1;
        logged.loaded(chosenUpTo + 1, entries);
        for (Entry entry : entries) {
            if (entry.slot() == chosenUpTo + 1 && hasRoom() && sealedBy == null) {
                Entry recorded = learning.apply(entry);
                votes.put(Vote.chosen(recorded));
                choose(recorded);
            }
        }
        chooseLogged();
        if (chosenUpTo < knownChosenUpTo && hasRoom() && sealedBy == null) {
            ask();
        }
    }

    private boolean confirm(long slot, @Nullable Hash128 hash) {
        Vote vote = votes.get(slot);
        Entry entry = vote == null ? null : vote.entry();
        if (hash == null || entry == null || !entry.hash().equals(hash)) {
            return false;
        }
        confirming.accept(entry);
        choose(entry);
        return true;
    }

    void onSnapshotOffer(int from, EpochMessage.SnapshotOffer offer) {
        if (offer.slot() > chosenUpTo && !fetchingSnapshot) {
            fetchingSnapshot = true;
            context.trace(TraceEvent.SNAPSHOT_WANTED, offer.slot());
            context.emit(new Effect.FetchSnapshot(from, offer.slot()));
        }
    }

    /** The state machine is at the slot of a snapshot. Votes above it remain, as a later leader may need them. */
    void snapshotInstalled(long slot, Hash128 hash) {
        fetchingSnapshot = false;
        askedAt = -1;
        fruitless = 0;
        if (slot > chosenUpTo) {
            chosenUpTo = slot;
            knownChosenUpTo = Math.max(knownChosenUpTo, slot);
            applied = Math.max(applied, slot);
            unapplied.settle(applied);
            runningHash = hash;
            comparison.restart();
            sealedBy = null;
            compacted(slot);
            context.trace(TraceEvent.SNAPSHOT_INSTALLED, slot);
        }
    }

    void snapshotFailed() {
        fetchingSnapshot = false;
        askedAt = -1;
    }
}
