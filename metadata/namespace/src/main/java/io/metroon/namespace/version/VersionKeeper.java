package io.metroon.namespace.version;

import io.metroon.namespace.extent.ExtentReader;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.Usage;
import io.metroon.namespace.model.Usage.QuotaLimit;
import io.metroon.namespace.model.version.VersionSettings;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.snapshot.Schedules;
import io.metroon.namespace.snapshot.Snapshots;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeObserver;
import io.metroon.namespace.usage.Standings;
import io.metroon.namespace.usage.SumKeeper;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells the {@link PathHistory} of every entry that gets or loses a path below a top, or gets other bytes there. It must be the first observer, since it
 * refuses before anything has changed. Apply thread only.
 *
 * <p>The tree moves and deletes a directory in one step, but each of its entries has its own versions. After a delete they are written as the entries are
 * freed. A move has no such second step, so it visits all entries at once, and is refused if they are too many.
 */
public final class VersionKeeper implements TreeObserver {
    /** A move visits at most as many entries as so many batches have. */
    private static final int MOVED_BATCHES = 5;

    private final Tree tree;
    private final SumKeeper sums;
    private final PathHistory history;
    private final VersionStore store;
    private final Versions versions;
    private final Positions positions;
    /** The names of the file that is being updated. */
    private final List<Entry> updated = new ArrayList<>();
    /** Whether that update has written in place, so that its old state is kept already. */
    private boolean written;

    private record Entry(LookupResult place, Inode inode) {}

    private record Located(Position position, LookupResult place, Inode inode) {}

    public VersionKeeper(Tree tree, SumKeeper sums, PathHistory history) {
        this.tree = tree;
        this.sums = sums;
        this.history = history;
        store = history.store();
        versions = new Versions(tree);
        positions = new Positions(tree, store);
    }

    @Override
    public void on(Step step) {
        store.on(step);
        positions.forget();
        updated.clear();
        if (step == Step.ROLLBACK || step == Step.RESET) {
            history.dropMarkers();
        }
    }

    @Override
    public void link(LookupResult to, @Nullable Inode before, Inode.Draft after) {
        if (store.isUnused()) {
            return;
        }
        if (before != null && before.isDirectory() && before.parent() != after.parent) {
            moveTops(to, before);
        }
        Position position = positions.of(to, after.type);
        if (position != null) {
            List<Located> below = before == null ? List.of() : below(position, to, before);
            history.begin(position, to, after.type);
            below.forEach(one -> history.begin(one.position, one.place, one.inode.type()));
            if (before == null
                    && after.type != EntryType.DIRECTORY
                    && after.nlink > 1
                    && tree.cause().isVisible()) {
                // The name is free for the owners, and no quota will refuse its version.
                sums.checkOwners(after.done());
            }
        }
        if (before != null) {
            positions.forget();
        }
    }

    private void moveTops(LookupResult to, Inode directory) {
        if (versions.tops().hasAnyIn(directory.number())) {
            if (versions.topOf(to.directory()) != 0) {
                throw Checks.refused(
                        ErrorCode.EBUSY, to.path(), "a directory that keeps versions can't move into another");
            }
            // Only its place tells that a restore has yet to write its versions.
            versions.requireRestored(to.path(), directory.number());
            versions.tops().move(tree.rows(), directory.number(), directory.parent(), to.directory());
        }
    }

    @Override
    public void unlink(@Nullable LookupResult from, Inode before, Tree.Fate fate) {
        if (store.isUnused()) {
            return;
        }
        if (before.isDirectory() && fate != Tree.Fate.UNDECIDED && tree.cause() != Tree.Cause.BACKGROUND) {
            endTop(from == null ? null : from.path(), before);
        }
        Position position = from == null ? null : positions.of(from, before.type());
        if (from != null && position != null) {
            if (fate == Tree.Fate.DETACHED) {
                if (tree.cause() != Tree.Cause.BACKGROUND && !tree.isEmpty(before.number())) {
                    versions.requireRestored(from.path(), before.number());
                    sums.keepCounting(before.number());
                }
                positions.deleted(
                        before.number(),
                        Objects.requireNonNull(position.enter(tree, Checks.requireName(from), before)),
                        history.deletion(position));
            } else if (fate != Tree.Fate.FREED) {
                below(position, from, before)
                        .forEach(one -> history.end(one.position, one.place, one.inode, Tree.Fate.UNDECIDED));
            }
            history.end(position, from, before, fate);
        }
        if (before.isDirectory() && fate == Tree.Fate.FREED) {
            // Markers that wait may be charged to it.
            history.flush();
            store.charges().release(before.number());
            positions.freed(before.number());
        }
    }

