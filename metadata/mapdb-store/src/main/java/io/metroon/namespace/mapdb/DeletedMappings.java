package io.metroon.namespace.mapdb;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;

/**
 * The deleted files that are still mapped. They take their space on the disk until the garbage collector finds that nobody reads them, and a
 * large heap gives it no reason to look. Thread-safe.
 */
public final class DeletedMappings {
    private final List<Mapping> mappings = new ArrayList<>();

    private record Mapping(WeakReference<Object> owner, long bytes) {}

    DeletedMappings() {}

    synchronized void add(Object owner, long bytes) {
        dropFreed();
        mappings.add(new Mapping(new WeakReference<>(owner), bytes));
    }

    /** Whether they take more than so many bytes. Then they are forgotten, so that those of a slow reader cause only one collection. */
    public synchronized boolean takeIfOver(long bytesMax) {
        dropFreed();
        boolean over = mappings.stream().mapToLong(Mapping::bytes).sum() > bytesMax;
        if (over) {
            mappings.clear();
        }
        return over;
    }

    private void dropFreed() {
        mappings.removeIf(mapping -> mapping.owner().refersTo(null));
    }
}
