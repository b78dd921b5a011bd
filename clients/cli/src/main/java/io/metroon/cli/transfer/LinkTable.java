package io.metroon.cli.transfer;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Remembers where a transfer has put files with several names, until it has met all of them. Names outside the tree are never met,
 * so the memory has a bound; the names of a file that found no room become separate files.
 *
 * @param <K> identifies a file of the source
 * @param <V> its copy
 */
final class LinkTable<K, V> {
    static final long BYTES_MAX = 64 << 20;

    private static final int ENTRY_OVERHEAD = 200;

    private final Map<K, First<V>> firsts = new HashMap<>();
    private long room;

    private static final class First<V> {
        private final V copy;
        private final long bytes;
        private int namesLeft;

        First(V copy, long bytes, int namesLeft) {
            this.copy = copy;
            this.bytes = bytes;
            this.namesLeft = namesLeft;
        }
    }

    LinkTable(long bytesMax) {
        room = bytesMax;
    }

    /** Notes the first name of a file. Returns false if there is no room. */
    boolean remember(K file, V copy, int names, int pathLength) {
        long bytes = ENTRY_OVERHEAD + 2L * pathLength;
        if (bytes > room) {
            return false;
        }
        room -= bytes;
        firsts.put(file, new First<>(copy, bytes, names - 1));
        return true;
    }

    /** Counts a name of a file, and returns the copy of its first; null if none is known. */
    @Nullable V meet(K file) {
        First<V> first = firsts.get(file);
        if (first == null) {
            return null;
        }
        if (--first.namesLeft == 0) {
            firsts.remove(file);
            room += first.bytes;
        }
        return first.copy;
    }
}
