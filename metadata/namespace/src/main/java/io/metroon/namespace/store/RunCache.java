package io.metroon.namespace.store;

import io.metroon.namespace.run.Lookahead;
import io.metroon.namespace.run.MergedRows;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.run.Run;
import io.metroon.namespace.run.SortedRows;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Rows that were read from runs lately. A lookup then doesn't ask each run's key filter again, and an event loop can answer it. Each entry has
 * one place, by its hash, so there are no locks. Takes at most 9 MiB, and keeps no file mapped. Thread-safe.
 *
 * <p>Most entries are single small rows. A few larger ones serve each read of an open file: the nodes of its pieces, and the first rows of the scans
 * for its name and its extent. So does the row of a user with many groups, for each of its requests.
 *
 * <p>Small tables of leases and names are not cached by rows, but as {@link WholeTables}.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
final class RunCache {

    private static final int BITS = 14;
    private static final int ROW_BYTES_MAX = 256;

    /** Every query asks for some counters that mostly don't exist. A longer key that is absent is mostly about to be written. */
    private static final int ABSENT_KEY_BYTES_MAX = 9;

    private static final int RANGE_BITS = 8;

    /** Enough for a full extent or node. */
    private static final int RANGE_BYTES_MAX = 12_000;

    /** A file's name, and the row that shows that it has no other. */
    private static final int NAME_ROWS = 2;

    private static final byte[] ABSENT = {};

    private final AtomicReferenceArray<@Nullable Cached> rows = new AtomicReferenceArray<>(1 << BITS);
    private final AtomicReferenceArray<@Nullable Range> ranges = new AtomicReferenceArray<>(1 << RANGE_BITS);

    private record Cached(Object generation, byte[] key, byte[] value) {}

    /** The first rows of a table from a key on, also removed ones. There is at least one, and with {@code endsTable} no further one. */
    private record Range(Object generation, byte[] from, List<Row> rows, boolean endsTable) {}

    /** The runs as one layer. */
    Layers over(List<Run> newestFirst) {
        return new Layers(
                newestFirst.isEmpty()
                        ? List.of()
                        : List.of(new CachedRuns(newestFirst, new Object(), new WholeTables(newestFirst), true)),
                EmptyRanges.NONE);
    }

    /** By the table and the number with which the key begins. */
    private static int rangeSlot(byte[] key) {
        return RowCache.slot(Arrays.copyOf(key, 1 + Long.BYTES), RANGE_BITS);
    }

    /** Asks for the rest only when the first rows have been read. */
    private static Iterator<Row> concat(List<Row> first, Supplier<Iterator<Row>> rest) {
        return new Lookahead<>() {
            private Iterator<Row> current = first.iterator();
            private boolean isAtRest;

            @Override
            protected @Nullable Row advance() {
                if (!isAtRest && !current.hasNext()) {
                    current = rest.get();
                    isAtRest = true;
                }
                return current.hasNext() ? current.next() : null;
            }
        };
    }

    private final class CachedRuns implements SortedRows {

        private final List<Run> newestFirst;
        private final Object generation;
        private final WholeTables wholeTables;
        private final boolean readsFiles;

        CachedRuns(List<Run> newestFirst, Object generation, WholeTables wholeTables, boolean readsFiles) {
            this.wholeTables = wholeTables;
            this.newestFirst = newestFirst;
            this.generation = generation;
            this.readsFiles = readsFiles;
        }

        private SortedRows readable(SortedRows run) {
            return readsFiles ? run : run.onHeap();
        }

        @Override
        public byte[] get(byte[] key) {
            SortedRows table = wholeTables.of(key, readsFiles);
            if (table != null) {
                return Objects.requireNonNullElse(table.get(key), ABSENT);
            }
            int slot = RowCache.slot(key, BITS);
            Cached cached = rows.get(slot);
            if (cached != null && cached.generation() == generation && Arrays.equals(cached.key(), key)) {
                return cached.value();
            }
            boolean mayBeLarge = Table.PIECE.hasPlace(key) || Table.USER.hasPlace(key);
            Range range = mayBeLarge ? rangeFrom(key) : null;
            if (range != null) {
                return range.rows().get(0).value();
            }
            byte[] value = find(key);
            int bytes = key.length + value.length;
            if (bytes <= (value.length == 0 ? ABSENT_KEY_BYTES_MAX : ROW_BYTES_MAX)) {
                rows.lazySet(slot, new Cached(generation, key, value));
            } else if (mayBeLarge && value.length > 0 && bytes <= RANGE_BYTES_MAX) {
                ranges.lazySet(rangeSlot(key), new Range(generation, key, List.of(new Row(key, value)), false));
            }
            return value;
        }

        private byte[] find(byte[] key) {
            for (Run run : newestFirst) {
                byte[] value = readable(run).get(key);
                if (value != null) {
                    return value;
                }
            }
            if (readsFiles && Table.DENTRY.hasPlace(key)) {
                // Most missing names are in a new directory. Its next ones then need no key filter.
                newestFirst.forEach(run -> run.lookForEnd(key));
            }
            return ABSENT;
        }

        private @Nullable Range rangeFrom(byte[] key) {
            Range range = ranges.get(rangeSlot(key));
            return range != null
                            && range.generation() == generation
                            && Arrays.compareUnsigned(range.from(), key) <= 0
                            && Arrays.compareUnsigned(key, range.rows().get(0).key()) <= 0
                    ? range
                    : null;
        }

        @Override
        public Iterator<Row> scan(byte[] from) {
            return new MergedRows(newestFirst, run -> readable(run).scan(from), removed -> true);
        }

        @Override
        public Iterator<Row> scanTable(byte[] from) {
            SortedRows table = wholeTables.of(from, readsFiles);
            if (table != null) {
                return table.scan(from);
            } else if (!Table.NAME.hasPlace(from) && !Table.EXTENT.hasPlace(from)) {
                return scanRuns(from);
            }
            Range range = rangeFrom(from);
            if (range == null) {
                return scanAndCache(from);
            }
            byte[] last = range.rows().get(range.rows().size() - 1).key();
            return range.endsTable()
                    ? range.rows().iterator()
                    : concat(range.rows(), () -> scanRuns(Arrays.copyOf(last, last.length + 1)));
        }

        private MergedRows scanRuns(byte[] from) {
            return new MergedRows(newestFirst, run -> readable(run).scanTable(from), removed -> true);
        }

        private Iterator<Row> scanAndCache(byte[] from) {
            MergedRows rest = scanRuns(from);
            int wanted = Table.NAME.hasPlace(from) ? NAME_ROWS : 1;
            List<Row> first = new ArrayList<>(wanted);
            boolean endsTable = false;
            for (int bytes = from.length; first.size() < wanted; first.add(rest.next())) {
                Row row = rest.peek();
                if (row == null || row.key()[0] != from[0]) {
                    endsTable = true;
                    break;
                }
                bytes += row.key().length + row.value().length;
                if (bytes > RANGE_BYTES_MAX) {
                    break;
                }
            }
            // Each run remembers where its tables end.
            if (first.isEmpty()) {
                return rest;
            }
            ranges.lazySet(rangeSlot(from), new Range(generation, from, first, endsTable));
            return concat(first, () -> rest);
        }

        @Override
        public long bytes() {
            return newestFirst.stream().mapToLong(Run::bytes).sum();
        }

        @Override
        public SortedRows onHeap() {
            return new CachedRuns(newestFirst, generation, wholeTables, false);
        }
    }
}
