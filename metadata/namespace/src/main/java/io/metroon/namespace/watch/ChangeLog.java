package io.metroon.namespace.watch;

import io.metroon.namespace.model.Caller;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The newest changes of the tree, for all watchers together. Beyond a number of bytes, the oldest are forgotten. The apply thread
 * adds, any thread reads.
 */
final class ChangeLog {
    private static final int REVISION_HEAP_BYTES = 60;

    private final long bytesMax;
    /** A ring of revisions with changes: {@code size} of them from {@code first} on. */
    private LoggedRevision[] ring = new LoggedRevision[64];

    /** Those of them that have changed somebody's rights, oldest first. */
    private final Deque<LoggedRevision> withNewRights = new ArrayDeque<>();

    private int first;
    private int size;
    private long bytes;
    private long since;
    private long newest;

    /** The changes of one log entry. */
    record LoggedRevision(long number, long timeMillis, List<ChangeEvent> changes, NewRights rights, long heapBytes) {}

    /** Keeps about so many bytes. */
    ChangeLog(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Forgets all changes up to a revision. */
    synchronized void reset(long revision) {
        ring = new LoggedRevision[64];
        withNewRights.clear();
        first = 0;
        size = 0;
        bytes = 0;
        since = revision;
        newest = revision;
    }

    /** Adds the changes of the next log entry, perhaps none. */
    synchronized void add(
            long revision, long timeMillis, List<ChangeEvent> changes, NewRights rights, long changesBytes) {
        newest = revision;
        if (changes.isEmpty() && rights.isEmpty()) {
            return;
        }
        if (size == ring.length) {
            enlarge();
        }
        long heapBytes = changesBytes + rights.heapBytes() + REVISION_HEAP_BYTES;
        LoggedRevision added = new LoggedRevision(revision, timeMillis, changes, rights, heapBytes);
        ring[(first + size) % ring.length] = added;
        if (!rights.isEmpty()) {
            withNewRights.add(added);
        }
        size++;
        bytes += heapBytes;
        while (bytes > bytesMax) {
            forgetOldest();
        }
    }

    private void enlarge() {
        LoggedRevision[] larger = new LoggedRevision[2 * ring.length];
        for (int i = 0; i < size; i++) {
            larger[i] = at(i);
        }
        ring = larger;
        first = 0;
    }

    @SuppressWarnings("NullAway") // the place is free again
    private void forgetOldest() {
        LoggedRevision oldest = at(0);
        ring[first] = null;
        first = (first + 1) % ring.length;
        size--;
        bytes -= oldest.heapBytes();
        if (!oldest.rights().isEmpty()) {
            withNewRights.removeFirst();
        }
        since = oldest.number();
    }

    private LoggedRevision at(int place) {
        return ring[(first + place) % ring.length];
    }

    /** The revision of the last log entry, which may have no changes. */
    synchronized long newest() {
        return newest;
    }

    /** The last revision after another one that has changed a caller's rights; 0 if none is known. */
    synchronized long lastNewRights(Caller caller, long after) {
        for (Iterator<LoggedRevision> newestFirst = withNewRights.descendingIterator(); newestFirst.hasNext(); ) {
            LoggedRevision revision = newestFirst.next();
            if (revision.number() <= after) {
                break;
            } else if (revision.rights().concern(caller)) {
                return revision.number();
            }
        }
        return 0;
    }

    /**
     * Some of the revisions after another one, in order.
     *
     * @return null if there are later changes that are forgotten
     */
    synchronized @Nullable List<LoggedRevision> after(long revision, int most) {
        if (revision < since) {
            return null;
        }
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (at(middle).number() <= revision) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        List<LoggedRevision> found = new ArrayList<>(Math.min(most, size - low));
        for (int place = low; place < size && found.size() < most; place++) {
            found.add(at(place));
        }
        return found;
    }
}
