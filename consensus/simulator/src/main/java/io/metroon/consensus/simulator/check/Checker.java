package io.metroon.consensus.simulator.check;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.ConsensusSettings;
import io.metroon.consensus.CoreView;
import io.metroon.consensus.Effect;
import io.metroon.consensus.Entry;
import io.metroon.consensus.EntryKind;
import io.metroon.consensus.LogRecord;
import io.metroon.consensus.RecoveredState;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.consensus.simulator.check.NodeHistory.Mark;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Checks the invariants of a replicated log after every step of every node. It trusts no node: it determines what is
 * chosen from the records that became durable.
 *
 * <p>Each method throws {@link Violation} if an invariant is broken.
 */
public final class Checker {
    private final ConsensusSettings settings;
    private final long memoryBytes;
    private final Ledger ledger;
    private final MessageRules messageRules;
    private final RaftLogRules raftRules;
    private final Map<Integer, NodeHistory> nodes = new TreeMap<>();
    private final Executions executions = new Executions();
    private final Map<Long, Object> digests = new HashMap<>();
    private final Map<Long, Object> snapshots = new HashMap<>();

    /** For a cluster that has chosen nothing yet. */
    public Checker(EpochConfig config, ConsensusSettings settings, long memoryBytes) {
        this.memoryBytes = memoryBytes;
        this.settings = settings;
        this.ledger = new Ledger(config);
        this.messageRules = new MessageRules(ledger);
        this.raftRules = new RaftLogRules(ledger);
        for (Member member : config.members()) {
            nodes.put(member.node(), new NodeHistory(member.node(), member.store()));
        }
    }

    /** Which commands took effect at which slots. */
    public Executions executions() {
        return executions;
    }

    /** The chosen entries. */
    public Ledger ledger() {
        return ledger;
    }

    /** Synced data of this node was damaged. From now on it may report faults, but never that a vote is absent. */
    public void damaged(int node) {
        history(node).damaged = true;
    }

    /** Whether part of this node's data was damaged. */
    public boolean isDamaged(int node) {
        NodeHistory history = nodes.get(node);
        return history != null && history.damaged;
    }

    /** A node's disk was formatted with this store id; the node may have had another one before. */
    public void formatted(int node, StoreId store) {
        nodes.computeIfAbsent(node, number -> new NodeHistory(number, store)).forgetAll(store);
    }

    /** A process starts with the state read from its disk. */
    public void opened(int node, EpochConfig epoch, RecoveredState recovered) {
        NodeHistory history = history(node);
        RestartRules.check(history, epoch, recovered, ledger);
        RestartRules.adopt(history, epoch, recovered, ledger);
        history.memory.restart(recovered.votes());
    }

    /** A core took a step. */
    public void stepped(int node, List<Effect> effects, CoreView view) {
        NodeHistory history = history(node);
        for (Effect effect : effects) {
            check(history, effect);
        }
        messageRules.checkPromise(history, effects);
        checkView(history, view);
        history.memory.applied(view.applied());
        require(
                history.memory.bytes() <= memoryBytes || history.damaged,
                Invariant.BOUNDS_HOLD,
                history,
                () -> "holds " + history.memory.bytes() + " bytes of entries that are not applied: " + view);
        history.view = view;
    }

    private void check(NodeHistory history, Effect effect) {
        if (effect instanceof Effect.Append append) {
            checkAppend(history, append);
        } else if (effect instanceof Effect.Send send) {
            messageRules.checkClaims(history, send.epoch(), send.message());
        } else if (effect instanceof Effect.Commit commit) {
            commit.entries().forEach(entry -> requireChosen(history, entry));
        }
    }

    private void checkAppend(NodeHistory history, Effect.Append append) {
        long lsn = append.lastLsn() - append.records().size();
        require(
                lsn == history.appendedLsn,
                Invariant.LOG_CONTIGUOUS,
                history,
                () -> "appends " + append.lastLsn() + " after " + history.appendedLsn);
        for (LogRecord record : append.records()) {
            lsn++;
            checkRecord(history, record);
            history.appended(lsn, record);
            history.memory.appended(record);
        }
    }

    private void checkRecord(NodeHistory history, LogRecord record) {
        if (record instanceof LogRecord.Promised promised) {
            requireActing(history, promised.epoch());
            require(
                    !promised.ballot().isBelow(history.promisedIn(promised.epoch())),
                    Invariant.PROMISE_NEVER_DECREASES,
                    history,
                    () -> "promises " + promised.ballot() + " after " + history.promised);
        } else if (record instanceof LogRecord.Accepted accepted) {
            requireActing(history, accepted.epoch());
            if (ledger.isRaft(accepted.epoch())) {
                raftRules.checkEntry(history, accepted.epoch(), accepted.entry());
            } else {
                checkVote(history, accepted.epoch(), accepted.entry());
            }
        } else if (record instanceof LogRecord.Truncated truncated) {
            requireActing(history, truncated.epoch());
            RaftLogRules.checkTruncation(history, truncated.slot());
        } else if (record instanceof LogRecord.EpochStarted started) {
            checkEntered(history, started.config());
        } else if (record instanceof LogRecord.Chosen chosen) {
            requireChosen(history, chosen.entry());
        }
    }

