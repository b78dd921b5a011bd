package io.metroon.namespace.tree;

import static io.metroon.namespace.tree.TrashView.key;

import io.metroon.namespace.ErrorCode;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.FilePath;
import io.metroon.namespace.Limits;
import io.metroon.namespace.RefusedException;
import io.metroon.namespace.Reply;
import io.metroon.namespace.TrashChange;
import io.metroon.namespace.TrashItem;
import io.metroon.namespace.TrashLimits;
import io.metroon.namespace.Usage;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.RevisionJump;
import io.metroon.namespace.store.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Puts directories in the trash, gives them back, and hands them to {@link ReclaimHandler} when their time is over. None of this
 * touches the entries below them, which housekeeping counts a limited number at a time. Apply thread only.
 */
final class TrashHandler implements TrashChange.Handler<Reply> {
    private static final long KEEP_MILLIS_MAX = Duration.ofDays(366).toMillis();

    /** Items that one command of housekeeping deletes. Each changes six rows. */
    private static final int PURGED_MAX = 100;

    private final Rows rows;
    private final Tree tree;
    private final TrashView trash;
    private final LockRules lockRules;
    private final Limits limits;

    TrashHandler(Rows rows, Tree tree, LockRules lockRules, Limits limits) {
        this.rows = rows;
        this.tree = tree;
        this.lockRules = lockRules;
        this.limits = limits;
        trash = new TrashView(rows);
    }

    /** Releases an inode whose name the caller has removed. A directory with entries goes to the caller's trash instead. */
    void dispose(FilePath path, Inode inode) {
        if (!inode.isDirectory() || tree.isEmpty(inode.number())) {
            tree.release(inode);
        } else if (tree.level() < FeatureLevel.EIGHTH || trash.limits().keepMillis() == 0) {
            tree.detach(inode.number());
        } else {
            add(path, inode.number(), tree.permissions().user());
        }
    }

    private void add(FilePath path, long directory, String user) {
        if (trash.sum(key(TrashView.SUM, user)).items() >= TrashLimits.ITEMS_MAX) {
            purge(trash.items(user, 0).findFirst().orElseThrow());
        }
        long id = RevisionJump.nextNumber(rows.counters(), rows.revision());
        rows.count(rows.counters().withNextInode(id + 1));
        tree.noteHolders(directory);
        TrashItem item =
                new TrashItem(id, directory, path, user, tree.nowNanos(), tree.clockMillis(), Usage.ROOT_ONLY, false);
        save(item);
        mark(key(TrashView.DIRECTORY, directory));
        mark(key(TrashView.OF_USER, user, id));
        mark(key(TrashView.UNCOUNTED, id, directory));
        addToSums(user, 1, item.usage());
    }

    private void save(TrashItem item) {
        rows.put(Table.TRASH, key(TrashView.ITEM, item.id()), TrashView.encode(item, rows.revision()));
    }

    private void mark(byte[] key) {
        rows.put(Table.TRASH, key, RowFormat.empty(rows.revision()));
    }

    private void addToSums(String user, long items, Usage usage) {
        for (byte[] key : List.of(key(TrashView.SUM, user), key(TrashView.TOTAL))) {
            TrashView.Sum sum = trash.sum(key).plus(items, usage);
            if (sum.items() == 0) {
                rows.remove(Table.TRASH, key);
            } else {
                rows.put(Table.TRASH, key, sum.encode(rows.revision()));
            }
        }
    }

    /** Leaves the rows of what is not counted yet to housekeeping, since there may be many. */
    private void remove(TrashItem item) {
        rows.remove(Table.TRASH, key(TrashView.ITEM, item.id()));
        rows.remove(Table.TRASH, key(TrashView.DIRECTORY, item.inode()));
        rows.remove(Table.TRASH, key(TrashView.OF_USER, item.user(), item.id()));
        addToSums(item.user(), -1, Usage.NONE.minus(item.usage()));
    }

    private void purge(TrashItem item) {
        // In this order, so that nothing looks for its parent, which may be gone.
        tree.detach(item.inode());
        remove(item);
    }

