package io.metroon.namespace.tree;

import io.metroon.namespace.DirectorySnapshot;
import io.metroon.namespace.ErrorCode;
import io.metroon.namespace.FilePath;
import io.metroon.namespace.Limits;
import io.metroon.namespace.Name;
import io.metroon.namespace.Reply;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.SnapshotSchedule;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;

/** Takes, renames, holds and deletes snapshots of directories. Apply thread only. */
final class SnapshotHandler implements SnapshotChange.Handler<Reply> {
    private static final long EVERY_MILLIS_MIN = Duration.ofMinutes(1).toMillis();
    private static final long EVERY_MILLIS_MAX = Duration.ofDays(366).toMillis();
    private static final int KEEP_MAX = 1_000;
    /** Housekeeping looks at all of them each time. */
    private static final int SCHEDULES_MAX = 1_000;

    private final Rows rows;
    private final Tree tree;
    private final AttributeRules attributeRules;
    private final LockRules lockRules;
    private final Snapshots snapshots;
    private final Schedules schedules;
    private final Limits limits;

    SnapshotHandler(Rows rows, Tree tree, AttributeRules attributeRules, LockRules lockRules, Limits limits) {
        this.attributeRules = attributeRules;
        this.lockRules = lockRules;
        this.rows = rows;
        this.tree = tree;
        this.limits = limits;
        snapshots = new Snapshots(rows);
        schedules = new Schedules(rows);
    }

    @Override
    public Reply handle(SnapshotChange.Create create) {
        DirectorySnapshot taken = take(create.path(), requireOwn(create.path()), create.name(), create.held());
        return new Reply.Snapshots(List.of(taken));
    }

    /** Nothing may have changed at the revision of this entry. */
    private DirectorySnapshot take(FilePath path, long directory, Name name, boolean held) {
        requireFree(path, directory, name);
        tree.past().requireRoom();
        DirectorySnapshot taken = new DirectorySnapshot(
                name, rows.revision() - 1, tree.nowNanos(), tree.permissions().user(), held);
        put(directory, taken);
        tree.past().add(directory, taken);
        PastSum.begin(rows, taken.revision());
        return taken;
    }

    @Override
    public Reply handle(SnapshotChange.Rollback rollback) {
        FilePath path = rollback.path();
        LookupResult place = PathWalk.resolve(tree, path, true, limits.linksFollowedMax());
        long directory = Checks.requireDirectory(place).inode();
        tree.permissions().require(path, tree.permissions().isSuperuser());
        long revision = requireThere(rollback, directory).revision();
        return rollBack(new SnapshotTree(tree, directory, revision), place, rollback.kept());
    }

    private Reply rollBack(SnapshotTree then, LookupResult place, Name kept) {
        long top = Checks.requireDentry(place).inode();
        return replace(place, then.top(), kept, () -> {
            new Rollback(rows, tree, attributeRules, place.path(), then, top).run();
            tree.changes().restored(place, tree.directory(top));
        });
    }

    @Override
    public Reply handle(SnapshotChange.Restore restore) {
        PathWalk.Found from = PathWalk.find(tree, restore.source(), false, limits.linksFollowedMax());
        Inode before = from.inode();
        if (!(from.tree() instanceof SnapshotTree then)) {
            throw Checks.refused(ErrorCode.EINVAL, restore.source(), "a symlink leads out of the snapshot");
        }
        boolean inPlace = restore.to() == null;
        LookupResult to = PathWalk.resolve(
                tree, restore.target(), inPlace && restore.entry().isRoot(), limits.linksFollowedMax());
        Restorer restorer = new Restorer(tree, attributeRules, restore.source(), then, inPlace);
        if (to.dentry() == null) {
            tree.permissions().requireAddable(to);
            lockRules.requireNamesUnlocked(to.path(), to.directory());
            added(to, restorer.copy(before, to));
            return new Reply.Snapshots(List.of());
        }
        Inode now = tree.inode(to.dentry());
        // Behind a symlink that leads out, the new snapshot would not show what is replaced.
        if (!inPlace || !tree.isWithin(now.isDirectory() ? now.number() : to.directory(), then.top())) {
            throw Checks.refused(ErrorCode.EEXIST, to.path(), "exists already: restore to another path");
        }
        tree.permissions().require(to.path(), requireOwn(restore.path()) == then.top());
        if (now.isDirectory()
                && now.number() == before.number()
                && tree.permissions().isSuperuser()) {
            return rollBack(then, to, restore.kept());
        }
        tree.permissions().require(to.path(), now.number() != then.top());
        requireRemovable(to, now);
        return replace(to, then.top(), restore.kept(), () -> {
            tree.unlink(to.directory(), Checks.requireName(to));
            tree.dispose(now);
            tree.changes().deleted(to, now);
            added(to, restorer.copy(before, to));
        });
    }

