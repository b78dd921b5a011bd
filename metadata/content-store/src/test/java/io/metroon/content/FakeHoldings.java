package io.metroon.content;

import io.metroon.namespace.model.Chunk;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** Chunks in use, set by a test. Thread-safe. */
public final class FakeHoldings implements ContentStore.Holdings {
    private final SortedMap<String, Chunk> held = new ConcurrentSkipListMap<>();
    private volatile long clockMillis;
    private volatile boolean leads = true;

    /** Marks a chunk as used. */
    public void hold(Chunk chunk) {
        held.put(chunk.name(), chunk);
    }

    /** Marks a chunk as unused. */
    public void release(Chunk chunk) {
        held.remove(chunk.name());
    }

    /** Sets the log clock. */
    public void clock(long millis) {
        clockMillis = millis;
    }

    /** Sets whether this node is the leader; it is by default. */
    public void lead(boolean now) {
        leads = now;
    }

    @Override
    public boolean holds(Chunk chunk) {
        return held.containsKey(chunk.name());
    }

    @Override
    public List<Chunk> held(Chunk after, int chunksMax) {
        return held.tailMap(after.name() + ' ').values().stream()
                .limit(chunksMax)
                .toList();
    }

    @Override
    public boolean isGarbage(Chunk chunk) {
        return clockMillis > chunk.deadlineMillis() && !holds(chunk);
    }

    @Override
    public boolean leads() {
        return leads;
    }
}
