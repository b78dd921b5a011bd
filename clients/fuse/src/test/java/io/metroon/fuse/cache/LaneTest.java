package io.metroon.fuse.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** One thread plays all workers: a drop that waits goes on with the test inside itself. */
class LaneTest {
    private static final int WORKERS = 3;
    private static final int PLACES = 6;
    private static final int ITEMS = 30;

    private final List<Runnable> tasks = new ArrayList<>();
    /** When each item was first added since its last drop. */
    private final Map<Integer, Long> due = new HashMap<>();

    private final Set<Integer> dueAgain = new HashSet<>();
    private final Set<Integer> heldPlaces = new HashSet<>();
    private long nanos = Long.MAX_VALUE - 100;
    private int addsLeft = 400;
    private boolean busy;
    private final Random random = new Random();

    private final Lane<Integer> lane = new Lane<>(
            new Lane.Setting(
                    WORKERS, 16, Duration.ofMillis(1), () -> nanos, (delay, task) -> tasks.add(task), this::dropAll),
            item -> item % PLACES,
            this::drop,
            item -> item < ITEMS / 2);

    static LongStream seeds() {
        return Seeds.of("lane", Effort.of(20, 200));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachItem_isDropped_alsoWhileOtherPlacesAreHeld(long seed) {
        random.setSeed(seed);

        while (addsLeft > 0) {
            play();
        }

        assertThat(dueAgain).isEmpty();
        assertThat(lane.doneUntil()).isEqualTo(nanos);
        for (int item = 0; item < ITEMS; item++) {
            assertThat(lane.holds(item)).isFalse();
        }
    }

    @Test
    void placesThatAreAlwaysBusy_letOthersHaveAWorker() {
        busy = true;
        for (int item = 0; item <= WORKERS; item++) {
            lane.add(item);
        }
        due.put(WORKERS, nanos);

        for (int task = 0; task < 100; task++) {
            tasks.removeFirst().run();
        }

        assertThat(due).isEmpty();
    }

    private void play() {
        for (int adds = random.nextInt(25); adds > 0 && addsLeft > 0; adds--, addsLeft--) {
            int item = random.nextInt(ITEMS);
            nanos++;
            lane.add(item);
            due.putIfAbsent(item, nanos);
            if (random.nextInt(3) == 0) {
                runATask();
            }
        }
        while (!tasks.isEmpty()) {
            runATask();
        }
        if (heldPlaces.size() < WORKERS) {
            assertThat(due.keySet()).allMatch(item -> heldPlaces.contains(item % PLACES));
        }
    }

    private void runATask() {
        due.forEach((item, added) -> {
            assertThat(lane.holds(item)).isTrue();
            assertThat(lane.doneUntil() - added).isNotPositive();
        });
        if (!tasks.isEmpty()) {
            tasks.remove(random.nextInt(tasks.size())).run();
        }
    }

    private void drop(int item, boolean again) {
        assertThat(heldPlaces.add(item % PLACES)).as("one worker for a place").isTrue();
        assertThat(heldPlaces).hasSizeLessThanOrEqualTo(WORKERS);
        if (again) {
            dueAgain.remove(item);
        } else {
            due.remove(item);
            if (item < ITEMS / 2) {
                dueAgain.add(item);
            }
        }
        if (busy) {
            lane.add(item);
        } else if (random.nextInt(10) == 0) {
            play();
        }
        heldPlaces.remove(item % PLACES);
    }

    private void dropAll() {
        due.clear();
        dueAgain.clear();
    }
}
