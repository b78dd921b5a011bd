package io.metroon.fuse.plain;

import io.metroon.client.MetroonException;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The features that the mount uses if the cluster has them. While one is missing, the mount keeps asking, and so takes up a new feature
 * level while it runs. No feature goes away: the level never decreases, though a node that lags may not list it yet. Thread-safe.
 */
public final class ClusterFeatures {
    private static final long ASK_SECONDS = 10;

    /** {@code GET /v1} lists them in lower case, with hyphens. */
    public enum Feature {
        ANCHOR_RIGHTS,
        BATCHED_CHUNKS,
        FIND_INODE,
        READ_DELEGATIONS,
        SHORT_PAUSES,
        SUCCESSORS,
        TEMPORARY_FILES,
        WIDE_DELEGATIONS
    }

    private final Supplier<Set<String>> cluster;
    private final Set<Feature> present = ConcurrentHashMap.newKeySet();

    public ClusterFeatures(Supplier<Set<String>> cluster) {
        this.cluster = cluster;
        ask();
    }

    public boolean has(Feature feature) {
        return present.contains(feature);
    }

    /** Asks periodically until the cluster has all features. */
    public void follow(ScheduledExecutorService threads) {
        if (present.size() < Feature.values().length) {
            var unused = threads.schedule(() -> askAgain(threads), ASK_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void askAgain(ScheduledExecutorService threads) {
        try {
            ask();
        } catch (MetroonException unavailable) {
            // The mount works with what it has, and asks again.
        }
        follow(threads);
    }

    private void ask() {
        Set<String> listed = cluster.get();
        for (Feature feature : Feature.values()) {
            if (listed.contains(feature.name().toLowerCase(Locale.ROOT).replace('_', '-'))) {
                present.add(feature);
            }
        }
    }
}
