package io.metroon.namespace.snapshot;

import io.metroon.namespace.Feature;
import io.metroon.namespace.Reply;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.account.Pool;
import io.metroon.namespace.account.Shares;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.DirectorySnapshot;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.RetentionLock;
import io.metroon.namespace.model.SnapshotSchedule;
import io.metroon.namespace.retention.RetentionLocks;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Tree;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Takes, renames, holds, locks and deletes snapshots of directories. Apply thread only. */
public final class SnapshotHandler {
    private static final long EVERY_MILLIS_MIN = Duration.ofMinutes(1).toMillis();
    private static final long EVERY_MILLIS_MAX = Duration.ofDays(366).toMillis();
    private static final int KEEP_MAX = 1_000;

    private final Rows rows;
    private final Tree tree;
    private final CopyOnWrite copyOnWrite;
    private final Snapshots snapshots;
    private final Schedules schedules;
    private final Shares shares;

    public SnapshotHandler(Tree tree, CopyOnWrite copyOnWrite) {
        this.tree = tree;
        this.copyOnWrite = copyOnWrite;
        rows = tree.rows();
        snapshots = new Snapshots(rows);
        schedules = new Schedules(rows);
        shares = new Shares(tree);
    }

    public Reply handle(SnapshotChange.Create create) {
        DirectorySnapshot taken =
                take(create.path(), requireOwn(create.path()), create.name(), create.held(), lock(create, null));
        return new Reply.Snapshots(List.of(taken));
    }

    /** Nothing may have changed at the revision of this entry. */
    public DirectorySnapshot take(FilePath path, long directory, Name name, boolean held) {
        return take(path, directory, name, held, null);
    }

    private DirectorySnapshot take(
            FilePath path, long directory, Name name, boolean held, @Nullable RetentionLock lock) {
        requireFree(path, directory, name);
        copyOnWrite.requireRoom();
        shares.take(Pool.SNAPSHOTS, item(rows.revision() - 1));

        DirectorySnapshot taken = new DirectorySnapshot(
                name, rows.revision() - 1, tree.nowNanos(), tree.permissions().user(), held, lock);
        put(directory, taken);
        copyOnWrite.add(directory, taken.revision());
        PreimageSum.begin(rows, taken.revision());
        return taken;
    }

    public Reply handle(SnapshotChange.Alter alter) {
        long directory = requireOwn(alter.path());
        DirectorySnapshot before = requireThere(alter, directory);
        Name name = alter.newName() == null ? before.name() : alter.newName();
        if (!name.equals(before.name())) {
            // Otherwise another snapshot could pose as the locked one.
            requireUnlocked(alter.path(), before);
            requireFree(alter.path(), directory, name);
            rows.remove(new SnapshotKey.Named(directory, before.name().bytes()));
        }
        boolean held = alter.held() == null ? before.held() : alter.held();
        if (!name.equals(before.name()) || (held && !before.held())) {
            takeOver(before);
        }
        DirectorySnapshot after = new DirectorySnapshot(
                name, before.revision(), before.createdNanos(), before.user(), held, lock(alter, before.lock()));
        put(directory, after);
        return new Reply.Snapshots(List.of(RetentionLocks.holds(tree, after.lock()) ? after : after.with(null)));
    }

    /** Who keeps a snapshot from its schedule pays for it. Otherwise an owner could fill the pool through an operator's schedule. */
    private void takeOver(DirectorySnapshot snapshot) {
        if (tree.has(Feature.STEADY_SCHEDULES) && !tree.permissions().isOperator()) {
            RowKey item = item(snapshot.revision());
            String holder = shares.holder(Pool.SNAPSHOTS, item);
            if (holder != null && !holder.equals(shares.caller())) {
                shares.release(Pool.SNAPSHOTS, item);
                shares.take(Pool.SNAPSHOTS, item);
            }
        }
    }

    /** The lock of a snapshot after a change. */
    private @Nullable RetentionLock lock(SnapshotChange change, @Nullable RetentionLock before) {
        if (change.lockMillis() == 0) {
            return before;
        }
        requireMayLock(change.path());
        return RetentionLocks.lockFor(tree, before, change.lockMillis());
    }

    /** Snapshots count for no quota, so an owner could fill the disks with bytes that nobody can delete. */
    private void requireMayLock(FilePath path) {
        if (!tree.permissions().isSuperuser()) {
            throw Checks.refused(
                    ErrorCode.EPERM, path, "only superusers may lock snapshots, or change a schedule that does");
        }
    }

    private void requireUnlocked(FilePath path, DirectorySnapshot snapshot) {
        RetentionLocks.requireEnded(tree, snapshot.lock(), path, "snapshot " + snapshot.name());
    }