    /** A node may promise or vote only in the epoch it has entered, and only as a member. */
    private void requireActing(NodeHistory history, long epoch) {
        EpochConfig config = ledger.config(epoch);
        require(
                config != null && epoch == history.epoch,
                Invariant.ACTS_AFTER_SEAL,
                history,
                () -> "acts in epoch " + epoch + ", but has entered epoch " + history.epoch);
        require(
                config != null && config.lists(history.node, history.store),
                Invariant.ACTS_ONLY_IF_LISTED,
                history,
                () -> "acts as " + history.store + " in " + config);
    }

    private void checkEntered(NodeHistory history, EpochConfig entered) {
        require(
                entered.epoch() > history.epoch,
                Invariant.ACTS_AFTER_SEAL,
                history,
                () -> "enters epoch " + entered.epoch() + " after " + history.epoch);
        require(
                ledger.config(entered.epoch()) != null,
                Invariant.ACTS_AFTER_SEAL,
                history,
                () -> "enters epoch " + entered.epoch() + ", which has not begun");
        require(
                entered.equals(ledger.config(entered.epoch())),
                Invariant.ONE_CONFIG_PER_EPOCH,
                history,
                () -> "enters " + entered + ", not " + ledger.config(entered.epoch()));
    }

    private void checkVote(NodeHistory history, long epoch, Entry entry) {
        Mark before = history.votes.get(entry.slot());
        boolean again = before != null && before.equals(new Mark(entry.ballot(), entry.hash()));
        require(
                again || entry.ballot().equals(history.promisedIn(epoch)),
                Invariant.VOTE_NEVER_DECREASES,
                history,
                () -> "votes " + entry + " under the promise " + history.promised);
        require(
                before == null || !entry.ballot().isBelow(before.ballot()),
                Invariant.VOTE_NEVER_DECREASES,
                history,
                () -> "replaces its vote " + before + " by " + entry);
        if (epoch <= history.durableEpoch) {
            // Until then no other node knows of it, and after a crash the node may enter
            // the epoch for the first time again.
            ledger.saw(epoch, entry);
        }
    }

    private void requireChosen(NodeHistory history, Entry entry) {
        Entry chosen = ledger.chosen(entry.slot());
        require(
                chosen != null,
                Invariant.MARKS_ONLY_CHOSEN,
                history,
                () -> "takes " + entry + " as chosen, but nothing is chosen there");
        if (chosen != null) {
            require(
                    chosen.hash().equals(entry.hash()),
                    Invariant.MARKS_ONLY_CHOSEN,
                    history,
                    () -> "takes " + entry + " as chosen, but " + chosen + " is");
        }
    }

    private void checkView(NodeHistory history, CoreView view) {
        CoreView before = history.view;
        require(
                view.chosenUpTo() <= ledger.chosenUpTo(),
                Invariant.MARKS_ONLY_CHOSEN,
                history,
                () -> "considers everything up to " + view.chosenUpTo() + " chosen, but the prefix ends at "
                        + ledger.chosenUpTo());
        require(
                view.applied() <= view.chosenUpTo(),
                Invariant.APPLIED_NEVER_RETREATS,
                history,
                () -> "applied " + view.applied() + " above the chosen slot " + view.chosenUpTo());
        // Twice the window, because a new leader may find one window of votes and open another after it. Seals and
        // leader starts don't wait for room. If a small quorum elects leaders while the larger one that decides is
        // unreachable, each leader adds one.
        require(
                view.role() != CoreView.Role.LEADING
                        || view.lastSlot() - ledger.chosenUpTo()
                                <= 2L * settings.windowSlots()
                                        + history.unbounded
                                                .tailSet(ledger.chosenUpTo(), false)
                                                .size()
                                        + 4,
                Invariant.BOUNDS_HOLD,
                history,
                () -> "has slots up to " + view.lastSlot() + " in flight, but only those up to " + ledger.chosenUpTo()
                        + " are chosen");
        if (before != null) {
            require(
                    view.epoch() >= before.epoch(),
                    Invariant.ACTS_AFTER_SEAL,
                    history,
                    () -> "went back from epoch " + before.epoch() + " to " + view.epoch());
            require(
                    view.epoch() != before.epoch() || !view.promised().isBelow(before.promised()),
                    Invariant.PROMISE_NEVER_DECREASES,
                    history,
                    () -> "promised " + view.promised() + " after " + before.promised());
            require(
                    view.applied() >= before.applied() && view.chosenUpTo() >= before.chosenUpTo(),
                    Invariant.APPLIED_NEVER_RETREATS,
                    history,
                    () -> "went back from " + before + " to " + view);
        }
    }

    /** A message was handed to the network. */
    public void sent(int node, Effect.Send send) {
        messageRules.checkReleased(history(node), send.epoch(), send.message());
    }

