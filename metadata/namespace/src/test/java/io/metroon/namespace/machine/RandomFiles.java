package io.metroon.namespace.machine;

import static io.metroon.namespace.machine.Tester.path;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.TrashChange;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.RangeLock;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Draws commands on links, content, leases, snapshots and the trash below {@code /a} and {@code /b}, so that most of them succeed.
 *
 * @param allKinds false for kept seeds: a new kind of command must not change what they draw
 */
public record RandomFiles(RandomGenerator random, ModelFiles model, boolean allKinds) {
    static final String LABEL = "user.label";
    private static final int ENTRIES_MAX = 40;
    private static final int SNAPSHOTS_MAX = 4;
    private static final int HANDLES_MAX = 6;

    public RandomFiles(RandomGenerator random, ModelFiles model) {
        this(random, model, true);
    }

    private <T> T pick(Collection<T> choices) {
        return List.copyOf(choices).get(random.nextInt(choices.size()));
    }

    private boolean oneIn(int chances) {
        return random.nextInt(chances) == 0;
    }

    private FilePath existing(Predicate<EntryType> wanted) {
        List<String> paths = model.root.all("/").entrySet().stream()
                .filter(entry -> entry.getKey().length() > 2 && wanted.test(entry.getValue().type))
                .map(Map.Entry::getKey)
                .toList();
        return path(paths.isEmpty() ? "/a/none" : pick(paths));
    }

    private FilePath existing() {
        return existing(type -> true);
    }

    private FilePath free() {
        FilePath directory = oneIn(3) ? path(pick(List.of("/a", "/b"))) : existing(EntryType.DIRECTORY::equals);
        return directory.child(Name.of("n" + random.nextInt(5)));
    }

    private Anchor.Handle handle() {
        return model.handles.isEmpty() || oneIn(20)
                ? new Anchor.Handle(lease(), random.nextInt(9))
                : pick(model.handles.keySet());
    }

    private long lease() {
        return model.leases.isEmpty() ? 1 : pick(model.leases.keySet());
    }

    private FilePath file() {
        return oneIn(3) ? FilePath.ROOT.with(handle()) : existing(EntryType.FILE::equals);
    }

    private FilePath past() {
        String top = pick(model.snapshots.keySet());
        return path(
                pick(Objects.requireNonNull(model.snapshots.get(top)).all(top).keySet()));
    }

    /** The next command, whose chunks are in time at this time of the log clock. */
    public Command next(long clockMillis) {
        for (String top : List.of("a", "b")) {
            if (!model.root.children.containsKey(top)) {
                return Tester.directory("/" + top);
            }
        }
        if (model.root.all("/").size() > ENTRIES_MAX) {
            return new Command.Delete(existing(), true, false, Condition.NONE);
        }
        return switch (random.nextInt(30)) {
            case 0, 1 -> Tester.directory(free().toString());
            case 2, 3 -> Tester.file(free().toString());
            case 4 ->
                new Command.Create(
                        free(),
                        EntryType.BLOCK_DEVICE,
                        null,
                        false,
                        Attributes.NONE,
                        Command.IfExists.REFUSE,
                        Condition.NONE,
                        random.nextLong());
            case 5, 6, 7 -> new Command.Link(oneIn(5) ? existing() : file(), free());
            case 8, 9, 10, 11 ->
                Tester.write(
                        file(),
                        oneIn(4) ? Command.Write.APPEND : random.nextInt(oneIn(2) ? 20 : 200),
                        data(clockMillis));
            case 12 -> Tester.truncate(file(), random.nextInt(150));
            case 13 ->
                new Command.SetAttributes(
                        oneIn(2) ? file() : existing(),
                        false,
                        false,
                        new Attributes(
                                null,
                                null,
                                null,
                                null,
                                null,
                                null,
                                Map.of(LABEL, new Attributes.Setting(bytes(3))),
                                null),
                        Condition.NONE);
            case 14, 15 -> new Command.Delete(existing(), true, false, Condition.NONE);
            case 16, 17 ->
                new Command.Rename(
                        existing(),
                        oneIn(2) ? existing() : free(),
                        oneIn(4) ? Command.RenameMode.EXCHANGE : Command.RenameMode.REPLACE,
                        null,
                        null);
            case 18 -> copy();
            case 19 ->
                model.trash.isEmpty() || oneIn(3)
                        ? Tester.emptyTrash()
                        : new Command.Trash(
                                new TrashChange.Undelete(pick(model.trash).path(), TrashChange.NO_ID, free()));
            case 20, 21, 22 -> new Command.Snapshot(snapshot());
            case 23, 24 -> new Command.Reclaim(1 + random.nextInt(12), 0, random.nextBoolean());
            default -> new Command.Lease(leaseChange());
        };
    }

