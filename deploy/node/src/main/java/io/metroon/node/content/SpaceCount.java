package io.metroon.node.content;

import io.metroon.namespace.Feature;
import io.metroon.namespace.extent.ChunkSpace;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.machine.Retained;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.snapshot.LockedPreimages;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.node.status.EncryptionStatus;
import io.metroon.node.status.SpaceStatus;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Counts the space, from sums that the namespace keeps. The rest is read in the background. Thread-safe. */
final class SpaceCount {
    private static final long PAUSE_NANOS_MAX = 10_000_000_000L;
    private static final int PREIMAGES_PER_ROUND = 10_000;

    private final Namespace namespace;
    private final LockedPreimages locked = new LockedPreimages();
    private volatile long earlierBytes = -1;
    private volatile long lingeringBytes;
    private boolean summed;
    private long countedRevision = -1;
    private int rounds;
    private long nextNanos = System.nanoTime();

    SpaceCount(Namespace namespace) {
        this.namespace = namespace;
    }

    /** Does the slow parts. For one thread. */
    void round() {
        NamespaceState state = namespace.state();
        ChunkSpace space = new ChunkSpace(state.view());
        boolean hasSums = Feature.DEAD_CHUNKS.isIn(state.head().counters().level());
        if (!summed && (hasSums || rounds++ % 100 == 0)) {
            earlierBytes = space.held()
                            .takeWhile(chunk -> !Thread.currentThread().isInterrupted())
                            .mapToLong(Chunk::length)
                            .sum()
                    - space.heldGrowth();
            summed = hasSums;
        }
        long began = System.nanoTime();
        if (began - nextNanos >= 0) {
            if (state.revision() != countedRevision) {
                lingeringBytes = space.lingeringBytes();
                countedRevision = state.revision();
            }
            locked.step(state, System.currentTimeMillis(), namespace.nowMillis(), PREIMAGES_PER_ROUND);
            // About a hundredth of the time.
            nextNanos = began + Math.min(PAUSE_NANOS_MAX, 100 * (System.nanoTime() - began));
        }
    }

    /** Reads a row for each snapshot and each versioned directory. */
    SpaceStatus status(@Nullable String bucket, long keepMillis, @Nullable EncryptionStatus encryption) {
        ChunkSpace space = new ChunkSpace(namespace.state().view());
        Retained retained = namespace.retained();
        long lockedSnapshots = namespace.lockedSnapshots(System.currentTimeMillis());
        return new SpaceStatus(
                bucket,
                TimeUnit.MILLISECONDS.toHours(keepMillis),
                Math.max(0, namespace.usage().bytes() - retained.trashBytes()),
                retained.snapshotBytes(),
                retained.trashBytes(),
                namespace.versions(),
                lockedSnapshots,
                lockedSnapshots == 0 ? 0 : locked.bytes(),
                lingeringBytes + space.waitingBytes(),
                earlierBytes < 0 ? -1 : earlierBytes + space.heldGrowth() + space.waitingBytes(),
                new TreeMap<>(),
                encryption);
    }
}
