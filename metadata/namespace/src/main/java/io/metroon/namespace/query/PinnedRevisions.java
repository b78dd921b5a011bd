package io.metroon.namespace.query;

import io.metroon.namespace.store.NamespaceState;
import java.lang.ref.SoftReference;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Pins the states of unfinished listings, of reads at a revision and of content that can change in place: each for ten minutes after its last use, at most {@value #STATES_MAX}, and
 * only as long as the heap has room for them. Beyond that the cursors of the oldest become stale. Thread-safe.
 */
final class PinnedRevisions {
    static final int STATES_MAX = 1024;
    static final long PINNED_NANOS = 600_000_000_000L;

    private final LongSupplier nanoTime;
    // Ordered by deadline: pinning a state again moves it to the end.
    private final Map<Long, Pin> pinned = new LinkedHashMap<>();

    PinnedRevisions(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** The virtual machine clears soft references before it runs out of memory, the least recently used first. */
    private record Pin(SoftReference<NamespaceState> state, long deadlineNanos) {}

    /** Pins a state for the next ten minutes. */
    synchronized void pin(NamespaceState state) {
        pinned.remove(state.revision());
        pinned.put(state.revision(), new Pin(new SoftReference<>(state), nanoTime.getAsLong() + PINNED_NANOS));
        expire();
    }

    /** The pinned state at a revision; null if it is no longer pinned. */
    synchronized @Nullable NamespaceState at(long revision) {
        expire();
        Pin found = pinned.get(revision);
        return found == null ? null : found.state().get();
    }

    /** How many states are pinned. */
    synchronized int size() {
        expire();
        return pinned.size();
    }

    private void expire() {
        long now = nanoTime.getAsLong();
        Iterator<Pin> oldest = pinned.values().iterator();
        while (oldest.hasNext()) {
            Pin next = oldest.next();
            if (next.deadlineNanos() - now > 0 && pinned.size() <= STATES_MAX) {
                return;
            }
            oldest.remove();
        }
    }

    /** Releases all states, because the namespace is replaced. */
    synchronized void clear() {
        pinned.clear();
    }
}
