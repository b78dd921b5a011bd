package io.metroon.namespace.tree;

import io.metroon.namespace.DirectorySnapshot;
import io.metroon.namespace.ErrorCode;
import io.metroon.namespace.FeatureLevel;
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
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Takes, renames, holds and deletes snapshots of directories. Apply thread only. */
final class SnapshotHandler implements SnapshotChange.Handler<Reply> {
    private static final long EVERY_MILLIS_MIN = Duration.ofMinutes(1).toMillis();
    private static final long EVERY_MILLIS_MAX = Duration.ofDays(366).toMillis();
    private static final int KEEP_MAX = 1_000;

    /** How long a schedule waits for an exclusive restore before it looks again. */
    private static final long POSTPONED_MILLIS = 60_000;
    /** Housekeeping looks at all of them each time. */
    private static final int SCHEDULES_MAX = 1_000;

    private final Rows rows;
    private final Tree tree;
    private final RestoreHandler restores;
    private final Snapshots snapshots;
    private final Schedules schedules;
    private final Limits limits;

    SnapshotHandler(Rows rows, Tree tree, AttributeRules attributeRules, LockRules lockRules, Limits limits) {

        this.rows = rows;
        this.tree = tree;
        this.limits = limits;
        snapshots = new Snapshots(rows);
        schedules = new Schedules(rows);
        restores = new RestoreHandler(rows, tree, this, attributeRules, lockRules, limits);
    }

    @Override
    public Reply handle(SnapshotChange.Create create) {
        DirectorySnapshot taken = take(create.path(), requireOwn(create.path()), create.name(), create.held());
        return new Reply.Snapshots(List.of(taken));
    }

    /** Nothing may have changed at the revision of this entry. */
    DirectorySnapshot take(FilePath path, long directory, Name name, boolean held) {
        requireFree(path, directory, name);
        tree.past().requireRoom();
        if (Restores.of(rows).exclude(tree, directory)) {
            throw Restores.busy(path);
        }
        DirectorySnapshot taken = new DirectorySnapshot(
                name, rows.revision() - 1, tree.nowNanos(), tree.permissions().user(), held);
        put(directory, taken);
        tree.past().add(directory, taken.revision());
        PastSum.begin(rows, taken.revision());
        return taken;
    }

    @Override
    public Reply handle(SnapshotChange.Rollback rollback) {
        return restores.handle(rollback);
    }

    @Override
    public Reply handle(SnapshotChange.Restore restore) {
        return restores.handle(restore);
    }

    RestoreHandler restores() {
        return restores;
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
        if (mustStay(deleted)) {
            throw Restores.busy(delete.path());
        }
        remove(directory, deleted);
        return new Reply.Done();
    }

    private boolean mustStay(DirectorySnapshot snapshot) {
        Restores pending = Restores.of(rows);
        return pending.isExclusive() && pending.need(snapshot.revision());
    }

    private void remove(long directory, DirectorySnapshot deleted) {
        rows.remove(Table.SNAPSHOT, Snapshots.key(directory, deleted.name().bytes()));
        if (snapshots.rows(directory, new byte[0]).hasNext()) {
            changed(directory);
        } else {
            rows.remove(Table.SNAPSHOT, ByteWriter.key(directory));
        }
        tree.past().remove(directory, deleted.revision());
    }

    @Override
    public Reply handle(SnapshotChange.Schedule schedule) {
        long directory = requireOwn(schedule.path());
        byte[] key = Schedules.key(directory, schedule.name());
        byte[] before = rows.get(Table.SNAPSHOT, key);
        boolean exists = before != null;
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
        SnapshotSchedule wanted =
                new SnapshotSchedule(schedule.name(), schedule.everyMillis(), schedule.keep(), nowMillis());
        if (before != null && tree.level() >= FeatureLevel.ELEVENTH) {
            // A snapshot at once would push out one that is still to be kept.
            SnapshotSchedule old = Schedules.decode(new Row(key, before));
            long due = old.everyMillis() == wanted.everyMillis()
                    ? old.dueMillis()
                    : Math.min(old.dueMillis(), wanted.after(nowMillis()).dueMillis());
            wanted = new SnapshotSchedule(wanted.name(), wanted.everyMillis(), wanted.keep(), due);
        }
        rows.put(Table.SNAPSHOT, key, Schedules.encode(wanted, rows.revision()));
        return new Reply.Done();
    }

    private long nowMillis() {
        return Schedules.nowMillis(tree.level(), tree.clockMillis(), TimeUnit.NANOSECONDS.toMillis(tree.nowNanos()));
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
        long now = nowMillis();
        Row due = schedules.firstDue(now);
        if (due == null) {
            return false;
        }
        long directory = Schedules.directory(due);
        if (!tree.forReading().hasPath(directory)) {
            rows.remove(Table.SNAPSHOT, due.key());
            return true;
        }
        SnapshotSchedule schedule = Schedules.decode(due);
        if (Restores.of(rows).exclude(tree, directory)) {
            SnapshotSchedule later = new SnapshotSchedule(
                    schedule.name(), schedule.everyMillis(), schedule.keep(), now + POSTPONED_MILLIS);
            rows.put(Table.SNAPSHOT, due.key(), Schedules.encode(later, rows.revision()));
            return true;
        }
        rows.put(Table.SNAPSHOT, due.key(), Schedules.encode(schedule.after(now), rows.revision()));
        Name name = schedule.nameAt(now);
        boolean careful = tree.level() >= FeatureLevel.ELEVENTH;
        // After the clock was set back. Nothing is deleted unless a new snapshot takes its place.
        if (careful && (schedule.dueMillis() > now || snapshots.get(directory, name.bytes()) != null)) {
            return true;
        }
        List<DirectorySnapshot> earlier = snapshots.of(directory).stream()
                .filter(snapshot -> !snapshot.held() && schedule.owns(snapshot.name()))
                .filter(snapshot -> !mustStay(snapshot))
                .sorted(Comparator.comparingLong(snapshot -> careful ? snapshot.revision() : 0))
                .toList();
        int tooMany = Math.max(0, earlier.size() + 1 - schedule.keep());
        earlier.subList(0, tooMany).forEach(snapshot -> remove(directory, snapshot));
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

    long requireOwn(FilePath path) {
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

    DirectorySnapshot requireThere(SnapshotChange change, long directory) {
        DirectorySnapshot found = snapshots.get(directory, change.name().bytes());
        if (found == null) {
            throw Checks.refused(ErrorCode.ENOENT, change.path(), "has no snapshot " + change.name());
        }
        return found;
    }
}
