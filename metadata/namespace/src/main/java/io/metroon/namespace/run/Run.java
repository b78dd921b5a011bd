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
    private final List<Part> parts;
    private final long bytes;

    /**
     * Whether any key begins with a byte, which names its table; null until a lookup asks. Most commands look into tables that are empty,
     * such as that of open files, and needn't read key filters for that.
     */
    private final AtomicReferenceArray<@Nullable Boolean> tables = new AtomicReferenceArray<>(1 << Byte.SIZE);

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
        int at = ceiling(key);
        return at == parts.size() || parts.get(at).beginsAfter(key) || !hasTable(key[0])
                ? null
                : parts.get(at).file().get(key);
    }

    private boolean hasTable(byte table) {
        Boolean has = tables.get(Byte.toUnsignedInt(table));
        if (has == null) {
            Iterator<Row> rows = scan(new byte[] {table});
            has = rows.hasNext() && rows.next().key()[0] == table;
            tables.set(Byte.toUnsignedInt(table), has);
        }
        return has;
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
