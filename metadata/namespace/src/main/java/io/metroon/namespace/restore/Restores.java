package io.metroon.namespace.restore;

import io.metroon.namespace.account.Pool;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.bytes.UnknownFormatException;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.snapshot.SnapshotView;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.View;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Overlay;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The pending restores at one revision. They are layers: each lies over the tree that the earlier ones give, and may read a snapshot that
 * shows these. The oldest is written first. As thread-safe as its view.
 *
 * @param all the oldest first
 * @param unwritten the same, without one that only has its marks left to remove
 */
public record Restores(View view, List<PendingRestore> all, List<PendingRestore> unwritten) implements Overlay {
    private static final int PENDING_MAX = (int) Pool.RESTORES.size();

    public static Restores of(View view) {
        List<PendingRestore> all = pending(view);
        boolean written = !all.isEmpty()
                && view.contains(new RestoreKey.Written(all.get(0).slot()));
        return new Restores(view, all, written ? all.subList(1, all.size()) : all);
    }

    private static List<PendingRestore> pending(View view) {
        byte[] value = view.get(new RestoreKey.Pending());
        return value == null ? List.of() : decode(value);
    }

    static List<PendingRestore> decode(byte[] value) {
        ByteReader in = RowFormat.payload(value);
        if (in.int64() != 0) {
            throw UnknownFormatException.unreleased("a restore of feature level 8 or 9");
        }
        List<PendingRestore> all = new ArrayList<>();
        while (!in.atEnd()) {
            all.add(PendingRestore.read(in));
        }
        return all;
    }

    /** Adds a restore, or replaces the one in its slot. */
    static void save(Rows rows, PendingRestore restore) {
        List<PendingRestore> all = new ArrayList<>(pending(rows));
        all.replaceAll(one -> one.slot() == restore.slot() ? restore : one);
        if (all.stream().noneMatch(one -> one.slot() == restore.slot())) {
            all.add(restore);
        }
        save(rows, all);
    }

    static void removeFirst(Rows rows) {
        save(rows, pending(rows).stream().skip(1).toList());
    }

    private static void save(Rows rows, List<PendingRestore> all) {
        if (all.isEmpty()) {
            rows.remove(new RestoreKey.Pending());
        } else {
            ByteWriter bytes = RowFormat.begin(rows.revision(), 96).int64(0);
            all.forEach(one -> one.write(bytes));
            rows.put(new RestoreKey.Pending(), bytes.toBytes());
        }
    }

    /** The slot for one more: EBUSY. */
    int requireFreeSlot(FilePath path) {
        return IntStream.range(0, PENDING_MAX)
                .filter(slot -> all.stream().noneMatch(one -> one.slot() == slot))
                .findFirst()
                .orElseThrow(() -> Checks.refused(
                        ErrorCode.EBUSY,
                        path,
                        PENDING_MAX + " large restores are still being written, which is the limit: try again later"));
    }

    /** The unwritten ones that a snapshot with this revision shows. */
    List<PendingRestore> upTo(long revision) {
        return unwritten.stream().filter(one -> one.began() <= revision).toList();
    }

    /** How many entries the restores of a directory have changed so far; null if it has none. */
    public @Nullable Long progress(long directory) {
        return all.stream()
                .filter(one -> one.target() == directory)
                .map(one -> one.progress().entries())
                .reduce(Long::sum)
                .orElse(null);
    }

    @Override
    public boolean isPending() {
        return !all.isEmpty();
    }

    @Override
    public View entries(View stored, long revision) {
        return unwritten.isEmpty() ? stored : layered(stored, revision, new HashMap<>());
    }

    @Override
    public List<View> entriesBefore(View stored) {
        List<View> states = new ArrayList<>(List.of(stored));
        Map<Long, View> snapshots = new HashMap<>();
        unwritten.stream().skip(1).forEach(restore -> states.add(0, layered(stored, restore.began() - 1, snapshots)));
        return states;
    }

    /** The layers share the view of each snapshot. Otherwise their number would double with each layer. */
    private View layered(View stored, long revision, Map<Long, View> snapshots) {
        View entries = stored;
        for (PendingRestore restore : upTo(revision)) {
            long then = restore.revision();
            if (!snapshots.containsKey(then)) {
                snapshots.put(then, layered(new SnapshotView(view, then), then, snapshots));
            }
            entries = new RestoredView(restore, restore.marks(view), entries, snapshots.get(then));
        }
        return entries;
    }

    @Override
    public boolean isOpen(long directory) {
        return unwritten.stream().anyMatch(one -> one.marks(view).sourceOf(directory) != 0);
    }

    @Override
    public boolean isWriting(long revision) {
        return !upTo(revision).isEmpty();
    }

    @Override
    public List<Long> targets() {
        return unwritten.stream().map(PendingRestore::target).toList();
    }

    @Override
    public boolean isScattered() {
        return unwritten.stream().anyMatch(one -> one.progress().scattered());
    }

    @Override
    public boolean reads(long snapshot) {
        return all.stream().anyMatch(one -> one.revision() == snapshot);
    }

    @Override
    public long numberNow(long shown) {
        long number = shown;
        for (PendingRestore restore : unwritten) {
            number &= ~restore.provisional();
        }
        for (PendingRestore restore : unwritten) {
            number = (shown & restore.provisional()) == 0
                    ? number
                    : restore.marks(view).copyOf(number);
        }
        return number;
    }

    @Override
    public long rolledBackTo(long older, long newer) {
        List<PendingRestore> shown = upTo(newer);
        long oldest = NOW;
        for (int i = shown.size() - 1; i >= 0; i--) {
            PendingRestore restore = shown.get(i);
            if (restore.isRollback() && restore.began() > Math.min(older, oldest)) {
                oldest = Math.min(oldest, restore.revision());
            }
        }
        return oldest;
    }

    /** Whether a rollback after a revision may have entries to write at or below a directory. */
    boolean rollsBack(TreeView tree, long directory, long after) {
        return unwritten.stream()
                .filter(one -> one.isRollback() && one.began() > after)
                .anyMatch(one -> one.progress().scattered()
                        || tree.isAttached(one.target(), directory)
                        || tree.isAttached(directory, one.target()));
    }

    @Override
    public void copyUp(Tree tree, long directory, byte[] name) {
        copyUp(tree, unwritten, directory, name);
    }

    private void copyUp(Tree tree, List<PendingRestore> restores, long directory, byte[] name) {
        for (PendingRestore restore : restores) {
            RestoreMarks marks = restore.marks(view);
            long source = marks.sourceOf(directory);
            if (source != 0 && !marks.has(directory, name)) {
                copyUp(tree, upTo(restore.revision()), source, name);
                new RestoreWriter(tree, restore).copyUp(directory, source, name);
            }
        }
    }

    @Override
    public void moved(Rows rows, long directory) {
        for (PendingRestore restore : unwritten) {
            if (directory != restore.target() && restore.marks(view).sourceOf(directory) != 0) {
                save(rows, restore.scattered());
            }
        }
    }
}
