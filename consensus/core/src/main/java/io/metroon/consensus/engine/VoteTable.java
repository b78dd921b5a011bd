package io.metroon.consensus.engine;

import io.metroon.consensus.Entry;
import io.metroon.consensus.SlotRange;
import io.metroon.consensus.Vote;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The newest vote of each slot, in memory, above some slot. Votes above the chosen prefix always remain. Chosen entries
 * remain for slow peers up to a limit, after which the oldest are removed.
 */
public final class VoteTable {
    private final VotesBySlot votes = new VotesBySlot();
    private List<SlotRange> faults;
    private long floor;
    private long weight;

    /** The vote in the highest slot. Most questions are about it or the slot after it. */
    private @Nullable Vote last;

    /** Starts with the votes on disk; slots up to {@code floor} are not in memory. */
    public VoteTable(List<Vote> recovered, List<SlotRange> faults, long floor) {
        this.faults = List.copyOf(faults);
        this.floor = floor;
        recovered.forEach(this::put);
    }

    /** The vote at a slot, if it is in memory. */
    public @Nullable Vote get(long slot) {
        if (last == null || slot > last.slot()) {
            return null;
        }
        return slot == last.slot() ? last : votes.get(slot);
    }

    /** The value at a slot, if it is in memory and readable. */
    public @Nullable Entry entry(long slot) {
        Vote vote = get(slot);
        return vote == null ? null : vote.entry();
    }

    /** Stores a vote in place of an earlier one. */
    public void put(Vote vote) {
        Vote before = votes.put(vote);
        weight += weightOf(vote) - weightOf(before);
        last = last == null || vote.slot() >= last.slot() ? vote : last;
    }

    /** Whether the values in memory have more than this many bytes. */
    public boolean isHeavierThan(long bytes) {
        return weight > bytes;
    }

    /** Slots up to here are not in memory. */
    public long floor() {
        return floor;
    }

    /** The highest slot with a vote, or {@code otherwise}. */
    public long lastSlot(long otherwise) {
        return last == null ? otherwise : Math.max(otherwise, last.slot());
    }

    /** Votes above a slot, in slot order. */
    public List<Vote> above(long slot) {
        return votes.above(slot).collect(Collectors.toCollection(ArrayList::new));
    }

    /** Votes above a slot whose values were lost, at most {@code most}. */
    public List<Vote> damagedAbove(long slot, int most) {
        return votes.above(slot)
                .filter(vote -> vote.state() == Vote.State.ID_ONLY)
                .limit(most)
                .toList();
    }

    /** Ranges in which votes above a slot may have been lost. */
    public List<SlotRange> faultsAbove(long slot) {
        return faults.stream()
                .filter(range -> range.to() > slot)
                .map(range -> new SlotRange(Math.max(range.from(), slot + 1), range.to()))
                .toList();
    }

    /** What this node knows of a slot: its vote, a fault, or nothing if it never voted there. */
    public Optional<Vote> report(long slot) {
        Vote vote = votes.get(slot);
        if (vote != null) {
            return Optional.of(vote);
        }
        boolean faulty = faults.stream().anyMatch(range -> range.contains(slot));
        return faulty ? Optional.of(Vote.fault(slot)) : Optional.empty();
    }

    /** Removes slots up to one that a snapshot contains. */
    public void dropThrough(long slot) {
        floor = Math.max(floor, slot);
        for (Vote first = votes.first(); first != null && first.slot() <= slot; first = votes.first()) {
            drop(first);
        }
    }

    /**
     * The lowest slot above {@code slot} whose value is missing: the vote is damaged or may have been lost, or there is
     * no vote although later slots have one, for which a snapshot that is now damaged may have stood.
     */
    public OptionalLong firstDamagedAbove(long slot) {
        LongStream missing = firstWithoutVote(new SlotRange(slot + 1, lastSlot(slot))).stream();
        LongStream lost = votes.above(slot).filter(vote -> !vote.hasValue()).mapToLong(Vote::slot);
        LongStream faulty = faultsAbove(slot).stream().flatMapToLong(range -> firstWithoutVote(range).stream());
        return LongStream.concat(missing, LongStream.concat(lost, faulty)).min();
    }

    private OptionalLong firstWithoutVote(SlotRange range) {
        long slot = range.from();
        while (slot <= range.to() && votes.get(slot) != null) {
            slot++;
        }
        return slot <= range.to() ? OptionalLong.of(slot) : OptionalLong.empty();
    }

    /** The next vote above a slot. */
    public @Nullable Vote nextAbove(long slot) {
        return votes.nextAbove(slot);
    }

    /** Removes votes and faults above a slot: the leader's log has other entries there. */
    public void truncateAbove(long slot) {
        dropAbove(slot);
        faults = faults.stream()
                .filter(range -> range.from() <= slot)
                .map(range -> new SlotRange(range.from(), Math.min(range.to(), slot)))
                .toList();
    }

    private void dropAbove(long slot) {
        while (last != null && last.slot() > slot) {
            drop(last);
        }
    }

    private void drop(Vote vote) {
        votes.remove(vote);
        weight -= weightOf(vote);
        last = vote.slot() == lastSlot(vote.slot()) ? votes.last() : last;
    }

    /** Removes votes above the end of an epoch, and all faults. */
    public void endEpochAt(long slot) {
        dropAbove(slot);
        faults = List.of();
    }

    /** Removes the oldest slots, none above {@code upTo}, until the rest has at most {@code bytesMax} bytes. */
    public void evict(long upTo, int bytesMax) {
        while (weight > bytesMax) {
            Vote first = votes.first();
            if (first == null || first.slot() > upTo) {
                return;
            }
            floor = first.slot();
            drop(first);
        }
    }

    private static long weightOf(@Nullable Vote vote) {
        Entry entry = vote == null ? null : vote.entry();
        return entry == null ? 0 : entry.weight();
    }
}
