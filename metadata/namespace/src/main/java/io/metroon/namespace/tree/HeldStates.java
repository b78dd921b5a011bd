package io.metroon.namespace.tree;

import io.metroon.namespace.store.NamespaceState;
import java.lang.ref.SoftReference;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the states of unfinished listings and of reads at a revision: each for ten minutes after its last use, at most {@value #STATES_MAX}, and
 * only as long as the heap has room for them. Beyond that the cursors of the oldest become stale. Thread-safe.
 */
final class HeldStates {
    static final int STATES_MAX = 1024;
    static final long HELD_NANOS = 600_000_000_000L;

    private final LongSupplier nanoTime;
    // Ordered by deadline: holding a state again moves it to the end.
    private final Map<Long, Held> held = new LinkedHashMap<>();

    HeldStates(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** The virtual machine clears soft references before it runs out of memory, the least recently used first. */
    private record Held(SoftReference<NamespaceState> state, long deadlineNanos) {}

    /** Holds a state for the next ten minutes. */
    synchronized void hold(NamespaceState state) {
        held.remove(state.revision());
        held.put(state.revision(), new Held(new SoftReference<>(state), nanoTime.getAsLong() + HELD_NANOS));
        expire();
    }

    /** The held state at a revision; null if it is no longer held. */
    synchronized @Nullable NamespaceState at(long revision) {
        expire();
        Held found = held.get(revision);
        return found == null ? null : found.state().get();
    }

    /** How many states are held. */
    synchronized int size() {
        expire();
        return held.size();
    }

    private void expire() {
        long now = nanoTime.getAsLong();
        Iterator<Held> oldest = held.values().iterator();
        while (oldest.hasNext()) {
            Held next = oldest.next();
            if (next.deadlineNanos() - now > 0 && held.size() <= STATES_MAX) {
                return;
            }
            oldest.remove();
        }
    }

    /** Releases all states, because the namespace is replaced. */
    synchronized void clear() {
        held.clear();
    }
}