    private Command copy() {
        FilePath source = model.snapshots.isEmpty() || oneIn(2) ? existing() : past();
        return !allKinds || oneIn(2)
                ? new Command.Copy(source, false, free(), false)
                : new Command.Copy(oneIn(2) ? file() : source, false, FilePath.ROOT.with(handle()), false);
    }

    private byte[] bytes(int lengthMax) {
        byte[] bytes = new byte[random.nextInt(lengthMax + 1)];
        random.nextBytes(bytes);
        return bytes;
    }

    private Command.Data data(long clockMillis) {
        // The name of a dead chunk is refused, so those of each write differ.
        long deadline = clockMillis
                + 86_400_000
                + model.successes().values().stream()
                        .mapToLong(Number::longValue)
                        .sum();
        return switch (random.nextInt(4)) {
            case 0 -> new Command.Data.Hole(random.nextInt(80));
            case 1 ->
                new Command.Data.Chunks(
                        null,
                        random.ints(1 + random.nextInt(3), 1, 6)
                                .mapToObj(seed -> Tester.chunk(seed, 15 * seed, deadline))
                                .toList());
            default -> new Command.Data.Bytes(bytes(40));
        };
    }

    private SnapshotChange snapshot() {
        Name name = Name.of("s" + random.nextInt(1_000));
        if (model.snapshots.isEmpty() || (model.snapshots.size() < SNAPSHOTS_MAX && oneIn(3))) {
            return new SnapshotChange.Create(path(pick(List.of("/", "/a", "/b"))), name, false);
        }
        FilePath some = path(pick(model.snapshots.keySet()));
        if (model.snapshots.size() >= SNAPSHOTS_MAX) {
            return new SnapshotChange.Delete(some.parent().parent(), some.name());
        }
        return oneIn(2)
                ? new SnapshotChange.Rollback(some.parent().parent(), some.name(), name)
                : SnapshotChange.Restore.of(past(), oneIn(2) ? null : free(), name);
    }

    private LeaseChange leaseChange() {
        if (model.leases.size() < 2) {
            return new LeaseChange.Acquire("client");
        }
        int kind = random.nextInt(16);
        if (kind < 3) {
            return oneIn(8) ? new LeaseChange.End(lease()) : new LeaseChange.Renew(lease());
        } else if (kind < 5 || (kind < 9 && model.handles.size() >= HANDLES_MAX)) {
            return allKinds && oneIn(5)
                    ? new LeaseChange.Recover(existing(EntryType.FILE::equals))
                    : new LeaseChange.Close(handle());
        } else if (kind < 9) {
            return new LeaseChange.Open(
                    new Anchor.Handle(lease(), random.nextInt(9)),
                    oneIn(4) ? free() : file(),
                    allKinds && oneIn(4) ? LeaseChange.Access.SOLE_WRITE : LeaseChange.Access.READ_WRITE,
                    oneIn(2) ? Attributes.NONE : null,
                    false,
                    oneIn(8));
        }
        return lockChange(allKinds && kind >= 14);
    }

    /** A lock, or the wait for one. */
    LeaseChange lockChange(boolean waits) {
        int last = ModelFiles.LOCKED_BYTES - 1;
        int start = random.nextInt(last);
        int end = random.nextInt(start, last + 1);
        Anchor.Handle handle = handle();
        RangeLock lock = new RangeLock(
                random.nextInt(2),
                oneIn(5),
                pick(List.of(RangeLock.Type.values())),
                start,
                end == last ? Long.MAX_VALUE : end,
                0);
        return waits ? new LeaseChange.Wait(handle, lock) : new LeaseChange.Lock(handle, lock);
    }
}