    public Reply handle(SnapshotChange.Delete delete) {
        long directory = requireOwn(delete.path());
        DirectorySnapshot deleted = requireThere(delete, directory);
        requireUnlocked(delete.path(), deleted);
        if (deleted.held()) {
            throw Checks.refused(
                    ErrorCode.EBUSY, delete.path(), "snapshot " + delete.name() + " is held: release it first");
        }

        remove(directory, deleted);
        return new Reply.Done();
    }

    private void remove(long directory, DirectorySnapshot deleted) {
        rows.remove(new SnapshotKey.Named(directory, deleted.name().bytes()));
        if (snapshots.rows(directory, new byte[0]).hasNext()) {
            changed(directory);
        } else {
            rows.remove(new SnapshotKey.Changed(directory));
        }
        shares.release(Pool.SNAPSHOTS, item(deleted.revision()));
        copyOnWrite.remove(directory, deleted.revision());
    }

    /** What a snapshot is known by in its pool: its name may change. */
    private static RowKey item(long revision) {
        return Table.SNAPSHOT.keyOf(revision);
    }

    public Reply handle(SnapshotChange.Schedule schedule) {
        long directory = requireOwn(schedule.path());
        RowKey key = new SnapshotKey.Schedule(directory, schedule.name().bytes());
        byte[] before = rows.get(key);
        SnapshotSchedule old = before == null ? null : Schedules.decode(new Row(key.bytes(), before));
        if (schedule.lockMillis() != 0 || (old != null && old.lockMillis() != 0)) {
            requireMayLock(schedule.path());
        }
        boolean exists = before != null;
        if (schedule.everyMillis() == 0) {
            if (!exists) {
                throw Checks.refused(
                        ErrorCode.ENOENT, schedule.path(), "has no schedule " + schedule.name() + " for snapshots");
            }
            rows.remove(key);
            shares.release(Pool.SCHEDULES, key);
            return new Reply.Done();
        }
        requireSensible(schedule);
        if (!exists) {
            requireFewSchedules(schedule.path());
            shares.take(Pool.SCHEDULES, key);
        } else if (!shares.caller().equals(shares.holder(Pool.SCHEDULES, key))) {
            // Who changes a schedule pays for its snapshots from then on.
            shares.release(Pool.SCHEDULES, key);
            shares.take(Pool.SCHEDULES, key);
        }
        SnapshotSchedule wanted = new SnapshotSchedule(
                schedule.name(), schedule.everyMillis(), schedule.keep(), nowMillis(), schedule.lockMillis());
        if (old != null && tree.has(Feature.WALL_CLOCK_SCHEDULES)) {
            // A snapshot at once would push out one that is still to be kept.
            long due = old.everyMillis() == wanted.everyMillis()
                    ? old.dueMillis()
                    : Math.min(old.dueMillis(), wanted.after(nowMillis()).dueMillis());
            wanted = new SnapshotSchedule(wanted.name(), wanted.everyMillis(), wanted.keep(), due, wanted.lockMillis());
        }
        rows.put(key, Schedules.encode(wanted, rows.revision()));
        return new Reply.Done();
    }

    private long nowMillis() {
        return Schedules.nowMillis(tree.level(), tree.clockMillis(), TimeUnit.NANOSECONDS.toMillis(tree.nowNanos()));
    }

    private void requireSensible(SnapshotChange.Schedule schedule) {
        if (schedule.everyMillis() < EVERY_MILLIS_MIN || schedule.everyMillis() > EVERY_MILLIS_MAX) {
            throw Checks.invalid("snapshots can be taken every minute to every 366 days, not every "
                    + schedule.everyMillis() + " ms");
        }
        if (schedule.keep() < 1 || schedule.keep() > KEEP_MAX) {
            throw Checks.invalid("a schedule keeps 1 to " + KEEP_MAX + " snapshots, not " + schedule.keep());
        }
        if (schedule.lockMillis() != 0) {
            RetentionLocks.requireWithinBound(rows, schedule.lockMillis());
        }
        if (schedule.lockMillis() > KEEP_MAX * schedule.everyMillis()) {
            throw Checks.invalid("a schedule locks at most " + KEEP_MAX
                    + " snapshots at a time: take them less often, or lock them for less time");
        }
        if (schedule.name().length() > SnapshotSchedule.NAME_BYTES_MAX) {
            throw Checks.invalid("the name of a schedule has at most " + SnapshotSchedule.NAME_BYTES_MAX
                    + " bytes, since the time is added");
        }
    }

    private void requireFewSchedules(FilePath path) {
        if (!tree.has(Feature.SHARES) && schedules.rows().stream().count() >= Pool.SCHEDULES.size()) {
            throw Checks.refused(
                    ErrorCode.E2BIG,
                    path,
                    "there are " + Pool.SCHEDULES.size() + " schedules for snapshots, which is the limit: end some");
        }
    }

