package io.metroon.namespace.store;

import java.util.Arrays;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * The current rows, and the only way to change them. Invariants:
 *
 * <ul>
 *   <li>the digest is the sum over exactly the rows in the store;
 *   <li>every value begins with the revision at which it took effect, in {@link Table#PAST} with that of the row it was;
 *   <li>after {@link #rollback} rows, digest and counters are those of the last {@link #savepoint}.
 * </ul>
 *
 * Apply thread only. Other threads read a {@link NamespaceState}.
 */
public final class Rows implements View {
    private final NamespaceStore store;
    private final RowDigest digest = new RowDigest();
    private Counters counters = Counters.INITIAL;
    private Counters savedCounters = counters;
    private Digest savedDigest = Digest.ZERO;
    private long revision;

    public Rows(NamespaceStore store) {
        this.store = store;
    }

    /** Sets digest and counters to those of the rows already in the store. */
    public void reset(StateHeader head) {
        digest.reset(head.rows());
        counters = head.counters();
        revision = head.revision();
        savepoint();
    }

    /** Starts a log entry. Rows written from here on carry its revision. */
    public void begin(long entryRevision) {
        revision = entryRevision;
        savepoint();
    }

    /** Writes rows that carry an earlier revision. */
    public void backdated(long earlier, Runnable writing) {
        long entryRevision = revision;
        revision = earlier;
        try {
            writing.run();
        } finally {
            revision = entryRevision;
        }
    }

    public long revision() {
        return revision;
    }

    public Digest digest() {
        return digest.total();
    }

    public Counters counters() {
        return counters;
    }

    public void count(Counters changed) {
        counters = changed;
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        return store.get(table, key);
    }

    @Override
    public Iterator<Row> scan(Table table, byte[] from) {
        return store.scan(table, from);
    }

    @Override
    public Lookahead<Row> scan(Table table, byte[] from, int prefixBytes) {
        return store.scan(table, from, prefixBytes);
    }

    /**
     * Sets a row. The value must begin with {@link #revision()}, except in {@link Table#PAST}. Returns the previous one, or
     * null.
     */
    public byte @Nullable [] put(Table table, byte[] key, byte[] value) {
        byte[] before = store.put(table, key, value);
        if (!Arrays.equals(before, value)) {
            forget(table, key, before);
            digest.add(table, key, value);
        }
        return before;
    }

    /** Removes a row. Returns its value, or null if there was none. */
    public byte @Nullable [] remove(Table table, byte[] key) {
        byte[] before = store.remove(table, key);
        forget(table, key, before);
        return before;
    }

    private void forget(Table table, byte[] key, byte @Nullable [] before) {
        if (before != null) {
            digest.remove(table, key, before);
        }
    }

    /** Starts a unit that {@link #rollback} undoes. */
    public void savepoint() {
        store.savepoint();
        savedCounters = counters;
        savedDigest = digest.total();
    }

    /** Undoes every change since the last {@link #savepoint}. */
    public void rollback() {
        store.rollback();
        counters = savedCounters;
        digest.reset(savedDigest);
    }
}
