package io.metroon.content;

import io.metroon.content.ContentStore.Sweep;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/**
 * The requests that an idle node sends to the bucket. Each node checks its access every ten sweeps. Every sixty, and at least each hour,
 * the leader compares one of 256 parts with the namespace, which finds lost objects and those of uploads that died with their node. The
 * wall clock chooses the part, so restarts and elections don't set the comparison back. One thread runs the rounds.
 */
public final class BucketSweep {
    private static final int SWEEPS_PER_CHECK = 10;
    private static final int SWEEPS_PER_PART = 60;
    private static final int PARTS = 256;

    private final long sweepMillis;
    private final long partMillis;
    private final AtomicLongArray missing = new AtomicLongArray(PARTS);
    private long checkedMillis;
    private long comparedSlot;

    public BucketSweep(long sweepMillis, long nowMillis) {
        this.sweepMillis = sweepMillis;
        partMillis = Math.min(SWEEPS_PER_PART * sweepMillis, TimeUnit.HOURS.toMillis(1));
        comparedSlot = nowMillis / partMillis;
    }

    /** Does what is due. Chunks are rightly absent while they are {@code moving}. */
    public Sweep round(SharedStore bucket, ContentStore.Holdings holdings, boolean moving, long nowMillis)
            throws IOException {
        if (Math.abs(nowMillis - checkedMillis) >= (bucket.isFailing() ? 1 : SWEEPS_PER_CHECK) * sweepMillis) {
            checkedMillis = nowMillis;
            try {
                bucket.check();
            } catch (ContentStoreException e) {
                // A full bucket needs its sweep most.
                if (e.kind() != ContentStoreException.Kind.NO_SPACE) {
                    throw e;
                }
            }
        }
        if (moving || nowMillis / partMillis == comparedSlot) {
            return Sweep.NONE;
        }
        comparedSlot = nowMillis / partMillis;
        return compare(bucket, (int) (comparedSlot % PARTS), holdings);
    }

    /** Thread-safe. */
    public Sweep compare(SharedStore bucket, int part, ContentStore.Holdings holdings) throws IOException {
        Sweep found = bucket.sweep(part, holdings);
        missing.set(part, found.missing());
        return found;
    }

    /** The chunks that the last comparison of each part has missed. */
    public long missing() {
        return IntStream.range(0, PARTS).mapToLong(missing::get).sum();
    }
}