    /**
     * Takes one snapshot that is due, and deletes those that its schedule doesn't keep. Returns whether any was due. Nothing may have
     * changed at the revision of this entry.
     */
    public boolean takeDue() {
        long now = nowMillis();
        Row due = schedules.firstDue(now);
        if (due == null) {
            return false;
        }
        long directory = Schedules.directory(due);
        RowKey key = new RowKey.Encoded(Table.SNAPSHOT, due.key());
        boolean hasPath = VisibleTree.of(tree).hasPath(directory);
        if (!hasPath && !(tree.has(Feature.PAUSED_SCHEDULES) && tree.isInTrash(directory))) {
            rows.remove(key);
            shares.release(Pool.SCHEDULES, key);
            return true;
        }
        SnapshotSchedule schedule = Schedules.decode(due);

        rows.put(Table.SNAPSHOT, due.key(), Schedules.encode(schedule.after(now), rows.revision()));
        if (!hasPath) {
            return true;
        }
        boolean steady = tree.has(Feature.STEADY_SCHEDULES);
        Name name = steady ? freeName(directory, schedule, now) : schedule.nameAt(now);
        boolean careful = tree.has(Feature.WALL_CLOCK_SCHEDULES);
        // After the clock was set back. Nothing is deleted unless a new snapshot takes its place.
        if (careful && (schedule.dueMillis() > now || snapshots.get(directory, name.bytes()) != null)) {
            return true;
        }
        List<DirectorySnapshot> earlier = snapshots.of(directory).stream()
                .filter(snapshot -> !snapshot.held() && schedule.owns(snapshot.name()))
                .sorted(Comparator.comparingLong(snapshot -> careful ? snapshot.revision() : 0))
                .toList();
        int tooMany = Math.max(0, earlier.size() + 1 - schedule.keep());
        List<DirectorySnapshot> expired = earlier.subList(0, tooMany).stream()
                .filter(snapshot -> !RetentionLocks.holds(tree, snapshot.lock()))
                .toList();
        if (steady && expired.isEmpty() && !shares.hasRoom(Pool.SNAPSHOTS, payer(key, directory), 1)) {
            expired = earlier.stream()
                    .filter(snapshot -> !RetentionLocks.holds(tree, snapshot.lock()))
                    .limit(1)
                    .toList();
        }
        expired.forEach(snapshot -> remove(directory, snapshot));
        // If there are too many snapshots, this one is left out.
        if (copyOnWrite.hasRoom()
                && snapshots.get(directory, name.bytes()) == null
                && claimFor(key, directory, !expired.isEmpty())) {
            RetentionLock lock =
                    schedule.lockMillis() == 0 ? null : RetentionLocks.lockByRule(tree, schedule.lockMillis());
            take(FilePath.ROOT, directory, name, false, lock);
        }
        return true;
    }

    /** The name of the first second that has no snapshot. It tries at most as many as the directory has. */
    private Name freeName(long directory, SnapshotSchedule schedule, long nowMillis) {
        long at = nowMillis;
        while (snapshots.get(directory, schedule.nameAt(at).bytes()) != null) {
            at += TimeUnit.SECONDS.toMillis(1);
        }
        return schedule.nameAt(at);
    }

    private String payer(RowKey schedule, long directory) {
        return Objects.requireNonNullElse(
                shares.holder(Pool.SCHEDULES, schedule),
                VisibleTree.of(tree).directory(directory).owner());
    }

    /** Charges the next snapshot to the holder of its schedule, if that has room. One that replaces another always has. */
    private boolean claimFor(RowKey schedule, long directory, boolean replaces) {
        if (!tree.has(Feature.SHARES)) {
            return true;
        }
        String holder = payer(schedule, directory);
        boolean fits = replaces || shares.hasRoom(Pool.SNAPSHOTS, holder, 1);
        if (fits) {
            shares.charge(Pool.SNAPSHOTS, item(rows.revision() - 1), holder, 1);
        }
        return fits;
    }

    private void put(long directory, DirectorySnapshot snapshot) {
        rows.put(
                new SnapshotKey.Named(directory, snapshot.name().bytes()), Snapshots.encode(snapshot, rows.revision()));
        changed(directory);
    }

    private void changed(long directory) {
        rows.putPayload(new SnapshotKey.Changed(directory), ByteWriter.key(tree.nowNanos()));
    }

    public long requireOwn(FilePath path) {
        LookupResult place = tree.open(path, true);
        long directory = Checks.requireDirectory(place).inode();
        tree.permissions().requireOwner(path, tree.directory(directory));
        return directory;
    }

    private void requireFree(FilePath path, long directory, Name name) {
        if (snapshots.get(directory, name.bytes()) != null) {
            throw Checks.refused(ErrorCode.EEXIST, path, "has a snapshot " + name + " already");
        }
    }

    public DirectorySnapshot requireThere(SnapshotChange change, long directory) {
        DirectorySnapshot found = snapshots.get(directory, change.name().bytes());
        if (found == null) {
            throw Checks.refused(ErrorCode.ENOENT, change.path(), "has no snapshot " + change.name());
        }
        return found;
    }
}
