package io.metroon.consensus.engine;

import io.metroon.consensus.Vote;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Votes in the order of their slots, with any gaps. They are in pages of 64 slots, and most calls concern the page of the last call. In a
 * plain sorted map of tens of thousands, each would miss the processor's caches some dozen times.
 */
final class VotesBySlot {
    private static final int PAGE_BITS = 6;

    /** None is empty. */
    private final TreeMap<Long, Page> pages = new TreeMap<>();

    private @Nullable Page recentPage;

    private static final class Page {
        final long number;
        final @Nullable Vote[] votes = new Vote[Long.SIZE];

        /** A bit for each place that has a vote. */
        long taken;

        Page(long number) {
            this.number = number;
        }
    }

    private static int place(long slot) {
        return (int) slot & (Long.SIZE - 1);
    }

    private @Nullable Page pageOf(long slot) {
        if (recentPage == null || recentPage.number != slot >> PAGE_BITS) {
            recentPage = pages.get(slot >> PAGE_BITS);
        }
        return recentPage;
    }

    @Nullable Vote get(long slot) {
        Page page = pageOf(slot);
        return page == null ? null : page.votes[place(slot)];
    }

    /** Returns the vote that it replaces. */
    @Nullable Vote put(Vote vote) {
        Page page = pageOf(vote.slot());
        if (page == null) {
            page = new Page(vote.slot() >> PAGE_BITS);
            pages.put(page.number, page);
        }
        int place = place(vote.slot());
        Vote before = page.votes[place];
        page.votes[place] = vote;
        page.taken |= 1L << place;
        return before;
    }

    /** Removes a vote that is here. */
    void remove(Vote vote) {
        Page page = Objects.requireNonNull(pageOf(vote.slot()));
        page.votes[place(vote.slot())] = null;
        page.taken &= ~(1L << place(vote.slot()));
        if (page.taken == 0) {
            pages.remove(page.number);
            recentPage = null;
        }
    }

    @Nullable Vote first() {
        return firstOf(pages.firstEntry());
    }

    @Nullable Vote last() {
        Map.Entry<Long, Page> page = pages.lastEntry();
        return page == null
                ? null
                : page.getValue().votes[Long.SIZE - 1 - Long.numberOfLeadingZeros(page.getValue().taken)];
    }

    @Nullable Vote nextAbove(long slot) {
        Page page = pageOf(slot);
        long above = page == null ? 0 : page.taken & -2L << place(slot);
        return page != null && above != 0
                ? page.votes[Long.numberOfTrailingZeros(above)]
                : firstOf(pages.higherEntry(slot >> PAGE_BITS));
    }

    Stream<Vote> above(long slot) {
        return Stream.iterate(nextAbove(slot), Objects::nonNull, vote -> nextAbove(vote.slot()));
    }

    private static @Nullable Vote firstOf(Map.@Nullable Entry<Long, Page> page) {
        return page == null ? null : page.getValue().votes[Long.numberOfTrailingZeros(page.getValue().taken)];
    }
}
