package io.metroon.fuse.plain;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.client.UnavailableException;
import io.metroon.fuse.plain.ClusterFeatures.Feature;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ClusterFeaturesTest {
    @Test
    void featuresAreAskedFor_throughAnOutage_untilAllAreThere() {
        Queue<Supplier<Set<String>>> answers = new ArrayDeque<>(List.of(
                () -> Set.of("successors"),
                () -> {
                    throw new UnavailableException("no node answers");
                },
                Set::of,
                () -> Set.of(
                        "anchor-rights",
                        "batched-chunks",
                        "read-delegations",
                        "short-pauses",
                        "find-inode",
                        "successors",
                        "temporary-files",
                        "wide-delegations")));
        Queue<Runnable> due = new ArrayDeque<>();
        ScheduledThreadPoolExecutor threads = new ScheduledThreadPoolExecutor(0) {
            @Override
            public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
                due.add(task);
                return super.schedule(() -> {}, 0, unit);
            }
        };
        ClusterFeatures features = new ClusterFeatures(() -> answers.remove().get());
        features.follow(threads);

        while (!answers.isEmpty()) {
            assertThat(Feature.values()).filteredOn(features::has).containsExactly(Feature.SUCCESSORS);
            due.remove().run();
        }
        threads.shutdown();

        assertThat(Feature.values()).allMatch(features::has);
        assertThat(due).isEmpty();
    }
}
