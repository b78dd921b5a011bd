package io.metroon.replica;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;

/**
 * Keeps the log for peers that are in a state transfer. If it were cut behind the snapshot that one fetches, that peer would need
 * another, and under steady writes never catch up. Thread-safe.
 */
final class LogRetention {
    /** A start reads all of the log. */
    private static final long BYTES_MAX = 8L << 30;

    /** Ticks after which a silent peer needs nothing. A restart takes less, and so does a pause of a minute. */
    private static final int SILENT_TICKS = 9_000;

    private final Map<Integer, Need> needs = new ConcurrentHashMap<>();

    private record Need(long afterSlot, long tick) {}

    /** A peer needs the log after a slot; 0 if it needs none. */
    void needed(int peer, long afterSlot, long now) {
        if (afterSlot == 0) {
            needs.remove(peer);
        } else {
            needs.put(peer, new Need(afterSlot, now));
        }
    }

    /** The slot after which peers need the log; {@link Long#MAX_VALUE} if none does. */
    long neededAfter(long now) {
        return neededSlots(now).min().orElse(Long.MAX_VALUE);
    }

    /** Whether a peer needs the log right after one of these slots, as it does while it fetches that state. */
    boolean isAnyNeeded(Set<Long> slots, long now) {
        return neededSlots(now).anyMatch(slots::contains);
    }

    private LongStream neededSlots(long now) {
        return needs.values().stream()
                .filter(need -> now - need.tick() < SILENT_TICKS)
                .mapToLong(Need::afterSlot);
    }

    /** Whether a log of this size may grow for peers: up to half of the space that is there for it, above the headroom. */
    static boolean mayGrow(long logBytes, long freeBytes, long headroomBytes) {
        return logBytes < Math.min(BYTES_MAX, freeBytes - headroomBytes);
    }
}
