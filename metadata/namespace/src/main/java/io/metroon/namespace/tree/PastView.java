package io.metroon.namespace.tree;

import io.metroon.namespace.store.Lookahead;
import io.metroon.namespace.store.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import java.util.Arrays;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * The rows of entries as a snapshot shows them. A row that wasn't written since is the current one; otherwise {@link Past} has kept
 * it. Only the rows at and below the snapshot's directory are complete. As thread-safe as the current view.
 *
 * @param now the current rows
 * @param revision of the snapshot
 */
record PastView(View now, long revision) implements View {
    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        byte[] value = now.get(table, key);
        return value != null && isShown(value) ? value : kept(table, key);
    }

    private boolean isShown(byte[] value) {
        return RowFormat.revision(value) <= revision;
    }

    private byte @Nullable [] kept(Table table, byte[] key) {
        byte[] from = Past.key(table, key, revision);
        Iterator<Row> rows = now.scan(Table.PAST, from, from.length - Long.BYTES);
        Row first = rows.hasNext() ? rows.next() : null;
        return first != null && isShown(first.value()) ? first.value() : null;
    }

    /** Unlike other views, only the rows whose keys begin with the same number: those of one directory. */
    @Override
    public Iterator<Row> scan(Table table, byte[] from) {
        return new Merged(table, from);
    }

    /** The current rows of a directory that weren't written since, and the kept ones. */
    private final class Merged extends Lookahead<Row> {
        private static final byte[] HIDDEN = RowFormat.empty(Long.MAX_VALUE);

        private final byte[] from;
        private final Iterator<Row> current;
        private final Iterator<Row> kept;
        private byte[] decided = {};
        private @Nullable Row nextCurrent;
        private @Nullable Row nextKept;

        Merged(Table table, byte[] from) {
            this.from = from;
            current = now.scan(table, from, Long.BYTES);
            kept = Past.keptRows(now, table, from);
            nextCurrent = current();
            nextKept = kept();
        }

        private @Nullable Row current() {
            return current.hasNext() ? current.next() : null;
        }

        /** A version that was kept for an earlier snapshot gets the value {@link #HIDDEN}. */
        private @Nullable Row kept() {
            Row row = kept.hasNext() ? kept.next() : null;
            if (row == null) {
                return null;
            }
            byte[] key = Past.keyOf(row.key());
            boolean counts = Arrays.compareUnsigned(key, from) >= 0 && Past.snapshotOf(row.key()) >= revision;
            return new Row(key, counts ? row.value() : HIDDEN);
        }

        /** Merges before it filters: otherwise each page would pass all the later rows that aren't shown. */
        @Override
        protected @Nullable Row advance() {
            for (Row row = take(); row != null; row = take()) {
                if (isShown(row.value()) && !Arrays.equals(row.key(), decided)) {
                    decided = row.key();
                    return row;
                }
            }
            return null;
        }

        private @Nullable Row take() {
            Row one = nextCurrent;
            Row other = nextKept;
            if (one != null && (other == null || Arrays.compareUnsigned(one.key(), other.key()) <= 0)) {
                nextCurrent = current();
                return one;
            }
            nextKept = other == null ? null : kept();
            return other;
        }
    }
}
