package io.metroon.consensus.engine;

import io.metroon.consensus.ConsensusSettings;
import io.metroon.consensus.Entry;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The entries that a leader has in flight, from the end of the chosen prefix to the last slot proposed, and how many of
 * them this node's own disk has synced.
 */
final class Window {
    private final CoreContext context;
    private final VoteTable votes;
    private final Deque<OwnEntry> unsynced = new ArrayDeque<>();
    private final Deque<OwnEntry> undecided = new ArrayDeque<>();
    private long lastSlot;
    private long chosenUpTo;
    private long ownAcknowledged;
    private long bytes;

    /** The longest time that recent entries took to be chosen. */
    private long commitTicks;

    /** An entry that this node counts as accepted once its log is durable up to {@code lsn}. */
    private record OwnEntry(long lsn, long slot, long proposedAt) {}

    /** With nothing in flight after a slot. */
    Window(CoreContext context, VoteTable votes, long chosenUpTo) {
        this.context = context;
        this.votes = votes;
        this.chosenUpTo = chosenUpTo;
        this.lastSlot = chosenUpTo;
        this.ownAcknowledged = chosenUpTo;
    }

    long lastSlot() {
        return lastSlot;
    }

    long chosenUpTo() {
        return chosenUpTo;
    }

    /** The last slot that this node's own disk has synced. */
    long ownAcknowledged() {
        return ownAcknowledged;
    }

    /** Bytes in flight. */
    long bytes() {
        return bytes;
    }

    /** How long the oldest entry that this node's disk has not synced has waited; 0 without one. */
    long unsyncedTicks() {
        return unsynced.isEmpty() ? 0 : context.now() - unsynced.peekFirst().proposedAt();
    }

    long commitTicks() {
        return commitTicks;
    }

    boolean hasRoom() {
        ConsensusSettings settings = context.settings();
        return lastSlot - chosenUpTo < settings.windowSlots() && bytes < settings.windowBytes();
    }

    /** An entry is in flight; its record has this LSN. */
    void proposed(Entry entry, long lsn) {
        lastSlot = entry.slot();
        bytes += entry.weight();
        track(lsn);
    }

    /** Entries that were already in the log are in flight, too. Unreadable ones count as 0 bytes. */
    void inherited(long upTo, long lsn) {
        for (long slot = lastSlot + 1; slot <= upTo; slot++) {
            bytes += weightAt(slot);
        }
        lastSlot = upTo;
        track(lsn);
    }

    private void track(long lsn) {
        OwnEntry entry = new OwnEntry(lsn, lastSlot, context.now());
        unsynced.add(entry);
        undecided.add(entry);
    }

    /** The disk has synced: this node's entries up to this LSN now count as accepted. */
    void durable(long lsn) {
        while (!unsynced.isEmpty() && unsynced.peekFirst().lsn() <= lsn) {
            ownAcknowledged = unsynced.removeFirst().slot();
        }
    }

    void chosen(long upTo) {
        commitTicks = commitTicks * 7 / 8;
        while (!undecided.isEmpty() && undecided.peekFirst().slot() <= upTo) {
            commitTicks = Math.max(
                    commitTicks, context.now() - undecided.removeFirst().proposedAt());
        }
        while (chosenUpTo < upTo) {
            bytes -= weightAt(++chosenUpTo);
        }
        if (chosenUpTo >= lastSlot) {
            // Nothing is in flight. This corrects the sum if an entry was compacted before it was subtracted.
            bytes = 0;
        }
    }

    private long weightAt(long slot) {
        Entry entry = votes.entry(slot);
        return entry == null ? 0 : entry.weight();
    }
}
