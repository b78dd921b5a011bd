package io.metroon.fuse.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.fuse.kernel.SharedState.Kind;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SharedStateTest {
    private final ByteBuffer memory = ByteBuffer.allocate(1 << 16);

    @Test
    void eachProcess_findsTheRecordsOfTheLast_andUsesItsFreeSlots() throws IOException {
        Random random = new Random(Seeds.one("state"));
        Map<Long, String> model = new HashMap<>();
        for (int process = 0; process < 100; process++) {
            SharedState state = new SharedState(memory).attach();
            Map<Long, Integer> slots = state.index(Kind.FILE);
            Map<Long, String> found = new HashMap<>();
            slots.forEach((key, slot) ->
                    found.put(key, SharedState.text(state.get(slot).position(Long.BYTES))));
            assertThat(found).isEqualTo(model);
            for (int step = 0; step < 100; step++) {
                long key = random.nextInt(30);
                String text = (step + " ").repeat(random.nextInt(100));
                slots.put(key, state.replace(slots.getOrDefault(key, 0), Kind.FILE, SharedState.record(text, key)));
                model.put(key, text);
            }
            state.detach();
            slots.values().forEach(state::remove);
        }
    }

    @Test
    void nodes_leaveRoomForOpenFiles() throws IOException {
        SharedState state = new SharedState(memory).attach();
        for (int i = 0; i < memory.capacity(); i++) {
            state.add(Kind.NODE, SharedState.record("", i));
        }
        assertThat(state.add(Kind.FILE, SharedState.record("", 1))).isPositive();
    }

    @Test
    void aLaterFormat_isRefused() {
        assertThatThrownBy(() -> new SharedState(memory.putInt(4, 2))).hasMessageContaining("a later release");
    }
}
