package io.metroon.replica.log;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.Entry;
import io.metroon.consensus.Hash128;
import io.metroon.consensus.RecoveredState;
import io.metroon.consensus.SlotRange;
import io.metroon.consensus.Vote;
import io.metroon.consensus.epoch.EpochConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * An opened log, and the state recovered from it.
 *
 * @param log open for appending
 * @param lastLsn number of the last record, 0 for none
 * @param config the newest configuration that started
 * @param chain the configurations in the log, oldest first; the last is {@code config}
 * @param promised the highest promise in that epoch, {@link Ballot#NONE} for none
 * @param votes newest record of each slot above {@code chosenMark}, in slot order; values and identities. Some up to {@code
 *     writtenMark} are left in the log, if there are too many for the memory
 * @param faults separate ascending ranges above the snapshot in which a vote may have been lost; no slot of {@code votes} is in them
 * @param chosenMark all slots up to here were known chosen, and their values can be read; at least the snapshot's slot
 * @param writtenMark all slots up to here were known chosen; above {@code chosenMark} when a value in between is lost
 * @param chosenAbove of the slots above this one, up to {@code writtenMark}, the log holds the chosen values
 * @param stateSlot this node once had the state up to this slot; above {@code chosenMark} if part of it is lost
 * @param findings for the operator, in the order they were seen
 */
public record RecoveredLog(
        WriteAheadLog log,
        long lastLsn,
        EpochConfig config,
        List<EpochConfig> chain,
        Ballot promised,
        List<Vote> votes,
        List<SlotRange> faults,
        long chosenMark,
        long writtenMark,
        long chosenAbove,
        long stateSlot,
        List<RecoveryFinding> findings) {
    private static final int CHOSEN_BYTES = 1 << 20;

    /** Whether only a peer can supply something that is damaged. */
    public boolean needsPeers() {
        return !faults.isEmpty() || !votes.stream().allMatch(Vote::hasValue);
    }

    /** The last slot that only a peer can supply, as far as that is known; 0 when nothing is damaged. */
    public long lostUpTo() {
        long faulty = faults.stream()
                .mapToLong(range -> range.to() == Long.MAX_VALUE ? range.from() : range.to())
                .max()
                .orElse(0);
        return votes.stream()
                .filter(vote -> !vote.hasValue())
                .mapToLong(Vote::slot)
                .reduce(faulty, Math::max);
    }

    /** Which slots need a peer, for the operator. */
    public String damage() {
        List<Long> valuesLost =
                votes.stream().filter(vote -> !vote.hasValue()).map(Vote::slot).toList();
        return "the log and the snapshots lack the slots " + faults + " and the values of the votes at " + valuesLost;
    }

    /**
     * Reads some of the chosen entries from a slot on, about 1 MiB.
     *
     * @throws IOException if they can't be read again
     */
    public List<Entry> chosenFrom(long slot) throws IOException {
        List<Entry> entries = log.read(slot, chosenMark, CHOSEN_BYTES);
        if (entries.isEmpty()) {
            throw new IOException("slot " + slot + " was readable a moment ago and can't be read again");
        }
        return entries;
    }

    /**
     * The state for the core.
     *
     * @param snapshotSlot of the snapshot up to which the log was cut
     * @param appliedSlot of the state machine, {@code chosenMark} or above
     * @param appliedHash the chain of entry hashes up to there
     * @param appliedEpoch the configuration in force there, if it is known
     */
    public RecoveredState onTopOf(
            long snapshotSlot, long appliedSlot, Hash128 appliedHash, Optional<EpochConfig> appliedEpoch) {
        List<Vote> held = new ArrayList<>();
        if (chosenAbove < appliedSlot && appliedSlot <= writtenMark) {
            log.read(appliedSlot, appliedSlot, 1).forEach(entry -> held.add(Vote.chosen(entry)));
        }
        held.addAll(votes);
        return new RecoveredState(
                lastLsn,
                promised,
                snapshotSlot,
                appliedSlot,
                appliedHash,
                held,
                faultsAndLeftInLog(appliedSlot),
                Math.max(chosenMark, writtenMark),
                chosenAbove,
                appliedEpoch);
    }

    /** A vote that is not in memory must not be reported as none. */
    private List<SlotRange> faultsAndLeftInLog(long appliedSlot) {
        SlotRanges ranges = new SlotRanges();
        faults.forEach(range -> ranges.add(range.from(), range.to()));
        ranges.add(appliedSlot + 1, writtenMark);
        Set<Long> known = votes.stream().map(Vote::slot).collect(Collectors.toSet());
        return ranges.without(
                known::contains, votes.isEmpty() ? Long.MAX_VALUE : votes.get(0).slot(), writtenMark);
    }
}
