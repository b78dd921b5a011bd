package io.metroon.namespace.run;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/** Sorted rows in files whose ranges of keys don't overlap, so a lookup reads one file and a merge can leave files as they are. */
public final class Run implements SortedRows {
    private static final byte[] UNKNOWN = {};

    private final List<Part> parts;
    private final long bytes;

    /**
     * For each first byte of a key, which names its table, the lowest key from which on the table is known to have no rows; null until
     * somebody asks. Most commands look into tables that are empty, or behind the last inode number of one, and needn't read a file for that.
     */
    private final AtomicReferenceArray<byte @Nullable []> tableEnds = new AtomicReferenceArray<>(1 << Byte.SIZE);

    /** For each table, the highest key that {@link #lookForEnd} has found in it. */
    private final AtomicReferenceArray<byte @Nullable []> highestFound = new AtomicReferenceArray<>(1 << Byte.SIZE);

    /**
     * The rows of a file between two keys, inclusive. Rows outside of them don't count.
     *
     * @param hasGarbage whether the file may have removed rows, or rows that don't count
     */
    public record Part(SortedRows file, byte[] first, byte[] last, boolean hasGarbage) {
        boolean endsBefore(byte[] key) {
            return Arrays.compareUnsigned(last, key) < 0;
        }

        boolean beginsAfter(byte[] key) {
            return Arrays.compareUnsigned(first, key) > 0;
        }

        private Iterator<Row> scan(byte[] from) {
            return file.scan(beginsAfter(from) ? first : from);
        }
    }

    /** A run of parts in ascending order. */
    public Run(List<Part> parts) {
        this.parts = List.copyOf(parts);
        bytes = parts.stream().mapToLong(part -> part.file().bytes()).sum();
    }

    /** In ascending order. */
    public List<Part> parts() {
        return parts;
    }

    @Override
    public long bytes() {
        return bytes;
    }

    /** The first part that doesn't end before a key; the number of parts if all do. */
    private int ceiling(byte[] key) {
        int low = 0;
        int high = parts.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (parts.get(middle).endsBefore(key)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        Part part = partOf(key);
        return part == null || isBehindTable(key) ? null : part.file().get(key);
    }

    /**
     * Finds out whether a table ends before the number with which a key begins. Each look either lowers the known end of the table, or raises its
     * highest known key. So there is at most one for each number, and random keys cause few.
     */
    public void lookForEnd(byte[] key) {
        byte[] number = Arrays.copyOf(key, 1 + Long.BYTES);
        int table = Byte.toUnsignedInt(number[0]);
        byte[] highest = highestFound.get(table);
        if (!isKnownBehindTable(number) && (highest == null || Arrays.compareUnsigned(number, highest) > 0)) {
            Row next = scanNotingEnd(number).peek();
            if (next != null && next.key()[0] == number[0]) {
                highestFound.set(table, next.key());
            }
        }
    }

    private @Nullable Part partOf(byte[] key) {
        int at = ceiling(key);
        return at == parts.size() || parts.get(at).beginsAfter(key) ? null : parts.get(at);
    }

    /** The first call for a table finds out whether it is empty. */
    private boolean isBehindTable(byte[] key) {
        int table = Byte.toUnsignedInt(key[0]);
        if (tableEnds.get(table) == null) {
            scanNotingEnd(new byte[] {key[0]});
            tableEnds.compareAndSet(table, null, UNKNOWN);
        }
        return isKnownBehindTable(key);
    }

    private boolean isKnownBehindTable(byte[] key) {
        byte[] end = tableEnds.get(Byte.toUnsignedInt(key[0]));
        return end != null && end.length > 0 && Arrays.compareUnsigned(key, end) >= 0;
    }

    @Override
    public Iterator<Row> scanTable(byte[] from) {
        return isBehindTable(from) ? Collections.emptyIterator() : scanNotingEnd(from);
    }

    private Lookahead<Row> scanNotingEnd(byte[] from) {
        Lookahead<Row> rows = Lookahead.of(scan(from));
        Row first = rows.peek();
        if (first == null || first.key()[0] != from[0]) {
            tableEnds.set(Byte.toUnsignedInt(from[0]), from);
        }
        return rows;
    }

    @Override
    public Iterator<Row> scan(byte[] from) {
        Iterator<Part> rest = parts.listIterator(ceiling(from));
        return new Iterator<>() {
            private Iterator<Row> rows = Collections.emptyIterator();

            @Override
            public boolean hasNext() {
                while (!rows.hasNext()) {
                    if (!rest.hasNext()) {
                        return false;
                    }
                    rows = rest.next().scan(from);
                }
                return true;
            }

            @Override
            public Row next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return rows.next();
            }
        };
    }

    /** Knows only what is absent: keys outside the ranges of its files, and behind the known end of their table. */
    @Override
    public SortedRows onHeap() {
        return new SortedRows() {
            @Override
            public byte @Nullable [] get(byte[] key) {
                if (partOf(key) != null && !isKnownBehindTable(key)) {
                    throw new NotOnHeapException();
                }
                return null;
            }

            @Override
            public Iterator<Row> scan(byte[] from) {
                throw new NotOnHeapException();
            }

            @Override
            public Iterator<Row> scanTable(byte[] from) {
                if (!isKnownBehindTable(from)) {
                    throw new NotOnHeapException();
                }
                return Collections.emptyIterator();
            }

            @Override
            public long bytes() {
                return 0;
            }
        };
    }

    /** Whether it has a row, also a removed one, in the range of a part of another run. */
    boolean hasRowWithin(Part other) {
        int at = ceiling(other.first());
        if (at == parts.size() || parts.get(at).beginsAfter(other.last())) {
            return false;
        }
        Iterator<Row> rows = scan(other.first());
        return rows.hasNext() && !other.endsBefore(rows.next().key());
    }

    /** Its rows from a key on, without the files that end before. */
    Run from(byte[] key) {
        List<Part> rest = new ArrayList<>(parts.subList(ceiling(key), parts.size()));
        if (!rest.isEmpty() && Arrays.compareUnsigned(rest.get(0).first(), key) < 0) {
            rest.set(0, new Part(rest.get(0).file(), key, rest.get(0).last(), true));
        }
        return new Run(rest);
    }
}