    /** Requires what a recursive delete does. */
    private void requireRemovable(LookupResult place, Inode inode) {
        tree.permissions().requireRemovable(place, inode);
        tree.past().requireNoneIn(place.path(), inode);
        if (inode.isDirectory()) {
            SubtreeCheck.requireDeletable(tree, place.path(), inode);
        }
    }

    private void added(LookupResult place, Inode inode) {
        tree.namesChanged(place.directory());
        tree.changes().arrived(place, inode);
    }

    /** Changes an entry and what is below it, after taking a snapshot of a directory at or above it. */
    private Reply replace(LookupResult place, long directory, Name name, Runnable change) {
        Inode replaced = tree.inode(Checks.requireDentry(place));
        lockRules.requireRemovable(place, replaced);
        lockRules.drop(replaced);
        DirectorySnapshot kept = take(place.path(), directory, name, false);
        boolean done = false;
        try {
            change.run();
            done = true;
        } finally {
            if (!done) {
                // The caller takes back the rows.
                tree.past().forget(directory, kept);
            }
        }
        return new Reply.Snapshots(List.of(kept));
    }

    @Override
    public Reply handle(SnapshotChange.Alter alter) {
        long directory = requireOwn(alter.path());
        DirectorySnapshot before = requireThere(alter, directory);
        Name name = alter.newName() == null ? before.name() : alter.newName();
        if (!name.equals(before.name())) {
            requireFree(alter.path(), directory, name);
            rows.remove(Table.SNAPSHOT, Snapshots.key(directory, before.name().bytes()));
        }
        boolean held = alter.held() == null ? before.held() : alter.held();
        DirectorySnapshot after =
                new DirectorySnapshot(name, before.revision(), before.createdNanos(), before.user(), held);
        put(directory, after);
        return new Reply.Snapshots(List.of(after));
    }

    @Override
    public Reply handle(SnapshotChange.Delete delete) {
        long directory = requireOwn(delete.path());
        DirectorySnapshot deleted = requireThere(delete, directory);
        if (deleted.held()) {
            throw Checks.refused(
                    ErrorCode.EBUSY, delete.path(), "snapshot " + delete.name() + " is held: release it first");
        }
        remove(directory, deleted);
        return new Reply.Done();
    }

    private void remove(long directory, DirectorySnapshot deleted) {
        rows.remove(Table.SNAPSHOT, Snapshots.key(directory, deleted.name().bytes()));
        if (snapshots.rows(directory, new byte[0]).hasNext()) {
            changed(directory);
        } else {
            rows.remove(Table.SNAPSHOT, ByteWriter.key(directory));
        }
        tree.past().remove(directory, deleted);
    }

    @Override
    public Reply handle(SnapshotChange.Schedule schedule) {
        long directory = requireOwn(schedule.path());
        byte[] key = Schedules.key(directory, schedule.name());
        boolean exists = rows.get(Table.SNAPSHOT, key) != null;
        if (schedule.everyMillis() == 0) {
            if (!exists) {
                throw Checks.refused(
                        ErrorCode.ENOENT, schedule.path(), "has no schedule " + schedule.name() + " for snapshots");
            }
            rows.remove(Table.SNAPSHOT, key);
            return new Reply.Done();
        }
        requireSensible(schedule);
        if (!exists) {
            requireFewSchedules(schedule.path());
        }
        SnapshotSchedule now =
                new SnapshotSchedule(schedule.name(), schedule.everyMillis(), schedule.keep(), tree.clockMillis());
        rows.put(Table.SNAPSHOT, key, Schedules.encode(now, rows.revision()));
        return new Reply.Done();
    }

