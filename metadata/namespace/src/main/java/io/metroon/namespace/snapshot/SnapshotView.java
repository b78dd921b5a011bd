package io.metroon.namespace.snapshot;

import io.metroon.namespace.run.Lookahead;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import io.metroon.namespace.tree.TreeKey;
import java.util.Arrays;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * The rows of entries as a snapshot shows them. A row that wasn't written since is the current one; otherwise it has a preimage. Only the
 * rows at and below the snapshot's directory are complete. As thread-safe as the current view.
 *
 * @param now the current rows
 * @param revision of the snapshot
 */
public record SnapshotView(View now, long revision) implements View {
    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        byte[] value = now.get(table, key);
        return value != null && isShown(value) ? value : preimage(table, key);
    }

    private boolean isShown(byte[] value) {
        return RowFormat.revision(value) <= revision;
    }

    private byte @Nullable [] preimage(Table table, byte[] key) {
        RowKey.Encoded from = new SnapshotKey.Preimage(table, key, revision).encode();
        Row first = now.scan(from, from.bytes().length - Long.BYTES).peek();
        return first != null && isShown(first.value()) ? first.value() : null;
    }

    /** Unlike other views, only the rows whose keys begin with the same number: those of one directory. */
    @Override
    public Iterator<Row> scan(Table table, byte[] from) {
        return new Merged(table, from)
                .stream().filter(row -> row.value().length > 0).iterator();
    }

    /** The names of a directory, and those that it had only at other times, whose values are empty. So each costs about the same. */
    public Lookahead<Row> allNames(long directory, byte[] from) {
        return new Merged(Table.DENTRY, new TreeKey.Entry(directory, from).bytes());
    }

    /** For each key of a directory the current row if it wasn't written since, or else the preimage, or else an empty value. */
    private final class Merged extends Lookahead<Row> {
        private static final byte[] HIDDEN = {};

        private final byte[] from;
        private final Iterator<Row> current;
        private final Iterator<Row> preimage;

        private @Nullable Row nextCurrent;
        private @Nullable Row nextPreimage;

        Merged(Table table, byte[] from) {
            this.from = from;
            current = now.scan(table, from, Long.BYTES);
            preimage = now.scan(SnapshotKey.Preimage.from(table, from), 1 + Long.BYTES);
            nextCurrent = current();
            nextPreimage = preimage();
        }

        private @Nullable Row current() {
            return current.hasNext() ? current.next() : null;
        }

        /** The preimage of an earlier snapshot gets the value {@link #HIDDEN}. */
        private @Nullable Row preimage() {
            while (preimage.hasNext()) {
                Row row = preimage.next();
                byte[] key = SnapshotKey.Preimage.of(row).key();
                if (Arrays.compareUnsigned(key, from) >= 0) {
                    return new Row(key, row.lastKeyNumber() >= revision ? row.value() : HIDDEN);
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
                    nextPreimage = preimage();
                }
            }
            return new Row(first.key(), value);
        }

        private @Nullable Row lowest() {
            return isCurrentLowest() ? nextCurrent : nextPreimage;
        }

        private boolean isCurrentLowest() {
            return nextCurrent != null
                    && (nextPreimage == null || Arrays.compareUnsigned(nextCurrent.key(), nextPreimage.key()) <= 0);
        }
    }
}
