package io.metroon.replica.log;

import io.metroon.consensus.Entry;
import io.metroon.consensus.SlotRange;
import io.metroon.consensus.Vote;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.replica.log.SegmentScan.Found;
import io.metroon.replica.log.SegmentScan.State;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** What the records that {@link Replay} goes through say of each slot: its newest vote, or that one may have been lost. */
final class SlotRecords {
    /** Records lost altogether: they may have been about any of these slots. */
    private static final class Loss {
        final long lastLsn;
        final long fromSlot;
        /** Negative until a later record tells which slots there were. */
        long toSlot = -1;

        Loss(long lastLsn, long fromSlot) {
            this.lastLsn = lastLsn;
            this.fromSlot = fromSlot;
        }
    }

    private final SlotIndex index = new SlotIndex();
    /** Votes of which only the identity is left. The others are read again when they are needed. */
    private final TreeMap<Long, Vote> damaged = new TreeMap<>();

    private final TreeMap<Long, Long> epochs = new TreeMap<>();
    private final List<Loss> losses = new ArrayList<>();

    SlotIndex index() {
        return index;
    }

    boolean isReadable(long slot) {
        return index.get(slot) != SlotIndex.NONE;
    }

    /** Takes a vote in place of any before it for the same slot. */
    void put(Found found, long segment) {
        RecordHeader header = found.header();
        boolean whole = found.state() == State.WHOLE && header.kind() != RecordKind.IDENTITY;
        index.put(header.slot(), whole ? SlotIndex.place(segment, found.offset()) : SlotIndex.NONE);
        epochs.put(header.slot(), header.epoch());
        if (whole) {
            damaged.remove(header.slot());
        } else {
            damaged.put(header.slot(), Vote.idOnly(header.slot(), header.ballot(), header.hash()));
        }
    }

    /** Raft dropped all after a slot. Doubts stay: what was lost may be rewritten after this record, or not. */
    void truncate(long slot, long inEpoch) {
        epochs.tailMap(slot, false).values().removeIf(epoch -> epoch == inEpoch);
        damaged.keySet().removeIf(above -> above > slot && !epochs.containsKey(above));
        index.forget(slot + 1, Long.MAX_VALUE);
    }

    /** These slots hold chosen values, so no seal makes them void. */
    void chosen(long above, long upTo) {
        if (above < upTo) {
            epochs.subMap(above, false, upTo, true).clear();
        }
    }

    /** Drops votes of an epoch for slots after its seal: they are void, and a later epoch may not have voted there yet. */
    void dropVoid(NavigableMap<Long, EpochConfig> chain) {
        epochs.forEach((slot, epoch) -> {
            boolean isVoid = chain.tailMap(epoch, false).values().stream().anyMatch(next -> next.startsAfter() < slot);
            if (isVoid) {
                damaged.remove(slot);
                index.forget(slot, slot);
            }
        });
    }

    // ---- losses ----

    /**
     * Records up to this LSN are lost. What is known of these slots so far may have been replaced by them.
     *
     * @param toSlot negative if it is not known yet
     */
    void lose(long lastLsn, long fromSlot, long toSlot) {
        Loss loss = new Loss(lastLsn, fromSlot);
        loss.toSlot = toSlot;
        losses.add(loss);
        long to = toSlot < 0 ? Long.MAX_VALUE : toSlot;
        if (fromSlot <= to) {
            damaged.subMap(fromSlot, true, to, true).clear();
            index.forget(fromSlot, to);
        }
    }

    /** No record so far was about a slot above this one. */
    void boundLosses(long highestSlot) {
        losses.stream().filter(loss -> loss.toSlot < 0).forEach(loss -> loss.toSlot = highestSlot);
    }

    boolean hasUnboundedLoss() {
        return losses.stream().anyMatch(loss -> loss.toSlot < 0);
    }

    /** A record of each loss after this LSN, to be written again. */
    List<RecordHeader> lossesAfter(long lsn, long epoch) {
        return losses.stream()
                .filter(loss -> loss.lastLsn > lsn)
                .map(loss -> RecordHeader.fault(epoch, loss.lastLsn, loss.fromSlot, loss.toSlot))
                .toList();
    }

    // ---- what is left ----

    /**
     * The newest vote of each slot above one, lowest first. Memory can't hold any number of values that are known to be chosen
     * and wait for a damaged one: those beyond a bound are left out, and read from the log later.
     *
     * @param chosenMark all slots up to this one are known to be chosen
     * @param bytesMax of their values
     * @param log to read the values from
     */
    List<Vote> votesAbove(long above, long chosenMark, long bytesMax, WriteAheadLog log) throws IOException {
        List<Vote> votes = new ArrayList<>();
        long bytes = 0;
        for (long slot = Math.max(above + 1, index.firstSlot()); slot <= index.lastSlot(); slot++) {
            Vote identity = damaged.get(slot);
            if (identity != null) {
                votes.add(identity);
            } else if (isReadable(slot) && (slot >= chosenMark || bytes < bytesMax)) {
                Vote vote = log.readBack(slot);
                votes.add(vote);
                Entry entry = vote.entry();
                bytes += entry == null ? 0 : entry.weight();
            }
        }
        return votes;
    }

    /**
     * Ranges in which a vote may have been lost.
     *
     * @param snapshotSlot up to which nothing is needed
     * @param stateSlot up to which the state was once here
     * @param config of the epoch in force
     * @param enteredLsn of the record that it was entered
     */
    List<SlotRange> faults(long snapshotSlot, long stateSlot, EpochConfig config, long enteredLsn) {
        SlotRanges ranges = new SlotRanges();
        for (Loss loss : losses) {
            // Votes lost before the epoch began don't matter to it.
            long to = loss.lastLsn < enteredLsn ? Math.min(loss.toSlot, config.startsAfter()) : loss.toSlot;
            ranges.add(Math.max(loss.fromSlot, snapshotSlot + 1), to);
        }
        // A node whose snapshot is missing is not new: it had the state, so it voted for it or learned it.
        ranges.add(snapshotSlot + 1, stateSlot);
        return ranges.without(
                slot -> isReadable(slot) || damaged.containsKey(slot), index.firstSlot(), index.lastSlot());
    }
}
