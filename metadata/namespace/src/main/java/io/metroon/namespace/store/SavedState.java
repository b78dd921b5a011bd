package io.metroon.namespace.store;

import io.metroon.namespace.run.Run;
import java.util.List;

/**
 * A state that a {@link NamespaceStore} has on the disk.
 *
 * @param head everything but the rows
 * @param note what the owner of the store needs to know together with this state; empty if nothing
 * @param newestFirst the runs with its rows
 */
public record SavedState(StateHeader head, byte[] note, List<Run> newestFirst) {
    /** The state of a store that has none. */
    public static final SavedState EMPTY = new SavedState(StateHeader.EMPTY, new byte[0], List.of());

    /** The slot of its last log entry. */
    public long revision() {
        return head.revision();
    }

    /** The same state for readers. */
    public NamespaceState state() {
        return new NamespaceState(head, new Layers(newestFirst, EmptyRanges.NONE), new RecentChanges());
    }
}
