package io.metroon.namespace.query;

import io.metroon.namespace.EntryFormat;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.namespace.store.RecentChanges;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The first pages of directories as bytes, for as long as nothing in them changes. Only pages that look the same to every caller;
 * whether a caller may list the directory is checked before. The least recently used ones make room, but only for a page that
 * was read twice within a short time. So a walk through many directories neither displaces the busy ones nor burdens the garbage
 * collector. Thread-safe.
 */
final class ListingCache {
    /** Room that a page takes besides its bytes. */
    private static final int OVERHEAD_BYTES = 256;
    /** The largest page that is cached takes this part of the room. */
    private static final int LARGEST = 8;

    private final long bytesMax;
    private final Map<Key, Cached> pages = new LinkedHashMap<>(16, 0.75f, true);
    /** The last pages that found no room, oldest first; at most as many as are cached. */
    private final Set<Key> turnedAway = new LinkedHashSet<>();

    private long bytes;

    /**
     * What a page depends on besides the state. Formats are compared by identity.
     *
     * @param directory its inode
     */
    record Key(long directory, int limit, EntryFormat format) {}

    /**
     * The entries of a page.
     *
     * @param entries encoded
     * @param end the last name; absent if the directory has no more
     */
    record EncodedEntries(byte[] entries, byte @Nullable [] end) {}

    private record Cached(EncodedEntries page, long[] inodes, long revision, RecentChanges changes) {
        boolean shows(NamespaceState state) {
            if (changes != state.changes() || revision > state.revision()) {
                return false;
            }
            for (long inode : inodes) {
                if (!changes.noneSince(revision, inode)) {
                    return false;
                }
            }
            return true;
        }

        long bytes() {
            return OVERHEAD_BYTES + page.entries.length + (long) Long.BYTES * inodes.length;
        }
    }

    /** Caches pages of at most this many bytes in total. */
    ListingCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** The page as it is in a state; null if it isn't known. */
    synchronized @Nullable EncodedEntries at(NamespaceState state, Key key) {
        Cached cached = pages.get(key);
        return cached != null && cached.shows(state) ? cached.page : null;
    }

    /**
     * Caches a page.
     *
     * @param state from which it was read
     * @param inodes on whose rows, and on whose names, it depends
     */
    synchronized void put(NamespaceState state, Key key, EncodedEntries page, long[] inodes) {
        Cached cached = new Cached(page, inodes, state.revision(), state.changes());
        if (cached.bytes() > bytesMax / LARGEST || !admits(key, cached)) {
            return;
        }
        Cached before = pages.put(key, cached);
        bytes += cached.bytes() - (before == null ? 0 : before.bytes());
        Iterator<Cached> leastRecentFirst = pages.values().iterator();
        while (bytes > bytesMax) {
            bytes -= leastRecentFirst.next().bytes();
            leastRecentFirst.remove();
        }
    }

    private boolean admits(Key key, Cached cached) {
        if (turnedAway.remove(key) || bytes + cached.bytes() <= bytesMax || pages.containsKey(key)) {
            return true;
        }
        turnedAway.add(key);
        while (turnedAway.size() > pages.size()) {
            turnedAway.remove(turnedAway.iterator().next());
        }
        return false;
    }

    /** Forgets all pages. */
    synchronized void clear() {
        pages.clear();
        turnedAway.clear();
        bytes = 0;
    }
}
