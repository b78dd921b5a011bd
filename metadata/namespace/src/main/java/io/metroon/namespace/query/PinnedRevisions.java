package io.metroon.namespace.query;

import io.metroon.namespace.ContentPin;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.namespace.tree.Principal;
import java.lang.ref.SoftReference;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps earlier states for their readers, as long as the heap has room: the virtual machine clears soft references before it runs out of
 * memory. Thread-safe.
 *
 * <p>A download is one request, so it carries its state itself, as a {@link ContentPin}. No other reader can take that away.
 *
 * <p>Listings and reads at a revision span requests, and their clients may never return. Their pins are in a table, for ten minutes after
 * the last use. A full table takes a pin from the user who has the most: that of a finished listing, or else the oldest for the subject
 * of which this user has the most. So a program that polls the first page of a directory displaces only its own pins.
 */
final class PinnedRevisions {
    static final int PINS_MAX = 1024;
    static final long PINNED_NANOS = 600_000_000_000L;

    /** The subjects of reads at a revision. That of a listing is the inode of its directory. */
    static final long AT_NOW = -1;

    static final long AT_REVISION = 0;

    private final LongSupplier nanoTime;

    // Ordered by deadline: pinning again moves a pin to the end.
    private final Map<Key, Pin> pins = new LinkedHashMap<>();
    private final Map<Long, Kept> states = new HashMap<>();
    private final Map<String, Integer> ofUser = new HashMap<>();
    private final Map<Subject, Integer> ofSubject = new HashMap<>();

    /** How often the namespace was replaced. */
    private long generation;

    PinnedRevisions(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    private record Subject(String user, long number) {}

    private record Key(Subject subject, long revision) {}

    /** {@code readers} have begun and not finished. */
    private record Pin(long deadlineNanos, long readers) {}

    private record Kept(SoftReference<NamespaceState> state, int pins) {}

    /** A state that has the content of one download. */
    private static final class Carried implements ContentPin {
        final long generation;
        SoftReference<NamespaceState> state;

        Carried(long generation, NamespaceState state) {
            this.generation = generation;
            this.state = new SoftReference<>(state);
        }
    }

    synchronized ContentPin carry(NamespaceState state) {
        return new Carried(generation, state);
    }

    /** Lets a download go on with a later state that has the same content, so that the earlier one can be freed. */
    synchronized void advance(@Nullable ContentPin pin, NamespaceState later) {
        if (pin instanceof Carried carried) {
            carried.state = new SoftReference<>(later);
        }
    }

    /** The state of a download that began at a revision; null if it is gone. */
    synchronized @Nullable NamespaceState of(@Nullable ContentPin pin, long revision) {
        return pin instanceof Carried carried && carried.generation == generation ? carried.state.get() : at(revision);
    }

    /** Pins the state of a page, unless that is the only one. The last page may be asked for again. */
    void pinPage(NamespaceState state, Principal reader, long directory, boolean first, boolean last) {
        if (!(first && last)) {
            pin(state, reader, directory, first ? 1 : last ? -1 : 0);
        }
    }

    /** Pins a state for the next ten minutes, with so many more readers. */
    synchronized void pin(NamespaceState state, Principal reader, long subject, int readers) {
        expire();
        Key key = new Key(
                new Subject(reader.caller() == null ? "" : reader.caller().user(), subject), state.revision());
        Pin before = pins.remove(key);
        if (before == null) {
            if (pins.size() == PINS_MAX) {
                remove(leastNeeded());
            }
            count(key, 1);
        }
        states.merge(
                key.revision,
                new Kept(new SoftReference<>(state), before == null ? 1 : 0),
                (old, added) -> new Kept(added.state, old.pins + added.pins));
        long open = (before == null ? 0 : before.readers) + readers;
        pins.put(key, new Pin(nanoTime.getAsLong() + PINNED_NANOS, Math.max(readers < 0 ? 0 : 1, open)));
    }

    private Key leastNeeded() {
        String user =
                Collections.max(ofUser.entrySet(), Map.Entry.comparingByValue()).getKey();
        Key found = null;
        int most = 0;
        for (Map.Entry<Key, Pin> pin : pins.entrySet()) {
            Subject subject = pin.getKey().subject;
            if (subject.user.equals(user)) {
                if (pin.getValue().readers == 0) {
                    return pin.getKey();
                }
                int count = ofSubject.getOrDefault(subject, 0);
                if (count > most) {
                    most = count;
                    found = pin.getKey();
                }
            }
        }
        return Objects.requireNonNull(found);
    }

    private void remove(Key key) {
        pins.remove(key);
        count(key, -1);
        states.computeIfPresent(
                key.revision, (revision, kept) -> kept.pins == 1 ? null : new Kept(kept.state, kept.pins - 1));
    }

    private void count(Key key, int difference) {
        ofUser.merge(key.subject.user, difference, Integer::sum);
        ofUser.remove(key.subject.user, 0);
        ofSubject.merge(key.subject, difference, Integer::sum);
        ofSubject.remove(key.subject, 0);
    }

    /** The pinned state at a revision; null if it is no longer pinned. */
    synchronized @Nullable NamespaceState at(long revision) {
        expire();
        Kept found = states.get(revision);
        return found == null ? null : found.state.get();
    }

    /** How many states the table holds. */
    synchronized int size() {
        expire();
        return states.size();
    }

    private void expire() {
        long now = nanoTime.getAsLong();
        while (!pins.isEmpty() && pins.values().iterator().next().deadlineNanos - now <= 0) {
            remove(pins.keySet().iterator().next());
        }
    }

    /** Releases all states, because the namespace is replaced. */
    synchronized void clear() {
        List.copyOf(pins.keySet()).forEach(this::remove);
        generation++;
    }
}
