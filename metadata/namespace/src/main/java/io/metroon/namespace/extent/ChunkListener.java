package io.metroon.namespace.extent;

import io.metroon.namespace.model.Chunk;

/**
 * Is told which chunks the log names and collects, so that a store's work can follow change. It is no part of the replicated state. All
 * calls come from the apply thread, and must be quick.
 */
public interface ChunkListener {
    ChunkListener NONE = new ChunkListener() {};

    /** The entry that is being applied gives a chunk its first reference. The entry may still be refused. */
    default void named(long revision, Chunk chunk) {}

    /** The entry that is being applied makes garbage of a chunk. The entry may still be refused. */
    default void collected(long revision, Chunk chunk) {}

    /** Readers see the state after this entry. */
    default void applied(long revision) {}

    /** Readers see another state, and the listener has not seen the entries that lead to it. */
    default void replaced(long revision) {}
}