    @Override
    public Reply handle(TrashChange.Undelete undelete) {
        TrashItem item = named(undelete.id())
                .filter(one -> one.path().equals(undelete.path()))
                .reduce((older, newer) -> newer)
                .orElseThrow(() -> Checks.refused(
                        ErrorCode.ENOENT,
                        undelete.path(),
                        "not in your trash, which keeps directories that were deleted with their entries"));
        LookupResult to = PathWalk.resolve(tree, undelete.to(), false, limits.linksFollowedMax());
        if (to.dentry() != null) {
            throw Checks.refused(ErrorCode.EEXIST, to.path(), "exists already: undelete to another path");
        }
        tree.permissions().requireAddable(to);
        lockRules.requireNamesUnlocked(to.path(), to.directory());
        Inode back = tree.attach(tree.directory(item.inode()), to);
        remove(item);
        tree.past().forgetHolders();
        tree.extendPaths(to, back);
        tree.namesChanged(to.directory());
        tree.changes().arrived(to, back);
        return new Reply.Stated(tree.stat(to.path(), back), true);
    }

    /** The item with an id if the caller may use it; without an id all of the caller. */
    private Stream<TrashItem> named(long id) {
        Permissions permissions = tree.permissions();
        permissions.requireWholeTree();
        return id == TrashChange.NO_ID
                ? trash.items(permissions.user(), 0)
                : Stream.ofNullable(trash.item(id))
                        .filter(item -> item.user().equals(permissions.user()) || permissions.isSuperuser());
    }

    @Override
    public Reply handle(TrashChange.Empty empty) {
        List<TrashItem> items = named(empty.id()).toList();
        if (items.isEmpty() && empty.id() != TrashChange.NO_ID) {
            throw new RefusedException(ErrorCode.ENOENT, "nothing in your trash has the id " + empty.id());
        }
        items.forEach(this::purge);
        return new Reply.Done();
    }

    @Override
    public Reply handle(TrashChange.SetLimits set) {
        tree.permissions().requireOperator();
        TrashLimits wanted = set.limits();
        if (wanted.keepMillis() < 0 || wanted.keepMillis() > KEEP_MILLIS_MAX || wanted.bytesMax() < 0) {
            throw Checks.invalid("the trash keeps directories for 0 seconds to 366 days, and 0 bytes or more");
        }
        rows.put(Table.TRASH, key(TrashView.LIMITS), TrashView.encode(wanted, rows.revision()));
        return new Reply.Done();
    }

    @Override
    public Reply handle(TrashChange.MakeRoom makeRoom) {
        tree.permissions().requireOperator();
        List<TrashItem> oldest = trash.items(0).limit(PURGED_MAX).toList();
        oldest.forEach(this::purge);
        return new Reply.Done();
    }

    /** Deletes some of the items that are due. */
    void expire() {
        for (int purged = 0; purged < PURGED_MAX; purged++) {
            Optional<TrashItem> due = trash.firstDue(tree.clockMillis());
            if (due.isEmpty()) {
                return;
            }
            purge(due.get());
        }
    }

    /** Counts about {@code entriesMax} entries. Returns how much of {@code entriesMax} is left. */
    int count(int entriesMax) {
        int left = entriesMax;
        while (left > 0) {
            Row next = trash.first(key(TrashView.UNCOUNTED)).orElse(null);
            if (next == null) {
                return left;
            }
            rows.remove(Table.TRASH, next.key());
            TrashItem item = trash.item(ByteWriter.int64At(next.key(), 1));
            left -= 1 + (item == null ? 0 : count(item, next, left));
        }
        return 0;
    }

    /** Counts entries of one directory, and returns how many. */
    private int count(TrashItem item, Row uncounted, int entriesMax) {
        List<Row> children = tree.children(
                TrashView.lastNumber(uncounted),
                RowFormat.payload(uncounted.value()).rest(),
                entriesMax + 1);
        if (children.size() > entriesMax) {
            byte[] next = Dentry.name(children.remove(entriesMax).key());
            rows.put(Table.TRASH, uncounted.key(), RowFormat.of(rows.revision(), next));
        }
        Usage found = Usage.NONE;
        for (Row child : children) {
            Dentry dentry = Dentry.decode(child.value());
            found = found.plus(dentry.type(), 1);
            if (dentry.isDirectory()) {
                mark(key(TrashView.UNCOUNTED, item.id(), dentry.inode()));
            } else {
                found = found.plusBytes(tree.inode(dentry).size());
            }
        }
        save(item.plus(found, trash.first(key(TrashView.UNCOUNTED, item.id())).isEmpty()));
        addToSums(item.user(), 0, found);
        return children.size();
    }
}
