package io.metroon.namespace.tree;

import io.metroon.namespace.ErrorCode;
import io.metroon.namespace.FilePath;
import io.metroon.namespace.RefusedException;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The restores whose rows are still being written. They are layers: each lies over the tree that the earlier ones give, and may read a
 * snapshot that shows these. The oldest is written first. {@link Table#RESTORE} has two kinds of rows:
 *
 * <ul>
 *   <li>0 (8) → the restores;
 *   <li>slot (1), directory (7) → the directory of the snapshot whose entries it gets, and the next name.
 * </ul>
 *
 * As thread-safe as its view.
 *
 * @param all the oldest first
 */
record Restores(View view, List<PendingRestore> all) {
    static final byte[] KEY = ByteWriter.key(0);

    /** In place of a revision: the current state. */
    static final long NOW = Long.MAX_VALUE;

    /** Each takes one bit of the inode numbers. */
    private static final int PENDING_MAX = 8;

    static Restores of(View view) {
        byte[] value = view.get(Table.RESTORE, KEY);
        return new Restores(view, value == null ? List.of() : decode(value));
    }

    /** Those of which some entries have no rows. */
    static Restores unwritten(View view) {
        Restores pending = of(view);
        return pending.isEmpty() || !pending.first().marks(view).areObsolete()
                ? pending
                : new Restores(view, pending.all.subList(1, pending.all.size()));
    }

    /** A list begins with 0. A target stands there for an exclusive restore. */
    static List<PendingRestore> decode(byte[] value) {
        ByteReader in = RowFormat.payload(value);
        long target = in.int64();
        if (target != 0) {
            return List.of(new PendingRestore(
                    0,
                    target,
                    in.int64(),
                    in.int64(),
                    in.int64(),
                    0,
                    0,
                    new PendingRestore.Progress(in.int64(), in.rest(), false),
                    RestoredNumbers.NONE));
        }
        List<PendingRestore> all = new ArrayList<>();
        while (!in.atEnd()) {
            all.add(PendingRestore.read(in));
        }
        return all;
    }

    /** Adds a restore, or replaces the one in its slot. */
    static void save(Rows rows, PendingRestore restore) {
        List<PendingRestore> all = new ArrayList<>(of(rows).all);
        all.replaceAll(one -> one.slot() == restore.slot() ? restore : one);
        if (all.stream().noneMatch(one -> one.slot() == restore.slot())) {
            all.add(restore);
        }
        save(rows, all);
    }

    static void removeFirst(Rows rows) {
        save(rows, of(rows).all.stream().skip(1).toList());
    }

    private static void save(Rows rows, List<PendingRestore> all) {
        if (all.isEmpty()) {
            rows.remove(Table.RESTORE, KEY);
            return;
        }
        ByteWriter bytes = RowFormat.begin(rows.revision(), 96);
        PendingRestore first = all.get(0);
        if (first.isExclusive()) {
            bytes.int64(first.target()).int64(first.source()).int64(first.top()).int64(first.revision());
            bytes.int64(first.progress().entries()).raw(first.progress().search());
        } else {
            bytes.int64(0);
            all.forEach(one -> one.write(bytes));
        }
        rows.put(Table.RESTORE, KEY, bytes.toBytes());
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    PendingRestore first() {
        return all.get(0);
    }

    /** The slot for one more: EBUSY. */
    int requireFreeSlot(FilePath path) {
        if (isExclusive()) {
            throw busy(path);
        }
        return IntStream.range(0, PENDING_MAX)
                .filter(slot -> all.stream().noneMatch(one -> one.slot() == slot))
                .findFirst()
                .orElseThrow(() -> Checks.refused(
                        ErrorCode.EBUSY,
                        path,
                        PENDING_MAX + " large restores are still being written, which is the limit: try again later"));
    }

    /** Those that a snapshot with this revision shows. */
    Restores upTo(long revision) {
        return isEmpty() || revision == NOW
                ? this
                : new Restores(
                        view,
                        all.stream()
                                .filter(one -> !one.isExclusive() && one.began() <= revision)
                                .toList());
    }

    /** The rows of entries as readers see them, {@link #NOW} or in a snapshot. For one query. */
    View entries(long revision) {
        return isEmpty() ? written(revision) : entries(revision, new HashMap<>());
    }

    /** The layers share the view of each snapshot. Otherwise their number would double with each layer. */
    private View entries(long revision, Map<Long, View> made) {
        View entries = made.get(revision);
        if (entries == null) {
            entries = written(revision);
            for (PendingRestore restore : upTo(revision).all) {
                entries = new RestoredView(restore, restore.marks(view), entries, entries(restore.revision(), made));
            }
            made.put(revision, entries);
        }
        return entries;
    }

    private View written(long revision) {
        return revision == NOW ? view : new PastView(view, revision);
    }

    /** Whether a restore may still write into a directory that commands have reached. */
    boolean hasOpen(long directory) {
        return all.stream().anyMatch(one -> one.marks(view).sourceOf(directory) != 0);
    }

    /** The number that an entry has got since it was read with another, provisional one; otherwise the same. */
    long numberNow(long shown) {
        if (isExclusive()) {
            return shown;
        }
        long number = shown;
        for (PendingRestore restore : all) {
            number &= ~restore.provisional();
        }
        for (PendingRestore restore : all) {
            number = (shown & restore.provisional()) == 0
                    ? number
                    : restore.marks(view).writtenFrom(number);
        }
        return number;
    }

    /**
     * The oldest snapshot to which an unwritten rollback after a revision has set entries back, directly or through an earlier one;
     * {@link #NOW} if there is none. What has changed since that snapshot may differ without a row that says so.
     */
    long rolledBackTo(long after) {
        long oldest = NOW;
        for (int i = all.size() - 1; i >= 0; i--) {
            PendingRestore restore = all.get(i);
            if (restore.isRollback() && restore.began() > Math.min(after, oldest)) {
                oldest = Math.min(oldest, restore.revision());
            }
        }
        return oldest;
    }

    /** Whether a rollback after a revision may have entries to write at or below a directory. */
    boolean rollsBack(TreeView tree, long directory, long after) {
        return all.stream()
                .filter(one -> one.isRollback() && one.began() > after)
                .anyMatch(one -> one.progress().scattered() || overlap(tree, one.target(), directory));
    }

    private static boolean overlap(TreeView tree, long directory, long other) {
        return tree.isAttached(directory, other) || tree.isAttached(other, directory);
    }

    /** To be called when a directory is moved or undeleted. */
    void moved(Rows rows, long directory) {
        for (PendingRestore restore : all) {
            if (directory != restore.target() && restore.marks(view).sourceOf(directory) != 0) {
                save(rows, restore.scattered());
            }
        }
    }

    /** Whether a restore reads from the snapshot with this revision. */
    boolean need(long snapshot) {
        return all.stream().anyMatch(one -> one.revision() == snapshot);
    }

    /** Whether there are any, and commands don't wait for them. */
    boolean areBackdated() {
        return !isEmpty() && !isExclusive();
    }

    /** Whether an {@linkplain PendingRestore#isExclusive exclusive} restore is pending. It is the only one. */
    boolean isExclusive() {
        return !isEmpty() && first().isExclusive();
    }

    /** Whether such a restore is at, above or below a directory. */
    boolean exclude(TreeView tree, long directory) {
        return isExclusive() && overlap(tree, first().target(), directory);
    }

    /** The refusal of what has to wait for an exclusive restore. */
    static RefusedException busy(FilePath path) {
        return Checks.refused(
                ErrorCode.EBUSY, path, "a large restore is still being written: try again when it is done");
    }
}