    private static void requireSensible(SnapshotChange.Schedule schedule) {
        if (schedule.everyMillis() < EVERY_MILLIS_MIN || schedule.everyMillis() > EVERY_MILLIS_MAX) {
            throw Checks.invalid("snapshots can be taken every minute to every 366 days, not every "
                    + schedule.everyMillis() + " ms");
        }
        if (schedule.keep() < 1 || schedule.keep() > KEEP_MAX) {
            throw Checks.invalid("a schedule keeps 1 to " + KEEP_MAX + " snapshots, not " + schedule.keep());
        }
        if (schedule.name().length() > SnapshotSchedule.NAME_BYTES_MAX) {
            throw Checks.invalid("the name of a schedule has at most " + SnapshotSchedule.NAME_BYTES_MAX
                    + " bytes, since the time is added");
        }
    }

    private void requireFewSchedules(FilePath path) {
        int count = 0;
        for (Iterator<Row> all = schedules.rows(); all.hasNext(); all.next()) {
            count++;
        }
        if (count >= SCHEDULES_MAX) {
            throw Checks.refused(
                    ErrorCode.E2BIG,
                    path,
                    "there are " + SCHEDULES_MAX + " schedules for snapshots, which is the limit: end some");
        }
    }

    /**
     * Takes one snapshot that is due, and deletes those that its schedule doesn't keep. Returns whether any was due. Nothing may have
     * changed at the revision of this entry.
     */
    boolean takeDue() {
        long now = tree.clockMillis();
        Row due = schedules.firstDue(now);
        if (due == null) {
            return false;
        }
        long directory = Schedules.directory(due);
        if (!tree.isAttached(directory, TreeView.ROOT)) {
            rows.remove(Table.SNAPSHOT, due.key());
            return true;
        }
        SnapshotSchedule schedule = Schedules.decode(due);
        rows.put(Table.SNAPSHOT, due.key(), Schedules.encode(schedule.after(now), rows.revision()));
        List<DirectorySnapshot> earlier = snapshots.of(directory).stream()
                .filter(snapshot -> !snapshot.held() && schedule.owns(snapshot.name()))
                .toList();
        int tooMany = Math.max(0, earlier.size() + 1 - schedule.keep());
        earlier.subList(0, tooMany).forEach(snapshot -> remove(directory, snapshot));
        Name name = schedule.nameAt(now);
        // If there are too many snapshots, this one is left out.
        if (tree.past().hasRoom() && snapshots.get(directory, name.bytes()) == null) {
            take(FilePath.ROOT, directory, name, false);
        }
        return true;
    }

    private void put(long directory, DirectorySnapshot snapshot) {
        byte[] key = Snapshots.key(directory, snapshot.name().bytes());
        rows.put(Table.SNAPSHOT, key, Snapshots.encode(snapshot, rows.revision()));
        changed(directory);
    }

    private void changed(long directory) {
        byte[] now = ByteWriter.key(tree.nowNanos());
        rows.put(Table.SNAPSHOT, ByteWriter.key(directory), RowFormat.of(rows.revision(), now));
    }

    private long requireOwn(FilePath path) {
        LookupResult place = PathWalk.resolve(tree, path, true, limits.linksFollowedMax());
        long directory = Checks.requireDirectory(place).inode();
        tree.permissions().requireOwner(path, tree.directory(directory));
        return directory;
    }

    private void requireFree(FilePath path, long directory, Name name) {
        if (snapshots.get(directory, name.bytes()) != null) {
            throw Checks.refused(ErrorCode.EEXIST, path, "has a snapshot " + name + " already");
        }
    }

    private DirectorySnapshot requireThere(SnapshotChange change, long directory) {
        DirectorySnapshot found = snapshots.get(directory, change.name().bytes());
        if (found == null) {
            throw Checks.refused(ErrorCode.ENOENT, change.path(), "has no snapshot " + change.name());
        }
        return found;
    }
}