    private void endTop(@Nullable FilePath place, Inode inode) {
        long directory = inode.number();
        if (!versions.tops().hasAnyIn(directory)) {
            return;
        }
        FilePath path = place == null ? formerPath(inode) : place;
        if (tree.cause() == Tree.Cause.RESTORE) {
            // Whoever restores expects entries to come back, not their protection to end.
            throw RefusedException.at(
                    ErrorCode.EBUSY,
                    path,
                    (path == null ? "" : path + ": ")
                            + "this would remove or replace a directory that keeps versions: delete or move it first");
        }
        requireNoTop(path, directory);
        history.flush();
        store.configure(directory, VersionSettings.OFF);
    }

    private @Nullable FilePath formerPath(Inode directory) {
        FilePath parent = new Standings(tree).pathOf(directory.parent());
        Name name = directory.name() == null ? null : Name.of(directory.name());
        return parent != null && name != null && parent.hasRoomFor(name) ? parent.child(name) : null;
    }

    /** Refuses as the recursive delete of a directory with entries would. */
    public void requireDeletable(LookupResult place, long directory) {
        if (!store.isUnused()) {
            requireNoTop(place.path(), directory);
            if (positions.of(place, EntryType.DIRECTORY) != null) {
                versions.requireRestored(place.path(), directory);
            }
        }
    }

    /** A top can be deleted once it has no file and no version of one; with locks, nothing but directories. No directory above it can. */
    private void requireNoTop(@Nullable FilePath path, long directory) {
        if (!versions.tops().hasAnyIn(directory)) {
            return;
        }
        Usage below = sums.below(directory);
        if (!store.isTop(directory)
                || preventsDeletion(directory, versions.totals(directory).usage())
                || !versions.areWritten(directory)
                || (below == null ? !tree.isEmpty(directory) : preventsDeletion(directory, below))) {
            throw RefusedException.at(
                    ErrorCode.EBUSY,
                    path,
                    (path == null ? "" : path + ": ")
                            + "this would delete a directory that keeps versions: turn them off, or delete its files"
                            + " and remove their versions with \"metroon versions purge\". With locks, those of symlinks and special files count too");
        }
    }

    /** Old versions of special files count as symlinks. Directories are exempt even if locked: S3 can't remove their versions, and must delete buckets. */
    private boolean preventsDeletion(long top, Usage usage) {
        return usage.files() > 0 || (store.settings(top).lockable() && usage.symlinks() > 0);
    }

    @Override
    public void move(LookupResult from, Inode before, LookupResult to, Inode.Draft after) {
        try {
            unlink(from, before, Tree.Fate.UNDECIDED);
            link(to, before, after);
        } catch (RefusedException refused) {
            if (refused.code() == ErrorCode.E2BIG && tree.cause().isVisible()) {
                requireCopyable(from, before.number(), to);
            }
            throw refused;
        }
    }

    /** After E2BIG, {@code mv} in a mount copies the directory and deletes it. That must neither lose a protection nor stop half way. */
    private void requireCopyable(LookupResult from, long directory, LookupResult to) {
        Snapshots snapshots = new Snapshots(tree.rows());
        if (snapshots.existIn(directory)
                || snapshots.existBelow(directory)
                || Stream.concat(new Schedules(tree.rows()).directories(), new Standings(tree).limitedDirectories())
                        .anyMatch(one -> tree.isAttached(one, directory))) {
            throw Checks.refused(
                    ErrorCode.EBUSY,
                    from.path(),
                    tooMany("move it in parts, and note that its quotas, snapshots and schedules stay behind"));
        }
        QuotaLimit exceeded = sums.exceededByCopy(directory, to.directory());
        if (exceeded != null) {
            throw Checks.refused(ErrorCode.EDQUOT, to.path(), tooMany("move it in parts; a copy would exceed a quota"))
                    .exceeding(exceeded);
        }
    }

