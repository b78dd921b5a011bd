package io.metroon.namespace.trash;

import io.metroon.namespace.Feature;
import io.metroon.namespace.Reply;
import io.metroon.namespace.TrashChange;
import io.metroon.namespace.account.Accounts;
import io.metroon.namespace.dump.RevisionJump;
import io.metroon.namespace.lock.LockRules;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.TrashItem;
import io.metroon.namespace.model.TrashLimits;
import io.metroon.namespace.model.Usage;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.usage.SumKeeper;
import io.metroon.namespace.version.VersionKeeper;
import io.metroon.namespace.version.Versions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Puts directories in the trash, gives them back, and detaches them when their time is over. None of this
 * touches the entries below them. Where their sum is not exact, housekeeping counts them, a limited number at a time. Apply thread only.
 */
public final class TrashHandler implements TrashChange.Handler<Reply> {
    private static final long KEEP_MILLIS_MAX = Duration.ofDays(366).toMillis();

    /** Items that one command of housekeeping deletes. Each changes six rows. */
    private static final int PURGED_MAX = 100;

    /** A trash with too many items loses expired files first, if so many of its oldest items have any. */
    private static final int SEARCHED_MAX = 16;

    /** An item takes expired files for this part of the time that the trash keeps it, which counts from its last file. */
    private static final int COLLECTIONS = 24;

    /** Items whose size one command checks. */
    private static final int CHECKED_MAX = 10_000;

    private final Rows rows;
    private final Tree tree;
    private final TrashView trash;
    private final LockRules lockRules;
    private final SumKeeper sums;

    public TrashHandler(Tree tree, LockRules lockRules, SumKeeper sums) {
        this.sums = sums;
        rows = tree.rows();
        this.tree = tree;
        this.lockRules = lockRules;

        trash = new TrashView(rows);
    }

    /** The fate of an entry that the caller deletes. A directory with entries becomes an item of the caller's trash, unless versions keep them. */
    public Tree.Fate accept(FilePath path, Inode inode) {
        if (!inode.isDirectory()
                || tree.isEmpty(inode.number())
                || !tree.has(Feature.TRASH)
                || trash.limits().keepMillis() == 0
                || new Versions(tree).topOf(inode.parent()) != 0) {
            return tree.fateOf(inode);
        }
        add(path, inode.number(), tree.permissions().user(), () -> sums.below(inode.number()));
        return Tree.Fate.TRASHED;
    }

    /** Deletes a file so that it can be undeleted: see {@link ExpiredFiles}. */
    public void collect(LookupResult place, Inode file, int bucketDepth) {
        long keepMillis = trash.limits().keepMillis();
        if (keepMillis == 0) {
            tree.unlink(place, file, tree.fateOf(file));
            return;
        }
        ExpiredFiles expired = new ExpiredFiles(tree);
        List<LookupResult> way = ExpiredFiles.way(place, bucketDepth);
        FilePath path = place.path().prefix(bucketDepth).child(ExpiredFiles.NAME);
        String user = new Accounts(rows).any() ? tree.permissions().user() : "";
        TrashItem item = trash.item(rows.number(new TrashKey.Collecting(path)));
        if (item == null
                || !item.user().equals(user)
                || Math.abs(tree.nowNanos() - item.deletedNanos())
                        > TimeUnit.MILLISECONDS.toNanos(keepMillis) / COLLECTIONS
                || !expired.hasRoom(item, way)) {
            item = add(path, expired.begin(way.get(0).directory(), user), user, () -> Usage.NONE);
            rows.putNumber(new TrashKey.Collecting(path), item.id());
        }
        Usage added = expired.add(item, way, file);
        save(new TrashItem(
                item.id(),
                item.inode(),
                path,
                user,
                item.deletedNanos(),
                tree.clockMillis(),
                item.usage().plus(added),
                true));
        addToSums(user, 0, added);
    }

    private TrashItem add(FilePath path, long directory, String user, Supplier<@Nullable Usage> exact) {
        if (trash.sum(new TrashKey.Sum(user)).items() >= TrashLimits.ITEMS_MAX) {
            Optional<TrashItem> expired = tree.has(Feature.UNDONE_EXPIRY)
                    ? trash.items(user, 0)
                            .limit(SEARCHED_MAX)
                            .filter(ExpiredFiles::areIn)
                            .findFirst()
                    : Optional.empty();
            purge(expired.orElseGet(() -> trash.items(user, 0).findFirst().orElseThrow()));
        }
        long id = RevisionJump.nextNumber(rows.counters(), rows.revision());
        rows.count(rows.counters().withNextInode(id + 1));

        Usage below = exact.get();
        Usage usage = below == null ? Usage.ROOT_ONLY : below.plus(Usage.ROOT_ONLY);
        TrashItem item =
                new TrashItem(id, directory, path, user, tree.nowNanos(), tree.clockMillis(), usage, below != null);
        save(item);

        rows.mark(new TrashKey.OfUser(user, id));
        if (!item.counted()) {
            rows.mark(new TrashKey.Uncounted(id, directory));
        }
        addToSums(user, 1, item.usage());
        return item;
    }

    private void save(TrashItem item) {
        rows.put(new TrashKey.Item(item.id()), TrashView.encode(item, rows.revision()));
    }

    private void addToSums(String user, long items, Usage usage) {
        for (RowKey key : List.of(new TrashKey.Sum(user), new TrashKey.Total())) {
            TrashView.Sum sum = trash.sum(key).plus(items, usage);
            if (sum.items() == 0) {
                rows.remove(key);
            } else {
                rows.put(key, sum.encode(rows.revision()));
            }
        }
    }