    /** A node was told that its log is durable up to this LSN. */
    public void durable(int node, long lsn) {
        NodeHistory history = history(node);
        require(
                lsn <= history.appendedLsn,
                Invariant.DURABLE_BEFORE_SENT,
                history,
                () -> "is durable up to " + lsn + ", after the last record it wrote");
        while (!history.pending.isEmpty() && history.pending.getFirst().lsn() <= lsn) {
            becameDurable(history, history.pending.removeFirst().record());
        }
        history.durableLsn = Math.max(history.durableLsn, lsn);
    }

    private void becameDurable(NodeHistory history, LogRecord record) {
        if (record instanceof LogRecord.Promised promised) {
            history.durablePromise.put(promised.epoch(), promised.ballot());
        } else if (record instanceof LogRecord.Accepted accepted) {
            Entry entry = accepted.entry();
            history.identitiesOnly.remove(entry.slot());
            Mark mark = new Mark(entry.ballot(), entry.hash());
            history.durableVotes.put(entry.slot(), mark);
            history.dropped.getOrDefault(entry.slot(), new HashSet<>()).remove(mark);
            if (ledger.isRaft(accepted.epoch())) {
                raftRules.becameDurable(history, accepted.epoch(), entry);
            } else {
                ledger.vote(history.node, accepted.epoch(), entry);
            }
        } else if (record instanceof LogRecord.Truncated truncated) {
            history.truncatedDurably(truncated.slot());
        } else if (record instanceof LogRecord.EpochStarted started) {
            history.durableEpoch = started.epoch();
            history.durablePromise.put(started.epoch(), Ballot.firstOf(started.config()));
            history.durableVotes
                    .keySet()
                    .removeIf(slot -> slot > started.config().startsAfter());
        }
    }

    /** A state machine at slot {@code before} applied a command; the digest is of the state after it. */
    public void applied(int node, long slot, long before, long stamp, byte[] command, Object digest) {
        NodeHistory history = history(node);
        Entry chosen = requireNext(history, slot, before, stamp);
        require(
                chosen.kind() == EntryKind.COMMAND && endsWith(chosen.payload(), command),
                Invariant.APPLIES_CHOSEN_IN_ORDER,
                history,
                () -> "applied at slot " + slot + " another command than " + chosen);
        requireSame(digests, slot, digest, history, "state");
        executions.executed(chosen, command);
    }

    private static boolean endsWith(byte[] payload, byte[] command) {
        int from = payload.length - command.length;
        return from >= 0 && Arrays.equals(payload, from, payload.length, command, 0, command.length);
    }

    /** A state machine at slot {@code before} skipped a slot that has no command, or a repeated one. */
    public void skipped(int node, long slot, long before, long stamp, Object digest) {
        NodeHistory history = history(node);
        Entry chosen = requireNext(history, slot, before, stamp);
        requireSame(digests, slot, digest, history, "state");
        executions.skipped(chosen);
    }

    private Entry requireNext(NodeHistory history, long slot, long before, long stamp) {
        Entry chosen = ledger.chosen(slot);
        if (chosen == null || slot != before + 1 || chosen.stamp() != stamp) {
            throw new Violation(
                    Invariant.APPLIES_CHOSEN_IN_ORDER,
                    history + " applies slot " + slot + " after " + before + " where " + chosen + " is chosen");
        }
        return chosen;
    }

    /** A snapshot replaced the state of a state machine. */
    public void loaded(int node, long slot, Object digest) {
        NodeHistory history = history(node);
        require(
                slot <= ledger.chosenUpTo(),
                Invariant.APPLIES_CHOSEN_IN_ORDER,
                history,
                () -> "loaded a snapshot at " + slot + ", above the last chosen slot");
        if (slot > 0) {
            requireSame(digests, slot, digest, history, "loaded state");
        }
    }

    /** A state machine wrote a snapshot; the digest is of its bytes. */
    public void wroteSnapshot(int node, long slot, Object digest) {
        requireSame(snapshots, slot, digest, history(node), "snapshot");
    }

    private static void requireSame(
            Map<Long, Object> known, long slot, Object digest, NodeHistory history, String what) {
        Object first = known.putIfAbsent(slot, digest);
        require(
                first == null || first.equals(digest),
                Invariant.REPLICAS_AGREE,
                history,
                () -> "has another " + what + " at slot " + slot + ": " + digest + " against " + first);
    }

    /** The digest of the state at a slot, if a replica has been there. */
    public List<Object> digestsAt(long slot) {
        Object digest = digests.get(slot);
        return digest == null ? List.of() : List.of(digest);
    }

    private NodeHistory history(int node) {
        NodeHistory history = nodes.get(node);
        if (history == null) {
            throw new IllegalArgumentException("no node " + node);
        }
        return history;
    }

    static void require(boolean holds, Invariant invariant, NodeHistory history, Supplier<String> seen) {
        if (!holds) {
            throw new Violation(invariant, history + " " + seen.get());
        }
    }
}
