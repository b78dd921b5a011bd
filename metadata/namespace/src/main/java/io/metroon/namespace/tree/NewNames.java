package io.metroon.namespace.tree;

import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An index of the names that were added to a directory while a snapshot showed it, by the revision of their row. {@link Past} keeps
 * nothing for them, so a comparison would otherwise read the whole directory. An entry has at most one row here, which goes when the
 * entry does. Instances are for the apply thread only.
 */
final class NewNames {
    /** With more new names than this, a page of differences is found sooner in the directory itself. */
    private static final int SORTED_MAX = 10_000;

    private final Rows rows;
    private final Past past;

    /** False only if the table is empty. */
    private boolean used;

    /** The last answer of {@link Past#shows}, since a batch often adds many names to one directory. */
    private Shown last = Shown.NONE;

    private record Shown(long revision, long directory, boolean shown) {
        static final Shown NONE = new Shown(0, 0, false);
    }

    NewNames(Rows rows, Past past) {
        this.rows = rows;
        this.past = past;
    }

    /** To be called when the rows were replaced. */
    void reset() {
        last = Shown.NONE;
        used = rows.scan(Table.NEW_NAME, new byte[0]).hasNext();
    }

    /** To be called after backdated rows: the next ones have the same revision, but perhaps other snapshots. */
    void forgetShown() {
        last = Shown.NONE;
    }

    private static byte[] key(long directory, long revision, byte[] name) {
        return new ByteWriter(2 * Long.BYTES + name.length)
                .int64(directory)
                .int64(revision)
                .raw(name)
                .toBytes();
    }

    /** To be called when the row of a name was written, with the row before. */
    void written(long directory, byte[] name, byte @Nullable [] before) {
        boolean isNew = before == null
                ? rows.counters().level() >= FeatureLevel.EIGHTH && isShown(directory)
                : removed(directory, name, before);
        if (isNew) {
            used = true;
            rows.put(Table.NEW_NAME, key(directory, rows.revision(), name), RowFormat.empty(rows.revision()));
        }
    }

    private boolean isShown(long directory) {
        if (last.revision() != rows.revision() || last.directory() != directory) {
            last = new Shown(rows.revision(), directory, past.shows(directory));
        }
        return last.shown();
    }

    /** To be called when the row of a name was removed. Returns whether the index had it. */
    boolean removed(long directory, byte[] name, byte @Nullable [] before) {
        return used
                && before != null
                && rows.remove(Table.NEW_NAME, key(directory, RowFormat.revision(before), name)) != null;
    }

    /**
     * The names that were added since a snapshot and are still there, and some that were only changed. Null if the caller has to read
     * the directory: there are many, or the snapshot is older than the index.
     */
    static @Nullable List<byte[]> since(View view, long snapshot, long directory) {
        if (snapshot < PastSum.of(view).since()) {
            return null;
        }
        List<byte[]> names = new ArrayList<>();
        Iterator<Row> index = view.scan(Table.NEW_NAME, key(directory, snapshot + 1, new byte[0]), Long.BYTES);
        while (index.hasNext() && names.size() <= SORTED_MAX) {
            byte[] key = index.next().key();
            names.add(Arrays.copyOfRange(key, 2 * Long.BYTES, key.length));
        }
        return names.size() <= SORTED_MAX ? names : null;
    }
}
