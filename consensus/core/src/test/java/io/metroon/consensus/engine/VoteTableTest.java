package io.metroon.consensus.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.Entry;
import io.metroon.consensus.EntryKind;
import io.metroon.consensus.Vote;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class VoteTableTest {
    private static final int SLOTS = 8;

    @Test
    void randomChanges_haveTheEffectOfASortedMap() {
        Random random = new Random(1);
        VoteTable table = new VoteTable(List.of(), List.of(), 0);
        TreeMap<Long, Vote> model = new TreeMap<>();
        for (int step = 1; step <= 2_000; step++) {
            long slot = 1L + random.nextInt(SLOTS);
            switch (random.nextInt(6)) {
                case 0 -> {
                    table.truncateAbove(slot);
                    model.tailMap(slot, false).clear();
                }
                case 1 -> {
                    table.dropThrough(slot);
                    model.headMap(slot, true).clear();
                }
                case 2 -> {
                    table.evict(slot, 0);
                    model.headMap(slot, true).clear();
                }
                default -> {
                    Vote vote = Vote.of(Entry.of(slot, new Ballot(step, 1), EntryKind.COMMAND, 0, new byte[1]));
                    table.put(vote);
                    model.put(slot, vote);
                }
            }
            assertThat(table.lastSlot(0)).isEqualTo(model.isEmpty() ? 0 : model.lastKey());
            for (long asked = 0; asked <= SLOTS + 1; asked++) {
                assertThat(table.get(asked)).isSameAs(model.get(asked));
            }
        }
    }
}
