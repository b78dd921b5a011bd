package io.metroon.namespace.store;

import io.metroon.namespace.Feature;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.run.Lookahead;
import io.metroon.namespace.run.Row;
import java.util.Arrays;
import java.util.Iterator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The current rows, and the only way to change them. Invariants:
 *
 * <ul>
 *   <li>the digest is the sum over exactly the rows in the store;
 *   <li>every value begins with the revision at which it took effect, in {@link Table#PREIMAGE} with that of the row it was;
 *   <li>after {@link #rollback} rows, digest and counters are those of the last {@link #savepoint};
 *   <li>with {@link Feature#BUDGETS}, work {@link #within} a budget reads and writes at most one row more than that.
 * </ul>
 *
 * Apply thread only. Other threads read a {@link NamespaceState}.
 */
public final class Rows implements View {
    private final NamespaceStore store;
    private final RowDigest digest = new RowDigest();
    private final ContentHashes contentHashes = new ContentHashes();
    private Counters counters = Counters.INITIAL;
    private Counters savedCounters = counters;
    private Digest savedDigest = Digest.ZERO;
    private long revision;

    /** What the current entry has read and written, as {@link Budget} counts it. */
    private long read;

    private long written;
    private long readMax = Long.MAX_VALUE;
    private long writtenMax = Long.MAX_VALUE;
    private boolean counting;

    public Rows(NamespaceStore store) {
        this.store = store;
    }

    /** Sets digest and counters to those of the rows already in the store. */
    public void reset(StateHeader head) {
        digest.reset(head.rows());
        contentHashes.clear();
        counters = head.counters();
        revision = head.revision();
        savepoint();
    }

    /** Starts a log entry. Rows written from here on carry its revision. */
    public void begin(long entryRevision) {
        revision = entryRevision;
        read = 0;
        written = 0;
        savepoint();
    }

    /**
     * Does work that may read and write so much from here on, and no more than the budget around it has left.
     *
     * @throws OverBudgetException from the read or write that exceeds it
     */
    public <T> T within(Budget budget, Supplier<T> work) {
        long outerRead = readMax;
        long outerWritten = writtenMax;
        readMax = Math.min(readMax, read + budget.rows());
        writtenMax = Math.min(writtenMax, written + budget.bytes());
        try {
            return counted(true, work);
        } finally {
            readMax = outerRead;
            writtenMax = outerWritten;
        }
    }

    /** Counts the rows of work that ends by itself once the entry {@link #isSpent}; or doesn't count those that depend on a cache. */
    public <T> T counted(boolean counts, Supplier<T> work) {
        boolean outer = counting;
        counting = counts && has(Feature.BUDGETS);
        try {
            return work.get();
        } finally {
            counting = outer;
        }
    }

    /** Whether the current entry has used up {@link Budget#STEP}. */
    public boolean isSpent() {
        return read > Budget.STEP.rows() || written > Budget.STEP.bytes();
    }

    /** The same for the duties of housekeeping that had only a bound of items before {@link Feature#BOUNDED_HOUSEKEEPING}. */
    public boolean endsDuty() {
        return isSpent() && has(Feature.BOUNDED_HOUSEKEEPING);
    }

    /** What the current entry has used so far. */
    public Budget spent() {
        return new Budget(read, written);
    }

    /** The same rows for readers that are no part of the replicated state. */
    public View uncounted() {
        return store;
    }

    /** Counts work in memory as so many rows read and bytes written. It must be the same on every replica. */
    public void charge(int rows, int bytes) {
        countRead(rows);
        countWritten(bytes);
    }

    private void countRead(byte @Nullable [] value) {
        countRead(Budget.rowsOf(value == null ? 0 : value.length));
    }

    private void countRead(int rows) {
        if (counting) {
            read += rows;
            if (read > readMax) {
                throw new OverBudgetException();
            }
        }
    }

    private void countWritten(int bytes) {
        if (counting) {
            written += bytes;
            if (written > writtenMax) {
                throw new OverBudgetException();
            }
        }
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

    public boolean has(Feature feature) {
        return feature.isIn(counters.level());
    }

    public void count(Counters changed) {
        counters = changed;
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        byte[] value = store.get(table, key);
        countRead(value);
        return value;
    }

    @Override
    public Iterator<Row> scan(Table table, byte[] from) {
        return scan(table, from, 0);
    }

    @Override
    public Lookahead<Row> scan(Table table, byte[] from, int prefixBytes) {
        Lookahead<Row> found = store.scan(table, from, prefixBytes);
        return new Lookahead<>() {
            @Override
            protected @Nullable Row advance() {
                Row row = found.hasNext() ? found.next() : null;
                countRead(row == null ? null : row.value());
                return row;
            }
        };
    }

    /**
     * Sets a row. The value must begin with {@link #revision()}, except in {@link Table#PREIMAGE}. Returns the previous one, or
     * null.
     */
    public byte @Nullable [] put(Table table, byte[] key, byte[] value) {
        countWritten(key.length + value.length);
        byte[] before = store.put(table, key, value);
        if (!Arrays.equals(before, value)) {
            forget(table, key, before);
            contentHashes.put(table, key, digest.addRecent(table, key, value), value.length);
        }
        return before;
    }

    public byte @Nullable [] put(RowKey key, byte[] value) {
        RowKey.Encoded encoded = key.encode();
        return put(encoded.table(), encoded.bytes(), value);
    }

    public void putPayload(RowKey key, byte[] payload) {
        put(key, RowFormat.of(revision, payload));
    }

    /** Sets a row without a payload. */
    public void mark(RowKey key) {
        put(key, RowFormat.empty(revision));
    }

    /** Sets a row that is one number. 0 has no row. */
    public void putNumber(RowKey key, long number) {
        if (number == 0) {
            remove(key);
        } else {
            putPayload(key, ByteWriter.key(number));
        }
    }

    public void add(RowKey key, long difference) {
        putNumber(key, number(key) + difference);
    }

    public byte @Nullable [] remove(RowKey key) {
        RowKey.Encoded encoded = key.encode();
        return remove(encoded.table(), encoded.bytes());
    }

    /** Removes a row. Returns its value, or null if there was none. */
    public byte @Nullable [] remove(Table table, byte[] key) {
        byte[] before = store.remove(table, key);
        contentHashes.remove(table, key);
        forget(table, key, before);
        // Whether a caller tries to remove an absent row may depend on a cache.
        if (before != null) {
            countWritten(key.length);
            countRead(before);
        }
        return before;
    }

    /** Removes a row whose value the caller doesn't need. It counts as read even if it is not, since that depends on a cache. */
    public void drop(RowKey key) {
        RowKey.Encoded row = key.encode();
        ContentHashes.Hashed known = contentHashes.remove(row.table(), row.bytes());
        if (known == null) {
            remove(row);
            return;
        }
        store.drop(row.table(), row.bytes());
        digest.remove(known.hash());
        countWritten(row.bytes().length);
        countRead(Budget.rowsOf(known.bytes()));
    }

    private void forget(Table table, byte[] key, byte @Nullable [] before) {
        if (before != null) {
            digest.remove(table, key, before);
        }
    }

    /** Starts a unit that {@link #rollback} undoes. */
    public void savepoint() {
        store.savepoint();
        contentHashes.savepoint();
        savedCounters = counters;
        savedDigest = digest.total();
    }

    /** Undoes every change since the last {@link #savepoint}. */
    public void rollback() {
        store.rollback();
        contentHashes.rollback();
        counters = savedCounters;
        digest.reset(savedDigest);
    }
}