    /** Leaves the rows of what is not counted yet to housekeeping, since there may be many. */
    private void remove(TrashItem item) {
        rows.remove(new TrashKey.Item(item.id()));

        rows.remove(new TrashKey.OfUser(item.user(), item.id()));
        addToSums(item.user(), -1, Usage.NONE.minus(item.usage()));
        if (tree.has(Feature.UNDONE_EXPIRY)
                && ExpiredFiles.areIn(item)
                && rows.number(new TrashKey.Collecting(item.path())) == item.id()) {
            rows.remove(new TrashKey.Collecting(item.path()));
        }
    }

    private void purge(TrashItem item) {
        tree.unlink(null, tree.directory(item.inode()), Tree.Fate.DETACHED);
        remove(item);
    }

    @Override
    public Reply handle(TrashChange.Undelete undelete) {
        ExpiredFiles expired = new ExpiredFiles(tree);
        TrashItem item = named(undelete.id())
                .filter(one -> one.path().equals(undelete.path())
                        || (tree.has(Feature.UNDONE_EXPIRY) && expired.find(one, undelete.path()) != null))
                .reduce((older, newer) -> newer)
                .orElseThrow(() -> Checks.refused(
                        ErrorCode.ENOENT,
                        undelete.path(),
                        "not in your trash, which keeps directories that were deleted with their entries"));
        LookupResult from = item.path().equals(undelete.path()) ? null : expired.find(item, undelete.path());
        if (from == null) {
            LookupResult to = requireFree(tree.open(undelete.to(), false));
            Inode back = tree.link(to, tree.directory(item.inode()));
            remove(item);
            return new Reply.Stated(tree.stat(to.path(), back), true);
        }
        LookupResult to = requireFree(expired.open(item, from, undelete.to()));
        Inode back = tree.moveWithTrash(from, tree.inode(Checks.requireDentry(from)), to, false);
        Usage less = Usage.NONE.minus(ExpiredFiles.usage(back));
        save(item.plus(less, true));
        addToSums(item.user(), 0, less);
        return new Reply.Stated(tree.stat(to.path(), back), true);
    }

    private LookupResult requireFree(LookupResult to) {
        if (to.dentry() != null) {
            throw Checks.refused(ErrorCode.EEXIST, to.path(), "exists already: undelete to another path");
        }
        tree.permissions().requireAddable(to);
        lockRules.requireNamesUnlocked(to.path(), to.directory());
        return to;
    }

    /** Requires that every item could be undeleted to where versions are kept: EBUSY. Expired files come back singly. */
    public void requireSmallItems() {
        if (trash.total().items() > CHECKED_MAX) {
            throw Checks.refused(
                    ErrorCode.EBUSY,
                    FilePath.ROOT,
                    "the trash has over " + CHECKED_MAX + " directories, of which some may be too large to be undeleted"
                            + " where versions are kept: wait, or keep them for less time");
        }
        int entriesMax = VersionKeeper.movedEntriesMax(tree);
        Optional<TrashItem> large = trash.items(0)
                .filter(item -> !ExpiredFiles.areIn(item)
                        && (!item.counted()
                                || item.usage().minus(Usage.ROOT_ONLY).entries() > entriesMax))
                .findFirst();
        if (large.isPresent()) {
            throw Checks.refused(
                    ErrorCode.EBUSY,
                    FilePath.ROOT,
                    large.get().path() + " in the trash (id " + large.get().id() + ") "
                            + (large.get().counted() ? "has" : "may have") + " over " + entriesMax
                            + " entries, and then could not be undeleted anywhere: undelete it, delete it for good, or wait");
        }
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
        rows.put(new TrashKey.Limits(), TrashView.encode(wanted, rows.revision()));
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
    public void expire() {
        for (int purged = 0; purged < PURGED_MAX && !rows.endsDuty(); purged++) {
            Optional<TrashItem> due = trash.firstDue(tree.clockMillis(), tree.level());
            if (due.isEmpty()) {
                return;
            }
            purge(due.get());
        }
    }

    /** Counts about {@code entriesMax} entries. Returns how much of {@code entriesMax} is left. */
    public int count(int entriesMax) {
        int left = entriesMax;
        while (left > 0 && !rows.endsDuty()) {
            Row next = trash.firstUncounted();
            if (next == null) {
                return left;
            }
            rows.remove(Table.TRASH, next.key());
            TrashItem item = trash.item(next.keyNumber(1));
            left -= 1 + (item == null ? 0 : count(item, next, left));
        }
        return 0;
    }

    /** Counts entries of one directory, and returns how many. */
    private int count(TrashItem item, Row uncounted, int entriesMax) {
        List<Row> children = tree.children(
                uncounted.lastKeyNumber(), RowFormat.payload(uncounted.value()).rest(), entriesMax + 1);
        if (children.size() > entriesMax) {
            byte[] next = Dentry.name(children.remove(entriesMax).key());
            rows.put(Table.TRASH, uncounted.key(), RowFormat.of(rows.revision(), next));
        }
        Usage found = Usage.NONE;
        for (Row child : children) {
            Dentry dentry = Dentry.decode(child.value());
            found = found.plus(dentry.type(), 1);
            if (dentry.isDirectory()) {
                rows.mark(new TrashKey.Uncounted(item.id(), dentry.inode()));
            } else {
                found = found.plusBytes(tree.inode(dentry).size());
            }
        }
        save(item.plus(
                found,
                !rows.scan(new TrashKey.Uncounted(item.id(), 0), 1 + Long.BYTES).hasNext()));
        addToSums(item.user(), 0, found);
        return children.size();
    }
}
