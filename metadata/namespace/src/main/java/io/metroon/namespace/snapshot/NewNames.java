package io.metroon.namespace.snapshot;

import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import io.metroon.namespace.tree.TreeKey;
import io.metroon.namespace.tree.TreeObserver;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An index of the names that were added to a directory while a snapshot showed it, by the revision of their row. They have no preimages,
 * so a comparison would otherwise read the whole directory. An entry has at most one row here, which goes when the entry does. Instances
 * are for the apply thread only.
 */
public final class NewNames implements TreeObserver {
    /** With more new names than this, a page of differences is found sooner in the directory itself. */
    private static final int SORTED_MAX = 10_000;

    private final Rows rows;
    private final CopyOnWrite snapshots;

    /** False only if the table is empty. */
    private boolean used;

    /** The last answer of {@link CopyOnWrite#shows}, since a batch often adds many names to one directory. */
    private Shown last = Shown.NONE;

    private record Shown(long revision, long directory, boolean shown) {
        static final Shown NONE = new Shown(0, 0, false);
    }

    public NewNames(Rows rows, CopyOnWrite snapshots) {
        this.rows = rows;
        this.snapshots = snapshots;
    }

    @Override
    public void on(Step step) {
        // Backdated rows have the revision of an earlier entry, but perhaps other snapshots.
        if (step != Step.SAVEPOINT && step != Step.ROLLBACK) {
            last = Shown.NONE;
        }
        if (step == Step.RESET) {
            used = rows.scan(Table.NEW_NAME, new byte[0]).hasNext();
        }
    }

    @Override
    public void entryWritten(TreeKey.Entry key, byte @Nullable [] before, boolean exists) {
        boolean isNew = before == null
                ? exists && isShown(key.directory())
                : used
                        && rows.remove(new SnapshotKey.NewName(key.directory(), RowFormat.revision(before), key.name()))
                                != null;
        if (exists && isNew) {
            used = true;
            rows.mark(new SnapshotKey.NewName(key.directory(), rows.revision(), key.name()));
        }
    }

    private boolean isShown(long directory) {
        if (last.revision() != rows.revision() || last.directory() != directory) {
            last = new Shown(rows.revision(), directory, snapshots.shows(directory));
        }
        return last.shown();
    }

    /**
     * The names that were added since a snapshot and are still there, and some that were only changed. Null if the caller has to read
     * the directory: there are many, or the snapshot is older than the index.
     */
    public static @Nullable List<byte[]> since(View view, long snapshot, long directory) {
        if (snapshot < PreimageSum.of(view).since()) {
            return null;
        }
        List<byte[]> names =
                view.scan(new SnapshotKey.NewName(directory, snapshot + 1, new byte[0]), Long.BYTES).stream()
                        .limit(SORTED_MAX + 1)
                        .map(row -> Arrays.copyOfRange(row.key(), 2 * Long.BYTES, row.key().length))
                        .toList();
        return names.size() <= SORTED_MAX ? names : null;
    }
}