    private String tooMany(String advice) {
        return "where versions are kept, one step moves at most " + movedEntriesMax(tree) + " entries: " + advice;
    }

    @Override
    public void exchange(Tree.Move there, Tree.Move back) {
        unlink(there.from(), there.before(), Tree.Fate.UNDECIDED);
        move(back.from(), back.before(), back.to(), back.after());
        link(there.to(), there.before(), there.after());
    }

    /** How many entries may be below a directory that moves, or is undeleted, to where versions are kept. */
    public static int movedEntriesMax(Tree tree) {
        return MOVED_BATCHES * tree.limits().batchItemsMax();
    }

    /** All entries below one that has, or gets, a place. */
    private List<Located> below(Position position, LookupResult place, Inode inode) {
        if (!inode.isDirectory()) {
            return List.of();
        }
        versions.requireRestored(place.path(), inode.number());
        int entriesMax = movedEntriesMax(tree);
        List<Located> all = new ArrayList<>(List.of(new Located(position, place, inode)));
        for (int next = 0; next < all.size(); next++) {
            Located parent = all.get(next);
            // It may have left a large restore.
            if (parent.inode.isDirectory() && tree.overlay().isOpen(parent.inode.number())) {
                versions.requireRestored(place.path(), parent.inode.number());
            }
            Position inside = parent.inode.isDirectory()
                    ? parent.position.enter(tree, Checks.requireName(parent.place), parent.inode)
                    : null;
            Iterator<Row> children =
                    inside == null ? Collections.emptyIterator() : tree.children(parent.inode.number(), new byte[0]);
            while (inside != null && children.hasNext()) {
                if (all.size() > entriesMax) {
                    String advice = tree.isDetached(inode.number())
                            ? "undelete it to a directory without versions, and move it from there in parts"
                            : "move it in parts";
                    throw Checks.refused(ErrorCode.E2BIG, place.path(), tooMany(advice));
                }
                Row child = children.next();
                Dentry dentry = Dentry.decode(child.value());
                byte[] name = Dentry.name(child.key());
                if (inside.covers(name, dentry.type())) {
                    all.add(new Located(
                            inside,
                            new LookupResult(place.path(), parent.inode.number(), name, dentry),
                            tree.inode(dentry)));
                }
            }
        }
        return all.subList(1, all.size());
    }

    @Override
    public void willUpdate(LookupResult place, Inode before) {
        if (!store.isUnused() && before.isFile()) {
            updated.add(new Entry(place, before));
            written = false;
        }
    }

    @Override
    public void willWrite(long from, long to, long size) {
        updated.forEach(name -> write(name.place, name.inode, () -> kind(name.inode, from, to, size)));
        updated.clear();
        written = true;
    }

    private PathHistory.Write kind(Inode file, long from, long to, long size) {
        if (size < file.size()) {
            return PathHistory.Write.CUTS;
        }
        if (from >= file.size()) {
            return PathHistory.Write.APPENDS;
        }
        boolean inHole = file.holeBytes() > 0
                && ExtentReader.read(tree.rows(), file.contentNumber(), from, Math.min(to, file.size()))
                        .pieces()
                        .isEmpty();
        return inHole ? PathHistory.Write.FILLS_HOLE : PathHistory.Write.OVERWRITES;
    }

    @Override
    public void update(LookupResult place, Inode before, Inode.Draft after) {
        if (!store.isUnused() && before.isFile()) {
            updated.clear();
            if (!written && after.contentVersion != before.contentVersion()) {
                write(place, before, () -> kind(place, before, after));
            }
        }
    }

    private static PathHistory.Write kind(LookupResult place, Inode before, Inode.Draft after) {
        // An open that truncates has no handle in its path either, but its writes are yet to come.
        if (after.size > 0 && !(place.path().anchor() instanceof Anchor.Handle)) {
            return PathHistory.Write.PUTS;
        }
        return before.size() == 0 ? PathHistory.Write.APPENDS : PathHistory.Write.CUTS;
    }

    private void write(LookupResult place, Inode file, Supplier<PathHistory.Write> kind) {
        Position position = positions.of(place, EntryType.FILE);
        if (position != null) {
            history.write(position, place, file, kind.get());
        }
    }
}
