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
        Lookahead<Row> all = new Merged(table, from);
        return new Lookahead<>() {
            @Override
            protected @Nullable Row advance() {
                while (all.hasNext()) {
                    Row row = all.next();
                    if (row.value().length > 0) {
                        return row;
                    }
                }
                return null;
            }
        };
    }

    /** The names of a directory, and those that it had only at other times, whose values are empty. So each costs about the same. */
    Lookahead<Row> allNames(long directory, byte[] from) {
        return new Merged(Table.DENTRY, Dentry.key(directory, from));
    }

    /** For each key of a directory the current row if it wasn't written since, or else the kept one, or else an empty value. */
    private final class Merged extends Lookahead<Row> {
        private static final byte[] HIDDEN = {};

        private final byte[] from;
        private final Iterator<Row> current;
        private final Iterator<Row> kept;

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
            while (kept.hasNext()) {
                Row row = kept.next();
                byte[] key = Past.keyOf(row.key());
                if (Arrays.compareUnsigned(key, from) >= 0) {
                    return new Row(key, Past.snapshotOf(row.key()) >= revision ? row.value() : HIDDEN);
                }
            }
            return null;
        }

        /** Merges before it filters: otherwise each page would pass all the later rows that aren't shown. */
        @Override
        protected @Nullable Row advance() {
            Row first = lowest();
            if (first == null) {
                return null;
            }
            byte[] value = HIDDEN;
            for (Row row = first; row != null && Arrays.equals(row.key(), first.key()); row = lowest()) {
                value = value.length == 0 && row.value().length > 0 && isShown(row.value()) ? row.value() : value;
                if (isCurrentLowest()) {
                    nextCurrent = current();
                } else {
                    nextKept = kept();
                }
            }
            return new Row(first.key(), value);
        }

        private @Nullable Row lowest() {
            return isCurrentLowest() ? nextCurrent : nextKept;
        }

        private boolean isCurrentLowest() {
            return nextCurrent != null
                    && (nextKept == null || Arrays.compareUnsigned(nextCurrent.key(), nextKept.key()) <= 0);
        }
    }
}
