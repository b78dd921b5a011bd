package io.metroon.namespace;

/**
 * Knows whether something may have changed at a path since {@link Query.GetChanges} was last asked. One for each watcher, so that
 * a change costs nothing to those whom it doesn't concern. Thread-safe.
 */
public interface ChangeWatch extends AutoCloseable {
    /** A revision up to which nothing new has happened since {@link #rearm}. */
    long quietUntil();

    /** Asks to be told of the next change. Call it right before the query. */
    void rearm();

    /** Whether a delegation at or below the path was granted or recalled since the last call. Its holder waits for a sign of that. */
    default boolean takeNudge() {
        return false;
    }

    @Override
    void close();
}
