package io.metroon.consensus.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.Entry;
import io.metroon.consensus.EntryKind;
import io.metroon.consensus.Vote;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VoteTableTest {
    @ParameterizedTest
    @CsvSource({"8, 3", "200, 3", "200, 100"})
    void randomChanges_haveTheEffectOfASortedMap(int slots, int putsForThreeRemovals) {
        Random random = new Random(1);
        VoteTable table = new VoteTable(List.of(), List.of(), 0);
        TreeMap<Long, Vote> model = new TreeMap<>();
        for (int step = 1; step <= 2_000; step++) {
            long slot = 1L + random.nextInt(slots);
            switch (random.nextInt(3 + putsForThreeRemovals)) {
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
            assertThat(table.above(slot))
                    .isEqualTo(List.copyOf(model.tailMap(slot, false).values()));
            assertThat(table.isHeavierThan(0)).isEqualTo(!model.isEmpty());
            for (long asked = 0; asked <= slots + 1; asked++) {
                assertThat(table.get(asked)).isSameAs(model.get(asked));
            }
        }
    }
}
